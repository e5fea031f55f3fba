"""Find the setting that ended a fencing that timed out.

The fencer gives an agent the `pcmk_ACTION_timeout` of its device, or else the cluster's property, and begins to count
after any `pcmk_delay` (pacemaker 3.0.2: daemons/fenced/fenced_commands.c).  The agent's own `delay` and
`power_timeout` run inside that time (fence-agents: lib/fencing.py.py).
"""

from collections.abc import Sequence
from math import ceil
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import require_time
from pcmklog.common.windows import ROUNDING_S, STONITH_TIMEOUT_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, make_remedy
from pcmklog.incidents.causes.questions import Case, Link, WhoSet
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import RecoveryWaited, conclude
from pcmklog.model import Line
from pcmklog.parsers.cib.model import UNSET, Cib, Value
from pcmklog.state.fencing.agents import select_agent_errors
from pcmklog.state.fencing.requests import FencingRow
from pcmklog.state.placement.history import find_input, load_cib

PROPERTY, POWER_TIMEOUT = "stonith-timeout", "power_timeout"
DEFAULT_POWER_S = 20.0
STATED = compile_lazily(r"did not complete within (?=\d)(?:(\d+)m(?!s))?(?:(\d+(?:\.\d+)?)s)?")
EXPIRED = compile_lazily(r"Timer expired|^Timed out$|did not complete within")
NOT_SWITCHED = "Timed out waiting to power"


class Limit(NamedTuple):
    """A time limit of a device; `setting` is UNSET for a default.  The agent waits `delay_s` of it on purpose."""

    device: str
    name: str
    seconds: float
    default_s: float
    setting: Value = UNSET
    delay_s: float = 0.0

    @property
    def is_short(self) -> bool:
        """Whether it was set below the default, or the delay takes most of it."""
        return self.seconds < self.default_s or 2 * self.delay_s > self.seconds


def read_limit(cib: Cib, device: str, action: str, error: str) -> Limit:
    """Return the limit that applies to an action of a device: the agent's own if the error is that of the agent."""
    parameters = cib.resources[device].parameters
    if NOT_SWITCHED in error:
        seconds = parameters.seconds(POWER_TIMEOUT) or DEFAULT_POWER_S
        return Limit(device, POWER_TIMEOUT, seconds, DEFAULT_POWER_S, parameters.get(POWER_TIMEOUT, UNSET))
    own = f"pcmk_{action}_timeout"
    name, values = (own, parameters) if parameters.seconds(own) else (PROPERTY, cib.properties)
    seconds = values.seconds(name) or STONITH_TIMEOUT_S
    return Limit(device, name, seconds, STONITH_TIMEOUT_S, values.get(name, UNSET), parameters.seconds("delay"))


def is_used_up(limit: Limit, error: str, lasted_s: float) -> bool:
    """Return whether an error states exactly this limit or, if it states none, the attempt lasted as long."""
    if stated := STATED.search(error):
        return abs(60 * int(stated[1] or 0) + float(stated[2] or 0) - limit.seconds) < ROUNDING_S
    return (NOT_SWITCHED in error or EXPIRED.search(error) is not None) and lasted_s >= limit.seconds - ROUNDING_S


def blame_time_limit(case: Case, wait: RecoveryWaited, attempt: FencingRow, devices: Sequence[str]) -> Link | None:
    """Return the limit into which a fencing ran.  One that is not short is only a clue: the device may be dead."""
    store, ended = case.store, require_time(attempt.ended)
    began, chosen = attempt.tried or attempt.wanted or ended, find_input(store, ended) or find_input(store)
    cib = load_cib(store, chosen.source) if chosen else None
    errors = select_agent_errors(store, began, ended + ROUNDING_S)
    if not (chosen and cib) or wait.failing_since or (errors and not any(NOT_SWITCHED in one.text for one in errors)):
        return None
    error = NOT_SWITCHED if errors else wait.quote
    named = {one.fields.get("device") for one in store.known(set(attempt.events)).values()}
    tried = [name for name in devices if name in named] or devices
    # How long sbd needs is written on its disk, and has a check of its own.
    tried = [name for name in tried if name in cib.resources and not cib.resources[name].agent.endswith("sbd")]
    action = "off" if cib.fences_by_power_off or attempt.action == "off" else "reboot"
    limits = (read_limit(cib, name, action, error) for name in tried)
    if (limit := next((one for one in limits if is_used_up(one, error, ended - began)), None)) is None:
        return None
    proof = Line(chosen.source, limit.setting.line or cib.resources[limit.device].line or 1)
    claim = conclude(
        "FencingLimited",
        cite("inferred", proof),
        "cause" if limit.is_short else "clue",
        device=limit.device,
        name=limit.name,
        is_property=limit.name == PROPERTY,
        default_s=None if limit.setting == UNSET else limit.default_s,
        delay_s=limit.delay_s,
        limit_s=limit.seconds,
    )
    newest = case.load_cib() or cib
    is_standing = limit.device in newest.resources and read_limit(newest, limit.device, action, error)[:3] == limit[:3]
    entry = "raise-fencing-timeout" if limit.name == PROPERTY else "raise-device-timeout"
    seconds = str(ceil(max(STONITH_TIMEOUT_S + limit.delay_s, 2 * limit.seconds)))
    values = {"fence device": limit.device, "resource": limit.device, "node": wait.target, "name": limit.name}
    values |= {"seconds": seconds, "value": seconds if limit.name == POWER_TIMEOUT else f"{seconds}s"}
    entry = "fencing-timeout-changed" if not is_standing else entry if limit.is_short else f"check-or-{entry}"
    who = [WhoSet((limit.setting.id,), ended, None)] if limit.setting.id else []
    return Link((wait, claim), (*who,), (make_remedy(entry, FENCE_DEVICE, values),))
