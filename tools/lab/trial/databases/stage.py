"""Builds the containers of a database: a volume for each, the promotable resource, and what places its primary."""

from collections.abc import Iterator

from tools.lab import network, services
from tools.lab.cluster import Cluster
from tools.lab.trial.databases.engine import VOLUME, Server

VOLUME_MB = 250
ARCHIVE = "/srv/archive"  # the disk on which the health of a node depends
BEFORE_PACEMAKER = ",x-systemd.before=pacemaker.service"
MOUNT_OPTIONS = f"bind,nofail,x-systemd.requires=san-attach.service{BEFORE_PACEMAKER}"
ATTACH_UNIT = """\
[Unit]
Description=Attach the SAN volumes
DefaultDependencies=no

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/san-attach
"""
ATTACH = '#!/bin/sh\nsleep "$(cat "/mnt/san/$(uname -n).delay" 2>/dev/null || echo 0)"\n'
OPERATIONS = (
    "op start timeout=35s op stop timeout=25s op promote timeout=40s op demote timeout=25s op notify timeout=40s"
    " op monitor interval=7s timeout=30s op monitor interval=6s role=Promoted timeout=30s"
)


def install_volumes(cluster: Cluster) -> None:
    """Give each node its disks, before the first boot."""
    for node in cluster.nodes:
        cluster.add_volume(node.name, VOLUME_MB)
        node.install("/usr/local/sbin/san-attach", ATTACH, 0o755)
        node.install("/etc/systemd/system/san-attach.service", ATTACH_UNIT)
        node.extend(
            "/etc/fstab",
            f"/mnt/san/{node.name} {VOLUME} none {MOUNT_OPTIONS} 0 0\ntmpfs {ARCHIVE} tmpfs size=60m 0 0\n",
        )


def list_database_resources(engine: Server, operations: str = OPERATIONS) -> Iterator[str]:
    """Set up the database, and yield the configuration in crmsh's syntax."""
    service, clone, address = engine.service, engine.clone, f"{engine.service.group}-ip"
    threshold = " meta migration-threshold=1" * engine.database.moves_at_first_failure
    yield f"{engine.install()} {operations}{threshold}"
    yield f"clone {clone} {service.resource} meta promotable=true notify=true clone-max=2"
    yield services.address(address, service.number)
    yield f"colocation {address}-with-primary inf: {address} {clone}:Promoted"
    yield f"order promote-then-address Mandatory: {clone}:promote {address}:start symmetrical=false"
    yield f"order demote-then-address Optional: {clone}:demote {address}:stop symmetrical=false"
    if engine.database.placement == "ping":
        yield from list_ping_rules(clone)
    elif engine.database.placement == "health":
        yield from list_health_rules()


def list_ping_rules(clone: str) -> Iterator[str]:
    """Yield what keeps the primary on a node that reaches the gateway."""
    gateway = network.get_address(network.GATEWAY_NUMBER)
    parameters = f"host_list={gateway} multiplier=1000 dampen=5s attempts=2 timeout=1"
    yield f"primitive ping ocf:pacemaker:ping params {parameters} op monitor interval=5s timeout=30s"
    yield "clone ping-clone ping"
    yield f"location primary-needs-gateway {clone} rule role=Promoted -inf: not_defined pingd or pingd lt 1"


def list_health_rules() -> Iterator[str]:
    """Yield what empties a node whose archive disk is nearly full."""
    parameters = f"disks={ARCHIVE} disk_unit=M min_disk_free=20M"
    yield f"primitive sysinfo ocf:pacemaker:SysInfo params {parameters} op monitor interval=20s timeout=40s"
    yield "clone sysinfo-clone sysinfo meta allow-unhealthy-nodes=true"
    yield "property node-health-strategy=migrate-on-red"
