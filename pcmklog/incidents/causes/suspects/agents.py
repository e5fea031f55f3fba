"""Does an agent keep to the OCF standard?  The order of its results tells, whatever the service."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from math import inf

from pcmklog.common.windows import COMMAND_EFFECT_S, FIRST_MONITOR_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.failures.footprints import find_agent_file
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.parsers.software.facts import list_software
from pcmklog.state.resources.failures import GENERIC_STATUSES
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.resources.tables import list_runs

RESULTS = "stage = 'result' and result <> 'cancelled' and resource = ? and node = ? and ts between ? and ?"
GONE = "No such process"  # ESRCH


def list_wrong_results(failure: Failure) -> Iterator[Suspect]:
    """Yield the stop, probe or start around a failure whose result the agent must not have given."""
    resource, at = failure.resource, failure.at
    if resource is None or resource.is_fence_device or not (path := find_agent_file(resource)):
        return
    said = [telling.line.message for telling in failure.lines if telling.is_cause]
    is_gone, has_reason = any(GONE in text for text in said), any(map(classify_reason, said))
    if _is_shipped(resource.agent) and not is_gone:
        return
    rows = select_operations(
        failure.store, RESULTS, failure.name, failure.node, at - COMMAND_EFFECT_S, at + COMMAND_EFFECT_S
    )
    wrong = None if has_reason and failure.operation == "stop" else select_needless_failure(rows, is_gone=is_gone)
    wrong = wrong or _find_failed_probe(failure.case, rows, at)
    if row := wrong or (select_early_start(rows) if not said and failure.operation == "monitor" else None):
        support = cite("inferred", row.event, row.ts, row.node)
        claim = conclude("AgentMisreported", support, resource=failure.name, path=path, operation=row.task)
        remedy = make_remedy(f"agent-{row.task}", failure.finding, {"path": path})
        if has_reason and row.task == "stop":  # why the service had ended has a step of its own
            remedy = replace(remedy, about=path, restores=False)
        yield Suspect(PROVEN if wrong is not None else POSSIBLE, [claim], [remedy], gives_way=wrong is None)


def _is_shipped(agent: str) -> bool:
    """Return whether an agent is tested: if it fails, the service or its configuration is the likelier reason."""
    return any(agent.startswith(f"ocf:{one.provider}:") for one in list_software() if one.agents)


def select_needless_failure(results: Sequence[ResourceOperation], *, is_gone: bool) -> ResourceOperation | None:
    """Return a stop that failed after the result "not running", or after any failure if the process `is_gone`."""
    before = ("not running", "failed") if is_gone else ("not running",)
    stops = (row for last, row in pairwise(results) if row.task == "stop" and last.result in before)
    return next((row for row in stops if _is_plain_error(row)), None)


def select_early_start(results: Sequence[ResourceOperation]) -> ResourceOperation | None:
    """Return a good start whose first monitor, at once after it, found nothing running."""
    starts = ((row, then) for row, then in pairwise(results) if (row.task, row.result) == ("start", "ok"))
    return next(
        (row for row, then in starts if then.result == "not running" and then.ts - row.ts <= FIRST_MONITOR_S), None
    )


def _find_failed_probe(case: Case, results: Sequence[ResourceOperation], at: float) -> ResourceOperation | None:
    """Return the probe that failed at a time, when the resource ran on one other node only."""
    probes = (row for row in results if row.task == "probe" and _is_plain_error(row) and abs(row.ts - at) <= ROUNDING_S)
    if (probe := next(probes, None)) is None:
        return None
    runs = (run for run in list_runs(case.store) if run.resource == probe.resource)
    nodes = {run.node for run in runs if (run.since or -inf) < at - ROUNDING_S < (run.until or inf)}
    return probe if len(nodes) == 1 and probe.node not in nodes else None


def _is_plain_error(row: ResourceOperation) -> bool:
    """Return whether the agent itself ended with the generic error, and not with one about its parameters."""
    return row.result == "failed" and (row.status in GENERIC_STATUSES if row.rc is None else row.rc == 1)
