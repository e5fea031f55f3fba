"""Recognise messages that people shortened, masked or retyped, by the words of their templates.

    Forcing db away from node2 after 3 failures                  the end is left out
    Operation 'reboot' targeting node2 by node1: OK              a detail in the middle
    db_monitor_60000 process (PID xxxx) timed out                a number is masked
    Node node2 Is Dead                                           capitals and punctuation differ

Every word of the line has to be in the template, in its order.  Nothing is made up: what was left out is no field, and
a line that may be messages of two kinds is none.  They are looked for in short texts only.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, cached_property
from typing import NamedTuple

from pcmklog.ingest.catalog import HOLE, Template
from pcmklog.ingest.scanner.headers import Head
from pcmklog.parsers import daemons

PIECE = r"[^\W\d_]+|\d+"
CUT = r"(?<!\S)[^\s<]*?(?:(?:\.{3}|\x1a)\S{0,4}|>)\s*$"  # half a word; `systemctl status` keeps the last letters
MAX_TOKENS = 48  # words and numbers
WORDS, LETTERS = 3, 16  # that no other message has by chance
PLAIN = 30  # letters that say what happened without the rest
FILLERS = frozenset({"a", "the", "to", "is", "was", "has", "been", "now"})
VERDICTS = r"not?|cannot|t|fail\w*|error|lost|dead|down|out|but|without|refus\w+|denied|un\w+|in(?:valid|correct)"
DETAILS = frozenset(
    {
        "at", "call", "client", "confirmed", "details", "device", "errno", "id", "limit", "max", "more", "origin",
        "pid", "reason", "rest", "threshold", "update", "value",
    }
)  # fmt: skip


class TemplateMatch(NamedTuple):
    """How a line matches a template: the words in both, and the words and placeholders that the line lacks."""

    same: tuple[str, ...] = ()
    words: tuple[str, ...] = ()
    holes: tuple[str, ...] = ()
    fields: tuple[tuple[str, str], ...] = ()

    @property
    def letters(self) -> int:
        """Of the words that both have."""
        return sum(map(len, self.same))

    @property
    def sure(self) -> bool:
        """Whether enough is there, and nothing is missing that the meaning depends on."""
        needed = set(self.holes) - DETAILS - ({"result"} if "failed" in self.same else set())
        if len(self.same) < WORDS or needed:
            return False
        if not (self.words or self.holes) or self.letters >= PLAIN:
            return True
        enough = self.letters >= max(LETTERS, sum(map(len, self.words)) * 2 // 3)
        return enough and not any(re.fullmatch(VERDICTS, word) for word in self.words)


class EditedMessageMatcher:
    """Matches messages that a person shortened, masked or retyped against the templates.

    The templates are indexed by their first word when the first line is looked up.
    """

    def __init__(self, templates: Iterable[Template]) -> None:
        self._templates = templates

    @cached_property
    def _by_word(self) -> dict[str, list[Template]]:
        first = re.compile(r"(?>(?:<[^>]*>|[^A-Za-z])*)([A-Za-z]*)")
        found = defaultdict(list)
        for template in self._templates:
            if not template.anywhere and (word := first.match(template.text)):
                found[word[1].lower()].append(template)
        return found

    def find(self, head: Head, texts: Iterable[str]) -> tuple[Template, str, dict[str, str]] | None:
        """Return the template that one of the texts was edited from, that text, and its remaining fields."""
        if head.level in ("info", "debug", "trace") or daemons.get_family(head.daemon) in ("", "system", "agents"):
            return None
        fits = [(reading, template, text) for text in texts for template, reading in self._match_templates(head, text)]
        most = max((reading.letters for reading, *_ in fits), default=0)
        fits = sorted((fit for fit in fits if fit[0].letters == most), key=lambda fit: _count_missing(fit[0]))
        fits = [fit for fit in fits if not _count_missing(fit[0])] or fits
        if len({template.kind for _, template, _ in fits}) != 1:
            return None
        return next(((template, text.rstrip(":"), dict(one.fields)) for one, template, text in fits if one.sure), None)

    def _match_templates(self, head: Head, text: str) -> Iterator[tuple[Template, TemplateMatch]]:
        tokens = [*re.finditer(PIECE, re.sub(CUT, "", text))]
        words = dict.fromkeys(token[0].lower() for token in tokens)
        for word in words if len(tokens) <= MAX_TOKENS else ():
            for template in filter(head.may_log, self._by_word.get(word, ())):
                steps = _split_template(template.text)
                if sum(name in words for name, _ in steps) >= WORDS and (reading := _Line(tokens, steps).read(0, 0)):
                    yield template, reading


def _count_missing(reading: TemplateMatch) -> int:
    return len(reading.words) + len(reading.holes)


@cache
def _split_template(template: str) -> list[tuple[str, str]]:
    """Return the words of a template, and its holes with their types."""
    found = re.finditer(f"{HOLE.pattern}|{PIECE}", template)
    return [(one[1], one[2] or "text") if one[1] else (one[0].lower(), "") for one in found]


class _Line:
    """The words of a line beside the steps of one template."""

    def __init__(self, tokens: Sequence[re.Match[str]], steps: Sequence[tuple[str, str]]) -> None:
        self.tokens = tokens
        self.steps = steps
        self.read = cache(self._align)

    def _align(self, at: int, step: int) -> TemplateMatch | None:
        """Return the best alignment of the line from one word on with the template from one step on."""
        rest = self.steps[step:]
        if at == len(self.tokens):
            return TemplateMatch(
                (), tuple(name for name, hole in rest if not hole), tuple(n for n, hole in rest if hole)
            )
        if not rest:
            return None
        ways = (
            *(self._align_hole(at, step) if rest[0][1] else self._align_word(at, step)),
            *self._skip_detail(at, step),
        )
        return max(ways, key=lambda one: (one.letters, -_count_missing(one)), default=None)

    def _align_word(self, at: int, step: int) -> Iterator[TemplateMatch]:
        word, wanted = self.tokens[at][0].lower(), self.steps[step][0]
        if word == wanted and (rest := self.read(at + 1, step + 1)):
            yield rest._replace(same=(word, *rest.same))
        if wanted in FILLERS and (rest := self.read(at, step + 1)):
            yield rest
        if word in FILLERS and (rest := self.read(at + 1, step)):
            yield rest

    def _skip_detail(self, at: int, step: int) -> Iterator[TemplateMatch]:
        """Skip a detail with the word that announces it: `for <client>`, `pid=<pid>`."""
        match self.steps[step : step + 2]:
            case [(word, ""), (name, hole)] if step and hole and name in DETAILS and not re.fullmatch(VERDICTS, word):
                if rest := self.read(at, step + 2):
                    yield rest._replace(words=(word, *rest.words), holes=(name, *rest.holes))

    def _align_hole(self, at: int, step: int) -> Iterator[TemplateMatch]:
        """Fill a hole with one word; only a reason or result takes more, since any text could hide a `not`."""
        name, hole = self.steps[step]
        text, begin = self.tokens[at].string, self.tokens[at].start()
        begin -= text[begin - 1 : begin] in ("-", "/") and not text[max(begin - 2, 0)].isalnum()
        if self.tokens[at][0] in FILLERS and (rest := self.read(at + 1, step)):
            yield rest
        for last in range(at, len(self.tokens)):
            end = self.tokens[last].end()
            value = text[begin:end]
            if len(value.split()) > 1 and name not in ("reason", "result", "at"):
                return
            rest = self.read(last + 1, step + 1)
            if rest is None or (hole != "int" and re.match(r"[.@-]?\w", text[end:])):
                continue
            if hole != "int" or value.removeprefix("-").isdecimal():
                closed = value + ")" * (value.count("(") - value.count(")"))
                yield rest._replace(fields=((name, closed), *rest.fields))
            elif not value.strip("xXyYnN"):
                yield rest._replace(holes=(name, *rest.holes))
