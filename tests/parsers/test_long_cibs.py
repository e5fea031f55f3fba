"""A CIB that is longer than the part of a file in which it is looked for."""

import pytest

from pcmklog.parsers.pasted.cib import SEARCHED_BYTES, find_cib

START = b'<cib epoch="1">\n<configuration><nodes/><resources/></configuration>\n<status>'


@pytest.mark.parametrize(
    ("before", "filler", "after"),
    [(b"", b"<!-- " + b"x" * 1000 + b" -->\n", b""), (b"<!--", b" a > b", b"-->"), (b"", b" ", b"")],
    ids=["comments", "one comment", "blanks"],
)
def test_a_long_part_without_attributes_is_no_cut(before, filler, after):
    text = START + before + filler * (SEARCHED_BYTES // len(filler) + 1) + after + b"</status>\n</cib>\n"
    found = find_cib(lambda size: text[:size])
    assert not found.problem
    assert found.xml.endswith(b"</cib>")
