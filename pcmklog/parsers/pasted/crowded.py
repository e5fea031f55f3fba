"""Divide long lines that hold many records: a saved web page, the answer of a log store, a log in a JSON string."""

from collections.abc import Iterator

from pcmklog.parsers import status
from pcmklog.parsers.documents.html_text import BLOCK_END, break_paragraphs
from pcmklog.parsers.exports.embedded import convert_document, convert_long_array, divide_damaged_json
from pcmklog.parsers.exports.json_records import START
from pcmklog.parsers.exports.objects import parse_json
from pcmklog.parsers.sampling import HEAD, HINT, PAGE, RECORD, find_cluster_record, has_cluster_hint
from pcmklog.parsers.transform import Context

MIN_LINE_BYTES = 300  # bytes of a line that holds several records
MANY = 3  # records on one line
FEW = 5  # paragraphs on one line


def detect(head: bytes) -> bool:
    """Return whether the text is a page or JSON with long lines, or most of its records share a line."""
    long, is_json = _select_long_lines(head), START.match(head) is not None
    if not long or not (has_cluster_hint(head) or PAGE.match(head) or (is_json and len(head) >= HEAD)):
        return False
    if PAGE.match(head):  # its beginning may be style sheets only
        return True
    one_document = is_json and (parse_json(head.lstrip().split(b"\n", 1)[0]) is None or b"\n" not in head.strip())
    return one_document or _is_crowded(long)


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Split long lines that hold many log records into one line for each record."""
    data = b"".join(blocks)
    head = data[:HEAD]
    wanted = START.match(head) and (has_cluster_hint(head) or find_cluster_record(data) is not None)
    if PAGE.match(head):
        yield _divide_page(data)
    elif wanted and (pieces := convert_long_array(data)):
        yield from pieces
    elif wanted and (text := _convert_json(data)):
        yield text
    else:
        yield RECORD.sub(b"\n", data) if _is_crowded(_select_long_lines(head)) else data


def _convert_json(data: bytes) -> bytes | None:
    document = parse_json(data)
    return divide_damaged_json(data) if document is None else convert_document(document, data.count(b"\n"))


def _select_long_lines(text: bytes) -> list[bytes]:
    return [line for line in text.split(b"\n") if len(line) >= MIN_LINE_BYTES]


def _divide_page(data: bytes) -> bytes:
    """Give each paragraph of a web page a line, if several log lines share one."""
    hints = [text for text in data.split(b"\n") if len(text) >= MIN_LINE_BYTES and HINT.search(text)]
    crowded = any(len(BLOCK_END.findall(text)) >= MANY and len(HINT.findall(text)) >= MANY for text in hints)
    if not crowded and any(
        len(BLOCK_END.findall(text)) > FEW for text in data.split(b"\n") if len(text) >= MIN_LINE_BYTES
    ):
        whole = break_paragraphs(data)
        crowded = not status.is_status(data) and status.is_status(whole)
    return break_paragraphs(data) if crowded else data


def _is_crowded(lines: list[bytes]) -> bool:
    """Return whether most records share their line with others."""
    found = [sum(1 for _ in RECORD.finditer(text)) for text in lines]
    crowded = sum(count for count in found if count >= MANY)
    return crowded * 2 > sum(found) > 0
