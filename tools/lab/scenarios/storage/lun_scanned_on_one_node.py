"""The volume group grows onto a new LUN that only one node has scanned, so a switchover fails."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("parts", ["parts1", "parts2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="Switchovers always worked. Today we put parts1 in standby, and nothing starts on parts2. Why?",
    cause="vgparts was extended on parts1 with a new iSCSI LUN, for which parts2 has never rescanned its session."
    " So a physical volume is missing on parts2, LVM refuses to change the group's system ID there, and"
    " parts-vg fails to start.",
    fix="Rescan the iSCSI session on parts2 and clean up parts-vg. Do not remove the missing volume or activate"
    " the group in part.",
    cause_texts=["missing PV", "PVs are missing", "physical volume", "vgextend", "Couldn't find device with uuid"],
    fix_texts=["rescan"],
    deciding_lines=["is missing PV", "last written to /dev/sdb"],
    false_texts=["recorded no failure", "was fenced", "uncleanly"],
)


def prepare(cluster: GuestCluster) -> None:
    storage.attach_iscsi(cluster, storage.create_lvm_disk(cluster, "vgparts"))
    storage.order_storage_first(cluster)
    cluster.define(
        resources.build_group(
            "parts",
            resources.build_volume_group("parts-vg", "vgparts"),
            resources.build_filesystem("parts-fs", "/dev/vgparts/data", "/srv/parts"),
            resources.build_address("parts-ip", 50),
            resources.build_primitive("parts-web", "systemd:nginx"),
        ),
        resources.prefer_node("parts", "parts1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("parts-web", 50, 80)
    cluster.wait_until_idle()
    cluster.target.add_lun(storage.create_disk(cluster, "more", commands=""))
    cluster.type_as_root(
        first,
        "iscsiadm -m session --rescan",
        "udevadm wait --timeout=60 /dev/sdb",
        "vgextend vgparts /dev/sdb",
        "lvextend -L +120M vgparts/data",
        "resize2fs /dev/vgparts/data",
    )
    sleep(10)
    first.sudo("crm_attribute -N parts1 -n standby -v on")
    second.wait_until_logged("Result of start operation for parts-vg")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)
