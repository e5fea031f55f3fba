"""Did the recovery wait for a fencing?  Then its failure is the cause, and the loss of the node only the trigger."""

from collections.abc import Sequence
from math import ceil, inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_at_or_after, is_between, require_time
from pcmklog.common.windows import RECENT_ACTIVITY_S, ROUNDING_S, STONITH_TIMEOUT_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.judging.judge import find_repair
from pcmklog.incidents.causes.questions import Case, Link, WhoSet, WhyNoTakeover
from pcmklog.incidents.causes.suspects.changes import find_change_of_device
from pcmklog.incidents.causes.suspects.installation import list_execution_errors
from pcmklog.incidents.claims.base import Ground, cite
from pcmklog.incidents.claims.concluded import Concluded, RecoveryWaited, conclude
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.model import Line
from pcmklog.parsers.cib.model import UNSET, Cib, Value
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.agents import SPECIFIC, list_agent_errors, select_agent_errors
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.failures import find_failures
from pcmklog.words import listing

MIN_CAUSAL_WAIT_S = 30.0  # a shorter wait for fencing only made the outage worse
CORRECTED = "device-corrected"
NO_AGENT = compile_lazily(r"No such agent$|^Agent \S+ not found")  # its other complaints are about metadata
NO_DEVICE = "no-device"  # the variant of a failed fencing for which the fencer found no device
PROPERTY, POWER_TIMEOUT = "stonith-timeout", "power_timeout"
DEFAULT_POWER_S = 20.0
STATED = compile_lazily(r"did not complete within (?=\d)(?:(\d+)m(?!s))?(?:(\d+(?:\.\d+)?)s)?")
EXPIRED = compile_lazily(r"Timer expired|^Timed out$|did not complete within")
NOT_SWITCHED = "Timed out waiting to power"


def measure_wait(
    attempts: Sequence[FencingRow], least_s: float = MIN_CAUSAL_WAIT_S
) -> tuple[FencingRow, float | None] | None:
    """Return the first failed attempt on one node and how long it took until a success; None if that was soon."""
    first = next((row for row in attempts if row.outcome == "failed" and row.ended is not None), None)
    if first is None:
        return None
    began = _find_begin(first)
    done = min((row.ended for row in attempts if row.is_done and row.ended and row.ended >= began), default=inf)
    return (first, None if done == inf else done - began) if done - began >= least_s else None


def _find_begin(failed: FencingRow) -> float:
    """Return when a failed attempt began, or when it ended if the logs show only its result."""
    return failed.tried or failed.wanted or require_time(failed.ended)


def find_failed_fencing(case: Case, _question: WhyNoTakeover) -> Link | None:
    """Return the failed fencing for which the services of a lost node waited, with the error of its device."""
    waiting = {row.source for row in case.incident.outages if row.cause == "node lost"}
    own = [row for row in read_fencings(case.store) if case.incident.covers(row.ended)]
    named = waiting | {one.node for one in case.findings if one.variant == NO_DEVICE}
    for target in sorted({row.target for row in own} & named):
        attempts = [row for row in own if row.target == target]
        device = next((row.device for row in attempts if row.device and row.outcome == "failed"), "")
        reports = (one for one in case.findings if one.node == target and set(one.evidence) & set(attempts[0].events))
        quote = next((text for one in reports if (text := one.quote or one.extra.get("reason"))), "")
        repair = _find_repair(case, attempts)  # without it, the wait would have gone on
        if (found := measure_wait(attempts, 0.0 if repair else MIN_CAUSAL_WAIT_S)) is None:
            continue
        from pcmklog.incidents.causes.moves.fencing import unfenceable  # noqa: PLC0415 - seldom needed

        first, seconds = found
        began, ended = _find_begin(first), require_time(first.ended)
        if link := unfenceable.explain_missing_device(case, target, ended, device):
            return link
        if target not in waiting:
            continue
        usable = () if device else unfenceable.list_usable_devices(case, target, ended)
        device = device or next((one.id for one in usable if _find_earlier_failure(case, one.id, began)), "")
        claim = RecoveryWaited(
            role="cause",
            target=target,
            device=device,
            quote=quote or first.said or "",
            seconds=seconds,
            failing_since=_find_earlier_failure(case, device, began),
            **cite("logged", next(iter(first.events), None), first.ended),
        )
        devices = [device] if device else [one.id for one in usable]
        link = _find_missing_agent(case, claim, first) or _find_broken_agent(case, claim, first)
        link = link or blame_time_limit(case, claim, first, devices)
        if not link and claim.failing_since and (changed := find_change_of_device(case, device, began)):
            link = Link((claim, *changed.claims), remedies=changed.remedies)
        if link := link or (_blame_former_value(claim, repair) if repair else None):
            return link
        if device:
            values = {"fence device": device, "node": target, "resource": device}
            entry = "repair-blocking-device" if seconds is None else "repair-device"
            return Link(
                (claim, *_quote_earlier_error(case, claim, first)), remedies=(make_remedy(entry, FENCE_DEVICE, values),)
            )
        is_unknown = any(one.node == target and one.variant == NO_DEVICE for one in case.findings)
        asking = [one.id for one in usable if one.targets is None and is_unknown and seconds is None]
        remedies = (make_remedy("map-fence-target", FENCE_DEVICE, {"node": target, "resource": one}) for one in asking)
        return Link((claim,), remedies=(*remedies,)[:1])
    return None


def _find_repair(case: Case, attempts: Sequence[FencingRow]) -> Change | None:
    """Return the change of a fence device after which a fencing that had failed succeeded."""
    done = min((row.ended for row in attempts if row.outcome == "succeeded" and row.ended), default=-inf)
    failures = [row.ended for row in attempts if row.outcome == "failed" and row.ended and row.ended < done]
    cib = case.load_cib(done) if failures else None
    devices = {one.id for one in cib.resources.values() if one.is_fence_device} if cib else ()
    if not devices:
        return None
    # A device can fail once by chance, but a missing device stays missing until the configuration is changed.
    lacks_device = any(one.variant == NO_DEVICE and one.node == attempts[0].target for one in case.findings)
    return find_repair(devices, failures, done, read_change_history(case.store), 1 if lacks_device else 2)


def _blame_former_value(wait: RecoveryWaited, repair: Change) -> Link:
    values, ground = {"name": repair.detail, "resource": repair.target}, Ground("corrected", "Fencing", at=repair.ts)
    support = cite("inferred", repair.activity.proof)
    claim = Concluded(role="cause", kind=CORRECTED, values=(*values.items(),), grounds=(ground,), **support)
    return Link((wait, claim), remedies=(make_remedy(CORRECTED, FENCE_DEVICE, values),))


def _find_missing_agent(case: Case, wait: RecoveryWaited, attempt: FencingRow) -> Link | None:
    """Return that the node which had to run the device lacks its agent, if nothing shows that the agent ran."""
    agent = _name_agent(case, wait)
    lacks = (one for one in case.store.events("fencing.agent_missing") if NO_AGENT.search(one.text))
    own = [one for one in lacks if one.fields.get("agent") == agent and _is_earlier(one.node, one.ts, attempt)]
    if not own or any(one.node == own[-1].node and one.agent == agent for one in list_agent_errors(case.store)):
        return None
    support = cite("inferred", own[-1].id, own[-1].ts, own[-1].node)
    claim = conclude("NotInstalled", support, "cause", resource=wait.device, part="fence agent", name=agent)
    values = {"fence device": wait.device, "node": wait.target, "peer": claim.node or "", "name": agent}
    return Link((wait, claim), remedies=(make_remedy("install-fence-agent", FENCE_DEVICE, values),))


def _find_broken_agent(case: Case, wait: RecoveryWaited, attempt: FencingRow) -> Link | None:
    """Return that the fencer could not execute the file of the agent, with the last change of that file."""
    agent, since = _name_agent(case, wait), attempt.wanted or attempt.tried or inf
    own = (one for one in list_execution_errors(case.store, agent) if is_at_or_after(one.ts, since))
    if not agent or (event := next((one for one in own if _is_earlier(one.node, one.ts, attempt)), None)) is None:
        return None
    path, support = f"/usr/sbin/{agent}", cite("logged", event.id, event.ts, event.node)
    error = event.fields.get("reason", "")
    claim = conclude("AgentNotRun", support, "cause", resource=wait.device, path=path, error=error)
    history = read_change_history(case.store)
    undated = (one for one in history.undated if one.target == path and history.is_among_last(one))
    changes = *undated, *history.list_between(since - RECENT_ACTIVITY_S, since)
    acts = [one.activity for one in changes if (one.node, one.target) == (event.node, path)]
    before = (cite_activity(one, "before", "inferred") for one in acts[-1:])
    errors = (
        one
        for one in list_execution_errors(case.store, agent)
        if is_at_or_after(one.ts, since) and case.incident.covers(one.ts)
    )
    place = listing(sorted({one.node or "" for one in (event, *errors)}))
    values = {"fence device": wait.device, "node": wait.target, "peer": place, "path": path}
    return Link((claim, *before), remedies=(make_remedy("restore-fence-agent", FENCE_DEVICE, values),))


def _quote_earlier_error(case: Case, wait: RecoveryWaited, attempt: FencingRow) -> list[ProgramLogged]:
    """Return what the agent said when its device failed before, unless the fencing itself has a specific error."""
    if not wait.failing_since or SPECIFIC.search(wait.quote):
        return []
    agent = _name_agent(case, wait)
    said = (one for one in list_agent_errors(case.store) if one.agent == agent and SPECIFIC.search(one.text))
    own = [one for one in said if _is_earlier(one.node, one.ts, attempt) and one.text not in wait.quote]
    return [
        ProgramLogged(role="cause", program=agent, quote=one.text, **cite("inferred", one.event, one.ts, one.node))
        for one in own[-1:]
    ]


def _name_agent(case: Case, wait: RecoveryWaited) -> str:
    cib = case.load_cib(wait.at)
    resource = cib.resources.get(wait.device) if cib else None
    return resource.agent_type if resource else ""


def _is_earlier(node: str | None, ts: float | None, attempt: FencingRow) -> bool:
    """Return whether a line is of the day before an attempt, and of a node that may have made it."""
    is_executor = node != attempt.target and attempt.executor in (node, None)
    return is_executor and ts is not None and is_between(attempt.ended, ts, ts + RECENT_ACTIVITY_S)


def _find_earlier_failure(case: Case, device: str, before: float) -> float | None:
    own = (one.ts for one in find_failures(case.store) if one.ts and strip_instance(one.rsc) == device)
    return min((ts for ts in own if before - RECENT_ACTIVITY_S <= ts < before), default=None)


# ---------------------------------------------------------------------- timeouts of fencing
# Find the setting that ended a fencing that timed out.
#
# The fencer gives an agent the `pcmk_ACTION_timeout` of its device, or else the cluster's property, and begins to count
# after any `pcmk_delay` (pacemaker 3.0.2: daemons/fenced/fenced_commands.c).  The agent's own `delay` and
# `power_timeout` run inside that time (fence-agents: lib/fencing.py.py).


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
