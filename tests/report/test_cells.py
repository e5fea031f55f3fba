"""Text is measured and cut in cells of a terminal."""

import pytest

from pcmklog.report.text.cells import crop_to_width, measure_width, pad_to_width, shorten_to_width


@pytest.mark.parametrize(
    ("text", "cells", "beginning"),
    [
        ("node1", 4, "node"),
        ("节点1", 3, "节"),
        ("节点1", 1, ""),
        ("节点1", 0, ""),
        ("节点1", -1, ""),
        ("节点1", 9, "节点1"),
        ("节 点", 3, "节 "),
        ("ko\u0308ln", 2, "ko\u0308"),
    ],
)
def test_only_whole_characters_fit(text, cells, beginning):
    assert crop_to_width(text, cells) == beginning


def test_wide_text_is_cut_and_padded_to_its_column():
    assert (measure_width("节点1"), shorten_to_width("节点1", 4), pad_to_width("节点1", 7)) == (5, "节…", "节点1  ")
