"""The verdict in words: what began it, what followed, what else is wrong, what to do next and what is not known."""

from pcmklog.incidents.grouping import group_findings
from pcmklog.incidents.incident_report import arrange_claims
from pcmklog.incidents.next_step import add_actions
from pcmklog.incidents.verdict import write_verdict
from pcmklog.model import AdviceStep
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


def test_it_begins_with_the_headline_and_its_day_then_tells_what_began_it():
    found = judged(
        finding("FRK203", title="corosync on node1 crashed at 12:00:00."),
        finding("ORD101", 0.5, title="Pacemaker on node1 lost Corosync at 12:00:00."),
        finding("FEN601", at=5.0, until=NOON + 8.0, title="node1 was fenced at 12:00:08."),
    )
    assert found.sentences[:2] == (
        "2026-11-22: corosync on node1 crashed at 12:00:00. node1 was fenced at 12:00:08.",
        "Failure: corosync on node1 crashed at 12:00:00.",
    )
    assert found.root_causes == ("f1",)


def test_what_befell_several_nodes_at_once_is_one_sentence():
    split = finding("MEM402", title="Network partition at 12:00:00.")
    lost = [finding("QRM501", node=node, title=f"{node} lost quorum at 12:00:00.") for node in ("node2", "node10")]
    found = judged(split, *lost)
    assert found.sentences[0] == "2026-11-22: Network partition at 12:00:00. node2 and node10 lost quorum at 12:00:00."
    assert " ".join(found.sentences).count("lost quorum") == 1


def test_a_fault_without_a_time_has_no_day():
    assert judged(finding("CFG704", at=None, node=None, title="The files differ.")).summary == "The files differ."


def test_consequences_are_told_in_order_of_time():
    found = judged(
        finding("ORD101"),
        finding("FEN601", at=5.0, until=NOON + 8.0),
        finding("MEM407", at=4.0),
        finding("FRK204", at=0.5),
    )
    said = found.summary.split("This also happened: ")[1]
    assert said.index("exited with an error at 12:00:00") < said.index("node1 dropped out of the cluster at 12:00:04")


def test_the_same_consequence_on_several_nodes_is_told_once():
    found = judged(
        finding("MEM402", node=None, nodes=("node1", "node2")), finding("SYS953"), finding("SYS953", 0.1, "node2")
    )
    assert "node1 and node2" in found.summary.split("This also happened: ")[1]


def test_another_incident_is_told_separately():
    full = finding("SYS953", at=9000.0, node="node3", title="The disk is full: 0 bytes.", lead="The disk is full.")
    found = judged(finding("ORD101"), full)
    assert "Separately: The disk is full." in found.summary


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
