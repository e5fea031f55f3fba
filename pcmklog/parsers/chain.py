"""Run the transforms on a file: extract its records, detect its layout, unwrap and clean its blocks."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import chain
from typing import IO, NamedTuple

from pcmklog.common import automata
from pcmklog.parsers.headers import formats
from pcmklog.parsers.registry import list_transforms
from pcmklog.parsers.sampling import (
    HEAD,
    LOOKAHEAD_BYTES,
    find_cluster_record,
    sample_beginning,
    sample_cluster_records,
)
from pcmklog.parsers.transform import Context, Stage, Transform

MAX_DOCUMENT_BYTES = 128 << 20
DOCUMENT_CUT = f"Only its first {MAX_DOCUMENT_BYTES >> 20} MiB were divided into records, the limit for one document."
MAX_CHUNK_BYTES = 32 << 20  # the store unpacks at most twice as much
LARGE_BLOCK_BYTES = 1 << 14
HEADER_BYTES = 400  # behind the name of a daemon, enough to match the header around it
Clean = Callable[[bytes], bytes]
"""Removes terminal escapes from a block."""


class ExtractedText(NamedTuple):
    """The text extracted from a document, with a note on what was done and one for each limit reached."""

    text: bytes
    note: str
    limits: Sequence[str]


class Step(NamedTuple):
    """A transform chosen for a file, with the sample it was detected in if that is not the first lines."""

    transform: Transform
    sample: bytes = b""


class Layout(NamedTuple):
    """The transforms that unwrap a file into plain log lines, with their notes; an ordinary log has none."""

    steps: tuple[Step, ...] = ()
    notes: tuple[str, ...] = ()

    @property
    def names(self) -> list[str]:
        return [step.transform.name for step in self.steps]


def extract_records(head: bytes, rest: IO[bytes], *, may_be_copy: bool = True) -> ExtractedText | None:
    """Extract the log records of a document, one a line; None if no transform applies.

    In that case nothing is read from `rest`.
    """
    transform = next((one for one in _list_possible(Stage.EXTRACT, may_be_copy=may_be_copy) if one.detect(head)), None)
    if transform is None:
        return None
    data, context = head + rest.read(MAX_DOCUMENT_BYTES - len(head)), Context()
    text = transform.apply_to(data, context)
    note = "" if text == data or context.limits else transform.describe(head, context)
    if more := rest.read(1):
        context.limits.append(DOCUMENT_CUT)
    return ExtractedText(text + more, note, context.limits)


def _list_possible(stage: Stage, *, may_be_copy: bool) -> list[Transform]:
    return [one for one in list_transforms(stage) if may_be_copy or not one.is_for_copies]


def clean_block(block: bytes, *, marked: bool = True) -> bytes:
    """Apply the cleaning transforms; `marked` is whether the block may have any of their marks."""
    blocks, context = iter([block]), Context()
    for transform in list_transforms(Stage.CLEAN):
        if marked or not transform.marks:
            blocks = transform.apply(blocks, context)
    return next(blocks)


def clean_if_marked(block: bytes) -> bytes:
    """Clean a block; a large one only by the transforms of which it has a mark, which is five times as quick."""
    if len(block) < LARGE_BLOCK_BYTES:
        return clean_block(block)
    context, found = Context(), _find_cleaning_marks(block)
    for transform in list_transforms(Stage.CLEAN):
        is_due = not transform.marks or not found.isdisjoint(transform.marks)
        if is_due and (cleaned := transform.apply_to(block, context)) != block:
            block, found = cleaned, _find_cleaning_marks(cleaned)
    return block


def _find_cleaning_marks(block: bytes) -> set[bytes]:
    marks = list_cleaning_marks()
    return {marks[number] for number, _, _ in _build_mark_finder().find_all(block)}


@cache
def _build_mark_finder() -> automata.BytesFinder:
    return automata.BytesFinder(list_cleaning_marks())


def list_cleaning_marks() -> tuple[bytes, ...]:
    """Return the strings that show that a block needs cleaning."""
    return tuple(dict.fromkeys(mark for transform in list_transforms(Stage.CLEAN) for mark in transform.marks))


def detect_layout(text: bytes, clean: Clean) -> Layout:
    """Choose the unwrapping steps by the beginning of a file."""
    return _choose_steps(text, find_cluster_record(text), clean, None)


def read_layout(
    blocks: Iterator[bytes], clean: Clean, when: float | None = None, *, may_be_copy: bool = True
) -> tuple[Layout, list[bytes]]:
    """Return the layout of a file, and the blocks that were read for it: up to some lines below a cluster's record."""
    taken: list[bytes] = []
    size, record = 0, None
    for block in filter(None, blocks):
        taken.append(block)
        if record is None and (at := find_cluster_record(block)) is not None:
            record = size + at
        size += len(block)
        if size >= (LOOKAHEAD_BYTES if record is None else record + HEAD):
            break
    return _choose_steps(b"".join(taken), record, clean, when, may_be_copy=may_be_copy), taken


def _choose_steps(
    text: bytes, record: int | None, clean: Clean, when: float | None, *, may_be_copy: bool = True
) -> Layout:
    """Return the layout of a text whose first record of a cluster stands at the offset `record`.

    Each transform sees what the one before made of the lines. After each step all others are asked again: a quoted mail
    may hold an export.
    """
    raw = sample_beginning(text)
    head_is_late = not text.startswith(raw)
    head, sample = clean_if_marked(clean(raw)), clean_if_marked(clean(_take_late_sample(text, record)))
    steps, notes = [], []
    waiting = _list_possible(Stage.UNWRAP, may_be_copy=may_be_copy)
    while step := next(
        filter(None, (_detect_step(one, raw, head, sample, late=head_is_late) for one in waiting)), None
    ):
        transform, context = step.transform, Context(when, step.sample)
        steps.append(step)
        waiting.remove(transform)
        notes.append(transform.describe(step.sample or head, context))
        raw = head = clean_block(transform.apply_to(raw if transform.binary else head, context))
        sample = sample and clean_block(transform.apply_to(sample, context))
    return Layout(tuple(steps), tuple(filter(None, notes)))


def _detect_step(transform: Transform, raw: bytes, head: bytes, sample: bytes, *, late: bool) -> Step | None:
    """Ask a transform about the head, then about the sample; a `late` head is not what the first block shows."""
    sample = sample if transform.sampled else b""
    if transform.detect(raw if transform.binary else head):
        return Step(transform, sample if late else b"")
    return Step(transform, sample) if sample and transform.detect(sample) else None


def _take_late_sample(text: bytes, at: int | None) -> bytes:
    """Return the lines around the first record of a cluster, if it comes late and has no known header."""
    if at is None:
        return b""
    line = text[text.rfind(b"\n", 0, at) + 1 : at + HEADER_BYTES]
    return b"" if any(form.HEADER.match(line) for form in formats()) else sample_cluster_records(text, at)


def apply_layout(
    layout: Layout, blocks: Iterable[bytes], clean: Clean, context: Context
) -> Iterator[tuple[bytes, bytes]]:
    """Yield blocks as they are in the file, each with its unwrapped text, which has as many lines."""
    if not layout.steps:
        return ((raw, clean(raw)) for raw in blocks)
    binary = layout.steps[0].transform.binary
    pairs: Iterator[tuple[bytes, bytes]] = ((raw, raw if binary else clean_if_marked(clean(raw))) for raw in blocks)
    for transform, sample in layout.steps:
        pairs = _apply_step(pairs, transform, replace(context, sample=sample))
    return ((raw, clean(text)) for raw, text in pairs)


def unwrap_blocks(blocks: Iterable[bytes], clean: Clean) -> Iterator[tuple[bytes, bytes]]:
    """Detect what wraps the log lines in blocks of text, and remove it."""
    blocks = iter(blocks)
    layout, first = read_layout(blocks, clean)
    return apply_layout(layout if first else Layout(), chain(first, blocks), clean, Context())


def _apply_step(
    pairs: Iterable[tuple[bytes, bytes]], transform: Transform, context: Context
) -> Iterator[tuple[bytes, bytes]]:
    """Transform the texts and keep them paired with the file's lines; lines that it left out come last, empty."""
    waiting = bytearray()

    def take_texts() -> Iterator[bytes]:
        for raw, text in pairs:
            waiting.extend(raw)
            yield text

    for text in transform.apply(take_texts(), context):
        cut = _find_end_of_lines(waiting, text.count(b"\n"))
        raw = bytes(memoryview(waiting)[:cut])
        del waiting[:cut]
        yield from _split_long_pair(raw, clean_if_marked(text))
    if waiting:
        yield bytes(waiting), b"\n" * waiting.count(b"\n")


def _split_long_pair(raw: bytes, text: bytes) -> Iterator[tuple[bytes, bytes]]:
    """Divide a converted document that is too long to be stored as one chunk."""
    while 0 < (cut := raw.find(b"\n", MAX_CHUNK_BYTES) + 1) < len(raw):
        end = _find_end_of_lines(text, raw.count(b"\n", 0, cut))
        yield raw[:cut], text[:end]
        raw, text = raw[cut:], text[end:]
    yield raw, text


def _find_end_of_lines(text: bytes | bytearray, lines: int) -> int:
    if text.count(b"\n") == lines:
        return len(text)
    cut = 0
    while (inside := text.count(b"\n", cut, cut + HEAD)) < lines and cut < len(text):
        cut, lines = cut + HEAD, lines - inside
    for _ in range(lines):
        cut = text.index(b"\n", cut) + 1
    return cut
