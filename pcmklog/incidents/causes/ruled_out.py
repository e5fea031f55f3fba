"""Look up in the bundle what one would check first, and say what is not there."""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.times import is_between
from pcmklog.common.windows import SAME_RESULT_S
from pcmklog.incidents.causes.log_limits import has_service_log
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import LogSpan, Support, cite
from pcmklog.incidents.claims.observed import HostRecorded, observe
from pcmklog.incidents.failures.subjects import Subject, describe_subject
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding
from pcmklog.state.host.measurements.gather import read_measurements
from pcmklog.state.nodes.ends.traces import has_left_nothing
from pcmklog.state.sequences.coverage import LogFile, Span, find_coverage
from pcmklog.store import Query, Row, Store, once

KERNEL_TROUBLE = {
    "OOM kill": ("kernel.oom_invoked", "kernel.oom_killed"),
    "segfault": ("kernel.segfault",),
    "I/O error": ("kernel.io_error", "kernel.filesystem_failed", "kernel.read_only"),
    "hung task": ("kernel.hung_task",),
}
"""What the kernel would have logged, with the kinds of its events."""
SYSTEM_LOGS = ("syslog", "journal")  # how the names of their formats begin
QUIET_LOG_S = 120.0  # a quiet log may have no line for so long
KERNEL_SOURCES = Query(
    requires="kernel.*",
    sql="select distinct source from raw_event where daemon = 'kernel'",
)
DAEMON_SOURCES = """
select distinct r.source, d.role from raw_event r join daemon d on d.name = r.daemon
where d.role in ('messaging', 'controller')
"""


def has_log(store: Store, finding: Finding, log: str, node: str | None) -> bool:
    """Return whether the bundle has a `log` that a step reads, of a node and for the time of a finding."""
    subject = None if is_excerpt(store) or log == "other" else describe_subject(store, replace(finding, node=node))
    if subject is None:
        return False
    if log == "service":
        return subject.is_operation and has_service_log(store, subject)
    if log == "kernel":
        return has_kernel_log(store, subject)
    if log != "detail" and has_system_log(store, subject):
        return True
    own = {file.source for file in _list_searched(store, subject) if not file.format.startswith(SYSTEM_LOGS)}
    if log == "system" or not own:
        return False
    roles = {row.role for row in _list_daemon_sources(store) if row.source in own}
    return "controller" in roles and (log == "detail" or "messaging" in roles)


@once
def _list_daemon_sources(store: Store) -> list[Row]:
    return store.rows(DAEMON_SOURCES)


def has_system_log(store: Store, subject: Subject) -> bool:
    """Return whether the bundle has the whole syslog or journal of the subject's node for its time."""
    return any(file.format.startswith(SYSTEM_LOGS) for file in _list_searched(store, subject))


def find_missing_time(store: Store, subject: Subject) -> Span | None:
    """Return the time around a failure of which the lines of its node are missing."""
    coverage, node, at = find_coverage(store), subject.finding.node, subject.finding.at
    if node is None or at is None or is_excerpt(store):
        return None
    for gap in reversed(coverage.list_gaps(node, subject.began, at)):
        return gap.began, gap.until
    end = coverage.find_end(node)
    # A node that went down has nothing more to log, but one on which an operation failed has.
    return (end, inf) if subject.is_operation and end is not None and end < at - SAME_RESULT_S else None


def lacks_logs(store: Store, node: str | None) -> bool:
    """Return whether a bundle that is no excerpt knows a node only from what others say."""
    is_mute = any(row.name == node and not row.has_logs for row in store.table("node"))
    has_files = any(row.node == node and row.role == "log" for row in store.sources)
    return is_mute and not has_files and not is_excerpt(store)


def has_kernel_log(store: Store, subject: Subject) -> bool:
    """Return whether a log of that node and time has lines of the kernel; many bundles hold only the cluster's."""
    return any(file.source in list_kernel_sources(store) for file in _list_searched(store, subject))


@once
def list_kernel_sources(store: Store) -> set[int]:
    """Return the ids of the files that have messages from the kernel."""
    return {row.source for row in store.rows(KERNEL_SOURCES)}


def rule_out(store: Store, subject: Subject) -> Iterator[AnyClaim]:
    """Yield what the node measured as normal, and what its kernel would have logged and did not."""
    node = subject.finding.node
    measured = read_measurements(store, node, subject.since, subject.until)
    normal = (one for one in measured if not one.is_abnormal)
    yield from (HostRecorded(text=one.text, **cite("logged", one.proof, one.at, node)) for one in normal)
    if has_system_log(store, subject) and has_left_nothing(store, subject.finding):
        text = f"the logs of {node} end abruptly, and the reason was not found"
        yield HostRecorded(text=text, basis="not in the logs", searched=get_log_span(subject), node=node)
    if not has_kernel_log(store, subject):
        return
    absent = [
        what
        for what, kinds in KERNEL_TROUBLE.items()
        if not any(is_between(event.ts, subject.since, subject.until) for event in store.events(*kinds, node=node))
    ]
    if absent:
        faults = " or ".join(filter(None, (", ".join(absent[:-1]), absent[-1])))
        support = Support(basis="not in the logs", evidence=(), searched=get_log_span(subject), at=None, node=node)
        yield observe("KernelFaultsAbsent", support, faults=faults, node=node or "")


def get_log_span(subject: Subject) -> LogSpan:
    """Return the logs in which the cause of a failure is sought."""
    node = subject.finding.node
    return LogSpan((node,) if node else (), subject.since, subject.until)


def _list_searched(store: Store, subject: Subject) -> list[LogFile]:
    if is_excerpt(store) or find_missing_time(store, subject):
        return []
    return find_coverage(store).list_files(subject.finding.node, subject.began, QUIET_LOG_S)
