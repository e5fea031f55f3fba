"""Without ahocorasick_rs, hyperscan finds the same matches in the same order."""

import random

import pytest

from pcmklog.common.automata import MAX_LITERALS, HyperscanBytes, HyperscanText, Preference

ahocorasick_rs = pytest.importorskip("ahocorasick_rs")
pytest.importorskip("hyperscan")


@pytest.mark.parametrize("letters", ["ab", "aA.\\\n", "a\0b", "aä€😀"])
@pytest.mark.parametrize(("kind", "overlapping"), [("Standard", True), ("Standard", False), ("LeftmostFirst", False)])
def test_both_engines_agree(letters, kind, overlapping):
    draw = random.Random(1)
    for count in (0, 1, 3, 10, 40):
        text = "".join(draw.choices(letters, k=600))
        literals = ["".join(draw.choices(letters, k=draw.randint(1, 5))) for _ in range(count)]
        if count:
            literals += [text[:400], text[:400] + "x"]
        for ours, theirs, convert in (
            (HyperscanText, ahocorasick_rs.AhoCorasick, str),
            (HyperscanBytes, ahocorasick_rs.BytesAhoCorasick, str.encode),
        ):
            engines = (
                ours(map(convert, literals), matchkind=Preference[kind]),
                theirs(map(convert, literals), matchkind=getattr(ahocorasick_rs.MatchKind, kind)),
            )
            for sample in map(convert, (text, "")):
                found, expected = (each.find_matches_as_indexes(sample, overlapping=overlapping) for each in engines)
                assert found == expected


def test_literals_keep_their_numbers_across_databases():
    automaton = HyperscanText(f"<{number}>" for number in range(MAX_LITERALS + 1))
    assert [number for number, _, _ in automaton.find_matches_as_indexes(f"<{MAX_LITERALS}> <7>")] == [MAX_LITERALS, 7]
