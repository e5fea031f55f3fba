"""A bundle in a notebook: its tables as data frames, its timeline as a figure."""

import duckdb
import pandas as pd
import pytest

from pcmklog.analyze import analyze, answers
from pcmklog.database.views import load_view_scripts
from pcmklog.model import PcmklogError
from pcmklog.notebook import Analysis


@pytest.fixture(scope="module")
def case(root):
    return Analysis(root / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz")


@pytest.mark.slow
def test_findings_are_those_of_the_report(case):
    assert [*case.findings.code] == [finding["code"] for finding in case.report["findings"]]
    fenced = case.findings.set_index("code").loc["FEN601"]
    assert fenced.node == "pcmk-3"
    assert fenced["at"].floor("s") == pd.Timestamp("2026-11-22 07:00:08", tz="UTC")


def test_the_step_table_is_a_data_frame_of_texts_or_of_seconds(case):
    texts, seconds = case.step_table(), case.step_table("s1", in_seconds=True)
    assert [*texts.loc["Daemons forked"]] == ["6 by pacemakerd"] * 3
    assert (seconds.loc["Corosync started"] == 0).all()
    assert (seconds.loc["Joined the cluster"] > 0).all()


def test_tables_have_moments_in_utc(case):
    started = case.events.query("kind == 'corosync.started'")
    assert sorted(started.node) == ["pcmk-1", "pcmk-2", "pcmk-3"]
    assert {str(column.dtype.tz) for column in (case.events.ts, case.lives.began, case.sequences.began)} == {"UTC"}


def test_a_query_in_sql_is_a_frame(case):
    found = case.frame("select node, count(*) as lines from event where kind = ? group by node", "corosync.started")
    assert {*found.columns} == {"node", "lines"}
    assert found.lines.sum() == 3


def test_times_have_no_rounding_noise(case):
    assert pd.Timestamp("2026-11-22 06:59:23.296", tz="UTC") in {*case.events.logged}
    for column in (case.events.ts, case.lives.began, case.lives["last"], case.sequences.ended):
        assert {*column.dropna().dt.nanosecond} == {0}


def test_views_and_tables_can_be_joined(case):
    found = case.frame("select f.time, n.name from findings f join node n on n.name = f.node where code = ?", "FEN601")
    assert ([*found.name], str(found.time.dtype.tz)) == (["pcmk-3"], "UTC")


def test_a_name_means_the_same_view_as_in_sql(case):
    assert "asked" in case.frame("from fencing")
    assert "asked" in case.frame("from pcmklog.fencing")
    assert "wanted" in case.frame("from main.fencing")


def test_the_report_reads_the_tables_even_after_a_wrong_query(root):
    case = Analysis(str(root / "sample_logs/rules/FEN601/bad"))
    with pytest.raises(duckdb.BinderException):
        case.frame("select wanted from fencing")
    assert ([*case.findings.code], case.report["unread"]) == (["FEN601"], [])


def test_a_query_for_a_part_of_the_log_does_not_shorten_later_answers(case):
    late = case.frame("from log where time >= '2026-11-22 07:00:08'")
    early = case.frame("from LOG where time < ?", pd.Timestamp("2026-11-22 07:00:08", tz="UTC"))
    assert 0 < len(late) < len(early) + len(late) == len(case.frame("from log"))


@pytest.mark.slow
def test_each_view_has_the_columns_and_rows_that_sql_shows(root, tmp_path):
    bundle, saved = root / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz", tmp_path / "case.db"
    cases = [Analysis(bundle, database=saved), Analysis(saved)]
    session = answers([bundle], secrets=True)
    for name in load_view_scripts():
        answer = next(session.ask(f"from {name}"))
        expected = (answer.names, sum(map(len, answer.batches)))
        for case in cases:
            frame = case.frame(f"from {name}")
            assert (tuple(frame.columns), len(frame)) == expected, name
    assert all(case.report["incidents"] for case in cases)


@pytest.mark.slow
def test_the_figure_has_every_finding_and_the_events_of_the_report(case):
    figure = case.figure()
    shown = {key for trace in figure.data if trace.customdata is not None for key in trace.customdata}
    assert shown == {finding["id"] for finding in case.report["findings"] if finding["at"]}
    assert {"Fenced", "Failure", "Fault or outage", "Running"} <= {trace.name for trace in figure.data}
    assert "pcmk-3 Corosync" in figure.layout.yaxis.ticktext


def test_what_a_log_says_is_no_markup_in_the_figure(tmp_path):
    (tmp_path / "corosync.log").write_text(
        "Nov 02 10:15:01 node1 corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
        "Nov 02 10:15:02 node1 corosync[40]:   [MAIN  ] parse error in config: <b>x</b>\n"
    )
    told = str(Analysis(tmp_path).figure().to_json())
    assert "<b>x</b>" not in told.replace("\\u003c", "<").replace("\\u003e", ">")


def test_a_bundle_that_is_none_is_told(tmp_path):
    with pytest.raises(PcmklogError, match="does not exist"):
        Analysis(tmp_path / "nothing")


def test_scripts_may_name_bundles_as_strings(tmp_path):
    (tmp_path / "corosync.conf").write_text("totem {\n  version: 2\n}\n")
    assert analyze([str(tmp_path / "corosync.conf")])["bundle"]["name"] == "corosync.conf"


def test_the_figure_shows_the_fencing_of_a_node_without_logs(root):
    figure = Analysis(root / "sample_logs/rules/FEN601/bad").figure()
    (mark,) = (trace for trace in figure.data if trace.name == "Fenced")
    assert "node3" in figure.layout.yaxis.ticktext[mark.y[-1]]


@pytest.mark.slow
def test_the_report_follows_the_options_of_the_analysis(root):
    sample, options = root / "sample_logs/ordering/late-database.tar.xz", {"page": False, "application_lines": False}
    assert Analysis(sample, **options).report == analyze(sample, **options)
