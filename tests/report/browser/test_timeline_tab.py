"""The Timeline tab of a recorded trial draws what `pcmklog timeline` prints, and what the lab recorded."""

import re
from collections import Counter

import pytest

from pcmklog.analyze import timeline_entries
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.words import format_iso
from tests.support.page import driven, render_sample
from tests.support.paths import SAMPLES
from tools.score.trials.scoring import load_trial
from tools.score.trials.timeline.comparison import TimelineComparison
from tools.score.trials.timeline.hosts import check_fencings
from tools.score.trials.times import Span
from tools.score.trials.verdicts import Verdict

pytestmark = pytest.mark.slow

TRIO = "trials/trio/trio-logs.tar.xz"
OUTAGE_LOOKS = ("fault", "trouble", "planned")
READ_PLOT = """
  document.querySelector('[data-range=all]').click();
  await new Promise((resolve) => setTimeout(resolve, 500));
  const plot = document.getElementById('plot');
  const { tickvals, ticktext } = plot.layout.yaxis;
  const headings = plot.layout.annotations.filter((one) => one.text.includes('<b>'));
  const findHeading = (y) => /<b>(.*)<\\/b>/.exec(headings.findLast((one) => one.y < y).text)[1];
  seen.marks = plot.data.filter((trace) => trace.customdata?.[0]?.[0] === 'line').flatMap((trace) =>
    trace.customdata.map(([, place, since, entry], index) => ({
      look: trace.meta, place, since, entry, length: trace.base ? trace.x[index] : 0, tooltip: trace.hovertext[index],
      row: ticktext[tickvals.indexOf(trace.y[index])].trim(), heading: findHeading(trace.y[index]),
    })));
"""


@pytest.fixture(scope="module")
def marks(browser):
    """Everything that Plotly draws for the whole time of the logs."""
    return driven(browser, render_sample(TRIO), READ_PLOT)["marks"]


@pytest.fixture(scope="module")
def truth():
    return load_trial((SAMPLES / TRIO).parent)


def test_the_tab_has_the_same_events_as_the_timeline(marks):
    drawn = Counter((mark["since"], mark["entry"], mark["place"]) for mark in marks if mark.get("entry"))
    printed = Counter(
        (round(parse_time(entry["at"]) * 1000), entry["kind"], "{file}:{line}".format(**entry["lines"][0]))
        for entry in timeline_entries([SAMPLES / TRIO])
    )
    assert drawn == printed
    assert sum(mark["look"] == "unfenced" for mark in marks) == 10


def test_each_outage_that_a_client_noticed_has_a_bar(marks, truth):
    case = TimelineComparison(truth, [], [])
    record = case.record
    felt = [(group, span) for group in record.groups for span in record.list_felt(group) if case.span.has(span.since)]

    def is_drawn(group, outage):
        bars = (mark for mark in marks if mark["row"] == group and mark["look"] in OUTAGE_LOOKS)
        spans = (Span(bar["since"] / 1000, (bar["since"] + bar["length"]) / 1000) for bar in bars)
        return any(span.widen(record.slack_s).overlaps(outage) for span in spans)

    assert len(felt) > 20
    assert [f"{group} {outage}" for group, outage in felt if not is_drawn(group, outage)] == []


def test_each_recorded_fencing_has_a_mark_and_each_such_mark_happened(marks, truth):
    rows = [
        {
            "at": format_iso(mark["since"] / 1000),
            "earliest": None,
            "latest": None,
            "kind": mark["entry"],
            "node": mark["heading"],
            "text": mark["tooltip"],
            "details": {"peer": re.search(r"fenced by (\w+)", mark["tooltip"])[1]},
        }
        for mark in marks
        if mark["look"] == "fenced"
    ]
    case = TimelineComparison(truth, rows, [SAMPLES / TRIO])
    assert len(rows) == len(case.record.fencings) == 6
    assert [outcome for outcome in check_fencings(case) if outcome.verdict is not Verdict.RIGHT] == []
