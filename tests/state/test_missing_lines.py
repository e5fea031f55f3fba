"""Lines that are missing, or there twice, invent no crash and put no healthy node out."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.state.membership.member_losses import read_planned_stops
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.sequences.daemon_run import read_runs
from tests.support.logs import COROSYNC_START, bundle, corosync, loaded, text

IDLE = "notice: State transition S_PENDING -> S_NOT_DC"
BOOT = "Linux version 6.1.0 (a@b) (gcc) #1 SMP"


def log(at, program, said, node="node1"):
    return at, f"{node} {program}: {said}"


def members(at, ids, node="node1", pid=40):
    said = f" [TOTEM ] A new membership (1.{at}) was formed. Members", f" [QUORUM] Members[{len(ids)}]: {' '.join(ids)}"
    return [log(at + n / 100, f"corosync[{pid}]", line, node) for n, line in enumerate(said)]


def start(at, pid=40, node="node1"):
    return [
        *(log(at + seconds, f"corosync[{pid}]", f" {said}", node) for seconds, said in COROSYNC_START[:2]),
        *members(at + 1, node[-1], node, pid)[1:],
        log(at + 1.5, f"corosync[{pid}]", f" {COROSYNC_START[-1][1]}", node),
        log(at + 2, f"pacemakerd[{pid + 10}]", "notice: Starting Pacemaker 2.1.5", node),
        log(at + 9, f"pacemaker-controld[{pid + 16}]", IDLE, node),
    ]


def meet(at, pid=40):
    return [*members(at, "12", pid=pid), *members(at, "12", "node2")]


def split(lines):
    return {f"{node}/messages": text([one for one in lines if one[1].startswith(node)]) for node in ("node1", "node2")}


def list_titles(folder, files, code="ORD109"):
    return [one.title for one in examine([bundle(folder, files)], select=[code]).findings]


def map_states(store):
    return {node: one.state for node, one in find_node_states(store).items()}


BOTH = [*start(10), *start(10, node="node2"), *meet(15)]
REBOOT = [
    log(100, "systemd-logind[7]", "System is rebooting."),
    log(101, "pacemakerd[50]", "notice: Shutting down Pacemaker"),
]


def test_one_banner_in_two_files_is_one_start(tmp_path):
    files = {"node1/messages": text(start(15)), "node1/corosync.log": text(corosync(10, COROSYNC_START[:1]))}
    assert list_titles(tmp_path, files) == []


@pytest.mark.parametrize("pid", [40, 41])
def test_a_corosync_that_starts_before_syslog_has_not_lost_its_peers(tmp_path, pid):
    stop = [*REBOOT, log(102, "pacemakerd[50]", "notice: Shutdown complete"), *members(103, "2", "node2")]
    store = loaded(tmp_path, split([*BOTH, *stop, *start(200, pid)[1:]]))
    assert [(one.node, one.kind) for one in read_absences(store)] == [("node1", "shutdown")]


def test_a_shutdown_in_a_gap_is_no_crash(tmp_path):
    peer = [
        log(100, "pacemaker-controld[56]", "info: Creating shutdown request for node1 (state=S_IDLE)", "node2"),
        log(103, "corosync[40]", " [CFG   ] Node 1 was shut down by sysadmin", "node2"),
        *members(103, "2", "node2"),
    ]
    filler = [log(20 + n / 10, "cron[3]", "tick") for n in range(70)]
    files = split([*BOTH, *filler, *peer, log(190, "kernel", BOOT), *start(200, 41), *meet(205, 41)])
    done = examine([bundle(tmp_path, files)], select=["ORD109"])
    assert done.findings == []
    assert [(one.node, one.kind) for one in read_absences(done.store)] == [("node1", "shutdown")]


def test_a_node_without_a_known_id_is_credited_with_its_shutdown(tmp_path):
    files = {
        "node1/messages": text([log(103, "corosync[40]", " [CFG   ] Node 7 was shut down by sysadmin")]),
        "node1/corosync.conf": "nodelist {\n node {\n  name: node1\n  ring0_addr: 192.0.2.1\n }\n}\n",
    }
    assert [*read_planned_stops(loaded(tmp_path, files)).times] == ["node1"]


def test_a_pacemakerd_that_ends_with_a_boot_went_down_with_its_machine(tmp_path):
    failed = log(120, "pacemaker-controld[56]", "error: Result of stop operation for vg on node1: error | rc=1")
    lines = [*start(10), *REBOOT, failed, log(190, "kernel", BOOT), *start(200, 41)]
    found = examine([bundle(tmp_path, {"node1/messages": text(lines)})], select=["ORD109", "RSC801"]).findings
    (title,) = (one.title for one in found if one.code == "ORD109")
    assert title.startswith("Node node1 ")
    assert "probably fenced" in title


def test_a_shutdown_that_outlasts_syslog_is_no_crash(tmp_path):
    off = log(
        102, "rsyslogd", '[origin software="rsyslogd" swVersion="8.24" x-pid="7" x-info="x"] exiting on signal 15.'
    )
    lines = [*start(10), *REBOOT, off, log(190, "kernel", BOOT), *start(200, 41)]
    assert list_titles(tmp_path, {"node1/messages": text(lines)}) == []


def test_a_node_has_the_id_to_which_it_has_no_link(tmp_path):
    links = [log(5, "corosync[40]", f" [KNET  ] rx: host: {3 - n} link: 0 is up", f"node{n}") for n in (1, 2)]
    assert map_node_ids(loaded(tmp_path, split([*links, *meet(15)]))) == {"1": "node1", "2": "node2"}


def test_an_id_that_a_logging_node_may_have_is_no_further_node(tmp_path):
    lines = [*members(10, "1234"), *members(50, "12"), log(90, "pacemaker-controld[56]", IDLE, "node2")]
    assert map_states(loaded(tmp_path, split(lines))) == {}


@pytest.mark.parametrize(
    ("last", "state"),
    [(log(300, "cron[3]", "tick"), "no pacemaker"), (log(300, "pacemaker-controld[57]", IDLE), "member")],
)
@pytest.mark.parametrize("first", [0, -1], ids=["whole", "begins late"])
def test_pacemaker_is_back_after_a_boot_if_its_controller_logs(tmp_path, first, last, state):
    lines = [*start(10)[first:], *meet(15), *members(100, "2", "node2"), log(190, "kernel", BOOT), *start(200, 41)[:-2]]
    assert map_states(loaded(tmp_path, split([*lines, *meet(205, 41), last]))) == {"node1": state}


def fence(at):
    said = (
        "Requesting peer fencing (reboot) targeting node1",
        "Operation 'reboot' targeting node1 by node2 for x.65@node2: OK (complete)",
    )
    return [log(at + n, "pacemaker-fenced[52]", f"notice: {one} | id={at:08}", "node2") for n, one in enumerate(said)]


def test_a_node_that_is_fenced_again_soon_after_its_return_had_rejoined(tmp_path):
    back = [log(190, "kernel", BOOT), *start(195, 41), *meet(205, 41)]
    lines = [*BOTH, *members(100, "2", "node2"), *fence(101), *back, *fence(212), *members(218, "2", "node2")]
    assert [one.rejoined is None for one in read_absences(loaded(tmp_path, split(lines)))] == [False, True]


def test_the_last_log_line_may_be_just_before_the_loss(tmp_path):
    requested, done = fence(100)
    lines = [*BOTH, log(99, "pacemaker-controld[56]", IDLE), log(104, "cron[3]", "tick"), requested, (106, done[1])]
    (title,) = list_titles(tmp_path, split([*lines, *members(120, "2", "node2")]))
    assert "10:01:44 (its last log line)" in title


def test_repeated_lines_about_discarded_packets_are_one_finding(tmp_path):
    said = (
        "nsscrypto: Digest does not match. Check crypto key and configuration.",
        "rx: Unable to decrypt packet from 192.0.2.2:5405 (size 80)!",
    )
    lines = [log(at, "corosync[40]", f" [KNET  ] {one}") for at in (10, 20, 30) for one in said]
    assert len(list_titles(tmp_path, {"node1/messages": text(lines)}, "CFG705")) == 1


def test_a_boot_that_a_fencing_cut_short_is_no_return(tmp_path):
    early = log(115, "systemd[1]", "Started udev.service - Rule-based Manager.")
    boots = [
        log(90, "kernel", BOOT),
        early,
        log(130, "kernel", BOOT),
        log(140, "systemd[1]", "Startup finished in 30s."),
    ]
    (absence,) = read_absences(loaded(tmp_path, split([*BOTH, *boots, *members(95, "2", "node2"), *fence(101)])))
    assert absence.booted % 3600 == 130


@pytest.mark.parametrize(("is_seen", "state"), [(False, "no pacemaker"), (True, "member")])
def test_pacemaker_does_not_outlive_a_fencing_whose_boot_is_not_logged(tmp_path, is_seen, state):
    said = "info: Node node1 is now a peer | DC=true" if is_seen else IDLE
    back = [*start(200, 41)[:-2], *meet(205, 41), log(260, "pacemaker-controld[56]", said, "node2")]
    lines = [*BOTH, *members(100, "2", "node2"), *fence(101), *back]
    assert map_states(loaded(tmp_path, split(lines))) == {"node1": state}


@pytest.mark.parametrize(
    ("said", "count"),
    [("[CFG   ] Node 1 was shut down by sysadmin", 0), ("[TOTEM ] A processor failed, forming new configuration.", 1)],
)
def test_a_peer_shows_the_stop_of_corosync_that_syslog_missed(tmp_path, said, count):
    stop = [REBOOT[1], log(102, "pacemakerd[50]", "notice: Shutdown complete")]
    peer = [log(104, "corosync[40]", f" {said}", "node2"), *members(105, "2", "node2")]
    back = [log(190, "kernel", BOOT), *start(200, 41), *meet(205, 41)]
    filler = [log(20 + n / 10, "cron[3]", "tick") for n in range(70)]
    assert len(list_titles(tmp_path, split([*BOTH, *filler, *stop, *peer, *back]))) == count


def test_a_quiet_corosync_ran_until_pacemaker_had_stopped_in_order(tmp_path):
    stop = [REBOOT[1], log(102, "pacemakerd[50]", "notice: Shutdown complete")]
    runs = read_runs(loaded(tmp_path, split([*BOTH, *stop, log(190, "kernel", BOOT)])))
    ends = {run.role: run.ended for run in runs if run.node == "node1"}
    assert ends["messaging"] == ends["mcp"]
