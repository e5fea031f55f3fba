"""Find what was needed, and came up too late or went down too early.

attempts.py  The failed attempt in its boot or shutdown, and the good ones.
needs.py     Which of the missing units was needed, and how well that is known.
faults.py    The claims and the drop-in, for a resource and for Corosync.
host.py      Storage that came late, went early or was held, and a unit that was still waiting.
late_nodes.py  The unit that held up the start of a node that was fenced as unseen.
constraints.py  An order in the CIB that was too weak for a stop.
"""
