"""Entries of a binary journal are quoted as journalctl prints them."""

import gzip
import subprocess

import pytest

from pcmklog.analyze import analyze, show
from pcmklog.parsers.journal.fields import format_record, quote_entry
from tests.support.paths import ROOT


@pytest.mark.parametrize("message", ["find_iomem failed", "error: kex_exchange_identification"])
def test_only_a_level_that_the_message_has_is_quoted(message):
    fields = {b"MESSAGE": message.encode(), b"PRIORITY": b"3", b"__REALTIME_TIMESTAMP": b"1", b"_COMM": b"x"}
    assert quote_entry(format_record(fields).decode()) == f"1970-01-01T00:00:00.000001+0000 localhost x: {message}"


@pytest.mark.slow
@pytest.mark.needs("journalctl")
def test_a_cited_entry_is_found_with_show_and_with_journalctl(tmp_path):
    (tmp_path / "system.journal").write_bytes(gzip.decompress((ROOT / "tests/samples/system.journal.gz").read_bytes()))
    cited = analyze([tmp_path])["findings"][0]["evidence"][0]
    shown = show([tmp_path], f"{cited['file']}:{cited['line']}", context=0)
    assert [line.text for line in shown.lines] == [cited["text"]]
    printed = subprocess.check_output(["sh", "-c", shown.notes[-1]], cwd=tmp_path, text=True)
    assert printed.replace("+00:00", "+0000").split() == cited["text"].split()
