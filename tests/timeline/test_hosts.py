"""The entries about boots, shutdowns, sudden ends, clocks and gaps."""

import pytest

from tests.support.shop import LOST, boot, controller, corosync, fence, join, startup
from tests.support.timelines import T0, leave, list_routine, list_rows, read_entries, stop_cluster, sudo, systemd

ENDS = ("host-shutdown", "host-down", "host-silent", "fenced")
UNFENCED_LOSS = LOST[:4]
FENCED = "The node was fenced by n2."
WENT_DOWN = "The node went down without a shutdown."


def chatter(at):
    return at, "n1", "snmpd[7]: Connection from UDP: [192.0.2.9]:4711"


def test_the_lines_of_one_boot_make_one_entry(tmp_path):
    lines = [
        (401, "n1", "systemd-journald[57]: Journal started"),
        systemd(406, "n1", "Startup finished in 1.0s (kernel) + 5.5s (userspace) = 6.5s."),
    ]
    entries = read_entries(tmp_path, *LOST, *boot(400), *lines)
    assert list_rows(entries, "booted") == [(400, "n1", "The node booted.")]


def test_a_slow_boot_is_dated_by_the_start_of_the_kernel(tmp_path):
    took = "30s (firmware) + 2s (loader) + 5s (kernel) + 55s (userspace) = 1min 32s."
    entries = read_entries(tmp_path, *LOST, *boot(400), systemd(440, "n1", f"Startup finished in {took}"))
    assert list_rows(entries, "booted") == [(380, "n1", "The node booted.")]


def test_a_restart_of_the_journal_is_no_boot(tmp_path):
    assert list_rows(read_entries(tmp_path, (100, "n1", "systemd-journald[57]: Journal started")), "booted") == []


@pytest.mark.parametrize("is_typed", [True, False])
def test_a_shutdown_is_routine_only_if_its_command_has_an_entry(tmp_path, is_typed):
    typed = [sudo(99, "n1", "/usr/bin/systemctl reboot")] if is_typed else []
    shutdown = [systemd(100, "n1", "Stopped target Multi-User System."), *stop_cluster(101), *leave(103)]
    entries = read_entries(tmp_path, *typed, *shutdown, *boot(150))
    assert list_rows(entries, *ENDS) == [(100, "n1", "The node began to shut down.")]
    assert list_routine(entries, "host-shutdown") == [is_typed]


def test_a_log_that_breaks_off_with_the_token_shows_when_the_node_went_down(tmp_path):
    entries = read_entries(tmp_path, chatter(299.8), *LOST, *boot(400))
    assert list_rows(entries, *ENDS) == [(299, "n1", WENT_DOWN), (324, "n1", FENCED)]


def test_a_quiet_node_that_is_fenced_may_only_have_hung(tmp_path):
    entries = read_entries(tmp_path, chatter(250), *LOST, *boot(400))
    silent = "The node's log broke off, and the node stopped responding."
    assert list_rows(entries, *ENDS) == [(300, "n1", silent), (324, "n1", FENCED)]
    assert next(entry.bounds for entry in entries if entry.kind == "host-silent") == (T0 + 300, T0 + 302)


def test_a_quiet_node_that_boots_without_fencing_went_down(tmp_path):
    entries = read_entries(tmp_path, chatter(250), *UNFENCED_LOSS, *boot(400))
    assert list_rows(entries, *ENDS) == [(300, "n1", WENT_DOWN)]


def test_a_node_that_logs_until_it_is_fenced_has_no_other_end(tmp_path):
    entries = read_entries(tmp_path, chatter(318), chatter(323), *LOST, *boot(400))
    assert list_rows(entries, *ENDS) == [(324, "n1", FENCED)]


def test_a_node_that_is_fenced_while_it_boots_has_one_end_for_each_boot(tmp_path):
    lines = [chatter(299.8), *UNFENCED_LOSS, *boot(330), *fence(336), *boot(360), *join(370, 13)]
    rows = list_rows(read_entries(tmp_path, *lines), "booted", *ENDS)
    assert [text for _, _, text in rows] == [WENT_DOWN, "The node booted.", FENCED, "The node booted."]


def test_a_node_that_loses_a_fencing_race_went_down_although_no_result_is_logged(tmp_path):
    won = "Peer n2 was terminated (reboot) by n1 on behalf of pacemaker-controld.65: OK"
    wants = "pacemaker-fenced[61]:  notice: Client pacemaker-controld.65 wants to fence (reboot)"
    race = [
        (322.4, "n1", f"{wants} n2 using any device"),
        (322.5, "n2", f"{wants} n1 using any device"),
        controller(324, "n1", won),
    ]
    reboot = [*boot(360), (361, "n2", "kernel: Linux version 6.1.0 (gcc) #1 SMP"), *startup(364, "n2")]
    alive = corosync(322, "n2", "[QUORUM] Members[2]: 1 2")
    rows = list_rows(read_entries(tmp_path, alive, *race, *reboot), *ENDS)
    assert [row[1:] for row in rows] == [
        ("n2", "The node was fenced by n1."),
        ("n1", "The node went down without a shutdown while n2 was fencing it."),
    ]


def test_only_a_step_of_at_least_a_second_is_a_jump_of_the_clock(tmp_path):
    steps = [(100, "n1", "ntpd[9]: time reset +0.2 s"), (200, "n1", "ntpd[9]: time reset -45.0 s")]
    entries = read_entries(tmp_path, *steps)
    assert list_rows(entries, "clock-jumped") == [(200, "n1", "The node's clock jumped by 45 seconds.")]


def test_a_missing_rotated_file_is_a_gap(tmp_path):
    more = {
        "n1/messages.2": "2026-11-01T08:00:00+00:00 n1 corosync[40]:   [QUORUM] Members[2]: 1 2\n",
        "n1/messages.4": "2026-11-01T06:00:00+00:00 n1 corosync[40]:   [QUORUM] Members[2]: 1 2\n",
        "n1/messages.1": "2026-11-01T09:00:00+00:00 n1 corosync[40]:   [QUORUM] Members[2]: 1 2\n",
    }
    rows = list_rows(read_entries(tmp_path, more=more), "log-gap", since=-200_000)
    assert rows == [(-28 * 3600, "n1", "The node's logs have a gap of 2 hours.")]
