"""A hint only saves time: no name is left in a text because its line was skipped."""

import random
import re
from re import _constants as codes
from re import _parser as parser

import pytest

from pcmklog.analyze import examine
from pcmklog.common import pattern_group
from pcmklog.privacy import standins
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy import redaction
from pcmklog.report.privacy.identity import free_text, hints, names, parameters
from pcmklog.report.privacy.identity.free_text import DOTTED

HINTED = {name: value for name, value in vars(redaction).items() if isinstance(value, hints.HintedPattern)}
GROUPS = {
    "names": names.NAME_PATTERNS,
    "node ids": names.NODE_ID_PATTERNS,
    "places": free_text.group_places(),
    "pseudonyms": standins.group_standin_forms(),
}
CATEGORIES = {
    codes.CATEGORY_DIGIT: b"0123456789",
    codes.CATEGORY_WORD: b"abfxzAFZ019_",
    codes.CATEGORY_NOT_WORD: b" \"':=",
    codes.CATEGORY_SPACE: b" \t\n\r",
    codes.CATEGORY_NOT_SPACE: b"a1=\"'-",
}
SEPARATORS = (b"\n", b"\n", b"\nplain words\n", b" ", b" ", b"", b"\r\n", b".", b":", b"-", b"@", b"=", b"\xff", b"\0")
ENDINGS = (b"", b"\n", b"\r\n", b" ", b":", b";", b"\0")
SAMPLES = (
    b"10:20:30", b"version 10.1.2.3", b"10.1.2.3", b"ii  tool 10.1.2.3 amd64", b"fe80::1", b"2001:db8:1:2:3:4:5:6",
    b"mail7.Corp.ACME.de", b"web8.acme.de.old", b"web9.other.de", b"sequence id 1a.10.1.2.3",
    b"Serial Number:\n  AB1234",
)  # fmt: skip


def generate(items, rand, groups):
    """Return a random text for a parsed expression.  Lookarounds are ignored, so not every text matches."""
    return b"".join(generate_item(code, value, rand, groups) for code, value in items)


def generate_item(code, value, rand, groups):  # noqa: PLR0911 - one for each kind of item
    if code is codes.LITERAL:
        return bytes([value])
    if code is codes.RANGE:
        return bytes([rand.randint(*value)])
    if code is codes.CATEGORY:
        return bytes([rand.choice(CATEGORIES[value])])
    if code is codes.NOT_LITERAL or (code is codes.IN and value[0][0] is codes.NEGATE):
        return bytes([rand.choice(b"ab1 =-\n")])
    if code is codes.IN:
        return generate([rand.choice(value)], rand, groups)
    if code is codes.BRANCH:
        return generate(rand.choice(value[1]), rand, groups)
    if code is codes.SUBPATTERN:
        groups[value[0]] = generate(value[-1], rand, groups)
        return groups[value[0]]
    if code is codes.GROUPREF:
        return groups[value]
    if code in (codes.MAX_REPEAT, codes.MIN_REPEAT, codes.POSSESSIVE_REPEAT):
        least, most = value[0], min(value[1], 70)
        times = rand.choice((least, most, rand.randint(least, min(most, least + 4))))
        return b"".join(generate(value[2], rand, groups) for _ in range(times))
    assert code in (codes.ASSERT, codes.ASSERT_NOT, codes.AT), code
    return b""


def generate_texts(pattern, rand, count):
    tree = parser.parse(pattern.pattern)
    texts = [generate(tree, rand, {}) for _ in range(count)]
    if pattern.flags & re.IGNORECASE:
        return [rand.choice((text, text.upper(), text.title())) for text in texts]
    return texts


def join_randomly(texts, rand):
    rand.shuffle(texts)
    return b"".join(text + rand.choice(SEPARATORS) for text in texts)


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    log = tmp_path_factory.mktemp("hints") / "messages"
    log.write_text("2026-03-01T10:00:00+00:00 ash corosync[7]: connect to host ldap.corp.acme.de port 22\n")
    return examine([log], jobs=1).store


@pytest.mark.parametrize("name", HINTED)
def test_each_match_that_is_replaced_has_the_hint_on_its_first_line(name, store):
    hinted = HINTED[name]
    texts = generate_texts(hinted.pattern, random.Random(name), 600)
    matches = [found for text in texts for found in hinted.pattern.finditer(text)]
    if hinted.pattern is redaction.IPV6:
        assert not any(b"\n" in found[0] for found in matches)
        redact = redaction.Redaction(store, StandIns()).text  # a short text is searched without hints
        matches = [found for found in matches if redact(found[0].decode()).startswith("2001:db8:")]
    assert len(matches) > 50
    assert [found[0] for found in matches if not hinted.find_hint_ends(found[0].partition(b"\n")[0])] == []


@pytest.mark.parametrize("seed", range(4))
def test_a_block_is_redacted_as_without_hints(seed, store, monkeypatch):
    rand = random.Random(seed)
    patterns = [DOTTED, *(hinted.pattern for hinted in HINTED.values())]
    texts = [text for pattern in patterns for text in generate_texts(pattern, rand, 100)]
    texts += (b"%s.acme.de" % text[:20] for text in generate_texts(DOTTED, rand, 50))
    block = join_randomly([*texts, *SAMPLES * 30], rand)
    assert len(block) > hints.MIN_HINTED_BYTES
    with_hints = redaction.Redaction(store, StandIns())
    redacted = with_hints.lines(block)

    def replace_everywhere(pattern, replace, text, _hint_ends):
        return pattern.sub(replace, text)

    monkeypatch.setattr(hints, "replace_near_hints", replace_everywhere)
    monkeypatch.setattr(redaction, "replace_near_hints", replace_everywhere)
    without_hints = redaction.Redaction(store, StandIns())
    assert redacted == without_hints.lines(block)
    known = with_hints.standins.known
    assert known == without_hints.standins.known
    assert all(known[kind] for kind in ("mail", "serial", "host", "address", "address6", "mac"))


@pytest.mark.parametrize("name", GROUPS)
def test_the_filter_of_a_group_skips_no_pattern_that_matches(name, monkeypatch):
    monkeypatch.setattr(pattern_group, "MIN_FILTERED_BYTES", 0)
    rand = random.Random(name)
    patterns = [pattern for _, pattern in GROUPS[name].labelled]
    group = pattern_group.PatternGroup(enumerate(patterns))
    matched = set()
    for pattern in patterns:
        for text in generate_texts(pattern, rand, 150):
            line = rand.choice((b"", b" ", b"a", b"\n", b"\xff ")) + text + rand.choice(ENDINGS)
            expected = {(number, found) for number, other in enumerate(patterns) for found in other.findall(line)}
            assert set(group.find_distinct(line)) == expected, line
            matched.update(number for number, _ in expected)
    assert [pattern for number, pattern in enumerate(patterns) if number not in matched] == []


def test_a_version_stays_after_the_same_numbers_were_replaced_as_an_address(store):
    lines = redaction.Redaction(store, StandIns()).lines(b"from 10.1.2.3\nii  tool 10.1.2.3 amd64\nto 10.1.2.3\n")
    assert lines == b"from 192.0.2.1\nii  tool 10.1.2.3 amd64\nto 192.0.2.1\n"


def test_no_assignment_is_lost_with_the_lines_that_have_no_equals_sign():
    rand = random.Random(1)
    values = (b"a", b'"b c', b"'d", b'\\"e', b"[f g]", b"[h", b"i]", b"\\", b"", b"j=k")
    keys = generate_texts(re.compile(rb"[a-z]{1,4}=?"), rand, 2000)
    block = join_randomly([key + rand.choice(values) for key in keys], rand)
    expected = {
        (name.decode(), b"".join(value).decode("utf-8", "replace"))
        for name, *value in parameters.ASSIGNMENT.findall(block)
    }
    assert len(expected) > 100
    assert expected <= set(parameters.find_parameters(block))
