"""Identify what failed in an incident, and find when the same thing last succeeded."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf

from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged, RuleStates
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
from pcmklog.state.placement.reasons import Reason
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Store

FENCING = "fencing"  # the operation of a fence device; its `resource` is the target
PLACEMENT = "placement"  # stands for the start that the scheduler did not allow
MAX_INPUTS = 12  # scheduler inputs that are searched for a success from before the logs
RECORDED_OPERATION = compile_lazily(r"<lrm_rsc_op\s([^>]*)>")
SAME_EVENT_S = 0.001


def list_failures(store: Store, report: IncidentReport) -> list[Failed]:
    """Return the first failure on each node, in order of time, of the resource or daemon that matters most."""
    results = {event: failure.ts for failure in find_failures(store) for event in failure.events if failure.ts}

    def identify(findings: Iterable[Finding | None]) -> list[Failed]:
        faults = (one for one in findings if one and one.at is not None and one.severity != "info")
        return [failed for one in faults if (failed := _identify_failure(one, results))]

    main = identify((report.prolonging, report.headline.finding, report.root))
    others = sorted(identify(report.findings), key=lambda one: one.at)
    main = main or [one for one in others if one.kind == "operation"]
    if not main and not states_mechanism(report):
        main = _identify_other_fault(report.root)
    if not main and (reasons := list_placement_reasons(report)):
        main = _identify_blocked(report.root, reasons[0])
    failures = [*main, *others]
    if not failures:
        return []
    by_node: dict[str, Failed] = {}
    for failure in sorted(failures, key=lambda one: one.at):
        if (failure.kind, failure.resource) == (failures[0].kind, failures[0].resource):
            by_node.setdefault(failure.node, failure)
    return [*by_node.values()]


def list_placement_reasons(report: IncidentReport) -> list[Reason]:
    """Return the reasons in the CIB that the report states as the cause."""
    return [claim.reason for claim in report.select_graded("cause") if isinstance(claim, NoPlace)]


def _identify_blocked(finding: Finding, reason: Reason) -> list[Failed]:
    node = reason.node or finding.node or next(iter(finding.nodes), "")
    if finding.at is None or finding.severity == "info":
        return []
    return [Failed("operation", strip_instance(reason.resource), PLACEMENT, node, finding.at)]


def states_mechanism(report: IncidentReport) -> bool:
    """Return whether the stated cause is more than a last link, as a wrong order or a constraint is."""
    last_links = (ProgramLogged, Concluded, RuleStates, Found)
    return not all(isinstance(claim, last_links) for claim in report.select_graded("cause"))


def _identify_failure(finding: Finding, results: Mapping[int, float]) -> Failed | None:
    """Return what a finding shows to have failed; `results` has the times of failed operations by their events."""
    node, at = finding.node or next(iter(finding.nodes), ""), finding.at or 0.0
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


def _identify_other_fault(finding: Finding) -> list[Failed]:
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
    return "start" if failed.operation in ("monitor", "probe", PLACEMENT) else failed.operation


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
