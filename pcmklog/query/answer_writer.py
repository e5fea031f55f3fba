"""Write the answers of `why` and `check` with the blocks of a document, although they have no report."""

from collections.abc import Iterable, Mapping, Sequence
from typing import cast

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.blocks.model import (
    Block,
    Document,
    Items,
    Piece,
    Text,
    end_sentence,
    join_texts,
    plain,
)
from pcmklog.report.blocks.writer import Reader, Writer
from pcmklog.report.data.postmortem.types import ShortPath
from pcmklog.report.data.types import Report
from pcmklog.report.text.document import render_document
from pcmklog.report.wording import flatten_text
from pcmklog.words import capitalize_clause

KIND_FIRST = compile_lazily(r"(?:(?:location |ordering |colocation )?constraint|group|resources) ")
"""The nouns with which a reason for a placement can begin, and which are not names."""


def render_blocks(blocks: Sequence[Block], width: int, *, colour: bool = False) -> str:
    """Return blocks without a title for a terminal."""
    # An empty list ends the header of a document, in which paragraphs have no empty line between them.
    return render_document(Document([], [Items([]), *blocks]), width, colour=colour).lstrip("\n")


class AnswerWriter(Writer):
    """A writer that highlights the given names of nodes and resources."""

    def __init__(
        self, names: Iterable[str | None], short_paths: Iterable[ShortPath] = (), reader: Reader = "customer"
    ) -> None:
        outline = {"postmortem": {"short_paths": short_paths}, "nodes": [{"name": name} for name in names]}
        super().__init__(cast("Report", outline), reader)

    def write_sentence(self, clause: str) -> Text:
        """Return a clause as a sentence.  A name at its beginning keeps its spelling."""
        flat = flatten_text(clause)
        marked = self.mark(flat)
        is_name_first = bool(marked) and marked[0].kind == "name"
        if is_name_first or not flat:
            return end_sentence(marked)
        sentence = flat[0].upper() + flat[1:] if KIND_FIRST.match(flat) else capitalize_clause(flat)
        return end_sentence(self.mark(sentence))

    def number_steps(self, steps: Iterable[str], first_number: int = 1) -> list[Block]:
        """Return steps as a numbered list; nothing if there are none."""
        items = [blocks for step in dict.fromkeys(steps) if (blocks := self.write_step(step))]
        return [Items(items, first_number)] if items else []


def format_iso_time(iso: str | None) -> str:
    """Return the date and time of an ISO 8601 timestamp, without its fraction and zone."""
    return iso[: len("2026-01-01T00:00:00")].replace("T", " ") if iso else "an unknown time"


def describe_origin(time: str | None, origin: Mapping[str, str | None]) -> Text:
    """Return the sentence on when a setting was made, by whom, on which node and with which command."""
    parts = (("by", origin["user"]), ("on", origin["node"]), ("with", origin["command"] or origin.get("tool")))
    phrases = ([Piece(f"{word} "), Piece(flatten_text(value), "name")] for word, value in parts if value)
    return end_sentence(join_texts(plain(f"This was set at {format_iso_time(time)}"), *phrases))
