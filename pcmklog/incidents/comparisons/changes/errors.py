"""Gather the errors of a failure, and go one link back from them."""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LONGEST_SEARCH_S
from pcmklog.incidents.comparisons.changes.value import LoggedError
from pcmklog.incidents.failures.line_ties import AGENT, is_of_cluster
from pcmklog.incidents.failures.reasons import OF_WHOLE_NODE, classify_reason
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.incidents.failures.tied_lines import is_hint, read_tied_lines, reports_trouble, shape_line
from pcmklog.state.host.collected.outputs import CommandOutput, find_outputs, number_lines
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store

MAX_ERRORS = 40  # different ones, of each failed operation or daemon
MIN_REPEATS, MAX_EARLIER = 3, 4
CLUSTER_TOOLS = CommandOutput.named("pcs", "crm", "cibadmin", "corosync (?:cfgtool|quorumtool|cmapctl)", "stonith")
MAX_OUTPUT_LINES = 40  # a command that could not run prints little
LOADER_ERROR = compile_lazily(
    r"error while loading shared libraries|symbol lookup error|^(?:Import|ModuleNotFound)Error: "
)
LATE_REASONS = (*OF_WHOLE_NODE, "certificate dates", "expired account")


def list_errors(store: Store, subjects: Iterable[Subject]) -> list[LogLine]:
    """Return the different errors that the failed programs, their units and their agents logged around the failure."""
    errors: dict[str, LogLine] = {}
    for subject in subjects:
        _, tied = read_tied_lines(store, subject)
        own = {shape_line(line): line for line, _ in tied if _is_error(line)}
        errors |= dict([*own.items()][-MAX_ERRORS:])
    return [*errors.values()]


def _is_error(line: LogLine) -> bool:
    return not is_hint(line.message) and (line.continues or reports_trouble(line))


def is_exhaustion(message: str) -> bool:
    """Return whether an error says that space, memory or another limited resource ran out."""
    reason = classify_reason(message)
    return reason is not None and reason.name in OF_WHOLE_NODE


def shows_late(message: str) -> bool:
    """Return whether an error is of a kind that shows only some time after its cause, despite successes in between."""
    reason = classify_reason(message)
    return reason is not None and reason.name in LATE_REASONS


def list_earlier_errors(store: Store, errors: Sequence[LogLine]) -> list[LoggedError]:
    """Return the errors that a program repeated before it ran out of a resource, the most frequent first."""
    exhausted = [line for line in errors if is_exhaustion(line.message) and _is_of_service(line)]
    if not exhausted:
        return []
    first = min(exhausted, key=lambda line: line.ts)
    is_in_each_line = first.program not in first.file  # a service's own log need not repeat its name
    having = re.compile(re.escape(first.program.encode())) if is_in_each_line else None
    repeats: dict[str, list[LogLine]] = {}
    for line in read_lines(store, first.node, first.ts - LONGEST_SEARCH_S, first.ts, having=having):
        if line.program == first.program and _is_error(line) and not is_exhaustion(line.message):
            repeats.setdefault(shape_line(line), []).append(line)
    frequent = sorted((lines for lines in repeats.values() if len(lines) >= MIN_REPEATS), key=len, reverse=True)
    return [
        LoggedError(first.program, lines[0].message, first.node, lines[0].proof, lines[0].ts, len(lines))
        for lines in frequent[:MAX_EARLIER]
    ]


def _is_of_service(line: LogLine) -> bool:
    return bool(line.program) and not is_of_cluster(line) and not AGENT.fullmatch(line.program)


def list_collected_errors(store: Store, nodes: Collection[str]) -> Iterator[LoggedError]:
    """Yield the errors of cluster tools that could not run when the bundle was collected, such as a loader error."""
    for source in find_outputs(store, CLUSTER_TOOLS):
        if source.node not in nodes or not source.lines or source.lines > MAX_OUTPUT_LINES:
            continue
        command = posixpath.basename(source.path).replace("_", " ")
        for proof, text in number_lines(store, source):
            if LOADER_ERROR.search(text):
                yield LoggedError(command, text.strip(), source.node, proof)
