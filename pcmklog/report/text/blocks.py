"""Blocks of terminal lines, and the choice of those that have room on a screen."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.report import wording

ALWAYS, ESSENTIAL, FIRST, SECOND, THIRD, FOURTH, LAST = range(7)
"""The ranks of blocks: the order in which they get room."""

CODE = "code"  # the style that keeps tabs
STYLES = {
    "critical": "1;31", "error": "31", "warning": "33", "info": "36",
    "faulty": "1;31", "warned": "1;33", "healthy": "1;32", "head": "1", "quiet": "2",
}  # fmt: skip
"""Style -> parameters of the ANSI sequence (SGR)."""


class StyledText(NamedTuple):
    """A part of a terminal line and its style."""

    text: str
    style: str = ""


Line = tuple[StyledText, ...]


@dataclass(frozen=True, eq=False)
class LineBlock:
    """Lines that are printed together or not at all, and only with the block that they continue.

    A block that has a `leader` comes whenever that does, and the leader only if there is room for both.
    """

    rank: int
    lines: Sequence[Line]
    continues: LineBlock | None = None
    leader: LineBlock | None = None
    steps: int = 0  # how many it has
    is_request: bool = False  # for what is still needed
    is_firm: bool = False  # it does not give way to an inserted block
    is_inserted: bool = False  # it is always shown, and takes room only from what is of little weight
    is_extra: bool = False  # it is always shown, and takes no room from others


def choose_blocks(blocks: Sequence[LineBlock], room: int, *, steps_first: bool = False) -> list[LineBlock]:
    """Return the blocks that have room, in their order; `steps_first` applies within each rank."""
    chosen: set[LineBlock] = set()
    followers = group_rows(blocks, "leader")
    for block in sorted(
        followers[None],
        key=lambda block: (_effective_rank(block), steps_first and not (block.steps or block.is_request)),
    ):
        size = sum(len(one.lines) for one in (block, *followers[block]))
        if block.is_inserted or block.is_extra:
            chosen.add(block)
        elif block.rank == ALWAYS or (size <= room and (block.continues is None or block.continues in chosen)):
            room -= size
            chosen.update((block, *followers[block]))
    kept = [block for block in blocks if block in chosen]
    inserted = sum(len(block.lines) for block in kept if block.is_inserted)
    return _free_lines(kept, inserted - room) if inserted else kept


def _free_lines(blocks: Sequence[LineBlock], needed: int) -> list[LineBlock]:
    """Return the blocks without the least important ones; firm ones, steps, requests and what leads to them stay."""
    kept = [*blocks]
    for block in reversed(sorted(blocks, key=_effective_rank)):  # noqa: C413 - of one rank, the last goes first
        if needed <= 0 or _effective_rank(block) < THIRD:
            break
        is_needed = block.is_firm or block.steps or block.is_request or block.leader
        if not is_needed and all(block not in (other.continues, other.leader) for other in kept):
            kept.remove(block)
            needed -= len(block.lines)
    return kept


def _effective_rank(block: LineBlock) -> int:
    return max(block.rank, _effective_rank(block.continues)) if block.continues else block.rank


def chain_blocks(rank: int, paragraphs: Iterable[Sequence[Line]], heading: Sequence[Line] = ()) -> Iterator[LineBlock]:
    """Yield a block for each paragraph, the first with the heading; none is shown without those before it."""
    before = None
    for lines in paragraphs:
        yield (before := LineBlock(rank, [*(() if before else heading), *lines], before))


def write_heading(text: str) -> list[Line]:
    """Return a heading below an empty line."""
    return [(), (StyledText(text, "head"),)]


def paint_line(line: Line, *, colour: bool) -> str:
    """Return a line without control characters; with `colour`, in its styles."""
    texts = (
        re.sub(r"\n" if piece.style == CODE else r"[\n\t]", " ", wording.escape_controls(piece.text)) for piece in line
    )
    return "".join(
        f"\x1b[{STYLES[piece.style]}m{text}\x1b[0m" if colour and text and piece.style in STYLES else text
        for piece, text in zip(line, texts, strict=True)
    )
