"""A very repetitive log costs limited time, and the lines around a flood are still analysed."""

import pytest

from pcmklog.ingest.files import floods
from tests.support.reading import read_store

TIMEOUT = "Nov 02 {} n1 pacemaker-controld[8]: error: Result of monitor operation for {} on n1: Timed Out\n"
DELAY = "Nov 02 {} n1 corosync[7]:   [TOTEM ] Token has not been received in {} ms\n"
LAST_LINE = TIMEOUT.format("23:00:00", "db")
LINES = 40_000


def clock(second):
    return f"{second // 3600:02}:{second // 60 % 60:02}:{second % 60:02}"


def name(number):
    return "".join(chr(ord("a") + int(digit)) for digit in str(number))


FLOODS = {
    "one line": lambda _: TIMEOUT.format(clock(0), "web"),
    "advancing clock": lambda number: TIMEOUT.format(clock(number), "web"),
    "counter": lambda number: DELAY.format(clock(number), number),
    "whole log again": lambda number: TIMEOUT.format(clock(number % 300), name(number % 300)),
}


def read(folder, make_line, lines=LINES):
    path = folder / "messages.log"
    path.write_text("".join(map(make_line, range(lines))) + LAST_LINE)
    return read_store(path)


def list_codes(store):
    return sorted(row.code for row in store.rows("select code from note"))


@pytest.mark.parametrize("flood", FLOODS)
def test_a_flood_is_thinned_and_the_fault_after_it_is_kept(tmp_path, flood):
    store = read(tmp_path, FLOODS[flood])
    events = store.one("select count(*) as count, max(line) as last from raw_event")
    assert events.count <= floods.ANALYSED_REPEATS + 1000
    assert events.last == LINES + 1
    assert list_codes(store) == [""]


def test_a_log_of_different_messages_keeps_all_events(tmp_path):
    store = read(tmp_path, lambda number: TIMEOUT.format(clock(number), name(number % 300)), 25_000)
    assert (store.one("select count(*) as count from raw_event").count, list_codes(store)) == (25_001, [])


@pytest.mark.parametrize(
    ("limit", "make_line"),
    [
        ("MAX_FLOOD_EVENTS", FLOODS["advancing clock"]),
        ("MAX_DUPLICATE_EVENTS", FLOODS["whole log again"]),
        ("MAX_STALLED_BYTES", lambda number: LAST_LINE if number == 0 else f"Nov 02 23:00:00 n1 app[7]: {'x' * 200}\n"),
    ],
)
def test_an_endless_flood_ends_after_a_whole_line_and_counts_as_unread(tmp_path, monkeypatch, limit, make_line):
    monkeypatch.setattr(floods, limit, 1000)
    store = read(tmp_path, make_line)
    source = store.one("select id, lines from source")
    assert source.lines < LINES
    assert store.raw_lines(source.id, source.lines, source.lines) == [make_line(source.lines - 1).rstrip()]
    assert "file-unread" in list_codes(store)
