"""Whether units are enabled, from `systemctl list-unit-files`, `systemctl status`, `pcs status` and `chkconfig --list`.

corosync.service     enabled     disabled
   Loaded: loaded (/usr/lib/systemd/system/corosync.service; enabled; preset: disabled)
  corosync: active/enabled
corosync        0:off   1:off   2:on    3:on    4:on    5:on    6:off
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line

UNIT = r"[\w@:.\\-]+\.(?:service|socket|timer|mount|path)"
# `enabled-runtime` ends with the next boot, and a `static` unit starts if another one wants it.
FORMS = (
    compile_lazily(rf"(?P<unit>{UNIT}) +(?P<state>enabled|disabled|masked)(?:\s|$)"),
    compile_lazily(rf"\s*Loaded: loaded \(/(?:[^/;]+/)+(?P<unit>{UNIT}); (?P<state>enabled|disabled)[;)]"),
    compile_lazily(r"\s*(?P<service>[\w-]+): (?:in)?active/(?P<state>enabled|disabled)\s*$"),
    compile_lazily(r"(?P<service>[\w.-]+)\s+0:\w+\s+1:\w+\s+2:\w+\s+3:(?P<state>on|off)\s"),
)
MAX_LINE_LENGTH = 300


class UnitState(NamedTuple):
    """Whether a unit is started at boot; an init script has the name that systemd would give it."""

    unit: str
    is_enabled: bool
    proof: Line


def parse_unit_states(lines: Iterable[tuple[Line, str]]) -> Iterator[UnitState]:
    """Yield the units that are enabled or disabled."""
    for proof, text in lines:
        if found := next(filter(None, (form.match(text[:MAX_LINE_LENGTH]) for form in FORMS)), None):
            unit = found.groupdict().get("unit") or f"{found['service']}.service"
            yield UnitState(unit, found["state"] in ("enabled", "on"), proof)
