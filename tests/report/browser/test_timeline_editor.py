"""The timeline is edited in the page, and the saved notes give the same timeline in every report."""

from importlib.resources import files

import pytest

from pcmklog import pipeline
from pcmklog.analyze import build_report
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from tests.support.page import LATE_DATABASE, PICKED, ROWS, render_sample
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow

READ_TIMELINE = """[...document.querySelectorAll('.events tbody tr')].filter((row) => row.checkVisibility())
  .map((row) => ['mark', 'time', 'node', 'words', 'source']
  .map((part) => row.querySelector(`.event-${part}`).innerText))"""
MARKS = (".chart-mark", ".events .mark")
READ_MARKS = """(selector) => [...document.querySelectorAll(selector)]
  .map((mark) => `${mark.textContent} ${Date.parse(mark.dataset.around)}`).sort()"""


@pytest.fixture(scope="module")
def done():
    return pipeline.explain(examine_once(SAMPLES / LATE_DATABASE))


def read_timeline(reader):
    """Return the cells of the rows, and check that the chart has the same marks."""
    in_chart, in_table = (reader.evaluate(f"({READ_MARKS})('.chosen {kind}')") for kind in MARKS)
    assert in_chart == in_table != []
    return reader.evaluate(READ_TIMELINE)


def add_entry(reader, time, text):
    reader.click(".timeline-tools > button")
    reader.fill(".event-when input", time)
    reader.fill(".event-what input", text)
    reader.press("Enter")


def reword_entry(reader, row, text):
    reader.click(f".events tbody tr:nth-child({row}) [title^=Reword]")
    reader.fill(".event-what input", text)
    reader.press("Enter")


def test_an_edited_timeline_is_the_same_after_a_round_trip_through_notes(reader, done):
    reader.open(render_sample(LATE_DATABASE), query="?tab=log")
    ours = read_timeline(reader)
    reword_entry(reader, 2, "It <b>booted</b> | with `--safe`")
    reader.click(".events tbody tr:nth-child(1) [title^=Hide]")
    reader.fill("#log-text", "ready for connections")
    reader.click(ROWS)
    reader.click("#line button", "Pin")
    assert [reader.evaluate(f"document.querySelector('{PICKED}').dataset.mark")] == reader.read(".is-noted .mark")
    add_entry(reader, "10:52:30", "CET is what the customer uses.")
    add_entry(reader, "2026-12-27 08:00", "The vendor answered")
    reader.reload()
    edited = read_timeline(reader)
    assert len(edited) == len(ours) + 2
    assert {"It <b>booted</b> | with --safe.", "The vendor answered."} < {row[3] for row in edited}

    reader.click("#notes-open")
    report = build_report(done._replace(notes=parse_notes(notes := reader.download("#notes-save"))))
    assert report["case_notes"]["warnings"] == []
    table = render(report, "postmortem").partition("## Timeline")[2].partition("##")[0].strip().splitlines()[2:]
    times = (line.split(" | ")[0].strip("| ") for line in table)
    assert [*filter(None, times)] == [row[1] for row in edited]  # a row without a time marks a long gap
    page = render(report, "html")
    reader.open(page, query="?tab=notes")
    assert read_timeline(reader) == edited
    assert reader.download("#notes-save").replace(".000Z", "Z") == notes

    customer = reader.download("#notes-page")
    assert ours[0][3] not in customer.replace("<code>", "").replace("</code>", "")
    assert ours[1][3] not in customer
    reader.click(".event-status button")
    reader.click(".events .is-hidden button")
    reader.click(".events [data-noted*=booted] [title^=Reword]")
    reader.click(".event-editor .link")
    texts = [row[3] for row in read_timeline(reader)]
    assert [text for text in texts if text in {row[3] for row in ours}] == [row[3] for row in ours]


def test_an_added_entry_can_be_moved_removed_and_restored(reader):
    reader.open(render_sample(LATE_DATABASE), query="?zone=Asia/Tokyo")
    ours = read_timeline(reader)
    add_entry(reader, "soon", "A call.")
    assert reader.read(".event-editor") != []
    reader.fill(".event-when input", "19:00")
    reader.press("Enter")
    assert read_timeline(reader)[0][:4] == ["1", "19:00:00", "", "A call."]
    assert reader.evaluate("document.getElementById('notes-timeline').value") == "2026-12-26T10:00:00Z A call."
    reader.click(".events .is-noted [title^=Reword]")
    reader.fill(".event-when input", "12:00 UTC+1")
    reader.press("Enter")
    assert read_timeline(reader)[-1][1:4] == ["20:00:00", "", "A call."]
    reader.click(".events .is-noted [title^=Remove]")
    assert read_timeline(reader) == ours
    reader.click(".event-status button", "Undo")
    assert len(read_timeline(reader)) == len(ours) + 1


def test_the_page_says_which_lines_of_a_draft_have_no_effect(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    ours = read_timeline(reader)
    reader.fill("#notes-hidden_entries", f"{ours[0][4]}\nsyslog:999999")
    reader.fill("#notes-timeline", "14:20 IST a call")
    assert [row[1:] for row in read_timeline(reader)] == [row[1:] for row in ours[1:]]
    assert len(reader.read(".event-status .problem")) == 2


def test_the_edits_of_a_redacted_page_apply_with_its_map(reader, run, tmp_path):
    command = ("analyze", SAMPLES / LATE_DATABASE, "--redact", "--map", tmp_path / "map.json", "--format", "html")
    reader.open(run(*command, "--output", "-").stdout, query="?tab=notes")
    reword_entry(reader, 2, "It started.")
    reader.click(".events tbody tr:nth-child(1) [title^=Hide]")
    edited = read_timeline(reader)
    (tmp_path / "notes.md").write_text(reader.download("#notes-save"), encoding="utf-8")
    page = run(*command, "--notes", tmp_path / "notes.md", "--output", "-").stdout
    reader.open(page)
    assert (read_timeline(reader), reader.read(".event-status .problem")) == (edited, [])
    assert "app2" not in page


@pytest.mark.parametrize("dark", [False, True])
def test_the_editor_and_the_menus_are_accessible(reader, dark):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes", dark=dark)
    reader.fill("#notes-cause", "The disk was slow.")
    add_entry(reader, "10:52:30", "A call.")
    reader.click(".events tbody tr:nth-child(1) [title^=Hide]")
    reader.click(".event-status button")
    reader.click(".timeline-tools > button")
    reader.evaluate("document.querySelectorAll('.menu').forEach((menu) => { menu.open = true; })")
    reader.evaluate((files("axe_core_python") / "axe.min.js").read_text("utf-8"))
    check = "axe.run('#page-tools, .chosen > .line, .of-timeline, #notes')"
    assert reader.evaluate(f"{check}.then(({{ violations }}) => violations.map((one) => one.id))") == []


def test_the_chart_drops_our_words_for_an_entry_that_was_reworded(reader):
    reader.open(render_sample(LATE_DATABASE))
    assert "Start failed" in reader.read(".chosen .chart-label")
    reader.click(".events [data-key$=':654'] [title^=Reword]")
    reader.fill(".event-what input", "The service had a problem")
    reader.press("Enter")
    assert "Start failed" not in reader.read(".chosen .chart-label")
