"""An export of many blocks gives the events, times and nodes that its records give as syslog."""

import json
import random
from itertools import islice
from math import inf

import pytest

from pcmklog import pipeline
from pcmklog.ingest.files import blocks
from pcmklog.ingest.time import raw_lines
from pcmklog.parsers import chain
from pcmklog.parsers.exports import embedded, json_records, objects
from pcmklog.parsers.records import UNDATED, Finder
from pcmklog.parsers.timestamps.spellings import PART_OF_TIME
from pcmklog.parsers.timestamps.times import parse_column_time, parse_time
from pcmklog.state.host.logs.search import search_system_logs
from pcmklog.store import Store
from tests.support import exports
from tests.support.paths import ROOT
from tests.support.reading import notes, read_file

pytestmark = pytest.mark.slow

COMMAND = 'root : TTY=pts/0 ; COMMAND=/usr/sbin/pcs resource move "web"'
LOST = "Node node2 state is now lost"


def make_record(record):
    if record.number % 9 == 4:
        return record._replace(program="pacemaker-controld", message=f"notice: {LOST}")
    if record.number % 100 == 50:
        return record._replace(program="sudo", message=COMMAND + "\nfor the night" * (record.number == 350))
    return record._replace(program="sshd", message=f"Received disconnect {record.number}")


RECORDS = [*map(make_record, islice(exports.make_records(), 700))]
LOSSES = [record for record in RECORDS if LOST in record.message]


def export(name, records=RECORDS):
    return "".join(map(exports.FORMATS[name], records)) + exports.ENDINGS.get(name, "")


@pytest.fixture
def small_blocks(monkeypatch):
    monkeypatch.setattr(blocks, "BLOCK_BYTES", 1 << 13)
    monkeypatch.setattr(chain, "LARGE_BLOCK_BYTES", 1 << 12)
    for module in (objects, embedded):
        monkeypatch.setattr(module, "PIECE_BYTES", 1 << 15)
    for module in (objects, json_records):
        monkeypatch.setattr(module, "MIN_PIECE_BYTES", 1 << 13)


@pytest.mark.usefixtures("small_blocks")
@pytest.mark.parametrize("name", ["csv", "json", "json-array", "json-one-line", "journal-json", "journal-export"])
def test_events_and_other_lines_have_their_line_time_and_node(tmp_path, name):
    (path := tmp_path / "export").write_text(export(name))
    pipeline.load([path], store := Store(), jobs=1)
    assert len(store.table("chunk")) > 2
    events = store.rows("select node, logged, source, line from event order by line")
    assert [(one.node, one.logged) for one in events] == [(one.host, stamp(one)) for one in LOSSES]
    assert all(LOST in store.raw_lines(one.source, one.line, one.line)[0] for one in events)
    hits = search_system_logs(store, raw_lines.find_chunks(store, -inf, inf), [b"COMMAND="])
    commands = [record for record in RECORDS if record.program == "sudo"]
    assert [(hit.node, hit.ts) for hit in hits] == [(one.host, stamp(one)) for one in commands]


def stamp(record):
    return pytest.approx(record.moment.timestamp(), abs=1e-3, rel=0)


def test_messages_of_a_journal_are_found_whichever_lines_are_sampled(tmp_path):
    records = [record._replace(program="pacemaker-controld", message="Quorum lost") for record in RECORDS[:32]]
    assert len(read_file(tmp_path, export("journal-export", records)).table("raw_event")) == len(records)


@pytest.mark.usefixtures("small_blocks")
def test_a_long_array_that_is_cut_off_is_read_up_to_there(tmp_path):
    text = export("json-array")
    assert len(read_file(tmp_path, text[: text.rindex(LOST)]).table("raw_event")) == len(LOSSES) - 1


@pytest.mark.usefixtures("small_blocks")
def test_damage_in_a_long_array_gets_a_note(tmp_path):
    store = read_file(tmp_path, export("json-array").replace('"Received disconnect 500"', "Received"))
    assert 0 < len(store.table("raw_event")) < len(LOSSES)
    assert "Its JSON is damaged below line" in notes(store)


@pytest.mark.usefixtures("small_blocks")
def test_a_long_document_is_stored_in_several_chunks(tmp_path, monkeypatch):
    monkeypatch.setattr(chain, "MAX_CHUNK_BYTES", 1 << 15)
    store = read_file(tmp_path, json.dumps({"events": [*map(exports.list_fields, RECORDS)]}, indent=2))
    assert len(store.table("chunk")) > 2
    assert [LOST in store.raw_lines(1, row.line, row.line)[0] for row in store.table("raw_event")] == [True] * len(
        LOSSES
    )


@pytest.mark.usefixtures("small_blocks")
def test_a_large_block_is_cleaned_where_it_has_a_mark(tmp_path):
    store = read_file(tmp_path, export("csv").replace("Node node2", "Node\u200b node2"))
    assert len(store.table("raw_event")) == len(LOSSES)


@pytest.mark.usefixtures("small_blocks")
@pytest.mark.parametrize("name", ["csv", "journal-export"])
def test_status_output_below_a_large_export_is_found(tmp_path, monkeypatch, name):
    monkeypatch.setattr("pcmklog.state.status.output.SEARCHED_WHOLE_BYTES", 0)
    status = "Cluster name: shop\nNode List:\n  * Node node2: UNCLEAN (offline)\n  * Online: [ node1 ]\n"
    facts = read_file(tmp_path, export(name) + status).table("snapshot_fact")
    assert ("node2", "unclean") in [(fact.name, fact.state) for fact in facts]


def list_sample_texts():
    """Return the lines of all format samples, from some of their words on."""
    lines = [
        line for path in sorted((ROOT / "sample_logs/formats").glob("*/*")) for line in path.read_bytes().split(b"\n")
    ]
    return [line.split(b" ", skipped)[-1] for line in lines for skipped in (0, 3, 4)]


def test_the_quick_parser_of_times_agrees_with_the_general_one():
    chance = random.Random(7)
    dates = (
        b"2026-11-08T",
        b"Nov  8 ",
        b"08/Nov/2026:",
        b"11/8/26 ",
        b"Nov 8, 2026 @ ",
        b"",
        b"node1 ",
        b"1794173691 ",
    )
    clocks = (b"21:34:51", b"9:04:05.1", b"23:59:60", b"21:34", b"25:00:00", b"00:59:58,123456", b"01:02:03.1234567890")
    tails = (b"", b"Z", b"+01:00", b" PM", b" CET 2026", b" 2026", b" 2026x", b":", b": a", b"e3", b" a[1]: 10:00:00")
    texts = [b"".join(map(chance.choice, (dates, clocks, tails))) for _ in range(1000)] + list_sample_texts()
    for text in texts:
        assert parse_column_time(text) == (time := parse_time(text)), text
        assert time is None or PART_OF_TIME.search(text), text


def test_the_quick_search_for_a_header_without_a_time_agrees_with_the_general_one():
    headers = 0
    for text in (text for text in list_sample_texts() if not PART_OF_TIME.search(text)):
        found, quick = Finder().find(text), Finder().match_undated(text)
        general = UNDATED.match(text, found.start) if found else None
        assert (quick and quick.span()) == (general and general.span()), text
        headers += general is not None
    assert headers > 50
