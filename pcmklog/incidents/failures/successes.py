"""Identify what failed, and find when a resource or a daemon did the same thing well, by all witnesses."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import keep_dated_findings
from pcmklog.common.windows import PROBATION_S, REPORT_RESOLUTION_S
from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.incidents.failures.harm import Failed, Kind, LastSuccess, Success
from pcmklog.incidents.failures.subjects import ATTRIBUTE, Subject, find_false_starts, is_operation
from pcmklog.ingest.files.cib_text import read_cib_text
from pcmklog.model import DatedFinding, Finding, Line
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.placement.history import list_inputs
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.sequences.failed_starts import EARLY_EXIT_S
from pcmklog.state.sequences.units import identify_unit
from pcmklog.store import Row, Store

MIN_FLAPS = 2
FENCING = "fencing"  # the operation of a fence device; its `resource` is the target
MAX_INPUTS = 12  # scheduler inputs that are searched for a success from before the logs
RECORDED_OPERATION = compile_lazily(r"<lrm_rsc_op\s([^>]*)>")


def list_failures(
    store: Store, main: Iterable[Finding | None], findings: Iterable[Finding], fallback: Sequence[Failed] = ()
) -> list[Failed]:
    """Return the first failure on each node, in order of time, of the resource or daemon that matters most.

    That is the first failure among the `main` findings, or else the first failed operation, or else the `fallback`.
    """
    results = {event: failure.ts for failure in find_failures(store) for event in failure.events if failure.ts}

    def identify(candidates: Iterable[Finding | None]) -> list[Failed]:
        faults = keep_dated_findings(one for one in candidates if one and one.severity != "info")
        return [failed for one in faults if (failed := _identify_failure(one, results))]

    others = sorted(identify(findings), key=lambda one: one.at)
    leading = identify(main) or [one for one in others if one.kind == "operation"] or fallback
    failures = [*leading, *others]
    by_node: dict[str, Failed] = {}
    for failure in sorted(failures, key=lambda one: one.at):
        if (failure.kind, failure.resource) == (failures[0].kind, failures[0].resource):
            by_node.setdefault(failure.node, failure)
    return [*by_node.values()]


def _identify_failure(finding: DatedFinding, results: Mapping[int, float]) -> Failed | None:
    """Return what a finding shows to have failed; `results` has the times of failed operations by their events."""
    node, at = finding.node or next(iter(finding.nodes), ""), finding.at
    if not node:
        return None
    if is_operation(finding):  # the finding may begin earlier, with what led to the failure
        at = min(
            (results[proof] for proof in finding.evidence if isinstance(proof, int) and proof in results), default=at
        )
        return Failed("operation", strip_instance(finding.resources[0]), finding.operation or "", node, at)
    if finding.code in load_graph().failed_fencings:
        return Failed("operation", node, FENCING, node, at)
    table = load_footprints()
    for harm, codes in table["harms"].items():
        daemon, kind = harm.split()
        if finding.code in codes and kind in ("start", "boot", "join"):
            return Failed("join" if kind == "join" else "startup", daemon, "", node, at)
    if finding.daemon and (daemon := get_family(finding.daemon)) in table["daemon"]:
        return Failed("startup", daemon, "", node, at)
    return None


def identify_other_fault(finding: Finding) -> list[Failed]:
    """Measure another fault of a resource from its last start, and that of a node or link from the last join."""
    node = finding.node or next(iter(finding.nodes), "")
    if not node or finding.at is None or finding.severity == "info":
        return []
    if finding.resources:
        return [Failed("operation", strip_instance(finding.resources[0]), "monitor", node, finding.at)]
    return [Failed("join", "corosync", "", node, finding.at)]


def find_last_success(store: Store, failed: Failed, findings: Sequence[Finding]) -> LastSuccess | None:
    """Return the last success of the same kind on the failed node, or else on a peer, or else the last start."""
    earlier = [one for one in _list_logged(store, failed, findings) if -inf < one.at < failed.at]
    if failed.kind == "operation" and not any(one.node == failed.node for one in earlier):
        earlier += (one for one in _list_recorded(store, failed) if _precedes_logged(one, earlier))
    if not earlier and failed.kind == "operation" and failed.operation in ("stop", "promote", "demote"):
        return find_last_success(store, failed._replace(operation="start"), findings)
    own = [one for one in earlier if one.node == failed.node]
    return max(own or earlier, key=lambda one: one.at, default=None)


def _precedes_logged(recorded: LastSuccess, logged: Sequence[LastSuccess]) -> bool:
    """The CIB also records starts that the logs show to have been bad, so it counts only where the logs have none."""
    return not any(one.node == recorded.node and one.proof != recorded.proof for one in logged)


def _choose_operation(failed: Failed) -> str:
    """Only the first run of a monitor is logged, so the start is the last logged success before a failed monitor."""
    return "start" if failed.operation in ("monitor", "probe") else failed.operation


def _list_logged(store: Store, failed: Failed, findings: Sequence[Finding]) -> Iterator[LastSuccess]:
    if failed.operation == FENCING:
        return
    if failed.kind == "operation":
        operation = _choose_operation(failed)
        good = {(one.at, one.node) for one in list_operation_successes(store, failed.resource, operation)}
        rows = read_service_history(store).list_successes(failed.resource, operation)
        yield from (LastSuccess(row.node, row.ts, row.event, operation) for row in rows if (row.ts, row.node) in good)
        return
    if failed.kind == "join":
        successes = list_joins(store, failed.node)
    else:
        successes = list_daemon_successes(store, failed.resource, "start", findings)
    for success in {one.node: one for one in sorted(successes) if -inf < one.at < failed.at}.values():
        yield LastSuccess(success.node, success.at, _find_event(store, success.node, success.at))


def _find_event(store: Store, node: str, at: float) -> int | None:
    events = store.events_where(
        "node = ? and ts between ? and ?", node, at - REPORT_RESOLUTION_S, at + REPORT_RESOLUTION_S
    )
    return next((event.id for event in events), None)


def _list_recorded(store: Store, failed: Failed) -> list[LastSuccess]:
    """Return the successes that the scheduler inputs record, which can be older than the logs."""
    operation = _choose_operation(failed)
    found: dict[tuple[str, float], LastSuccess] = {}
    offsets = {row.node: row.offset_s or 0.0 for row in store.table("clock")}
    key = f'"{failed.resource}_{operation}_0"'
    inputs = [one for one in list_inputs(store) if one.has_status and one.ts and one.ts <= failed.at]
    for saved in inputs[-MAX_INPUTS:]:
        text = read_cib_text(store, saved.source)
        xml = text.xml.decode("utf-8", "replace") if text else ""
        for match in (match for match in RECORDED_OPERATION.finditer(xml) if key in match[1]):
            attributes = dict(ATTRIBUTE.findall(match[1]))
            node, changed = attributes.get("on_node", ""), attributes.get("last-rc-change", "")
            if node and changed.isdecimal() and (attributes.get("rc-code"), attributes.get("op-status")) == ("0", "0"):
                at = int(changed) - offsets.get(node, 0.0)
                proof = Line(saved.source, xml.count("\n", 0, match.start()) + 1)
                found.setdefault((node, at), LastSuccess(node, at, proof, operation))
    return [one for one in found.values() if one.at < failed.at]


def list_operation_successes(store: Store, name: str, task: str) -> list[Success]:
    """Return the good results of an operation; a resource that is found running was started before the logs."""
    history = read_service_history(store)
    results = history.list_successes(name, task)
    if task != "start":
        return [Success(row.ts, row.node) for row in results]
    unlogged = (Success(-inf, node) for node in history.list_hosts(name, before=-inf))
    held = (row for row in _drop_flapping(store, name, results) if row.event not in find_false_starts(store))
    return [*unlogged, *(Success(row.ts, row.node) for row in held)]


def _drop_flapping(store: Store, name: str, starts: Sequence[Row]) -> Sequence[Row]:
    """Return the first start and those that held; where each is soon followed by a failed monitor, none is good."""
    failures = [
        one.ts for one in find_failures(store) if one.ts and (strip_instance(one.rsc), one.task) == (name, "monitor")
    ]
    if len(failures) < MIN_FLAPS:
        return starts
    ordered = sorted(starts, key=lambda row: row.ts)
    held = len(ordered)

    def has_failed(row: Row) -> bool:
        place = bisect_left(failures, row.ts)
        return place < len(failures) and failures[place] - row.ts <= PROBATION_S

    if held and not has_failed(ordered[-1]) and not find_coverage(store).covers(ordered[-1].ts, PROBATION_S):
        held -= 1  # the logs end too soon to tell
    judged = held
    while held > 1 and has_failed(ordered[held - 1]):
        held -= 1
    return ordered[:held] if judged - held >= MIN_FLAPS else ordered


def list_daemon_successes(store: Store, unit: str, kind: Kind, findings: Iterable[Finding]) -> list[Success]:
    """Return the shutdowns of a daemon, or else its starts, but for those that a finding shows to have gone wrong."""
    table, wrong = load_footprints(), f"{unit} {'stop' if kind == 'stop' else 'start'}"
    if kind == "stop":
        rows = (row for row in store.table("sequence") if (row.kind, row.outcome) == ("shutdown", "complete"))
        found = [Success(row.ended, row.node) for row in rows if row.ended and unit in row.layers]
    elif kinds := table["daemon"][unit].get("started"):
        found = [Success(one.ts, one.node) for one in store.events(*kinds) if one.ts and one.node]
    else:
        found = [Success(start.ts, start.node) for start in _list_good_unit_starts(store, unit)]
    faults = [
        (one.node, at)
        for one in findings
        for at in (one.at, one.until if kind == "start" else None)
        if at and one.severity != "info" and one.code in table["harms"].get(wrong, ())
    ]
    return [
        one
        for one in found
        if not any(node == one.node and -EARLY_EXIT_S <= at - one.at <= PROBATION_S for node, at in faults)
    ]


def list_memberships(store: Store, node: str) -> list[Success]:
    """Return when a node formed any membership with others, which shows that its Corosync worked."""
    return [Success(view.since, node) for view in group_intervals(store, "members")[node] if " " in view.value]


def list_joins(store: Store, node: str) -> list[Success]:
    """Return when a node entered a membership with others after it had been alone or absent."""
    joins = []
    previous: Row | None = None
    for view in group_intervals(store, "members")[node]:
        if " " in view.value and _was_alone_or_absent(store, previous, view):
            joins.append(Success(view.since, node))
        previous = view
    return joins


def _was_alone_or_absent(store: Store, previous: Row | None, view: Row) -> bool:
    """The first membership in a log may be that after a peer left, so it counts only after a start of Corosync."""
    if previous is not None and " " not in previous.value:
        return True
    run = find_last_run(store, view.node, MESSAGING, view.since)
    if run is None or run.began is None:
        return False
    return previous is None or bool(run.began > previous.since)


def find_good_peer(store: Store, subject: Subject) -> str | None:
    """Return another node on which the operation has succeeded, or that ran the resource since before the logs."""
    if not subject.is_operation:
        return None
    resource = strip_instance(subject.finding.resources[0])
    undated = read_service_history(store).list_hosts(resource, before=-inf)
    nodes = (*(run[0] for run in subject.good_runs), *undated)
    return next((node for node in nodes if node != subject.finding.node), None)


def _list_good_unit_starts(store: Store, unit: str) -> list[UnitChange]:
    """Return the starts of a service on all nodes that no failure directly followed."""
    name = f"{unit}.service"
    changes, wanted = read_unit_changes(store, None, -inf, inf), identify_unit(name)
    own = [change for change in changes if change.unit == name or (wanted and identify_unit(change.name) == wanted)]
    failed = [change for change in own if change.action == "failed"]
    return [
        start
        for start in own
        if start.action == "started"
        and not any(end.node == start.node and 0 <= end.ts - start.ts <= EARLY_EXIT_S for end in failed)
    ]
