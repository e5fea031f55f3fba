"""A volume of the cluster's group is mounted by hand, so a stop fails at a shutdown and the node is fenced."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("books", ["books1", "books2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="We typed a plain reboot on books1, as every month. Why was it fenced this time?",
    cause="Root had made the volume vgbooks/copy in the cluster's volume group, and it was mounted on /mnt"
    " outside the cluster. At the shutdown books-vg could not deactivate the group, as that volume was in"
    " use, and the failed stop got books1 fenced.",
    fix="Unmount such a volume before a stop, or give it a Filesystem resource in the group, or remove it from"
    " vgbooks.",
    cause_texts=["vgbooks/copy", "vgbooks-copy", "filesystem in use"],
    fix_texts=["umount", "unmount", "Filesystem resource", "lvremove"],
    deciding_lines=["vgbooks/copy contains a filesystem in use", "mount /dev/vgbooks/copy /mnt"],
    false_texts=["recorded no failure", "books2 was fenced", "lost its power", "fencing failed"],
)


def prepare(cluster: GuestCluster) -> None:
    storage.attach_shared(cluster, storage.create_lvm_disk(cluster, "vgbooks"))
    fencing = {"pcmk_host_list": "books1 books2", "pcmk_delay_base": "10s"}
    cluster.define(
        resources.build_primitive("fence-pdu", "stonith:fence_pdu", **fencing),
        resources.build_group(
            "books",
            resources.build_volume_group("books-vg", "vgbooks"),
            resources.build_filesystem("books-fs", "/dev/vgbooks/data", "/srv/books"),
            resources.build_address("books-ip", 50),
            resources.build_primitive("books-web", "systemd:nginx"),
        ),
        resources.prefer_node("books", "books1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("books-web", 50, 80)
    cluster.wait_until_idle()
    cluster.type_as_root(first, "lvcreate -y -L 16M -n copy vgbooks", "mkfs.ext4 -q -E nodiscard /dev/vgbooks/copy")
    first.sudo("mount /dev/vgbooks/copy /mnt")
    sleep(10)
    first.boot_s = None  # until the fencing is confirmed
    cluster.type_as_root(first, "reboot")
    second.wait_until_logged("Result of start operation for books-vg")
    first.boot_s = 5
    first.power_on()
    cluster.wait_until_up("books-web")
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)
