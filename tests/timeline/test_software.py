"""The entries about Corosync, Pacemaker and their daemons.  No process has two ends."""

import pytest

from tests.support.shop import LOST, boot, controller, corosync, startup
from tests.support.timelines import list_routine, list_rows, pacemakerd, read_entries, stop_cluster, systemd

ENDS = ("software-stopped", "start-failed", "daemon-exited", "daemon-killed", "daemon-failed", "daemon-vanished")
UNIT = "corosync.service - Corosync Cluster Engine"


def plugin(at, text):
    return corosync(at, "n1", f"[pcmk  ] {text}")


def test_an_orderly_stop_and_a_manual_start(tmp_path):
    entries = read_entries(tmp_path, *stop_cluster(100), *startup(200, "n1"))
    kinds = "software-stopping", "software-stopped", "software-started"
    assert list_rows(entries, *kinds) == [
        (100, "n1", "Pacemaker began to shut down."),
        (101, "n1", "Pacemaker stopped."),
        (103, "n1", "Corosync stopped."),
        (200, "n1", "Corosync started."),
        (200, "n1", "Pacemaker started."),
    ]
    assert list_routine(entries, *kinds) == [False, False, True, False, False]


def test_a_successful_start_at_boot_is_routine(tmp_path):
    assert list_routine(read_entries(tmp_path, *LOST, *boot(400)), "software-started") == [True, True]


def test_all_reports_of_one_failed_start_make_one_entry_with_the_reason(tmp_path):
    failure = [
        systemd(200, "n1", f"Starting {UNIT}..."),
        (200.1, "n1", "corosync[90]: parser error: /etc/corosync/corosync.conf:9: Missing closing brace"),
        systemd(200.2, "n1", "corosync.service: Main process exited, code=exited, status=8/n/a"),
        systemd(200.3, "n1", "corosync.service: Failed with result 'exit-code'."),
        systemd(200.4, "n1", f"Failed to start {UNIT}."),
    ]
    rows = list_rows(read_entries(tmp_path, *stop_cluster(100), *failure), "software-started", *ENDS, since=150)
    assert rows == [(200, "n1", 'Corosync failed to start: "/etc/corosync/corosync.conf:9: Missing closing brace".')]


def test_a_corosync_that_gives_up_did_not_also_stop(tmp_path):
    reason = "Received config version (5) is different than my config version (4)! Exiting"
    lines = [startup(200, "n1")[0], (204, "n1", f"corosync[40]:   [CMAP  ] {reason}"), *stop_cluster(202.2)[2:]]
    rows = list_rows(read_entries(tmp_path, *stop_cluster(100), *lines), *ENDS, since=150)
    assert rows == [(204, "n1", f'Corosync failed to start: "{reason}".')]


def test_a_unit_that_fails_after_the_stop_of_its_process_did_not_fail_to_start(tmp_path):
    lines = [
        *startup(200, "n1"),
        systemd(200.2, "n1", f"Started {UNIT}."),
        pacemakerd(201, "n1", "Shutting cluster down because pacemaker-based[154] had fatal failure"),
        *stop_cluster(201.1),
        systemd(204.2, "n1", "corosync.service: Failed with result 'exit-code'."),
    ]
    assert list_rows(read_entries(tmp_path, *stop_cluster(100), *lines), *ENDS, since=150) == [
        (201, "n1", "pacemaker-based (PID 154) had a fatal failure."),
        (202, "n1", "Pacemaker stopped."),
        (204, "n1", "Corosync stopped."),
    ]


def test_a_daemon_whose_exit_is_fatal_has_one_end(tmp_path):
    lines = [
        pacemakerd(100, "n1", "pacemaker-based[60] exited with status 100 (Fatal error occurred, will not respawn)"),
        pacemakerd(100.1, "n1", "Shutting cluster down because pacemaker-based[60] had fatal failure"),
    ]
    assert list_rows(read_entries(tmp_path, *lines), *ENDS) == [
        (100, "n1", "pacemaker-based (PID 60) exited with status 100.")
    ]


def test_a_killed_daemon_is_respawned(tmp_path):
    lines = [
        pacemakerd(100, "n1", "pacemaker-attrd[63] terminated with signal 9 (Killed)"),
        pacemakerd(100.1, "n1", "Respawning pacemaker-attrd subdaemon after unexpected exit"),
    ]
    assert list_rows(read_entries(tmp_path, *lines), "daemon-respawned", *ENDS) == [
        (100, "n1", "pacemaker-attrd (PID 63) was killed by signal 9."),
        (100, "n1", "pacemaker-attrd was respawned."),
    ]


def test_an_end_that_only_the_clients_show_is_not_called_a_kill(tmp_path):
    complaint = "Connection to the CPG API failed: Library error (2)"
    lost = 100, "n1", f"pacemaker-attrd[63]:  error: {complaint}"
    assert list_rows(read_entries(tmp_path, lost), *ENDS) == [
        (100, "n1", "Other daemons lost their connection to the cluster, and corosync (PID 40) logged nothing more."),
        (100, "n1", f'pacemaker-attrd (PID 63) exited after the message "{complaint}".'),
    ]


def test_the_kernel_and_the_parent_report_one_end_and_the_kernel_alone_shows_another(tmp_path):
    segfault = (
        "kernel: {}: segfault at 0 ip 00007f0000001000 sp 00007ffc00000000 error 4 in libc.so.6[7f0000000000+1000]"
    )
    lines = [
        (100, "n1", segfault.format("pacemaker-attrd[63]")),
        pacemakerd(100.2, "n1", "pacemaker-attrd[63] terminated with signal 11 (Segmentation fault)"),
        (200, "n1", segfault.format("sbd[30]")),
    ]
    assert list_rows(read_entries(tmp_path, *lines), *ENDS) == [
        (100, "n1", "pacemaker-attrd (PID 63) was killed by signal 11."),
        (200, "n1", "sbd (PID 30) was killed by signal 11."),
    ]


def test_a_daemon_hangs_only_from_its_second_missed_check(tmp_path):
    missed = "pacemaker-attrd[63] is unresponsive to ipc after {} tries"
    lines = [pacemakerd(at, "n1", missed.format(tries)) for at, tries in ((100, 1), (200, 1), (206, 2), (212, 3))]
    assert list_rows(read_entries(tmp_path, *lines), "daemon-unresponsive") == [
        (200, "n1", "pacemaker-attrd (PID 63) did not respond to pacemakerd.")
    ]


def test_a_failed_fork_ends_the_parent(tmp_path):
    line = 100, "n1", "pacemakerd[50]:  error: start_child: Triggered fatal assert at main.c:1417 : child->pid != -1"
    assert list_rows(read_entries(tmp_path, line), "fork-failed", *ENDS) == [
        (100, "n1", "pacemakerd could not fork a daemon."),
        (100, "n1", "pacemakerd (PID 50) had a fatal failure."),
    ]


def test_a_daemon_that_is_no_longer_respawned(tmp_path):
    entries = read_entries(tmp_path, pacemakerd(100, "n1", "Child respawn count exceeded by pacemaker-attrd"))
    assert list_rows(entries, "respawn-limit-reached") == [(100, "n1", "pacemaker-attrd exceeded its respawn limit.")]


def test_a_daemon_that_must_be_forced_to_stop_stalls_the_shutdown(tmp_path):
    forced = pacemakerd(280, "n1", "Child attrd not terminating in a timely manner, forcing")
    assert list_rows(read_entries(tmp_path, stop_cluster(100)[0], forced), "shutdown-stalled") == [
        (280, "n1", "The shutdown of Pacemaker was still waiting for attrd.")
    ]


@pytest.mark.parametrize(("engine", "count"), [("pacemaker", 1), ("openais_ckpt", 0)])
def test_a_plugin_that_cannot_be_loaded(tmp_path, engine, count):
    entries = read_entries(tmp_path, corosync(100, "n1", f"[SERV  ] Service failed to load '{engine}'."))
    text = """Pacemaker's plugin failed to start: "Service failed to load 'pacemaker'"."""
    assert list_rows(entries, "start-failed") == [(100, "n1", text)] * count


def test_a_pacemakerd_that_only_logs_its_invocation_did_not_start(tmp_path):
    invoked = 200, "n1", "pacemakerd: [70]: info: Invoked: pacemakerd"
    entries = read_entries(tmp_path, *stop_cluster(100), invoked)
    assert list_rows(entries, "software-started", "start-attempted") == [
        (200, "n1", "pacemakerd was invoked, but the logs do not show that it started.")
    ]


PLUGIN_SHUTDOWN = [
    *stop_cluster(100),
    startup(200, "n1")[0],
    plugin(201, "info: spawn_child: Forked child 71 for process cib"),
    plugin(201, "info: spawn_child: Forked child 72 for process crmd"),
    plugin(300, "notice: pcmk_shutdown: Shutting down Pacemaker"),
    corosync(300, "n1", "[SERV  ] Unloading all Corosync service engines."),
    plugin(301, "notice: pcmk_shutdown: crmd confirmed stopped"),
]


def test_under_the_plugin_pacemaker_has_stopped_when_its_last_daemon_has(tmp_path):
    rest = [
        plugin(320, "notice: pcmk_shutdown: cib confirmed stopped"),
        plugin(321, "notice: pcmk_shutdown: Shutdown complete"),
    ]
    entries = read_entries(tmp_path, *PLUGIN_SHUTDOWN, *rest)
    assert list_rows(entries, "software-stopped", since=150) == [(321, "n1", "Pacemaker stopped.")]


def test_under_the_plugin_pacemaker_has_not_stopped_while_a_daemon_hangs(tmp_path):
    waiting = plugin(331, "notice: pcmk_shutdown: Still waiting for cib (pid=71, seq=2) to terminate...")
    assert list_rows(read_entries(tmp_path, *PLUGIN_SHUTDOWN, waiting), "software-stopped", since=150) == []


def test_a_startup_that_cannot_reach_the_cib_stalls(tmp_path):
    retry = "Couldn't complete CIB registration {} times... pause and retry"
    lines = [
        *stop_cluster(100),
        *startup(200, "n1"),
        *(controller(200 + 2 * n, "n1", retry.format(n)) for n in range(1, 20)),
    ]
    assert list_rows(read_entries(tmp_path, *lines), "start-stalled") == [
        (202, "n1", "The startup of Pacemaker stalled.")
    ]


def test_the_plugin_shuts_pacemaker_down_and_waits_for_a_daemon(tmp_path):
    lines = [
        plugin(100, "notice: pcmk_shutdown: Shutting down Pacemaker"),
        plugin(130, "notice: pcmk_shutdown: Still waiting for crmd (pid=46, seq=6) to terminate..."),
    ]
    assert list_rows(read_entries(tmp_path, *lines), "software-stopping", "shutdown-stalled") == [
        (100, "n1", "Pacemaker began to shut down."),
        (130, "n1", "The shutdown of Pacemaker was still waiting for crmd."),
    ]


def test_a_repeated_refusal_to_stop_has_one_entry(tmp_path):
    refusal = "notice: pcmk_shutdown: Preventing Corosync shutdown.  Please ensure Pacemaker is stopped first."
    rows = list_rows(read_entries(tmp_path, plugin(100, refusal), plugin(130, refusal)), "stop-refused")
    assert rows == [(100, "n1", "Corosync refused to stop while Pacemaker was running.")]


def test_the_end_of_a_plugins_child_is_no_failed_start_of_corosync(tmp_path):
    exited = plugin(230, "ERROR: pcmk_wait_dispatch: Child process cib exited (pid=90, rc=127)")
    lines = [*stop_cluster(100), startup(200, "n1")[0], exited, *stop_cluster(228.5)[2:]]
    assert list_rows(read_entries(tmp_path, *lines), *ENDS, since=150) == [
        (230, "n1", "cib (PID 90) exited with status 127."),
        (231, "n1", "Corosync stopped."),
    ]


def test_a_pacemaker_that_only_waits_for_corosync_did_not_start(tmp_path):
    lines = [
        pacemakerd(200, "n1", "cmap connection setup failed: CS_ERR_LIBRARY.  Retrying in 1s"),
        pacemakerd(201, "n1", "Could not obtain corosync config data, exiting"),
    ]
    rows = list_rows(read_entries(tmp_path, *stop_cluster(100), *lines), "software-started", *ENDS, since=150)
    assert rows == [(201, "n1", 'Pacemaker failed to start: "Could not obtain corosync config data, exiting".')]


def test_a_pause_of_corosync(tmp_path):
    text = "was not scheduled for 17000.0 ms (threshold is 2400.0 ms). Consider token timeout increase."
    entries = read_entries(tmp_path, corosync(100, "n1", f"[MAIN  ] Corosync main process {text}"))
    assert list_rows(entries, "software-paused") == [(100, "n1", "Corosync had not been scheduled for 17 seconds.")]


def test_missed_checks_of_a_starting_daemon_are_routine_unless_it_is_killed(tmp_path):
    missed = "pacemakerd[50]:  notice: pacemaker-fenced[{}] is unresponsive to ipc after {} tries"
    started = "pacemaker-fenced[{}]:  notice: Starting Pacemaker fencer"
    killed = missed.format(900, 5) + " but we found the pid so have it killed that we can restart"
    slow = [(100, "n1", started.format(845)), (101, "n1", missed.format(845, 1)), (107, "n1", missed.format(845, 2))]
    hung = [(300, "n1", started.format(900)), (301, "n1", missed.format(900, 1)), (325, "n1", killed)]
    assert list_routine(read_entries(tmp_path, *slow, *hung), "daemon-unresponsive") == [True, False]
