"""Documents of Word, Excel, PowerPoint and LibreOffice, in which people paste a log: the XML that holds their text.

They are zips; what tells of the text are a few of their members, which become one XML document.
"""

import re
from collections.abc import Iterator
from typing import IO

from pcmklog.bundle.containers.zips import read_zip
from pcmklog.bundle.entries import Entry, Report
from pcmklog.bundle.limits import UnpackBudget
from pcmklog.bundle.streams import CHUNK, LimitError, Stream, open_pieces
from pcmklog.common.lazy_regex import compile_lazily

ZIP = b"PK\x03\x04"
OFFICE = (b"[Content_Types].xml", b"_rels/.rels", b"mimetypeapplication/vnd.oasis.opendocument", b"docProps/")
# Cells of Excel name texts by their numbers, and so these come first.
STRINGS = compile_lazily(r"xl/sharedStrings\.xml")
TEXTS = compile_lazily(r"word/document\d*\.xml|content\.xml|xl/worksheets/sheet\d+\.xml|ppt/slides/slide\d+\.xml")
PICTURES = compile_lazily(r"(?:word|ppt|xl)/media/|Pictures/.")
PROLOGUE = compile_lazily(rb"^(?:\xef\xbb\xbf)?\s*<\?xml.*?\?>", re.DOTALL)
PICTURED = "The pictures in it cannot be read: copy the text from the terminal."
# Parsing costs time for each element, so the limit `expansion` would come far too late.
MAX_EXPANSION = 200
MAX_EXPANSION_FROM_BYTES = 8 << 20


def is_office_document(head: bytes) -> bool:
    """Return whether these first bytes are those of a Microsoft Office or LibreOffice document."""
    return head.startswith(ZIP) and any(mark in head[:400] for mark in OFFICE)


def extract_text_xml(file: IO[bytes], budget: UnpackBudget, report: Report) -> Stream:
    """Return the XML that holds the text of an office document; `report` is called for what cannot be read."""
    return open_pieces(_pieces(file, budget, report))


def _check_expansion(entry: Entry) -> None:
    """Raise LimitError for a part of a document that is large and compresses better than any real text."""
    if (
        entry.size
        and entry.packed_size
        and entry.size > max(MAX_EXPANSION_FROM_BYTES, entry.packed_size * MAX_EXPANSION)
    ):
        raise LimitError(
            f"Its text expands more than {MAX_EXPANSION} times, the limit for documents, and was not read: "
            "save it as plain text or CSV."
        )


def _pieces(file: IO[bytes], budget: UnpackBudget, report: Report) -> Iterator[bytes]:
    yield b"<text>"
    pictures = False
    for wanted in (STRINGS, TEXTS):
        for entry in read_zip(file, budget, report):
            pictures = pictures or PICTURES.match(entry.name) is not None
            if not wanted.fullmatch(entry.name):
                continue
            _check_expansion(entry)
            with entry.open() as stream:
                yield PROLOGUE.sub(b"", stream.read(CHUNK))
                while part := stream.read(CHUNK):
                    yield part
                stream.raise_read_error()
    yield b"</text>\n"
    if pictures:
        report(PICTURED)
