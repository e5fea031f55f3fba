"""A hardening list blocks the watchdog's module, so sbd and Pacemaker do not start after a reboot."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("sales", ["sales1", "sales2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="sales1 is up after its reboot and we can log in, but it does not come back into the cluster. Why?",
    cause="/etc/modprobe.d/baseline.conf on sales1 blacklists softdog, so the boot did not load it and there is"
    " no /dev/watchdog. sbd failed to start, and Pacemaker, which requires it, was not started.",
    fix="Take softdog off the blacklist, load it, and restart Corosync and Pacemaker on sales1.",
    cause_texts=["softdog", "/dev/watchdog", "watchdog device"],
    fix_texts=["softdog", "modprobe", "baseline.conf"],
    deciding_lines=["Module 'softdog' is deny-listed", "isn't a valid watchdog-device", "blacklist softdog"],
    false_texts=["recorded no failure", "was fenced", "reset by its watchdog", "lost its power"],
)
MODULES = ("cramfs", "dccp", "hfs", "rds", "softdog", "tipc", "udf")


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_sbd_disk(cluster, watchdog_s=60))
    cluster.define(
        storage.add_sbd(cluster, device),
        resources.build_group(
            "sales",
            resources.build_address("sales-ip", 50),
            resources.build_primitive("sales-web", "systemd:nginx"),
        ),
        resources.prefer_node("sales", "sales1"),
        properties={"stonith-timeout": "180s"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("sales-web", 50, 80)
    cluster.wait_until_idle()
    first.write("/etc/modprobe.d/baseline.conf", "".join(f"blacklist {name}\n" for name in MODULES))
    cluster.reboot_as_root(first)
    first.wait_until_logged("Dependency failed for pacemaker")
    cluster.wait_until_up("sales-web")
    sleep(20)
    cluster.collect("tar", second, also=["/etc/modprobe.d"])
