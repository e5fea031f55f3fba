"""Read notes as people save them and language models print them.  What is not understood is kept, with its line."""

import re
import sys
from dataclasses import dataclass, field
from itertools import groupby
from math import inf
from pathlib import Path
from typing import TYPE_CHECKING

from pcmklog.common.decoding import decode_text
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.query.notes.labels import (
    BULLET,
    CASE_LABELS,
    HEADER,
    ONE_LINE,
    PRIVATE,
    PROSE,
    STEPS,
    WITHHELD,
    ZONE_LABELS,
    split_label,
)
from pcmklog.query.notes.part_edits import extract_edits
from pcmklog.report.blocks.code_blocks import SHELL, TABLE_ROW, fence_code
from pcmklog.report.notes.anchors import is_reference
from pcmklog.report.notes.note_types import PartEdit
from pcmklog.words import COMMAND

if TYPE_CHECKING:
    from pcmklog.query.notes.blocks import Block

MAX_BYTES, MAX_FIELDS = 200_000, 500
UNKNOWN = "unknown"
ENTRY = compile_lazily(r"(?:\d{4}-\S+ )?\S*:\d")  # how a citation or a time begins
SHORT_COMMAND = compile_lazily(r"(?=.{1,60}\Z)[^\s`#]+(?: [^\s`#]+)*")  # a line that the views need not wrap
CASE_NUMBER = compile_lazily(r"(?:\S+ )?\S*\d{3}\S*(?: \d+)*")
INVISIBLE = dict.fromkeys(map(ord, "\ufeff\u200b\x1a"))


@dataclass
class Field:
    """A value with its label and its first line; code in it is fenced, or in backticks on a line of its own."""

    label: str
    line: int
    text: str


@dataclass
class Section:
    """The fields below a heading; those before the first have an empty one."""

    heading: str = ""
    line: int = 1
    fields: list[Field] = field(default_factory=list)
    warnings: list[tuple[int, str]] = field(default_factory=list)  # the first section has all, with their lines
    edits: list[PartEdit] = field(default_factory=list)  # the first section has these too
    report_zone: str = ""  # and the zone of the report in which the edits were made

    def select(self, label: str) -> list[Field]:
        """Return the fields with a label that are filled in."""
        return [own for own in self.fields if own.label == label and own.text]


def read_notes(path: Path) -> str:
    """Return the text of a file, or of standard input for `-`; raise PcmklogError if it is none, or too long."""
    try:
        if str(path) == "-":
            data = sys.stdin.buffer.read(MAX_BYTES + 1)
        else:
            with path.open("rb") as file:
                data = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise PcmklogError(f"The notes {path} cannot be read: {error.strerror}.") from error
    if len(data) > MAX_BYTES:
        raise PcmklogError(f"The notes {path} are longer than {MAX_BYTES:,} bytes.")
    text = decode_text(data)
    if "\0" in text or text.startswith("{\\rtf"):
        raise PcmklogError(f"The notes {path} are not plain text; save them as text or Markdown.")
    return text


def parse_notes(text: str) -> list[Section]:
    """Return the sections; the first is about the whole case.  Raise PcmklogError past the limits."""
    from pcmklog.query.notes.blocks import split_blocks  # noqa: PLC0415 - the Markdown parser, only with notes

    if len(text) > MAX_BYTES:
        raise PcmklogError(f"The notes are longer than {MAX_BYTES:,} characters.")
    parser = _Parser()
    lines = (line.encode(errors="replace") for line in re.split(r"\r*\n|\r", text.translate(INVISIBLE)))
    text, edited = extract_edits("\n".join(strip_terminal_codes(line).decode(errors="replace") for line in lines))
    first = parser.sections[0]
    first.edits, first.report_zone, first.warnings = edited
    blocks = split_blocks(text)
    for kind, group in groupby(blocks, lambda block: block.kind):
        alike = [*group]
        if kind == "command":
            alike = [alike[0]._replace(kind="code", text="\n".join(block.text for block in alike))]
        for block in alike:
            parser.add_block(block)
    headings = len(parser.sections) - 1  # the first section has none
    if headings + sum(len(section.fields) for section in parser.sections) > MAX_FIELDS:
        raise PcmklogError(f"The notes have more than {MAX_FIELDS} headings and entries.")
    return parser.sections


def _has_unknown_label(text: str) -> bool:
    """Return whether a line reads like a field.  One that ends at its colon only introduces what follows."""
    return all(split_label(text)) and text.lstrip("*_")[0].isupper()


class _Parser:
    """Adds blocks to the last field, until a label or a heading ends it.  Only some fields can have paragraphs."""

    def __init__(self) -> None:
        self.sections = [Section()]
        self._level = 0
        self._label: Block | None = None
        self._last: Field | None = None
        self._is_below_title = False
        self._step_level: float = inf  # items that are nested more deeply are a list within the last step

    def add_block(self, block: Block) -> None:
        match block.kind:
            case "warning":
                self.sections[0].warnings.append((block.line, block.text))
            case "heading":
                self._add_heading(block)
            case "label":
                self._label, self._step_level = block, 0 if block.text.endswith(":") else inf
                bullet = BULLET.match(block.text) if block.label in STEPS else None  # the report numbers the steps
                self._open(block.label, block.line, block.text[bullet.end() :] if bullet else block.text)
            case "code":
                self._add_code(block.line, block.text, block.language)
            case _ if label := self._find_header_label(block.text):
                self._open(label, block.line, split_label(block.text)[1])
                self._last = None
            case "item":
                self._add_item(block)
            case _:
                self._add_text(block.line, block.text, is_apart=block.is_apart)
                if block.text.endswith(":") and self._step_level == inf:
                    self._step_level = 0
        self._is_below_title = block.kind == "heading"

    def _find_header_label(self, text: str) -> str:
        """Return the label of a line that states the case or the time zone.  Only a case number may come later."""
        name, value = split_label(text)
        if name in CASE_LABELS and (
            (CASE_NUMBER.fullmatch(value) and not text.startswith(name)) or self._is_in_header()
        ):
            return "case"
        return "zone" if name in ZONE_LABELS and self._is_in_header() else ""

    def _is_in_header(self) -> bool:
        """Return whether no conclusion has begun yet."""
        if any(is_reference(own.heading) for own in self.sections):
            return False
        return all(own.label in HEADER for section in self.sections for own in section.fields)

    def _add_heading(self, block: Block) -> None:
        """Begin a section; a deeper heading in an incident begins a remark, or a part of the label above it."""
        if block.level <= self._level or is_reference(block.text) or not is_reference(self.sections[-1].heading):
            self.sections.append(Section(block.text, block.line))
            self._level, self._label, self._last = block.level, None, None
        elif self._label and 0 < self._label.level < block.level and self._label.label not in ONE_LINE:
            self._open(self._label.label, block.line, block.text)
        else:
            self._label = None
            self._open("remarks", block.line, block.text)

    def _add_code(self, number: int, code: str, language: str) -> None:
        """Add code to a value.  Below a label for single lines it is a list of them, a quotation, or a remark."""
        last = self._last or self._open(UNKNOWN, number, "")
        written = f"`{code}`" if language == SHELL and SHORT_COMMAND.fullmatch(code) else fence_code(code, language)
        is_quotation = last.label == "evidence" and ENTRY.match(last.text) and " " not in last.text
        if last.label not in ONE_LINE:
            last.text = f"{last.text}\n{written}".lstrip()
        elif is_quotation or ENTRY.match(code.lstrip("-*• ")):
            for place, line in enumerate(map(str.strip, code.split("\n")), number):
                if bullet := BULLET.match(line):
                    self._add_text(place, line[bullet.end() :], is_item=True)
                elif line.strip("`"):
                    self._add_text(place, line)
        elif last.label in PRIVATE:
            self._open_unlabelled(number, written)
        else:
            self.sections[-1].fields.append(Field("remarks", number, written))

    def _add_item(self, item: Block) -> None:
        """Add an item to the list in a text or a step.  Any other item is a field of its own."""
        last = self._last
        if last is None or not (last.label in PROSE or (last.label in STEPS and item.level > self._step_level)):
            self._step_level = item.level
            self._add_text(item.line, item.text, is_item=True)
        elif item.text:
            last.text = f"{last.text}\n{item.marker} {item.text}".lstrip()

    def _add_text(self, number: int, text: str, *, is_item: bool = False, is_apart: bool = False) -> None:
        """Add a line to the last field, or begin a new field.  A line that `is_apart` follows an empty line."""
        last = self._last or self._open(UNKNOWN, number, "")
        is_beside_code = bool(COMMAND.fullmatch(text)) or last.text.endswith("`")
        is_new_paragraph = is_apart and not is_beside_code  # a command belongs to the sentence before it
        continues_title = self._is_below_title and not (is_item or is_beside_code)
        if not last.text:
            last.line, last.text = number, text
        elif _is_in_table(last, text):
            last.text += f"\n\n{text}" if is_apart else f"\n{text}"
        elif continues_title:
            last.text = f"{last.text.removesuffix(':')}: {text}"
        elif is_new_paragraph and _takes_paragraph(last, text):
            last.text += f"\n\n{text}"
        elif is_new_paragraph or last.label in ("author", "byline"):
            self._open_unlabelled(number, text)
        elif is_item or _is_next_entry(last, text):
            self._open(last.label, number, text)
        else:
            last.text += ("\n" if is_beside_code else " ") + text

    def _open_unlabelled(self, number: int, text: str) -> None:
        """Begin a paragraph without a label.  It is withheld if it may continue a private text."""
        previous = self._last.label if self._last else ""
        if previous in PRIVATE:
            warning = (
                f'This follows "{PRIVATE[previous]}:" and has no label, so the customer\'s post-mortem omits it. '
                'Write "Remark:" before text for the customer.'
            )
            self.sections[0].warnings.append((number, warning))
        self._open(WITHHELD if previous in (*PRIVATE, WITHHELD) else UNKNOWN, number, text)

    def _open(self, label: str, number: int, text: str) -> Field:
        self._last = Field(label, number, text)
        self.sections[-1].fields.append(self._last)
        return self._last


def _is_in_table(field: Field, text: str) -> bool:
    """Return whether a line is a row of a table in a text, or follows one, so that its line break matters."""
    last_line = field.text.rpartition("\n")[2]
    return field.label in PROSE and bool(TABLE_ROW.match(text) or TABLE_ROW.match(last_line))


def _takes_paragraph(field: Field, text: str) -> bool:
    """Return whether a paragraph continues a field, and is not meant to begin one with a misspelt label."""
    return field.label in (*PROSE, *STEPS) and not _has_unknown_label(text)


def _is_next_entry(field: Field, text: str) -> bool:
    """Return whether a line is the next entry of a list that has one entry on each line."""
    return field.label in ONE_LINE and bool(ENTRY.match(text))
