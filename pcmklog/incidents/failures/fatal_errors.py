"""Find the error with which a daemon of the cluster gave up, whether or not its wording is known.

It is among the last lines of the process that exited, before the first one that only announces the end.  An error that
this process or a good startup has survived does not count.
"""

from collections.abc import Collection, Iterator, Sequence
from itertools import takewhile

from pcmklog.common.windows import LEAD_UP_S, ROUNDING_S
from pcmklog.incidents.failures.line_ties import load_vocabulary, unwrap
from pcmklog.incidents.failures.tied_lines import ERROR_LEVELS, reports_trouble
from pcmklog.model import Event, Finding
from pcmklog.rules.engine.patterns import UNRECOGNISED
from pcmklog.rules.engine.suppress import explain_harmless
from pcmklog.rules.known.lines import resolve_proof
from pcmklog.state.divergence.exits import DaemonExit, find_error_exit, select_process
from pcmklog.state.divergence.readings import GIVING_UP_S
from pcmklog.state.divergence.troubles import mask_numbers, read_usual_shapes
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.sequences.attempts import Attempt
from pcmklog.store import Store

MAX_LINES = 100  # the last ones before the end
AFTER_REASON = (7, 8)  # Corosync exits with these directly after logging why (3.1.7: exec/main.c)


def is_troubled(store: Store, line: LogLine) -> bool:
    """Return whether a daemon reports an error of its own, which neither just announces its end nor is harmless."""
    if line.level not in (*ERROR_LEVELS, "") or unwrap(line) != line:
        return False
    with_level = _add_level(store, line)  # a known error need not have a word for trouble
    if with_level.level not in (*ERROR_LEVELS, "") or not reports_trouble(with_level):
        return False
    is_summary = not line.level and load_vocabulary("summary").search(line.message)
    if is_summary or load_vocabulary("closing").search(line.message):
        return False
    return not _is_survivable(store, line, ())


def list_fatal_errors(store: Store, finding: Finding) -> list[LogLine]:
    """Return the errors with which the daemon of a finding gave up, in their order."""
    events = store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
    if finding.resources or (end := find_error_exit(event for event in events if event.node == finding.node)) is None:
        return []
    boots = list_boot_spans(store, finding.node or "", end.at - LEAD_UP_S)
    since = max([end.at - LEAD_UP_S, *(boot.began for boot in boots if boot.began < end.at - ROUNDING_S)])
    own = _select_process(read_lines(store, finding.node, since, end.at + ROUNDING_S), end)
    last = [line for line in own if line.ts >= end.at - GIVING_UP_S]
    before = [*takewhile(lambda line: not load_vocabulary("closing").search(line.message), last)]
    errors = _select_errors([_add_level(store, line) for line in before[-MAX_LINES:]])
    if not errors and end.daemon == "corosync" and end.status in AFTER_REASON:
        errors = [line for line in before[-1:] if not line.level and _is_unknown(store, line)]
    if not errors:
        return []
    earlier = (line for line in own if line.ts < end.at - GIVING_UP_S)
    survived = {mask_numbers(line.message) for line in earlier}
    survived |= read_usual_shapes(store, finding.node or "", Attempt(end.at, "startup"))
    return [line for line in errors if not _is_survivable(store, line, survived)]


def list_later_errors(store: Store, finding: Finding) -> Iterator[LogLine]:
    """Yield the errors of a daemon that directly follow its failure to connect to the cluster layer."""
    for event in store.known({proof for proof in finding.evidence[:1] if isinstance(proof, int)}).values():
        if event.kind == "messaging.connect_failed" and event.ts is not None:
            lines = read_lines(store, event.node, event.ts, event.ts + ROUNDING_S)
            own = _select_process(lines, DaemonExit(event.daemon, event.pid, event.ts))
            yield from (line for line in own if line.level in ERROR_LEVELS)


def _select_process(lines: Sequence[LogLine], end: DaemonExit) -> list[LogLine]:
    return [line for line in select_process(lines, end) if unwrap(line) == line]  # not what it passes on for an agent


def _select_errors(lines: Sequence[LogLine]) -> list[LogLine]:
    """Return the lines with the level of an error, and those without a level that report trouble up to the end."""
    unbroken = {*takewhile(reports_trouble, reversed(lines))}
    return [line for line in lines if line.level in ERROR_LEVELS or (not line.level and line in unbroken)]


def _is_survivable(store: Store, line: LogLine, survived: Collection[str]) -> bool:
    if mask_numbers(line.message) in survived or load_vocabulary("survivable").search(line.message):
        return True
    event = _find_event(store, line)
    return bool(event and explain_harmless(store, event))


def _add_level(store: Store, line: LogLine) -> LogLine:
    """Return a line with the level that its copy in another log, or else its template, has."""
    event = None if line.level else _find_event(store, line)
    return line._replace(level=event.level) if event and event.level else line


def _is_unknown(store: Store, line: LogLine) -> bool:
    event = _find_event(store, line)
    return event is None or event.kind == UNRECOGNISED


def _find_event(store: Store, line: LogLine) -> Event | None:
    proof = resolve_proof(store, line.proof)
    return store.known([proof]).get(proof) if isinstance(proof, int) else None
