"""A conclusion is written in the page, survives a reload, and leaves it as notes or as a page for the customer."""

import base64
import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.page import LATE_DATABASE, ROWS, render_sample
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

FIELDS = {
    "cause": "<i>disk</i>\n\n## gone\nFix: none",
    "timeline": "14:20 the customer called",
    "fix": "Look:\n`lsblk`",
    "now": "Run:\n```\ncat <<EOF\n  a: `id`\n\nFix: b\nEOF\n```",
}


def write_notes(reader, **fields):
    """Pin a log line and a line of a file, and fill in some fields."""
    reader.open(render_sample(LATE_DATABASE), query="?tab=log")
    for search in ("ready for connections", "cluster_name:"):
        reader.fill("#log-text", search)
        reader.click(ROWS)
        reader.click("#line button", "Pin")
    reader.click("#notes-open")
    for name, text in fields.items():
        reader.fill(f"#notes-{name}", text)


def test_saved_notes_are_verified_and_stay_text(reader, tmp_path):
    write_notes(reader, **FIELDS)
    (tmp_path / "notes.md").write_text(saved := reader.download("#notes-save"), encoding="utf-8")
    page = render(analyze([SAMPLES / LATE_DATABASE], notes=tmp_path / "notes.md", jobs=1), "html")
    assert "(2 of 2 verified)" in page
    assert "<i>disk" not in page
    reader.open(page, query="?tab=notes")
    assert reader.read(".headline") == ["<i>disk</i>"]
    again = reader.download("#notes-save")
    assert reader.read(".drafted") == []
    assert "Fix: Look:\n  `lsblk`" in again
    assert f"Now: {FIELDS['now']}" in again
    assert "14:20:00.000Z the customer called" in again
    assert "\nTime zone: UTC\n" in saved
    assert again.count("Evidence:") == saved.count("Evidence:") == 2


@pytest.mark.also_in_firefox
def test_the_draft_is_in_the_story_until_it_is_discarded(reader):
    write_notes(reader, cause="<b>A slow recovery</b>")
    reader.reload()
    reader.click("#notes-discard")
    assert reader.read(".drafted") == []
    reader.click("#notes-status button", "Undo")
    told = " ".join(reader.read(".chosen .row:is(.of-cause, .of-evidence)"))
    assert all(words in told for words in ("<b>A slow recovery</b>", "ready for connections", "cluster_name: orders"))
    reader.click("#notes-discard")
    reader.reload()
    assert (reader.read(".drafted"), reader.evaluate("localStorage.length")) == ([], 0)


def test_leaving_warns_only_of_a_draft_that_the_browser_could_not_keep(reader):
    warns = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))"
    write_notes(reader, cause="kept")
    assert not reader.evaluate(warns)
    fill = "for (let n = 1 << 23; n; n >>= 1) try { localStorage.setItem(n, 'x'.repeat(n)); } catch {}"
    reader.evaluate(fill)
    reader.fill("#notes-cause", "too long for the full storage " * 9)
    before = reader.evaluate(warns)
    reader.download("#notes-save")
    assert (before, reader.evaluate(warns)) == (True, False)


def test_the_customers_page_has_only_the_post_mortem(reader):
    cause = "</title><script>alert(1)</script> was slow"
    write_notes(reader, cause=cause)
    page = reader.download("#notes-page")
    assert not re.search("<script|<button|<template|InnoDB|pcmklog (?:evidence|lines|explain)", page)
    reader.open(page)
    (text,) = reader.read("main")
    assert reader.read("h2") == [cause]
    assert "ready for connections" in text
    assert reader.read(".row.of-cause > div > p") == [cause]
    assert reader.evaluate("document.title") == cause


def test_a_line_is_pinned_to_the_notes_that_are_chosen_under_about(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    reader.fill("#notes-about", "0")
    reader.click("#log-open")
    reader.click("#line button", "Pin")
    reader.click("#notes-open")
    assert "Evidence:" in reader.download("#notes-save").partition("## ")[0]


def test_an_authors_cause_replaces_ours_everywhere_until_it_is_deleted(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    before = reader.read(".chosen")
    reader.fill("#notes-cause", "The disk was slow.")
    assert sorted(reader.read(".chosen .chart-mark")) == reader.read(".events .mark")
    ours = "Broken order|too late|[Nn]ot ready"
    assert re.search(ours, before[0])
    assert re.findall(ours, reader.read(".chosen")[0] + reader.download("#notes-page").partition("</style>")[2]) == []
    reader.fill("#notes-cause", "")
    assert reader.read(".chosen") == before


def test_another_local_page_cannot_read_the_draft(reader):
    write_notes(reader, cause="a confidential cause")
    reader.reload()
    assert reader.evaluate("document.getElementById('notes-cause').value") == "a confidential cause"
    (stored,) = reader.evaluate("Object.values(localStorage)")
    assert "confidential" not in stored
    assert b"confidential" not in base64.b64decode(stored)


def test_a_draft_in_plain_text_is_taken_over_and_encrypted(reader):
    reader.open(render_sample(LATE_DATABASE))
    entry = "`pcmklog ${document.getElementById('raw-lines').dataset.key}`"
    sections = "[{heading: '', fields: {impact: 'Nobody could order.'}}]"  # it lacks the newer fields
    reader.evaluate(f"localStorage.setItem({entry}, JSON.stringify({{author: 'Ann Earlier', sections: {sections}}}))")
    for _ in range(2):
        reader.reload()
        assert reader.evaluate("document.getElementById('notes-author').value") == "Ann Earlier"
        assert reader.read(".of-impact p") == ["Nobody could order."]
        assert "Earlier" not in reader.evaluate("JSON.stringify(localStorage)")
