"""The timeout and the interval of a failed operation."""

from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import USUAL_MONITOR_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.failures.subjects import find_beginning
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources.failures import Failure

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Operation

TIMEOUT_SHORTFALL_S = 5.0  # by which a logged run may be shorter than its timeout


class Timeout(NamedTuple):
    """How long an operation was given; `element` is the id of its `op` in the CIB, if it has one."""

    seconds: float
    element: str = ""


def advise_timeout(entry: str, finding: Finding, task: str, wanted: Timeout, *, may_add: bool = True) -> Remedy:
    """Return a step that sets a timeout.  With `may_add`, it adds an operation that has no id in the CIB."""
    values = {"task": task, "seconds": str(round(wanted.seconds)), "operation": wanted.element}
    remedy = make_remedy(entry, finding, values)
    if wanted.element or not may_add:
        return remedy
    return replace(remedy, step=remedy.step.replace("@set-operation-timeout", "@add-operation-timeout"))


def find_timeout(case: Case, failure: Failure) -> Timeout | None:
    """Return the timeout into which an operation ran: as configured, or else as long as the logs show it running.

    The CIB may be newer than the failure, so a configured one that was not used up does not count.
    """
    if failure.ts is None:
        return find_configured_timeout(case, failure, None)
    is_logged = failure.task != "monitor"  # of a monitor only the first run is
    resource, ended = strip_instance(failure.rsc), failure.ts
    began = find_beginning(case.store, resource, failure.task, failure.node, ended) if is_logged else None
    configured = find_configured_timeout(case, failure, failure.ts)
    if configured and (began is None or configured.seconds <= ended - began + TIMEOUT_SHORTFALL_S):
        return configured
    return None if began is None else Timeout(ended - began)


def find_configured_timeout(case: Case, failure: Failure, at: float | None = None) -> Timeout | None:
    """Return the timeout that the CIB gives to an operation at a time, or else in the end."""
    configured = [one for one in list_configured(case, failure, at) if one.timeout_ms]
    if not configured:
        return None
    return Timeout(configured[0].timeout_ms / 1000, configured[0].id if len(configured) == 1 else "")


def find_interval(case: Case, failure: Failure) -> float:
    """Return for how long a service may have been gone before its monitor failed, in seconds."""
    intervals = (one.interval_ms / 1000 for one in list_configured(case, failure, failure.ts))
    return max(intervals, default=0) or USUAL_MONITOR_S


def list_configured(case: Case, failure: Failure, at: float | None) -> list[Operation]:
    """Return how the CIB defines a failed operation at a time, or else in the end."""
    cib = case.load_cib(at)
    resource = cib.resources.get(strip_instance(failure.rsc)) if cib else None
    return [one for one in resource.operations if one.name == failure.task and one.enabled] if resource else []
