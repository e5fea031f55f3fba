"""The charts of startups and shutdowns: their rows, their faults, and their share of the page."""

import json
import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.privacy.standins import StandIns
from pcmklog.report import render
from pcmklog.report.html.sequence_charts import MAX_PLAIN
from pcmklog.report.sequences.listing import MAX_ON_PAGE, select_sequences
from tests.support.chart_invariants import list_rows
from tests.support.page import LATE_DATABASE, analyze_sample, render_sample
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

HEALTHY, WHOLE_SECONDS = "bundles/corosync3-healthy.tar.gz", "bundles/corosync2-stopped-under-pacemaker.tar.gz"
MIXED = "bundles/plugin-v0-with-v1.tar.bz2"


def get_chart(sample, name):
    return next(row["chart"] for row in analyze_sample(sample)["sequence_charts"] if row["id"] == name)


def map_rows(chart):
    def spell(title):
        return "".join(part if isinstance(part, str) else part["text"] for part in title)

    return {spell(row["title"]): row for row in list_rows(chart)}


def is_red(chart):
    return any(bar["kind"] == "fault" or bar.get("is_fault") for row in list_rows(chart) for bar in row["bars"])


@pytest.mark.parametrize("sample", [HEALTHY, LATE_DATABASE, WHOLE_SECONDS, MIXED])
def test_each_sequence_has_a_chart_and_only_a_faulty_one_is_red(sample):
    for sequence in analyze_sample(sample)["sequences"]:
        chart = get_chart(sample, sequence["id"])
        assert chart["began"] < sequence["began"] <= sequence["ended"] < chart["ended"]
        assert is_red(chart) == bool(sequence["faults"] or sequence["deviations"]), sequence["id"]


def test_daemons_are_indented_below_the_one_that_forked_them():
    depths = {name: row["depth"] for name, row in map_rows(get_chart(LATE_DATABASE, "s4")).items() if "depth" in row}
    assert depths.pop("pacemakerd") == 1
    assert [*depths.values()] == [2] * 6


def test_a_broken_order_is_an_arrow_back_in_time():
    chart = get_chart(LATE_DATABASE, "s6")
    rows, (arrow,) = map_rows(chart), chart["arrows"]
    assert (arrow["source"]["row"], arrow["target"]["row"]) == (rows["mariadb.service"]["key"], rows["api"]["key"])
    assert arrow["source"]["at"] > arrow["target"]["at"]


def test_an_order_whose_first_step_never_came_has_a_vertical_arrow():
    chart = get_chart(MIXED, "s4")
    rows, (arrow,) = map_rows(chart), chart["arrows"]
    assert (arrow["source"]["row"], arrow["target"]["row"]) == (rows["Pacemaker"]["key"], rows["Corosync"]["key"])
    assert arrow["source"]["at"] == arrow["target"]["at"]


def test_the_version_of_the_plugin_is_labelled_only_if_the_nodes_differ():
    charts = [get_chart(MIXED, "s1"), get_chart(MIXED, "s3"), get_chart(LATE_DATABASE, "s6")]
    assert [map_rows(chart)["Corosync"]["remark"] for chart in charts] == ["ver: 0", "ver: 1", ""]


def test_a_whole_second_keeps_the_order_of_a_clean_shutdown_and_gets_no_fraction():
    rows = map_rows(get_chart(LATE_DATABASE, "s3"))
    stops = {name: bar for name, row in rows.items() for bar in row["bars"] if bar["kind"] == "operation"}
    assert stops["pacemaker-controld"]["ended"] <= stops["Corosync"]["began"]
    assert stops["Corosync"]["is_coarse"]
    report = analyze_sample(LATE_DATABASE)
    page = render(report | {"sequences": report["sequences"][2:3]}, "html").partition('id="sequence-s3"')[2]
    tooltip = re.search(r'title="Corosync: Stop\n([^"]*)"', page)[1]
    assert re.findall(r"\d\d:\d\d:[\d.]+", tooltip) == ["10:50:19", "10:50:20"]


def test_only_a_report_without_an_incident_has_a_chart_of_the_cluster():
    chart = analyze_sample(HEALTHY)["cluster_chart"]
    assert [lane["node"] for lane in chart["lanes"] if lane["node"]] == ["alpha", "beta", "gamma"]
    assert not is_red(chart)
    assert analyze_sample(LATE_DATABASE)["cluster_chart"] is None


def test_of_hundreds_the_page_keeps_the_faulty_and_the_latest_and_packs_their_charts():
    report = analyze_sample(LATE_DATABASE)
    sources = [5, *[3] * 400]
    many = {
        key: [report[key][place] | {"id": f"s{number}"} for number, place in enumerate(sources, 1)]
        for key in ("sequences", "sequence_charts")
    }
    kept = [row["id"] for row in select_sequences(many["sequences"])]
    assert (len(kept), kept[0], kept[-1]) == (MAX_ON_PAGE, "s1", "s401")
    page = render(report | many, "html")
    assert len(re.findall(r'data-chart="s\d+"', page)) == MAX_PLAIN
    assert len(page) - len(render_sample(LATE_DATABASE)) < 20_000 * MAX_ON_PAGE


def test_a_json_report_has_the_tables_without_the_charts():
    page = render(json.loads(render(analyze_sample(LATE_DATABASE), "json")), "html")
    assert (page.count('<table class="steps">'), page.count('data-chart="s')) == (8, 0)


def test_redaction_covers_the_charts():
    report = analyze([SAMPLES / HEALTHY], jobs=1, redact=StandIns())
    assert report["sequence_charts"]
    assert not re.search(
        "alpha|beta|gamma", json.dumps([report["sequence_charts"], report["cluster_chart"], report["bundle_chart"]])
    )


@pytest.mark.slow
def test_each_of_several_clusters_has_the_charts_of_its_own_sequences_and_incidents():
    names = ("corosync2-stopped-under-pacemaker.tar.gz", "plugin-v1-stop-refused.tar.bz2")
    report = analyze([SAMPLES / "bundles" / name for name in names], jobs=1)
    drawn = {row["id"]: row["chart"]["lanes"][0]["node"] for row in report["sequence_charts"]}
    assert drawn == {row["id"]: row["node"] for row in report["sequences"]}
    incidents = [*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"]]
    assert [bool(incident["chart"]["arrows"]) for incident in incidents] == [True, True]
