"""Attributes, properties and tickets have one history, whichever witness shows them."""

import pytest

from pcmklog.state.attributes.history import find_last_change, merge_witnesses, read_history, read_whole_history
from pcmklog.state.attributes.refusals import list_refused_writes
from pcmklog.state.attributes.witnesses import Assignment
from tests.support.logs import loaded

MEMBERS = (
    "Nov 22 10:00:00 node1 pacemakerd[80]:  notice: Node node2 state is now member | nodeid=2 previous=unknown\n"
    "Nov 22 10:00:00 node2 corosync[90]:   [QUORUM] Members[2]: 1 2\n"
)
CIB = """<cib epoch="5" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2">{}</node></nodes>
<resources/><constraints/></configuration>
<status><node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member"/></status></cib>"""
PAIR = (
    '<instance_attributes id="nodes-2"><nvpair id="a" name="db-data-status" value="DISCONNECT"/></instance_attributes>'
)
WITNESSES = {
    "attrd": {
        "messages": "Nov 22 10:05:00 node1 attrd[5]:  notice: Setting db-data-status[node2]: LATEST -> DISCONNECT\n"
    },
    "abort": {
        "messages": MEMBERS + "Nov 22 10:05:00 node1 pacemaker-controld[7]:  notice: Transition 4 aborted by "
        "nodes-2-db-data-status doing modify db-data-status=DISCONNECT: Configuration change\n",
        "corosync.conf": "nodelist {\n node {\n name: node2\n nodeid: 2\n }\n}\n",
    },
    "CIB": {"cib.xml": CIB.format(PAIR)},
    "status output": {"status.txt": "Node Attributes:\n* Node node2:\n    + db-data-status    \t: DISCONNECT\n"},
}  # fmt: skip


@pytest.mark.parametrize("files", WITNESSES.values(), ids=WITNESSES)
def test_each_witness_gives_the_same_value(tmp_path, files):
    history = read_whole_history(loaded(tmp_path, files), ".+-data-status", ())
    assert [(one.name, one.node, one.value) for one in history.changes] == [("db-data-status", "node2", "DISCONNECT")]


def test_a_change_counts_once_and_a_quick_return_is_kept():
    lines = [(0.0, "1", "0"), (0.1, "1", "0"), (0.5, "0", "1"), (0.6, "0", "1"), (6.0, None, "1"), (9.0, None, "0")]
    history = merge_witnesses(Assignment(ts, "pingd", "n1", new, 0, old) for ts, old, new in lines)
    assert [(one.ts, one.old, one.value) for one in history.changes] == [
        (0.0, "1", "0"),
        (0.5, "0", "1"),
        (9.0, "1", "0"),
    ]


def test_a_ticket_has_a_history(tmp_path):
    log = (
        "Nov 22 10:00:00 node1 boothd-site[5]: info: T-db (Lead/5/600): granted successfully here\n"
        "Nov 22 10:05:00 node1 boothd-site[5]: warning: T-db (Lead/5/0): lost majority (revoking locally)\n"
    )
    store = loaded(tmp_path, {"messages": log})
    granted, revoked = read_history(store, "ticket:.+").changes
    assert (revoked.old, revoked.value) == ("granted", "revoked")
    assert find_last_change(store, "ticket:T-db", "", revoked.ts - 1) == granted


def test_a_write_that_sudo_refused_is_no_value(tmp_path):
    call = "PWD=/ ; USER=root ; COMMAND=/usr/sbin/crm_attribute -n hana_ha1_site_srHook_WEST -v SFAIL -t crm_config"
    log = f"{MEMBERS}Nov 22 10:05:00 node1 sudo[9]:   ha1adm : command not allowed ; {call}\n"
    store = loaded(tmp_path, {"messages": log})
    ((wanted, _, reason),) = list_refused_writes(store)
    assert (wanted.name, wanted.value, reason) == ("hana_ha1_site_srHook_WEST", "SFAIL", "command not allowed")
    assert not read_history(store, "hana_.+").changes


def test_a_cluster_option_is_in_the_history_and_an_option_of_a_resource_is_not(tmp_path):
    abort = "Nov 22 10:0{}:00 node1 pacemaker-controld[7]:  notice: Transition 4 aborted by {}: Configuration change\n"
    changes = (
        "cib-bootstrap-options-maintenance-mode doing create maintenance-mode=true",
        "web-meta_attributes-maintenance doing create maintenance=true",
        "deletion of nvpair[@id='cib-bootstrap-options-maintenance-mode']",
    )
    store = loaded(tmp_path, {"messages": "".join(abort.format(*one) for one in enumerate(changes))})
    found = [(one.name, one.node, one.value) for one in read_history(store, "maintenance.*").changes]
    assert found == [("maintenance-mode", "", "true"), ("maintenance-mode", "", "")]
