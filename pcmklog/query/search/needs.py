"""Describe what the raw text of a line must contain for the line to match a pattern as it is shown.

Masking inserts the mark of a hidden value, and redaction inserts pseudonyms.  Every other part of a match must be in
the raw text.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.privacy.standins import NAMED, StandIns
from pcmklog.query.search.patterns import BLANK, Alternatives, Run, make_literal, parse_pattern
from pcmklog.report.privacy.secrets.known_values import fold_case
from pcmklog.report.privacy.secrets.patterns import HIDDEN

if TYPE_CHECKING:
    import numpy as np

MIN_WEIGHT = 3  # a single character is in most lines
WORD = compile_lazily(r"([a-z]+|[^\x00-\x7f]+)\d*")
NETWORK = compile_lazily(r"(?<![\d.])\d+\.\d+\.\d+(?=\.)")
NUMBER = compile_lazily(r"(?<!\w)(?!2001)\d{4,7}(?!\w)")
"""A pid or a port: a shorter number may be part of an address, as 2001 is, and a longer one a replaced node id."""
HEXADECIMAL = compile_lazily(r"[a-f]+")
INSERTED = " ".join((HIDDEN, *(NAMED[kind] for kind in ("host", "mail", "serial"))))
"""With the pseudonyms that are assigned only when their line is shown, so that no map has all of them."""


class Need(NamedTuple):
    """Hyperscan expressions of which the raw text of a wanted line matches at least one, ignoring case.

    `weight` estimates how rare such lines are.  If the need `is_in_header`, a line without a header is judged by the
    nearest header above it.  The other fields list exceptions by the id of their source: lines that may be wanted
    without a match, sources in which any line may be wanted, and sources in which no line is wanted.
    """

    expressions: tuple[str, ...]
    weight: int
    is_in_header: bool = False
    exempt_lines: Mapping[int, np.ndarray] = MappingProxyType({})
    exempt_sources: frozenset[int] = frozenset()
    excluded_sources: frozenset[int] = frozenset()


def list_needs(patterns: Iterable[str], pseudonyms: StandIns | None = None) -> list[Need]:
    r"""Return the needs of a line that matches all of these RE2 patterns once it is masked and has its `pseudonyms`.

    >>> [need.expressions for need in list_needs([r"(stop|start) \S+ rc=\d"])]
    [('stop', 'start'), ('\\x20rc\\x3d[0-9]',)]
    >>> list_needs(["hidden"])
    []
    """
    needs = (need for pattern in patterns for need in _list_group_needs(parse_pattern(pattern), pseudonyms))
    return [need for need in needs if need.weight >= MIN_WEIGHT]


def find_common_need(patterns: Iterable[str]) -> Need | None:
    """Return the need of a line that matches any of these RE2 patterns, or None if such a line may contain anything."""
    return _unite_branches([list_needs([pattern]) for pattern in patterns])


def _list_group_needs(group: Alternatives, pseudonyms: StandIns | None) -> list[Need]:
    branches = [[need for part in parts for need in _list_part_needs(part, pseudonyms)] for parts in group.branches]
    if len(branches) == 1:
        return branches[0]
    united = _unite_branches(branches)
    return [united] if united else []


def _unite_branches(branches: Sequence[Sequence[Need]]) -> Need | None:
    if not (branches and all(branches)):
        return None
    best = [max(needs, key=lambda need: need.weight) for needs in branches]
    expressions = dict.fromkeys(expression for need in best for expression in need.expressions)
    return Need(tuple(expressions), min(need.weight for need in best))


def _list_part_needs(part: Run | Alternatives, pseudonyms: StandIns | None) -> list[Need]:
    if isinstance(part, Alternatives):
        return _list_group_needs(part, pseudonyms)
    if pseudonyms:
        literals = fold_case("".join(atom.literal or " " for atom in part))
        return [_require_any(spellings) for spellings in _list_spellings(literals, pseudonyms)]
    expression = "".join(atom.expression for atom in part)
    if re.search(expression.encode(), HIDDEN.encode(), re.IGNORECASE):
        return []
    return [Need((expression,), sum(atom.weight for atom in part))]


def _require_any(spellings: set[str]) -> Need:
    phrases = [[[*map(make_literal, word)] for word in spelling.split()] for spelling in sorted(spellings)]
    expressions = (f"{BLANK}+".join("".join(atom.expression for atom in word) for word in words) for words in phrases)
    return Need(tuple(expressions), min(sum(atom.weight for word in words for atom in word) for words in phrases))


def _list_spellings(wanted: str, pseudonyms: StandIns) -> Iterator[set[str]]:
    """Yield for each word, number and network what the raw text can have in its place."""
    pairs = [(fold_case(old), fold_case(new)) for kind in NAMED for old, new in pseudonyms.known[kind].items()]
    assigned = {new for _, new in pairs}
    words = (one for one in WORD.finditer(wanted) if one[1] not in INSERTED and not HEXADECIMAL.fullmatch(one[1]))
    for word in (*(one[0] if one[0] in assigned else one[1] for one in words), *NUMBER.findall(wanted)):
        yield {word, *(old for old, new in pairs if word in new)}
    for network in NETWORK.findall(wanted):
        if true := {old for old, new in pseudonyms.known["network"].items() if new == network}:
            yield {network, *true}
