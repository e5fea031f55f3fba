"""A secondary of SAP HANA that is in sync is ready only if Pacemaker would promote it, and HANA itself agrees."""

import pytest

from pcmklog.model import Line
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.resources.rsc817_hana_cannot_take_over import hana_cannot_take_over
from pcmklog.state.hana.barriers import list_ready_secondaries
from pcmklog.state.hana.own_view import parse_view
from tests.rules.checks.cibs import ban, cib, pairs, primitive
from tests.support.logs import loaded
from tests.support.paths import RULE_SAMPLES

TABLES = (RULE_SAMPLES / "RSC817/good/showattr.txt").read_text()
STATUS = """Cluster Summary:
  * Current DC: node1 (version 2.1.5) - partition with quorum
  * Last updated: Mon Nov  2 10:00:00 2026

Node List:
  * Online: [ node1 node2 ]

Full List of Resources:
  * Clone Set: db-clone [SAPHana_HA1_00] (promotable):
    * Promoted: [ node1 ]
    * Unpromoted: [ node2 ]

"""
BAN = STATUS + "Negative Location Constraints:\n  * {}\tprevents {} from running as Promoted on {}\n"
FAILURES = STATUS + "Migration Summary:\n  * Node: node2:\n    * SAPHana_HA1_00: migration-threshold=3 fail-count=3\n"
UNMANAGED = STATUS.replace("(promotable)", "(promotable, unmanaged)")
RESOURCES = "Resource           maintenance\n------------------------------\nmsl_SAPHana_HA1_00 true\n\n"
XML = '<crm_mon><bans><ban id="no" resource="SAPHana_HA1_00-clone" node="node2" weight="-1000000"/></bans></crm_mon>'
REPLICATION = (
    "Primary Statistics\n - ReplicationStatus   : ReplicationStatus_{}\n - ReplicationStatusDetails : no link\n"
)
SOS = "node1/sos_commands/saphana/"


def write_cib(constraints="", **meta):
    options = pairs("meta_attributes", "db-clone", {"promotable": "true", **meta})
    clone = f'<clone id="db-clone">{options}{primitive("db", "ocf:suse:SAPHana", {"SID": "HA1"})}</clone>'
    return cib(primitive("sbd", "stonith:fence_sbd") + clone, constraints, nodes="node1 node2")


BARRED = {
    "unmanaged": ({"status.txt": UNMANAGED}, "SAPHana_HA1_00 is unmanaged"),
    "ban": ({"status.txt": BAN.format("cli-ban-db", "db-clone", "node2")}, "cli-ban-db keeps"),
    "unknown score": (
        {"status.txt": BAN.format("avoid", "db-clone", "node2").replace("as Promoted", "in Promoted role")},
        "may not have been ready",
    ),
    "xml": ({"status.xml": XML}, "the constraint no"),
    "fail count": ({"status.txt": FAILURES}, "migration-threshold"),
    "standby": ({"status.txt": STATUS.replace("node1 node2 ]", "node1 ]\n  * Node node2: standby")}, "in standby"),
    "showAttr": ({"showattr.txt": TABLES.replace("Sites", RESOURCES + "Sites")}, "is in maintenance"),
    "ban in the CIB": ({"cib.xml": write_cib(ban("db-clone", "node2"))}, "cli-ban-db-clone-on-node2"),
    "maintenance in the CIB": ({"cib.xml": write_cib(maintenance="true")}, "maintenance"),
    "replication": ({SOS + "HA1_replicainfo": REPLICATION.format("Error")}, "was not active on node1"),
    "stopped": ({SOS + "HA1_00_status": "hdbdaemon, HDB Daemon, GRAY, Stopped, , , 7\n"}, "not running on node1"),
}


def judge(folder, files):
    store = loaded(folder, {"showattr.txt": TABLES} | files)
    return [finding.title for finding in hana_cannot_take_over(store)], bool(list_ready_secondaries(store))


@pytest.mark.slow
@pytest.mark.parametrize(("files", "words"), BARRED.values(), ids=BARRED)
def test_a_barrier_is_named(tmp_path, files, words):
    (title,), is_ready = judge(tmp_path, files)
    assert words in title
    assert not is_ready


def test_what_is_over_or_about_something_else_is_no_barrier(tmp_path):
    files = {
        "before.txt": UNMANAGED.replace("10:00:00", "09:00:00"),
        "status.txt": BAN.format("cli-ban-db", "db-clone", "node3"),
        "other.txt": BAN.format("cli-ban-qa", "SAPHana_QA1_10-clone", "node2"),
        "cib.xml": write_cib(),
        SOS + "HA1_replicainfo": REPLICATION.format("Active"),
        SOS + "QA1_10_landscapeConfig": "overall host status: error\n",
    }
    assert judge(tmp_path, files) == ([], True)


def test_an_older_barrier_is_neither_reported_nor_taken_as_gone(tmp_path):
    assert judge(tmp_path, {"status.txt": UNMANAGED.replace("10:00:00", "09:00:00")}) == ([], False)


@pytest.mark.parametrize(
    ("text", "quote"),
    [
        (REPLICATION.format("Error"), "ReplicationStatus Error: no link"),
        (REPLICATION.format("Error") + REPLICATION.format("Active"), None),
        ("overall host status: info", None),
        ("su: user ha1adm does not exist", None),
    ],
)
def test_what_hana_reports(text, quote):
    view = parse_view("ha1", None, [(Line(1, 1), line) for line in text.split("\n")])
    assert (view and view.quote) == quote


def test_the_hook_is_looked_for_where_rhel_logs_sudo():
    assert "/var/log/secure" in load_commands()["show-hana-hook"].default.run[-1]
