"""What the scorer does not check in the cases of nodes with kernels."""

import pytest

from pcmklog.analyze import evidence
from tests.support.documents import read_summary
from tests.support.logs import bundle, pacemaker_start, text
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.score.runner import render_output

pytestmark = [pytest.mark.slow, pytest.mark.needs("journalctl")]
UNPROVEN = "proven:"  # ends the sentence that introduces one or more possible causes


def load_report(case):
    return sample_report(*SAMPLES.glob(f"lab/{case}/*-logs.tar.xz"))


def test_a_file_system_is_not_named_after_its_journal():
    (title,) = (
        finding["title"]
        for finding in load_report("shutdown/iscsi_gone_before_unmount")["findings"]
        if finding["code"] == "SYS959"
    )
    assert "file system sda on mail1" in title


def test_the_id_by_which_dlm_asks_for_fencing_is_no_further_node():
    assert "--history 1" not in str(load_report("nodes/panic_with_gfs2"))


def test_downtime_may_have_begun_with_the_pause_of_the_machine():
    outages = [
        outage for service in load_report("nodes/guest_kernel_paused")["services"] for outage in service["outages"]
    ]
    assert min(outage["down_earliest"] for outage in outages).startswith("2026-12-28T10:38:3")


@pytest.mark.parametrize(
    "case", [f"healthy/{day}_{step}_*" for day in ("drbd_nfs", "iscsi_lvm_sbd") for step in range(1, 6)]
)
def test_a_healthy_reboot_or_switchover_has_no_fault(case):
    lines = render_output(load_report(case)).screen.splitlines()
    assert lines[0] == "The cluster recorded no failure."


def test_a_slice_that_counts_a_kill_is_no_further_victim():
    (title,) = (
        finding["title"]
        for finding in load_report("service_failure/database_out_of_memory")["findings"]
        if finding["code"] == "SYS951"
    )
    assert title.endswith("the kernel killed redis-server (carts-db.service).")


def test_a_standalone_device_in_proc_drbd_belongs_to_the_split_brain_of_its_resource():
    assert len(load_report("storage/drbd_split_brain")["incidents"]) == 1


def test_a_peer_whose_corosync_starts_slowly_puts_no_blame_on_the_firewall():
    assert "firewall" not in render_output(load_report("storage/all_paths_lost")).screen


def test_a_group_that_is_stopped_for_its_first_member_is_the_impact_of_that_incident():
    assert "wiki was down for 23 seconds" in read_summary(load_report("storage/passive_node_mounts_at_boot"))


@pytest.mark.parametrize(
    ("case", "said", "unsaid"),
    [
        ("startup/watchdog_module_blacklisted", "that module is blacklisted", UNPROVEN),
        ("storage/iscsi_startup_manual", "node.startup = manual", UNPROVEN),
        ("shutdown/volume_mounted_by_hand", "because the volume vgbooks/copy", "namei"),
        ("storage/lun_scanned_on_one_node", "iscsiadm -m session --rescan", "ocf-exit-reason"),
        ("storage/export_fills_disk", "daily-export", UNPROVEN),
        ("storage/multipath_claims_lun", "multipath map mpatha on alder1 holds the disk sda", UNPROVEN),
        ("storage/drbd_fence_constraint_left", "only if both copies are connected and UpToDate", "not in sync"),
        ("shutdown/pacemaker_stop_cut_short", "TimeoutStopSec=15", "Not established"),
        (
            "shutdown/pacemaker_stop_cut_short",
            "was too short for the stop of cedar-app",
            "root was logged in",
        ),
        ("service_start/strict_overcommit", "because memory overcommit is disabled on elm2", UNPROVEN),
        ("storage/file_system_left_frozen", "volume-copy.service", "Not established"),
        ("storage/file_system_left_frozen", "because a failed job left /srv/larch frozen", "Check load"),
        ("startup/sbd_startmode_clean", "sbd -d /dev/ubdb message maple1 clear", "systemctl enable"),
        ("startup/sbd_startmode_clean", "32 to 89 seconds", "uncleanly at 13:58:49"),
        ("storage/drbd_backing_disk_renamed", "Do not run create-md", "Correct what the agent"),
        ("storage/gfs2_too_few_journals", "gfs2_jadd -j 1 /srv/oak", UNPROVEN),
        ("storage/nfs_reload_drops_export", "because a reload of the NFS server", UNPROVEN),
    ],
)
def test_the_first_screen_has_what_the_storage_lacked_and_no_guess_beside_it(case, said, unsaid):
    screen = read_summary(load_report(case))
    assert said in screen
    assert unsaid not in screen


def test_the_last_line_of_a_lost_node_is_not_of_its_next_boot():
    (last,) = (
        row
        for row in evidence([*SAMPLES.glob("lab/startup/sbd_startmode_clean/*.xz")])["new"]
        if "last log line" in row["text"]
    )
    assert last["at"].startswith("2026-12-28T13:58:03")


def test_a_file_that_only_one_node_has_is_quoted_without_its_unknown_values(tmp_path):
    files = {f"{node}/var/log/pacemaker.log": text(pacemaker_start(0, node=node)) for node in ("node1", "node2")}
    files |= {f"{node}/etc/motd": "hello\n" for node in ("node1", "node2")}
    found = evidence([bundle(tmp_path, files | {"node1/etc/shop/extra.conf": "workers 4\nupstream Winter25xyzzy\n"})])
    assert [line["text"] for line in found["differs"][0]["lines"]] == ["workers 4", "upstream [hidden by pcmklog]"]


def test_a_clone_that_failed_to_start_after_a_reboot_has_not_recovered_with_its_node():
    assert "recovered" not in {
        row["state"] for row in load_report("storage/drbd_backing_disk_renamed")["postmortem"]["overview"]
    }


def test_the_mark_between_two_boots_is_no_last_line():
    rows = evidence([*SAMPLES.glob("lab/nodes/sudden_reset/cache-report.tar*")], summary=False)["new"]
    (last,) = (row for row in rows if "last log line" in row["text"])
    assert "-- Boot" not in last["text"]


def test_a_node_whose_pacemaker_did_not_start_has_not_recovered():
    (incident,) = load_report("startup/sbd_startmode_clean")["postmortem"]["incidents"]
    rows = [(row["kind"], row["text"]) for row in incident["timeline"] if row["node"] == "maple1"]
    after_boot = rows[rows.index(("booted", "The node booted.")) :]
    assert [text for kind, text in after_boot if kind == "up"] == ["The node rejoined the Corosync membership."]
    assert "maple1 is running Corosync but not Pacemaker" in " ".join(entry["text"] for entry in incident["state"])


def test_a_constraint_of_drbd_that_outlasted_the_resync_has_its_command_in_the_report_only():
    report = load_report("storage/drbd_fence_constraint_left")
    (advice,) = (finding["advice"] for finding in report["findings"] if finding["code"] == "RSC810")
    assert "cibadmin --delete" in advice
    assert "lost for good" not in advice
    assert "cibadmin --delete" not in read_summary(report)
