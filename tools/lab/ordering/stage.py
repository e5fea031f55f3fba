"""Builds the cluster of an episode, and puts the fault and the fixes in place."""

import os
import re
import shlex
import socket
import threading
import time
from contextlib import suppress
from typing import Any
from xml.etree import ElementTree as ET

from tools.lab import network
from tools.lab.cluster import FIRST_NODE_NUMBER, Cluster
from tools.lab.guest import cib, resources, storage
from tools.lab.guest.cluster import GuestCluster
from tools.lab.machine import LabError
from tools.lab.node import Node
from tools.lab.ordering.episode import SLOW_FLAG, UNITS, Episode, Fix, Resource, fill_holes
from tools.lab.setup import Setup, build_cib, install_cib
from tools.lab.site.plan import LIFE, STREAMS
from tools.lab.sweep.stage import CONF, SERVICE_NUMBER, SETTINGS_AGE_S, add_quorum_device

BACKEND_PORT = 8080
SYSTEM_UNITS = "/usr/lib/systemd/system"
PROPERTIES = {"dc-deadtime": "6s"}  # the default adds 14 seconds to each episode
# On a node without the fault, the network comes online only when the provider is ready, so that boot wins the race.
WAIT_ONLINE = "ifupdown-wait-online.service"
WAIT_ONLINE_UNIT = """\
[Unit]
Description=Wait for network to be configured by ifupdown
Before=network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/lib/wait-online
"""
WAIT_ONLINE_SCRIPT = """\
#!/bin/sh
exec >/dev/null 2>&1
{before_online}
for _ in $(seq 60); do
    [ -e {flag} ] && break
    ({ready}) && break
    sleep 0.5
done
"""
# systemd reports a cycle before the journal runs. A host keeps those messages in the kernel log, which a container
# lacks. With these files, a container starts its logging first and queues the real boot afterwards.
LOGGING_FIRST = {
    f"{SYSTEM_UNITS}/logging.target": "[Unit]\nDescription=Early Logging\nDefaultDependencies=no\nAllowIsolate=yes\n"
    "Wants=systemd-journald.service syslog.socket continue-boot.service\n",
    f"{SYSTEM_UNITS}/continue-boot.service": "[Unit]\nDescription=Continue Boot\nDefaultDependencies=no\n"
    "After=systemd-journald.service syslog.socket\n\n"
    "[Service]\nType=oneshot\nExecStart=/bin/systemctl --no-block start graphical.target\n",
}
GUEST_NOISE_UNIT = "[Unit]\nDescription=Monitoring agents\n\n[Service]\nExecStart=/usr/local/lib/monitoring\n"


def build_setup(episode: Episode) -> Setup:
    """Return the cluster of an episode. Its token timeout is long, because the machine is busy."""
    if episode.guests:
        return Setup(episode.cluster, episode.nodes, episode.suite, kind="guest", token_ms=20000)
    return Setup(
        episode.cluster,
        episode.nodes,
        episode.suite,
        hosts=["arbiter"] if episode.quorum_device else [],
        token_ms=8000,
        site_seed=episode.site_seed,
        site_streams=STREAMS if episode.site_changes else ["routine"],
        sos_plugins=["systemd"],
    )


def fill_for_node(content: Any, episode: Episode, node: str) -> Any:
    """Replace the placeholders whose values differ between the nodes."""
    return fill_holes(content, {"node": node, "number": str(FIRST_NODE_NUMBER + episode.nodes.index(node))})


def prepare_cluster(episode: Episode, cluster: Cluster) -> None:
    """Install the files and the CIB before the first boot, and start the backend."""
    if episode.quorum_device:
        add_quorum_device(cluster)
    parts = _build_resources(episode)
    if isinstance(cluster, GuestCluster):
        parts += _prepare_guests(episode, cluster)
    if not any(part.get("class") == "stonith" for part in parts):
        # After a split, the affected node must lose the race to fence.
        delays = ";".join(f"{name}:20s" for name in episode.nodes[:-1])
        settings = {"pcmk_host_list": " ".join(episode.nodes), "pcmk_delay_base": delays}
        parts.insert(0, resources.build_primitive("fence-pdu", "stonith:fence_pdu", **settings))
    tree = cluster.nodes[0].tree
    install_cib(cluster.nodes, tree, cib.fill_cib(build_cib(tree, episode.nodes), parts, 0, PROPERTIES))
    for node in cluster.nodes:
        _install_node(episode, node)
    _start_backend(episode.backend)


def _build_primitive(resource: Resource) -> ET.Element:
    primitive = resources.build_primitive(resource.id, resource.agent, **resource.parameters)
    resources.set_operation(primitive, "start", timeout=f"{resource.start_s}s")
    resources.set_operation(primitive, "stop", timeout=f"{resource.stop_s}s")
    return resources.set_operation(primitive, "monitor", interval=f"{resource.monitor_s}s")


def _build_resources(episode: Episode) -> list[ET.Element]:
    """Return the fence devices and the group, which all prefer the affected node."""
    primitives = [_build_primitive(resource) for resource in episode.resources]
    devices = [primitive for primitive in primitives if primitive.get("class") == "stonith"]
    members = [primitive for primitive in primitives if primitive not in devices]
    address = resources.build_address(f"{episode.group}-vip", SERVICE_NUMBER)
    parts = [*devices, resources.build_group(episode.group, address, *members)]
    return parts + [resources.prefer_node(part.attrib["id"], episode.nodes[-1]) for part in parts]


def _prepare_guests(episode: Episode, cluster: GuestCluster) -> list[ET.Element]:
    """Give the guests their shared disk and some unrelated log messages. Return the fence device of sbd, if any."""
    lines = ["#!/bin/sh", "while :; do"]
    for entry in LIFE["chatter"]:
        text = entry["text"].format(number=episode.site_seed, token=f"{episode.site_seed:x}")
        lines += [shlex.join(["logger", "-t", entry["program"], "-p", entry["priority"], text]), "sleep 11"]
    cluster.install("/usr/local/lib/monitoring", "\n".join([*lines, "done\n"]), 0o755)
    cluster.install(f"{SYSTEM_UNITS}/monitoring.service", GUEST_NOISE_UNIT)
    for guest in cluster.guests:
        guest.enable("monitoring.service")
    if episode.disk == "ext4":
        storage.attach_shared(cluster, storage.create_disk(cluster, "data"))
    if episode.disk == "sbd":
        storage.attach_shared(cluster, storage.create_sbd_disk(cluster))
        return [storage.add_sbd(cluster, episode.thing)]
    return []


def _install_node(episode: Episode, node: Node) -> None:
    script = WAIT_ONLINE_SCRIPT.format(before_online=episode.before_online, flag=SLOW_FLAG, ready=episode.ready)
    files = {f"{SYSTEM_UNITS}/{WAIT_ONLINE}": WAIT_ONLINE_UNIT, "/usr/local/lib/wait-online": script}
    files |= {"/etc/.updated": "", "/var/.updated": ""}  # otherwise the first boot rebuilds caches
    node.install_link(f"{SYSTEM_UNITS}/network-online.target.wants/{WAIT_ONLINE}", f"../{WAIT_ONLINE}")
    if episode.mechanism == "cycle" and not episode.guests:
        files |= LOGGING_FIRST
        node.install_link(f"{SYSTEM_UNITS}/default.target", "logging.target")
    files[CONF] = (node.upper / CONF[1:]).read_text()
    for old, new in episode.corosync.items():
        if old not in files[CONF]:
            raise LabError(f"corosync.conf does not contain {old!r}.")
        files[CONF] = files[CONF].replace(old, new)
    _install_files(node, fill_for_node(files | episode.files, episode, node.name))
    for path, text in fill_for_node(episode.appended, episode, node.name).items():
        node.extend(path, text)
    for unit in episode.enabled:
        required_by = re.search(r"(?m)^RequiredBy=(\S+)", episode.files.get(f"{UNITS}/{unit}", ""))
        node.enable(unit, f"{required_by[1]}.requires" if required_by else "multi-user.target.wants")


def _install_files(node: Node, files: dict[str, str]) -> None:
    """Install files with an old timestamp, so that they do not look like a recent change."""
    long_ago = time.time() - SETTINGS_AGE_S
    for path, text in files.items():
        node.install(path, text, 0o755 if text.startswith("#!") else 0o644)
        if not path.endswith(".updated"):
            os.utime(node.upper / path[1:], (long_ago, long_ago))


def _start_backend(address: str) -> None:
    """Answer HTTP requests in the network namespace of the run, which is the gateway of the nodes."""
    if address:
        network.run_ip(f"address add {address}/32 dev lo")
    listener = socket.create_server(("", BACKEND_PORT))

    def serve() -> None:
        while True:
            connection, _ = listener.accept()
            with connection, suppress(OSError):
                connection.settimeout(1)
                connection.recv(4096)
                connection.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")

    threading.Thread(target=serve, daemon=True).start()


def inject_fault(episode: Episode, node: Node) -> None:
    """Change the affected node without a log message, either while it runs or before its first boot."""
    files = fill_for_node(episode.fault_files, episode, node.name)
    if episode.phase != "shutdown" or episode.healthy:
        files[SLOW_FLAG] = ""
    if node.pid is None:
        _install_files(node, files)
        for path in episode.fault_removes:
            (node.upper / path[1:]).unlink(missing_ok=True)
        return
    for path, text in files.items():
        node.write(path, text, executable=text.startswith("#!"))
    for path in episode.fault_removes:
        node.run(shlex.join(["rm", "-f", path]))


def apply_fix(episode: Episode, cluster: Cluster, fix: Fix) -> None:
    """Install the drop-ins and run the commands of a fix on every node."""
    for node in cluster.nodes:
        for unit, text in fill_for_node(fix.drop_ins, episode, node.name).items():
            node.write(f"{UNITS}/{unit}.d/zz-fix.conf", text)
        for command in fill_for_node(fix.commands, episode, node.name):
            node.sudo(command)
        node.sudo("systemctl daemon-reload")
