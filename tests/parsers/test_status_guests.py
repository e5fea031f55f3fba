"""Guests of Proxmox VE whose tasks failed, and DRBD devices that one output names and another numbers."""

import pytest

from pcmklog.model import PcmklogError
from tests.support.reports import analyze_briefly


def titles(path, text):
    (path / "paste.txt").write_text(text)
    return [finding["title"] for finding in analyze_briefly([path / "paste.txt"])["findings"]]


def test_a_task_of_proxmox_ha_says_why_a_guest_is_in_the_error_state(tmp_path):
    text = (
        "service 'ct:107' in error state, must be disabled and fixed first\n\n"
        "task started by HA resource agent\nTASK ERROR: no such logical volume pve/vm-107-disk-0\n"
    )
    assert titles(tmp_path, text) == ["ct:107 could not be started: no such logical volume pve/vm-107-disk-0."]


@pytest.mark.slow
def test_a_migration_task_tells_the_cause_and_not_the_command_that_failed(tmp_path):
    moved = "2026-01-07 09:17:50 starting migration of VM 140 to node 'birch' (192.0.2.2)\n"
    text = (
        f"{moved}2026-01-07 09:17:51 volume 'tank/vm-140-disk-0' already exists\n"
        "2026-01-07 09:17:52 ERROR: storage migration for 'tank:vm-140-disk-0' to storage 'tank' failed - command 'x'\n"
        "2026-01-07 09:17:53 aborting phase 1 - cleanup resources\nTASK ERROR: migration aborted\n"
    )
    told = "vm:140 could not be migrated at 09:17:52: volume 'tank/vm-140-disk-0' already exists."
    assert titles(tmp_path, text) == [told]
    assert titles(tmp_path, text.replace(moved, "")) == [told.replace("vm:", "guest ").capitalize()]
    assert titles(tmp_path, f"quorum OK\n{moved}2026-01-07 09:17:59 migration finished successfully\nTASK OK\n") == []


def test_the_error_of_a_task_is_enough(tmp_path):
    text = "TASK ERROR: can't activate LV 'pve/vm-101-disk-0': Cannot process volume group pve\n"
    assert titles(tmp_path, text) == [f"Guest 101 could not be started: {text.strip().removeprefix('TASK ERROR: ')}."]
    with pytest.raises(PcmklogError):  # a backup
        titles(tmp_path, "TASK ERROR: job errors\n")


def test_one_drbd_resource_has_one_name_where_an_output_names_its_device(tmp_path):
    text = (
        "[root@birch ~]# drbd-overview\n 1:shop/0  StandAlone Primary/Unknown UpToDate/DUnknown /srv ext4\n"
        "[root@birch ~]# cat /proc/drbd\n 1: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   r-----\n"
    )
    (title,) = titles(tmp_path, text)
    assert title.startswith("DRBD resource shop was")
    assert title.endswith("according to drbd-overview.")


def test_only_the_peer_that_stands_alone_is_named(tmp_path):
    text = (
        "[root@birch ~]# drbdsetup status --verbose --statistics\nshop node-id:1 role:Secondary suspended:no\n"
        "    write-ordering:flush\n  volume:0 minor:1 disk:UpToDate\n  elder node-id:0 connection:StandAlone\n"
        "    volume:0 replication:Off peer-disk:DUnknown\n  cedar node-id:2 connection:Connecting\n"
        "    volume:0 replication:Off peer-disk:DUnknown\n"
    )
    (title,) = titles(tmp_path, text)
    assert "the connection to elder was StandAlone" in title


@pytest.mark.slow
def test_a_title_names_the_node_of_the_prompt_and_no_address_and_counts_what_failed_again(tmp_path):
    blocked = "Quorum information\n------\nQuorate:          No\n0x00000001          1 192.0.2.1 (local)\n"
    (title,) = titles(tmp_path, f"root@birch:~# pvecm status\n{blocked}")
    assert title.startswith("birch had no quorum")
    failed = "_start_0 on birch 'not running' (7): call=1, status=complete\n"
    (title,) = titles(tmp_path, f"Failed Actions:\n* vip{failed}* web{failed}")
    assert title == "vip and web could not be started on birch: not running."


def test_different_operations_that_failed_on_a_node_are_told_apart(tmp_path):
    text = (
        "Failed Resource Actions:\n  * shop migrate_to on birch returned 'error' at Wed Jan  7 09:00:00 2026\n"
        "  * web start on birch returned 'error' at Wed Jan  7 09:00:05 2026\n"
    )
    assert titles(tmp_path, text) == [
        "shop could not be migrated away from birch at 09:00:00.",
        "web could not be started on birch at 09:00:05.",
    ]


def test_drbd_8_without_its_local_disk_is_a_fault(tmp_path):
    text = " 2: cs:Connected ro:Secondary/Primary ds:Diskless/UpToDate C r----\n"
    assert titles(tmp_path, text) == ["DRBD resource drbd2 did not use the local disk, according to /proc/drbd."]
