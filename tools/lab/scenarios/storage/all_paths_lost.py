"""Both paths to the array fail, I/O queues for ever, and the node is fenced."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("scans", ["scans1", "scans2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="The cluster switched scans1 off, although its heartbeat was never lost. Why, and can we switch it on"
    " again?",
    cause="scans1 lost both of its iSCSI paths at once. With no_path_retry queue, all I/O to lun_scans"
    " hung, so the monitor and then the stop of scans-fs timed out, and the failed stop got the node fenced.",
    fix="Mend both storage links of scans1 (eth1 and eth2), then switch it on. Give no_path_retry a number."
    " Longer timeouts do not help.",
    cause_texts=["all paths", "both paths", "last path", "no path", "active paths: 0", "iscsi", "multipath"],
    fix_texts=["no_path_retry", "multipath", "iscsi", "storage path"],
    deciding_lines=["remaining active paths: 0", "ping timeout of"],
    false_texts=["recorded no failure", "scans2 was fenced", "fencing failed", "kernel panic"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_multipath(cluster, storage.create_disk(cluster, "scans"))
    cluster.install("/etc/multipath.conf", "defaults {\n    find_multipaths greedy\n    no_path_retry queue\n}\n")
    storage.order_storage_first(cluster)
    mount = resources.build_filesystem("scans-fs", device, "/srv/scans")
    resources.set_operation(mount, "monitor", interval="20s", timeout="40s")
    resources.set_operation(mount, "stop", timeout="40s")
    (monitor,) = mount.findall("operations/op[@name='monitor']")
    resources.add_pairs(monitor, "instance_attributes", "scans-fs-depth", {"OCF_CHECK_LEVEL": "10"})
    cluster.define(
        resources.build_group(
            "scans",
            mount,
            resources.build_address("scans-ip", 50),
            resources.build_primitive("scans-web", "systemd:nginx"),
        ),
        resources.prefer_node("scans", "scans1"),
        properties={"stonith-action": "off"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("scans-web", 50, 80)
    cluster.wait_until_idle()
    first.unplug(2)
    first.unplug(1)
    second.wait_until_logged("Result of start operation for scans-web")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)
