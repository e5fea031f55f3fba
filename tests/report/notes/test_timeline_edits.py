"""Notes add, hide and reword the entries of a timeline, and an author's cause withdraws ours from the chart."""

import pytest

from pcmklog import analyze, pipeline
from pcmklog.model import PcmklogError
from pcmklog.query.notes.entry_keys import EntryIndex, resolve_entry
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.blocks.model import spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.facts import format_location
from pcmklog.report.notes.timeline_edits import list_event_keys
from pcmklog.report.parts.account import list_accounts
from tests.support.page import LATE_DATABASE
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

KEYS = ["a/log/syslog:7", "a/log/syslog:7#2", "b/log/syslog:7", "b/my log:9", "2026-01-02T03:04:05Z"]
NODES = EntryIndex(dict(zip(KEYS, ("a", "a", "b", "b", None), strict=True)), {})


@pytest.fixture(scope="module")
def done():
    return pipeline.explain(examine_once(SAMPLES / LATE_DATABASE))


@pytest.fixture(scope="module")
def ours(done):
    return list_rows(conclude(done, "Remark: none"))


def conclude(done, notes):
    return analyze.build_report(done._replace(notes=parse_notes(notes)))


def list_rows(report):
    (account,) = list_accounts(Writer(report, "customer"))
    events = account.list_events()
    texts = (spell_plainly(account.writer.resolve(event["text"])) for event in events)
    return [*zip(list_event_keys(events), texts, strict=True)]


def test_entries_that_share_a_citation_or_a_second_are_counted():
    line = {"node": "a", "file": "a/syslog", "line": 7}
    events = [{"at": "2026-01-02T03:04:05.678Z", "line": own} for own in (line, None, line, None)]
    assert list_event_keys(events) == ["a/syslog:7", "2026-01-02T03:04:05Z", "a/syslog:7#2", "2026-01-02T03:04:05Z#2"]


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("a/log/syslog:7", (KEYS[0], "")),
        ("`a/log/syslog:7#1`: At 10:20 it failed.", (KEYS[0], "At 10:20 it failed.")),
        ("syslog:7#2 x", (KEYS[1], "x")),
        ("b\\log\\syslog:7", (KEYS[2], "")),
        ("b/syslog:7", (KEYS[2], "")),
        ("my log:9 x", (KEYS[3], "x")),
        ("2026-01-02T03:04:05Z x", (KEYS[4], "x")),
    ],
)
def test_a_key_is_a_citation_or_a_time(value, expected):
    assert resolve_entry(value, NODES) == expected


@pytest.mark.parametrize("value", ["syslog:7", "a/log/syslog:70", "og/syslog:7#2", "the reboot"])
def test_a_key_has_to_match_exactly_one_entry(value):
    with pytest.raises(PcmklogError):
        resolve_entry(value, NODES)


def test_notes_hide_reword_and_add_entries(done, ours):
    (first, _), (second, _), *rest = ours
    notes = f"Hide entry: {first}\nReword entry: {second} It was <b>`late`.\nTimeline: 12:00 the customer called"
    report = conclude(done, notes)
    assert report["case_notes"]["warnings"] == []
    assert list_rows(report) == [(second, "It was <b>late."), *rest, ("2026-12-26T12:00:00Z", "the customer called")]
    assert "`late`" in render(report, "postmortem")


def test_a_change_of_the_timeline_leaves_the_advice_alone(done, ours):
    reports = analyze.build_report(done), conclude(done, f"Hide entry: {ours[0][0]}")
    before, after = (render(report, "postmortem").partition("## What to do")[2] for report in reports)
    assert before == after != ""


def test_a_key_that_matches_nothing_gets_a_warning(done, ours):
    report = conclude(done, f"Hide entry: syslog:999999\nReword entry: {ours[0][0]}\nHide entry: the reboot")
    assert [warning["line"] for warning in report["case_notes"]["warnings"]] == [1, 2, 3]
    assert list_rows(report) == ours


def test_every_cited_line_is_in_the_timeline_and_can_be_hidden(done, ours):
    findings = conclude(done, "Remark: none")["findings"]
    places = {format_location(line) for finding in findings for line in finding["evidence"]} - dict(ours).keys()
    events = conclude(done, "Remark: none")["postmortem"]["incidents"][0]["narrative"]["timeline"]
    places -= {format_location(line) for event in events for line in event.get("further_lines", ())}
    hidden, *shown = sorted(places)
    report = conclude(done, "".join(f"Evidence: {place}\n" for place in places) + f"Hide entry: {hidden}")
    assert dict(list_rows(report)).keys() - dict(ours).keys() == set(shown) != set()


def test_a_language_model_cannot_change_our_entries(done, ours):
    cited = f'Evidence: {ours[0][0]} "reboot"'
    report = conclude(done, f"Author: a language model\nCause: A reboot.\n{cited}\nHide entry: {ours[0][0]}")
    assert report["case_notes"]["conclusions"][0]["is_established"]
    assert ours[0] in list_rows(report)


def test_a_password_in_a_new_wording_is_masked(done, ours):
    report = conclude(done, f"Reword entry: {ours[0][0]} Somebody ran `mysql --password=Winter25xyzzy`.")
    assert all("Winter25xyzzy" not in render(report, form) for form in ("json", "postmortem", "html"))


@pytest.mark.parametrize("field", ["Cause: The disk was slow.", "Rejected: The order was right."])
def test_an_authors_cause_removes_our_arrows_and_comparison(done, field):
    (incident,) = conclude(done, field)["postmortem"]["incidents"]
    before, after = incident["automatic"]["chart"], incident["chart"]
    assert (bool(before["arrows"]), before["lanes"][-1]["kind"]) == (True, "comparison")
    assert after["arrows"] == []
    assert [lane["kind"] for lane in after["lanes"]] == [lane["kind"] for lane in before["lanes"][:-1]]


def test_a_step_does_not_keep_its_own_list_marker():
    (section,) = parse_notes("Prevent: - one\nFix: 2. two\nNow: -5 is wrong\nCause: - stays")
    assert [field.text for field in section.fields] == ["one", "two", "-5 is wrong", "- stays"]


@pytest.mark.slow
def test_another_line_of_the_same_event_is_a_key_too():
    """Notes that were written with version 0.9.0 have these keys."""
    meant = {
        "shop3/journal.log:168": ("shop3", "host-silent"),
        "shop1/journal.log:234": ("shop3", "node-lost"),
        "shop1/journal.log:265": ("shop2", "service-down"),
        "shop1/ha-log.txt:900": ("shop3", "fenced"),
        "shop1/ha-log.txt:1075": ("shop2", "node-rejoined"),
        "shop2/ha-log.txt:1193": ("shop2", "service-up"),
    }
    done = pipeline.explain(examine_once(SAMPLES / "lab/fencing/host_map_wrong_outlet/shop-report.tar.bz2"))
    report = conclude(done, "".join(f"Reword entry: {key} It was {key}\n" for key in meant))
    assert report["case_notes"]["warnings"] == []
    rows = report["postmortem"]["incidents"][0]["narrative"]["timeline"]
    reworded = {row["noted_text"]: (row["node"], row["kind"]) for row in rows if "noted_text" in row}
    assert reworded == {f"It was {key}": event for key, event in meant.items()}


CERTIFICATE = SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"


def test_a_hidden_message_with_its_own_timestamp_is_not_quoted_in_the_cause():
    certificate = pipeline.explain(analyze.examine([CERTIFICATE]))
    assert "BIO_new_file" in render(conclude(certificate, "Remark: none"), "postmortem")
    assert "BIO_new_file" not in render(conclude(certificate, "Hide entry: web2/syslog:140"), "postmortem")


def test_a_wrong_heading_leaves_the_fields_above_it_with_the_main_incident(done):
    fields = "Cause: The database was late.\nFix: Start it earlier.\n"
    expected, found = (render(conclude(done, notes), "postmortem") for notes in (fields, f"{fields}## i7\nRemark: x\n"))
    assert found == expected
