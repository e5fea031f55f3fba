"""Choose the templates to try where a literal was found, and hold the result of a match."""

import re
from collections import Counter
from collections.abc import Sequence
from itertools import chain

from pcmklog.ingest.catalog import Template
from pcmklog.ingest.scanner.rows import decode_message, format_fields

# A word behind the literal and one before it that the template needs, and whether no blank stands behind the latter.
_Try = tuple[bytes, bytes, bool, Template]


class TemplateMatch:
    """A text that a template matches from its literal on; its row is computed once, however often it recurs."""

    __slots__ = ("_told", "before", "match", "near", "template")

    def __init__(self, template: Template, match: re.Match[bytes], before: bytes = b"", *, near: bool = False) -> None:
        self.template = template
        self.match = match
        self.before = before  # a word that has to stand before the literal
        self.near = near  # with no blank between them
        self._told: tuple[str, str] | None = None

    @property
    def message_and_fields(self) -> tuple[str, str]:
        """The message, and its fields as JSON."""
        if self._told is None:
            match = self.match
            self._told = decode_message(match.string, match.start(), match.endpos), format_fields(self.template, match)
        return self._told


PlacedMatch = tuple[TemplateMatch, int]  # and where the literal begins in the block


class TemplatesByLiteral(dict[int, list[_Try]]):
    """The templates of each literal by its number, the most specific first, each with the words that it needs.

    Of each template those are taken that fewest of the others have.  Its expression is compiled when they were found.
    """

    def __init__(self, templates: Sequence[Template], groups: list[list[int]]) -> None:
        super().__init__()
        self._templates, self._groups = templates, groups
        self.less: dict[int, list[Template]] = {}  # by the id of a template that was tried: the less specific ones

    def __missing__(self, literal: int) -> list[_Try]:
        templates = [self._templates[place] for place in self._groups[literal]]
        self.less.update((one.id, templates[at:]) for at, one in enumerate(templates, 1))
        common = Counter(word for template in templates for word in {*chain(*template.words)})

        def rarest(words: list[bytes]) -> bytes:
            return min(words, key=lambda word: (common[word], -len(word)), default=b"")

        group = self[literal] = []
        for one in templates:
            before, behind = map(rarest, one.words)
            group.append((behind, before, bool(before) and one.is_near(before), one))
        return group

    def find_word_before(self, literal: int) -> bytes:
        """Return a word that all templates of a literal need before it; empty if there is none."""
        words = {before for _, before, _, _ in self[literal]}
        return words.pop() if len(words) == 1 else b""


def rank_match(place: PlacedMatch) -> tuple[int, bool]:
    """Return a sort key: the most specific last, and of equals one whose message begins with its literal."""
    template = place[0].template
    return template.rank, template.leads
