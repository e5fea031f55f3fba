"""Identify what failed in an incident, and find when the same thing last succeeded."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.failures.footprints import load_footprints
from pcmklog.incidents.failures.subjects import ATTRIBUTE, is_operation
from pcmklog.incidents.failures.successes import list_daemon_successes, list_joins, list_operation_successes
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.since_success.value import Failed, LastSuccess
from pcmklog.ingest.files.cib_text import read_cib_text
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import Finding, Line
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.placement.history import list_inputs
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Store

FENCING = "fencing"  # the operation of a fence device; its `resource` is the target
MAX_INPUTS = 12  # scheduler inputs that are searched for a success from before the logs
RECORDED_OPERATION = compile_lazily(r"<lrm_rsc_op\s([^>]*)>")
SAME_EVENT_S = 0.001


def list_failures(report: IncidentReport) -> list[Failed]:
    """Return the main failure, and then the first failure of the same resource on each other node."""
    findings = (report.root, report.prolonging, report.headline.finding, *report.findings)
    grave = [one for one in findings if one and one.at is not None and one.severity != "info"]
    failures = [*filter(None, map(_identify_failure, grave))]
    if report.grade != "cause" and grave and _identify_failure(grave[0]) is None:
        failures[:0] = _identify_lost_node(grave[0])
    if not failures:
        return []
    by_node: dict[str, Failed] = {}
    for failure in failures:
        if failure.resource == failures[0].resource:
            by_node.setdefault(failure.node, failure)
    return [*by_node.values()]


def _identify_failure(finding: Finding) -> Failed | None:
    node, at = finding.node or next(iter(finding.nodes), ""), finding.at or 0.0
    if not node:
        return None
    if is_operation(finding):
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


def _identify_lost_node(finding: Finding) -> list[Failed]:
    """Treat an unexplained fault of a node or its links as the end of its last join."""
    node = finding.node or next(iter(finding.nodes), "")
    if not node or finding.resources or finding.operation:
        return []
    return [Failed("join", "corosync", "", node, finding.at or 0.0)]


def find_last_success(store: Store, failed: Failed, findings: Sequence[Finding]) -> LastSuccess | None:
    """Return the last success of the same kind on the failed node, or else on a peer."""
    earlier = [one for one in _list_logged(store, failed, findings) if -inf < one.at < failed.at]
    if failed.kind == "operation" and not any(one.node == failed.node for one in earlier):
        earlier += (one for one in _list_recorded(store, failed) if _precedes_logged(one, earlier))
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
    events = store.events_where("node = ? and ts between ? and ?", node, at - SAME_EVENT_S, at + SAME_EVENT_S)
    return next((event.id for event in events), None)


def _list_recorded(store: Store, failed: Failed) -> list[LastSuccess]:
    """Return the successes that the scheduler inputs record, which can be older than the logs."""
    operation, found = _choose_operation(failed), {}
    offsets = {row.node: row.offset_s or 0.0 for row in store.table("clock")}
    key = f'"{failed.resource}_{operation}_0"'
    inputs = [one for one in list_inputs(store) if one.has_status and one.ts and one.ts <= failed.at]
    for saved in inputs[-MAX_INPUTS:]:
        text = read_cib_text(store, saved.source)
        xml = text.xml.decode("utf-8", "replace") if text else ""
        for match in (match for match in RECORDED_OPERATION.finditer(xml) if key in match[1]):
            fields = dict(ATTRIBUTE.findall(match[1]))
            node, changed = fields.get("on_node", ""), fields.get("last-rc-change", "")
            if node and changed.isdecimal() and (fields.get("rc-code"), fields.get("op-status")) == ("0", "0"):
                at = int(changed) - offsets.get(node, 0.0)
                proof = Line(saved.source, xml.count("\n", 0, match.start()) + 1)
                found.setdefault((node, at), LastSuccess(node, at, proof, operation))
    return [one for one in found.values() if one.at < failed.at]
