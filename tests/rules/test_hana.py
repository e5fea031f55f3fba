"""Whether the secondary of SAP HANA can take over, by its attributes in any of their forms."""

import re
import textwrap

import pytest

from pcmklog.model import Line
from pcmklog.parsers import status
from pcmklog.state.hana.attributes import Update, parse_reading
from pcmklog.state.hana.takeover import follow_updates, list_lapses
from tests.support.logs import loaded
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report

SAMPLES = RULE_SAMPLES / "RSC817"
GOOD, ANGI = ((SAMPLES / name / "showattr.txt").read_text() for name in ("good", "bad-angi"))
SFAIL = GOOD.replace("WEST  SOK  ", "WEST  SFAIL").replace("SOK        node2", "SFAIL      node2")
PRIMARY = {"clone_state": "PROMOTED", "roles": "4:P:master1:master:worker:master", "site": "EAST"}
SECONDARY = {"clone_state": "DEMOTED", "roles": "4:S:master1:master:worker:master", "site": "WEST", "sync_state": "SOK"}
SCRIPT = "".join(
    f'Hosts/{node}/{key}="{value}"\n'
    for node, own in (("node1", PRIMARY), ("node2", SECONDARY | {"sync_state": "SFAIL"}))
    for key, value in own.items()
)
ATTRIBUTES = "".join(
    f"* Node {node}:\n" + "".join(f"    + hana_ha1_{key}  \t: {value}\n" for key, value in own.items())
    for node, own in (("node2", SECONDARY | {"sync_state": "SFAIL"}), ("node1", PRIMARY))
)
XML = """<crm_mon version="2.0.5"><node_attributes>
<node name="node2"><attribute name="hana_ha1_sync_state" value="SFAIL"/></node></node_attributes></crm_mon>"""
FORMS = {
    "tables": SFAIL,
    "angi": ANGI,
    "quoted": textwrap.indent(SFAIL, "> "),
    "without its blanks": re.sub(" +", " ", SFAIL),
    "double-spaced": SFAIL.replace("\n", "\n\n"),
    "wrapped": "\n".join(textwrap.fill(line, 72) for line in SFAIL.split("\n")),
    "rows only": "\n".join(line for line in SFAIL.split("\n") if line.startswith("node")),
    "script": SCRIPT,
    "crm_mon": f"Node Attributes:\n{ATTRIBUTES}",
    "crm_mon without its heading": ATTRIBUTES,
    "xml": XML,
}
STATES = {
    "healthy": ({}, []),
    "the hook counts": ({"site_srHook_WEST": "SFAIL", "sync_state": "SFAIL"}, ["not-in-sync"]),
    "the poll counts while the hook waits": ({"site_srHook_WEST": "SWAIT", "sync_state": "SFAIL"}, ["not-in-sync"]),
    "in sync while the hook waits": ({"site_srHook_WEST": "SWAIT"}, []),
    "only the hook": ({"site_srHook_WEST": "SFAIL"}, ["stale-hook"]),
    "only the poll": ({"site_srHook_WEST": "SOK", "sync_state": "SFAIL"}, ["hook-differs"]),
    "a third site": ({"site_srHook_NORTH": "SFAIL"}, []),
    "down": ({"roles": "1:S:master1::worker:"}, ["not-running"]),
    "offline": ({"node_state": "offline"}, ["not-running"]),
    "former primary": ({"roles": "1:P:master1::worker:", "sync_state": "SFAIL"}, ["unregistered"]),
    "waiting": ({"clone_state": "WAITING4LPA", "roles": "1:P:master1::worker:"}, ["waits"]),
    "second primary": ({"roles": PRIMARY["roles"]}, ["two-primaries"]),
    "being registered": ({"sra": "R", "sync_state": "SFAIL"}, []),
    "score": ({"score": "-INFINITY"}, ["no-score"]),
}
AGENT = "2026-11-02T10:00:{:02}+00:00 {} SAPHana(rsc_SAPHana_HA1_HDB00)[9]: {}\n"
CIB = (SAMPLES / "bad-local-restart/cib.xml").read_text()
STATUS = """<status><node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member">
<transient_attributes id="2"><instance_attributes id="s2"><nvpair id="s2-s" name="hana_ha1_sync_state" value="SFAIL"/>
</instance_attributes></transient_attributes></node_state></status></cib>"""


def judge(attributes):
    readings = tuple(parse_reading(name, value, node, Line(1, 1)) for name, value, node in attributes)
    return [lapse.obstacle for lapse in follow_updates("ha1", [Update(None, readings, "a tool", is_live=True)])]


def judge_text(text):
    (snapshot,) = status.find_snapshots(status.unwrap_output(text.encode()).decode().split("\n"))
    return judge((fact.name, fact.said, fact.node) for fact in snapshot.facts)


@pytest.mark.parametrize("text", FORMS.values(), ids=FORMS)
def test_each_form_shows_the_secondary_that_is_not_in_sync(text):
    assert status.is_status(text.encode())
    assert [(one.reason, one.node) for one in judge_text(text)] == [("not-in-sync", "node2")]


def test_a_healthy_scale_out_system_has_workers_with_negative_scores():
    text = (SAMPLES / "bad-scale-out/showattr.txt").read_text()
    assert not judge_text(text.replace("SFAIL", "SOK  ").replace("-INFINITY", "100      "))


@pytest.mark.parametrize(("changes", "kinds"), STATES.values(), ids=STATES)
def test_what_the_values_mean(changes, kinds):
    nodes = {"node1": PRIMARY, "node2": SECONDARY | changes}
    found = judge((f"hana_ha1_{key}", value, node) for node, own in nodes.items() for key, value in own.items())
    assert [one.reason for one in found] == kinds


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "lasting"),
    [
        (["INFO: RA: SRHOOK1=", "INFO: RA: SRHOOK2=SFAIL"], ["not-in-sync"]),
        (["INFO: RA: SRHOOK1=SWAIT", "INFO: RA: SRHOOK2=SFAIL", "INFO: RA: SRHOOK1=SOK"], []),
        (["INFO: DEC: secondary with sync status FAILED ==> EXCLUDE as possible takeover node"], ["not-in-sync"]),
        (["WARNING: LPA: OLD primary needs manual registration (AUTOMATED_REGISTER='false')"], ["unregistered"]),
    ],
)
def test_the_lines_of_the_agent_are_state(tmp_path, lines, lasting):
    store = loaded(tmp_path, {"messages": "".join(AGENT.format(n, "node2", line) for n, line in enumerate(lines))})
    assert [one.obstacle.reason for one in list_lapses(store) if not one.is_over] == lasting


def test_the_cib_is_state(tmp_path):
    (lapse,) = list_lapses(loaded(tmp_path, {"cib.xml": CIB.replace("</cib>", STATUS)}))
    assert (lapse.obstacle.reason, lapse.obstacle.node, lapse.obstacle.has_no_hook) == ("not-in-sync", "node2", True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "code", "cause"),
    [
        ("bad", "RSC803", "was not in sync"),
        ("bad-local-restart", "RSC803", "PREFER_SITE_TAKEOVER"),
        ("bad-unregistered", "RSC802", "AUTOMATED_REGISTER"),
    ],
)
def test_the_failure_of_the_database_has_the_reason_as_its_cause(sample, code, cause):
    report = sample_report(SAMPLES / sample)
    (failure,) = (one["id"] for one in report["findings"] if one["code"] == code)
    (incident,) = (one for one in report["incidents"] if failure in one["findings"])
    assert cause in str(incident["diagnosis"])


@pytest.mark.slow
def test_a_cause_that_names_its_node_is_not_introduced_with_it():
    (cause,) = sample_report(SAMPLES / "bad-unregistered")["postmortem"]["incidents"][0]["cause"]
    assert cause["text"].count("node1") == 1


def test_a_healthy_pair_is_said_to_be_ready():
    report = sample_report(SAMPLES / "good")
    assert not report["findings"]
    assert [(one["sid"], one["nodes"]) for one in report["hana_secondaries"]] == [("HA1", ["node2"])]


@pytest.mark.slow
def test_the_reason_for_a_missing_takeover_is_not_given_as_the_reason_for_the_failure():
    title = sample_report(SAMPLES / "bad")["incidents"][0]["sentence"]
    assert "failed a health check" in title
    assert "because" not in title
