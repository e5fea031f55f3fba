"""The error with which a daemon gives up is its reason; other lines of the daemon are not."""

import re

import pytest

from pcmklog.pipeline import examine
from pcmklog.state.host.logs.service_logs import find_service_logs
from tests.support.failed_daemons import PACEMAKER, end_unit, fail_corosync, read_screen

pytestmark = pytest.mark.slow
REASON = "The gadget table has two owners"
EXITED = "pacemakerd[80]:  error: pacemaker-attrd[83] exited with status 1 (Error occurred)"
GIVING_UP = {
    "configuration": fail_corosync(8, f"[MAIN  ] {REASON}"),
    "before its log is open": f"01.0 corosync[70]: {REASON}{end_unit('corosync', 8)}",
    "transport": fail_corosync(15, f"[KNET  ] {REASON}: bad table", "[MAIN  ] Can't initialize TOTEM layer"),
    "parent": f"{PACEMAKER}01.0 pacemakerd[80]:  crit: {REASON}{end_unit('pacemaker', 70)}",
    "printed": f"""
00.5 systemd[1]: Started pacemaker.service - Pacemaker High Availability Cluster Manager.
01.0 pacemakerd[80]: {REASON}, cannot go on{end_unit("pacemaker", 127)}""",
    "child": f"{PACEMAKER}01.0 pacemaker-attrd[83]:  error: {REASON}\n01.1 {EXITED}\n",
    "fatal child": f"""{PACEMAKER}
01.0 pacemaker-based[81]:  notice: Starting Pacemaker CIB manager
01.0 pacemaker-based[81]:  error: {REASON}
01.0 pacemaker-based[81]:  crit: Cannot start CIB... terminating
01.1 pacemakerd[80]:  warning: Shutting cluster down because pacemaker-based[81] had fatal failure
01.1 pacemakerd[80]:  notice: Shutting down Pacemaker
01.4 pacemakerd[80]:  notice: Shutdown complete
01.4 pacemakerd[80]:  notice: Shutting down and staying down after fatal error{end_unit("pacemaker", 100)}""",
    "loop": PACEMAKER
    + "".join(
        f"""
0{run}.0 pacemaker-attrd[9{run}]:  error: {REASON}
0{run}.1 {EXITED.replace("83", f"9{run}")}
0{run}.1 pacemakerd[80]:  notice: Respawning pacemaker-attrd subdaemon after unexpected exit
"""
        for run in range(1, 9)
    ),
}
INNOCENT = {
    "earlier process": f"{PACEMAKER}20.0 pacemaker-attrd[77]:  error: {REASON}\n20.5 {EXITED}\n",
    "debug": f"{PACEMAKER}20.0 pacemaker-attrd[83]:  debug: {REASON}: failed\n20.5 {EXITED}\n",
    "killed": f"""{PACEMAKER}20.0 pacemaker-attrd[83]:  error: {REASON}
20.5 pacemakerd[80]:  warning: pacemaker-attrd[83] terminated with signal 9 (Killed)
""",
    "init script": "01.0 corosync[69]: Starting Corosync Cluster Engine (corosync): [FAILED]" + end_unit("corosync", 1),
    "only warnings": fail_corosync(15),
    "survived": f"""{PACEMAKER}02.0 pacemaker-attrd[83]:  error: {REASON}
10.0 pacemaker-attrd[83]:  error: {REASON}
20.0 pacemaker-attrd[83]:  error: {REASON}
20.5 {EXITED}
""",
}
BLAMED = re.compile("on n1 logged|ran into the error")  # how the summary quotes a cause or a suspect


def read_cause(screen):
    return re.search("Cause: (.*?) (?:Impact:|State at the end|Evidence |The lines )", screen)[1]


@pytest.mark.parametrize("is_whole", [False, True])
@pytest.mark.parametrize("name", GIVING_UP)
def test_an_unknown_last_error_is_the_cause(tmp_path, name, is_whole):
    screen = read_screen(tmp_path, GIVING_UP[name], is_whole=is_whole)
    assert REASON in read_cause(screen)
    assert "on n1" in read_cause(screen).lower()
    assert "cause was not found" not in screen


@pytest.mark.parametrize("name", INNOCENT)
def test_other_lines_are_neither_cause_nor_suspect(tmp_path, name):
    assert not BLAMED.search(read_screen(tmp_path, INNOCENT[name], is_whole=True))


def test_a_vague_wording_of_the_quorum_device_is_not_read_into_corosync(tmp_path):
    screen = read_screen(tmp_path, fail_corosync(8, "[MAIN  ] Can't fold the gadget"))
    assert "about the quorum device" not in screen
    assert "corosync corosync-qdevice" not in screen


def test_the_first_error_of_heartbeat_is_quoted_and_explained(tmp_path):
    lines = """
01.0 heartbeat: [44]: ERROR: Client child command [/usr/lib/heartbeat/crmd] is not executable
01.0 heartbeat: [44]: ERROR: Directive respawn hacluster /usr/lib/heartbeat/crmd failed
01.0 heartbeat: [44]: ERROR: Heartbeat not started: configuration error.
"""
    screen = read_screen(tmp_path, lines)
    assert re.search(r"ERROR: Client child command \S+ is not executable", screen)
    assert "libexec" in screen
    assert "not known to pcmklog" not in screen


def test_what_follows_a_failed_connection_is_no_suspect(tmp_path):
    lines = """
01.0 crmd[51]:    error: Could not connect to the Cluster Process Group API: 2
01.0 crmd[51]:    error: The gadget failed too
"""
    screen = read_screen(tmp_path, lines)
    assert not BLAMED.search(screen)
    assert "mode of /dev/shm" in screen
    assert "not known to pcmklog" not in screen


def test_a_dump_of_the_flight_recorder_is_no_suspect(tmp_path):
    (tmp_path / "n1").mkdir()
    records = (
        f"rec=[{at}] time=[2026-03-12 14:10:{at}] Tracing(1) Messsage=Delivering a{at}\n" for at in range(10, 20)
    )
    (tmp_path / "n1/corosync-blackbox.txt").write_text("".join(records))
    read_screen(tmp_path, INNOCENT["killed"], is_whole=True)
    assert not find_service_logs(examine([tmp_path], jobs=1).store)


def test_no_step_seeks_the_service_that_has_given_its_reason(tmp_path):
    assert "1. Correct the reported error" in read_screen(tmp_path, GIVING_UP["transport"], is_whole=True)


def test_an_error_that_a_good_startup_has_too_is_no_reason(tmp_path):
    good = f"""
00.1 corosync[60]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up
00.2 corosync[60]:   [KNET  ] Unable to polish the gadget
20.0 corosync[60]:   [MAIN  ] Node was shut down by a signal
20.1 corosync[60]:   [MAIN  ] Corosync Cluster Engine exiting normally
{re.sub("(?m)^0", "4", fail_corosync(15, "[KNET  ] Unable to polish the gadget", "[KNET  ] Unable to fold it"))}"""
    assert re.search("14:10:41 corosync: [^.]* Unable to fold it", read_screen(tmp_path, good, is_whole=True))


def test_a_process_of_an_earlier_boot_may_have_had_the_same_pid(tmp_path):
    lines = f"01.0 pacemaker-attrd[83]:  error: {REASON}\n18.0 systemd[1]: Startup finished in 2.1s.\n"
    lines += f"20.0 pacemaker-attrd[83]:  error: {REASON}\n20.5 {EXITED}\n"
    assert "14:10:20, pacemaker-attrd on n1 logged" in read_cause(read_screen(tmp_path, lines, is_whole=True))


def test_systemd_says_why_it_cannot_run_the_program(tmp_path):
    lines = "01.0 (cemakerd)[80]: pacemaker.service: Failed to polish the gadget" + end_unit("pacemaker", 219)
    assert "Failed to polish" in read_cause(read_screen(tmp_path, lines, is_whole=True))
