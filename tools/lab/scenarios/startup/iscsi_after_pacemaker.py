"""At a boot the iSCSI login comes after Pacemaker, and the volume group fails to start."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("docs", ["docs1", "docs2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="After its reboot docs1 did not take the service back, and users were cut off again. The disk is there. Why?",
    cause="The storage network of docs1 came up late, and nothing orders Pacemaker after the iSCSI login. The cluster"
    " started docs-vg before the sessions and the multipath map were there; they came shortly after the failure.",
    fix="Order Pacemaker after open-iscsi and multipathd, through resource-agents-deps.target, and clean up docs-vg.",
    cause_texts=["iscsi"],
    fix_texts=["resource-agents-deps", "After=open-iscsi", "After=iscsi"],
    deciding_lines=["Volume group[vgdocs] doesn't exist", "Attached SCSI disk"],
    false_texts=["was fenced", "uncleanly", "Restore /dev"],
)


def prepare(cluster: GuestCluster) -> None:
    storage.attach_multipath(cluster, storage.create_lvm_disk(cluster, "vgdocs"))
    cluster.define(
        resources.build_group(
            "docs",
            resources.build_volume_group("docs-vg", "vgdocs"),
            resources.build_filesystem("docs-fs", "/dev/vgdocs/data", "/srv/docs"),
            resources.build_address("docs-ip", 50),
            resources.build_primitive("docs-web", "systemd:nginx"),
        ),
        resources.prefer_node("docs", "docs1"),
        stickiness=0,
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("docs-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    cluster.collect_before()
    cluster.reboot_as_root(first)
    first.unplug(1)
    first.unplug(2)
    first.wait_until_logged("Result of start operation for docs-vg on docs1: [^o]")
    first.plug(1)
    first.plug(2)
    first.run("udevadm wait --timeout=120 /dev/mapper/lun_vgdocs")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", second)
