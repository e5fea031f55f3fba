"""Pacemaker or Corosync was not started because a service that it needs had failed.

## What it finds
systemd's `Dependency failed for` Pacemaker or Corosync, with the units that failed in the two minutes before. Without
systemd: sbd that refuses to start (an old fencing message in its slot, no device), and the init script of cman that
refuses to start because NetworkManager is running. Also a boot or a typed start after a command had masked
Corosync or Pacemaker.

## Why it matters
The node runs no resources. The daemon itself logged nothing because it never ran: the cause is usually Corosync,
otherwise the network, sbd or a file system.

## What to do
1. [changes: needed-unit] Find the service that failed first on <node>, and repair it; systemd does not try again by
   itself:
   @list-failed-services
   @reset-failed-services
   @goal node-runs
2. If sbd found a fencing message, find out why the node was fenced, then clear its slot:
   @clear-sbd-slot
3. [interrupts] With CMAN, configure the interfaces without NetworkManager, and disable it: CMAN does not start while it
   runs.
"""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.times import is_after, keep_dated_events
from pcmklog.common.windows import EPISODE_GAP_S, LEAD_UP_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.near import has_time_between, index_by_time
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import DatedEvent, Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.series import report_series
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.forks._failed_units import detect_failed_units
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.divergence.exits import find_daemon_by_unit
from pcmklog.state.divergence.jobs import find_blocker
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.nodes.run_index import find_last_run, index_starts, list_started_runs
from pcmklog.state.nodes.switched_off import ROLES, SwitchOff, list_switch_offs
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

REFUSED = ("sbd.start_failed", "cman.start_blocked")
FAILURES = """
select id, node, ts, kind, fields->>'unit' as unit from event
where kind in ('unit.start_failed', 'unit.failed', 'unit.timed_out', 'unit.main_exited', 'unit.control_exited',
  'unit.job_failed', 'corosync.config_error', 'corosync.start_failed', 'corosync.failed', 'sbd.start_failed')
"""
_failures = index_by_time(FAILURES)

VERBS, OBJECTS = {"start", "restart"}, {"cluster", "pacemaker"}


@rule(
    "ORD113",
    "start-blocked-by-dependency",
    "error",
    reads=("unit.dependency_failed", "unit.job_failed", "unit.starting", "unit.started", *REFUSED),
)
def start_blocked_by_dependency(store: Store) -> Iterator[Finding]:
    """Report starts blocked by a failed dependency; consecutive ones of a daemon on a node are one finding."""
    groups: dict[tuple[str, str], list[list[DatedEvent]]] = {}
    said = [*store.events("unit.dependency_failed")]
    starts = index_starts(list_started_runs(store, "mcp") if said else [])
    whole = {(event.node, _name(event)) for event in said}  # of systemd's two lines an excerpt may have the second only
    jobs = (event for event in store.events("unit.job_failed") if "result 'dependency'" in event.text)
    for event in keep_dated_events((*said, *(job for job in jobs if (job.node, _name(job)) not in whole))):
        name = _name(event)
        if event.node is None or name is None:
            continue
        known = groups.setdefault((event.node, name), [])
        last = known[-1][-1].ts if known else -inf
        if event.ts - last < EPISODE_GAP_S and not starts.has(event.node, last, event.ts):
            known[-1].append(event)
        else:
            known.append([event])
    for (node, name), known in groups.items():
        yield from (_finding(store, node, name, group) for group in known)
    yield from _report_masked_units(store)
    told = {node for node, _ in groups}
    for node, group in split_episodes(store, store.events(*REFUSED), EPISODE_GAP_S):
        if node not in told:
            yield _refused(node, group)


def _refused(node: str, group: list[DatedEvent]) -> Finding:
    """What sbd or an init script says itself, where no systemd tells what it held up."""
    first = group[0]
    title = f"{first.daemon} on {node} refused to start at {clock(first.ts)}: {first.text.rstrip('. ')}."
    variant = "network-manager" if "Network Manager" in first.text else ""
    return replace(report_series(node, title, group, max_evidence=len(group)), variant=variant)


def _name(event: Event) -> str | None:
    """Which of the two it is, by unit or by description."""
    said = event.fields.get("unit") or event.fields.get("description") or event.fields.get("job", "")
    name = identify_unit(said.rstrip(".").removesuffix("/start"))
    return name if name in ("Pacemaker", "Corosync") else None


def _finding(store: Store, node: str, name: str, group: list[DatedEvent]) -> Finding:
    first, last = group[0], group[-1]
    near = _failures(store).between([node], first.ts - LEAD_UP_S, last.ts + 1)
    refusals = sorted(event.ts for event in group)
    needed = {row.unit for row in near if has_time_between(refusals, row.ts - ROUNDING_S, row.ts + ROUNDING_S)}
    failures = [row for row in near if not row.unit or row.unit in needed or identify_unit(row.unit)][:20]
    units = listing(
        row.unit for row in failures if row.unit and row.kind != "unit.job_failed" and name.lower() not in row.unit
    )
    failed = [row.unit for row in failures if row.unit and row.kind != "unit.job_failed"]
    is_foreign = len({*failed}) == 1 and not find_daemon_by_unit(failed[0]) and not identify_unit(failed[0])
    why = f"{units} had failed" if units else "a unit that it needs had failed"
    advice = get_advice("ORD113", "other-unit") if is_foreign else ""
    at = first.ts
    blocker = (
        None if units else find_blocker(store, node, [f"{name.lower()}.service"], at - ROUNDING_S, at + ROUNDING_S)
    )
    if blocker:
        why = f"{blocker.unit} {blocker.how}"
    elif all(row.kind == "unit.job_failed" for row in failures) and not is_excerpt(store):
        why, advice = "a unit that it needs had failed or was not active", get_advice("ORD113", "unnamed-unit")
    again = f" ({times(len(group))})" if len(group) > 1 else ""
    return Finding(
        node,
        f"systemd did not start {name} on {node} at {clock(first.ts)}, because {why}{again}.",
        at=first.ts,
        until=last.ts if last.ts != first.ts else None,
        evidence=tuple(dict.fromkeys((*(event.id for event in group), *(row.id for row in failures)))),
        advice=advice,
        extra={"blocked service": name, **({"unit": failed[0]} if is_foreign else {})},
    )


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report systemd units that were not started because a unit that they require failed."""
    return detect_failed_units(store, "blocked")


def _report_masked_units(store: Store) -> Iterator[Finding]:
    """Report the first boot or typed start that met a mask; a Corosync that then started alone is left to ORD104."""
    for mask in list_switch_offs(store, "masked"):
        node, unit = mask.change.node or "", mask.change.target
        if (attempt := min(_list_attempts(store, mask), key=lambda attempt: attempt[0], default=None)) is None:
            continue
        at, occasion, proof = attempt
        corosync = find_last_run(store, node, "messaging", at + SAME_MOMENT_S)
        if corosync and is_after(corosync.began, mask.change.ts):
            continue
        yield Finding(
            node,
            f"The cluster could not start on {node} at {occasion}{clock(at)}, "
            f"because {unit}.service had been masked at {clock(mask.change.ts)}.",
            at=at,
            evidence=(mask.change.activity.proof, proof),
            variant="unit-masked" if min(mask.undone, mask.started) == inf else "unit-unmasked",
            extra={"unit": unit},
        )


def _list_attempts(store: Store, mask: SwitchOff) -> Iterator[tuple[float, str, int | Line]]:
    """Yield the starts while the daemon was down; a boot under a mask that was lifted afterwards is planned work."""
    change, until = mask.change, min(mask.undone, mask.started - SAME_MOMENT_S)
    for boot in store.events("system.booted", node=change.node) if until == inf else ():
        if boot.ts and boot.ts > change.ts and boot.pid in (None, 1):
            yield boot.ts, "its boot at ", boot.id
    for act in read_activities(store, change.ts, until):
        words = {word.removesuffix(".service") for word in act.subject.split()}
        if (act.node, act.kind) == (change.node, "command") and words & VERBS and words & {*OBJECTS, change.target}:
            run = find_last_run(store, act.node or "", ROLES[change.target], act.ts)
            if run and run.ended is not None and run.ended <= act.ts:
                yield act.ts, "", act.proof
