"""Read from the lines of an oops where in the kernel it happened."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.records import find_record
from pcmklog.model import Event, Line
from pcmklog.parsers.long_messages import OOPS_ENDS
from pcmklog.store import Store

LINES_BEFORE, LINES_AFTER = 8, 120  # the first line that is an event, in which the rest of an oops is sought
EXPRESSION = compile_lazily(
    r"(?:bug expression: |Assertion failed: |ASSERT\( ?)(?P<text>.{1,100}?)(?:, file: .*| \) .*)?\s*$"
)
FUNCTION = r"(?P<function>[A-Za-z_][\w.]*)\+0x[0-9a-f]+/0x[0-9a-f]+(?: \[(?P<module>\w+)\])?"
POINTER = compile_lazily(
    rf"\b(?:R?IP:?|EIP(?::| is at)|pc :|NIP) +(?:[0-9a-f]{{4}}:)?(?:\[<?[0-9a-f]+>?\] *)*{FUNCTION}"
)
FRAME = compile_lazily(rf"(?<!\? )(?<![\w.]){FUNCTION}")  # `?` marks what is only left over on the stack


class OopsPlace(NamedTuple):
    """The expression that failed, the function that ran, and its module or else the first one on the stack."""

    expression: str = ""
    function: str = ""
    module: str = ""


def list_oops_proofs(store: Store, first: Event) -> list[int | Line]:
    """Return all lines, as events where they are, of the oops to which an event of an excerpt belongs."""
    record = find_record(store, first.source, first.line)
    if record is None or record.kind != "oops":
        return []
    inside = store.events_where("source = ? and line between ? and ?", record.source, record.first, record.last)
    events = {event.line: event.id for event in inside}
    numbers = (line.first for line in store.whole_lines(record.source) if record.first <= line.first <= record.last)
    return [events.get(number, Line(record.source, number)) for number in numbers]


def read_oops_place(store: Store, first: Event) -> OopsPlace:
    """Return the place of the oops that begins with an event."""
    since, until = max(first.line - LINES_BEFORE, 1), first.line + LINES_AFTER
    whole = [(line.last, line.text) for line in store.whole_lines(first.source) if since <= line.first <= until]
    lines = whole or [*enumerate(store.raw_lines(first.source, since, until), since)]
    return find_oops_place(
        [text for number, text in lines if number < first.line],
        [text for number, text in lines if number >= first.line],
    )


def find_oops_place(before: Sequence[str], lines: Sequence[str]) -> OopsPlace:
    """Return the place that the lines of an oops name; the expression is logged just `before` them."""
    end = next((at for at, text in enumerate(lines) if OOPS_ENDS.search(text)), len(lines))
    begin = max((at + 1 for at, text in enumerate(before) if OOPS_ENDS.search(text)), default=0)
    expression = next(filter(None, map(EXPRESSION.search, reversed(before[begin:]))), None)
    pointer = next(filter(None, map(POINTER.search, lines[:end])), None)
    frames = (found for found in map(FRAME.search, lines[:end]) if found and found["module"])
    place = pointer or next(frames, None)
    return OopsPlace(
        expression["text"] if expression else "",
        pointer["function"] if pointer else "",
        (place["module"] or "") if place else "",
    )
