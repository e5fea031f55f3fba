"""The blocker that came with an outage is its trigger, and the older one that nobody undid is the cause."""

import re

import pytest

from pcmklog.incidents.causes.moves.blockages import Blocker, split_blockers
from pcmklog.state.nodes.away import Away
from pcmklog.state.sequences.failed_starts import FailedStart
from pcmklog.state.sequences.start_failure import FailureKind
from tests.incidents.diagnosis.scenes import (
    BEGIN,
    CONTROLLER,
    SHOP,
    form_ring,
    operate,
    ran,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.rules.checks.cibs import ban, cib, history, online, primitive
from tests.support.diagnosis import line

PDU = primitive("pdu", "stonith:fence_apc")
GONE = '<node_state id="n1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="down"/>'
RAN = *operate(100, "start", "ok"), *operate(2000, "stop", "ok")


def test_blockers_are_split_at_the_begin_of_the_outage():
    old, undated, recent = Blocker("ban", 100), Blocker("fail count", None), Blocker("standby", 995)
    assert split_blockers([old, recent, undated], 1000) == ([recent], [old, undated])
    assert split_blockers([old, recent], None) == ([], [old, recent])


def test_a_node_whose_start_had_already_failed_did_not_leave_with_the_outage():
    failure = FailedStart("n2", "Corosync", FailureKind.UNIT_FAILED, 990, 990, ())
    blocker = Blocker(Away("n2", "failed to start", 975, failure=failure), 975)
    assert split_blockers([blocker], 1000) == ([], [blocker])
    assert split_blockers([blocker], 980) == ([blocker], [])


def write_input(second, status, constraints=""):
    top = f'execution-date="{BEGIN + second}"'
    return {"n1/pe-input-1": cib(PDU + SHOP, constraints, nodes="n1 n2", status=status, top=top)}


def test_an_old_failure_is_the_cause_and_a_command_about_another_service_is_nothing(tmp_path):
    failed = online(
        "n1",
        history("shop", rc=1),
        **{"fail-count-shop#start_0": "INFINITY", "last-failure-shop#start_0": 1_772_000_000},
    )
    files = write_input(2000, failed + online("n2", standby="on"))
    told = tell(tmp_path, *RAN, ran(1999, "crm resource cleanup wiki"), resources="", files=files)
    assert re.search(r"start .*shop failed on n1 \(error\).* fail count .*INFINITY", told.said("cause")[0])
    assert not any("wiki" in text for _, text in told.statements)
    assert "`crm resource cleanup shop n1`" in told.steps


def test_a_ban_made_a_failure_worse(tmp_path):
    failed = online(
        "n2",
        history("shop", rc=1, at=BEGIN + 2005),
        **{"fail-count-shop#start_0": "INFINITY", "last-failure-shop#start_0": BEGIN + 2005},
    )
    files = write_input(2006, online("n1") + failed, ban("shop", "n1"))
    told = tell(tmp_path, *operate(2000, "start", "error"), resources="", files=files)
    (worse,) = told.said("worse")
    assert re.search("no other node .* cli-ban-shop-on-n1 bans shop from n1", worse)


def start_node(second, node, members="1 2"):
    said = "pacemakerd[100]:  notice: Starting Pacemaker 2.1.7", f"{CONTROLLER}State transition S_PENDING -> S_NOT_DC"
    return *start_corosync(second, node, members=members), *(line(second + 2, text, node) for text in said)


def stop_node(second, node):
    said = (
        "pacemakerd[100]:  notice: Shutting down Pacemaker",
        "pacemakerd[100]:  notice: Stopping pacemaker-controld",
        f"{CONTROLLER}Disconnected from the CIB manager",
        "pacemakerd[100]:  notice: Shutdown complete",
        f"corosync[87]:   [CFG   ] Node {node[1]} was shut down by sysadmin",
        "corosync[87]:   [MAIN  ] Corosync Cluster Engine exiting normally",
    )
    return [line(second, text, node) for text in said]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("again", "why", "step"),
    [
        ([], "shut down at 10:16:40", "Start the cluster on n1"),
        (
            [
                ran(1099, "systemctl start corosync", "n1"),
                *start_corosync(1100, "n1"),
                *form_ring(1101, "n2", "1 2", " joined: 1"),
            ],
            "not .*Pacemaker .*10:16:40.* Only Corosync .*10:18:20",
            "Start Pacemaker on n1",
        ),
    ],
    ids=["stopped", "only Corosync"],
)
def test_a_node_that_was_away_already_is_the_cause(tmp_path, again, why, step):
    first = (
        *start_node(10, "n1"),
        *start_node(10, "n2"),
        ran(999, "systemctl stop corosync", "n1"),
        *stop_node(1000, "n1"),
    )
    lines = *first, *form_ring(1001, "n2", "2", " left: 1"), *again, *RAN
    files = write_corosync_conf() | write_input(2000, GONE + online("n2", standby="on"))
    told = tell(tmp_path, *lines, ran(1000, "systemctl stop corosync-qdevice", "n1"), resources="", files=files)
    assert any(re.match(f"n1 could not take over .*{why}", text) for text in told.said("cause"))
    assert "ops ran: systemctl stop corosync" in told.said("before")
    assert step in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("back", "needs_start"),
    [
        ([], True),
        ([*start_node(2400, "n1"), *form_ring(2401, "n2", "1 2", " joined: 1")], False),
    ],
)
def test_the_vote_that_was_missing_already_is_the_cause_of_a_lost_quorum(tmp_path, back, needs_start):
    quorate = "corosync[87]:   [QUORUM] This node is within the primary component and will provide service."
    inquorate = (
        "corosync[87]:   [QUORUM] This node is within the non-primary component and will NOT provide any services."
    )
    started = *start_node(10, "n1", "1 2 3"), *start_node(10, "n2", "1 2 3"), line(11, quorate), line(11, quorate, "n1")
    stopped = *stop_node(1000, "n1"), *form_ring(1001, "n2", "2 3", " left: 1")
    lost = (
        *form_ring(1999, "n2", "2", " left: 3"),
        line(1999, inquorate),
        line(1999, f"{CONTROLLER}Node n3 state is now lost"),
    )
    told = tell(
        tmp_path,
        *started,
        *stopped,
        *lost,
        *back,
        line(1999, "pacemaker-controld[117]:  warning: Quorum lost"),
        *RAN,
        resources="",
        files=write_corosync_conf(count=3),
    )
    (cause,) = told.said("cause")
    assert re.search("vote of n1 was missing .*shut down at 10:16:40", cause)
    assert ("Start the cluster on n1" in told.steps) == needs_start


def test_wait_for_all_does_not_wait_for_a_remote_node(tmp_path):
    waiting = "corosync[87]:   [VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2"
    idle = "pacemaker-schedulerd[116]:  warning: Fencing and resource management disabled due to lack of quorum"
    lines = *start_node(100, "n2", "2"), line(101, waiting), line(125, idle), line(900, idle)
    remote = line(50, "pacemaker-remoted[9]:  notice: Starting Pacemaker remote executor", "edge")
    files = write_corosync_conf() | {"edge/messages": remote}
    told = tell(tmp_path, *lines, files=files)
    assert any("it has not seen n1 since its start" in text for text in told.said("cause"))
    assert "do not show whether n1 is running" in told.steps
