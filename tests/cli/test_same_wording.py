"""The commands that describe an incident use the words of the summary."""

import json

import pytest

from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

BUNDLE = SAMPLES / "ordering/late-database.tar.xz"


def test_story_why_and_draft_have_the_title_of_the_summary(run):
    title = run("evidence", BUNDLE).stdout.splitlines()[0]
    story = run("timeline", BUNDLE, "--story").stdout
    assert story.splitlines()[0] == title
    timeline, _, others = story.partition("Other events at that time")
    assert "app2/syslog:654" in timeline
    assert "app2/syslog:654" not in others
    assert "app2/syslog:447" in others  # systemd stopped the database at the shutdown
    assert "app2/syslog:650" not in others  # the cause quotes this error
    assert title.rstrip(".") in run("timeline", BUNDLE, "--story", "--format", "md").stdout.splitlines()[0]
    why = run("why", BUNDLE, "i1").stdout
    assert title.rstrip(".") in " ".join(why.split())
    assert "api_last_0" not in why
    assert title.replace("`", "") in run("notes", BUNDLE).stdout


def test_the_case_number_of_notes_reaches_the_report(run, tmp_path):
    notes = tmp_path / "notes.md"
    notes.write_text("Author: Kim\nCase: 04211337\n\n## i1\nRemark: The customer was informed.\n")
    run("analyze", BUNDLE, "--notes", notes, "--format", "json", "-o", tmp_path / "out")
    (written,) = (tmp_path / "out").glob("*.json")
    found = json.loads(written.read_text())["case_notes"]
    assert (found["author"], found["case"], found["warnings"]) == ("Kim", "04211337", [])
