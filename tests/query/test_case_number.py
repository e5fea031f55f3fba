"""`Case` is a label only in the header of notes, so that older notes keep their meaning."""

import pytest

from pcmklog.query.notes.parse import parse_notes


def list_fields(text):
    return [(field.label, field.text) for section in parse_notes(text) for field in section.fields if field.text]


@pytest.mark.parametrize(
    "header",
    [
        "Author: Kim\nCase: 04211337",
        "Case: 04211337\nAuthor: Kim",
        "# Notes\n\n**Case number:** 04211337\n\nAuthor: Kim",
        "- Author: Kim\n- Case: 04211337",
    ],
)
def test_the_header_has_a_case_number(header):
    fields = list_fields(f"{header}\n\n## i1\nCause: The disk was full.\n")
    assert sorted(fields) == [("author", "Kim"), ("case", "04211337"), ("cause", "The disk was full.")]


def test_an_empty_author_does_not_take_the_case_number():
    assert list_fields("Author:\nCase: 7\n") == [("case", "7")]


@pytest.mark.parametrize(
    "text", ["Cause: It is the worst\ncase: both disks failed.", "## i1\nCase: both disks failed."]
)
def test_elsewhere_the_word_is_ordinary_text(text):
    ((label, value),) = list_fields(text)
    assert label != "case"
    assert "case: both disks failed." in value.lower()
