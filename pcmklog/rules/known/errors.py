"""Find the most specific error of a paste, whether or not a problem is known for it."""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.cluster_talk import EXCEPTION, reports_trouble
from pcmklog.model import Line
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.rules.engine.patterns import ERROR_LEVELS
from pcmklog.rules.known.lines import match_short_input, read_short_input
from pcmklog.rules.known.matching import Record
from pcmklog.rules.known.speakers import PROMPT
from pcmklog.state.host.logs.lines import map_copied_service_lines
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.resources.complaints import SPECIFIC_WORDS
from pcmklog.store import Store

MARK = compile_lazily(r"(?i)(?<![\w'(/-])(?:(warn(?:ing)?)|error|crit(?:ical)?|fatal|emerg)[:\]]")
ONLY_WARNINGS = "(with warnings)"  # how crm_verify ends for a configuration that works
SPECIFIC = compile_lazily(f"(?i){SPECIFIC_WORDS}")


def find_level(record: Record) -> str:
    """Return `error`, `warning` or nothing: by the words of a line without a level; an exception is always an error."""
    if find_exception(record) or record.level in ERROR_LEVELS:
        return "error"
    if record.level or (mark := MARK.search(record.text)) is None:
        return "warning" if record.level == "warning" else ""
    return "warning" if mark[1] else "error"


def find_exception(record: Record) -> str:
    """Return the last line of a traceback, without what a daemon put around it."""
    return found[1] if (found := EXCEPTION.search(record.text)) else ""


def _is_trouble(record: Record) -> bool:
    return reports_trouble(record.text) or bool(read_service_line(record.text) and find_level(record))


def choose_error(records: Sequence[Record]) -> Record | None:
    """Return the last exception, else a known error of a service, one that gives a reason, or any trouble."""
    if raised := [*filter(find_exception, records)]:
        return raised[-1]
    candidates = []
    for record in records:
        line = read_service_line(record.text)
        meaning = line.find_meaning() if line else None
        if meaning and meaning.is_deciding:
            return record
        if not meaning or meaning.means != "noise":
            candidates.append(record)
    troubled = (one for one in candidates if _is_trouble(one) and not PROMPT.match(one.text))
    troubled = (one for one in troubled if ONLY_WARNINGS not in one.text)
    ranks = {"error": 0, "": 1, "warning": 2}
    return min(troubled, key=lambda one: (ranks[find_level(one)], not SPECIFIC.search(one.text)), default=None)


def choose_copied_error(store: Store) -> LogLine | None:
    """Return the most specific error of those lines, unless it is harmless or only a symptom."""
    copied = map_copied_service_lines(store)
    if not copied:
        return None
    harmless = {record.proof for match in match_short_input(store) if match.is_harmless for record in match.records}
    records = [record for record in read_short_input(store) if record.proof in copied and record.proof not in harmless]
    error = choose_error([record for record in records if not _is_symptom(record.text)])
    return copied[error.proof] if error and isinstance(error.proof, Line) else None


def _is_symptom(text: str) -> bool:
    line = read_service_line(text)
    meaning = line.find_meaning() if line else None
    return meaning is not None and meaning.means == "symptom"
