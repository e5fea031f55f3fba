"""The author edits the customer's copy in the page.  An edit changes only its own part, and no text gets lost."""

import base64
from importlib.resources import files

import pytest

from pcmklog.report import render
from tests.support import editor
from tests.support.editor import export, list_words, read_screen, reword, select
from tests.support.page import LATE_DATABASE, ROWS, render_sample

pytestmark = pytest.mark.slow

CAUSE = "Cause > When app2 rejoined the cluster Pacemaker began to move orders"
FAILED_START = "Timeline > app2/syslog:654"


def open_editor(reader, query="", **options):
    reader.open(render_sample(LATE_DATABASE), query=f"?edit=1{query}", **options)


def test_a_removed_row_takes_only_its_mark_with_it_and_its_repeats_are_highlighted(reader):
    reader.open(render_sample(LATE_DATABASE))
    reader.click(".story-tools button")
    before, marks = " ".join(read_screen(reader)), reader.read("#editor .chart-mark")
    (row,) = reader.read(f'[data-key="{FAILED_START}"]')
    reader.click(f'[data-key="{FAILED_START}"] td')
    reader.click("#unit-remove")
    assert " ".join(read_screen(reader)) == before.replace(" ".join(row.split()) + " ", "")
    assert sorted(reader.read("#editor .chart-mark")) == sorted(marks)[:-1]
    assert [text.split()[0] for text in reader.read("[data-doubt]")] == ["When", "app2/syslog:654"]
    assert "exit-code" not in reader.download("#editor-page")
    reader.click("#editor-undo")
    assert " ".join(read_screen(reader)) == before


def test_a_rejection_gives_the_text_of_the_field_rejected_and_keeps_the_authors_cause(reader):
    open_editor(reader)
    before = read_screen(reader)
    reader.click("#editor .tool button", "Reject")
    rejected = render(editor.apply_notes(LATE_DATABASE, "## i1\nRejected: The order was right."), "customer")
    assert list_words(export(reader, "page"), with_charts=True) == list_words(rejected, with_charts=True)
    reader.click("#editor .tool button", "Undo the rejection")
    assert read_screen(reader) == before
    reword(reader, CAUSE, "The disk was slow.")
    assert "drop-in" in read_screen(reader)
    assert "still follow pcmklog's cause" in reader.read("#editor .tool")[0]
    reader.click("#editor .tool button", "Reject")
    assert "The disk was slow." in (text := " ".join(read_screen(reader)))
    assert "drop-in" not in text


@pytest.mark.also_in_firefox
def test_text_in_an_open_form_survives_another_edit_and_a_reload(reader):
    open_editor(reader)
    select(reader, CAUSE)
    reader.press("Enter")
    editor.type_text(reader, "A confidential cause")
    select(reader, FAILED_START)
    reader.press("Delete", "a")
    editor.type_text(reader, "16:25")
    reader.reload()
    assert {"confidential", "16:25"} < {*read_screen(reader)}
    (stored,) = reader.evaluate("Object.values(localStorage)")
    assert b"confidential" not in base64.b64decode(stored)
    reader.click("#editor-discard")
    assert reader.evaluate("localStorage.length") == 0
    reader.click("#editor-undo")
    assert "confidential" in read_screen(reader)


def test_a_suspected_password_is_a_question_whose_answer_lasts_until_the_text_changes(reader):
    open_editor(reader)
    reword(reader, CAUSE, text := "The switch port Ethernet1/12 flapped, and the flag secret=disabled was set.")
    for name in ("page", "markdown", "rich", "save"):
        assert (export(reader, name), reader.read("#password-question li")) == (None, [text])
        reader.click("#password-question button", "Go back")
    export(reader, "save")
    reader.click("#password-confirm")
    assert text in render(editor.apply_notes(LATE_DATABASE, reader.evaluate("window.exported")), "postmortem")
    assert text in export(reader, "page")
    for text in ("Run `mysql --password=x`.", "ipmitool -U admin -P tulips chassis status", "https://a:tulips@bmc/"):
        reword(reader, CAUSE, text)
        assert export(reader, "page") is None
        reader.click("#password-question button", "Go back")


def test_a_pinned_line_is_evidence_and_the_copy_keeps_the_zone_of_the_report(reader):
    open_editor(reader, "&tab=log&q=InnoDB&zone=Asia/Tokyo")
    before = read_screen(reader)
    reader.click(ROWS)
    reader.click("#line button", "Pin")
    (pinned,) = reader.read("#editor .listed-line.is-written")
    assert pinned.split()[1].startswith("10:")
    assert "All times in this copy are in UTC" in reader.read("#editor-status")[0]
    assert "Report zone: UTC\n" in export(reader, "save")
    reader.click("#line button", "Unpin")
    assert read_screen(reader) == before


def test_the_draft_of_an_earlier_version_is_left_alone(reader):
    open_editor(reader)
    old = "`pcmklog ${document.getElementById('raw-lines').dataset.key} encrypted`"
    reader.evaluate(f"localStorage.setItem({old}, 'an earlier draft')")
    reader.reload()
    reword(reader, CAUSE, "The disk was slow.")
    reader.click("#editor-discard")
    assert reader.evaluate("Object.values(localStorage)") == ["an earlier draft"]


def test_leaving_warns_only_of_a_draft_that_the_browser_could_not_keep(reader):
    warns = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))"
    open_editor(reader)
    reword(reader, CAUSE, "kept")
    assert not reader.evaluate(warns)
    reader.evaluate("for (let n = 1 << 23; n; n >>= 1) try { localStorage.setItem(n, 'x'.repeat(n)); } catch {}")
    reword(reader, CAUSE, "too long for the full storage " * 9)
    assert reader.evaluate(warns)
    reader.download("#editor-save")
    assert not reader.evaluate(warns)


@pytest.mark.parametrize("dark", [False, True])
def test_the_editor_is_accessible(reader, dark):
    open_editor(reader, dark=dark)
    select(reader, FAILED_START)
    reader.press("Delete", "a")
    reader.evaluate((files("axe_core_python") / "axe.min.js").read_text("utf-8"))
    assert reader.evaluate("axe.run('#editor').then(({ violations }) => violations.map((one) => one.id))") == []
