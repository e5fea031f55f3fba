"""Say which logs of a failed service could not be used, or only on an assumption, and why."""

from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from itertools import product
from math import inf

from pcmklog.incidents.failures.line_ties import TieFinder
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.incidents.failures.tied_lines import reports_trouble
from pcmklog.state.host.collected.collection import describe_omissions
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog, find_service_logs, find_undated_logs
from pcmklog.store import Row, Store
from pcmklog.words import NOBODY, listing

SYSTEM_LOG = ("read-log", "search-log", "read-service-log", "read-cluster-log", "read-cluster-errors")
"""The entries of the table of commands that read the logs of a node."""
MAX_NAMED = 2  # files in a sentence
CONTROL_SHIFTS_S = (-420.0, 420.0)  # from a time range, where a log that always reports errors does so too
HOURS = sorted((half / 2 for half in range(-28, 29) if half), key=lambda hours: (hours % 1, abs(hours)))
"""By which two time zones commonly differ."""


def describe_log_limits(store: Store, subject: Subject, *, has_cause: bool) -> Iterator[str]:
    """Yield a sentence for each reason why the logs of the subject's service may not show its cause."""
    yield from describe_omissions(store, subject.finding.node)
    if not subject.is_operation:
        return
    logs = [log for log in find_service_logs(store) if _is_of_service(log.source, subject)]
    notes = {log.clock.zone_note: log.source.path for log in logs if log.clock.zone_note}
    yield from (f"In {path}, {note}." for note, path in notes.items())
    if has_cause:
        return
    if undated := [row.path for row in find_undated_logs(store) if _is_of_service(row, subject)]:
        verb, pronoun = ("was", "it has") if len(undated) == 1 else ("were", "they have")
        yield f"{_name_files(undated)} {verb} not searched for the cause: {pronoun} no timestamps in a known form."
    is_silent = not any(log.has_lines(store, subject.since, subject.until) for log in logs)
    doubtful = [log for log in logs if is_silent or log.clock.zone is None]
    if sentence := next(_describe_shifted_logs(store, subject, doubtful), None):
        yield sentence
    elif logs and is_silent and not any(log.has_lines(store, -inf, subject.until) for log in logs):
        files = _name_files([log.source.path for log in logs])
        yield f"{files} begin{'s' * (len(logs) == 1)} after {_name_operation(subject)}; older lines are missing."


def has_service_log(store: Store, subject: Subject) -> bool:
    """Return whether the bundle has a log file of the subject's service, with or without timestamps."""
    sources = (*(log.source for log in find_service_logs(store)), *find_undated_logs(store))
    if any(_is_of_service(source, subject) for source in sources):
        return True
    usual = [f"*{path}*" for path in subject.software.logs if "{" not in path]
    own = (row for row in store.sources if row.lines and row.node in (subject.finding.node, None)) if usual else ()
    return any(fnmatchcase(f"/{row.path}", pattern) for row in own for pattern in usual)


def _describe_shifted_logs(store: Store, subject: Subject, logs: Sequence[ServiceLog]) -> Iterator[str]:
    """Yield a sentence for each log that reports trouble whole hours from the subject, and not all the time."""
    node = subject.finding.node

    def has_trouble(log: ServiceLog, shift: float) -> bool:
        return any(map(reports_trouble, log.read_last(store, subject.since + shift, subject.until + shift, PAGE_LINES)))

    for hours, log in product(HOURS, [log for log in logs if not has_trouble(log, 0.0)]):
        shift = hours * 3600
        if has_trouble(log, shift) and not any(has_trouble(log, shift + beside) for beside in CONTROL_SHIFTS_S):
            when = f"{abs(hours):g} h {'later' if hours > 0 else 'earlier'}"
            doubt = "it may be written in another time zone than the node's"
            if log.clock.zone is None:
                doubt = f"the node's time zone is not known; name it with --tz {f'{node}=' * (node != NOBODY)}ZONE"
            yield f"{log.source.path} has no error during {_name_operation(subject)}, but one exactly {when}: {doubt}."


def _name_operation(subject: Subject) -> str:
    return f"the {subject.finding.operation} of {subject.finding.resources[0]}"


def _is_of_service(source: Row, subject: Subject) -> bool:
    return source.node in (subject.finding.node, None) and TieFinder(subject).owns_log(source.path)


def _name_files(paths: Sequence[str]) -> str:
    more = len(paths) - MAX_NAMED
    return listing(paths) if more < 2 else f"{', '.join(paths[:MAX_NAMED])} and {more} other logs of the service"
