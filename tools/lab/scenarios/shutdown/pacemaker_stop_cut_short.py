"""A short stop timeout of pacemaker.service ends an orderly reboot in fencing."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("cedar", ["cedar1", "cedar2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="We rebooted cedar1 in the normal way. Why was it fenced?",
    cause="An old drop-in gives pacemaker.service TimeoutStopSec=15, but cedar-app needs 80 s to stop. systemd"
    " gave up waiting for Pacemaker and stopped Corosync while resources were active, so cedar2 fenced"
    " cedar1.",
    fix="Remove TimeoutStopSec from /etc/systemd/system/pacemaker.service.d/10-baseline.conf on both nodes,"
    " or raise it above the resources' stop timeouts, and reload systemd.",
    cause_texts=[
        "TimeoutStopSec",
        "pacemaker.service: State 'stop-sigterm' timed out",
        "systemd gave up",
        "systemd's stop timeout for Pacemaker",
        "stop timeout of pacemaker",
    ],
    fix_texts=["TimeoutStopSec", "10-baseline.conf"],
    deciding_lines=["pacemaker.service: State 'stop-sigterm' timed out", "TimeoutStopSec=15"],
    false_texts=["recorded no failure", "cedar2 was fenced", "lost its power", "kernel panic"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]
APP = """\
[Unit]
Description=Order store

[Service]
ExecStart=redis-server --port 7000 --hz 1 --loglevel warning --dir /srv/cedar --save ''
ExecStop=/usr/local/sbin/orders-drain
StandardOutput=null
TimeoutStopSec=170
"""


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "cedar"))
    app = resources.build_primitive("cedar-app", "systemd:orders")
    cluster.install("/etc/systemd/system/orders.service", APP)
    cluster.install("/usr/local/sbin/orders-drain", "#!/bin/sh\nsleep 80\n", 0o755)
    cluster.install("/etc/systemd/system/pacemaker.service.d/10-baseline.conf", "[Service]\nTimeoutStopSec=15\n")
    cluster.define(
        resources.build_group(
            "cedar",
            resources.build_filesystem("cedar-fs", device, "/srv/cedar"),
            resources.set_operation(app, "stop", timeout="180s"),
            resources.build_address("cedar-ip", 50),
        ),
        resources.prefer_node("cedar", "cedar1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("cedar-ip", 50, 7000)
    cluster.wait_until_idle(then_s=5)
    first.boot_s = 15
    cluster.reboot_as_root(first)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second, also=ALSO)
