"""The post-mortem, its timeline and the log's rows reach the clipboard of a local page, and users' text stays text."""

import re

import pytest
from markdown_it import MarkdownIt

from pcmklog.report import render
from tests.support.clipboard import copy, paste
from tests.support.page import LATE_DATABASE, ROWS, analyze_sample, render_sample

pytestmark = pytest.mark.slow


def test_the_customers_copy_reaches_the_clipboard(reader):
    reader.open(render_sample(LATE_DATABASE), query="?edit=1")
    reader.click("#editor-markdown")
    text, html = paste(reader)
    markdown = MarkdownIt("commonmark").enable("table")
    copied, written = (
        re.sub(r' class="language-\w+"|</?em>|\n', "", markdown.render(own))
        for own in (text, render(analyze_sample(LATE_DATABASE), "postmortem"))
    )
    assert (copied, html) == (written, "")


@pytest.mark.parametrize("has_clipboard_api", [True, False])
def test_a_copied_timeline_has_the_zone_that_the_page_shows(reader, has_clipboard_api):
    reader.open(render_sample(LATE_DATABASE), query="?zone=Asia/Tokyo")
    if not has_clipboard_api:
        reader.evaluate("delete window.ClipboardItem")
    times = reader.read(".chosen .event-time")
    text, html = copy(reader, ".timeline-tools", "rich text")
    for form in (MarkdownIt("commonmark").enable("table").render(text), html):
        reader.open(f"<!doctype html><meta charset=utf-8>{form}")
        assert reader.read("th") == ["Time (Asia/Tokyo)", "Node", "Event", "Source"]
        assert reader.read("td:first-child") == times
    assert ("border" in html, "class=" in html) == (True, False)


def test_the_shown_log_rows_are_copied(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=log&q=mariadb.service&zone=Asia/Tokyo")
    reader.click("#log-copy")
    lines = paste(reader)[0].splitlines()
    assert [line.split()[1] for line in lines] == reader.read(f"{ROWS} .at") != []
    assert all(line.startswith("2026-12-26 19:") and "mariadb.service" in line for line in lines)
