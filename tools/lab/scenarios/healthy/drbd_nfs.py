"""Five healthy reboots and switchovers of NFS on DRBD, each a case."""

from collections.abc import Iterator

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("files", ["files1", "files2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="We did planned work from root's shell. Did anything go wrong?",
    cause="No. The reboot or switchover was orderly, and only an up-to-date copy was promoted.",
    kind="healthy",
    false_texts=["was fenced", "uncleanly", "crashed", "split brain"],
)


def prepare(cluster: GuestCluster) -> None:
    device = storage.add_drbd(cluster, "r0")
    export = {"directory": "/srv/files", "clientspec": "10.20.0.0/24", "options": "rw,no_subtree_check", "fsid": "1"}
    storage.add_nfs_server(cluster)
    cluster.define(
        resources.build_drbd("files-drbd", "r0"),
        resources.build_group(
            "files",
            resources.build_filesystem("files-fs", device, "/srv/files"),
            resources.build_primitive("files-export", "ocf:heartbeat:exportfs", **export),
            resources.build_address("files-ip", 50),
        ),
        resources.place_with("files", "files-drbd-clone", "Promoted"),
        resources.start_after("files", "files-drbd-clone", "promote"),
        resources.prefer_node("files", "files1"),
    )


def run(cluster: GuestCluster) -> Iterator[str]:
    first, second = cluster.guests
    cluster.watch("files-ip", 50, 2049)
    cluster.wait_until_idle(then_s=5)

    def finish_case(name: str) -> Iterator[str]:
        cluster.wait_until_idle(then_s=3)
        cluster.collect()
        yield name
        cluster.clear_logs()

    cluster.reboot_as_root(first)
    yield from finish_case("1-reboot-active")
    cluster.type_as_root(first, "crm_resource --move -r files -N files1")
    cluster.wait_until_idle()
    cluster.type_as_root(first, "crm_resource --clear -r files")
    yield from finish_case("2-move")
    cluster.reboot_as_root(second)
    yield from finish_case("3-reboot-passive")
    cluster.type_as_root(first, "crm_attribute -N files1 -n standby -v on")
    cluster.wait_until_idle()
    cluster.type_as_root(first, "crm_attribute -N files1 -n standby -v off")
    yield from finish_case("4-standby")
    cluster.type_as_root(second, "systemctl stop pacemaker")
    cluster.reboot_as_root(second)
    yield from finish_case("5-stop-and-reboot")
