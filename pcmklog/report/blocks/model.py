"""The parts of a document.  No text in them is markup."""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from pcmklog.common.text_fit import shorten
from pcmklog.report import wording

PieceKind = Literal["text", "name", "command", "quote", "citation"]
Tone = Literal["", "strong", "quiet", "warning", "faulty", "warned", "healthy"]


class Piece(NamedTuple):
    """A span of a sentence.  A citation has the `line` that it refers to."""

    text: str
    kind: PieceKind = "text"
    line: Mapping[str, Any] | None = None


Text = Sequence[Piece]


class Paragraph(NamedTuple):
    """One or more sentences."""

    text: Text
    tone: Tone = ""


class Code(NamedTuple):
    """Lines that are copied as they are.  Each line of `commands` is one command, which a terminal may fold."""

    lines: Sequence[str]
    are_commands: bool = True
    language: str = "sh"


class ListedLine(NamedTuple):
    """A line of the bundle: its citation, its time if it has one, and its verbatim text.

    A `mark` of one character precedes the citation.  If one line of a listing has a mark, the others have a space.
    """

    citation: Piece
    time: str
    text: str
    mark: str = ""


class Listing(NamedTuple):
    """Lines of the bundle that are quoted as a block."""

    lines: Sequence[ListedLine]


class Items(NamedTuple):
    """A list whose items have one or more blocks.  It is numbered if it has a `first_number`."""

    items: Sequence[Sequence[Block]]
    first_number: int | None = None


class TableRow(NamedTuple):
    """The cells of a row, and the column that is emphasised, if any.  In HTML, a cell opens its log line in `links`."""

    cells: Sequence[Text]
    emphasis: int | None = None
    links: Sequence[Mapping[str, Any] | None] = ()


class Table(NamedTuple):
    """A table.  A terminal wraps the `main_column`, and omits the heads if they are `is_obvious`.

    If the columns from `first_peer` on are compared with each other, their cells are never printed without their heads.
    """

    heads: Sequence[str]
    rows: Sequence[TableRow]
    main_column: int
    is_obvious: bool = False
    first_peer: int = 0


class Section(NamedTuple):
    """Blocks below a heading.  If it `is_inline`, the heading is a label that opens the first paragraph."""

    heading: Text
    blocks: Sequence[Block]
    is_inline: bool = False
    incident: str = ""  # the id of the incident that the section is about, if it is one of several


Block = Paragraph | Code | Listing | Items | Table | Section


class Document(NamedTuple):
    """A title and what follows it."""

    title: Text
    blocks: Sequence[Block]
    tone: Tone = "strong"


def plain(text: str) -> Text:
    """Return our own words as a text."""
    return [Piece(text)] if text else []


def read_text(text: str) -> Text:
    """Return one line of an author, in which backticks mark code and nothing else is highlighted."""
    parts = enumerate(re.split(r"`([^`]+)`", wording.flatten_text(text)))
    return [Piece(part, "command" if place % 2 else "text") for place, part in parts if part]


def shorten_plainly(value: object, limit: int = 300) -> Text:
    """Return a value from the input as a text on one line, of at most `limit` characters."""
    return plain(shorten(wording.flatten_text(str(value)), limit))


def join_texts(*texts: Text, separator: str = " ") -> Text:
    """Return the texts that are not empty as one."""
    joined: list[Piece] = []
    for text in filter(None, texts):
        joined += [Piece(separator), *text] if joined and separator else text
    return joined


def end_sentence(text: Text) -> Text:
    """Return a text with a full stop, unless it has one."""
    has_end = not text or (text[-1].kind == "text" and text[-1].text.endswith((".", "?", "!", "…", ":")))
    return text if has_end else [*text, Piece(".")]


def drop_full_stop(text: Text) -> Text:
    """Return a text that can be a heading, or be continued."""
    if text and text[-1].kind == "text":
        return [*text[:-1], Piece(text[-1].text.removesuffix("."))]
    return text


def spell_plainly(text: Text) -> str:
    """Return a text without any marks."""
    return "".join(f'"{piece.text}"' if piece.kind == "quote" else piece.text for piece in text)


def make_paragraphs(*texts: Text, tone: Tone = "") -> list[Block]:
    """Return a paragraph for each text that is not empty."""
    return [Paragraph(text, tone) for text in texts if text]


def make_list(items: Iterable[Sequence[Block]]) -> list[Block]:
    """Return a list of the items that are not empty; nothing if there are none."""
    kept = [item for item in items if item]
    return [Items(kept)] if kept else []


def list_texts(texts: Iterable[Text]) -> list[Block]:
    """Return a list with one paragraph in each item."""
    return make_list(make_paragraphs(text) for text in texts)


def make_section(heading: str | Text, blocks: Iterable[Block], incident: str = "") -> list[Block]:
    """Return a section; nothing if it would be empty."""
    content = [*blocks]
    text = plain(heading) if isinstance(heading, str) else heading
    return [Section(text, content, incident=incident)] if content else []


def make_part(label: str, blocks: Iterable[Block]) -> list[Block]:
    """Return a section whose heading opens its first paragraph; nothing if it would be empty."""
    content = [*blocks]
    return [Section(plain(label), content, is_inline=True)] if content else []


def split_opening(section: Section) -> tuple[Text, Sequence[Block]]:
    """Return the paragraph that shares its line with an inline heading, which may be empty, and the other blocks."""
    first, *others = section.blocks
    return (first.text, others) if isinstance(first, Paragraph) and not first.tone else ([], section.blocks)
