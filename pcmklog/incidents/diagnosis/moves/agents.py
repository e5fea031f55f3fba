"""Does an agent keep to the OCF standard?  The order of its results tells, whatever the service."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise
from math import inf

from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import AgentMisreported
from pcmklog.incidents.diagnosis.footprints import find_agent_file
from pcmklog.incidents.diagnosis.questions import REACTION_S, SLACK_S, Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.reasons import classify_reason
from pcmklog.incidents.diagnosis.remedies import make_remedy
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.arguments import PROVIDERS
from pcmklog.state.resources.failures import GENERIC_STATUSES
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.resources.tables import list_runs

RESULTS = "stage = 'result' and result <> 'cancelled' and resource = ? and node = ? and ts between ? and ?"
SHIPPED = tuple(f"ocf:{provider}:" for provider in ("heartbeat", *PROVIDERS))
"""Agents that are tested: where they fail, the service or its configuration is the likelier reason."""
GONE = "No such process"  # ESRCH
AT_ONCE_S = 2.0  # from a start to its first monitor


def find_wrong_result(case: Case, question: WhyFailed) -> Link | None:
    """Return the stop, probe or start around a failure whose result the agent must not have given."""
    finding = question.subject.finding
    if not question.subject.is_operation or finding.at is None:
        return None
    name, cib = strip_instance(finding.resources[0]), case.load_cib(finding.at)
    resource = cib.resources.get(name) if cib else None
    if resource is None or resource.is_fence_device or not (path := find_agent_file(resource)):
        return None
    said = [one.line.message for one in question.lines if one.is_cause]
    is_gone, has_reason = any(GONE in text for text in said), any(map(classify_reason, said))
    if resource.agent.startswith(SHIPPED) and not is_gone:
        return None
    rows = select_operations(case.store, RESULTS, name, finding.node, finding.at - REACTION_S, finding.at + REACTION_S)
    role: Role = "cause"
    row = None if has_reason and finding.operation == "stop" else select_needless_failure(rows, is_gone=is_gone)
    row = row or _find_failed_probe(case, rows, finding.at)
    if row is None and not said and finding.operation == "monitor":
        row, role = select_early_start(rows), "candidate"
    if row is None:
        return None
    support = cite("inferred", row.event, row.ts, row.node)
    claim = AgentMisreported(role=role, resource=name, path=path, operation=row.task, **support)
    remedy = make_remedy(f"agent-{row.task}", finding, {"path": path})
    if has_reason and row.task == "stop":  # why the service had ended has a step of its own
        remedy = replace(remedy, about=path, restores=False)
    return Link((claim,), remedies=(remedy,), is_fallback=role == "candidate")


def select_needless_failure(results: Sequence[ResourceOperation], *, is_gone: bool) -> ResourceOperation | None:
    """Return a stop that failed after the result "not running", or after any failure if the process `is_gone`."""
    before = ("not running", "failed") if is_gone else ("not running",)
    stops = (row for last, row in pairwise(results) if row.task == "stop" and last.result in before)
    return next((row for row in stops if _is_plain_error(row)), None)


def select_early_start(results: Sequence[ResourceOperation]) -> ResourceOperation | None:
    """Return a good start whose first monitor, at once after it, found nothing running."""
    starts = ((row, then) for row, then in pairwise(results) if (row.task, row.result) == ("start", "ok"))
    return next((row for row, then in starts if then.result == "not running" and then.ts - row.ts <= AT_ONCE_S), None)


def _find_failed_probe(case: Case, results: Sequence[ResourceOperation], at: float) -> ResourceOperation | None:
    """Return the probe that failed at a time, when the resource ran on one other node only."""
    probes = (row for row in results if row.task == "probe" and _is_plain_error(row) and abs(row.ts - at) <= SLACK_S)
    if (probe := next(probes, None)) is None:
        return None
    runs = (run for run in list_runs(case.store) if run.resource == probe.resource)
    nodes = {run.node for run in runs if (run.since or -inf) < at - SLACK_S < (run.until or inf)}
    return probe if len(nodes) == 1 and probe.node not in nodes else None


def _is_plain_error(row: ResourceOperation) -> bool:
    """Return whether the agent itself ended with the generic error, and not with one about its parameters."""
    return row.result == "failed" and (row.status in GENERIC_STATUSES if row.rc is None else row.rc == 1)
