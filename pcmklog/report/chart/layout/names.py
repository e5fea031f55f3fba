"""Shorten the names in a picture so that they remain distinguishable from each other."""

from collections import Counter
from collections.abc import Callable, Iterable

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.blocks.model import Piece, Text
from pcmklog.report.chart.layout.measure import ELLIPSIS, MAX_CHARACTERS, Font, is_code, measure_text, shorten_text
from pcmklog.words import count_common_start

MIN_LENGTH = 8  # of a name within a longer text; below that, the end of the text is cut instead
WORD = compile_lazily(r"[^\W_]+")
WORD_WEIGHT = 0.25  # how much nearer a character counts if its word has a difference


class NameShortener:
    """Knows the nodes of a picture, and the other names with which a shortened name could be confused."""

    def __init__(self, nodes: Iterable[str] = (), others: Iterable[str] = ()) -> None:
        self._hosts = _drop_domains(set(nodes))
        self._names = {self._hosts.get(name, name) for name in (*self._hosts, *others)}

    def drop_domains(self, text: Text) -> Text:
        """Return a text in which the nodes have no domain, unless it distinguishes them."""
        return tuple(Piece(self._hosts.get(one.text, one.text), one.kind) if is_code(one) else one for one in text)

    def shorten_name(self, name: str, fits: Callable[[str], bool]) -> str:
        """Return the longest form of a name that fits, or "".  It keeps the places at which similar names differ."""
        if fits(name):
            return name
        name = self._hosts.get(name, name)
        ranked = _rank_characters(name, self._names)[:MAX_CHARACTERS]
        forms = (_keep_characters(name, ranked[:count]) for count in range(len(ranked), 0, -1))
        return next(filter(fits, forms), "")

    def shorten_text(self, text: Text, font: Font, room: float) -> Text:
        """Return a text that fits.  The domains are omitted first, and then parts of the longest name."""
        if measure_text(text, font) <= room:
            return text
        text = self.drop_domains(text)
        places = [place for place, piece in enumerate(text) if is_code(piece)]
        if not places or measure_text(text, font) <= room:
            return shorten_text(text, font, room)
        place = max(places, key=lambda place: len(text[place].text))

        def replace_name(name: str) -> Text:
            return [*text[:place], Piece(name, text[place].kind), *text[place + 1 :]]

        name = self.shorten_name(text[place].text, lambda name: measure_text(replace_name(name), font) <= room)
        is_legible = len(name) >= (MIN_LENGTH if len(text) > 1 else 1)
        return replace_name(name) if is_legible else shorten_text(text, font, room)


def _drop_domains(nodes: set[str]) -> dict[str, str]:
    """Return for each node the fewest leading parts of its name that no other node has.  An address stays whole."""
    parts = {node: node.split(".") for node in nodes}
    prefixes = {node: [".".join(own[:end]) for end in range(1, len(own) + 1)] for node, own in parts.items()}
    uses = Counter(prefix for own in prefixes.values() for prefix in own)
    return {
        node: node if parts[node][-1].isdecimal() else next((prefix for prefix in own if uses[prefix] == 1), node)
        for node, own in prefixes.items()
    }


def _rank_characters(name: str, others: Iterable[str]) -> list[int]:
    """Return the positions in a name by importance: where other names depart from it, and then what is nearby."""
    last = len(name) - 1
    shared = (count_common_start([name, other]) for other in others if other != name)
    differences = {min(length, last) for length in shared if length}
    words = [range(*word.span()) for word in WORD.finditer(name)]
    word_of = {place: word for word in words for place in word}

    def measure_distance(place: int) -> float:
        near = (abs(place - at) * (WORD_WEIGHT if place in word_of.get(at, ()) else 2) for at in differences)
        return min(place + 0.1, 2 * (last - place) + 1, *near)

    return sorted(range(len(name)), key=measure_distance)


def _keep_characters(name: str, places: Iterable[int]) -> str:
    """Return the characters at these positions, with an ellipsis for each gap that is longer than one character."""
    text, end = "", 0
    for place in [*sorted(places), len(name)]:
        text += (ELLIPSIS if place - end > 1 else name[end:place]) + name[place : place + 1]
        end = place + 1
    return text
