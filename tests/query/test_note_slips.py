"""An instruction in notes is carried out, or it gets the true reason and stays out of the post-mortem."""

import re

import pytest

from pcmklog import analyze, pipeline
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from tests.support.page import LATE_DATABASE
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

STARTUP, REBOOT = "Pacemaker started", "reboot.target"
PLACES = ["## i1\n{}", "## i1\nRemark: Thank you.\n{}", "## i1\nFix:\n- Replace the disk.\n{}\nRemark: Thank you."]


@pytest.fixture(scope="module")
def done():
    return pipeline.explain(examine_once(SAMPLES / LATE_DATABASE))


def conclude(done, notes):
    """Return the customer's post-mortem and the warnings."""
    report = analyze.build_report(done._replace(notes=parse_notes(notes)), page=False)
    return render(report, "postmortem"), " ".join(one["text"] for one in report["case_notes"]["warnings"])


def list_fields(notes):
    return [(field.label, field.text) for section in parse_notes(notes) for field in section.fields if field.text]


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize(
    "label",
    [
        "Hide entries:", "hide entries:", "HIDE ENTRY:", "Hide:", "Hidden entry:", "Hide-entry:", "Hide  entry:",
        "Hideentry:", "hide_entry:", "Hide entyr:", "Hdie entry:", "Hide entry", "Hide entry -", "Hide entry;",
        "**Hide entries:**", "**Hide entry**", "- Hide entries:", "1. *Hide entry*", "`Hide entry:`",
        "### Hide entries\n", "Hide timeline entry:", "Hide entry\n-", "> Hide entries:",
    ],
)  # fmt: skip
def test_a_label_that_is_nearly_right_hides_its_entry(place, label):
    fields = list_fields(place.format(f"{label} app2/syslog:575 our own mistake"))
    assert [field for field in fields if "mistake" in field[1]] == [
        ("hidden_entries", "app2/syslog:575 our own mistake")
    ]


@pytest.mark.parametrize(
    ("line", "field"),
    [
        ("Reword entries: a/b:1 New.", ("reworded_entries", "a/b:1 New.")),
        ("Reword a/b:1 New.", ("reworded_entries", "a/b:1 New.")),
        ("Rejection: It was late.", ("rejected", "It was late.")),
        ("**Rejected cause:** It was late.", ("rejected", "It was late.")),
        ("Fixes: Replace it.", ("fix", "Replace it.")),
        ("Causes: A disk.", ("cause", "A disk.")),
    ],
)
def test_other_forms_of_a_label_are_understood(line, field):
    assert list_fields(f"## i1\nSummary: Down.\n{line}") == [("summary", "Down."), field]


@pytest.mark.parametrize(
    ("lines", "reason"),
    [
        ("Rejeted: our own mistake", 'Write "Rejected:"'),
        ("Rejected because of our own mistake", 'Write "Rejected:"'),
        ("**Rejected** our own mistake\n- and a second mistake", 'Write "Rejected:"'),
        ("Cuase: our own mistake", 'Write "Cause:"'),
        ("Cause - our own mistake", 'Write "Cause:"'),
        ("Remove entry: app2/syslog:575 our own mistake", 'Write "Hide entry:"'),
        ("Edit entry app2/syslog:575 our own mistake", 'Write "Reword entry:"'),
        ("Hide entries: the reboot, our own mistake", "does not begin with the citation"),
        ("Hide entry: app2/syslog:575\n\nThat was our own mistake.", 'follows "Hide entry:"'),
        ("Hide entry: app2/syslog:575\n```\nrm our-own-mistake\n```", 'follows "Hide entry:"'),
        ("Rejected: It was late.\n\nThat was our own mistake.\n\nAnd a second mistake.", 'follows "Rejected:"'),
        ("Rejected: No, that was our own mistake.", "nothing is rejected"),
        ("Remark: See below. Hide entry: app2/syslog:575 our own mistake", "beginning of a line"),
        ("Cause: A disk. Rejected: our own mistake", "beginning of a line"),
        ("Evidence: our own mistake", "FILE:LINE"),
        ("Timeline: later our own mistake", "no time"),
        ("## i7\nCause: our own mistake", "no such incident"),
    ],
)
def test_what_is_not_carried_out_is_not_for_the_customer(done, lines, reason):
    postmortem, warnings = conclude(done, f"## i1\nRemark: Thank you.\n{lines}\nAction: We called.")
    assert reason in warnings
    assert "mistake" not in postmortem
    assert "Thank you." in postmortem


@pytest.mark.parametrize("label", ["Rejected:", "Hide entry: app2/syslog:575", "Reword entry: app2/syslog:575"])
def test_an_instruction_outside_its_incident_gets_that_reason(done, label):
    postmortem, warnings = conclude(done, f"{label} our own mistake\n## i1\nRemark: Thank you.")
    assert "below the heading of" in warnings
    assert not re.search("mistake|Rejected|## Notes", postmortem)


@pytest.mark.parametrize("separator", [", ", ",", " ", " and ", "; ", ", and "])
def test_several_keys_hide_several_entries(done, separator):
    postmortem, warnings = conclude(
        done, f"Hide entry: app2/syslog:575{separator}`app2/auth.log:4` 10:52 was a mistake"
    )
    assert (warnings, re.findall(f"{STARTUP}|{REBOOT}|mistake", postmortem)) == ("", [])


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("Hide entry: app2/auth.log:44, app2/syslog:575", "no entry app2/auth.log:44"),
        ("Hide entry: app2/syslog:575 a mistake, also app2/auth.log:4", "app2/auth.log:4 is part of the reason"),
        ("Hide entry: app2/syslog:575, 654", "654 is part of the reason"),
        ("Hide entry: app2/syslog:575\nReword entry: app2/auth.log:4, app2/syslog:654 New.", "only one entry"),
    ],
)
def test_a_further_key_is_never_ignored_silently(done, line, reason):
    postmortem, warnings = conclude(done, line)
    assert reason in warnings
    assert (STARTUP in postmortem, REBOOT in postmortem) == (False, True)


def test_a_case_number_is_accepted_below_a_heading(done):
    postmortem, warnings = conclude(done, "## i1\nCause: A disk.\nCase: 04211337\nFix: Replace it.")
    assert (warnings, re.findall("[^.]*04211337", postmortem)) == ("", [" This is case 04211337"])


@pytest.mark.parametrize(
    "prose",
    [
        "Background: The disk was old.", "Pause: 20 seconds", "Rejected connections: 40", "Case: both disks failed.",
        "Hidden files filled the disk.", "Hide the banner on port 80.", "Remove 10.0.0.1:80 from the pool.",
        "Fix Apache first.", "Cause and effect are not clear.", "Time: 10:20", "Side effect: none",
        "Reward: none", "The request was rejected: no route.", "Wide entry: none",
    ],
)  # fmt: skip
def test_prose_stays_for_the_customer(done, prose):
    assert prose in conclude(done, f"## i1\nRemark: Thank you.\n\n{prose}")[0].replace("`", "")


def test_a_model_cannot_publish_an_instruction(done):
    cited = 'Evidence: app2/auth.log:4 "reboot"'
    notes = f"Author: a language model\nCause: A reboot.\n{cited}\nHide entry: app2/syslog:575 our own mistake"
    postmortem, warnings = conclude(done, notes)
    assert (STARTUP in postmortem, "mistake" in postmortem, "cannot change" in warnings) == (True, False, True)


@pytest.mark.slow
def test_a_hidden_command_is_in_no_passage_of_another_incident():
    trio = pipeline.explain(examine_once(SAMPLES / "trials/trio/trio-logs.tar.xz"))
    command = re.compile(r"At 02:06:24.{0,40}systemctl stop redis-server")
    assert command.search(conclude(trio, "Author: Dana")[0].partition("## Incident i18:")[2])
    postmortem, warnings = conclude(trio, "## i20\nHide entry: oslo/auth.log:73")
    assert (warnings, command.findall(postmortem)) == ("", [])
