"""Fold the repetitions in an excerpt, and choose the few lines that are only counted."""

from collections.abc import Collection, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.report.log_excerpt.reading import PACEMAKER, ExcerptLine, compile_patterns
from pcmklog.rules.known.matching import Proof

SERIAL = compile_lazily(
    r"0x[0-9a-f]+|\b[0-9a-f]{12,}\b|\(\d+-\d+-\d+\)|\b(?:pid|duration\w*)[= ]\d+|(?:_\dof\d)?\[\d{3,}\]"
    r"|(?<=process )\(\d+\)|^\[ *\d+\.\d+\]"
)
"""What differs between the repetitions of a line; other numbers may be nodes, results or settings."""
CATALOG_LINE = compile_lazily(r"\s*(?:--|░░)(?! Boot | Reboot )(?P<subject> Subject: )?")
STATUS_XML = compile_lazily(r'\s*<(?:crm_mon\b|pacemaker-result\b[^>]*request="[^"]*crm_mon)')
DETAIL_LEVELS = ("info", "debug", "trace")
MAX_RUN = 12  # lines that are recognised as repeating together


def select_shown(lines: Sequence[ExcerptLine], cited: Collection[Proof], *, has_details: bool) -> list[ExcerptLine]:
    """Return the lines that are quoted.  Those that a finding has `cited` are never omitted as mere details."""
    details = {*_find_status_elements(lines)}
    if not has_details:
        details.update(filter(_is_routine_detail, lines))
    omitted = {*_find_omitted(lines), *(line for line in details if line.record.proof not in cited)}
    last = next((line for line in reversed(lines) if line.record.ts is not None), None)
    if last is not None and not has_details:
        omitted.discard(last)  # it shows how long the log continues
    return [line for line in lines if line not in omitted] or [*lines]


def _find_status_elements(lines: Sequence[ExcerptLine]) -> Iterator[ExcerptLine]:
    """Yield the elements in the XML output of `crm_mon`.  The meaning of its root element sums them up."""
    is_in_status = False
    for line in lines:
        if STATUS_XML.match(line.record.text):
            is_in_status = True
        elif not line.record.text.lstrip().startswith("<"):
            is_in_status = False
        elif is_in_status:
            yield line


def _is_routine_detail(line: ExcerptLine) -> bool:
    """Return whether a daemon of Pacemaker logged a line at a low level, and the line reports no result or trouble."""
    if line.record.level not in DETAIL_LEVELS or not PACEMAKER.fullmatch(line.record.program):
        return False
    return not (line.is_trouble or compile_patterns("results").fullmatch(line.kind))


def _find_omitted(lines: Sequence[ExcerptLine]) -> Iterator[ExcerptLine]:
    """Yield the explanations that `journalctl -x` adds and, in a long log of a service, the routine lines."""
    is_in_catalog = False
    for line in lines:
        found = CATALOG_LINE.match(line.record.text)
        is_in_catalog = found is not None and (is_in_catalog or found["subject"] is not None)
        if is_in_catalog or (len(lines) > MAX_EXCERPT_LINES and _is_service_routine(line)):
            yield line


def _is_service_routine(line: ExcerptLine) -> bool:
    is_deciding = line.of_agent is not None and line.of_agent.meaning.is_deciding
    return bool(line.service) and not (line.is_trouble or line.answer or is_deciding)


def fold_repeats(lines: Sequence[ExcerptLine]) -> list[list[ExcerptLine]]:
    """Group a line, or a run of lines, that repeats at once; across other lines a count would falsify the order."""
    groups: list[list[ExcerptLine]] = []
    keys: list[object] = []
    for line in lines:
        groups.append([line])
        keys.append(_identify_line(line))
        for size in range(1, min(len(groups) // 2, MAX_RUN) + 1):
            if keys[-size:] == keys[-2 * size : -size]:
                for earlier, later in zip(groups[-2 * size : -size], groups[-size:], strict=True):
                    earlier.extend(later)
                del groups[-size:], keys[-size:]
                break
    return groups


def _identify_line(line: ExcerptLine) -> object:
    """Return what the repetitions of a line share.  The numbers in a harmless message do not matter."""
    record = line.record
    if not line.is_logged:
        return record.text
    if line.answer and line.verdict == "harmless":
        return record.node, line.answer.records[0].proof
    program = "" if PACEMAKER.fullmatch(record.program) else record.program
    return record.node, program, SERIAL.sub("", line.message)
