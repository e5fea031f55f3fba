"""An exported table is read whatever the order of its columns, and whatever is added to their names."""

import csv
import io
from itertools import permutations

import pytest

from pcmklog.ingest.scanner.scan import SourceSummary
from tests.support.formats import scanner
from tests.support.scanning import scan_log
from tests.support.shapes import HEADER, LOG, WRITTEN, rows

DETAIL_LOG = [
    f"Nov 12 21:35:0{second}.100 node2 pacemaker-controld  [1500] (log_executor_event) \tnotice: "
    f"Result of stop operation for vip{second} on node2: ok"
    for second in range(6)
]


def write_table(names, records, delimiter=",", *, has_header=True):
    out = io.StringIO()
    writer = csv.writer(out, delimiter=delimiter)
    writer.writerows([names] * has_header + [[record[name] for name in names] for record in records])
    return out.getvalue()


def export_lines(lines):
    more = {"host": "node2", "index": "main", "source": "/var/log/syslog", "sourcetype": "syslog"}
    return [{"_raw": line, "_time": f"2026-11-12T{line[7:15]}.000+0000", **more} for line in lines]


@pytest.mark.slow
@pytest.mark.parametrize("delimiter", [",", ";", "\t"])
@pytest.mark.parametrize("names", [*permutations(("_raw", "_time", "host")), ("_raw", "index")], ids=",".join)
@pytest.mark.parametrize("log", [LOG, DETAIL_LOG], ids=["syslog", "pacemaker.log"])
def test_whole_lines_are_read_from_any_column_without_quotes(log, names, delimiter):
    assert rows(write_table(names, export_lines(log), delimiter)) == rows("\n".join(log) + "\n")


@pytest.mark.parametrize("names", [*permutations(("_raw", "_time", "index"))], ids=",".join)
def test_the_columns_need_no_names(names):
    assert rows(write_table(names, export_lines(LOG), has_header=False)) == rows("\n".join(LOG) + "\n")


def test_the_first_cell_in_quotes_may_come_late():
    log = [LOG[0]] * 500 + LOG
    assert rows(write_table(("_raw", "_time", "host"), export_lines(log))) == rows("\n".join(log) + "\n")


@pytest.mark.parametrize("first", ["", "Hello, here is the log, as promised\n", "log, from node2, today\n"])
def test_a_log_with_as_many_commas_in_each_line_is_no_table(first):
    said = "LRM operation vip_start_0 (call={}, rc=0, cib-update=7, confirmed=true) ok"
    log = [f"Nov 12 21:35:0{second} node2 crmd[1500]:   notice: {said.format(second)}\n" for second in range(6)]
    assert [row[-1] for row in rows(first + "".join(log))] == [said.format(second) for second in range(6)]


def read_times(arrived, happened, day="2026-11-12", rename=str):
    """Return the hour, the offset, the host and the program of the events of an export with two times."""
    names = [arrived, *map(rename, ("Computer", "ProcessName")), happened, rename("SyslogMessage")]
    parts = (HEADER.fullmatch(line).groups() for line in LOG)
    cells = ([f"{day} 23:59:00", "node2", program, f"{day} {clock}", said] for clock, program, _, said in parts)
    text = write_table(names, [dict(zip(names, row, strict=True)) for row in cells])
    summary = SourceSummary(written_at=WRITTEN)
    blocks = [block.columns for block in scan_log(scanner(), io.BytesIO(text.encode()), summary)]
    assert {host for block in blocks for host in block["host"]} == {"node2"}
    events = (pair for block in blocks for pair in zip(block["local"], block["zone"], strict=True))
    return {(int(local % 86400 // 3600), offset) for local, offset in events}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("form", "hours_east"),
    [
        ("{} [UTC]", 0), ("{} (UTC)", 0), ("{}_utc", 0), ("{}Utc", 0), ("{} GMT", 0), ("{} (CET)", 1),
        ("{} [UTC+05:30]", 5.5), ("{} (GMT-8)", -8), ("{} +0200", 2), ("{} (Asia/Tokyo)", 9),
        ("{} [(UTC+01:00) Amsterdam, Berlin, Rome]", 1), ("{} [Pacific Time (US & Canada)]", -8),
        ("{} [Local Time]", None), ("{} (Mars/Olympus)", None), ("{} (../../etc/passwd)", None),
        ("{} (UTC+99)", None), ("{}_t", None),
    ],
)  # fmt: skip
def test_the_time_of_the_event_wins_and_has_the_zone_of_its_name(form, hours_east):
    offset = None if hours_east is None else hours_east * 3600
    assert read_times(form.format("TimeGenerated"), form.format("EventTime")) == {(21, offset)}


@pytest.mark.parametrize("zone", ["Europe/Berlin", "(UTC+01:00) Amsterdam, Berlin, Rome"])
def test_a_named_zone_has_summer_time(zone):
    assert read_times(f"TimeGenerated [{zone}]", f"EventTime [{zone}]", "2026-07-13") == {(21, 7200)}


@pytest.mark.parametrize("form", ["{}_s", "{}_CF", "{}.keyword", "{} (string)", " {} ", "@{}"])
def test_the_other_columns_are_known_by_their_plain_names(form):
    assert read_times("Time Generated", "Event Time", rename=form.format) == {(21, None)}
