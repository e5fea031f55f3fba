"""The page shows its times in any zone, as if the report had been written in that zone."""

import re
from copy import deepcopy

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from pcmklog.report.blocks.quotations import NODE_TIME_REMARK
from tests.support.logs import bundle
from tests.support.page import LATE_DATABASE, ROWS, analyze_sample, render_sample
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

READ_TEXT = """[...document.querySelectorAll('header.top, main, footer, #leads')].map((part) => {
  const copy = part.cloneNode(true);
  copy.querySelectorAll('svg, .ticks, .chart-axis, .js-plotly-plot').forEach((one) => one.remove());
  return copy.textContent; }).join()"""
CLOCK = re.compile(r"\d\d:\d\d:\d\d")
VERBATIM = "[...document.querySelectorAll('main :is(code, .quote, .excerpt)')].map((one) => one.textContent)"
CONTROLLER = "n1 pacemaker-controld[65]: notice: Result of {} operation for web on n1: {}"


def render_outage(directory, times, **options):
    """Return the page on a resource that starts, fails, stops and starts again at these times."""
    results = (("start", "ok"), ("monitor", "error"), ("stop", "ok"), ("start", "ok"))
    log = "".join(f"{at} {CONTROLLER.format(*result)}\n" for at, result in zip(times, results, strict=True))
    return render(analyze([bundle(directory, {"n1/messages": log})], jobs=1, **options), "html")


def test_every_time_is_that_of_a_report_in_the_chosen_zone(reader):
    reader.open(render(analyze([SAMPLES / LATE_DATABASE], display_tz="Asia/Kathmandu", jobs=1), "html"))
    expected = CLOCK.findall(re.sub(r"local time \S+", "", reader.evaluate(READ_TEXT)))
    reader.open(render_sample(LATE_DATABASE))
    verbatim = reader.evaluate(VERBATIM)
    reader.click("#zone-menu summary")
    reader.fill("#zone-other", "Asia/Kathmandu")
    reader.follow("#zone-apply")
    assert CLOCK.findall(reader.evaluate(READ_TEXT)) == expected
    assert reader.evaluate(VERBATIM) == verbatim
    assert all(tick.startswith("16:3") for tick in reader.read(".chosen .chart-tick[data-at]"))
    reader.click("#log-open")
    assert {time[:4] for time in reader.read(f"{ROWS} .at")} == {"16:3"}


@pytest.mark.also_in_firefox
def test_a_time_gets_its_date_if_the_zone_moves_it_to_another_day(reader, tmp_path):
    times = [f"2026-03-05T{time}+00:00" for time in ("22:00:00", "22:59:50", "22:59:55", "23:00:20")]
    reader.open(render_outage(tmp_path, times), query="?zone=Europe/Berlin")
    assert "2026-03-05 23:59:50" in reader.read(".when")[0]
    assert "2026-03-06 00:00:20" in reader.read(".of-impact p")[0]
    assert reader.read(".events time")[-1] == "2026-03-06 00:00:20"
    reader.open(render_outage(tmp_path / "again", times), query="?zone=Asia/Tokyo")
    assert re.findall(r"\d{4}-\d\d-\d\d", " ".join([reader.read(".when")[0], *reader.read(".of-impact p")])) == [
        "2026-03-06"
    ]


@pytest.mark.parametrize(("written", "chosen"), [("UTC", "Europe/Berlin"), ("Europe/Berlin", "UTC")])
def test_the_end_of_summer_time_is_converted_in_both_directions(reader, tmp_path, written, chosen):
    times = [f"2026-10-25T{time}+00:00" for time in ("00:10:00", "00:59:50", "00:59:55", "01:00:20")]
    reader.open(render_outage(tmp_path, times, display_tz=written), query=f"?zone={chosen}")
    expected = ["00:59:50", "01:00:20"] if chosen == "UTC" else ["02:59:50", "02:00:20"]
    assert [*dict.fromkeys(CLOCK.findall(" ".join(reader.read(".events time"))))] == expected
    assert CLOCK.findall(reader.read(".of-impact p")[0])[-1] == expected[-1]


def test_the_period_of_the_incidents_and_the_tooltips_follow_a_zone_in_which_the_logs_cross_midnight(reader):
    reader.open(render(analyze([SAMPLES / "trials/trio"], jobs=1), "html"), query="?zone=UTC-02:20")
    period = "began on 2026-12-28 between 23:45:11 and 2026-12-29 00:19:14 UTC-02:20"
    assert period in reader.read("#overview .short-answer")[0]
    tooltip = reader.evaluate("document.querySelector('.chart-bar[title*=\"Link 0 from oslo\"]').title")
    assert {time[:4] for time in CLOCK.findall(tooltip)} == {"23:5"}


def test_a_log_message_in_a_title_keeps_its_time(reader):
    report = deepcopy(analyze_sample(LATE_DATABASE))
    quote = "the lease of 2026-12-26 09:00:00 ended at 10:52:33"
    report["findings"][0] |= {"title": f"api failed at 10:52:34: {quote}.", "quote": quote}
    reader.open(render(report, "html"), query="?zone=UTC%2B2#findings")
    assert f"api failed at 12:52:34: {quote}." in reader.evaluate("document.getElementById('findings').textContent")


def test_a_command_with_a_time_stays_and_gets_a_remark(reader):
    report = deepcopy(analyze_sample(LATE_DATABASE))
    command = "journalctl --since '2026-12-26 10:50:00'"
    report["postmortem"]["incidents"][0]["prevention"] = [f"Read the journal:\n`{command}`"]
    reader.open(render(report, "html"), query="?zone=UTC%2B2")
    assert reader.read(".actions li:last-child .command code") == [command]
    assert reader.read(".actions .command-zone") == [NODE_TIME_REMARK.format("UTC")]


def test_logs_without_a_zone_have_no_switch(reader, tmp_path):
    times = [f"Mar  5 10:0{minute}:00" for minute in range(4)]
    reader.open(render_outage(tmp_path, times), query="?zone=Asia/Tokyo")
    assert reader.read("#zone-menu") == []
    assert reader.read(".events time")[-1] == "10:03:00"


def test_an_unknown_zone_is_refused(reader):
    reader.open(render_sample(LATE_DATABASE), query="?zone=Mars/Olympus")
    reader.click("#zone-menu summary")
    reader.fill("#zone-other", "IST")
    reader.click("#zone-apply")
    assert (len(reader.read("#zone-problem")), reader.read("#zone-menu .zone-name")) == (1, ["UTC"])


def test_the_words_of_an_author_keep_their_times(reader, tmp_path):
    (tmp_path / "notes.md").write_text("Cause: The disk was slow at 10:52:27.", encoding="utf-8")
    page = render(analyze([SAMPLES / LATE_DATABASE], notes=tmp_path / "notes.md", jobs=1), "html")
    reader.open(page, query="?zone=UTC%2B2")
    assert CLOCK.findall(" ".join(reader.read(".headline, .of-cause p"))) == ["10:52:27"] * 2
    assert CLOCK.findall(reader.read(".of-impact p")[0])[0] == "12:52:28"
