"""Builds the cluster of a plan, up to the moment at which its clients are served."""

import time
from collections.abc import Iterator
from xml.etree import ElementTree as ET

from tools.lab import network, services
from tools.lab.cluster import Cluster
from tools.lab.guest import resources, storage
from tools.lab.guest.cluster import GuestCluster
from tools.lab.guest.node import Guest
from tools.lab.node import Node
from tools.lab.trial.databases.copies import Copies
from tools.lab.trial.databases.drbd import Drbd
from tools.lab.trial.databases.engine import Server
from tools.lab.trial.databases.engines import make_engine
from tools.lab.trial.databases.stage import install_volumes, list_database_resources
from tools.lab.trial.databases.writer import Writer
from tools.lab.trial.plan import Plan, Service
from tools.lab.trial.recorder import Recorder, install_probe
from tools.lab.trial.rhel_network import install_rhel_network

DRAIN = "[Service]\nExecStopPost=+sleep 6\n"  # so that a stop can time out, or lose a race
SPOOLER = """\
[Unit]
Description=Mail spooler

[Service]
ExecStart=redis-server --port 25 --hz 1 --loglevel warning --save ''
StandardOutput=null
StandardError=journal
"""
WRITE_AT_START = "[Service]\nExecStartPre=dd if=/dev/zero of={}/spool bs=64k count=1 conv=fsync status=none\n"
HISTORY_AGE_S = 200 * 86400
GUEST_MONITOR_S = 30


def build_stage(cluster: Cluster, plan: Plan) -> Recorder:
    """Equip the nodes, boot them, configure the services, give each a client, and begin to record."""
    for node in cluster.nodes:
        install_history(node, plan)
        node.extend("/etc/group", "")  # it keeps its groups if it boots another release
        if plan.has_rhel_network:
            install_rhel_network(node, [service.port for service in plan.list_services()])
        if isinstance(node, Guest):
            install_probe(node)
    start_services(cluster, plan)
    if len(plan.nodes) == 2:
        cluster.nodes[0].run("crm_resource -r fence-pdu -p pcmk_delay_max -v 8")
    if plan.database:
        return Recorder(cluster, plan.list_services(), watch_database(cluster, plan))
    for service in plan.list_services():
        cluster.watch(service.resource, service.number, service.port)
    return Recorder(cluster, plan.list_services())


def start_services(cluster: Cluster, plan: Plan) -> None:
    """Boot the nodes. Guests are configured before that, and containers after it."""
    engine = make_engine(cluster, plan) if plan.database else None
    if isinstance(engine, Server):
        install_volumes(cluster)
    elif isinstance(engine, Drbd):
        engine.prepare_guests()
    elif isinstance(cluster, GuestCluster):
        prepare_guests(cluster, plan)
    cluster.start()
    if isinstance(engine, Server):
        cluster.configure(*list_database_resources(engine))
    elif plan.kind == "container":
        cluster.configure(*list_resources(cluster, plan))


def watch_database(cluster: Cluster, plan: Plan) -> Copies:
    """Give a database its writing client, and return what watches its servers."""
    engine = make_engine(cluster, plan)
    service, address = engine.service, network.get_address(engine.service.number)
    writer = Writer(service.resource, address, service.port, cluster.journal, engine.session)
    cluster.add_client(writer)
    return Copies(engine, writer.ledger)


def install_history(node: Node, plan: Plan) -> None:
    """Give root the commands of long ago, with times if the plan has them."""
    stamp = f"#{time.time() - HISTORY_AGE_S:.0f}\n" if plan.has_dated_history else ""
    node.install("/root/.bash_history", "".join(f"{stamp}{command}\n" for command in plan.old_history), 0o600)
    if plan.has_dated_history:
        node.extend("/root/.bashrc", "HISTTIMEFORMAT='%F %T '\n")


def list_resources(cluster: Cluster, plan: Plan) -> Iterator[str]:
    """Set up the servers of containers, and yield the groups in crmsh's syntax."""
    for service, home in zip(plan.list_services(), plan.nodes, strict=False):
        for node in cluster.nodes:
            prepare_server(node, service)
        if service.mount:
            yield services.filesystem(cluster, f"{service.group}-fs", service.mount)
        yield define_server(cluster, service).replace("start timeout=100s", "start timeout=45s")
        yield services.address(f"{service.group}-ip", service.number)
        yield f"group {service.group} {' '.join(service.list_members())}"
        yield f"location {service.group}-home {service.group} 50: {home}"


def prepare_server(node: Node, service: Service) -> None:
    """Give a server the weak points that faults use."""
    node.run(f"echo '# site' >> {service.config}; chown root: {service.config}; chmod 644 {service.config}")
    if service.unit:
        node.write(f"/etc/systemd/system/{service.unit}.service.d/drain.conf", DRAIN)
    if volume := service.small_volume:
        node.write("/etc/fstab", f"tmpfs {volume} tmpfs size=2m,mode=777 0 0\n", append=True)
        node.run(f"mkdir {volume}; mount {volume}")
    if service.process == "apache2":
        node.run(f"sed -i 's|^PidFile.*|PidFile {volume}/apache2.pid|' {service.config}")
    elif service.process == "postgres":
        node.write(service.config, f"unix_socket_directories = '/run/postgresql,{volume}'\n")
        node.run("ln -s /usr/lib/postgresql/*/bin/pg_ctl /usr/local/bin")
    node.run("rm -f /etc/systemd/system/redis.service; systemctl daemon-reload")  # with that alias it looks enabled


def define_server(cluster: Cluster, service: Service) -> str:
    """Return the resource of a server."""
    if service.process == "postgres":
        disk = f"{service.group}-fs"
        resource = services.postgres(cluster, service.resource, disk, service.mount)
        cluster.nodes[0].write(f"/mnt/san/{disk}/data/postgresql.conf", f"include '{service.config}'\n", append=True)
        return resource
    if service.process == "nginx":
        return services.nginx(service.resource)
    return (services.redis if service.unit else services.apache)(cluster, service.resource)


def prepare_guests(cluster: GuestCluster, plan: Plan) -> None:
    """Make the disks and the CIB: one service has LVM on multipath, the other a plain shared disk."""
    cluster.install("/etc/systemd/system/spooler.service", SPOOLER)
    parts = []
    for service, home in zip(plan.list_services(), plan.nodes, strict=True):
        cluster.install(
            f"/etc/systemd/system/{service.unit}.service.d/spool.conf", WRITE_AT_START.format(service.mount)
        )
        parts += [resources.build_group(service.group, *build_members(cluster, service))]
        parts += [resources.prefer_node(service.group, home)]
    cluster.define(*parts)


def build_members(cluster: GuestCluster, service: Service) -> Iterator[ET.Element]:
    """Make the disk of a guest's service, and yield the resources of its group."""
    if group := service.volume_group:
        storage.attach_multipath(cluster, storage.create_lvm_disk(cluster, group))
        device = f"/dev/{group}/data"
        yield resources.build_volume_group(f"{service.group}-vg", group)
    else:
        device = storage.attach_shared(cluster, storage.create_disk(cluster, service.group))
    name = f"{service.group}-fs"
    mount = resources.build_filesystem(name, device, service.mount, force_unmount="false")
    resources.set_operation(mount, "monitor", interval=f"{GUEST_MONITOR_S}s", timeout="40s")
    monitor = next(operation for operation in mount.iter("op") if operation.get("name") == "monitor")
    resources.add_pairs(monitor, "instance_attributes", f"{name}-depth", {"OCF_CHECK_LEVEL": "20"})  # it writes
    yield resources.set_operation(mount, "stop", timeout="40s")
    yield resources.build_address(f"{service.group}-ip", service.number)
    server = resources.build_primitive(service.resource, f"systemd:{service.unit}")
    yield resources.set_operation(server, "monitor", interval="10s")
