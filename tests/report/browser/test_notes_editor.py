"""Notes that are written in the page go through `--notes`, and come back into the editor."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.usefixtures("read_once")
BUNDLE = Path(__file__).parents[3] / "sample_logs/lab/fencing/sbd_disk_lost"
WRITE = r"""
get("open").click();
for (const part of [".quoted", ".course", ".leads", "#log-rows"]) document.querySelector(`${part} .cite`)?.click();
get("cause").value = "<i>disk</i>\n\n## gone\nFix: none";
get("timeline").value = "14:20 the customer called";
get("fix").value = "Look:\n`lsblk`";
get("now").value = "Run:\n```\ncat <<EOF\n  a: `id`\n\nFix: b\nEOF\n```";
for (const name of ["cause", "now", "timeline", "fix"]) get(name).dispatchEvent(new Event("input"));
"""


def save_notes(browser, steps, *options):
    """Return the page, and the text of the file that it saves after these steps."""
    command = [sys.executable, "-m", "pcmklog", "analyze", BUNDLE, "--format", "html", "-o", "-", *options]
    page = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    script = f"""window.report.logReady.then(() => {{
      const get = (name) => document.getElementById(`notes-${{name}}`); {steps}
      get("save").click(); }});"""
    assert not browser.load(page)[1]
    return page, browser.download(script)


def test_saved_notes_are_verified_and_stay_text(browser, tmp_path):
    _, saved = save_notes(browser, WRITE)
    (tmp_path / "notes.md").write_text(saved, encoding="utf-8")
    page, again = save_notes(browser, "", "--notes", tmp_path / "notes.md")
    assert re.search(r"\((\d) of \1 verified\)", page)
    assert "<h2>&lt;i&gt;disk&lt;/i&gt; ## gone Fix: none" in page
    assert "<i>disk" not in page
    assert "Fix: Look:\n  `lsblk`" in again
    assert "Now: Run:\n```\ncat <<EOF\n  a: `id`\n\nFix: b\nEOF\n```" in again
    assert "14:20:00.000Z the customer called" in again
    assert again.count("Evidence:") == saved.count("Evidence:") >= 3


KEYS_AND_WARNING = """
const warns = () => !window.dispatchEvent(new Event("beforeunload", { cancelable: true })), seen = [warns()];
get("open").click();
seen.push(document.activeElement.id);
get("cause").value = "typed";
get("cause").dispatchEvent(new Event("input"));
get("cause").dispatchEvent(new KeyboardEvent("keydown", { key: "Escape", bubbles: true }));
seen.push(document.getElementById("notes").hidden, document.activeElement.id, warns());
get("remarks").value = seen.join(" ");
get("remarks").dispatchEvent(new Event("input"));
"""


def test_the_editor_takes_and_returns_the_focus_and_warns_only_of_unsaved_text(browser):
    _, saved = save_notes(browser, KEYS_AND_WARNING)
    assert "Remark: false notes-about true notes-open true" in saved
