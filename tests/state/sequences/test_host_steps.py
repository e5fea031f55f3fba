"""A sequence with its host: the steps around it, whether it left the node ready, and the good one to compare with."""

import pytest

from pcmklog.state.host.boots.sequence_steps import find_sequence, list_host_steps
from pcmklog.state.host.boots.unit_times import SequenceUnits
from pcmklog.state.sequences.good_runs import choose_comparisons, has_faults
from pcmklog.state.sequences.record import list_sequences
from tests.support.logs import COROSYNC_START, COROSYNC_STOP, corosync, loaded, pacemaker_start, pacemaker_stop, text

QUORATE = "[QUORUM] This node is within the primary component and will provide service."
WAITING = "[VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2"
STARTED = "pacemaker-controld[65]: notice: Result of start operation for db on node1: "


def syslog(lines, node="node1"):
    return text([(at, f"{node} {line}") for at, line in lines])


def start(at, node="node1", said=QUORATE):
    return corosync(at, [*COROSYNC_START, (0.5, said)], node, pid=40 + at)


def load_run(folder, system):
    """A node whose cluster runs from second 60 to 300, with these lines in its syslog."""
    return loaded(
        folder,
        {
            "node1/corosync.log": text(start(60) + corosync(301, COROSYNC_STOP, pid=100)),
            "node1/pacemaker.log": text(pacemaker_start(62) + pacemaker_stop(300)),
            "node1/messages": syslog(system),
        },
    )


def name_steps(store, number):
    return [step.step for step in list_host_steps(store, list_sequences(store)[number])]


def describe(store):
    missing = {row.sequence: row.step for row in store.table("deviation")}
    return [(one.outcome, missing.get(one.id)) for one in list_sequences(store) if one.kind == "startup"]


@pytest.mark.slow
@pytest.mark.parametrize("has_names", [True, False])
def test_the_steps_of_systemd_run_from_the_boot_to_the_power_off(tmp_path, has_names):
    def systemd(verb, unit, description):
        return f"systemd[1]: {verb} {f'{unit} - ' * has_names}{description}."

    store = load_run(
        tmp_path,
        [
            (10, "kernel: Linux version 6.1.0 (gcc) #1 SMP"),
            (11, systemd("Starting", "multipathd.service", "Device-Mapper Multipath Device Controller..")),
            (14, systemd("Started", "multipathd.service", "Device-Mapper Multipath Device Controller")),
            (15, "systemd[812]: Started D-Bus System Message Bus."),
            (16, systemd("Reached target", "remote-fs-pre.target", "Preparation for Remote File Systems")),
            (50, systemd("Reached target", "network-online.target", "Network is Online")),
            (90, STARTED + "ok"),
            (299, systemd("Stopped target", "multi-user.target", "Multi-User System")),
            (330, systemd("Stopped", "dbus.service", "D-Bus System Message Bus")),
            (340, systemd("Reached target", "shutdown.target", "System Shutdown")),
        ],
    )
    assert name_steps(store, 0) == ["host booted", "multipathd started", "network online", "first resource started"]
    assert name_steps(store, 1) == ["host shutdown begun", "D-Bus stopped", "power-off or reboot"]
    startup = list_sequences(store)[0]
    (unit,) = SequenceUnits(store, startup, startup.ended).times.values()
    assert unit.done - unit.began == 3
    assert find_sequence(store, "node1", unit.done) == startup
    assert not store.table("deviation")


def test_with_sysv_init_the_daemons_show_the_steps(tmp_path):
    login = "Connection1:0 to [target: iqn.2003-01.org.example:a, portal: 192.0.2.7,3260] through [iface: default]"
    store = load_run(
        tmp_path,
        [
            (10, "kernel: imklog 5.8.10, log source = /proc/kmsg started."),
            (12, "multipathd: --------start up--------"),
            (20, f"iscsid: {login} is operational now"),
            (70, "ntpd[900]: synchronized to 192.0.2.1, stratum 2"),
            (299, "shutdown[7]: shutting down for system reboot"),
            (320, "multipathd: --------shut down-------"),
        ],
    )
    assert name_steps(store, 0) == ["system log started", "multipathd started", "iSCSI logged in", "time synchronised"]
    assert name_steps(store, 1) == ["host shutdown begun", "multipathd stopped"]


@pytest.mark.slow
@pytest.mark.parametrize(("result", "expected"), [("ok", True), ("error", False)])
def test_a_startup_in_which_a_resource_failed_is_not_good(tmp_path, result, expected):
    store = load_run(tmp_path, [(90, STARTED + result)])
    assert has_faults(store, list_sequences(store)[0]) is not expected


def load_restart(folder, until, pacemaker=()):
    """node1 starts only Corosync at second 400; the log of node2, which started in between, ends at `until`."""
    return loaded(
        folder,
        {
            "node1/corosync.log": text(start(0) + corosync(101, COROSYNC_STOP) + start(400)),
            "node1/pacemaker.log": text([*pacemaker_start(2), *pacemaker_stop(100), *pacemaker]),
            "node2/corosync.log": text(start(200, "node2") + corosync(until, [(0, QUORATE)], "node2", pid=240)),
            "node2/pacemaker.log": text(pacemaker_start(202, node="node2")),
        },
    )


def test_a_startup_without_pacemaker_is_incomplete_and_compared_with_the_last_good_one_of_its_node(tmp_path):
    store = load_restart(tmp_path, until=500)
    assert describe(store) == [("complete", None), ("complete", None), ("incomplete", "pacemakerd started")]
    first, _, of_peer, last = list_sequences(store)
    assert choose_comparisons(store, last).good[0] == first
    assert choose_comparisons(store, first).good[0] == of_peer
    alone = choose_comparisons(store, first, peers=())
    assert (alone.good, alone.fallback) == ((), None)


@pytest.mark.slow
def test_pacemaker_is_not_missing_if_the_logs_end_first_or_it_comes_later(tmp_path):
    assert describe(load_restart(tmp_path / "ends", until=410))[-1] == ("complete", None)
    assert set(describe(load_restart(tmp_path / "late", 1600, pacemaker_start(1500)))) == {("complete", None)}


def test_pacemaker_is_not_missing_before_its_log_begins(tmp_path):
    files = {
        "node1/corosync.log": text(start(0) + corosync(101, COROSYNC_STOP) + start(400)),
        "node1/pacemaker.log": text(pacemaker_start(402)),
    }
    assert set(describe(loaded(tmp_path, files))) == {("complete", None)}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("later", "expected"),
    [
        ("pacemaker-controld[65]: notice: State transition S_PENDING -> S_IDLE", ("incomplete", "quorum")),
        (f"corosync[40]: {QUORATE}", ("complete", None)),
        (STARTED + "ok", ("complete", None)),
        ("pengine[64]: notice: On loss of CCM Quorum: Ignore", ("complete", None)),
    ],
)
def test_a_startup_without_quorum_is_incomplete_unless_the_node_needs_none(tmp_path, later, expected):
    files = {
        "node1/corosync.log": text(start(0, said=WAITING)),
        "node1/pacemaker.log": text(pacemaker_start(2)),
        "node1/messages": syslog([(90, later)]),
    }
    assert describe(loaded(tmp_path, files)) == [expected]


def test_the_moment_in_which_a_shutdown_ends_an_unfinished_startup_is_part_of_the_shutdown(tmp_path):
    files = {
        "node1/corosync.log": text(start(0)),
        "node1/pacemaker.log": text(pacemaker_start(2)[:-1] + pacemaker_stop(10)),
    }
    store = loaded(tmp_path, files)
    shutdown = list_sequences(store)[1]
    assert find_sequence(store, "node1", shutdown.began) == shutdown


def test_quorum_is_missing_also_where_only_corosync_is_logged(tmp_path):
    files = {"node1/corosync.log": text(start(0, said=WAITING) + corosync(60, [(0, WAITING)]))}
    assert describe(loaded(tmp_path, files)) == [("incomplete", "quorum")]
