"""The header formats of log lines, one module each, and in `config` the parsers of configuration files.

A format is a module with

    NAME     how reports call it
    HEADER   a compiled expression over bytes that matches the header and ends where the message begins, with the
             groups `ts`, `host`, `prog`, `pid`, `sev`, `func` as far as the format has them
    STAMP    which clock face `ts` has: a name of `pcmklog.parsers.stamps`
    PROG     the program when the header does not name it (optional)
    ORDER    where several formats fit a line the lower number is tried first

Levels, functions and Corosync's `[SUBSYS]` in front of the message are the business of `lead.py`, for they are the
same behind every header.

A format whose records take several lines, or that hides the header behind something else, is a `Rewriter`.  What may
stand in the lines of any format (an escaped newline, a foreign month) is put right by modules with `tidy`.
"""

from __future__ import annotations

import importlib
import pkgutil
import re
from collections.abc import Callable, Iterable, Iterator
from functools import cache, partial
from itertools import chain
from types import ModuleType
from typing import NamedTuple, Protocol

from pcmklog.parsers.sampling import (
    HEAD,
    LOOKAHEAD_BYTES,
    beginning,
    find_cluster_record,
    is_hinted,
    sample_cluster_records,
)

Clean = Callable[[bytes], bytes]


class Layout(NamedTuple):
    """How a source is laid out: the name of its rewriter, empty for one line a record, and what was taken off."""

    name: str = ""
    told: tuple[str, ...] = ()


PLAIN = Layout()
TIME = re.compile(rb"\d(?::\d\d|\d{8}|\.\d{6}\])")  # of the day, since 1970, or since the machine was started


class Format(Protocol):
    """What a format module offers."""

    NAME: str
    HEADER: re.Pattern[bytes]
    STAMP: str
    ORDER: int


class Rewriter(Protocol):
    """Turns a format that has no header on each line into lines that another format knows.

    `rewrite` takes blocks of whole lines and yields their text with exactly as many newlines: each record stands on
    one of its lines (that of its message) under a header with all that is known, the others are empty.  So numbers of
    lines stay those of the file.  A record may straddle blocks; what is carried over is bounded.  With `BINARY` the
    blocks come as they are in the file, otherwise without colours.

    Optional: `told(head, when)` says in a sentence what was taken off or assumed, for the notes of the report; with
    `DATED` the keyword `when` of `rewrite` is when the file was written, in seconds since 1970, if that is known.
    With `SAMPLED` it is also asked for the lines around the first record of a cluster, and gets them as `sample`.
    """

    NAME: str
    ORDER: int
    BINARY: bool

    def wants(self, head: bytes) -> bool:
        """Whether the first lines of a source are of this format."""

    def rewrite(self, blocks: Iterator[bytes]) -> Iterator[bytes]:
        """The same lines with usual headers."""


class Tidier(Protocol):
    """Puts something right in the lines of any format.

    It is asked for blocks that have one of its MARKS, which the automaton of the scanner finds by the way; without
    marks it is asked for every block, and has to see by a glance that nothing is wrong.
    """

    NAME: str
    MARKS: tuple[bytes, ...]

    def tidy(self, block: bytes) -> bytes:
        """The lines put right; lines stay lines."""


@cache
def _modules() -> tuple[ModuleType, ...]:
    names = sorted(module.name for module in pkgutil.iter_modules(__path__) if not module.ispkg)
    return tuple(importlib.import_module(f"{__name__}.{name}") for name in names)


@cache
def formats() -> tuple[Format, ...]:
    """All header formats, in the order in which they are tried on a line."""
    found = (module for module in _modules() if hasattr(module, "HEADER"))
    return tuple(sorted(found, key=lambda module: (module.ORDER, module.NAME)))


@cache
def _untimed() -> tuple[re.Pattern[bytes], ...]:
    """The headers that have no time, at the beginning of any line."""
    headers = (form.HEADER.pattern for form in formats() if form.STAMP == "none")
    return tuple(re.compile(b"^(?:%s)" % header, re.MULTILINE) for header in headers)


def may_have_records(text: bytes) -> bool:
    r"""Whether it is worth a closer look for lines of a log: most of the files that collectors copy have no time.

    >>> may_have_records(b"Nov 22 07:00:00 erpdb2 sshd: x\n"), may_have_records(b"MemTotal: 16331208 kB\n")
    (True, False)
    """
    return TIME.search(text) is not None or is_hinted(text) or any(one.search(text) for one in _untimed())


@cache
def rewriters() -> tuple[Rewriter, ...]:
    """All rewriters, in the order in which they are asked."""
    found = (module for module in _modules() if hasattr(module, "rewrite"))
    return tuple(sorted(found, key=lambda module: (module.ORDER, module.NAME)))


@cache
def tidiers() -> tuple[Tidier, ...]:
    """All modules that put something right in any line."""
    return tuple(module for module in _modules() if hasattr(module, "tidy"))


def tidy(block: bytes, *, marked: bool = True) -> bytes:
    """The lines with everything put right that may stand in the way in any format; lines stay lines.

    `marked` is whether the block has any of the tidiers' marks.
    """
    for tidier in tidiers():
        if marked or not tidier.MARKS:
            block = tidier.tidy(block)
    return block


def marks() -> tuple[bytes, ...]:
    """What stands in blocks that have to be tidied."""
    return tuple(dict.fromkeys(mark for tidier in tidiers() for mark in tidier.MARKS))


def chosen(
    text: bytes, clean: Clean, when: float | None = None
) -> tuple[tuple[tuple[Rewriter, bytes], ...], tuple[str, ...]]:
    """The rewriters that the first lines of a source ask for, each with its sample, and what they say about it.

    Each gets what the one before made of the lines.  When one of them took something off, those before it are asked
    again: a quoted mail may hold an export.
    """
    head, sample = beginning(text), tidy(clean(_late_sample(text)))
    found: list[tuple[Rewriter, bytes]] = []
    told: list[str] = []
    waiting = list(rewriters())
    late = not text.startswith(head)
    text = tidy(clean(head))
    while True:
        for rewriter in waiting:
            if rewriter.wants(head if rewriter.BINARY else text):
                own = sample if late and getattr(rewriter, "SAMPLED", False) else b""
                break
            if sample and getattr(rewriter, "SAMPLED", False) and rewriter.wants(sample):
                own = sample
                break
        else:
            return tuple(found), tuple(told)
        found.append((rewriter, own))
        waiting.remove(rewriter)
        if said := getattr(rewriter, "told", _nothing)(own or text, when):
            told.append(said)
        rewrite = _rewriting(rewriter, when, own)
        head = text = tidy(b"".join(rewrite(iter([head if rewriter.BINARY else text]))))
        sample = sample and tidy(b"".join(rewrite(iter([sample]))))


def _late_sample(text: bytes) -> bytes:
    """Return the lines around the first record of a cluster, if it comes late and has no known header."""
    at = find_cluster_record(text)
    if at is None:
        return b""
    start = text.rfind(b"\n", 0, at) + 1
    if any(form.HEADER.match(text[start : at + 400]) for form in formats()):
        return b""
    return sample_cluster_records(text, at)


def _nothing(_head: bytes, _when: float | None) -> str:
    return ""


def _rewriting(rewriter: Rewriter, when: float | None, sample: bytes) -> Callable[[Iterator[bytes]], Iterator[bytes]]:
    """The way in which it rewrites; some need to know when the file was written."""
    rewrite: Callable[..., Iterator[bytes]] = rewriter.rewrite
    rewrite = partial(rewrite, sample=sample) if sample else rewrite
    return partial(rewrite, when=when) if getattr(rewriter, "DATED", False) else rewrite


def readable(blocks: Iterable[bytes], clean: Clean, when: float | None = None) -> Iterator[tuple[bytes, bytes, Layout]]:
    """Blocks as they are in the file, the text of their lines for the scanner, and how the file is laid out.

    `clean` takes colours off; `when` is when the file was written, in seconds since 1970.
    """
    blocks = iter(blocks)
    first = _look_ahead(blocks)
    rewriting, told = chosen(b"".join(first), clean, when) if first else ((), ())
    blocks = chain(first, blocks)
    if not rewriting:
        for raw in blocks:
            yield raw, clean(raw), PLAIN
        return
    binary = rewriting[0][0].BINARY
    pairs: Iterator[tuple[bytes, bytes]] = ((raw, raw if binary else tidy(clean(raw))) for raw in blocks)
    for rewriter, sample in rewriting:
        pairs = _rewritten(pairs, _rewriting(rewriter, when, sample))
    layout = Layout(rewriting[0][0].NAME, told)
    for raw, text in pairs:
        yield raw, clean(text), layout


def _look_ahead(blocks: Iterator[bytes]) -> list[bytes]:
    """Take the first blocks, until they hold a record of a cluster and some lines below it."""
    taken: list[bytes] = []
    size, record = 0, None
    for block in filter(None, blocks):
        taken.append(block)
        if record is None and (at := find_cluster_record(block)) is not None:
            record = size + at
        size += len(block)
        if size >= (LOOKAHEAD_BYTES if record is None else record + HEAD):
            break
    return taken


def _rewritten(
    pairs: Iterable[tuple[bytes, bytes]], rewrite: Callable[[Iterator[bytes]], Iterator[bytes]]
) -> Iterator[tuple[bytes, bytes]]:
    """Pairs of the file's lines and what the rewriter made of them; lines it left out come last, as empty ones."""
    waiting = b""

    def texts() -> Iterator[bytes]:
        nonlocal waiting
        for raw, text in pairs:
            waiting += raw
            yield text

    for text in rewrite(texts()):
        cut = _after_lines(waiting, text.count(b"\n"))
        raw, waiting = waiting[:cut], waiting[cut:]
        yield raw, tidy(text)
    if waiting:
        yield waiting, b"\n" * waiting.count(b"\n")


def _after_lines(text: bytes, lines: int) -> int:
    if text.count(b"\n") == lines:
        return len(text)
    cut = 0
    for _ in range(lines):
        cut = text.index(b"\n", cut) + 1
    return cut
