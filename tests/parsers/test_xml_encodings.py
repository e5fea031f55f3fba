"""XML is read in the encodings in which users save it."""

import io

import pytest

from pcmklog.bundle.encodings import convert_to_utf8
from pcmklog.bundle.streams import Stream
from pcmklog.parsers.config import _xml


def read_names(saved):
    data = convert_to_utf8(Stream(io.BytesIO(saved).read), 4096).stream.read(4096)
    names = []
    errors = _xml.read(data, lambda _tag, attributes, _line: names.append(attributes["name"]), lambda _tag: None)
    return names, errors


def write_document(declared):
    return (f'<?xml version="1.0" encoding="{declared}"?>' if declared else "") + '<cluster name="köln"/>'


@pytest.mark.parametrize(
    ("declared", "saved_as"),
    [
        *((declared, saved_as) for declared in ("", "UTF-8", "UTF-16") for saved_as in ("utf-8-sig", "utf-16")),
        ("", "utf-8"),
        ("ISO-8859-1", "latin-1"),
        ("windows-1252", "cp1252"),
    ],
)
def test_each_encoding_gives_the_same_text(declared, saved_as):
    assert read_names(write_document(declared).encode(saved_as)) == (["köln"], ())


@pytest.mark.parametrize("declared", ["", "Shift_JIS", "no-such-encoding"])
def test_undecodable_text_is_a_parse_error(declared):
    names, errors = read_names(write_document(declared).encode("latin-1"))
    assert (names, len(errors)) == ([], 1)
