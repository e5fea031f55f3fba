"""A new disk takes the name of DRBD's backing device at a boot."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("hazel", ["hazel1", "hazel2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="Since the maintenance reboot of hazel2, DRBD does not start there. Is its copy lost?",
    cause="hazel2 booted with a new, empty disk of 256 MB, which took the name /dev/ubdb; DRBD's disk of 128 MB"
    " is now /dev/ubdc. r0.res names /dev/ubdb, where there is no meta data, so the attach failed. The"
    " copy is intact, and the service stayed on hazel1.",
    fix="Point r0.res on hazel2 to the right disk (now /dev/ubdc, better a persistent name), and clean up"
    " hazel-drbd. Do not run create-md on /dev/ubdb.",
    cause_texts=["ubdc", "renamed", "device name", "another disk", "wrong disk"],
    fix_texts=["ubdc", "/dev/disk/by-", "persistent name"],
    deciding_lines=["No valid meta data found", "ubdc"],
    false_texts=["recorded no failure", "hazel1 was fenced", "hazel2 was fenced", "split brain"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]


def prepare(cluster: GuestCluster) -> None:
    device = storage.add_drbd(cluster, "r0")
    cluster.define(
        resources.build_drbd("hazel-drbd", "r0"),
        resources.build_group(
            "hazel",
            resources.build_filesystem("hazel-fs", device, "/srv/hazel"),
            resources.build_address("hazel-ip", 50),
            resources.build_primitive("hazel-web", "systemd:nginx"),
        ),
        resources.prefer_node("hazel", "hazel1"),
        resources.place_with("hazel", "hazel-drbd-clone", "Promoted"),
        resources.start_after("hazel", "hazel-drbd-clone", "promote"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("hazel-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    second.attach_disk(storage.create_disk(cluster, "extra", commands="", size_mb=256))
    second.reverse_disks()
    first.run("cp /etc/services /srv/hazel/index")
    cluster.reboot_as_root(second)
    second.wait_until_logged("Result of start operation for hazel-drbd")
    cluster.wait_until_idle(then_s=5)
    for guest in cluster.guests:
        guest.try_run("mkdir -p /sos_commands/block; blkid -c /dev/null > /sos_commands/block/blkid_-c_.dev.null")
    cluster.collect("tar", second, also=[*ALSO, "sos_commands"])
