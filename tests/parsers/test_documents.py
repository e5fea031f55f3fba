"""Documents of word processors and spreadsheets, and exports in XML: the log in them reads as it would alone."""

import gzip
import io
import zipfile
from html import escape

import pytest

from pcmklog.bundle import open_bundle
from pcmklog.parsers.chain import extract_records
from tests.support.bundles import NOISE, read, zipped
from tests.support.shapes import HEADER, LOG, rows

OFFICE = "[Content_Types].xml"
WORD = '<?xml version="1.0"?><w:document xmlns:w="w"><w:body>{}</w:body></w:document>'


def cells(line):
    time, program, pid, message = HEADER.fullmatch(line).groups()
    return f"2026-11-12T{time}Z", "node2", f"{program}[{pid}]:{message}"


def word(text):
    """A paragraph in which the spelling of a word was marked."""
    return f"<w:p><w:r><w:t>{escape(text[:20])}</w:t></w:r><w:proofErr/><w:r><w:t>{escape(text[20:])}</w:t></w:r></w:p>"


def paragraph(text):
    """LibreOffice counts blanks."""
    return "<text:p>" + escape(text).replace("   ", '<text:s text:c="3"/>') + "</text:p>"


def sheet(lines):
    strings = [cell for line in lines for cell in cells(line)]
    texts = "".join(f"<si><t>{escape(text)}</t></si>" for text in strings)
    row = '<row r="{}"><c r="A{}" t="s"><v>{}</v></c><c r="C{}" t="s"><v>{}</v></c><c r="D{}" t="s"><v>{}</v></c></row>'
    body = "".join(row.format(n, n, 3 * n, n, 3 * n + 1, n, 3 * n + 2) for n in range(len(lines)))
    return {
        "xl/worksheets/sheet1.xml": f"<worksheet><sheetData>{body}</sheetData></worksheet>",
        "xl/sharedStrings.xml": f"<sst>{texts}</sst>",
    }


def field(name, text):
    return f"<field k='{name}'><value><text>{escape(text)}</text></value></field>"


def splunk(lines):
    records = (zip(("_time", "host", "_raw"), cells(line), strict=True) for line in reversed(lines))
    return "".join("<result>" + "".join(field(*each) for each in record) + "</result>" for record in records)


FILES = {
    "Word": lambda lines: {"word/document.xml": WORD.format("".join(map(word, lines)))},
    "a box in Word": lambda lines: {
        "word/document.xml": WORD.format(f"<w:tbl><w:tr><w:tc>{''.join(map(word, lines))}</w:tc></w:tr></w:tbl>")
    },
    "Excel": sheet,
    "LibreOffice": lambda lines: {
        "content.xml": f"<office:text>{''.join(map(paragraph, lines))}</office:text>",
    },
}
XML = {
    "Word": lambda lines: WORD.format("".join(map(word, lines))),
    "Splunk": lambda lines: f"<?xml version='1.0'?>\n<results preview='0'>{splunk(lines)}</results>",
    "a ticket": lambda lines: "<incident><id>1</id><text>Hello,\n\n" + escape("\n".join(lines)) + "</text></incident>",
}


@pytest.mark.parametrize("kind", FILES)
def test_the_log_in_an_office_document_is_read(tmp_path, kind):
    path = tmp_path / "log.any"
    with zipfile.ZipFile(path, "w") as file:
        for name, text in {OFFICE: "<Types/>", **FILES[kind](LOG)}.items():
            file.writestr(name, text)
    _, members = read(path)
    text = extract_records(members["log.any"], io.BytesIO()).text
    assert rows(text.decode()) == rows("\n".join(LOG))


def test_a_document_that_has_pictures_says_so(tmp_path):
    with zipfile.ZipFile(tmp_path / "log.docx", "w") as file:
        for name in (OFFICE, "word/document.xml", "word/media/image1.png"):
            file.writestr(name, "<a/>")
    bundle, _ = read(tmp_path / "log.docx")
    assert "copy the text" in bundle.notes[0].text


@pytest.mark.parametrize("kind", XML)
def test_the_log_in_an_export_as_xml_is_read(kind):
    text = extract_records(XML[kind](LOG).encode(), io.BytesIO()).text.decode()
    assert sorted(rows(text)) == sorted(rows("\n".join(LOG)))


@pytest.mark.parametrize("text", ["<cib epoch='1'><configuration/></cib>", "<domain><name>corosync</name></domain>"])
def test_other_xml_stays_as_it_is(text):
    found = extract_records(text.encode(), io.BytesIO())
    assert found is None or found.text == text.encode()


def test_one_part_of_a_split_archive_brings_the_others(tmp_path):
    data = gzip.compress("\n".join(LOG).encode())
    for number, part in enumerate((data[:200], data[200:]), 1):
        (tmp_path / f"log.gz.00{number}").write_bytes(part)
    assert [*read(tmp_path / "log.gz.001")[1].values()] == ["\n".join(LOG).encode()]
    (tmp_path / "log.gz.002").unlink()
    assert "put the others beside it" in open_bundle([tmp_path / "log.gz.001"]).notes[0].text


@pytest.mark.parametrize("named", ["log.z01", "log.zip"])
def test_a_zip_of_several_volumes_is_read(tmp_path, named):
    data = bytearray(zipped(("messages", NOISE)))
    data[data.rindex(b"PK\x01\x02") + 34] = 1  # the volume where the member begins
    data = b"PK\x07\x08" + data
    (tmp_path / "log.z01").write_bytes(data[:70_000])
    (tmp_path / "log.zip").write_bytes(data[70_000:])
    assert read(tmp_path / named)[1] == {"messages": NOISE}
