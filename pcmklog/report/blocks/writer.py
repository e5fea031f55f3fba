"""Turn the sentences, entries and steps of a JSON report into the texts and blocks of a document."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from itertools import groupby
from typing import Literal

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.report import facts, wording
from pcmklog.report.blocks.code_blocks import LIST_MARKER, TABLE_ROW, split_code
from pcmklog.report.blocks.model import (
    Block,
    Code,
    Items,
    ListedLine,
    Paragraph,
    Piece,
    Table,
    TableRow,
    Text,
    drop_full_stop,
    end_sentence,
    join_texts,
    make_paragraphs,
    read_text,
)
from pcmklog.report.blocks.names import collect_names, mark_names
from pcmklog.report.blocks.quotations import (
    condense_line,
    describe_command_zone,
    find_written_time,
    shorten_header,
    strip_message_prefix,
)
from pcmklog.report.data.postmortem.types import NOTES, Entry, NotedParts, Postmortem
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.narrative.types import Prose, Span
from pcmklog.report.notes.note_steps import list_noted_steps
from pcmklog.report.notes.restatements import EntryTraces, trace_edited_entries
from pcmklog.words import COMMAND

Reader = Literal["customer", "engineer"]
"""An engineer has the bundle and pcmklog, and so can use the ids of incidents and findings."""
BOLD_PARAGRAPH = compile_lazily(r"([^*`]+: )?\*\*((?:(?!\*\*).)+)\*\*")  # a label may have been put before it
TABLE_RULE = compile_lazily(r"\|(?: *:?-+:? *\|)+")
MAX_QUOTE = 300  # characters; the citation leads to the rest


def _make_quote(message: str) -> Piece:
    """Return a quotation without its own full stop, because it stands within a sentence."""
    text = message if message.endswith("..") else message.removesuffix(".")
    return Piece(shorten(text, MAX_QUOTE), "quote")


def _classify_line(line: str) -> Literal["paragraph", "numbered", "bulleted", "table"]:
    if marker := LIST_MARKER.match(line):
        return "numbered" if marker["number"] else "bulleted"
    return "table" if TABLE_ROW.match(line) else "paragraph"


def _read_paragraph(line: str, read: Callable[[str], Text]) -> Paragraph:
    if bold := BOLD_PARAGRAPH.fullmatch(line):
        return Paragraph(read(bold.expand(r"\1\2")), "strong")
    return Paragraph(read(line))


def _read_table(lines: Sequence[str]) -> Iterator[Block]:
    """Yield a table of an author.  Lines that make no regular table stay text."""
    cells = [[own.strip().replace("\\|", "|") for own in re.split(r"(?<!\\)\|", line[1:-1])] for line in lines]
    heads, rows = cells[0], cells[2:]
    if any(map(any, rows)) and TABLE_RULE.fullmatch(lines[1]) and all(len(row) == len(heads) for row in rows):
        body = [TableRow([*map(read_text, row)]) for row in rows]
        yield Table([head.replace("`", "") for head in heads], body, main_column=len(heads) - 1)
    else:
        yield from make_paragraphs(*map(read_text, lines))


class Writer:
    """Writes the texts of one report for one reader.  Without `repeats_date`, a heading has the day and the zone."""

    def __init__(self, report: Report, reader: Reader, *, repeats_date: bool = True) -> None:
        self.report, self.reader = report, reader
        self.postmortem: Postmortem = report["postmortem"]
        self.findings = {finding.get("id"): finding for finding in facts.get_rows(report, "findings")}
        self._repeats_date = repeats_date or not wording.find_single_date(report)
        self._names = collect_names(report)
        self._short_paths = {row["path"]: row["short"] for row in self.postmortem.get("short_paths", ())}
        self.noted: NotedParts = self.postmortem.get("noted", {})
        self.is_by_model = bool(facts.get_section(report, "case_notes").get("by_model"))

    @cached_property
    def edited_entries(self) -> list[EntryTraces]:
        """The entries that this reader must not find in our sentences, because an author has changed them."""
        return trace_edited_entries(self.postmortem) if self.reader == "customer" else []

    @cached_property
    def _noted_steps(self) -> set[str]:
        incidents = (*self.postmortem.get("incidents", ()), *self.postmortem.get("other_incidents", ()))
        parts = (self.noted, *(incident["noted"] for incident in incidents if "noted" in incident))
        return {step for noted in parts for step in list_noted_steps(noted)}

    def resolve(self, prose: Prose) -> Text:
        """Return the sentences of a narrative."""
        return [piece for part in prose for piece in ([Piece(part)] if isinstance(part, str) else self._resolve(part))]

    def _resolve(self, span: Span) -> Text:
        match span["kind"]:
            case "unmarked":
                return self.mark(span["text"], span.get("names", ()))
            case "date":
                return [Piece(span["text"])] if self._repeats_date else []
            case "citation":
                return [self.locate(span["line"])]
            case "quote":
                return [self.quote_line(span["line"]) if "line" in span else self.quote(span["text"])]
            case "command":
                return [Piece(wording.format_log_line(span["text"]), "command")]
            case _:
                return [Piece(span["text"], "name")]

    def mark(self, text: str, names: Sequence[str] = ()) -> Text:
        """Return a text in which nothing is markup, with its names highlighted."""
        return [*mark_names(text, self._names, names)]

    def read_markup(self, text: str) -> Text:
        """Return one of our sentences, in which backticks mark code."""
        pieces: list[Piece] = []
        for place, part in enumerate(re.split(r"`([^`]+)`", text)):
            pieces += [Piece(part, "command")] if place % 2 else self.mark(part)
        return pieces

    def locate(self, line: Row) -> Piece:
        """Return the citation of a line, in the shortest form that `pcmklog show` accepts."""
        short = {**line, "file": self._short_paths.get(line.get("file", ""), line.get("file"))}
        return Piece(facts.format_location(short), "citation", line)

    def cite(self, text: Text, lines: Sequence[Row]) -> Text:
        """Return a sentence with the citations of some lines before its full stop."""
        if not lines:
            return end_sentence(text)
        citations = join_texts(*([self.locate(line)] for line in lines), separator=", ")
        return [*join_texts(drop_full_stop(text), [Piece("("), *citations]), Piece(").")]

    def quote(self, message: str) -> Piece:
        """Return a message without its own timestamp."""
        return _make_quote(strip_message_prefix(message))

    def quote_line(self, line: Row) -> Piece:
        """Return the program and the message of a line."""
        return _make_quote(condense_line(line.get("text") or ""))

    def list_line(self, line: Row) -> ListedLine:
        """Return a line for a listing.  It keeps its own header if its time is unknown or its clock was wrong."""
        text = line.get("text") or ""
        at = find_written_time(text, line["at"]) if line.get("at") else None
        if at is None:
            return ListedLine(self.locate(line), "", wording.format_log_line(text))
        return ListedLine(self.locate(line), wording.format_short_time(self.report, at), shorten_header(text))

    def refer(self, text: Text, finding: str | None) -> Text:
        """Return a sentence with the id and the code of its finding, which an engineer can look up."""
        if self.reader == "customer" or finding not in self.findings:
            return text
        return [*text, Piece(f" [{finding} {self.findings[finding].get('code')}]")]

    def write_entry(self, entry: Entry, *, quotes_lines: bool = False) -> list[Block]:
        """Return an entry of the post-mortem with its quotation and citations."""
        if entry.get("unverified") and self.reader == "customer":
            return []
        if entry.get("basis") == NOTES and not entry["lines"]:
            return self.write_note(entry["text"])
        words = entry.get("for_customer", entry["text"]) if self.reader == "customer" else entry["text"]
        text = self.mark(words) if entry["lines"] else self.read_markup(words)
        message = entry.get("message") or entry["quote"]
        if entry.get("basis") == NOTES:
            quoted = self.quote(message) if message else self.quote_line(entry["lines"][0])
            return make_paragraphs(join_texts(self.cite([quoted], entry["lines"]), read_text(words)))
        if message:
            return make_paragraphs(self.cite(join_texts(text, [self.quote(message)]), entry["lines"]))
        if entry["lines"] and (quotes_lines or not text):
            quotes = (self.cite([self.quote_line(line)], [line]) for line in entry["lines"])
            return make_paragraphs(join_texts(end_sentence(text), *quotes))
        return make_paragraphs(self.cite(text, entry["lines"]))

    def write_step(self, step: str) -> list[Block]:
        """Return a step: paragraphs, lists, commands on lines of their own, and fenced code."""
        return self.write_note(step) if step in self._noted_steps else self._write_text(step, self.read_markup)

    def write_note(self, text: str) -> list[Block]:
        """Return an author's text.  No name is highlighted, because an ordinary word can also be a resource's name."""
        return self._write_text(text, read_text)

    def _write_text(self, step: str, read: Callable[[str], Text]) -> list[Block]:
        blocks: list[Block] = []
        for piece, language in split_code(wording.escape_controls(step)):
            if language:
                blocks.append(Code(piece.split("\n"), are_commands=False, language=language))
            else:
                blocks += self._split_commands(piece, read)
        zone = describe_command_zone(self.report, COMMAND.findall(step))
        return [*blocks, *make_paragraphs(self.mark(zone), tone="quiet")]

    def _split_commands(self, text: str, read: Callable[[str], Text]) -> Iterator[Block]:
        lines = (line.strip() for line in text.split("\n") if line.strip())
        for are_commands, group in groupby(lines, lambda line: bool(COMMAND.fullmatch(line))):
            if are_commands:
                yield self.write_commands(line[1:-1] for line in group)
            else:
                yield from self._split_lists(group, read)

    def _split_lists(self, lines: Iterable[str], read: Callable[[str], Text]) -> Iterator[Block]:
        for kind, group in groupby(lines, _classify_line):
            texts = [*group]
            if kind == "paragraph":
                yield from (_read_paragraph(text, read) for text in texts)
            elif kind == "table":
                yield from _read_table(texts)
            else:
                items = [make_paragraphs(read(LIST_MARKER.sub("", text))) for text in texts]
                yield Items(items, int(texts[0].partition(".")[0]) if kind == "numbered" else None)

    def write_commands(self, commands: Iterable[str]) -> Code:
        """Return commands.  Only an engineer has the bundle under the name that pcmklog was given."""
        bundle = facts.quote_inputs(self.report) if self.reader == "engineer" else "<bundle>"
        return Code([own.replace("<bundle>", bundle, 1) if own.startswith("pcmklog ") else own for own in commands])
