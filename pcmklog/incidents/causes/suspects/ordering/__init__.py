"""Find what was needed, and came up too late or went down too early.

faults.py    The claims on a unit that a resource or daemon missed, and the drop-ins.  Start here.
victims.py, lacks.py  What failed, what kind of thing it lacked, and the things that it uses.
ties.py      The link between a unit and one of those things.
boot_races.py  Which of the tied units was not there yet.
attempts.py  Whether the failure recurred, and whether a later boot or shutdown had the right order.
dependencies.py  A dependency between units that systemd enforced, that was missing, or that held up Corosync.
host.py      Storage that came late, went early or was held, and a unit that was still waiting.
constraints.py  An order in the CIB that was too weak for a stop.
"""
