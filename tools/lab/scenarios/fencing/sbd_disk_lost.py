"""A node loses the only path to its sbd disk, and the watchdog resets it."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("till", ["till1", "till2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="till1 restarted out of the blue, before till2 fenced it. Why?",
    cause="till1 lost the iSCSI connection to its only sbd disk. With SBD_PACEMAKER=no, sbd stopped feeding the watchdog,"
    " which reset the node. The fencing by till2 followed from that.",
    fix="Mend the storage path of till1; give sbd more paths or three disks, and set SBD_PACEMAKER=yes.",
    cause_texts=["watchdog", "sbd disk", "sbd lost"],
    fix_texts=["SBD_PACEMAKER", "iscsi", "multipath"],
    deciding_lines=["No liveness for", "ping timeout of"],
    false_texts=["kernel panic", "lost its power", "till2 was fenced"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_iscsi(cluster, storage.create_sbd_disk(cluster))
    cluster.define(
        storage.add_sbd(cluster, device, SBD_PACEMAKER="no"),
        resources.build_group(
            "till",
            resources.build_address("till-ip", 50),
            resources.build_primitive("till-web", "systemd:nginx"),
        ),
        resources.prefer_node("till", "till1"),
        properties={"stonith-timeout": "120s"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("till-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.boot_s = 60  # Pacemaker starts only when the fencing is confirmed
    first.unplug(1)
    first.wait_until_booted(2)
    first.plug(1)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second)
