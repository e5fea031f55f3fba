"""The systems whose logs the lab's Debian containers can imitate."""

import tomllib
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from tools.lab.collectors import Collector
from tools.lab.machine import FILES, LabError


class System(NamedTuple):
    """How a system logs, and how its users collect the logs."""

    collector: Collector
    sos_plugins: Sequence[str]
    files: Mapping[str, str]  # the text of each file that a node gets before its first boot


_TABLE = tomllib.loads((FILES / "systems.toml").read_text())
SYSTEMS = {
    name: System(entry["collector"], entry["sos_plugins"], _TABLE["files"] | entry["files"])
    for name, entry in _TABLE["system"].items()
}


def get_system(name: str) -> System:
    """Return the system that `Setup.logs_like` selects."""
    if name not in SYSTEMS:
        raise LabError(f"The lab cannot log like {name!r}. It can imitate {' and '.join(SYSTEMS)}.")
    return SYSTEMS[name]
