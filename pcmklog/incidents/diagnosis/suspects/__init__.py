"""The sources of suspects.  Each says what was wrong or different and what ties that to the failure, but gives no role.

sources.py  which source is asked about what
leads.py    any entry of the four lists, asked last, where the cause is still open

What was changed:
effects.py        what a command left behind in the footprint of what failed (`reach.py`)
changes.py        between the last good start and the first failure: in the CIB (`values.py`), on the host (`edits.py`)
reboots.py        what a boot undid, or loaded for the first time
network/          what cut a link or a connection
jobs.py, consumers.py  what else ran

What differs, or is missing:
differences.py    from a peer, or from the last good run
installation.py   what the node lacks
owners/           the state of the thing that an error names
ordering/         what came up too late, or went down too early
progress.py, agents.py  the operation itself: slow or stuck, or with a result that it must not give

Traps, which the harm exposed:
monitors.py, policies.py, start_states.py  why a service was not recovered
second_copies.py, wrong_node.py, together.py, network/  why one fault took more with it
"""
