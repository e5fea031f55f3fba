"""JSON on one line that is cut off, by its sender or by the limit, gives the records that it has."""

import json
import tracemalloc

import pytest

from pcmklog.parsers import chain
from pcmklog.parsers.exports import json_records
from pcmklog.parsers.transform import Context
from tests.support.reading import notes, read_file

MESSAGE = "[TOTEM ] A processor failed, forming new configuration."
RECORD = {"@timestamp": "2026-11-02T09:15:01Z", "host": "node3", "program": "corosync", "message": MESSAGE}


def test_an_array_beyond_the_limit_is_read_up_to_it_with_a_note(tmp_path, monkeypatch):
    monkeypatch.setattr(chain, "MAX_DOCUMENT_BYTES", len(json.dumps([RECORD] * 500)) + 30)
    store = read_file(tmp_path, json.dumps([RECORD] * 600))
    assert [row.host for row in store.table("raw_event")].count("node3") == 500
    assert "the limit for one document" in notes(store)


@pytest.mark.parametrize("document", [[RECORD] * 20, {"hits": {"hits": [{"_source": RECORD}] * 20}}])
def test_a_document_without_its_end_gives_its_whole_records(tmp_path, document):
    store = read_file(tmp_path, json.dumps(document)[:-70])
    assert [row.host for row in store.table("raw_event")] == ["node3"] * 19


def test_a_sample_that_ends_within_the_first_line_stays_as_it_is():
    sample = json.dumps([RECORD] * 5).encode()[:-70]
    assert b"".join(json_records.apply(iter([sample]), Context())) == sample


def test_a_long_line_is_not_copied_for_each_message_in_it(tmp_path):
    line = f"Nov 02 10:15:01 node1 corosync[7]:   {MESSAGE}\n"
    read_file(tmp_path, line)  # loads the catalogue
    tracemalloc.start()
    try:
        read_file(tmp_path, line + f"{MESSAGE} " * 2000 + "\n")
        assert tracemalloc.get_traced_memory()[1] < 30 << 20
    finally:
        tracemalloc.stop()
