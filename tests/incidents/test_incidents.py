"""Findings that belong together are one incident; the gravest stands first, and numbers follow the order of telling."""

from dataclasses import replace

import pytest

from pcmklog.incidents.grouping.incidents import group_findings, renumber_findings
from pcmklog.model import Line
from pcmklog.rules.engine import causes
from pcmklog.words import laid_out, listing
from tests.support.findings import NOON, finding


def found(*findings):
    linked = causes.link_findings(causes.number_findings(findings))
    return renumber_findings(linked, group_findings(linked))


def codes(findings, incident):
    by_id = {one.id: one.code for one in findings}
    return [by_id[name] for name in incident.findings]


def test_a_cause_and_what_followed_are_one_incident_and_headed_by_the_gravest():
    findings, known = found(finding("FRK203"), finding("ORD101", 0.2), finding("FEN601", 5.0), finding("SYS956", 1.0))
    assert [codes(findings, incident) for incident in known] == [["FRK203", "ORD101", "FEN601"]]
    by_id = {one.id: one.code for one in findings}
    assert (by_id[known[0].headline], by_id[known[0].root]) == ("FEN601", "FRK203")


def test_numbers_follow_the_telling_with_the_gravest_incident_first():
    findings, known = found(
        finding("RSC803", severity="error"), finding("FRK203", 7000.0, "node2"), finding("FEN601", 7005.0, "node2")
    )
    assert [incident.severity for incident in known] == ["critical", "error"]
    assert {one.code: one.id for one in findings} == {"FRK203": "f1", "FEN601": "f2", "RSC803": "f3"}
    assert [one.code for one in findings] == ["RSC803", "FRK203", "FEN601"]  # the list stays in order of time


def test_the_latest_of_equals_stands_first():
    _, known = found(finding("FEN601"), finding("FEN601", 9000.0))
    assert [incident.began for incident in known] == [NOON + 9000, NOON]


def test_a_setting_that_causes_trouble_twice_makes_two_incidents():
    _, known = found(finding("FEN603", 0.0), finding("ORD109", 5.0), finding("ORD109", 90000.0))
    assert len(known) == 2


def test_a_remark_about_configuration_is_no_incident_and_heads_none():
    findings, known = found(finding("CFG707", severity="warning"), finding("RSC803", 3.0))
    assert [codes(findings, incident) for incident in known] == [["RSC803"]]
    assert {one.code: one.id for one in findings} == {"RSC803": "f1", "CFG707": "f2"}


def test_advice_keeps_its_steps_and_commands():
    page = """1. Compare
   the keys of all nodes:
   `sha256sum /etc/corosync/authkey`
   They must be equal.
2. Copy the right one."""
    assert laid_out(page).splitlines() == [
        "1. Compare the keys of all nodes:",
        "   `sha256sum /etc/corosync/authkey`",
        "   They must be equal.",
        "2. Copy the right one.",
    ]
    assert laid_out("Stop Pacemaker,\nthen `corosync`.") == "Stop Pacemaker, then `corosync`."


def test_names_are_listed_in_natural_order_and_a_long_list_is_cut():
    nodes = [f"node{number}" for number in range(1, 33)]
    assert listing(sorted(nodes[:11])) == f"{', '.join(nodes[:10])} and node11"
    assert listing(sorted(nodes)) == f"{', '.join(nodes[:10])} and 22 more"
    said = ["node10 was lost at 07:00", "node2 came back at 07:01"]
    assert listing(said) == " and ".join(said)


def test_a_loss_of_quorum_at_the_end_does_not_head_the_story_of_a_wrong_setting():
    story = finding("VER302", severity="error"), finding("ORD107", 5.0, severity="error")
    findings, known = found(*story, finding("QRM501", 20.0, severity="critical"))
    assert [one.code for one in findings if one.id == known[0].headline] == ["ORD107"]


@pytest.mark.parametrize(("variant", "count"), [("", 1), ("requested", 2)])
def test_a_fencing_on_request_is_not_part_of_what_ended_before_it(variant, count):
    _, known = found(finding("RSC802"), finding("FEN601", 20.0, variant=variant))
    assert len(known) == count


@pytest.mark.parametrize(
    ("times", "source", "count"),
    [((NOON, NOON + 300), 2, 1), ((None, None), 1, 1), ((None, None), 2, 2), ((60.0, None), 1, 2)],
)
def test_listed_failures_without_a_time_are_joined_only_by_their_file(times, source, count):
    failure = replace(finding("RSC802"), operation="start", resources=("db",), quote="no disk")
    first = replace(failure, id="f1", node="node1", at=times[0], evidence=(Line(1, 1),))
    second = replace(failure, id="f2", node="node2", at=times[1], evidence=(Line(source, 2),))
    assert len(group_findings([first, second])) == count
