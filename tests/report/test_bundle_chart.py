"""The chart of a whole bundle has every entry of the timeline, and never drops an outage or a fencing operation."""

import json
import re
from collections import Counter
from functools import cache
from math import inf

import pytest

from pcmklog.analyze import analyze, timeline_entries
from pcmklog.report import render
from pcmklog.report.chart.bundle.build import Position, build_bundle_chart, group_neighbours
from pcmklog.report.chart.bundle.summary import MAX_BARS, summarize_chart
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.types import list_rows
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.picture.plot_data import build_plot_data, list_ticks
from pcmklog.timeline.phases.model import Frame
from tests.support.page import FENCED, LATE_DATABASE, analyze_sample
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.report_large import vast
from tests.support.report_samples import minimal, rich
from tests.support.reports import examine_once

OLD_STACK, HEALTHY = "bundles/plugin-v0-with-v1.tar.bz2", "bundles/corosync3-healthy.tar.gz"
PARTITION = "bundles/corosync3-partition.tar.bz2"


@cache
def open_store(name):
    return examine_once(SAMPLES / name).store


def list_bars(chart, kind):
    return [
        bar for lane in chart["lanes"] for row in list_rows(lane["rows"]) if row["kind"] == kind for bar in row["bars"]
    ]


def find_row(chart, name, kind):
    (lane,) = (lane for lane in chart["lanes"] if spell_prose(lane["rows"][0]["title"]) == name)
    return next(row for row in lane["rows"] if row["kind"] == kind)


@pytest.mark.slow
@pytest.mark.parametrize("name", [FENCED, OLD_STACK, PARTITION, LATE_DATABASE])
def test_each_entry_of_the_timeline_has_one_tick_that_cites_its_line(name):
    chart = analyze_sample(name)["bundle_chart"]
    ticks = [bar for lane in chart["lanes"] for row in lane["rows"] for bar in row["bars"] if "entry" in bar]
    drawn = Counter((tick["began"], tick["entry"], tick["line"]["line"]) for tick in ticks)
    assert drawn == Counter(
        (one["at"], one["kind"], one["lines"][0]["line"]) for one in timeline_entries([SAMPLES / name])
    )


@pytest.mark.slow
def test_a_service_shows_its_outage_and_where_it_ran_before_and_after():
    row = find_row(analyze_sample(FENCED)["bundle_chart"], "vip", "service")
    bars = sorted((bar for bar in row["bars"] if "entry" not in bar), key=lambda bar: bar["began"])
    assert [(bar["kind"], spell_prose(bar["labels"][0])) for bar in bars] == [
        ("state", "On pcmk-3"),
        ("fault", "Down for up to 3 s"),
        ("state", "On pcmk-1"),
    ]
    down, up = [bar["began"] for bar in row["bars"] if "entry" in bar][-2:]
    (band,) = analyze_sample(FENCED)["postmortem"]["incidents"][0]["chart"]["bands"]
    assert band["began"] == bars[1]["began"] < down < bars[1]["ended"] == up  # its beginning is an estimate


@pytest.mark.slow
def test_fencing_is_drawn_in_the_lane_of_its_target_from_the_decision_to_the_result():
    wait, decision, result = find_row(analyze_sample(FENCED)["bundle_chart"], "pcmk-3", "fencing")["bars"]
    assert (decision["entry"], result["entry"]) == ("fencing-decided", "fenced")
    assert (wait["began"], wait["ended"]) == (decision["began"], result["began"])


@pytest.mark.slow
def test_an_orderly_stop_is_drawn_without_red():
    chart = analyze_sample(HEALTHY)["bundle_chart"]
    assert {bar["kind"] for bar in list_bars(chart, "service")} == {"state", "planned", "event"}
    assert not any(bar.get("is_fault") for bar in list_bars(chart, "membership"))


@pytest.mark.slow
def test_a_loss_of_quorum_in_a_partition_is_red():
    bars = list_bars(analyze_sample(PARTITION)["bundle_chart"], "membership")
    assert any(bar.get("is_fault") and spell_prose(bar["labels"][-1]) == "No quorum" for bar in bars)


@pytest.mark.slow
def test_the_tightest_limit_still_counts_every_entry_and_covers_every_outage():
    whole, folded = (build_bundle_chart([open_store(HEALTHY)], most=most) for most in (10_000, 1))

    def count_entries(chart):
        ticks = [bar for lane in chart["lanes"] for row in lane["rows"] for bar in row["bars"] if "entry" in bar]
        counts = (re.search(r"the first of (\d+) such events", spell_prose(tick["labels"][0])) for tick in ticks)
        return len(ticks), sum(int(count[1]) if count else 1 for count in counts)

    assert count_entries(folded)[0] < count_entries(folded)[1] == count_entries(whole)[0]
    stops, (merged,) = (
        [bar for bar in find_row(one, "p1", "service")["bars"] if bar["kind"] == "planned"] for one in (whole, folded)
    )
    assert (merged["began"], merged["ended"]) == (stops[0]["began"], stops[-1]["ended"])
    assert spell_prose(merged["labels"][-1]) == "3 similar periods"


def test_only_short_neighbours_of_one_sort_are_merged():
    items = [Position("a", at, at) for at in range(100)] + [Position("b", 5, 5), Position("a", 0, 99)]
    groups = group_neighbours(items, lambda item: item, 12)
    assert len(groups) <= 12
    assert sorted(item for group in groups for item in group) == sorted(items)
    assert groups[-2:] == [[items[-2]], [items[-1]]]


@pytest.mark.slow
def test_a_chart_has_only_the_wanted_nodes_and_time_range():
    since, until = parse_time("2026-11-22T07:00:09Z"), parse_time("2026-11-22T07:00:11.800Z")
    chart = build_bundle_chart([open_store(FENCED)], Frame(since, until), ["pcmk-3"])
    assert [lane["node"] for lane in chart["lanes"] if lane["node"]] == ["pcmk-3"]
    assert (parse_time(chart["began"]), parse_time(chart["ended"])) == (since, until)
    assert [bar["entry"] for bar in list_bars(chart, "fencing") if "entry" in bar] == ["fenced"]
    assert "fault" in {bar["kind"] for bar in find_row(chart, "vip", "service")["bars"]}  # it began before the range


@pytest.mark.slow
def test_a_host_is_hatched_until_its_logs_begin():
    first = find_row(analyze_sample(OLD_STACK)["bundle_chart"], "node2", "host")["bars"][0]
    assert (first["kind"], first["began"][11:19], first["ended"][11:19]) == ("silent", "07:40:46", "07:41:23")


def test_a_fenced_node_without_logs_has_a_lane():
    chart = analyze([RULE_SAMPLES / "FEN601/bad"], jobs=1)["bundle_chart"]
    assert "fenced" in [bar.get("entry") for bar in find_row(chart, "node3", "fencing")["bars"]]


@pytest.mark.parametrize("application_lines", [True, False])
def test_a_command_is_quoted_only_if_the_lines_of_applications_are_wanted(tmp_path, application_lines):
    (tmp_path / "messages").write_text(
        "Nov  2 10:15:01 n1 corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
        "Nov  2 10:16:00 n1 sudo[77]: alice : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/sbin/pcs resource ban web\n"
        "Nov  2 10:17:01 n1 corosync[40]:   [MAIN  ] Completed service synchronization, ready to provide service.\n"
    )
    chart = analyze([tmp_path], jobs=1, application_lines=application_lines)["bundle_chart"]
    assert [bar["entry"] for bar in list_bars(chart, "administration")] == ["command"]
    assert ("resource ban" in json.dumps(chart), "alice" in json.dumps(chart)) == (application_lines, application_lines)


def test_the_summary_of_a_crowded_chart_is_its_last_part():
    summary = summarize_chart(vast()["bundle_chart"], Frame(-inf, inf))
    assert summary["title"][0].startswith("Cluster activity in the last part of the logs")
    assert sum("entry" in bar for bar in summary["lanes"][0]["rows"][1]["bars"]) == MAX_BARS


@pytest.mark.slow
def test_the_image_of_a_report_without_an_incident_does_not_need_the_page():
    report = analyze([SAMPLES / HEALTHY], jobs=1, page=False)
    assert "Orderly move" in render(report, "svg")
    assert "bundle_chart" not in json.loads(render(report, "json"))


def test_the_plot_has_the_ticks_of_the_chart_and_a_mark_for_each_finding():
    data = build_plot_data(rich())
    assert [(lane["kind"], lane["label"]) for lane in data["lanes"] if lane["node"] == 0] == [
        ("name", "pcmk-1"),
        ("membership", "Membership"),
        ("pacemaker", "Pacemaker"),
        ("daemon", "crmd"),
    ]
    assert [tick.labels[0] for tick in list_ticks(data)] == [f"Pacemaker started on pcmk-{n}" for n in (1, 2, 3)]
    assert sorted(row["id"] for row in data["findings"]) == sorted(row["id"] for row in rich()["findings"])
    assert {data["lanes"][row["lane"]]["kind"] for row in data["findings"]} == {"findings"}
    assert build_plot_data(minimal()) is None


def test_the_plot_does_not_open_on_a_time_before_the_logs():
    report = rich()
    report["bundle_chart"]["began"] = min(row["at"] for row in report["findings"] if row["at"])
    for finding in report["findings"]:
        finding["severity"] = "error"
    data = build_plot_data(report)
    assert data["all"][0] == data["near"][0] < data["near"][1] <= data["all"][1]
