"""Choose the error among the lines from a service's log that were copied together with lines of the cluster."""

from pcmklog.model import Line
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.rules.known.errors import choose_error
from pcmklog.rules.known.lines import match_short_input, read_short_input
from pcmklog.state.host.logs.copied_services import map_copied_service_lines
from pcmklog.state.host.logs.records import LogLine
from pcmklog.store import Store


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
