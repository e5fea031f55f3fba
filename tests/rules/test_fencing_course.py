"""When a node was fenced, why, and whether it is a loop; and whether fencing was enabled at that time."""

import pytest

from tests.support.cluster_logs import PRIMARY, daemon, files, healthy, ring, started
from tests.support.logs import COROSYNC_START, bundle, corosync, pacemaker_start
from tests.support.reports import analyze_briefly

SET = "/cib/configuration/crm_config/cluster_property_set[@id='cib-bootstrap-options']"
CIB = """<cib epoch="{epoch}" admin_epoch="0"><configuration><crm_config>
<cluster_property_set id="cib-bootstrap-options">{pair}</cluster_property_set></crm_config><resources/>
</configuration></cib>"""
DISABLED = '<nvpair id="p1" name="stonith-enabled" value="false"/>'


def report(folder, logs, more=None):
    return analyze_briefly([bundle(folder, files(logs) | (more or {}))], jobs=1)


def of(found, code):
    return [one for one in found["findings"] if one["code"] == code]


def answers(found, question):
    return [one["text"] for case in found["questions"] for one in case["answers"] if one["question"] == question]


def request(at, target="node2", by="node1", client="pacemaker-controld.65"):
    return [daemon(at, "fenced", f"Client {client} wants to fence (reboot) {target} using any device", by)]


def device(at, name, rc=0, action="reboot", target="node2", by="node1"):
    return [daemon(at, "fenced", f"Operation '{action}' [213] targeting {target} using {name} returned {rc}", by)]


def result(at, target="node2", by="node1"):
    return [daemon(at, "fenced", f"Operation 'reboot' targeting {target} by {by} for x.65@{by}: OK (complete)", by)]


def fence(at, target, by, reason):
    planned = [
        daemon(at, "schedulerd", f"Scheduling node {target} for fencing", by),
        daemon(at, "schedulerd", f"Actions: Fence (reboot) {target} '{reason}'", by),
    ]
    return planned + request(at + 0.1, target, by) + result(at + 1, target, by)


def start(at, node, number, *peers):
    members = sorted((node, *peers))
    logs = corosync(at, COROSYNC_START, node) + corosync(at + 1.02, [(0, PRIMARY)], node)
    logs += [line for member in members for line in ring(at + 1, member, number, members)]
    return [
        *logs,
        *pacemaker_start(at + 2, node=node),
        daemon(at + 3, "controld", "Starting Pacemaker controller", node),
    ]


def lose(at, number):
    seen = daemon(at - 5, "controld", "Node node2 state is now member")
    plan = daemon(at + 0.2, "schedulerd", "Calculated transition 7, saving inputs in /var/lib/pe-input-1.bz2")
    left = corosync(at, [(0, "[TOTEM ] Failed to receive the leave message. failed: 2")])
    return [seen, *left, *ring(at, "node1", number, ["node1"]), plan, daemon(at + 70, "attrd", "Shutting down")]


# ---------------------------------------------------------------- its time


@pytest.mark.parametrize("is_lost_again", [True, False])
def test_a_second_result_is_another_fencing_only_after_a_return_and_a_new_loss(tmp_path, is_lost_again):
    def seen(at, state):
        return daemon(at, "controld", f"Node node2 state is now {state}")

    logs = [seen(10, "member"), seen(58, "lost"), *request(60), *result(62), seen(120, "member")]
    logs += [seen(150, "lost")] if is_lost_again else []
    assert len(of(report(tmp_path, [*logs, *result(155)]), "FEN601")) == 1 + is_lost_again


def test_a_fencing_is_dated_by_the_device_that_did_it(tmp_path):
    logs = [*healthy(), started(30, "node2"), *request(60, client="stonith_admin.9"), *device(62, "broken", rc=1)]
    logs += [*device(64, "pdu"), *ring(107, "node1", "d", ["node1"]), *result(107.1), started(108, "node1")]
    found = report(tmp_path, logs)
    (fenced,), (row,) = of(found, "FEN601"), found["fencing"]
    assert fenced["title"].endswith("at 10:01:04.")
    assert "learned of it 43 s later" in fenced["explanation"]
    assert (row["device"], row["ended"][11:19], row["notified"][11:19]) == ("pdu", "10:01:04", "10:01:47")
    assert answers(found, "Did fencing succeed?")[0].startswith("Yes, at 10:01:04")
    assert "between 10:01:00 and 10:01:04" in found["impact"][0]["text"]


def test_one_device_of_a_level_does_not_date_the_fencing_if_another_was_still_asked(tmp_path):
    asked = daemon(63, "fenced", "Requesting that node3 perform 'off' action targeting node2 using pdu2")
    found = report(tmp_path, [*healthy(), *request(60), *device(62, "pdu1", action="off"), asked, *result(70)])
    assert of(found, "FEN601")[0]["title"].endswith("at 10:01:10.")


# ---------------------------------------------------------------- its reason


def test_a_node_that_never_joined_this_dc_is_fenced_at_startup(tmp_path):
    found = report(tmp_path, start(0, "node1", 5) + fence(25, "node2", "node1", "node is unclean"))
    (fenced,) = of(found, "FEN601")
    assert "had not joined since the cluster started" in fenced["title"]
    assert "Everything that ran" not in fenced["explanation"]
    assert "startup fencing" in answers(found, "Was fencing scheduled?")[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    "before",
    [
        start(0, "node1", 5, "node2") + ring(20, "node1", 9, ["node1"]),
        [*start(0, "node1", 5), daemon(10, "controld", "Node node2 state is now member")],
        [],
    ],
    ids=["member for Corosync", "member for Pacemaker", "no startup in the log"],
)
def test_an_unclean_node_is_not_taken_for_unseen_without_proof(tmp_path, before):
    (fenced,) = of(report(tmp_path, before + fence(25, "node2", "node1", "node is unclean")), "FEN601")
    assert "not joined" not in fenced["title"]


# ---------------------------------------------------------------- loops

FIRST = [*healthy(), *ring(60, "node1", "d", ["node1"]), *fence(60.1, "node2", "node1", "node is unclean")]


@pytest.mark.slow
def test_a_victim_that_boots_alone_and_fences_its_peer_is_a_loop(tmp_path):
    logs = FIRST + start(200, "node2", 11) + fence(230, "node1", "node2", "node is unclean")
    assert "fenced each other in turn at 10:01:01 and 10:03:51" in of(report(tmp_path, logs), "FEN605")[0]["title"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "second",
    [
        start(200, "node2", 11, "node1") + fence(900, "node1", "node2", "node is unclean"),
        start(80, "node2", 11, "node1") + fence(110, "node1", "node2", "node is unclean"),
        start(200, "node2", 11) + request(230, "node1", "node2", "stonith_admin.9") + result(231, "node1", "node2"),
        fence(900, "node1", "node2", "vip failed there"),
    ],
    ids=["rejoined", "rejoined within a minute", "by hand", "failed resource"],
)
def test_a_second_fencing_with_a_cause_of_its_own_is_no_loop(tmp_path, second):
    found = report(tmp_path, FIRST + second)
    assert len(of(found, "FEN601")) == 2
    assert not of(found, "FEN605")


# ---------------------------------------------------------------- switching on again


def level(preposition, *more):
    ignored = f"Ignoring pdu1 'on' failure (exit code -201) {preposition} node2 after successful 'off'"
    logs = [*healthy(), *request(60), *device(61, "pdu1", action="off"), *device(62, "pdu2", action="off")]
    return [*logs, daemon(63, "fenced", ignored, level="warning"), *result(68), *more]


@pytest.mark.slow
@pytest.mark.parametrize("preposition", ["targeting", "for"])
def test_a_node_that_no_device_switched_on_is_left_off(tmp_path, preposition):
    (fenced,) = of(whole := report(tmp_path, level(preposition)), "FEN601")
    assert "could not be switched on again" in fenced["title"]
    assert "tart the cluster on node2" in fenced["advice"]
    assert "Power on node2 if necessary" in str(whole["postmortem"]["incidents"][0]["actions"])


@pytest.mark.slow
@pytest.mark.parametrize(
    "sign",
    [
        device(65, "pdu2", action="on"),
        [daemon(65, "fenced", "Action 'on' targeting node2 using pdu2 on behalf of x.65@node1: complete")],
        [daemon(65, "fenced", "Call to pdu2 for 'node2 on' on behalf of crmd.65@node1: OK (0)")],
        start(200, "node2", 11, "node1"),
    ],
    ids=["result", "action", "call", "boot"],
)
def test_a_node_that_was_switched_on_all_the_same_is_not_left_off(tmp_path, sign):
    logs = [(65.5, line) if at == 68 else (at, line) for at, line in level("targeting", *sign)]
    (fenced,) = of(report(tmp_path, logs), "FEN601")
    assert "could not be switched on" not in fenced["title"]
    assert "tart the cluster on" not in str(fenced["advice"])
    assert "pdu1 failed to switch it on" in fenced["explanation"]


def test_a_node_that_came_back_much_later_needs_no_switching_on(tmp_path):
    (fenced,) = of(report(tmp_path, level("targeting", *start(3000, "node2", 11, "node1"))), "FEN601")
    assert "could not be switched on again" in fenced["title"]
    assert "tart the cluster on" not in str(fenced["advice"])


# ---------------------------------------------------------------- whether it was enabled


def diff(at, epoch, line):
    lines = [f"Diff: --- 0.{epoch - 1}.0 2", f"Diff: +++ 0.{epoch}.0 (null)", line]
    return [daemon(at + n / 1000, "based", text, level="info") for n, text in enumerate(lines)]


def abort(at, what):
    return [daemon(at, "controld", f"Transition 3 aborted by {what}: Configuration change")]


def old_diff(at, epoch, sign, marker):
    pair = DISABLED.replace("/>", f' __crm_diff_marker__="{marker}:top" />')
    inside = ["<configuration >", "<crm_config >", '<cluster_property_set id="cib-bootstrap-options" >', pair]
    inside += ["</cluster_property_set>", "</crm_config>", "</configuration>", "</cib>"]
    lines = []
    for side, number in (("-", epoch - 1), ("+", epoch)):
        head = f'<cib admin_epoch="0" epoch="{number}" num_updates="1" {"" if side == sign else "/"}>'
        lines += [f"cib:diff: {side} {text}" for text in [head, *(inside if side == sign else ())]]
    return [daemon(at + n / 1000, "based", text, level="info") for n, text in enumerate(lines)]


OFF = abort(300, "p1 doing create stonith-enabled=false")
SWITCHES = {
    "diffs": diff(300, 5, f"++ {SET}:  {DISABLED}") + diff(500, 6, f"-- {SET}/nvpair[@id='p1']"),
    "the whole set": diff(300, 5, f"++ {SET}:  {DISABLED}") + diff(500, 6, f"-- {SET}"),
    "diffs of 1.1.7": old_diff(300, 5, "+", "added") + old_diff(500, 6, "-", "removed"),
    "aborts": OFF + abort(500, "deletion of nvpair[@id='p1']"),
    "the name of 3.0.2": abort(300, "p1 doing create fencing-enabled=false")
    + abort(500, "p1 doing modify fencing-enabled=true"),
}


@pytest.mark.slow
@pytest.mark.parametrize("switches", SWITCHES.values(), ids=SWITCHES)
def test_fencing_is_disabled_only_while_the_property_says_so(tmp_path, switches):
    logs = healthy() + switches
    for number, at in enumerate((100, 400, 700)):
        logs += lose(at, 10 + 2 * number) + ring(at + 60, "node1", 11 + 2 * number, ["node1", "node2"])
    found = report(tmp_path, logs, {"node1/cib.xml": CIB.format(epoch=6, pair="")})
    (unfenced,) = of(found, "FEN603")
    assert (
        unfenced["title"]
        == "node2 dropped out of the cluster at 10:06:40 and could not be fenced: fencing is disabled."
    )
    assert unfenced["until"] is None
    assert ["disabled" in text for text in answers(found, "Was fencing attempted?")] == [False, True, False]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("logs", "more"),
    [(OFF, {}), ([], {"node1/cib.xml": CIB.format(epoch=6, pair=DISABLED)})],
    ids=["its deletion is not logged", "it was disabled after the logs end"],
)
def test_fencing_that_the_scheduler_planned_was_not_disabled(tmp_path, logs, more):
    logs = healthy() + logs + lose(700, 10) + fence(700.1, "node2", "node1", "peer is no longer part of the cluster")
    assert not of(report(tmp_path, logs, more), "FEN603")


def test_a_later_loss_does_not_answer_whether_an_earlier_one_was_to_be_fenced(tmp_path):
    logs = healthy() + lose(100, 10) + ring(130, "node1", 11, ["node1", "node2"]) + lose(300, 12)
    logs += fence(300.1, "node2", "node1", "peer is no longer part of the cluster")
    assert [text[:2] for text in answers(report(tmp_path, logs), "Was fencing scheduled?")] == ["No", "Ye"]
