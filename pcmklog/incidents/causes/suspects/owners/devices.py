"""Find whose is the address, plug or login that a fence agent names in each of its failed attempts."""

import re
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.common.times import measure_gap, require_time
from pcmklog.common.windows import BASELINE_S, MOVE_S, ROUNDING_S, SAME_ATTEMPT_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.causes.suspects.owners.providers import list_providers
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, DeviceValue, conclude
from pcmklog.incidents.failures.errors import is_unanswered
from pcmklog.incidents.failures.reasons import Thing, classify_reason, list_named_things
from pcmklog.model import Event, Finding
from pcmklog.state.fencing.agents import AgentError, list_agent_errors, select_agent_errors
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource

Attempt = list[AgentError]

PARAMETERS: dict[DeviceValue, tuple[str, ...]] = {
    "plug": ("plug", "port"),
    "login": ("username", "login"),
    "address": ("ip", "ipaddr"),
}
"""The names of the parameters, and their older ones (fence-agents: lib/fencing.py.py)."""
NO_LOGIN, EITHER = "Unable to connect/login to fencing device", "device-refuses-or-unreachable"
UNKNOWN = compile_lazily(
    r"(?i)not found|no such|unknown|invalid|(?:not|n.t) (?:exist|find|available)|\bno (?:plug|port)"
)


def list_attempts(store: Store, finding: Finding) -> list[Attempt]:
    """Return the errors of the fence agent of a finding, or of its failed fencing, for each run of the agent."""
    evidence = set(finding.evidence)
    errors = [one for one in list_agent_errors(store) if one.event in evidence and one.ts is not None]
    for episode in list_fencing_episodes(store) if list_agent_errors(store) else ():
        began, ended = episode.began, episode.rows[-1].ts
        if began and ended and not episode.successes and any(row.id in evidence for row in episode.failures):
            errors = select_agent_errors(store, began - ROUNDING_S, ended + ROUNDING_S)
    own = (one for one in errors if one.agent == errors[0].agent)
    return split_runs(own, lambda last, one: measure_gap(last.ts, one.ts) <= SAME_ATTEMPT_S)


def _has_value(text: str, value: str) -> bool:
    """Return whether a text has a value, and not just a longer name or address that begins or ends with it."""
    return re.search(rf"(?<![\w.-]){re.escape(value)}(?![\w-]|\.\w)", text) is not None


# ---------------------------------------------------------------------- an address that was being moved


def select_move(moves: Sequence[Event], failures: Sequence[float], arrivals: Sequence[float]) -> Event | None:
    """Return the planned move of an address in which all connections to it failed; `arrivals` are its starts."""
    move = next((one for one in reversed(moves) if (one.ts or inf) <= failures[0]), None)
    if move is None or move.ts is None:
        return None
    ended = min((ts + SAME_ATTEMPT_S for ts in arrivals if ts >= move.ts), default=inf)
    return move if failures[-1] <= min(ended, move.ts + MOVE_S) else None


def find_moving_address(case: Case, attempts: Sequence[Attempt]) -> Suspect | None:
    """Return that the cluster was moving the address of each attempt: a resource has it as parameter, or in its id."""
    store, first, last = case.store, attempts[0][0], attempts[-1][-1]
    named = [
        {thing for one in own if is_unanswered(one.text) for thing in list_named_things(one.text)} for own in attempts
    ]
    for thing in sorted(one for one in set.intersection(*named) if one.kind == "address"):
        cib = case.load_cib(first.ts)
        moves = [one for one in store.events("resource.move_planned") if _provides(cib, one.fields["rsc"], thing)]
        near = select_agent_errors(store, require_time(first.ts) - BASELINE_S, require_time(last.ts) + BASELINE_S)
        failures = [one.ts for one in near if one.ts is not None and _has_value(one.text, thing.value)]
        owners = {one.fields["rsc"] for one in moves}
        arrivals = [run.since for run in list_runs(store) if run.resource in owners and run.since]
        if failures and (move := select_move(moves, failures, arrivals)):
            owner, support = move.fields["rsc"], cite("inferred", move.id, move.ts)
            claim = conclude("AddressWasMoving", support, address=thing.value, owner=owner, agent=first.agent)
            is_sticky = cib is not None and cib.resources[owner].meta.text("resource-stickiness", "0") != "0"
            remedy = make_remedy("keep-in-place", owner, {"first": owner})
            return Suspect(PROVEN, [claim], [] if is_sticky else [remedy])
    return None


def _provides(cib: Cib | None, resource: str, address: Thing) -> bool:
    if cib is None:
        return re.search(rf"(?<![\d.]){re.escape(address.value)}(?![\d.])", resource) is not None
    return any(one.resource == resource for one in list_providers(cib, [address]))


# ---------------------------------------------------------------------- a value that the device rejects


class Rejected(NamedTuple):
    """A parameter of a fence device, with the value that was not accepted."""

    device: str
    kind: DeviceValue
    name: str
    value: str


def select_rejected_value(devices: Iterable[Resource], attempts: Sequence[Sequence[str]]) -> Rejected | None:
    """Return the value that the errors of several attempts all object to, if only one device has it."""
    found = [
        one
        for device in devices
        for one in _list_values(device)
        if all(any(_objects_to(text, one) for text in texts) for texts in attempts)
    ]
    return found[0] if len(attempts) > 1 and len({one.device for one in found}) == 1 else None


def _list_values(device: Resource) -> Iterator[Rejected]:
    for entry in re.split(r"[;\s]+", device.parameters.text("pcmk_host_map")):
        plugs = re.split(r"[:=]", entry, maxsplit=1)[1:]
        yield from (Rejected(device.id, "plug", "pcmk_host_map", one) for own in plugs for one in own.split(",") if one)
    for kind, names in PARAMETERS.items():
        yield from (Rejected(device.id, kind, name, value) for name in names if (value := device.parameters.text(name)))


def _objects_to(text: str, one: Rejected) -> bool:
    """Return whether an error names a value, and is of the class that a wrong one leads to."""
    if not _has_value(text, one.value):
        return False
    reason = found.name if (found := classify_reason(text)) else None
    if one.kind == "plug":  # a number may be anything
        is_plug = not one.value.isdigit() or re.search(rf"(?i)\b(?:plug|outlet)\W+{one.value}\b", text) is not None
        return is_plug and reason is None and UNKNOWN.search(text) is not None
    return reason == "login refused" if one.kind == "login" else reason == "name lookup" or is_unanswered(text)


def find_rejected_value(case: Case, attempts: Sequence[Attempt]) -> Suspect | None:
    """Return the parameter that each attempt failed on; for an address, that its device is down is a rival."""
    first = attempts[0][0]
    if len(attempts) < 2 or (cib := case.load_cib(first.ts)) is None:
        return None
    devices = (one for one in cib.resources.values() if one.agent == f"stonith:{first.agent}")
    if (found := select_rejected_value(devices, [[one.text for one in own] for own in attempts])) is None:
        return None
    quoted = next(one for one in attempts[0] if _objects_to(one.text, found))
    support = cite("inferred", quoted.event, quoted.ts, quoted.node)
    claim = conclude("ValueRejected", support, attempts=len(attempts), **found._asdict())
    values = {"fence device": found.device, "fence agent": first.agent, "name": found.name, "old": found.value}
    ruling = PROVEN if found.kind != "address" else POSSIBLE
    return Suspect(ruling, [claim], [make_remedy(f"device-{found.kind}", found.device, values)])


def list_silent_refusals(failure: Failure) -> Iterator[Suspect]:
    """Yield the two reasons for which a fence agent fails without saying which."""
    if failure.resource and failure.resource.is_fence_device and failure.errors[0].endswith(NO_LOGIN) and failure.lines:
        values = {"resource": failure.name, "node": failure.node or ""}
        claim = Concluded(kind=EITHER, values=(*values.items(),), **cite("inferred", None, failure.at, failure.node))
        yield Suspect(POSSIBLE, [claim], [make_remedy(EITHER, failure.name, values)], gives_way=True)
