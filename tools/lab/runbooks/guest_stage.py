"""A cluster of guests, in which the store `orders` runs on beta and has its data on GFS2 or DRBD."""

from collections.abc import Container
from xml.etree import ElementTree as ET

from tools.lab.guest import resources, storage
from tools.lab.guest.cluster import GuestCluster
from tools.lab.runbooks.scenes import Scene
from tools.lab.runbooks.stage import STORE, Stage
from tools.lab.trial.databases import drbd
from tools.lab.trial.databases.engine import VOLUME
from tools.lab.trial.databases.sessions import RedisSession
from tools.lab.trial.databases.writer import Writer


class GuestStage(Stage):
    """Guests are slow, so there is no second service, and the lab reads their logs where it can."""

    packages = "corosync dlm-controld drbd-utils gfs2-utils pacemaker systemd user-mode-linux"
    longest_s = 300

    def _start_services(self, scene: Scene) -> None:
        cluster = self.cluster
        assert isinstance(cluster, GuestCluster)
        cluster.install("/etc/orders.conf", drbd.SETTINGS)
        cluster.install("/etc/systemd/system/orders.service", drbd.UNIT.format("/etc/orders.conf"))
        cluster.install("/mnt/san/.keep", "")
        members = [resources.build_address("orders-ip", 50), resources.build_primitive("orders", "systemd:orders")]
        if scene.storage == "gfs2":
            _define_gfs2(cluster, members)
        else:
            _define_drbd(cluster, members, scene.mode)
        cluster.start()
        self.writer = Writer("orders", *STORE, cluster.journal, RedisSession)
        cluster.add_client(self.writer)

    def map_runs(self, unit: str) -> dict[str, str]:
        link = f"/run/systemd/units/invocation:{unit}.service"
        answers = {node.name: node.try_run(f"readlink {link}") for node in self.cluster.nodes if node.pid}
        return {name: answer.stdout for name, answer in answers.items() if not answer.returncode}

    def settle(self, but_for: Container[str] = ()) -> bool:
        self.cluster.wait_until_at_rest(self.longest_s)
        return all(node.is_joined() for node in self.cluster.nodes if node.pid and node.name not in but_for)


def _define_gfs2(cluster: GuestCluster, members: list[ET.Element]) -> None:
    device = storage.attach_shared(cluster, storage.create_gfs2_disk(cluster, "shared"))
    locks = resources.build_primitive("dlm", "ocf:pacemaker:controld")
    mount = resources.build_filesystem("shared-fs", device, VOLUME, "gfs2")
    cluster.define(
        resources.build_clone(resources.build_group("shared", locks, mount)),
        resources.build_group("orders-group", *members),
        resources.place_with("orders-group", "shared-clone"),
        resources.start_after("orders-group", "shared-clone"),
        resources.prefer_node("orders-group", "beta"),
        properties={"no-quorum-policy": "freeze"},
    )


def _define_drbd(cluster: GuestCluster, members: list[ET.Element], mode: str) -> None:
    options = drbd.FENCE_PEER if mode == "fence-peer" else drbd.OPTIONS
    device = storage.add_drbd(cluster, drbd.NAME, options)
    cluster.define(
        resources.build_drbd("mirror", drbd.NAME),
        resources.build_group("orders-group", resources.build_filesystem("orders-fs", device, VOLUME), *members),
        resources.place_with("orders-group", "mirror-clone", "Promoted"),
        resources.start_after("orders-group", "mirror-clone", "promote"),
        resources.prefer_node("orders-group", "beta"),
    )
