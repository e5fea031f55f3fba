"""Five healthy reboots and switchovers of LVM on iSCSI with multipath and sbd, each a case."""

from collections.abc import Iterator

from tools.lab import GuestCluster, Setup, Truth, resources, storage

SETUP = Setup("stock", ["stock1", "stock2"], kind="guest", suite="bookworm", token_ms=15000)
TRUTH = Truth(
    question="We did planned work from root's shell. Did anything go wrong?",
    cause="No. The reboot or switchover was orderly, and the storage came before the cluster and went after it.",
    kind="healthy",
    false_texts=["was fenced", "uncleanly", "crashed", "split brain"],
)


def prepare(cluster: GuestCluster) -> None:
    storage.attach_multipath(cluster, storage.create_lvm_disk(cluster, "vgstock"))
    device = storage.attach_multipath(cluster, storage.create_sbd_disk(cluster, watchdog_s=40))
    storage.order_storage_first(cluster)
    cluster.define(
        storage.add_sbd(cluster, device),
        resources.build_group(
            "stock",
            resources.build_volume_group("stock-vg", "vgstock"),
            resources.build_filesystem("stock-fs", "/dev/vgstock/data", "/srv/stock"),
            resources.build_address("stock-ip", 50),
            resources.build_primitive("stock-web", "systemd:nginx"),
        ),
        resources.prefer_node("stock", "stock1"),
        properties={"stonith-timeout": "120s"},
    )


def run(cluster: GuestCluster) -> Iterator[str]:
    first, second = cluster.guests
    cluster.watch("stock-web", 50, 80)
    cluster.wait_until_idle(then_s=5)

    def finish_case(name: str) -> Iterator[str]:
        cluster.wait_until_idle(then_s=3)
        cluster.collect()
        yield name
        cluster.clear_logs()

    cluster.reboot_as_root(first)
    yield from finish_case("1-reboot-active")
    cluster.type_as_root(first, "crm_resource --move -r stock -N stock1")
    cluster.wait_until_idle()
    cluster.type_as_root(first, "crm_resource --clear -r stock")
    yield from finish_case("2-move")
    cluster.reboot_as_root(second)
    yield from finish_case("3-reboot-passive")
    cluster.type_as_root(first, "crm_attribute -N stock1 -n standby -v on")
    cluster.wait_until_idle()
    cluster.type_as_root(first, "crm_attribute -N stock1 -n standby -v off")
    yield from finish_case("4-standby")
    cluster.type_as_root(second, "systemctl stop pacemaker")
    cluster.reboot_as_root(second)
    yield from finish_case("5-stop-and-reboot")
