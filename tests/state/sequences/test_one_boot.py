"""A process belongs to one boot, also where a later boot hands out its pid again."""

import pytest

from pcmklog.pipeline import examine
from tests.support.logs import COROSYNC_START, bundle, loaded, text

MARKER = "-- Boot 5c47a8c12d7741e79d855f60e16c17d9 --\n"
IDLE = "notice: State transition S_PENDING -> S_NOT_DC"


def log(at, program, said):
    return at, f"node1 {program}: {said}"


def boot(at):
    return [log(at, "kernel", "Linux version 6.1.0 (a@b) (gcc) #1 SMP")]


def start(at, pid=40):
    return [
        *(log(at + seconds, f"corosync[{pid}]", f" {said}") for seconds, said in COROSYNC_START),
        log(at + 1, f"pacemakerd[{pid + 10}]", "notice: Starting Pacemaker 2.1.5"),
        log(at + 9, f"pacemaker-controld[{pid + 16}]", IDLE),
    ]


def list_endings(store, role):
    return [run.how for run in store.table("life") if run.role == role]


@pytest.mark.parametrize("boots", [[*boot(190), *boot(390)], []], ids=["logged boots", "unlogged boots"])
def test_a_shutdown_does_not_last_into_later_boots(tmp_path, boots):
    stop = log(100, "corosync[40]", " [SERV  ] Unloading all Corosync service engines.")
    lines = [*start(10), stop, *start(200, 41), *start(400), *boots]
    done = examine([bundle(tmp_path, {"node1/messages": text(lines)})], select=["ORD109", "ORD111"])
    found = sorted(done.findings, key=lambda one: one.at)
    assert [(one.code, "shutdown" in one.title) for one in found] == [("ORD109", True), ("ORD109", False)]


def test_daemons_with_the_pids_of_an_earlier_boot_are_new_runs(tmp_path):
    store = loaded(tmp_path, {"node1/messages": text([*start(10), *start(200)])})
    assert list_endings(store, "controller") == ["lost", "running"]


@pytest.mark.parametrize(
    "witness", [boot(90), [log(400, "pacemaker-controld[56]", IDLE)]], ids=["the boot is logged", "a daemon runs on"]
)
def test_the_first_record_of_a_boot_in_a_quiet_journal_is_no_further_boot(tmp_path, witness):
    before, after = (text([log(at, "systemd[900]", "Startup finished in 80ms.")]) for at in (5, 300))
    files = {"node1/messages": text([*start(100), *witness]), "node1/journal.log": before + MARKER + after}
    assert list_endings(loaded(tmp_path, files), "mcp") == ["running"]


def test_a_node_was_alive_until_its_last_line_although_corosync_starts_before_the_boot_is_logged(tmp_path):
    last = log(150, "corosync[40]", " [TOTEM ] A processor failed, forming new configuration.")
    booted = log(200, "systemd[1]", "Startup finished in 900ms.")
    banner, *rest = start(200, 41)
    (row,) = loaded(tmp_path, {"node1/messages": text([*start(10), last, banner, booted, *rest])}).table("boot")
    assert row.ts - row.last == 50


def test_corosync_was_stopped_under_pacemaker_although_a_reset_cut_its_stop_short(tmp_path):
    stop = log(100, "corosync[40]", " [SERV  ] Unloading all Corosync service engines.")
    loss = log(100, "pacemaker-controld[56]", "error: Connection to the CPG API failed: Library error (2)")
    lines = [*start(10), stop, loss, *boot(190), *start(200, 41)]
    (found,) = examine([bundle(tmp_path, {"node1/messages": text(lines)})], select=["ORD101"]).findings
    assert found.variant == "stopped"
