"""Lower faults of the machine to information where the cluster's logs show that they did not touch it.

A server that has run for years has killed and crashed many programs.  `causes.toml` lists the codes under `bystander`.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.times import keep_dated_findings
from pcmklog.common.windows import DAY_S, LEAD_UP_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event, Finding, Line
from pcmklog.parsers import daemons
from pcmklog.rules.engine.causes import Bystander, is_fault, is_known_fault, load_graph
from pcmklog.state.host.logs.routine import Routine
from pcmklog.state.nodes.run_index import RunIndex, list_started_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store

DUMP_SAVED_S = 900.0  # from a crash until its dump is saved
PARENTS = ("messaging", "mcp", "controller", "heartbeat", "remote", "cluster_fs")
UNNOTICED = "No fault of the cluster is logged around that time."
ROUTINE = "It did so on other days too, without a fault of the cluster."


def demote_bystanders(store: Store, findings: Sequence[Finding]) -> Iterator[Finding]:
    """Yield the findings; those that did not touch the cluster have the severity `info` and say so."""
    kinds = load_graph().bystanders
    if not any(finding.code in kinds for finding in findings) or is_excerpt(store):
        yield from findings  # in an excerpt somebody chose the lines
        return
    lives = RunIndex(list_started_runs(store, *PARENTS))
    faults = [finding for finding in findings if is_known_fault(finding) and finding.code not in kinds]
    events = store.known({number for finding in findings if finding.code in kinds for number in _list_events(finding)})
    candidates = [
        (place, finding, kinds[finding.code])
        for place, finding in enumerate(findings)
        if finding.code in kinds
        and is_fault(finding)
        and not any(_names_cluster_daemon(events[number]) for number in _list_events(finding) if number in events)
    ]
    remarks = {place: UNNOTICED for place, one, kind in candidates if _is_aside(store, one, kind, lives, faults)}
    days: dict[tuple[str, str | None], set[float]] = defaultdict(set)
    for remark in keep_dated_findings(findings[place] for place in remarks):
        days[remark.code, remark.daemon].add(remark.at // DAY_S)
    for place, finding, kind in candidates:
        daily = Routine().is_daily(len(days[finding.code, finding.daemon]))
        if place not in remarks and kind.routine_effects and daily.is_yes:
            effects = [fault for fault in faults if fault.code in kind.routine_effects]
            remarks |= {place: ROUTINE} if _is_aside(store, finding, kind, lives, effects) else {}
    for place, one in enumerate(findings):
        yield replace(one, severity="info", title=f"{one.title} {remarks[place]}") if place in remarks else one


def _is_aside(store: Store, finding: Finding, kind: Bystander, lives: RunIndex, faults: Sequence[Finding]) -> bool:
    """Return whether the node has logs of the cluster, and nothing ties the finding to it."""
    if finding.at is None or finding.node not in lives.nodes:
        return False
    since = finding.at - (DUMP_SAVED_S if finding.variant in load_graph().of_any_age else LEAD_UP_S)
    end = finding.until or finding.at
    was_running = any(lives.list_running(finding.node, since, end))
    if was_running and kind.quiet_s and not find_coverage(store).covers(end, kind.quiet_s, finding.node):
        return False
    return not any(_may_follow(fault, finding, kind, since, end) for fault in faults)


def _may_follow(fault: Finding, cause: Finding, kind: Bystander, since: float, end: float) -> bool:
    if fault.at is None or (fault.node not in (None, cause.node) and cause.node not in fault.nodes):
        return False
    within = next((seconds for prefix, seconds in kind.effects.items() if fault.code.startswith(prefix)), None)
    return within is not None and fault.at <= end + within and since <= (fault.until or fault.at)


def _list_events(finding: Finding) -> list[int]:
    return [proof for proof in finding.evidence if not isinstance(proof, Line)]


def _names_cluster_daemon(event: Event) -> bool:
    """Return whether a daemon of the cluster logged the event, or is the process or unit that it hit."""
    names = [event.daemon]
    if event.kind != "kernel.oom_invoked":  # that line names whoever asked for memory next
        names += event.fields.get("program", ""), event.fields.get("unit", "").removesuffix(".service")
    return any(_is_of_cluster(name) for name in names)


def _is_of_cluster(program: str) -> bool:
    """The kernel cuts names to 15 characters: `pacemaker-contr`."""
    return program.startswith(("corosync", "pacemaker")) or daemons.get_family(program) not in ("", "system")
