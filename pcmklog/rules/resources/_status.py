"""Failed operations and resources in status output, as the rules of resource operations report them."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from pcmklog.common.spans import split_runs
from pcmklog.common.times import unknown_last
from pcmklog.common.windows import EPISODE_GAP_S
from pcmklog.detectors.status import (
    CONFIDENCE,
    FIRST,
    capitalize,
    facts_about,
    is_left_to_logs,
    status_candidate,
    status_finding,
)
from pcmklog.model import Finding
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.resources._operations import (
    PLACES,
    PROBED,
    SLOW_STOP,
    Outcome,
    advise_on_denial,
    choose_advice,
    describe_other_role,
    describe_outcomes,
    describe_repeats,
    get_shared_advice,
    mark_declared,
)
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.placement.history import list_inputs
from pcmklog.state.resources.cib_records import date_starts
from pcmklog.state.resources.failures import DECLARED, SIMULATED
from pcmklog.state.resources.mounts import can_be_busy
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store, once
from pcmklog.words import clock, listing

COULD_NOT = {
    "start": "be started", "stop": "be stopped", "promote": "be promoted", "demote": "be demoted",
    "migrate_to": "be migrated away", "migrate_from": "be migrated", "migrate": "be migrated", "probe": "be probed",
}  # fmt: skip
NO_REASON = ("error", "unknown error", "unknown exec error", "error occurred")


def timed_out(fact: Stated) -> bool:
    """Return whether an operation counts as a timeout; a stop that timed out is a failed stop."""
    return fact.state == "timed out" and fact.action != "stop"


def is_declared(fact: Stated) -> bool:
    """Return whether a failure was declared from outside; parsers of status output call that a monitor."""
    return fact.action == DECLARED or fact.reason == SIMULATED


def failed_operations(store: Store, wanted: Callable[[Stated], bool]) -> Iterator[Candidate]:
    """Yield some of the failed operations, by node, operation and episode."""
    groups: dict[tuple[str, str, bool], list[Stated]] = {}
    for fact in sorted(filter(wanted, facts_about(store, "operation")), key=lambda f: unknown_last(f.ts)):
        node = fact.node or fact.host or ""  # what a person tried ran where it was typed
        action = DECLARED if is_declared(fact) else fact.action
        groups.setdefault((node, action, is_left_to_logs(store, fact)), []).append(fact)
    for (node, _, _), facts in groups.items():
        for episode in split_runs(facts, lambda a, b: a.ts is None or b.ts is None or b.ts - a.ts < EPISODE_GAP_S):
            candidate = status_candidate(store, episode[0], _build_finding(store, node, episode), same_resources=True)
            yield candidate._replace(order=(FIRST, 0))


def abandoned_resources(
    store: Store,
    tools: Sequence[str],
    title: str,
    variant: str,
    superseded_by: Sequence[str] = (),
    *,
    blocked: str = "",
) -> Iterator[Candidate]:
    """Yield the resources that these tools show as left alone by their manager until somebody looks after them.

    `blocked` is the title for a failed resource that the cluster has blocked.
    """
    with_operation = {(fact.snapshot, fact.name) for fact in facts_about(store, "operation")}
    for fact in facts_about(store, "resource", "failed", "blocked"):
        if fact.tool in tools:
            node = fact.reason or fact.node
            is_blocked = bool(blocked) and fact.state == "blocked" and "FAILED" in fact.said
            what = (blocked if is_blocked else title).format(name=fact.name, where=f" on {node}" if node else "")
            finding = status_finding(fact, node, what, variant="state-blocked" if is_blocked else variant)
            finding = replace(finding, resources=(fact.name,), extra={"resource": fact.name})
            candidate = status_candidate(store, fact, finding, superseded_by, same_resources=True)
            if (fact.snapshot, fact.name) in with_operation:
                candidate = candidate._replace(suppressed="the same output names the operation that failed")
            yield candidate


def _build_finding(store: Store, node: str, episode: Sequence[Stated]) -> Finding:
    first, last = episode[0], episode[-1]
    resources = tuple(dict.fromkeys(fact.name for fact in episode))
    names, place = listing(resources), "on"
    if timed_out(first):
        what = f"The {first.action.replace('_', ' ')} of {names} timed out"
    elif not first.action:
        what = f"The agent of {names} reported an error"
    elif first.action == "monitor":
        what = f"The monitor of {names} failed"
    else:
        what = f"{names} could not {COULD_NOT.get(first.action, 'complete ' + first.action)}"
        place = PLACES.get(first.action, "on")
    where = f" {place} {node}" if node else ""
    when = f" at {clock(first.ts)}" if first.ts is not None else ""
    count = describe_repeats(name for name, _ in dict.fromkeys((fact.name, fact.ts) for fact in episode))
    reason = next(filter(None, map(_reason, episode)), "")
    fences = all(is_fence_device(store, fact.name) for fact in episode)
    busy = all(fact.action == "stop" and can_be_busy(store, fact.name, _reason(fact)) for fact in episode)
    results = [fact.said.lower() for fact in episode]  # Pacemaker 3 capitalises them
    lead = f"{capitalize(what)}{where}{when}{count}"
    if role := describe_other_role(first.action, reason):
        lead, reason = f"{lead}: {role}", ""
    advice = choose_advice(results, [fact.action for fact in episode], fences=fences, busy=busy)
    is_fatal = first.action == "start" and "not configured" in results  # it bars all nodes until it is cleaned up
    finding = Finding(
        node or None,
        f"{lead}: {reason}." if reason else f"{lead}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=tuple(dict.fromkeys(fact.proof for fact in episode)),
        nodes=(node,) if node else (),
        explanation=PROBED if first.action == "probe" else "",
        advice=advice if first.action else get_advice("RSC803", "unnamed-operation"),
        confidence=CONFIDENCE,
        extra={"resource": first.name, **_describe_outcomes(episode)},
        resources=resources,
        operation=first.action,
        variant=SLOW_STOP if (first.action, first.state) == ("stop", "timed out") else "fatal" * is_fatal,
        quote=reason,
        lead=f"{lead}." if reason else "",
    )
    if any(is_rejected_everywhere(store, fact) for fact in episode):
        return replace(finding, variant="rejected-everywhere")
    if first.action == "start" and all(_runs_again(store, fact) for fact in episode):
        title = f"{finding.title} It runs again there{_date_restart(store, episode)}, according to {first.tool}."
        return replace(finding, title=title, lead="", advice=get_shared_advice("runs-again"))
    return mark_declared(finding, f"{when}{count}") if is_declared(first) else advise_on_denial(store, finding)


def _describe_outcomes(episode: Sequence[Stated]) -> dict[str, str]:
    """Return the values for the post-mortem; none for a monitor that only found an unexpected role."""
    if describe_other_role(episode[0].action, episode[0].said):
        return {}
    distinct = {(fact.name, fact.ts): fact for fact in episode}.values()
    return describe_outcomes([Outcome(f.name, f.action, f.said.lower(), f.state == "timed out") for f in distinct])


def is_rejected_everywhere(store: Store, failure: Stated) -> bool:
    """Return whether a probe refused a parameter, and the output has a failure of it for each node that is online."""
    if failure.action != "probe" or failure.said.lower() != "invalid parameter":
        return False
    online = {one.name for one in facts_about(store, "node", "online") if one.snapshot == failure.snapshot}
    listed = (one for one in facts_about(store, "operation") if one.snapshot == failure.snapshot)
    return bool(online) and online <= {one.node for one in listed if one.name == failure.name}


def _runs_again(store: Store, failure: Stated) -> bool:
    """Return whether the output that lists a failure shows its resource as started on that node."""
    return (failure.snapshot, failure.name, failure.node) in _index_started(store)


def _date_restart(store: Store, episode: Sequence[Stated]) -> str:
    """Return since when the resources run again; only a CIB records that."""
    inputs = (cib for cib in list_inputs(store) if cib.source == episode[0].proof.source)
    starts = dict(start for cib in inputs for start in date_starts(store, cib))
    times = [starts.get((fact.node or "", fact.name, "started")) for fact in episode]
    return f" since {clock(max(filter(None, times)))}" if all(times) else ""


@once
def _index_started(store: Store) -> set[tuple[int, str, str | None]]:
    return {(one.snapshot, one.name, one.node) for one in facts_about(store, "resource", "started")}


def _reason(fact: Stated) -> str:
    """Return why an operation failed; that it failed is no reason."""
    if timed_out(fact) and not fact.reason and fact.said.lower() == "timed out":
        return ""
    if fact.reason or (fact.said.lower() not in NO_REASON and fact.name not in fact.said):
        return (fact.reason or fact.said).rstrip(".! ")
    return "timed out" if fact.state == "timed out" and not timed_out(fact) else ""
