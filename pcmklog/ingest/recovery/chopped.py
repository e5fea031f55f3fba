"""Complete messages that were cut at the width of a window, from the catalogue.

Of `... component and will NOT prov` the rest is known.  Of `... token timed out (4950ms), waiting 59` the number is
not, and the shorter wording of the same message is taken, if it has one.  A reason at the end may be missing.  Where
several messages begin so the text stays; it is left out where they differ by the value that was cut: `... operation for
vip on alpha: o`.
"""

import re
from collections import defaultdict
from functools import cache, cached_property, lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import HOLE, Catalog, Template
from pcmklog.ingest.scanner.headers import NO_TIMESTAMP, UNNAMED, HeadParser
from pcmklog.parsers import daemons
from pcmklog.parsers.pasted.chopped import CUT

RESTORED_NOTE = (
    "Messages that were copied without their end, over two lines or with a remark behind them were restored."
)
MAX_RESTORED_BYTES = 8192  # bytes of what somebody may have copied by hand
MAX_FOREIGN_LINES = 500  # cut lines of a block up to which those of unknown programs are completed, at 1 ms each
KNOWN = 8  # letters at the beginning by which templates are found
MIN_LETTERS = 12  # letters that have to be there
SURE = 5  # letters behind a hole by which its end is told
MAY_LACK = compile_lazily(r"<(?:reason|rest|details|description|id)>|<result>(?=')")  # a message is sure without them
NAMES = compile_lazily(r"<(?:node|target|rsc|by)\b")  # half a name would be another node or resource
CHANGES = compile_lazily(r"<(?:joined|left)>")  # without them the message says that nothing changed
CLOSING = b" \t\r\n`"  # what stands behind the last line of a log in a letter
# What people write behind a line to point at it: `<-- here`, `<<<<`, `  # why?`, an arrow or a star.
POINTERS = (b"<--", b"<==", b"<<", b"  #", b"  //", b"\xe2\x86\x90", b"\xe2\x98\x85")
REMARK = rb"(?<=\S)(?:[ \t]++(?:<--|<==|<<)|[ \t]{2,}+(?:#|//)[ \x80-\xff]|[ \t]*+\xe2(?:\x86\x90|\x98\x85)).*"
FEW = 12  # lines in which no width shows at which they were wrapped
ANYTHING = {None: ".+?", "int": r"-?\d+", "word": r"[^ \t]+?"}


class PrefixMatch(NamedTuple):
    """A template whose beginning matches a truncated message, with the letters matched and the rest if known."""

    letters: int
    template: Template
    rest: str | None
    value: str = ""  # what is there of the hole in which the text ends
    name: bool = False  # whether that is the beginning of a name


class MessageCompleter:
    """Completes truncated log messages from the templates, which it indexes by their first letters."""

    def __init__(self, catalog: Catalog, heads: HeadParser) -> None:
        self.catalog = catalog
        self.heads = heads
        self.templates = _group_by_beginning(catalog)

    def complete_cut_lines(self, block: bytes) -> bytes:
        """Complete the lines that are marked as cut."""
        lines, are_few = block.split(b"\n"), block.count(CUT) <= MAX_FOREIGN_LINES
        for number, line in enumerate(lines):
            if line.endswith(CUT):
                parts = self.heads.split_line(line, 0, len(line))
                text = line[parts.inner :].removesuffix(CUT).decode("utf-8", "surrogateescape")
                if are_few or self._has_messages(self.heads.get_head(line, parts, (0, 0), NO_TIMESTAMP)[0].daemon):
                    text = self.complete_message(text)
                lines[number] = line[: parts.inner] + text.encode("utf-8", "surrogateescape")
        return b"\n".join(lines)

    def _has_messages(self, program: str) -> bool:
        """Return whether the catalogue knows a program; so it does any resource agent, `apache(web)`."""
        return not program or program.endswith(")") or bool(daemons.get_family(program)) or program in self._emitters

    @cached_property
    def _emitters(self) -> set[str]:
        return {UNNAMED}.union(*(template.emitter for template in self.catalog.templates))

    def restore_messages(self, block: bytes) -> bytes:
        """Restore the messages of a short text as they were logged; the last may lack its end."""
        lines = block.split(b"\n")
        if any(mark in block for mark in POINTERS):
            lines = [*map(self.strip_remark, lines)]
        if len(lines) <= FEW:
            for number in range(len(lines) - 1):
                if joined := self.join_lines(*lines[number : number + 2]):
                    lines[number : number + 2] = joined, b""
        return self.complete_last_line(b"\n".join(lines))

    def _is_known(self, line: bytes) -> bool:
        """Return whether it is a log line with a message of the catalogue."""
        parts = self.heads.split_line(line, 0, len(line))
        texts = (line[begin:].decode("utf-8", "replace") for begin in {parts.inner, parts.outer})
        return parts.header is not None and any(map(self.catalog.find, texts))

    def strip_remark(self, line: bytes) -> bytes:
        """Remove what somebody wrote behind a known message."""
        bare = re.sub(REMARK, b"", line)
        return bare if bare != line and self._is_known(bare) else line

    def join_lines(self, above: bytes, below: bytes) -> bytes | None:
        """Join two lines, if only together they are a known message."""
        if not above.strip() or not below.strip(CLOSING) or self.heads.split_line(below, 0, len(below)).header:
            return None
        joined = above.rstrip() + b" " + below.strip()
        return joined if self._is_known(joined) and not self._is_known(above) else None

    def complete_last_line(self, block: bytes) -> bytes:
        """Complete the last message of a text, if it was copied without its end."""
        end = len(block.rstrip(CLOSING))
        begin = block.rfind(b"\n", 0, end) + 1
        parts = self.heads.split_line(block, begin, end)
        text = block[parts.inner : end].decode("utf-8", "surrogateescape")
        whole = text if parts.header is None else self.complete_message(text)
        if whole == text or self.catalog.find(text):
            return block
        return block[: parts.inner] + whole.encode("utf-8", "surrogateescape") + block[end:] if whole else block

    @lru_cache(10_000)  # noqa: B019 - lives as long as the analysis
    def complete_message(self, text: str) -> str:
        """Complete a message; keep it if several begin so, and drop it if they differ by a cut value."""
        if len(text) < MIN_LETTERS:
            return text
        near = [template for length in range(KNOWN + 1) for template in self.templates.get(text[:length], ())]
        begun = [found for template in near if (found := _match_beginning(template, text))]
        most = max((found.letters for found in begun), default=0)
        if most < MIN_LETTERS:
            return text
        close = [
            found
            for found in begun
            if found.letters * 3 >= most * 2 and not (found.value and found.letters <= most - SURE)
        ]
        rests = [found.rest for found in close if found.rest is not None]
        kinds = {found.template.kind for found in close}
        if any(found.name or (not found.value and CHANGES.search(found.template.text)) for found in close):
            return ""
        if len(kinds) != 1:
            return "" if any(found.value and found.template.text.endswith(">") for found in close) else text
        if rests:
            return text + min(rests, key=len)  # of several wordings any tells the same
        wordings = (template.text for template in near if template.kind in kinds and not HOLE.search(template.text))
        return max(filter(text.startswith, wordings), key=len, default=text)


@lru_cache(2)
def _group_by_beginning(catalog: Catalog) -> dict[str, list[Template]]:
    """Return the templates that begin a message, by their first letters."""
    groups = defaultdict(list)
    for template in catalog.templates:
        if not template.anywhere:
            first = template.text[:KNOWN]
            groups[HOLE.split(template.text, 1)[0][:KNOWN] if "<" in first else first].append(template)
    return dict(groups)


def _match_beginning(template: Template, text: str) -> PrefixMatch | None:
    """Return how far a text is the beginning of a message; the holes before its end must be complete."""
    first = _get_first_word(template.text)
    if first not in text and not _ends_inside(text, first):
        return None
    words, before, tails = _split_template(template.text)
    letters = 0
    best = None
    for number, word in enumerate(words):
        for known in range(min(len(word), len(text)), 0 if number else KNOWN - 1, -1):
            if text.endswith(word[:known]) and _compile(before[number]).fullmatch(text, 0, len(text) - known):
                sure = known >= SURE or not number
                best = PrefixMatch(
                    letters + known, template, _fill_optional_holes(tails[number][known:]) if sure else None
                )
                break
        if word not in text:  # nor does anything behind it fit, and most expressions need not be compiled
            break
        letters += len(word)
        if not letters or number == len(words) - 1 or (best is not None and best.letters >= letters):
            continue
        if _compile(before[number + 1]).fullmatch(text):
            value = text[text.rfind(word) + len(word) :]
            tail = tails[number][len(word) :]
            best = PrefixMatch(letters, template, _fill_optional_holes(tail), value, bool(NAMES.match(tail)))
    return best


@cache
def _get_first_word(template: str) -> str:
    return next(filter(None, HOLE.split(template)[::3]), "")


def _ends_inside(text: str, word: str) -> bool:
    """Return whether a text ends with the beginning of a word."""
    at = word.find(text[-1])
    while at >= 0 and not text.endswith(word[: at + 1]):
        at = word.find(text[-1], at + 1)
    return at >= 0


def _fill_optional_holes(tail: str) -> str | None:
    """Mark the optional holes in the rest of a message; return None if a required value is missing."""
    rest = MAY_LACK.sub("(...)", tail)
    return None if HOLE.search(rest) else rest


@cache
def _split_template(template: str) -> tuple[list[str], list[str], list[str]]:
    """Return the words between a template's holes, an expression for all before each, and the rest from each."""
    parts = HOLE.split(template)
    steps, tails = [""], [template]
    for word, kind, hole in zip(parts[::3], parts[2::3], HOLE.finditer(template), strict=False):
        steps.append(steps[-1] + re.escape(word) + ANYTHING[kind])
        tails.append(template[hole.end() :])
    return parts[::3], steps, tails


_compile = cache(re.compile)
