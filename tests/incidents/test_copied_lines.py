"""A few copied lines: the report says what they prove, and no more."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.html import page
from pcmklog.report.privacy.identity.ordinary import is_ordinary_word


@pytest.fixture
def report(tmp_path):
    def of(*lines, head="Nov  2 10:00:05 elm "):
        (tmp_path / "log").write_text("".join(f"{head}{line}\n" for line in lines))
        return analyze([tmp_path / "log"], jobs=1, page=False)

    return of


def faults(report):
    return {one["code"]: one["title"] for one in report["findings"] if one["severity"] != "info"}


def test_the_advice_for_a_pause_names_a_date(report):
    found = report("corosync[7]: [TOTEM ] Process pause detected for 9000 ms, flushing membership messages.")
    assert re.search(r"journalctl --since '<year>-11-02 [\d:]+' --until .* -t kernel", found["findings"][0]["advice"])


def test_a_step_of_the_clock_is_a_duration(report):
    step = "chronyd[9]: System clock was stepped by 864000.5 seconds"
    found = report(step, "pve-ha-lrm[7]: loop take too long (864005 seconds)")
    assert "set forward by 10 days" in faults(found)["CLK902"]
    assert not found["unexplained"]


def test_another_config_version_is_no_parse_error(report):
    line = "corosync[7]: [CMAP  ] Received config version (12) is different than my config version (11)! Exiting"
    assert [(one["code"], one["severity"]) for one in report(line)["findings"]] == [("CFG704", "critical")]


def test_a_line_of_the_plugin_does_not_tell_its_mode(report):
    line = "corosync[7]: [pcmk  ] info: pcmk_peer_update: MEMB: elm 1"
    assert report(line)["nodes"][0]["stack"] is None
    forked = "pacemakerd: [8]: info: start_child: Forked child 9 for process cib"
    assert report(line, forked)["nodes"][0]["stack"] == "plugin-v1"


@pytest.mark.slow
def test_an_agent_with_the_name_of_its_service_gives_a_reason_and_no_finding(report):
    said = "mysql[9]: ERROR: Datadir /srv/db is empty"
    result = "crmd: [7]: info: process_lrm_event: LRM operation {} (call=5, rc={}, cib-update=9, confirmed=true) {}"
    assert "/srv/db is empty" in faults(report(said, result.format("db_start_0", 1, "unknown error")))["RSC802"]
    alone = report(said, result.format("vip_start_0", 0, "ok"))
    assert not faults(alone)
    assert [line["daemon"] for line in alone["open_lines"]] == ["mysql"]


@pytest.mark.slow
@pytest.mark.parametrize("said", ["ipmi(st-oak)[9]: ERROR: error executing ipmitool:", "riloe[9]: ERROR:"])
def test_a_fencing_plugin_gives_its_reason(said, report):
    assert "no answer from oak-bmc" in faults(report(f"external/{said} no answer from oak-bmc"))["FEN608"]


def test_selinux_counts_where_it_stopped_a_process_of_the_cluster(report):
    line = (
        'audit[7]: AVC avc:  denied  {{ read }} for  pid=7 comm="{}" name="key" scontext=system_u:system_r:{}:s0 '
        "tcontext=system_u:object_r:tmp_t:s0 tclass=file permissive={}"
    ).format
    found = report(line("nginx", "httpd_t", 0), line("crmd", "cluster_t", 1), line("corosync", "cluster_t", 0))
    assert faults(found) == {"CFG706": "SELinux denied corosync access (read) on elm at 10:00:05."}


@pytest.mark.parametrize("time", ["Nov  2 xx:xx:xx", "YYYY-MM-DDThh:mm:ss.000+01:00"])
def test_a_masked_time_is_no_time(time, report):
    found = report("corosync[7]: [TOTEM ] A processor failed, forming new configuration.", head=f"{time} elm ")
    assert [(one["code"], one["at"]) for one in found["findings"]] == [("MEM401", None)]
    assert found["nodes"][0]["name"] == "elm"


@pytest.mark.slow
def test_no_active_links_needs_a_sign_that_it_is_no_startup(report):
    line = "corosync[7]: [KNET  ] host: host: 2 has no active links"
    assert not faults(report(line))
    assert "MEM404" in faults(report(line, "corosync[7]: [TOTEM ] Token has not been received in 2250 ms"))


@pytest.mark.slow
def test_a_peer_that_leaves_as_in_a_shutdown_is_no_fault(report):
    lost = "pacemaker-{}[7]: notice: Node oak state is now lost".format
    assert not faults(report(lost("attrd"), lost("based")))
    assert not faults(report("pacemaker-based[7]: info: Peer oak is requesting to shut down", lost("controld")))
    assert "MEM407" in faults(report(lost("attrd"), lost("controld")))


def test_the_quorum_disk_is_no_node(report):
    table = ("Node  Sts   Inc   Joined   Name", "   0   X      0   /dev/sdq", "   1   M      4   elm")
    found = report(*table, head="")
    assert ([*faults(found)], [node["name"] for node in found["nodes"]]) == (["QRM506"], ["elm"])


def test_an_init_script_makes_no_node(report):
    lines = ("elm corosync[7]: [QUORUM] Members[1]: 1", "shop mysql[9]: ERROR: Permission denied")
    denied = "shop setroubleshoot[5]: SELinux is preventing httpd from read access on the file x."
    found = report(*lines, denied, head="Nov  2 10:00:05 ")
    assert (faults(found), [node["name"] for node in found["nodes"]]) == ({}, ["elm"])
    assert not found["open_lines"]


def test_another_config_version_is_why_pacemaker_did_not_start(report):
    line = "corosync[7]: [CMAP  ] Received config version (12) is different than my config version (11)! Exiting"
    failed = "systemd[1]: Dependency failed for Pacemaker High Availability Cluster Manager."
    cause, effect = report(line, failed)["findings"]
    assert effect["caused_by"] == [cause["id"]]


def test_a_plugin_that_stops_a_daemon_has_forked_it(report):
    line = "corosync[7]: [pcmk  ] notice: stop_child: Sent -15 to attrd: [9]"
    assert report(line)["nodes"][0]["stack"] == "plugin-v0"


def test_who_saw_a_member_leave_and_return_at_once_is_not_the_lost_one(report):
    found = report("corosync[7]: [TOTEM ] A new membership (1.4c) was formed. Members joined: 3 left: 3")
    assert [(one["code"], one["node"]) for one in found["findings"]] == [("MEM407", "node 3")]


@pytest.mark.slow
def test_pmxcfs_starts_before_corosync_at_every_boot(report):
    early = "pmxcfs[5]: [quorum] crit: quorum_initialize failed: 2"
    assert "ORD103" in faults(report(early))
    assert not faults(report(early, "corosync[7]: [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"))


@pytest.mark.slow
def test_a_service_that_has_the_name_of_an_agent_is_not_part_of_the_cluster(report):
    crash = "kernel: {}[9]: segfault at 0 ip 00007f01 sp 00007ffd error 4 in libc.so.6[7f00+1000]"
    ring = "corosync[7]: [QUORUM] Members[1]: 1"
    assert faults(report(ring, crash.format("mysql"))).keys() == faults(report(ring, crash.format("shop"))).keys()
    assert not is_ordinary_word("jboss")


def test_an_old_config_version_is_the_cause_of_the_exit(report):
    line = "corosync[7]: [CMAP  ] Received config version (12) is different than my config version (11)! Exiting"
    found = report(line, "systemd[1]: corosync.service: Main process exited, code=exited, status=1/FAILURE")
    assert [one["code"] for one in found["findings"] if not one["caused_by"]] == ["CFG704"]


def test_the_advice_for_a_plugin_of_unknown_mode_has_no_systemd(report):
    paused = "corosync[7]: [TOTEM ] Process pause detected for 9000 ms, flushing membership messages."
    found = report("corosync[7]: [pcmk  ] info: pcmk_peer_update: MEMB: elm 1", paused)
    assert "/var/log/messages" in next(one["advice"] for one in found["findings"] if one["code"] == "MEM405")


@pytest.mark.slow
@pytest.mark.parametrize("end", ["Pacemaker High Availability Cluster Manager(...)", "Pacemaker High Avail(...)"])
def test_a_unit_is_known_by_a_description_that_was_cut(report, end):
    assert "did not start Pacemaker on elm" in faults(report(f"systemd[1]: Dependency failed for {end}"))["ORD113"]


def test_log_lines_that_say_nothing_of_quorum_do_not_hide_a_status_without_it(report):
    status = "Last updated: Mon Nov  2 10:00:05 2026 on elm\nCurrent DC: elm - partition WITHOUT quorum"
    assert "QRM501" in faults(report(f"crmd[7]: notice: State transition S_TRANSITION_ENGINE -> S_IDLE\n{status}"))


def test_who_logs_that_another_node_had_to_be_fenced_is_not_that_node(report):
    found = report("pve-ha-crm[7]: service 'vm:100': state changed from 'started' to 'fence'")
    assert [(one["code"], one["node"]) for one in found["findings"]] == [("FEN601", None)]


def test_pmxcfs_that_cannot_join_its_group_has_reached_corosync(report):
    found = report("pmxcfs[5]: [dcdb] crit: cpg_join failed: 14", "pmxcfs[5]: [dcdb] crit: can't initialize service")
    assert [*faults(found)] == ["MEM409"]


@pytest.mark.slow
def test_an_agent_that_tries_again_has_not_failed_yet(report):
    again = "Filesystem(data)[5]: ERROR: Couldn't unmount /srv; trying cleanup with TERM"
    assert [one["severity"] for one in report(again)["findings"]] == ["warning"]
    found = report(again, "Filesystem(data)[5]: ERROR: Couldn't unmount /srv, giving up!")
    assert [one["severity"] for one in found["findings"]] == ["critical"]


def test_lockspaces_that_groupd_finds_end_the_startup(report):
    assert "ORD107" in faults(report("groupd[5]: found uncontrolled kernel object shop in /sys/kernel/dlm"))


@pytest.mark.slow
def test_an_agent_is_known_without_time_host_and_process(report):
    assert "RSC801" in faults(report("Filesystem(data): ERROR: Couldn't unmount /srv, giving up!", head="  "))


def test_an_earlier_line_of_an_agent_tells_the_operation(report):
    found = report("shop(web)[5]: ERROR: the server did not stop in time", "shop(web)[5]: ERROR: process: 4711 java")
    assert [*faults(found)] == ["RSC801"]


@pytest.mark.slow
@pytest.mark.parametrize("said", ["leaving CPG group", "cpg_send_message failed: 9"])
def test_pmxcfs_that_left_its_group_itself_does_not_prove_that_corosync_died(report, said):
    assert [*faults(report(f"pmxcfs[5]: [dcdb] crit: {said}"))] == ["MEM409"]


def test_a_late_token_does_not_hide_a_member_that_left_and_returned(report):
    ring = "corosync[7]: [TOTEM ] A new membership (1.4c) was formed. Members joined: 3 left: 3"
    assert "MEM407" in faults(report("corosync[7]: [TOTEM ] Token has not been received in 2250 ms", ring))


def test_the_shutdown_of_a_peer_without_a_name_is_not_that_of_the_node_itself(report):
    lines = "[CFG   ] Node 5 was shut down by sysadmin", "[QUORUM] Members[1]: 4"
    lost = "[QUORUM] This node is within the non-primary component and will NOT provide any services."
    assert "when node 5 was shut down" in faults(report(*(f"corosync[7]: {line}" for line in (*lines, lost))))["QRM501"]


def test_a_full_disk_is_why_pmxcfs_cannot_write(report):
    status = "pve-ha-lrm[8]: unable to write lrm status file - closing file '/etc/pve/x' failed - Input/output error"
    found = report("pmxcfs[5]: [database] crit: commit transaction failed: database or disk is full", status)
    assert [*faults(found)] == ["SYS953"]


def test_corosync_that_asks_pmxcfs_to_try_again_has_not_died(report):
    assert [*faults(report("pmxcfs[5]: [status] crit: cpg_send_message failed: 6"))] == ["MEM409"]


def test_fencing_that_is_pending_has_not_failed(report):
    pending = "Pending Fencing Actions:", "* reboot of oak pending: client=crmd.7, origin=elm"
    assert [*faults(report("Node oak: UNCLEAN (online)", "Online: [ elm ]", "", *pending, head=""))] == ["FEN601"]


def test_bare_messages_are_read_beside_one_that_a_command_prints_too(tmp_path):
    (tmp_path / "pasted").write_text("""\
notice: Requesting local execution of start operation for vip on elm
notice: Result of start operation for vip on elm: error
notice: Result of stop operation for vip on elm: ok
warning: vip cannot run on elm due to reaching migration threshold (clean up resource to allow again)
""")
    assert "RSC802" in faults(analyze([tmp_path / "pasted"], jobs=1, page=False))


def test_what_an_agent_says_in_a_stop_that_succeeds_is_not_why_it_was_stopped(report):
    asked = "crmd[7]: notice: Initiating stop operation data_stop_0 locally on elm"
    again = "Filesystem(data)[5]: ERROR: Couldn't unmount /srv; trying cleanup with TERM"
    assert not faults(report(asked, again, "Filesystem(data)[5]: INFO: unmounted /srv successfully"))


@pytest.mark.slow
@pytest.mark.parametrize("target", ["System Reboot", "System Shutdown", "poweroff.target - System Power Off"])
def test_the_watchdog_that_guards_a_reboot_is_no_fault(report, target):
    ended = "corosync[7]: [MAIN  ] Corosync Cluster Engine exiting normally", f"systemd[1]: Reached target {target}."
    assert not faults(report(*ended, "kernel: watchdog: watchdog0: watchdog did not stop!"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("unit", "ours"),
    [("Export of Pacemaker metrics", False), ("my-drbd.service - Backup", False), ("Corosync Qdevice daemon", True)],
)
def test_a_unit_that_only_mentions_the_cluster_is_not_its_daemon(report, unit, ours):
    found = report("corosync[7]: [QUORUM] Members[2]: 1 2", f"systemd[1]: Dependency failed for {unit}.")
    assert ("ORD113" in faults(found)) == ours


def test_processes_hang_because_dlm_waits_for_fencing(report):
    waits = "Nov  2 10:00:05 elm dlm_controld[7]: 910 web wait for fencing"
    hangs = "Nov  2 10:02:15 elm kernel: INFO: task gfs2_quotad:44 blocked for more than 120 seconds."
    cause, effect = report(waits, hangs, head="")["findings"]
    assert (cause["code"], effect["code"], effect["caused_by"]) == ("FEN602", "SYS954", [cause["id"]])


def test_a_proxmox_node_that_starts_alone_has_no_quorum(report):
    started = "Nov  2 10:00:05 elm corosync[7]: [MAIN  ] Corosync Cluster Engine 3.1.8 starting up"
    refused = "Nov  2 10:02:05 elm pvescheduler[9]: jobs: cfs-lock 'file-jobs_cfg' error: no quorum!"
    assert [*faults(report(started, refused, head=""))] == ["QRM502"]


def test_proxmox_is_known_by_what_logs_after_corosync_has_ended(report):
    ran = [
        f"Nov  2 10:00:05 elm corosync[7]: [MAIN  ] Corosync Cluster Engine {how}"
        for how in ("3.1.8 starting up", "exiting normally")
    ]
    found = report(*ran, "Nov  2 10:00:15 elm pmxcfs[5]: [quorum] crit: quorum_initialize failed: 2", head="")
    assert found["nodes"][0]["stack"] == "proxmox"


@pytest.mark.slow
def test_all_steps_are_those_of_the_finding_whose_step_is_next(root):
    found = analyze([root / "sample_logs" / "rules/FEN602" / "bad"])
    failed = next(one for one in found["findings"] if one["code"] == "FEN602")
    assert failed["caused_by"]
    assert re.search(r'#FEN602-\w+">All steps', page.render(found))
