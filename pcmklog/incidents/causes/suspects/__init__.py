"""The sources of suspects. `sources.py` says which source is asked about which question.

No source may offer a cause only because it shares a word or a minute with the failure.

The judge tests the suspects of these sources:
changes.py        Changes to files, units, packages, processes, the network and the CIB.
reboots.py        What a boot undid, or loaded for the first time.
differences.py    A changed Corosync address, or a differing line that the error message confirms.
leads.py          Causes that a pattern in the catalogue recognises, including those of users.

These sources deduce a cause themselves:
agent_lines.py    What a message of an agent or its service means.
installation.py   Software that the node lacks.
declarations.py   A parameter or a timeout that departs from what the agent declares.
holders.py        What kept a port or a mount in use.
owners/           The state of the thing that an error identifies.
ordering/         What came up too late, or went down too early.
killers.py        The program that logged that it killed a daemon.
progress.py, agents.py  An operation that was slow or stuck, or that returned a wrong result.
recovery.py       Why a service was not recovered.
second_copies.py, wrong_node.py, links.py  Why one fault led to more damage.
"""
