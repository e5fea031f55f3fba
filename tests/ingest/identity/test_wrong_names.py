"""A host that starts with the sample corosync.conf of a package stays one node, and its fencing is no crash."""

import pytest

from pcmklog.ingest.identity.node_names import ClusterRun, select_misnamed_runs
from pcmklog.pipeline import assemble_report, examine
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.misnamed import list_misnamed_runs
from pcmklog.state.nodes.node_losses import find_node_losses
from tests.support.logs import bundle

DPKG = "2026-03-12 10:00:40 conffile /etc/corosync/corosync.conf install\n"


def write_conf(cluster, **addresses):
    entries = "".join(
        f" node {{\n  name: {name}\n  nodeid: {number}\n  ring0_addr: {address}\n }}\n"
        for number, (name, address) in enumerate(addresses.items(), 1)
    )
    quorum = "quorum {\n provider: corosync_votequorum\n}\n"
    return f"totem {{\n version: 2\n cluster_name: {cluster}\n}}\nnodelist {{\n{entries}}}\n{quorum}"


REAL = write_conf("tickets", ash="192.0.2.1", elm="192.0.2.2")
SAMPLE = write_conf("debian", node1="127.0.0.1")


def start(at, members, address):
    ids = " ".join(str(number) for number in members.values())
    return [
        (at, "corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
        (at + 0.1, f"corosync[40]:   [TOTEM ] Configured link number 0: local addr: {address}, port=5405"),
        (at + 0.2, f"corosync[40]:   [TOTEM ] A new membership (1.{at + 5}) was formed. Members joined: {ids}"),
        (at + 0.3, "corosync[40]:   [QUORUM] This node is within the primary component and will provide service."),
        (at + 0.4, f"corosync[40]:   [QUORUM] Members[{len(members)}]: {ids}"),
        (at + 0.5, "corosync[40]:   [MAIN  ] Completed service synchronization, ready to provide service."),
        (at + 1.1, "pacemakerd[50]:  notice: Starting Pacemaker 2.1.5"),
        (at + 1.2, "pacemaker-controld[65]:  notice: Starting Pacemaker controller"),
        *((at + 2.1, f"pacemaker-controld[65]:  notice: Node {name} state is now member") for name in members),
    ]


def boot(at):
    return [(at, "kernel: Linux version 6.1.0-18-amd64"), (at + 0.5, "systemd[1]: Startup finished in 2.1s.")]


def fence(at, name, reason="node is unclean"):
    """The node `name` fences elm, reports it as lost, and starts `web`."""
    result = f"Operation 'reboot' targeting elm by {name} for pacemaker-controld.65@{name}: OK (complete)"
    return [
        (at, "pacemaker-schedulerd[64]:  warning: Scheduling node elm for fencing"),
        (at + 0.01, f"pacemaker-schedulerd[64]:  notice: Actions: Fence (reboot) elm '{reason}'"),
        (at + 0.1, "pacemaker-controld[65]:  notice: Requesting fencing (reboot) of node elm"),
        (at + 0.7, f"pacemaker-fenced[61]:  notice: {result}"),
        (at + 0.8, "pacemaker-controld[65]:  notice: Node elm state is now lost"),
        (at + 1.5, f"pacemaker-controld[65]:  notice: Requesting local execution of start operation for web on {name}"),
        (at + 4, f"pacemaker-controld[65]:  notice: Result of start operation for web on {name}: ok"),
        (at + 100, "pacemaker-controld[65]:  notice: State transition S_TRANSITION_ENGINE -> S_IDLE"),
    ]


BOTH = {"ash": 1, "elm": 2}
ASH_FIRST_RUN = start(0, BOTH, "192.0.2.1")
ASH_SHUTDOWN = [
    (60.1, "pacemakerd[50]:  notice: Shutting down Pacemaker"),
    (60.5, "pacemakerd[50]:  notice: Shutdown complete"),
    (61.1, "corosync[40]:   [SERV  ] Unloading all Corosync service engines."),
    (61.3, "corosync[40]:   [MAIN  ] Corosync Cluster Engine exiting normally"),
]
ELM_FIRST_RUN = [
    *start(0, BOTH, "192.0.2.2"),
    (25.1, "pacemaker-controld[65]:  notice: Result of start operation for web on elm: ok"),
]
ELM_SEES_SHUTDOWN = [
    (61.4, "corosync[40]:   [TOTEM ] A new membership (2.9) was formed. Members left: 1"),
    (61.5, "corosync[40]:   [QUORUM] Members[1]: 2"),
]
ELM_REBOOT = [*boot(180.1), *start(182, {"elm": 2}, "192.0.2.2")[:3]]
ASH_MISNAMED = [*ASH_FIRST_RUN, *ASH_SHUTDOWN, *boot(98.1), *start(100, {"node1": 1}, "127.0.0.1")]


def examine_logs(folder, ash, elm, files, digits=3):
    logs = {}
    for node, lines in (("ash", ash), ("elm", elm)):
        stamps = ((f"{int(at // 60):02d}:{at % 60:06.3f}"[: 9 if digits else 5], text) for at, text in sorted(lines))
        logs[f"{node}/syslog"] = "".join(f"2026-03-12T10:{at}+00:00 {node} {text}\n" for at, text in stamps)
    done = examine([bundle(folder, logs | files)], jobs=1)
    return done.store, assemble_report(done, None)


def examine_replaced_file(folder, *elm_lines, files=None, digits=3):
    if files is None:
        files = {"ash/corosync.conf": SAMPLE, "elm/corosync.conf": REAL, "ash/dpkg.log": DPKG}
    elm = [*ELM_FIRST_RUN, *ELM_SEES_SHUTDOWN, *elm_lines]
    return examine_logs(folder, [*ASH_MISNAMED, *fence(130.1, "node1")], elm, files, digits)


def find_root(report):
    """Return the first finding of the incident that has the fencing."""
    findings = {finding["id"]: finding for finding in report["findings"]}
    (incident,) = (one for one in report["incidents"] if any(findings[n]["code"] == "FEN601" for n in one["findings"]))
    return findings[incident["root"]]


def list_signs(store):
    return [(loss.node, loss.onset.sign) for loss in find_node_losses(store) if loss.onset]


@pytest.mark.parametrize("digits", [3, 0])
@pytest.mark.parametrize("elm_lines", [ELM_REBOOT, []], ids=["rebooted", "left off"])
def test_a_replaced_file_leads_to_the_fencing_of_a_quiet_peer(tmp_path, elm_lines, digits):
    store, report = examine_replaced_file(tmp_path, *elm_lines, digits=digits)
    assert [node["name"] for node in report["nodes"]] == ["ash", "elm"]
    assert [(run.node, run.name) for run in list_misnamed_runs(store)] == [("ash", "node1")]
    assert list_signs(store) == [("elm", "fencing")]
    root = find_root(report)
    assert (root["code"], root["at"][11:19]) == ("CFG704", "10:01:40")
    statements = report["incidents"][0]["diagnosis"]["statements"]
    assert [one["at"][11:19] for one in statements if one["role"] == "before"] == ["10:00:40"]
    assert report["cluster"]["name"] == "tickets"
    assert [absence.rejoined for absence in read_absences(store) if absence.node == "ash"] == [None]
    ((outage,),) = (service["outages"] for service in report["services"])
    assert (outage["from"], outage["to"], round(outage["max_s"])) == ("elm", "ash", 4)


@pytest.mark.parametrize("files", [{}, {"ash/corosync.conf": REAL, "elm/corosync.conf": REAL}], ids=["none", "equal"])
def test_the_wrong_name_is_reported_without_the_wrong_file(tmp_path, files):
    _, report = examine_replaced_file(tmp_path, *ELM_REBOOT, files=files)
    assert [node["name"] for node in report["nodes"]] == ["ash", "elm"]
    assert find_root(report)["code"] == "CFG704"


def test_a_file_without_the_peer_leads_to_its_fencing_under_the_right_name_too(tmp_path):
    ash = [*ASH_FIRST_RUN, *ASH_SHUTDOWN, *boot(98.1), *start(100, {"ash": 1}, "192.0.2.1"), *fence(130.1, "ash")]
    elm = [*ELM_FIRST_RUN, *ELM_SEES_SHUTDOWN, (120.1, "CRON[900]: (root) CMD (true)"), *ELM_REBOOT]
    files = {"ash/corosync.conf": write_conf("tickets", ash="192.0.2.1"), "elm/corosync.conf": REAL}
    store, report = examine_logs(tmp_path, ash, elm, files)
    assert list_signs(store) == [("elm", "fencing")]
    assert (find_root(report)["code"], find_root(report)["at"][11:19]) == ("CFG704", "10:01:40")


@pytest.mark.parametrize("digits", [3, 0])
def test_a_node_that_was_lost_before_its_fencing_still_crashed(tmp_path, digits):
    loss = [
        (126.1, "corosync[40]:   [TOTEM ] A processor failed, forming new configuration: token timed out (3000ms)"),
        (130.02, "corosync[40]:   [TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        (130.03, "corosync[40]:   [TOTEM ] Failed to receive the leave message. failed: 2"),
        (130.04, "corosync[40]:   [QUORUM] Members[1]: 1"),
    ]
    ash = [*ASH_FIRST_RUN, *loss, *fence(130.1, "ash", "peer is no longer part of the cluster")]
    store, report = examine_logs(tmp_path, ash, [*ELM_FIRST_RUN, *ELM_REBOOT], {"ash/corosync.conf": REAL}, digits)
    assert list_signs(store) == [("elm", "no response")]
    assert find_root(report)["code"] == "ORD109"


def test_a_node_that_fell_silent_with_its_peer_may_have_been_down_before_its_startup_fencing(tmp_path):
    ash = [*ASH_FIRST_RUN, *boot(98.1), *start(100, {"node1": 1}, "127.0.0.1"), *fence(130.1, "node1")]
    store, _ = examine_logs(tmp_path, ash, [*ELM_FIRST_RUN, *ELM_REBOOT], {"elm/corosync.conf": REAL})
    assert ("elm", "noticed") in list_signs(store)


def test_a_member_that_is_reported_as_lost_after_its_fencing_ran_until_then(tmp_path):
    ash = [*ASH_FIRST_RUN, *fence(130.1, "ash", "termination was requested")]
    store, _ = examine_logs(tmp_path, ash, [*ELM_FIRST_RUN, *ELM_REBOOT], {"ash/corosync.conf": REAL})
    assert list_signs(store) == [("elm", "fencing")]


def run_alone(node, name):
    return ClusterRun(node, startup=1, members={name}, most_members=1)


@pytest.mark.parametrize(
    ("runs", "nodelists", "expected"),
    [
        ([run_alone("ash", "node1"), run_alone("elm", "node1")], [{"ash", "elm"}], ["ash", "elm"]),
        ([run_alone("node2", "node1"), run_alone("node1", "node1")], [{"node1", "node2"}], ["node2"]),
        ([run_alone("ip-10-0-0-7", "ash")], [{"ash", "elm"}], []),
        ([run_alone("ash", "node1")], [{"node1"}], []),
    ],
    ids=["on two hosts", "the name of a peer", "a host name that is no node name", "a real one-node cluster"],
)
def test_a_name_is_wrong_only_if_the_cluster_knows_the_host_by_another(runs, nodelists, expected):
    assert [run.node for run, _ in select_misnamed_runs(runs, nodelists)] == expected
