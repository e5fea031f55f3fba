"""The sources of suspects.  `sources.py` says which is asked about what.

What the judge tests:
changes.py        each change of the history: files, units, packages, processes, the network, values of the CIB
reboots.py        what a boot undid, or loaded for the first time
differences.py    from a peer, or from the last good run
consumers.py      what else held a port or a mount
leads.py          lines, units and traps, and the causes of users; asked last, where the cause is still open

What a model proves:
agent_lines.py    what the line of an agent or its service means
installation.py   what the node lacks
declarations.py   a parameter or a timeout that departs from what the agent declares
owners/           the state of the thing that an error names
ordering/         what came up too late, or went down too early
jobs.py           what ran at each failure of a series
killers.py        the program that killed a daemon
progress.py, agents.py  the operation itself: slow or stuck, or with a result that it must not give
monitors.py, policies.py, start_states.py  why a service was not recovered
second_copies.py, wrong_node.py, together.py, network/  why one fault took more with it
"""
