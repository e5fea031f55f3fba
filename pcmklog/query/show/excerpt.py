"""Select the cited lines of a file and those around them."""

from collections.abc import Iterator, Sequence

from pcmklog.model import PcmklogError
from pcmklog.parsers.journal.quoting import write_search_command
from pcmklog.query.show.files import StoredFile
from pcmklog.query.show.reader import FileReader
from pcmklog.query.show.types import FileText, NumberedLine

Spans = Sequence[tuple[int, int]]


def read_excerpt(reader: FileReader, file: StoredFile, spans: Spans, context: int) -> FileText:
    """Return the lines in the spans with `context` lines around each; without spans, the whole file."""
    if refusal := reader.explain_refusal(file):
        raise PcmklogError(refusal)
    for first, last in spans:
        _check_span(file, first, last)
    above = file.shown.first_line - 1  # a section of a text is cited by its lines in that text
    cited = sorted(_complete_span(reader, file, first - above, last - above) for first, last in spans)
    windows = [(first - context, last + context) for first, last in cited] or [(1, file.shown.lines)]
    notes = (*reader.list_notes(file), *_explain_journal(reader, file, cited))
    return FileText(file.shown, _number_lines(reader, file, windows, cited), notes)


def _explain_journal(reader: FileReader, file: StoredFile, cited: Spans) -> Iterator[str]:
    """Yield how to find the first cited entry of a binary journal without pcmklog."""
    if cited and reader.store.is_binary_journal(file.source.id):
        (line,) = reader.store.raw_lines(file.source.id, cited[0][0], cited[0][0])
        yield "A binary journal has no line numbers of its own. This finds the entry by its time:"
        yield write_search_command(file.shown.path, line)


def _check_span(file: StoredFile, first: int, last: int) -> None:
    shown = file.shown
    end = shown.first_line + shown.lines - 1
    if last < first:
        raise PcmklogError(f"The lines {first}-{last} end before they begin: write {last}-{first}.")
    if end < first < shown.first_line + file.source.lines:
        raise PcmklogError(f"The text of {shown.path} was stored only up to line {end}, so line {first} is missing.")
    if not shown.first_line <= first <= end:
        extent = f"its lines are {shown.first_line} to {end}" if shown.lines else "it is empty"
        raise PcmklogError(f"{shown.path} has no line {first}; {extent}.")


def _complete_span(reader: FileReader, file: StoredFile, first: int, last: int) -> tuple[int, int]:
    """Extend a single line to all its parts if it was wrapped, as reports quote it."""
    if first < last:
        return first, last
    parts = reader.store.find_line_parts(file.source.id, first)
    return parts[0], parts[-1]


def _number_lines(reader: FileReader, file: StoredFile, windows: Spans, cited: Spans) -> Iterator[NumberedLine]:
    done = 0
    for first, last in windows:
        begin, end = max(first, done + 1), min(last, file.shown.lines)
        for number, text in enumerate(reader.read_lines(file, begin, end), begin):
            is_cited = any(low <= number <= high for low, high in cited)
            yield NumberedLine(number + file.shown.first_line - 1, text, is_cited)
        done = max(done, end)
