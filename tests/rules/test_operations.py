"""Operations of resources that failed: once, on the right node, at the right time, with the agent's own words."""

import pytest

from pcmklog.rule import rules
from pcmklog.state.resources.failures import find_failures
from tests.support.logs import loaded

FAILED = "Nov 02 10:00:05 node1 pacemaker-controld[65]: notice: Result of start operation for vip on node1: error"
SAID = "[findif] failed"
EXIT = f"ocf-exit-reason:{SAID}"
SHAPES = {
    "syslog": f"Nov 02 10:00:04 node1 IPaddr2(vip)[812]: ERROR: {SAID}",
    "ha-log": f"IPaddr2(vip)[812]:\tNov 02 10:00:04 ERROR: {SAID}",
    "pacemaker.log": f"Nov 02 10:00:04  IPaddr2(vip)[812]:    ERROR: {SAID}",
    "exit reason in the result": f"{FAILED} ({SAID})",
    "execd": f"Nov 02 10:00:04 node1 pacemaker-execd[61]: notice: vip_start_0[812] error output [ {EXIT} ]",
    "lrmd": f"Nov 02 10:00:04 node1 lrmd[61]: notice: operation_finished: vip_start_0:812:stderr [ {EXIT} ]",
    "crmd": f"Nov 02 10:00:05 node1 crmd[65]: notice: process_lrm_event: node1-vip_start_0:26 [ {EXIT}\\n ]",
    "old lrmd": f"Nov 02 10:00:04 node1 lrmd: [61]: info: RA output: (vip:start:stderr) ERROR: {SAID}",
}


def found(store, code):
    return next(rule for rule in rules() if rule.code == code).findings(store)


@pytest.mark.slow
@pytest.mark.parametrize("shape", SHAPES)
def test_a_title_quotes_the_agent(tmp_path, shape):
    store = loaded(tmp_path, {"node1/messages": f"{SHAPES[shape]}\n{FAILED}\n"})
    (finding,) = found(store, "RSC802")
    assert finding.title == f"vip could not be started on node1 at 10:00:05: {SAID}."


def test_systemd_says_why_its_unit_failed(tmp_path):
    unit = "Nov 02 10:00:04 node1 systemd[1]: nginx.service: Failed with result 'exit-code'."
    store = loaded(tmp_path, {"node1/messages": f"{unit}\n{FAILED.replace('vip', 'nginx')}\n"})
    (finding,) = found(store, "RSC802")
    assert "nginx.service: Failed with result 'exit-code'" in finding.title


def test_a_failed_promotion_is_no_failed_start(tmp_path):
    store = loaded(tmp_path, {"node1/messages": FAILED.replace("start", "promote") + "\n"})
    (finding,) = found(store, "RSC802")
    assert finding.title.startswith("vip could not be promoted on node1")
    assert "which node is promoted" in finding.advice
    assert "--force-" not in finding.advice


def test_a_failure_has_its_own_time_and_not_that_of_the_scheduler(tmp_path):
    line = (
        "Nov 02 10:30:00 node1 pacemaker-schedulerd[64]: warning: Unexpected result (error: busy) was recorded for "
        "stop of fs on node2 at Nov  2 10:00:05 2026"
    )
    store = loaded(tmp_path, {"node1/messages": f"{line}\n{line.replace('10:30', '10:45')}\n"})
    (failure,) = find_failures(store)
    assert (failure.node, failure.task, failure.reason) == ("node2", "stop", "busy")
    assert failure.ts == 1793613605.0


def test_a_stop_that_only_the_executor_saw_time_out(tmp_path):
    line = "Nov 02 10:00:05 node1 pacemaker-execd[61]: warning: fs_stop_0[812] timed out after 60000ms"
    (finding,) = found(loaded(tmp_path, {"node1/messages": f"{line}\n"}), "RSC801")
    assert finding.title == "The stop of fs on node1 timed out after 60 s at 10:00:05."


def test_an_agent_alone_is_heard_with_less_confidence(tmp_path):
    (finding,) = found(loaded(tmp_path, {"node1/messages": f"{SHAPES['syslog']}\n"}), "RSC802")
    assert "reported an error" in finding.title
    assert finding.confidence < 0.9


@pytest.mark.slow
@pytest.mark.parametrize(
    ("said", "task"),
    [
        ("Please set the parameter 'ip'", "start"),
        ("/usr/sbin/nginx: no such file", "start"),
        ("Couldn't unmount /srv, giving up!", "stop"),
        ("nfs-mountd is not running", "monitor"),
    ],
)
def test_what_an_agent_speaks_of_tells_the_operation(tmp_path, said, task):
    line = SHAPES["syslog"].replace(SAID, said)
    assert [failure.task for failure in find_failures(loaded(tmp_path, {"node1/messages": f"{line}\n"}))] == [task]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("said", "failed"),
    [
        ("fs_start_0[8] error output [ mount: wrong fs type ]", 0),
        ("fs_start_0[8] error output [ Failed to start srv.mount: wrong fs type ]", 1),
        ("fs_start_0[8] error output [ Failed to stop rpc-gssd.service: Unit not loaded ]", 0),
        ("fs_start_0[8] error output [ cat: /etc/sysconfig/fs: No such file or directory ]", 0),
        ("fs_start_0[8] error output [ agent: line 29: $'\\r': command not found ]", 0),
        ("fs_start_0[8] output [ done ]", 0),
    ],
)
def test_what_a_command_of_an_agent_printed_is_a_failure_only_if_it_says_so(tmp_path, said, failed):
    line = f"Nov 02 10:00:04 node1 pacemaker-execd[65]: notice: {said}"
    assert len(find_failures(loaded(tmp_path, {"node1/messages": f"{line}\n"}))) == failed


@pytest.mark.parametrize(("key", "failed"), [("vip_start_0", ["start"]), ("vip_monitor_0", [])])
def test_the_controller_repeats_only_what_failed_operations_printed(tmp_path, key, failed):
    line = f"Nov 02 10:00:04 node1 pacemaker-controld[65]: notice: {key}@node1 output [ vip: ipx: command not found ]"
    store = loaded(tmp_path, {"node1/messages": f"{line}\n"})
    assert [failure.task for failure in find_failures(store)] == failed


def test_an_agent_that_complained_before_the_cluster_went_on_did_its_work(tmp_path):
    asked = "Nov 02 10:00:0{} node1 pacemaker-controld[65]: notice: Initiating {} operation vip_{}_0 on {}"
    lines = [asked.format(3, "stop", "stop", "node1"), SHAPES["syslog"], asked.format(6, "start", "start", "node2")]
    store = loaded(tmp_path, {"node1/messages": "\n".join(lines) + "\n"})
    assert not list(found(store, "RSC801"))


def test_rgmanager_relocates_a_service_that_could_not_be_started(tmp_path):
    relocating = "Nov 02 10:00:40 node1 clurgmgrd[51]: <warning> #71: Relocating failed service service:web"
    (finding,) = found(loaded(tmp_path, {"node1/messages": f"{relocating}\n"}), "RSC802")
    assert finding.title == "service:web could not be started on node1 at 10:00:40."
    said = "Nov 02 10:00:05 node1 clurgmgrd[51]: <warning> #68: Failed to start service:web; return value: 1"
    (failure,) = find_failures(loaded(tmp_path, {"node1/messages": f"{said}\n{relocating}\n"}))
    assert len(failure.events) == 2


def test_what_an_agent_prints_while_its_clone_works_is_no_failure(tmp_path):
    ok = "process_lrm_event: LRM operation db:0_monitor_10000 (call=7, rc=0, cib-update=9, confirmed=false) ok"
    log = (
        f"Nov 02 10:00:01 node1 crmd: [42]: info: {ok}\n"
        "Nov 02 10:00:11 node1 lrmd: [40]: info: RA output: (db:0:monitor:stderr) ERROR: no counter, ignored\n"
    )
    assert find_failures(loaded(tmp_path, {"node1/messages": log})) == []


def test_a_failed_migration_has_the_reason_that_its_agent_was_given(tmp_path):
    said = "Nov 02 10:00:04 node1 pacemaker-execd[61]: notice: vm_migrate_to_0[812] error output"
    text = (
        f"{said} [ error: Cannot recv data: Host key verification failed ]\n"
        f"{said} [ ocf-exit-reason:vm: live migration to node2 failed: 1 ]\n{FAILED.replace('start', 'migrate_to')}\n"
    )
    (finding,) = found(loaded(tmp_path, {"node1/messages": text.replace("vip", "vm")}), "RSC802")
    assert "Host key verification failed" in finding.title
    assert "--force-start" not in finding.advice


def test_the_function_of_an_agent_names_the_operation(tmp_path):
    line = "Nov 02 10:00:05 node1 pgsqlms(db)[812]: CRIT: pgsql_promote: can not get LSN location"
    (finding,) = found(loaded(tmp_path, {"node1/messages": f"{line}\n"}), "RSC802")
    assert finding.title == "db apparently could not be promoted on node1 at 10:00:05: can not get LSN location."


@pytest.mark.slow
def test_resources_that_failed_once_each_did_not_fail_twice(tmp_path):
    lines = FAILED + "\n" + FAILED.replace("vip", "db") + "\n"
    (finding,) = found(loaded(tmp_path, {"node1/messages": lines}), "RSC802")
    assert finding.title == "vip and db could not be started on node1 at 10:00:05."
    (finding,) = found(loaded(tmp_path, {"node2/messages": lines + FAILED.replace("00:05", "01:05") + "\n"}), "RSC802")
    assert "(vip twice)" in finding.title


def test_only_what_can_be_busy_is_looked_for_as_busy(tmp_path):
    stop = FAILED.replace("start", "stop")
    shown = {
        name: found(loaded(tmp_path / str(n), {"node1/messages": stop.replace("vip", name) + why + "\n"}), "RSC801")
        for n, (name, why) in enumerate({"db": "", "web": " (target is busy)"}.items())
    }
    assert {name: "fuser" in finding.advice for name, (finding,) in shown.items()} == {"db": False, "web": True}


def test_a_stuck_cpu_is_no_process_that_waits_for_storage(tmp_path):
    line = "Nov 02 10:00:05 node1 kernel: rcu: INFO: rcu_preempt detected stalls on CPUs/tasks:"
    (finding,) = found(loaded(tmp_path, {"node1/messages": f"{line}\n"}), "SYS954")
    assert finding.title == "The kernel reported a stuck CPU on node1 at 10:00:05."
    assert "multipath" not in finding.advice


@pytest.mark.slow
@pytest.mark.parametrize("local", ["Mar 04 10:00:00", "Mar 04 11:00:00", "Mar 04 04:30:00"])
@pytest.mark.parametrize("with_result", [True, False])
def test_a_failure_is_one_whichever_zone_the_scheduler_names_its_time_in(tmp_path, local, with_result):
    result = "pacemaker-controld[65]: notice: Result of monitor operation for vip on node1: error"
    recorded = (
        "pacemaker-schedulerd[64]: warning: Unexpected result (error) was recorded for monitor of vip on node1 "
        f"at {local} 2025"
    )
    counted = "pacemaker-attrd[63]: notice: Setting fail-count-vip#monitor_10000[node1]: (unset) -> 1"
    lines = [
        *[("10:00:00", result)] * with_result,
        ("10:00:01", counted),
        ("10:00:01", recorded),
        ("10:15:20", recorded),
    ]
    store = loaded(tmp_path, {"messages": "".join(f"2025-03-04T{at}+00:00 node1 {line}\n" for at, line in lines)})
    assert len(find_failures(store)) == 1


def test_an_earlier_failure_that_only_the_scheduler_remembers_stays_apart(tmp_path):
    log = (
        "2025-03-04T09:50:00+00:00 node1 pacemaker-schedulerd[64]: warning: Unexpected result (error) was recorded "
        "for monitor of vip on node1 at Mar 04 09:00:00 2025\n"
        "2025-03-04T10:00:00+00:00 node1 pacemaker-controld[65]: notice: Result of monitor operation for vip on node1: error\n"  # noqa: E501
    )
    assert len(find_failures(loaded(tmp_path, {"messages": log}))) == 2
