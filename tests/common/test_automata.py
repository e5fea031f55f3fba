"""The finders agree with a plain search."""

import random
import re

import pytest

from pcmklog.common.automata import MAX_LITERALS, BytesFinder, TextFinder


def search_plainly(literals, text):
    matches = [
        (number, start, start + len(literal))
        for number, literal in enumerate(literals)
        for start in range(len(text))
        if text.startswith(literal, start)
    ]
    return sorted(matches, key=lambda match: match[::-1])


@pytest.mark.parametrize("letters", ["ab", "aA.\\\n", "a\0b", "aä€😀"])
@pytest.mark.parametrize("count", [1, 3, 10, 40])
def test_all_matches_are_found_in_order(letters, count):
    draw = random.Random(count)
    text = "".join(draw.choices(letters, k=600))
    literals = ["".join(draw.choices(letters, k=draw.randint(1, 5))) for _ in range(count)]
    literals += [text[:400], text[:400] + "x"]
    assert TextFinder(literals).find_all(text) == search_plainly(literals, text)
    words, data = [*map(str.encode, literals)], text.encode()
    finder = BytesFinder(words)
    assert finder.find_all(data) == search_plainly(words, data)
    leftmost = re.finditer(b"|".join(map(re.escape, words)), data)
    assert finder.find_leftmost(data) == [(words.index(found[0]), *found.span()) for found in leftmost]


def test_nothing_is_found_without_literals_or_text():
    assert TextFinder([]).find_all("a") == TextFinder(["a"]).find_all("") == []


def test_literals_keep_their_numbers_across_databases():
    finder = TextFinder(f"<{number}>" for number in range(MAX_LITERALS + 1))
    assert [number for number, _, _ in finder.find_all(f"<{MAX_LITERALS}> <7>")] == [MAX_LITERALS, 7]
