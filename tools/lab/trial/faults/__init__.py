"""The kinds of fault, a function each; docs/contribute/lab.md tells how to add one."""

from tools.lab.trial.faults import (
    daemons,
    fencing,
    hosts,
    monitoring,
    networks,
    ordering,
    orderly,
    power,
    routing,
    servers,
    settings,
    storage,
)
from tools.lab.trial.faults.kinds import KINDS, Kind, list_kinds

__all__ = [
    "KINDS",
    "Kind",
    "daemons",
    "fencing",
    "hosts",
    "list_kinds",
    "monitoring",
    "networks",
    "ordering",
    "orderly",
    "power",
    "routing",
    "servers",
    "settings",
    "storage",
]
