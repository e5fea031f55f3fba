"""The times of an excerpt whose lines come from several logs, in different formats and in any order."""

from datetime import UTC, datetime
from io import BytesIO
from math import inf

import pytest

from pcmklog.analyze import load
from pcmklog.ingest.files.blocks import read_blocks
from pcmklog.ingest.scanner.scan import SourceSummary
from pcmklog.ingest.time.local_time import LocalTimes
from pcmklog.ingest.time.raw_lines import read_raw_lines
from pcmklog.store import Store
from tests.support.reports import analyze_briefly

KNOWN = "node1 corosync[71]:   [TOTEM ] A processor failed, forming new configuration."
UNKNOWN = "node1 backup[90]: the nightly job has finished"


def load_lines(directory, lines):
    (directory / "excerpt.txt").write_text("\n".join([*lines, ""]))
    store = Store()
    load([directory / "excerpt.txt"], store)
    return store


def format_time(ts):
    return datetime.fromtimestamp(ts, UTC).strftime("%Y-%m-%d %H:%M")


@pytest.mark.slow
@pytest.mark.parametrize("dated_message", [KNOWN, UNKNOWN], ids=["event", "no event"])
@pytest.mark.parametrize("is_dated_first", [True, False])
@pytest.mark.parametrize(
    ("date", "day", "expected"),
    [
        ("2021-05-06", "May 06", "2021-05-06"),
        ("2021-05-06", "Feb 20", "2021-02-20"),
        ("2021-12-31", "Jan 01", "2022-01-01"),
        ("2021-01-01", "Dec 31", "2020-12-31"),
    ],
)
def test_a_line_without_a_year_takes_that_of_its_neighbour(
    tmp_path, dated_message, is_dated_first, date, day, expected
):
    lines = [f"{date}T09:00:00+00:00 {dated_message}", f"{day} 09:30:00 {KNOWN}"]
    store = load_lines(tmp_path, lines if is_dated_first else lines[::-1])
    assert f"{expected} 09:30" in [format_time(event.ts) for event in store.events("totem.token_lost")]
    times = {format_time(line.ts) for line in read_raw_lines(store, -inf, inf)}
    assert times == {f"{date} 09:00", f"{expected} 09:30"}


@pytest.mark.slow
def test_the_span_of_an_excerpt_includes_its_latest_and_earliest_events(tmp_path):
    lines = [f"2021-05-06T{hour}:00:00+00:00 {KNOWN}" for hour in ("10", "18", "02", "11")]
    store = load_lines(tmp_path, [*lines, *(f"package-{number}: 1.0" for number in range(90))])
    (source,) = store.sources
    assert (format_time(source.first_ts), format_time(source.last_ts)) == ("2021-05-06 02:00", "2021-05-06 18:00")
    assert [line.line for line in read_raw_lines(store, source.last_ts - 60, source.last_ts)] == [2]


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        [f"2021-05-06T10:00:00+00:00 {KNOWN}", "May 06 10:05:00 error   Can't open NSS DB directory (13): Denied"],
        [f"2021-05-06T10:{minute}:00+00:00 {text}" for minute, text in (("01", KNOWN), ("05", UNKNOWN), ("00", KNOWN))],
    ],
    ids=["no header", "no event"],
)
def test_the_reported_span_includes_lines_that_are_not_recognised(tmp_path, lines):
    (tmp_path / "excerpt.txt").write_text("\n".join(lines))
    span = analyze_briefly([tmp_path / "excerpt.txt"], jobs=1)["bundle"]["span"]
    assert [time[:16] for time in span] == ["2021-05-06T10:00", "2021-05-06T10:05"]


def test_a_last_line_without_a_newline_stays_in_its_block():
    summary = SourceSummary()
    assert [*read_blocks(BytesIO(b"first\nlast"), summary)] == [b"first\nlast\n"]
    assert summary.bytes == len(b"first\nlast")


@pytest.mark.slow
def test_a_clock_that_is_far_ahead_has_a_valid_local_time(tmp_path):
    other_time = "2021-05-07T06:00"
    message = "corosync[71]:   [TOTEM ] A new membership (1.9) was formed. Members joined: 1 2"
    for node, time in (("node1", "2021-05-06T10:00"), ("node2", other_time)):
        (tmp_path / node).mkdir()
        (tmp_path / node / "messages").write_text(f"{time}:00+09:00 {node} {message}\n")
    store = Store()
    load([tmp_path], store)
    (event,) = (event for event in store.events("totem.membership_formed") if event.node == "node2")
    assert LocalTimes(store).format_times([("node2", event.ts)]) == [f"{other_time}:00.000+09:00"]
