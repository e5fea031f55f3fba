"""Text is measured, cut and wrapped in cells of a terminal."""

import pytest

from pcmklog.common.text_fit import measure_width, pad_to_width, shorten, shorten_to_width, wrap
from pcmklog.report.blocks.model import plain
from pcmklog.report.text.lines import paint_line, style_text, wrap_line


@pytest.mark.parametrize(
    ("text", "cells", "shortened"),
    [
        ("node1", 4, "nod…"),
        ("节点1", 3, "节…"),
        ("节点1", 1, "…"),
        ("节点1", 0, ""),
        ("节点1", -1, ""),
        ("节点1", 9, "节点1"),
        ("节 点", 4, "节 …"),
        ("ko\u0308ln", 3, "ko\u0308…"),
    ],
)
def test_only_whole_characters_fit(text, cells, shortened):
    assert shorten_to_width(text, cells) == shortened


@pytest.mark.parametrize("colour", [False, True])
@pytest.mark.parametrize(
    ("text", "lines"),
    [
        ("was down 14 s [f1 ORD101]", ["was down", "14 s", "[f1 ORD101]"]),
        ("/usr/lib/ocf/resource.d/acme", ["/usr/lib/", "ocf/", "resource.d/", "acme"]),
        ("[red]a[/red] :smile:", ["[red]a[/red]", ":smile:"]),
        ("节点节点节点节 a", ["节点节点节点", "节 a"]),
        ("a_\x01b", ["a_\\x01b"]),
    ],
)
def test_text_is_wrapped_as_it_is(text, lines, colour):
    wrapped = wrap_line(style_text(plain(text), has_marks=False), 12)
    assert [paint_line(line, colour=colour) for line in wrapped] == lines


def test_wide_text_is_cut_and_padded_to_its_column():
    assert (measure_width("节点1"), shorten_to_width("节点1", 4), pad_to_width("节点1", 7)) == (5, "节 …", "节点1  ")


def test_plain_text_is_wrapped_only_at_spaces():
    assert wrap("on node pcmk-1 in /var/lib/pacemaker", 15, "- ", "  ") == [
        "- on node",
        "  pcmk-1 in",
        "  /var/lib/pacemaker",
    ]


def test_no_space_precedes_the_ellipsis():
    assert [shorten("no such file", limit) for limit in (12, 10, 9)] == ["no such file", "no such f…", "no such…"]
