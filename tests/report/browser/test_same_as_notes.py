"""After random edits, the screen, each export and the reports that `--notes` writes have the same text."""

import random
import re

import pytest

from pcmklog.report import render
from tests.support import editor
from tests.support.editor import convert_markdown, export, list_step_numbers, list_words
from tests.support.page import FENCED, LATE_DATABASE, render_sample
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

HEALTHY, SEVERAL = "bundles/corosync3-healthy.tar.gz", "outages/three-silent-outages.tar.xz"
EDITS = 12
TEXTS = [
    "The disk of `db` was **very** slow.",
    '</title><img src=x onerror=alert(1)> & "late" | \\ [b](c) <!-- no comment -->',
    "Two things went wrong:\n- the disk\n- the network",
    "Run this:\n```sh\ncat <<EOF\n  a: `id`\n\nFix: b\nEOF\n```\nThen call us.",
    "## Next steps\nCause: none\nHide entry: app2/syslog:575",
    "# Überlast \u202e at 16:25\tsharp",
    "none",
    "",
]
LIST_KEYS = """[...document.querySelectorAll('#editor-sheet [data-key]')].filter((one) => one.checkVisibility())
  .map((one) => one.dataset.key)"""
EARLIER_NOTES = """Author: Dana Ito
Case: 04211337

## i1
Cause: The disk was slow.

It was replaced:
- on Monday
Fix: Check the following:
- the disk
Timeline: 10:52:30 The customer called.
Hide entry: app2/syslog:575
Rejeted: our own mistake
"""


def edit_at_random(reader, rng):
    for _ in range(EDITS):
        editor.select(reader, rng.choice(reader.evaluate(LIST_KEYS)))
        command = rng.choice(("Enter", "Enter", "Delete", "Delete", "a", "b", "r", "undo", "reject"))
        if command == "undo":
            reader.click("#editor-undo")
        elif command != "reject":
            reader.press(command)
        elif any("eject" in label for label in reader.read("#editor-sheet .tool button")):
            reader.evaluate("document.querySelector('#editor-sheet .tool').scrollIntoView({block: 'center'})")
            reader.click("#editor-sheet .tool button", "eject")
        if reader.read("#unit-form"):
            editor.type_text(reader, rng.choice(TEXTS))
            reader.press("Escape")


def compare_exports(reader, name):
    """Return the report with the saved notes, and the words of the screen."""
    screen, notes, saved = editor.read_screen(reader), export(reader, "save"), export(reader, "page")
    report = editor.apply_notes(name, notes)
    assert report["case_notes"]["warnings"] == [], notes
    written = render(report, "customer")
    copied = convert_markdown(export(reader, "markdown")), export(reader, "rich")
    for page in (saved, *copied, written, convert_markdown(render(report, "postmortem"))):
        assert list_words(page) == screen, notes
        assert list_step_numbers(page) == list_step_numbers(saved), notes
    assert list_words(saved, with_charts=True) == list_words(written, with_charts=True), notes
    assert re.findall(r'data-\w+="[^"]*"| title=', saved.partition("</style>")[2]) == re.findall(
        r'data-mark="\d"', written
    )
    return report, screen


@pytest.mark.also_in_firefox
@pytest.mark.parametrize("name", [LATE_DATABASE, FENCED, HEALTHY, SEVERAL])
def test_random_edits_give_the_same_text_everywhere(reader, name):
    reader.open(render_sample(name), query="?edit=1")
    before, rng = editor.read_screen(reader), random.Random(name)
    for _ in range(2):
        edit_at_random(reader, rng)
        _, screen = compare_exports(reader, name)
        assert screen != before
    if hasattr(reader, "preview_print"):
        reader.preview_print()
        assert (
            reader.evaluate(editor.READ_SCREEN.replace("sheet.innerText", "document.body.innerText")).split() == screen
        )


def test_edits_apply_to_earlier_notes_and_can_be_continued_in_the_next_report(reader):
    report, rng = editor.apply_notes(LATE_DATABASE, EARLIER_NOTES), random.Random(1)
    screen = list_words(render(report, "customer"))
    for _ in range(2):
        reader.open(render(report, "html"), query="?edit=1")
        assert editor.read_screen(reader) == screen
        edit_at_random(reader, rng)
        report, screen = compare_exports(reader, LATE_DATABASE)
        assert "mistake" not in screen


def test_the_edits_of_a_redacted_page_apply_with_its_map(reader, run, tmp_path):
    command = ("analyze", SAMPLES / LATE_DATABASE, "--map", tmp_path / "map.json", "--output", "-")
    reader.open(run(*command, "--redact", "--format", "html", "--display-tz", "Asia/Tokyo").stdout, query="?edit=1")
    editor.select(reader, "syslog:575")
    reader.press("Delete")
    editor.reword(reader, "Title", "A fault\nnode2")
    screen = editor.read_screen(reader)
    (tmp_path / "notes.md").write_text(export(reader, "save"), encoding="utf-8")
    noted = (*command, "--notes", tmp_path / "notes.md", "--format", "customer")
    assert list_words(run(*noted, "--redact").stdout) == screen
    words = list_words(run(*noted).stdout)
    assert (words[:3], "app2/syslog:575" in words) == (["A", "fault", "app2"], False)
