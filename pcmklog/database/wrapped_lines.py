"""Find the lines of a text that a terminal or a mail program broke, each with its first and last line and whole text.

The raw text is stored as it was given, so the transforms that joined these lines for the scanner are run again.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import Layout, apply_layout, detect_layout
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.prechecks import USUAL_STAMP
from pcmklog.parsers.sorting import STAMPED
from pcmklog.parsers.transform import Context

MAX_PASTE_LINES = 2000  # of a longer text, single lines are quoted
QUOTE_MARKS = compile_lazily(r"^[>\s]*")


class WholeLine(NamedTuple):
    """A line as its program wrote it, and the lines of the text that it fills, from 1 and both included."""

    first: int
    last: int
    text: str


def join_broken_lines(raw: Sequence[str], *, has_status: bool, may_be_copy: bool = True) -> list[WholeLine]:
    """Return all lines that have text, in order; one that was not broken is as it stands."""
    joined = (may_be_copy and _join_records(raw)) or list(raw)
    return [*_list_whole_lines(raw, _join_status(joined) if has_status else joined)]


def _join_status(lines: list[str]) -> list[str]:
    """Return the lines with the entries of status output joined that state a fact."""
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    data = "\n".join(lines).encode(errors="replace")
    if len(data) > status.SMALL or not status.is_status(data):
        return lines
    texts, joined = list(lines), decode_part(status.unwrap_output(data)).split("\n")
    for number in {fact.line for one in status.find_snapshots(joined) for fact in one.facts}:
        if STAMPED.match(joined[number - 1].encode()) or not 0 < number <= len(lines):
            continue
        end = next((at for at in range(number, len(joined)) if joined[at] or not lines[at].strip()), len(joined))
        texts[number - 1 : end] = joined[number - 1 : end]
    return texts


def _join_records(raw: Sequence[str]) -> list[str]:
    """Return the lines as they are once log records are joined, without later rewriting; none if none was broken."""
    data = "\n".join([*raw, ""]).encode(errors="replace")
    layout = detect_layout(data, strip_terminal_codes)
    if "wrapped" not in layout.names:
        from pcmklog.parsers.pasted.wrapped_services import join_service_lines  # noqa: PLC0415 - only for short texts

        return join_service_lines(raw)
    steps = Layout(layout.steps[: layout.names.index("wrapped") + 1])
    text = b"".join(text for _, text in apply_layout(steps, [data], strip_terminal_codes, Context()))
    return decode_part(text).split("\n")


def _list_whole_lines(raw: Sequence[str], joined: Sequence[str]) -> Iterator[WholeLine]:
    """Give each line that the joining emptied to the line that has its text now: a header to the one below."""
    whole: WholeLine | None = None
    header = 0
    for number, (own, text) in enumerate(zip(raw, joined, strict=False), 1):
        bare = QUOTE_MARKS.sub("", own).rstrip()
        if not bare:
            continue
        if not text.strip() and USUAL_STAMP.match(bare.encode(errors="replace")):
            header = number
        elif not text.strip() and whole and bare.split()[-1] in joined[whole.first - 1]:
            whole = WholeLine(whole.first, number, joined[whole.first - 1].rstrip())
        else:
            yield from [whole] if whole else ()
            whole = WholeLine(header, number, text.rstrip()) if header else WholeLine(number, number, own)
            header = 0
    yield from [whole] if whole else ()
