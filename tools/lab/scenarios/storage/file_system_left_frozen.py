"""A failed backup leaves the cluster's file system frozen."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("larch", ["larch1", "larch2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="The file system hung on larch1 and the node was fenced. The storage team sees no errors. Why?",
    cause="volume-copy.service froze /srv/larch with fsfreeze, failed as its target folder is missing, and"
    " never thawed it. The writing monitor of larch-fs timed out, the stop could not unmount, and larch1"
    " was fenced.",
    fix="Make volume-copy thaw also after a failure (fsfreeze -u in ExecStopPost), mend its target, and keep"
    " freezes shorter than the monitor's timeout.",
    cause_texts=["volume-copy", "fsfreeze", "frozen"],
    fix_texts=["volume-copy", "fsfreeze", "thaw"],
    deciding_lines=["volume-copy.service: Failed with result", "fsfreeze --freeze /srv/larch"],
    false_texts=["recorded no failure", "larch2 was fenced", "lost its power"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]
COPY = """\
[Unit]
Description=Copy of the data volume

[Service]
Type=oneshot
ExecStart=fsfreeze --freeze /srv/larch
ExecStart=dd if=/dev/ubdb of=/backup/images/larch.img bs=1M
ExecStart=fsfreeze --unfreeze /srv/larch
"""


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "larch"))
    mount = resources.build_filesystem("larch-fs", device, "/srv/larch")
    resources.set_operation(mount, "monitor", interval="20s", timeout="40s")
    resources.set_operation(mount, "stop", timeout="40s")
    (monitor,) = (one for one in mount.iter("op") if one.get("name") == "monitor")
    resources.add_pairs(monitor, "instance_attributes", "larch-fs-depth", {"OCF_CHECK_LEVEL": "20"})
    cluster.install("/etc/systemd/system/volume-copy.service", COPY)
    cluster.define(
        resources.build_group(
            "larch",
            mount,
            resources.build_address("larch-ip", 50),
            resources.build_primitive("larch-web", "systemd:nginx"),
        ),
        resources.prefer_node("larch", "larch1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("larch-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.boot_s = 30
    first.try_run("systemctl start volume-copy")
    first.wait_until_booted(2)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second, also=ALSO)
