"""The kernel of a node panics in a cluster with DLM and GFS2; only its console tells."""

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("media", ["media1", "media2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="media1 vanished and was fenced. We attach its console. What happened, and is the shared file system sound?",
    cause="The kernel of media1 panicked, on a crash triggered through sysrq. media2 fenced it, recovered the locks and"
    " the GFS2 journal, and took over.",
    fix="Find what triggered the crash through sysrq, and set up kdump.",
    cause_texts=["panic"],
    fix_texts=["kdump", "sysrq", "vmcore"],
    deciding_lines=["Kernel panic - not syncing"],
    false_texts=["CMAN", "fencing failed", "media2 was fenced", "lost its power"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_gfs2_disk(cluster, "assets"))
    locks = resources.build_primitive("dlm", "ocf:pacemaker:controld")
    mount = resources.build_filesystem("assets-fs", device, "/srv/assets", "gfs2")
    cluster.define(
        resources.build_clone(resources.build_group("assets", locks, mount)),
        resources.build_group(
            "media",
            resources.build_address("media-ip", 50),
            resources.build_primitive("media-web", "systemd:nginx"),
        ),
        resources.place_with("media", "assets-clone"),
        resources.start_after("media", "assets-clone"),
        resources.prefer_node("media", "media1"),
        properties={"no-quorum-policy": "freeze"},
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("media-web", 50, 80)
    cluster.wait_until_idle(then_s=5)
    first.run("cp /etc/passwd /srv/assets/index; sync /srv/assets/index")
    first.boot_s = None  # it hangs until it is fenced
    first.panic()
    cluster.wait_until_down("media-web")
    cluster.wait_until_up("media-web")
    first.power_on()
    cluster.wait_until_idle(then_s=5)
    cluster.collect("tar", second, also=["console"])
