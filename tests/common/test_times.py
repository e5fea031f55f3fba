"""An unknown time is neither before nor after any other, and no date stands in for it."""

import pytest

from pcmklog.common import times
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.model import Finding
from pcmklog.report import render
from tests.support.reports import analyze_briefly

CONTROLLER = "node1 pacemaker-controld[85]: notice:"
STARTED = f"{CONTROLLER} Result of start operation for db on node1: ok\n"
START_FAILED = f"{CONTROLLER} Result of start operation for db on node1: error (Connection refused)\n"
RECORDED_FAILURE = (
    "node1 pacemaker-schedulerd[84]: warning: Unexpected result (error) was recorded for monitor of db on node1 "
    "at Nov 22 06:59:10 2026\n"
)


@pytest.mark.parametrize(
    ("compare", "expected"),
    [
        (times.is_before, [True, False, False]),
        (times.is_at_or_before, [True, True, False]),
        (times.is_at_or_after, [False, True, True]),
        (times.is_after, [False, False, True]),
    ],
)
def test_only_known_times_have_an_order(compare, expected):
    assert [compare(ts, 0.0) for ts in (-1.0, 0.0, 1.0)] == expected
    assert not any(compare(*pair) for pair in ((None, 5.0), (5.0, None), (None, None)))


def test_an_unknown_time_is_in_no_range_and_near_no_time():
    assert times.is_between(5.0, 5.0, 5.0)
    assert not times.is_between(None, -1.0, 1.0)
    assert not times.is_between(5.0, None, 6.0)
    assert times.are_near(7.0, 5.0, 2.0)
    assert not times.are_near(None, None, 2.0)


def test_unknown_times_are_sorted_outside_all_others():
    assert sorted([5.0, None, -5.0], key=times.unknown_first) == [None, -5.0, 5.0]
    assert sorted([5.0, None, -5.0], key=times.unknown_last) == [-5.0, 5.0, None]
    assert (times.find_latest(None, -5.0), times.find_latest(None)) == (-5.0, None)


def test_the_first_second_of_1970_is_a_known_time():
    dated = Finding(None, "", at=0.0)
    assert times.keep_dated_findings([Finding(None, ""), dated]) == [dated]


def test_an_index_keeps_undated_rows_apart():
    undated, dated = make_row(id=1, node="node1", ts=None), make_row(id=2, node="node1", ts=1.0)
    index = TimeIndex([undated, dated])
    assert index.around("node1", 0.0, before=5.0, after=5.0) == [dated]
    assert index.around("node1", None, before=5.0, after=5.0) == [undated]
    assert index.around("node2", None) == []


def analyze_with_undated_excerpt(directory, excerpt):
    (directory / "messages").write_text(f"Nov 22 07:01:10 {STARTED}")
    (directory / "excerpt.log").write_text(excerpt)
    return analyze_briefly([directory], jobs=1)


@pytest.mark.slow
def test_a_dated_start_is_no_recovery_from_an_undated_failure(tmp_path):
    report = analyze_with_undated_excerpt(tmp_path, START_FAILED)
    assert "crm_resource --cleanup -r db" in render(report, "postmortem")


@pytest.mark.slow
def test_an_undated_line_that_quotes_a_date_is_analysed(tmp_path):
    report = analyze_with_undated_excerpt(tmp_path, RECORDED_FAILURE)
    assert "RSC803" in {finding["code"] for finding in report["findings"]}
