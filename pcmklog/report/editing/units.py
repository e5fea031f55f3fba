"""Divide the customer's post-mortem into the units that an author can edit, and give each unit a key.

A key consists of the headings above the unit, and the unit's citation or first words, as in `Timeline > n1/messages:7`.
It has no times, so it is the same in every time zone.  The author edits a unit as plain text, which `spell_unit` writes
and `read_blocks` reads.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import wording
from pcmklog.report.blocks.code_blocks import fence_code
from pcmklog.report.blocks.model import (
    Block,
    Code,
    Items,
    ListedLine,
    Listing,
    Paragraph,
    Piece,
    Section,
    Table,
    TableRow,
    Text,
    read_text,
    spell_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.types import Chart
from pcmklog.report.data.types import Report
from pcmklog.report.document.postmortem import build_postmortem
from pcmklog.report.narrative import headings
from pcmklog.report.parts.account import Account, list_accounts, split_accounts

TITLE_KEY, JOINT = "Title", " > "
HEADING_WORDS, TEXT_WORDS, MAX_WORDS = 6, 10, 30  # the number of words in a key
MAX_CHARTS = 5  # a post-mortem on more incidents has no charts
TIME = compile_lazily(r"\b\d{4}-\d\d-\d\d\b|\b\d\d?:\d\d(?::\d\d)?\b")
WORD = compile_lazily(r"\w(?:[\w./:@-]*\w)?")
MARKUP = compile_lazily(
    r"(?m)^(?P<fence>`{3,})(?P<language>[A-Za-z0-9_+#-]*)\n(?P<code>(?s:.*?))(?:\n(?P=fence)$|\Z)"
    r"|^(?P<marker>## |- |[0-9]{1,3}\. )?(?P<line>.*\S.*)"
)
"""A block of code, or one line.  assets/edited-text.js has the same pattern."""


class Item(NamedTuple):
    """An item of a list, such as a step."""

    blocks: Sequence[Block]


class Figure(NamedTuple):
    """The chart of an incident, and the keys of the timeline rows to which its marks can refer."""

    account: Account
    chart: Chart
    row_keys: Sequence[str]


Part = Block | Item | TableRow | ListedLine | Figure


class Unit(NamedTuple):
    """A part of the document.  The content of a section, list, table or listing is in `children`."""

    key: str
    part: Part
    children: Sequence[Unit] = ()
    incident: str = ""  # the incident that a section is about

    def walk(self) -> Iterator[Unit]:
        """Yield this unit and all units within it."""
        yield self
        for child in self.children:
            yield from child.walk()


def build_units(report: Report) -> Unit:
    """Return the customer's post-mortem, without the edits of its parts, as one section."""
    document = build_postmortem(report)
    children = _KeyMaker().assign(split_blocks(document.blocks), "")
    root = Unit(TITLE_KEY, Section(document.title, document.blocks), children)
    accounts = list_accounts(Writer(report, "customer", repeats_date=False))
    main, _ = split_accounts(accounts)
    if len(main) == 1:
        return _tie_to_incident(root, main[0], has_chart=True)
    by_id = {account.incident["id"]: account for account in accounts}
    for place, child in enumerate(children):
        if isinstance(child.part, Section) and (account := by_id.get(child.part.incident)):
            children[place] = _tie_to_incident(child, account, has_chart=len(accounts) <= MAX_CHARTS)
    return root


def _spell_heading(unit: Unit) -> str:
    return spell_plainly(unit.part.heading) if isinstance(unit.part, Section) else ""


def _tie_to_incident(section: Unit, account: Account, *, has_chart: bool) -> Unit:
    """Return the section about an incident, with the chart before its timeline."""
    children = []
    chart = account.incident.get("chart") if has_chart else None
    for child in section.children:
        if chart and _spell_heading(child) == headings.TIMELINE:
            # A row without a time only marks a gap between two events.
            rows = [row.key for row in child.walk() if isinstance(row.part, TableRow) and row.part.cells[0]]
            children.append(Unit(child.key.removesuffix(headings.TIMELINE) + "Chart", Figure(account, chart, rows)))
        children.append(child)
    return section._replace(children=children, incident=account.incident["id"])


def split_blocks(blocks: Iterable[Block]) -> list[Unit]:
    """Return the units of some blocks, without keys."""
    return [*map(_split_block, blocks)]


def _split_block(block: Block) -> Unit:
    match block:
        case Section():
            return Unit("", block, split_blocks(block.blocks))
        case Items():
            return Unit("", block, [Unit("", Item(blocks)) for blocks in block.items])
        case Table():
            return Unit("", block, [Unit("", row) for row in block.rows])
        case Listing():
            return Unit("", block, [Unit("", line) for line in block.lines])
        case _:
            return Unit("", block)


def join_units(units: Iterable[Unit]) -> list[Block]:
    """Return the blocks that some units make up.  A chart is no block, so it is left out."""
    blocks: list[Block] = []
    for unit in units:
        parts = [child.part for child in unit.children]
        match unit.part:
            case Section():
                blocks.append(unit.part._replace(blocks=join_units(unit.children)))
            case Items():
                blocks.append(unit.part._replace(items=[part.blocks for part in parts if isinstance(part, Item)]))
            case Table():
                blocks.append(unit.part._replace(rows=[part for part in parts if isinstance(part, TableRow)]))
            case Listing():
                blocks.append(Listing([part for part in parts if isinstance(part, ListedLine)]))
            case Paragraph() | Code():
                blocks.append(unit.part)
    return blocks


class _KeyMaker:
    """Makes the keys of one document.  If several units have the same key, the second gets `#2`, and so on."""

    def __init__(self) -> None:
        self._counts = Counter([TITLE_KEY])
        self._zone = re.compile(rf"(?<!\w){re.escape(wording.get_zone_name())}(?!\w)")

    def assign(self, siblings: Sequence[Unit], path: str) -> list[Unit]:
        """Return some units with their keys.  If their short names are the same, more words tell them apart."""
        names = [*map(self._name_briefly, siblings)]
        counts = Counter(names)
        pairs = zip(siblings, names, strict=True)
        return [self._assign(unit, path, name if counts[name] == 1 else self._name(unit)) for unit, name in pairs]

    def _assign(self, unit: Unit, path: str, name: str) -> Unit:
        if isinstance(unit.part, Items | Table | Listing):
            children = self.assign(unit.children, path)
            first = children[0].key if children else path
            return Unit(self._make_unique(f"{first} (whole list)"), unit.part, children)
        key = self._make_unique(path + name)
        return Unit(key, unit.part, self.assign(unit.children, key + JOINT))

    def _name_briefly(self, unit: Unit) -> str:
        if isinstance(unit.part, ListedLine):
            return unit.part.citation.text
        if isinstance(unit.part, TableRow):
            for piece in unit.part.cells[-1]:
                if piece.kind == "citation":
                    return piece.text
        return self._name(unit, HEADING_WORDS if isinstance(unit.part, Section) else TEXT_WORDS)

    def _name(self, unit: Unit, length: int = MAX_WORDS) -> str:
        words = WORD.findall(self._zone.sub("", TIME.sub("", " ".join(spell_unit(unit)))))
        return " ".join(words[:length]) or "Text"

    def _make_unique(self, key: str) -> str:
        key = wording.flatten_text(key)
        self._counts[key] += 1
        return key if self._counts[key] == 1 else f"{key} #{self._counts[key]}"


def spell_unit(unit: Unit) -> list[str]:
    """Return the texts that an author edits.  A row has one for each cell, and a chart or a whole list has none."""
    match unit.part:
        case Section():
            return [spell_text(unit.part.heading)]
        case TableRow():
            return [*map(spell_text, unit.part.cells)]
        case ListedLine(citation, time, text, mark):
            return [f"{mark} {citation.text}".strip(), time, wording.escape_controls(text)]
        case Item():
            return [spell_blocks(split_blocks(unit.part.blocks))]
        case Paragraph() | Code():
            return [spell_blocks([unit])]
        case _:
            return []


def spell_text(text: Text) -> str:
    """Return a text on one line, with its names, commands and citations in backticks."""
    pieces = (spell_plainly([piece]) if piece.kind in ("text", "quote") else f"`{piece.text}`" for piece in text)
    return wording.flatten_text("".join(pieces))


def spell_blocks(units: Iterable[Unit]) -> str:
    """Return some blocks as the text that `read_blocks` reads.  That text has no tables, so a row becomes a line."""
    lines = []
    for unit in units:
        match unit.part:
            case Paragraph():
                lines.append(spell_text(unit.part.text))
            case Code():
                lines.append(fence_code(wording.escape_controls("\n".join(unit.part.lines)), unit.part.language))
            case Section():
                lines += (f"## {spell_text(unit.part.heading)}", spell_blocks(unit.children))
            case Items(first_number=first):
                for number, item in enumerate(unit.children, first or 0):
                    lines.append(("- " if first is None else f"{number}. ") + spell_unit(item)[0])
            case _:
                lines += (" ".join(spell_unit(row)) for row in unit.children)
    return "\n".join(lines)


def read_blocks(text: str) -> list[Block]:
    """Return an author's text.  Each line is a paragraph, a list item or a heading, unless it is in a code fence."""
    blocks: list[Block] = []
    current = blocks
    for found in MARKUP.finditer(wording.escape_controls(text)):
        marker, words = found["marker"], read_text(found["line"] or "")
        if found["fence"]:
            current.append(Code(found["code"].split("\n"), are_commands=False, language=found["language"] or "text"))
        elif marker == "## ":
            current = []
            blocks.append(Section(words, current))
        elif marker:
            _add_item(current, Paragraph(words), None if marker == "- " else int(marker[:-2]))
        else:
            current.append(Paragraph(words))
    return blocks


def _add_item(blocks: list[Block], paragraph: Paragraph, number: int | None) -> None:
    last = blocks[-1] if blocks else None
    if isinstance(last, Items) and (last.first_number is None) == (number is None):
        blocks[-1] = last._replace(items=[*last.items, [paragraph]])
    else:
        blocks.append(Items([[paragraph]], number))


def read_like(model: Unit, texts: Sequence[str]) -> list[Unit]:
    """Return an author's texts as a row, a quoted line or an item if `model` is one, and otherwise as blocks."""
    cells: Mapping[int, str] = dict(enumerate(texts))
    match model.part:
        case TableRow():
            return [Unit("", TableRow([read_text(cells.get(place, "")) for place in range(len(model.part.cells))]))]
        case ListedLine():
            citation, time, message = (wording.flatten_text(cells.get(place, "")) for place in range(3))
            return [Unit("", ListedLine(Piece(citation, "name"), time, message))]
        case Item():
            return [Unit("", Item(read_blocks(texts[0])))]
        case _:
            return split_blocks(read_blocks(texts[0]))
