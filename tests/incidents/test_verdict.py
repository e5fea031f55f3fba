"""The verdict in words: what began it, what followed, what else is wrong, what to do next and what is not known."""

from pcmklog.incidents.grouping.incidents import group_findings
from pcmklog.incidents.incident_report import arrange_claims
from pcmklog.incidents.steps.next_step import add_actions
from pcmklog.model import AdviceStep
from pcmklog.report.data.result import decide_result
from pcmklog.report.data.verdict import complete_verdict, date_sentence, write_verdict
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.tables import packaged_tables
from tests.support.findings import NOON, SEVERITY, finding


def judged(*findings, told=None):
    linked = causes.link_findings(causes.number_findings(findings))
    by_id = {one.id: one for one in linked}
    claims = (arrange_claims(one, by_id, None, {}.get, are_services_logged=False) for one in group_findings(linked))
    return write_verdict(linked, [add_actions(None, report, FinalState()) for report in claims], told or {})


def test_a_bundle_without_faults_has_no_root():
    found = judged(finding("SYS956", severity="info"))
    assert (found.root_causes, found.sentences) == ((), ())


def test_the_root_cause_is_the_first_failure():
    found = judged(finding("FRK203"), finding("ORD101", 0.5), finding("FEN601", at=5.0, until=NOON + 8.0))
    assert found.root_causes == ("f1",)


def test_a_title_has_the_day_of_its_finding_if_that_has_a_time():
    assert date_sentence(finding("FRK203"), "It crashed.") == "2026-11-22: It crashed."
    assert date_sentence(finding("CFG704", at=None), "The files differ.") == "The files differ."


def test_it_has_the_first_incident_and_then_the_titles_of_other_severe_ones():
    severities = ("critical", "error", "warning", "error", "critical", "error")
    rows = [
        {"severity": severity, "title": f"Day: {number}.", "sentence": f"{number}.", "sentences": ["It was down."]}
        for number, severity in enumerate(severities, 1)
    ]
    report = {"incidents": rows}
    assert complete_verdict(judged(finding("ORD101")), report, decide_result(report)).sentences == (
        "Day: 1.",
        "It was down.",
        "A separate incident: 2.",
        "A separate incident: 4.",
        "The report has 2 further severe incidents.",
    )


def test_it_says_what_it_does_not_know():
    told = {
        "questions": [
            {"title": "node2 was lost", "answers": [{"indirect": "whether fencing succeeded", "verdict": "unknown"}]},
            {"title": "node3 was lost", "answers": [{"indirect": "whether fencing succeeded", "verdict": "yes"}]},
        ]
    }
    found = judged(finding("ORD101"), finding("LOG001", at=None, title="There are no logs of node2."), told=told)
    assert found.unknown == ("There are no logs of node2", "whether fencing succeeded (node2 was lost)")
    assert found.summary.endswith("Not known: There are no logs of node2; whether fencing succeeded (node2 was lost).")


def test_every_fault_that_is_worded_exists():
    assert set(packaged_tables()) <= set(SEVERITY)


def test_the_first_numbered_step_is_the_next_one_with_its_command():
    steps = AdviceStep("Compare the keys:\n   `sha256sum /etc/corosync/authkey`"), AdviceStep("Copy the right one.")
    found = judged(finding("CFG705", steps=steps))
    assert found.next_step == "Compare the keys:\n`sha256sum /etc/corosync/authkey`"


def test_an_open_question_is_asked_once_for_several_cases():
    rows = [
        {"title": f"node{n} was lost", "answers": [{"indirect": "whether fencing succeeded", "verdict": "unknown"}]}
        for n in "234"
    ]
    found = judged(finding("ORD101"), told={"questions": rows})
    assert found.unknown == ("whether fencing succeeded (node2 was lost; node3 was lost; and 1 more)",)
