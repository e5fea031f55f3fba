"""Find what was needed, and came up too late or went down too early.

attempts.py  The failed attempt in its boot or shutdown, and the good ones.
needs.py     Which of the missing units was needed, and how well that is known.
faults.py    The move: the claims and the drop-in, for a resource and for Corosync.
constraints.py  An order in the CIB that was too weak for a stop, or that spread a failure.
"""

from pcmklog.incidents.diagnosis.moves.ordering.faults import find_late_network, find_missing_unit

__all__ = ["find_late_network", "find_missing_unit"]
