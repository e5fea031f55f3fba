"""Rules in a log that begins in the middle of a startup, a shutdown or a fault."""

import pytest

from tests.support.few_lines import cases, titles
from tests.support.reports import analyze_briefly

HEALTHY = """
corosync[7]: [pcmk  ] info: pcmk_peer_update: MEMB: web-1 1

corosync[7]: [WD    ] Watchdog not enabled by configuration
corosync[7]: [KNET  ] host: host: 2 has no active links

pacemakerd: [7]: notice: stop_child: Stopping cib: Sent -15 to process 81
pacemakerd: [7]: ERROR: pcmk_child_exit: Child process cib exited (pid=81, rc=1)
"""


@pytest.mark.slow
@pytest.mark.parametrize("lines", cases(HEALTHY))
def test_the_middle_of_a_startup_or_shutdown_is_no_fault(lines, tmp_path):
    assert titles(tmp_path, *lines) == {}


def test_pacemakerd_that_waits_for_the_cluster_has_lost_corosync(tmp_path):
    exited = "pacemakerd[7]: error: pacemaker-based[81] exited with status 102 (Not connected)"
    waits = "pacemakerd[7]: notice: Not respawning pacemaker-based subdaemon until cluster returns"
    assert "ORD101" in titles(tmp_path, exited, waits)


def test_the_transition_engine_of_heartbeat_2_is_a_daemon_of_pacemaker(tmp_path):
    line = "tengine: [7]: WARN: Updating failcount for db on web-2 after failed start: rc=1 (update=1, time=1793613605)"
    assert "RSC802" in titles(tmp_path, line)


def found(folder, *lines):
    """The codes for lines that begin with their second."""
    (folder / "log").write_text("".join(f"Nov  2 10:00:{line[:2]} elm{line[2:]}\n" for line in lines))
    return [finding["code"] for finding in analyze_briefly([folder / "log"])["findings"]]


@pytest.mark.slow
def test_the_result_of_a_job_tells_that_a_dependency_failed(tmp_path):
    job = "05 systemd[1]: Job {}.service/start failed with result 'dependency'."
    wrong = "01 corosync[7]: [MAIN  ] parse error in config: No interfaces defined"
    assert "ORD113" in found(tmp_path, wrong, job.format("pacemaker"))
    assert "ORD113" not in found(tmp_path, wrong, job.format("nginx"))


@pytest.mark.slow
def test_a_link_that_was_back_before_its_peer_left_fell_by_itself(tmp_path):
    down = "01 corosync[7]: [KNET  ] link: host: 3 link: 0 is down"
    up = "{} corosync[7]: [KNET  ] rx: host: 3 link: 0 is up"
    left = "09 corosync[7]: [TOTEM ] A new membership (1.a0) was formed. Members left: 3"
    assert "MEM404" in found(tmp_path, down, up.format("03"), left)
    assert "MEM404" not in found(tmp_path, down, left, up.format("20"))


@pytest.mark.slow
def test_a_clock_that_is_set_counts_where_a_daemon_is_held_up_by_as_much(tmp_path):
    step = "05 chronyd[9]: System clock was stepped by 900.25 seconds"
    loop = "06 pve-ha-lrm[7]: loop take too long ({} seconds)"
    assert found(tmp_path, step, loop.format(910)) == ["CLK902"]
    assert "CLK902" not in found(tmp_path, step, loop.format(40))
