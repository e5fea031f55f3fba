"""Decide what an excerpt shows where no rule reported an error.  Not knowing a line is no reason for an all-clear."""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.grouping.line_answers import NUMBER
from pcmklog.incidents.grouping.open_lines import NEEDED_UNIT, OpenLine
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.model import GRAVE, Finding, Line
from pcmklog.parsers.software.facts import UNKNOWN, find_software
from pcmklog.report.data.postmortem.types import OutcomeKind
from pcmklog.report.log_excerpt.key_line import is_of_cluster_or_service
from pcmklog.report.log_excerpt.reading import ExcerptLine, compile_patterns
from pcmklog.rules.engine.patterns import UNRECOGNISED
from pcmklog.rules.known.errors import find_level
from pcmklog.rules.known.speakers import PROMPT
from pcmklog.state.status.commands import list_pasted_commands
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store

EXPLAINED = ("harmless", "incident", "finding")
HOST_PROGRAMS = ("kernel", "systemd", "init")
MIN_REPEATS = 3  # from which trouble without the level of an error is a failure


class Outcome(NamedTuple):
    """What an excerpt shows, the line that the headline quotes, and all lines that show an unexplained failure."""

    kind: OutcomeKind
    line: ExcerptLine | None = None
    failures: Collection[ExcerptLine] = ()


def judge_excerpt(
    store: Store, lines: Sequence[ExcerptLine], findings: Sequence[Finding], open_lines: Sequence[OpenLine]
) -> Outcome:
    """Return the outcome of the lines, which are in the order of events."""
    if any(finding.severity in GRAVE for finding in findings):
        return Outcome("finding")
    suspects = [line for line in lines if not line.is_apart and line.verdict not in EXPLAINED]
    errors = _add_reasons(_list_errors(store, lines, suspects, open_lines), suspects)
    return _find_failure(lines, suspects, errors) or _judge_without_failure(lines, suspects)


def _find_failure(
    lines: Sequence[ExcerptLine], suspects: Sequence[ExcerptLine], errors: Sequence[ExcerptLine]
) -> Outcome | None:
    signs = [*_list_signs(suspects)]
    failures = {*errors, *(line for _, line in signs)}
    if signs:
        return Outcome(*signs[0], failures)
    if problem := next(filter(_shows_known_problem, suspects), None):
        return Outcome("problem", problem, {problem, *failures})
    if errors:
        return Outcome("error", next((line for line in errors if not line.is_symptom), errors[0]), failures)
    if shutdown := _find_unfinished_shutdown(lines):
        return Outcome("shutdown", shutdown)
    return None


def _judge_without_failure(lines: Sequence[ExcerptLine], suspects: Sequence[ExcerptLine]) -> Outcome:
    """Return `harmless` only if every alarming line is known to be harmless, including those of other programs."""
    if warning := next(filter(_is_unknown_warning, suspects), None):
        return Outcome("warning", warning)
    alarming = [line for line in lines if (line.is_trouble or line.answer) and not PROMPT.match(line.record.text)]
    if alarming and all(line.verdict == "harmless" for line in alarming):
        return Outcome("harmless")
    return Outcome("none")


def _list_signs(lines: Sequence[ExcerptLine]) -> Iterator[tuple[OutcomeKind, ExcerptLine]]:
    """Yield the lines that show a crash or a respawn loop, in the order of the table."""
    for sign in packaged.table(__package__, "paste.toml")["sign"]:
        found = [line for line in lines if re.search(sign["pattern"], line.message)]
        if len(found) >= sign.get("min_lines", 1):
            yield sign["kind"], found[0]


def _list_errors(
    store: Store, lines: Sequence[ExcerptLine], suspects: Sequence[ExcerptLine], open_lines: Sequence[OpenLine]
) -> list[ExcerptLine]:
    """Return the `suspects` that report an error which nothing explains."""
    open_events = {line.event for line in open_lines}
    repeats = Counter(map(_generalize, suspects))
    outputs = _list_judged_outputs(store)
    explained = [line for line in lines if line.verdict in ("incident", "finding")]
    errors = []
    for line in suspects:
        if line.place in outputs and not line.is_logged:
            continue
        is_repeated = repeats[_generalize(line)] >= MIN_REPEATS and line.is_logged and _has_error_words(line)
        is_error = is_repeated or line.record.proof in open_events or _is_unknown_error(line)
        if is_error and not any(_is_same_moment(line, other) for other in explained):
            errors.append(line)
    return errors


def _add_reasons(errors: Sequence[ExcerptLine], suspects: Sequence[ExcerptLine]) -> list[ExcerptLine]:
    """Return the errors.  If all are symptoms, add the other trouble of their programs, whatever its level."""
    if not all(line.is_symptom for line in errors):
        return [*errors]
    programs = {line.record.program for line in errors}
    return [line for line in suspects if line in errors or (line.is_trouble and line.record.program in programs)]


def _shows_known_problem(line: ExcerptLine) -> bool:
    is_confirmed = line.answer is not None and any(match.confirmation for match in line.answer.matches)
    return is_confirmed and line.verdict == "known" and line.record.level != "warning" and line.is_trouble


def _list_judged_outputs(store: Store) -> set[Line | int]:
    """Return the lines of status output and of typed commands.  Their own readers decide whether they show a fault."""
    typed = {line.proof for command in list_pasted_commands(store) for line in command.output}
    return {*typed, *(fact.proof for fact in list_status_facts(store))}


def _generalize(line: ExcerptLine) -> tuple[str, str]:
    return line.record.program, NUMBER.sub("#", line.message)


def _has_error_words(line: ExcerptLine) -> bool:
    return line.record.may_report_trouble and find_level(line.record) != "warning" and reports_trouble(line.message)


def _is_unknown_error(line: ExcerptLine) -> bool:
    """Return whether a line without a known wording is an error.  Many programs write no level to syslog."""
    if line.kind not in ("", UNRECOGNISED) or (line.of_agent is not None and line.of_agent.meaning.means == "noise"):
        return False
    if find_level(line.record) == "error":
        return line.verdict in ("unknown", "known")
    is_about_cluster = line.record.program in HOST_PROGRAMS and NEEDED_UNIT.search(line.message) is not None
    is_relevant = is_about_cluster or is_of_cluster_or_service(line.record.program)
    return line.is_logged and not line.service and is_relevant and _has_error_words(line)


def _is_same_moment(line: ExcerptLine, other: ExcerptLine) -> bool:
    """Return whether a line was logged at once with an explained one, so that both report the same event."""
    first, second = line.record, other.record
    if first.ts is None or second.ts is None:
        return False
    is_related = other.verdict == "incident" or first.program == second.program
    return is_related and first.node == second.node and abs(first.ts - second.ts) <= ROUNDING_S


def _is_unknown_warning(line: ExcerptLine) -> bool:
    if not line.is_logged or line.kind not in ("", UNRECOGNISED) or line.service:
        return False
    return line.verdict == "unknown" or (not line.verdict and _has_error_words(line))


def _find_unfinished_shutdown(lines: Sequence[ExcerptLine]) -> ExcerptLine | None:
    """Return the first line of a shutdown of which no later line of the same node shows the end."""
    for index, line in enumerate(lines):
        if compile_patterns("shutdown_begins").search(line.statement):
            ends = compile_patterns("shutdown_ends")
            if not any(ends.search(other.statement) for other in _select_same_node(line, lines[index + 1 :])):
                return line
        elif _stops_needed_unit(line) and _is_last_of_node(line, lines[index + 1 :]):
            return line
    return None


def _is_last_of_node(line: ExcerptLine, later: Sequence[ExcerptLine]) -> bool:
    return not any(other.is_logged for other in _select_same_node(line, later))


def _select_same_node(line: ExcerptLine, others: Sequence[ExcerptLine]) -> list[ExcerptLine]:
    """Return the lines that are from the node of a line, or may be."""
    return [other for other in others if line.record.node is None or other.record.node in (None, line.record.node)]


def _stops_needed_unit(line: ExcerptLine) -> bool:
    if line.kind != "unit.stopping" or line.is_apart:
        return False
    is_service = any(find_software(word) is not UNKNOWN for word in line.subject.lower().split())
    return is_service or NEEDED_UNIT.search(line.subject) is not None
