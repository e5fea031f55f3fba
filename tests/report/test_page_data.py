"""What Python decides for the page: its time axis, copies of a message, diffs, durations, and what its files hide."""

import numpy as np
import pytest

from pcmklog.analyze import analyze
from pcmklog.ingest.time.message_order import LoggedLines
from pcmklog.privacy.standins import StandIns
from pcmklog.report import render
from pcmklog.report.data.lines import selection
from pcmklog.report.data.lines.messages import find_originals
from pcmklog.report.html.time_scale import TimeScale
from pcmklog.state.config.edit_wording import write_diff
from pcmklog.state.config.updates.edit import Edit
from tests.support.page import FENCED, LATE_DATABASE
from tests.support.paths import SAMPLES, unpack_sample
from tests.support.reports import list_missing_citations, sample_report, with_embedded_lines

MINUTE, DAY = 60_000, 86_400_000
PAIR = "/cib/configuration/resources/primitive[@id='db']/instance_attributes[@id='p']/nvpair[@id='n1']"


def test_idle_days_are_collapsed_and_short_incidents_keep_a_width():
    times = [DAY, DAY + MINUTE, 9 * DAY, 9 * DAY + MINUTE]
    first, end, second, last = map(TimeScale(0, 10 * DAY, times).place, times)
    assert 0 < first < end - 10 < end < second < last - 10 < 90
    assert TimeScale(0, 10 * MINUTE, [MINUTE]).knots == [(0, 0), (10 * MINUTE, 100)]


def test_only_a_message_in_another_log_of_the_same_node_and_time_is_a_copy():
    rows = [
        ("10 n1 lost", 2, "n1", 0, 10.0),
        ("10 n1 lost", 2, "n1", 0, 10.0),
        ("10.4 lost | id=2", 1, "n1", 1, 10.4),
        ("10.4 lost", 1, "n2", 2, 10.4),
        ("15.1 lost", 1, "n1", 1, 15.1),
    ]
    *columns, files, times = zip(*rows, strict=True)
    lines = LoggedLines(np.array(files), np.arange(len(rows)), np.array(times))
    assert find_originals(*columns, lines, lines.ts % 1 == 0).tolist() == [2, -1, -1, -1, -1]


@pytest.mark.parametrize(("name", "old", "new"), [("port", "Xy7q", "Zk9w"), ("passwd", "(hidden)", "(hidden)")])
def test_a_change_is_a_diff_without_secrets(name, old, new):
    edit = Edit("set", PAIR, {"value": "Zk9w"}, old={"id": "n1", "name": name, "value": "Xy7q"})
    assert [*write_diff(edit, {})] == [
        "@@ resources > primitive db > instance_attributes p",
        f'- <nvpair id="n1" name="{name}" value="{old}">',
        f'+ <nvpair id="n1" name="{name}" value="{new}">',
    ]


@pytest.mark.slow
def test_the_longest_wait_of_an_outage_stands_out_beside_the_fencing_and_the_operations():
    (chart,) = sample_report(SAMPLES / FENCED)["durations"]
    assert {row["kind"] for row in chart["rows"]} >= {"outage", "fencing", "transition", "operation"}
    waits = sorted(chart["rows"][0]["bars"], key=lambda bar: bar["span"][1] - bar["span"][0])
    assert (waits[0]["is_awaited"], waits[-1]["is_awaited"]) == (False, True)


@pytest.mark.slow
@pytest.mark.parametrize("application_lines", [True, False])
def test_a_page_with_few_of_the_lines_has_each_cited_one(monkeypatch, application_lines):
    monkeypatch.setattr(selection, "MAX_WHOLE_LINES", 100)
    monkeypatch.setattr(selection, "MAX_LINES", 20)
    page = render(analyze([SAMPLES / LATE_DATABASE], application_lines=application_lines, jobs=1), "html")
    assert list_missing_citations(page) == []
    assert ("Event Scheduler" in with_embedded_lines(page)) == application_lines  # just above the cause


@pytest.mark.slow
@pytest.mark.parametrize("redacts", [False, True])
def test_files_listings_and_differences_are_masked_and_redacted(tmp_path, redacts):
    unpack_sample(SAMPLES / LATE_DATABASE, tmp_path)
    for number, cib in enumerate(sorted(tmp_path.rglob("cib.xml"))):
        pair = f'<nvpair id="x" name="db_passwd" value="Xy7geheim{number}"/></instance_attributes>'
        cib.write_text(cib.read_text().replace("</instance_attributes>", pair, 1))
    report = analyze([tmp_path], redact=StandIns() if redacts else None, jobs=1)
    assert {row["group"] for row in report["documents"]} >= {"listing", "change", "difference", "configuration"}
    page = render(report, "html")
    shown = with_embedded_lines(page)
    assert ("db_passwd" in shown, "Xy7geheim" in shown) == (True, False)
    assert ("app2" in shown, "10.20.0." in shown) == (not redacts, not redacts)
    assert list_missing_citations(page) == []
