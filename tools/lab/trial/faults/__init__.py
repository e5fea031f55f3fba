"""The kinds of fault, a function each; docs/contribute/lab.md tells how to add one."""

from tools.lab.trial.faults import daemons, networks, ordering, orderly, power, servers, settings, storage
from tools.lab.trial.faults.kinds import KINDS, Kind, list_kinds

__all__ = [
    "KINDS",
    "Kind",
    "daemons",
    "list_kinds",
    "networks",
    "ordering",
    "orderly",
    "power",
    "servers",
    "settings",
    "storage",
]
