"""GFS2 has one journal, and a second node is to mount it."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("oak", ["oak1", "oak2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="We extended the shared file system to oak2, but it mounts only on oak1. Is it the locking or the disk?",
    cause="The GFS2 file system was made with one journal, which oak1 uses. When clone-max was raised to 2,"
    " oak2 found no free journal and its mount failed. DLM and the disk are sound.",
    fix="Run gfs2_jadd -j 1 /srv/oak on oak1, and clean up oak-fs.",
    cause_texts=[
        "free journal",
        "one journal",
        "too few journals",
        "Too many nodes",
        "can't mount journal",
        "only 1 journal",
    ],
    fix_texts=["gfs2_jadd"],
    deciding_lines=["there are only 1 journals"],
    false_texts=["recorded no failure", "oak1 was fenced", "oak2 was fenced"],
)
ALSO = ["etc/modprobe.d", "etc/sysctl.d", "etc/sysctl.conf", "etc/cron.d"]


def prepare(cluster: GuestCluster) -> None:
    commands = "mkfs.gfs2 -q -O -K -p lock_dlm -t oak:data -j 1 -J 8 $DISK"
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "data", commands, size_mb=400))
    cluster.define(
        resources.build_clone(resources.build_primitive("dlm", "ocf:pacemaker:controld")),
        resources.build_clone(resources.build_filesystem("oak-fs", device, "/srv/oak", "gfs2"), clone_max="1"),
        resources.build_group(
            "oak",
            resources.build_address("oak-ip", 50),
            resources.build_primitive("oak-web", "systemd:nginx"),
        ),
        resources.prefer_node("oak", "oak1"),
        resources.prefer_node("oak-fs-clone", "oak1"),
        resources.place_with("oak-fs-clone", "dlm-clone"),
        resources.start_after("oak-fs-clone", "dlm-clone"),
        resources.place_with("oak", "oak-fs-clone"),
        resources.start_after("oak", "oak-fs-clone"),
        properties={"no-quorum-policy": "freeze"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("oak-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    cluster.type_as_root(first, "crm_resource -r oak-fs-clone --meta -p clone-max -v 2")
    second.wait_until_logged("Result of start operation for oak-fs")
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second, also=ALSO)
