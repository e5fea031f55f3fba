"""Nothing that the author hid, replaced or rejected is in the bytes that the customer receives from the page."""

import html
import re

import pytest

from pcmklog import pipeline
from pcmklog.analyze import build_report
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.html import page
from tests.support.clipboard import copy, paste
from tests.support.page import LATE_DATABASE, render_sample
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow

TRIO = "trials/trio/trio-logs.tar.xz"
WATCH_CLIPBOARD = """void (navigator.clipboard.write = (items) =>
  window.written = Clipboard.prototype.write.call(navigator.clipboard, items))"""  # so that a test can wait for it


@pytest.fixture(scope="module")
def late():
    return pipeline.explain(examine_once(SAMPLES / LATE_DATABASE))


def apply_notes(done, notes, form):
    return render(build_report(done._replace(notes=parse_notes(notes))), form)


def spell(export):
    """Return an export with its attributes, and without the markup that could divide a phrase."""
    body = export.rpartition("</style>")[2]
    return html.unescape(re.sub(r"</?(?:code|em|b|strong)\b[^>]*>|[`*\\]", "", body))


def export_all(reader):
    """Return the saved page, and the copied Markdown and rich text."""
    saved = reader.download("#notes-page")
    reader.allow_pasting()
    reader.evaluate(WATCH_CLIPBOARD)
    reader.click(".chosen .story-tools summary")
    reader.click(".chosen .story-tools .menu-items button", "rich text")
    reader.evaluate("window.written")
    return [*map(spell, (saved, *paste(reader)))]


def find_in(exports, pattern):
    return sorted({found for export in exports for found in re.findall(pattern, export)})


@pytest.mark.parametrize(
    ("field", "key", "traces"),
    [
        ("hidden_entries", "app2/auth.log:4", "reboot.target|COMMAND="),
        ("hidden_entries", "app2/syslog:654", "failed to start|Start failed|Failed with result"),
        ("hidden_entries", "app2/syslog:688", "became ready|not ready until|Started mariadb"),
        ("reworded_entries", "app2/syslog:688", "became ready|not ready until|Started mariadb"),
    ],
)
def test_an_edited_entry_is_in_no_export(reader, late, field, key, traces):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    before = export_all(reader)
    assert find_in(before, traces)
    reader.fill(f"#notes-{field}", f"{key} Our own words.")
    notes, exports = reader.download("#notes-save"), export_all(reader)
    reader.fill(f"#notes-{field}", "")
    assert find_in(export_all(reader), traces) == find_in(before, traces)
    reader.open(apply_notes(late, notes, "html"), query="?tab=notes")
    exports += [*export_all(reader), *(spell(apply_notes(late, notes, form)) for form in ("postmortem", "customer"))]
    assert find_in(exports, traces) == []
    assert {"Our own words" in export for export in exports} == {field == "reworded_entries"}
    assert all("was down for 11 seconds" in export and "2002 (HY000)" in export for export in exports)


def test_one_line_hides_several_entries_and_each_can_be_restored(reader):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    reader.fill("#notes-hidden_entries", "app2/syslog:688, `app2/syslog:654` and app2/auth.log:4 our mistake")
    assert reader.read(".event-status .problem") == []
    reader.click(".event-status button")
    reader.click(".events .is-hidden button")
    assert reader.read(".event-status button") == ["Collapse the hidden entries"]
    assert len(reader.read(".events .is-hidden")) == 2


def test_a_hidden_command_is_in_no_export_of_its_incident_or_of_the_list(reader):
    reader.open(render_sample(TRIO), query="?incident=all&tab=notes")
    reader.click(".overview tr:nth-child(10) [data-choice]")
    assert find_in(export_all(reader), "kill -9 2785")
    reader.click(".chosen .events [data-key$='bern/var/log/auth.log:248'] [title^=Hide]")
    exports = export_all(reader)
    reader.click(".chosen .neighbours [data-choice=all]")
    assert find_in([*exports, *export_all(reader)], "kill -9 2785") == []


@pytest.mark.parametrize("summary", ["", "The cache was interrupted."])
def test_the_list_of_incidents_has_the_authors_cause(reader, summary):
    reader.open(render_sample(TRIO), query="?incident=i1&tab=notes")
    for name, text in {"rejected": "Private reason.", "cause": "The disk was slow.", "summary": summary}.items():
        reader.fill(f"#notes-{name}", text)
    exports = export_all(reader)
    reader.click(".chosen .neighbours [data-choice=all]")
    exports += export_all(reader)
    assert find_in(exports, "Private reason|shortened|from 100s to 2s|timeout = 2s") == []
    assert all("The disk was slow" in export for export in exports)


def test_a_rejected_cause_is_also_withdrawn_from_its_repeats(reader):
    reader.open(render_sample(TRIO), query="?incident=i20&tab=notes")
    reader.fill("#notes-rejected", "Private reason.")
    reader.click(".chosen .neighbours [data-choice=all]")
    exports = export_all(reader)
    reader.click(".overview [data-choice=i18]")
    assert find_in([*exports, *export_all(reader)], r"Private reason|redis-server[^.<]* was stopped outside") == []


def test_every_incident_has_notes_of_its_own(reader):
    assert page.PageLimits().divided(4).cases < 22
    reader.open(render_sample(TRIO), query="?incident=i22&tab=notes")
    reader.fill("#notes-cause", "A cause of the last one.")
    reader.fill("#notes-rejected", "Private reason.")
    assert reader.read(".chosen .headline") == ["A cause of the last one"]
    reader.click(".chosen .neighbours [data-choice=all]")
    reader.click(".overview [data-choice=i1]")
    assert find_in(export_all(reader), "of the last one|Private reason|Rejected") == []


def test_notes_on_the_whole_case_keep_their_instructions_to_themselves(reader, late):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    reader.fill("#notes-about", "0")
    for name in ("rejected", "hidden_entries", "reworded_entries"):
        reader.fill(f"#notes-{name}", "app2/syslog:531 Private reason.")
    reader.fill("#notes-remarks", "Thank you.")
    notes, exports = reader.download("#notes-save"), export_all(reader)
    reader.open(apply_notes(late, f"{notes}\n## i9\nCause: Private reason.", "html"), query="?tab=notes")
    exports += export_all(reader)
    assert find_in(exports, "Private reason|Rejected|Hide entry") == []
    assert all("Thank you." in export for export in exports)


@pytest.mark.parametrize(
    ("field", "text"),
    [
        ("fix", "Run `mysql --password=Winter25xyzzy`."),
        ("timeline", "10:55 Somebody ran ipmitool -U admin -P tulips chassis status"),
        ("cause", "The BMC no longer accepts Winter25xyzzy."),
        ("remarks", "The password is now `tulips`."),
        ("prevention", "Stop using https://admin:tulips@bmc.example/redfish"),
        ("reworded_entries", "app2/auth.log:4 Somebody ran `redis-cli -a tulips shutdown`."),
        ("remarks", "Hide entry: app2/syslog:531 our own mistake"),
        ("cause", "The disk was slow. Rejected: pcmklog blames the order."),
    ],
)
def test_a_draft_with_a_password_or_a_misplaced_instruction_is_not_exported(reader, field, text):
    reader.open(render_sample(LATE_DATABASE), query="?tab=notes")
    harmless = copy(reader, ".story-tools", "Markdown")
    reader.fill(f"#notes-{field}", text)
    reader.evaluate("URL.createObjectURL = () => { throw new Error('A file was saved.'); }")
    assert copy(reader, ".story-tools", "Markdown") == harmless
    assert text in reader.read("#not-exported li")[0]
    reader.click("#not-exported button")
    for button in ("#notes-page", ".chart-save"):
        reader.click(button)
        assert reader.read("#not-exported li") != []
        reader.click("#not-exported button")


def test_notes_that_pcmklog_has_masked_are_exported(reader, late):
    reader.open(apply_notes(late, "Fix: Run `mysql --password=Winter25xyzzy`.", "html"), query="?tab=notes")
    reader.fill("#notes-cause", "The token timeout was too short, and the password of `fence-pdu` was wrong.")
    reader.fill("#notes-now", "`mkdir -p /srv/db`\n`ipmitool -p 623 -P <password> chassis status`\nSet token: 3000.")
    exports = export_all(reader)
    assert all("mysql --password=" in export and "was too short" in export for export in exports)
    assert find_in(exports, "Winter25") == []


def test_changed_notes_on_the_whole_case_replace_those_of_the_report(reader, late):
    reader.open(apply_notes(late, "Remark: An early guess.\n## i1\nFix: Order the units.", "html"), query="?tab=notes")
    reader.fill("#notes-about", "0")
    reader.fill("#notes-remarks", "Thank you.")
    assert find_in(export_all(reader), "early guess|Thank you") == ["Thank you"]


def test_saved_notes_keep_what_was_not_understood(reader, late):
    reader.open(apply_notes(late, "## i1\nRejeted: our own mistake", "html"), query="?tab=notes")
    assert find_in(export_all(reader), "mistake") == []
    notes = reader.download("#notes-save")
    assert "Rejeted: our own mistake" in notes
    assert "mistake" not in apply_notes(late, notes, "postmortem")
