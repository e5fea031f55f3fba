"""A backup outside the cluster holds the cluster's mount, and so a reboot and the takeover."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("erp", ["erp1", "erp2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="A switchover takes seconds. Why was the service away for over a minute when we rebooted erp1?",
    cause="nightly-backup.service, which is no resource, had a file open in /srv/erp and ignored SIGTERM. With"
    " force_unmount=false, erp-fs could not unmount until systemd killed the backup at its stop timeout.",
    fix="Make the backup a resource after erp-fs or have it end on SIGTERM, or set force_unmount=safe.",
    cause_texts=["nightly-backup"],
    fix_texts=["nightly-backup", "force_unmount"],
    deciding_lines=["target is busy", "nightly-backup.service: State 'stop-sigterm' timed out"],
    false_texts=["recorded no failure", "was fenced", "uncleanly"],
)
BACKUP = """\
[Unit]
Description=Nightly backup

[Service]
ExecStart=/usr/local/sbin/backup /srv/erp
TimeoutStopSec=70
"""


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "erp"))
    mount = resources.build_filesystem("erp-fs", device, "/srv/erp", force_unmount="false")
    cluster.install("/etc/systemd/system/nightly-backup.service", BACKUP)
    cluster.install("/usr/local/sbin/backup", '#!/bin/sh\ntrap "" TERM\nexec sleep 3600 3< "$1"\n', 0o755)
    cluster.define(
        resources.build_group(
            "erp",
            resources.set_operation(mount, "stop", timeout="180s"),
            resources.build_address("erp-ip", 50),
            resources.build_primitive("erp-web", "systemd:nginx"),
        ),
        resources.prefer_node("erp", "erp1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("erp-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.run("systemctl start nightly-backup")
    sleep(10)
    cluster.reboot_as_root(first)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second)
