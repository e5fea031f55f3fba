"""The state of the cluster at a time: from the logs, and from a CIB that they carry forward."""

import re

import pytest

from pcmklog.pipeline import examine
from pcmklog.query.why.bundle import ask_bundle
from pcmklog.state.cluster_state import find_state
from tests.state.placement.cibs import DOWN, LOST, QUORATE, ban, cib, history, node, primitive, wrap
from tests.support.cluster_logs import CONF, daemon, fenced, files, healthy, ring, started
from tests.support.logs import COROSYNC_START, COROSYNC_STOP, bundle, corosync, loaded, pacemaker_start, pacemakerd

TEN = 1793613600  # 2026-11-02 10:00:00 UTC, where these logs begin
TWO_NODES = re.sub(r" node \{\n  name: node3[^}]*\}\n", "", CONF)


def asked(at, host, task, rsc):
    return daemon(at, "controld", f"Requesting local execution of {task} operation for {rsc} on {host}", host)


def found(at, host, rsc):
    return daemon(at, "controld", f"Result of probe operation for {rsc} on {host}: ok | rc=0 call=9", host)


def name_nodes(text):
    return text.replace('"a"', '"node1"').replace('"b"', '"node2"')


def where(store, name, at=None):
    place = find_state(store, at and TEN + at).resources[name]
    return place.state, *place.nodes


@pytest.fixture(scope="module")
def logs(tmp_path_factory):
    """node2 is stopped at 200, and starts again at 300 without finding node1, which goes on."""
    lines = [
        *healthy(),
        *(started(30, "node1", rsc=name) for name in ("slow", "unseen")),
        *(asked(40, "node1", "stop", "slow"), started(50, "node1", "stop", "slow")),
        *(asked(60, "node2", "start", "slow"), started(70, "node2", rsc="slow")),
        daemon(80, "controld", "Result of monitor operation for unseen on node1: not running | rc=7 call=9"),
        found(120, "node1", "unseen"),
        started(190, "node2", "stop", "slow"),
        daemon(199, "controld", "Exiting pacemaker-controld | with status 0", "node2"),
        *pacemakerd(199, [(0, "Shutting down Pacemaker"), (0.5, "Shutdown complete")], "node2"),
        *corosync(200, COROSYNC_STOP, "node2"),
        *ring(201, "node1", "d", ["node1"]),
        *corosync(300, COROSYNC_START[:2], "node2"),
        *ring(301, "node2", "11", ["node2"]),
        *pacemaker_start(302, node="node2"),
        *(daemon(400, "controld", "State transition S_TRANSITION_ENGINE -> S_IDLE", one) for one in ("node1", "node2")),
    ]
    return loaded(tmp_path_factory.mktemp("logs"), files(lines, TWO_NODES))


def test_a_resource_is_known_only_between_its_operations(logs):
    states = [where(logs, "slow", at) for at in (10, 35, 45, 55, 65, 75)]
    assert states == [("unknown",), ("running", "node1"), ("unknown",), ("down",), ("unknown",), ("running", "node2")]


def test_a_resource_that_was_found_running_again_may_have_run_before(logs):
    assert [where(logs, "unseen", at) for at in (100, 130)] == [("unknown",), ("running", "node1")]


def test_a_node_is_online_once_it_has_joined(logs):
    statuses = [find_state(logs, TEN + at).nodes["node2"].status for at in (10, 100, 250)]
    assert statuses == ["unknown", "online", "offline"]


def test_a_node_that_runs_apart_from_the_others_is_not_offline(logs):
    assert [one.status for one in find_state(logs, TEN + 350).nodes.values()][:2] == ["online", "unknown"]


@pytest.fixture(scope="module")
def carried(tmp_path_factory):
    """The last input has node2 lost with vip on it; then node2 is fenced, and vip started on node1."""
    names = ("vip", "quiet", "cleaned", "halted")
    resources = "".join(map(primitive, names)) + wrap("clone", "pings", primitive("ping"))
    first = node("node1", *(history(name, "start") for name in ("quiet", "halted", "ping")))
    status = first + node("node2", history("vip", "start"), history("ping", "start"), state=LOST)
    text = cib(resources, "", status, root=f'{QUORATE} execution-date="{TEN + 60}"')
    text = name_nodes(text)
    lines = [
        *fenced(),
        started(30, "node2"),
        started(30, "node1", rsc="cleaned"),
        started(70, "node1", "stop", "halted"),
    ]
    lines += [daemon(200, "controld", "State transition S_TRANSITION_ENGINE -> S_IDLE")]
    return examine(
        [bundle(tmp_path_factory.mktemp("cib"), files(lines, TWO_NODES) | {"node1/pengine/pe-warn-1": text})]
    )


def test_the_logs_carry_the_newest_cib_forward(carried):
    states = [where(carried.store, name) for name in ("vip", "quiet", "ping", "halted")]
    assert states == [*[("running", "node1")] * 3, ("down",)]


def test_a_cib_says_nothing_of_a_node_where_a_resource_is_yet_to_be_probed(carried):
    assert where(carried.store, "cleaned") == ("running", "node1")


def test_why_has_the_same_state(carried):
    answer = ask_bundle(carried.store, carried.findings, None, None)
    assert {row["id"]: row["running_on"] for row in answer["resources"]} == {
        **{name: ["node1"] for name in ("vip", "quiet", "cleaned", "ping")},
        "halted": [],
        "fence": [],
    }
    assert [row["state"] for row in answer["nodes"]] == ["online", "offline"]


def test_why_tells_the_place_at_a_time_before_any_cib(carried):
    (explanation,) = ask_bundle(carried.store, carried.findings, "vip", "10:00:40")["explanations"]
    assert explanation["summary"] == "At 2026-11-02 10:00:40 vip runs on node2."


@pytest.mark.slow
@pytest.mark.parametrize(
    ("other", "last_line", "expected"),
    [(LOST, 40, ("running", "node2")), (DOWN, 150, ("running", "node2")), (DOWN, 40, ("down",))],
    ids=["unclean", "cut off from the other", "its log ends before it was stopped"],
)
def test_a_cib_says_nothing_of_a_node_that_it_has_no_contact_with(tmp_path, other, last_line, expected):
    status = node("a", history("vip", "monitor=7")) + node("b", state=other)
    text = cib(primitive("vip"), ban("vip", "a"), status, root=f'{QUORATE} execution-date="{TEN + 100}"')
    lines = [*healthy(), started(30, "node2"), started(last_line, "node2", rsc="other")]
    store = loaded(tmp_path, files(lines, TWO_NODES) | {"node1/pengine/pe-warn-1": name_nodes(text)})
    assert where(store, "vip") == expected
