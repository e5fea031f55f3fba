"""Did the recovery wait for a fencing?  Then its failure is the cause, and the loss of the node only the trigger."""

from collections.abc import Sequence
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_at_or_after, is_between, require_time
from pcmklog.common.windows import RECENT_ACTIVITY_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.judging.judge import find_repair
from pcmklog.incidents.causes.questions import Case, Link, WhyNoTakeover
from pcmklog.incidents.causes.suspects.changes import find_change_of_device
from pcmklog.incidents.causes.suspects.installation import list_execution_errors
from pcmklog.incidents.claims.base import Ground, cite
from pcmklog.incidents.claims.concluded import Concluded, RecoveryWaited, conclude
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.agents import SPECIFIC, list_agent_errors
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.resources.failures import find_failures
from pcmklog.words import listing

MIN_CAUSAL_WAIT_S = 30.0  # a shorter wait for fencing only made the outage worse
CORRECTED = "device-corrected"
NO_AGENT = compile_lazily(r"No such agent$|^Agent \S+ not found")  # its other complaints are about metadata
NO_DEVICE = "no-device"  # the variant of a failed fencing for which the fencer found no device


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
        from pcmklog.incidents.causes.moves.fencing import limits, unfenceable  # noqa: PLC0415 - seldom needed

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
        link = link or limits.blame_time_limit(case, claim, first, devices)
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
