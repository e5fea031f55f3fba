"""Memberships: who was in them as the nodes saw it, who came and who went."""

from pcmklog.state.membership.member_losses import list_member_losses
from pcmklog.state.membership.members import map_member_names
from tests.support.cluster_logs import LATE, files, ring
from tests.support.logs import corosync, loaded


def memberships(store):
    rows = store.rows("select * from membership order by ts, event")
    return [(row.ring, row.members, row.joined, row.gone) for row in rows]


def test_a_membership_has_the_members_that_its_nodes_saw_and_who_came_and_went(tmp_path):
    both = ["node1", "node2"]
    logs = [
        line
        for at, number, members in ((1, "9", both), (40, "d", both[:1]))
        for line in ring(at, "node1", number, members)
    ]
    logs += ring(1, "node2", "9", both) + LATE
    assert memberships(loaded(tmp_path, files(logs))) == [
        ("1.9", both, both, []),
        ("1.d", ["node1"], [], ["node2"]),
    ]


def test_memberships_without_an_id_are_not_one(tmp_path):
    formed = "[TOTEM ] A processor joined or left the membership and a new membership was formed."
    told = ((1, "Members[1]: 1"), (20, "Members[2]: 1 2"), (60, "Members[1]: 1"))
    logs = [line for at, said in told for line in corosync(at, [(0, formed), (0.01, f"[QUORUM] {said}")], "node1")]
    found = memberships(loaded(tmp_path, files([*logs, *LATE])))
    assert [(name, members) for name, members, _, _ in found] == [
        (None, ["node1"]),
        (None, ["node1", "node2"]),
        (None, ["node1"]),
    ]
    assert found[2][3] == ["node2"]


def test_memberships_that_follow_each_other_within_a_second_keep_their_own_members(tmp_path):
    """A link that flaps takes a node out and back within a second, and syslog has no finer stamps."""
    both = ["node1", "node2"]
    told = ((1, "9", both), (40, "d", both[:1]), (41, "11", both))
    logs = [line for at, number, members in told for line in ring(at, "node1", number, members)] + LATE
    assert memberships(loaded(tmp_path, files(logs))) == [
        ("1.9", both, both, []),
        ("1.d", ["node1"], [], ["node2"]),
        ("1.11", both, ["node2"], []),
    ]


def test_a_node_may_leave_a_group_without_a_reason(tmp_path):
    said = "node1 pacemaker-attrd     [63] (main) \tinfo: Node 2 left group attrd (peer=node2, counter=3.0)"
    store = loaded(tmp_path, files([(1, said), *LATE]))
    assert [event.fields["node"] for event in store.events("cpg.left")] == ["node2"]
    assert [(loss.peer, loss.unexpected) for loss in list_member_losses(store)] == [("node2", False)]


def test_a_member_without_a_name_yet_is_not_called_null(tmp_path):
    """The plugin writes (null) until the new member has said its name."""
    text = (
        "Dec 14 19:00:01 a crmd: [9]: info: crm_update_peer: Node (null): id=2 state=member (new) addr=r(0) "
        "ip(192.0.2.2)  votes=0 born=0 seen=12 proc=00000000000000000000000000000000\n"
    )
    assert "(null)" not in map_member_names(loaded(tmp_path, {"log": text})).values()
