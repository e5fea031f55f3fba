"""What a running Corosync knew: `corosync-cmapctl` (2 and later), `corosync-objctl` (1.x), `corosync.dump`.

    runtime.members.1.status (str) = joined
    totem.interface.mcastport=5405

Paths are Corosync's own.  Counters of connections and services are left out: they are thousands, and change at once.
"""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config._text import COROSYNC_OBJECTS, is_text, number_lines

FILE = "cmap"
CMAP = compile_lazily(r"(?P<path>[\w.:/-]+) \((?:str|flt|dbl|bin|[iu]\d{1,2})\) = (?P<value>.*)$")
OBJECT = compile_lazily(rf"(?P<path>compatibility|(?:{'|'.join(COROSYNC_OBJECTS)})\.[^=\s]+)=(?P<value>.*)$")
COUNTERS = compile_lazily(r"(?:runtime\.(?:connections|services|blackbox)|stats)\.")


def wants(path: str, head: bytes) -> bool:  # noqa: ARG001 - the names of such dumps vary, their content does not
    """Return whether a file is a dump of Corosync's runtime keys: three of its first ten lines are entries."""
    if not is_text(head):
        return False
    first = [line for _, line in zip(range(10), (text for _, text in number_lines(head[:8192])), strict=False)]
    others = (line for line in first if not line.startswith("stats."))  # the map of statistics is status output
    return sum(_entry(line) is not None for line in others) >= 3


def settings(data: bytes) -> ConfigResult:
    """Parse all keys of the dump into settings, except counters."""
    found: list[Setting] = []
    for number, line in number_lines(data):
        match = _entry(line)
        if match and not COUNTERS.match(match["path"]):
            found.append(Setting(FILE, match["path"], match["value"].strip(), number))
    return ConfigResult(tuple(found))


def _entry(line: str) -> re.Match[str] | None:
    return CMAP.match(line) or OBJECT.match(line)
