"""The kernel of an NFS server panics soon after a harmless login, and nobody has its console."""

from time import sleep

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("homes", ["homes1", "homes2"], kind="guest", suite="bookworm", token_ms=20000)
TRUTH = Truth(
    question="homes1 was fenced shortly after a colleague had been logged in. Did he cause it, or what did?",
    cause="The bundle cannot tell. The logs of homes1 end without a warning or a shutdown, before homes2 lost it"
    " and fenced it; so the fencing is a consequence. (Its kernel panicked, which only the console showed."
    " The login only read.)",
    fix="Look at the console and the log of the hardware or hypervisor, and set up kdump.",
    kind="hidden cause",
    cause_texts=["stopped responding", "uncleanly", "without a trace"],
    fix_texts=["console", "kdump", "hypervisor", "hardware"],
    false_texts=["recorded no failure", "homes2 was fenced", "fencing failed", "was shut down", "ran out of memory"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.attach_shared(cluster, storage.create_disk(cluster, "homes"))
    export = {"directory": "/srv/homes", "clientspec": "10.20.0.0/24", "options": "rw,no_subtree_check", "fsid": "1"}
    storage.add_nfs_server(cluster)
    cluster.define(
        resources.build_group(
            "homes",
            resources.build_filesystem("homes-fs", device, "/srv/homes"),
            resources.build_primitive("homes-export", "ocf:heartbeat:exportfs", **export),
            resources.build_address("homes-ip", 50),
        ),
        resources.prefer_node("homes", "homes1"),
    )


def run(cluster: GuestCluster) -> None:
    first, second = cluster.guests
    cluster.watch("homes-ip", 50, 2049)
    cluster.wait_until_idle()
    cluster.type_as_root(first, "df -h /srv/homes")
    sleep(15)
    first.boot_s = None  # it hangs until it is fenced
    first.panic()
    second.wait_until_logged("Result of start operation for homes-fs")
    first.boot_s = 5
    first.power_on()
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", second)
