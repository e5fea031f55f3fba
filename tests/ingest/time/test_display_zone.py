"""`--display-tz`: one zone for every time that people read or type, UTC for what programs read."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier

import pytest

from pcmklog.analyze import analyze, answers, build_report, examine, lines, timeline, transitions, whois
from pcmklog.model import Given
from pcmklog.query import timeline as timelines
from pcmklog.query.sql import format_result
from pcmklog.query.timeline import rawlines
from pcmklog.query.transitions import text as transitions_text
from pcmklog.query.whois import render_text
from pcmklog.report import render, use_report_zone
from pcmklog.report.wording import format_other_zones
from pcmklog.timeline import Wanted
from pcmklog.words import clock
from tests.support.documents import fold
from tests.support.logs import COROSYNC_START, bundle, corosync, text
from tests.support.reports import sample_report

FENCED = "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
PARTITION = "sample_logs/bundles/corosync3-partition.tar.bz2"
TIME = re.compile(r"\b(\d\d):\d\d:\d\d\b")


def read_header(summary):
    return fold(summary.partition("\n\n")[0])


def without_words(report):
    """What programs read: times, ids, codes and proofs."""
    keys = ("id", "key", "code", "node", "at", "until", "caused_by", "evidence", "local")
    return [{key: finding[key] for key in keys} for finding in report["findings"]]


@pytest.mark.slow
def test_words_are_in_the_zone_and_data_in_utc(root, log):
    utc, tokyo = sample_report(root / PARTITION), analyze([root / PARTITION], display_tz="Asia/Tokyo")
    assert (utc["display_timezone"], tokyo["display_timezone"]) == ("UTC", "Asia/Tokyo")
    assert without_words(utc) == without_words(tokyo)
    for said in ("title", "explanation"):
        for one, other in zip(utc["findings"], tokyo["findings"], strict=True):
            hours = [[int(hour) for hour in TIME.findall(finding[said])] for finding in (one, other)]
            assert [(hour + 9) % 24 for hour in hours[0]] == hours[1]
    breaches = [[b["text"] for check in report["invariants"] for b in check["breaches"]] for report in (utc, tokyo)]
    assert "07:05:08" in breaches[0][0]
    assert "16:05:08" in breaches[1][0]
    # A report is shown in its own zone, whatever was analysed since.
    analyze(log)
    shown = render(tokyo, "text")
    assert "16:06:08 Asia/Tokyo" in read_header(shown)
    assert "16:04:32" in render(tokyo, "md")


@pytest.mark.slow
def test_a_kept_database_is_told_in_any_zone(root, tmp_path):
    kept = tmp_path / "kept.duckdb"
    made = analyze([root / PARTITION], database=kept, display_tz="+05:30")
    assert made["display_timezone"] == "UTC+05:30"
    again = analyze([kept])
    assert "07:05:08" in next(b["text"] for check in again["invariants"] for b in check["breaches"])


@pytest.mark.slow
@pytest.mark.parametrize(("zone", "shown"), [("node", "10am"), ("utc", "08:00"), ("+01:00", "9:00")])
def test_the_zone_of_the_nodes_can_be_asked_for(run, tmp_path, zone, shown):
    path = bundle(tmp_path, {"node1/corosync.log": text(corosync(0, COROSYNC_START))})
    done = run("timeline", path, "--tz", "+02:00", "--display-tz", zone, "--format", "json", "--around", shown)
    assert (done.returncode, done.stderr) == (0, "")
    assert "T08:00:00" in json.loads(done.stdout)["entries"][0]["at"]


def test_what_is_no_zone_is_one_line_and_exit_2(run, root):
    done = run("analyze", root / FENCED, "--display-tz", "Berlin", "--output", "-")
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr.count("\n") == 1
    assert "Europe/Berlin" in done.stderr


@pytest.mark.slow
def test_times_without_any_zone_are_not_called_utc(tmp_path):
    line = "Nov  2 10:00:00 node1 corosync[1]:   [TOTEM ] A processor failed, forming new configuration.\n"
    (tmp_path / "messages").write_text(line)
    report = analyze([tmp_path])
    assert "UTC" not in render(report, "text")
    assert "Times are given as the nodes logged them" in render(report, "postmortem")
    assert "Times are given in UTC" in render(analyze([tmp_path], given=Given(zones={"": "UTC"})), "text")


TOKYO, LIMA = "Asia/Tokyo", "America/Lima"
PLANNED = """\
2026-03-04T10:00:00+00:00 elm corosync[7]:   [TOTEM ] A processor failed, forming new configuration.
2026-03-04T10:00:05+00:00 elm pacemaker-schedulerd[8]:  notice: Calculated transition 4, saving inputs in pe-input-9.bz2
"""
VIEWS = {
    "report": (examine, (), lambda done: render(build_report(done), "text")),
    "timeline": (timeline, (Wanted(),), lambda found: timelines.render(found, "text")),
    "lines": (lines, (Wanted(),), lambda found: "".join(rawlines.render(found))),
    "whois": (whois, ("f1",), lambda found: render_text(found, 100)),
    "transitions": (transitions, ("4",), lambda found: transitions_text.render_details(found, 100)),
    "sql": (answers, (), lambda found: "".join(format_result(next(found.ask("from events")), "table"))),
}


@pytest.fixture
def log(tmp_path):
    (tmp_path / "messages").write_text(PLANNED)
    return [tmp_path / "messages"]


@pytest.mark.slow
@pytest.mark.parametrize("view", VIEWS)
def test_a_result_keeps_its_zone_whatever_is_analysed_later(log, view):
    ask, arguments, show = VIEWS[view]
    result = ask(log, *arguments, display_tz=TOKYO)
    examine(log, display_tz=LIMA, select=["MEM401"])
    shown = show(result)
    assert "19:00:0" in shown
    assert "05:00:0" not in shown
    assert LIMA not in shown


def test_an_analysis_leaves_no_zone_behind(log):
    analyze(log, display_tz=TOKYO)
    assert clock(0) == "00:00:00"


@pytest.mark.slow
def test_analyses_in_two_threads_keep_their_zones(log):
    both = Barrier(2, timeout=120)

    def find_title(zone):  # the threads take each step together
        report = analyze(log, display_tz=zone, select=["MEM401"], jobs=1, steps=lambda *_: both.wait())
        return report["findings"][0]["title"]

    with ThreadPoolExecutor(2) as threads:
        tokyo, lima = threads.map(find_title, (TOKYO, LIMA))
    assert ("19:00:00" in tokyo, "05:00:00" in lima) == (True, True)


def test_a_change_of_daylight_saving_time_does_not_make_the_nodes_zone_another_one(tmp_path):
    stamps = ("2026-10-25T01:00:00+02:00", "2026-10-25T04:00:00+01:00", "2026-10-25T05:00:00+01:00")
    banner = "node1 corosync[7]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"
    files = {"node1/messages": "".join(f"{stamp} {banner}\n" for stamp in stamps)}
    report = analyze([bundle(tmp_path, files)], display_tz="Europe/Berlin")
    with use_report_zone(report):
        assert format_other_zones(report) == ""
