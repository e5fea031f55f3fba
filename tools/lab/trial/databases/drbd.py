"""Redis on a file system on DRBD, under ocf:linbit:drbd. It needs guests."""

import re

from tools.lab.guest import resources, storage
from tools.lab.guest.cluster import GuestCluster
from tools.lab.node import Node
from tools.lab.trial.databases.engine import VOLUME, Engine
from tools.lab.trial.databases.redis import APPLICATION
from tools.lab.trial.databases.sessions import RedisSession

NAME = "r0"
OPTIONS = "disk { c-plan-ahead 0; resync-rate 40M; }\n"
# drbdadm accepts only one disk section in a resource.
FENCE_PEER = """\
disk { c-plan-ahead 0; resync-rate 40M; fencing resource-only; }
handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh"; after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh"; }
"""
SETTINGS = f"{APPLICATION}dir {VOLUME}\nappendonly yes\nappendfsync always\nprotected-mode no\nsave ''\nhz 1\n"
UNIT = "[Unit]\nDescription=Job queue\n\n[Service]\nExecStart=redis-server {}\n"
STATE = re.compile(r"cs:(\w+) ro:(\w+)/\w+ ds:(\w+)")


class Drbd(Engine):
    """In the mode `fence-peer`, a primary that loses its peer forbids the peer's promotion."""

    session = RedisSession

    def prepare_guests(self) -> None:
        """Make the disks and the CIB, before the first boot."""
        cluster, service = self.cluster, self.service
        assert isinstance(cluster, GuestCluster)
        device = storage.add_drbd(cluster, NAME, FENCE_PEER if self.database.mode == "fence-peer" else OPTIONS)
        cluster.install(service.config, SETTINGS)
        cluster.install(f"/etc/systemd/system/{service.unit}.service", UNIT.format(service.config))
        server = resources.build_primitive(service.resource, f"systemd:{service.unit}")
        members = [
            resources.build_filesystem(f"{service.group}-fs", device, VOLUME),
            resources.build_address(f"{service.group}-ip", service.number),
            resources.set_operation(server, "monitor", interval="10s"),
        ]
        clone = resources.build_drbd(service.promotable, NAME)
        (primitive,) = clone.iter("primitive")
        resources.set_operation(primitive, "monitor", interval="31s")
        resources.set_operation(primitive, "monitor", role="Promoted", interval="29s")
        cluster.define(
            clone,
            resources.build_group(service.group, *members),
            resources.place_with(service.group, self.clone, "Promoted"),
            resources.start_after(service.group, self.clone, "promote"),
        )

    def list_rebuild_commands(self, _primary: Node) -> list[str]:
        return [f"drbdadm -- --force create-md {NAME}"]

    def read_role(self, proc: str) -> str | None:
        if not (found := STATE.search(proc)):
            return None
        connection, role, disk = found.groups()
        return (
            "primary"
            if role == "Primary"
            else "in sync"
            if (connection, disk) == ("Connected", "UpToDate")
            else "behind"
        )
