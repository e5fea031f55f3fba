"""What a cluster consists of, and the files that its nodes have before their first boot."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal
from xml.etree import ElementTree as ET

from tools.lab import network
from tools.lab.machine import call
from tools.lab.node import Node
from tools.lab.site.install import install_site
from tools.lab.site.plan import STREAMS, Stream
from tools.lab.systems import get_system
from tools.lab.trees import OPERATOR, SUITES, get_tree

SSH_CONFIG = "Host *\n StrictHostKeyChecking no\n UserKnownHostsFile /dev/null\n LogLevel ERROR\n"


@dataclass(frozen=True)
class Setup:
    """The cluster of a scenario. It starts with the fence device `fence-pdu` and no other resource."""

    name: str
    nodes: Sequence[str]
    suite: str = "trixie"
    suite_of: Mapping[str, str] = field(default_factory=dict)  # nodes of another suite
    hosts: Sequence[str] = ()  # machines that are no members: a quorum device, a remote node, a backend
    links: int = 1  # Corosync's links: eth0, or eth0 and eth1
    token_ms: int = 5000
    timezone: str = "Etc/UTC"
    disk_mb: int = 300  # the size of the shared disk
    site_seed: int | None = None  # with a number, the nodes have the life of a site: see site/life.toml
    site_streams: Sequence[Stream] = STREAMS  # the stream "changes" runs Ansible, which needs much CPU time
    sos_plugins: Sequence[str] = ()  # in addition to the usual ones
    logs_like: str | None = None  # "rhel" or "sles" selects that system's logs and collector: see files/systems.toml
    kind: Literal["container", "guest"] = "container"  # a guest has a kernel and disks of its own: see guest/
    memory_mb: int = 512  # of a guest
    audit: bool = False  # whether a guest's kernel audits, which slows each system call

    def get_suite(self, node: str) -> str:
        return self.suite_of.get(node, self.suite)

    def list_suites(self) -> list[str]:
        """Return the suites in use, from the oldest to the newest."""
        used = {self.get_suite(node) for node in (*self.nodes, *self.hosts)}
        for suite in used:
            get_tree(suite)  # refuses an unknown one
        return [suite for suite in SUITES["suite"] if suite in used]


def install_files(setup: Setup, members: Sequence[Node], hosts: Sequence[Node], work: Path) -> None:
    """Give all machines their names and ssh keys, and the members one configuration."""
    call("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "root", "-f", work / "key")
    named = [one for one in (*members, *hosts) if one.name in {*setup.nodes, *setup.hosts}]
    names = "127.0.0.1 localhost\n" + "".join(f"{one.address} {one.name}\n" for one in named)
    public_key = (work / "key.pub").read_text()
    for node in (*members, *hosts):
        node.install("/etc/hostname", node.name + "\n")
        node.install("/etc/hosts", names)
        node.install("/etc/machine-id", os.urandom(16).hex() + "\n")
        node.install("/etc/timezone", setup.timezone + "\n")
        (node.upper / "etc/localtime").symlink_to(f"/usr/share/zoneinfo/{setup.timezone}")
        node.install("/root/.ssh/id_ed25519", (work / "key").read_text(), 0o600)
        node.install("/root/.ssh/authorized_keys", public_key, 0o600)
        node.install(f"/home/{OPERATOR}/.ssh/authorized_keys", public_key)
        node.install("/root/.ssh/config", SSH_CONFIG, 0o600)
    if setup.logs_like:
        for node in named:
            for path, text in get_system(setup.logs_like).files.items():
                node.install(path, text)
    authkey = os.urandom(128).hex()
    oldest = next(node.tree for node in named if node.suite == setup.list_suites()[0])
    install_cib(members, oldest, build_cib(oldest, setup.nodes))
    for node in members:
        node.install("/etc/corosync/corosync.conf", build_corosync_conf(setup, members))
        node.install("/etc/corosync/authkey", authkey, 0o400)
        if setup.site_seed is not None:
            install_site(node, setup.site_seed, public_key)
    for host in hosts:
        for unit in ("corosync", "pacemaker"):
            host.uninstall(f"/etc/systemd/system/multi-user.target.wants/{unit}.service")


def install_cib(members: Sequence[Node], tree: Path, cib: str) -> None:
    """Give the members the CIB of their first boot, signed by the Pacemaker of a tree."""
    digest = call("chroot", tree, "cibadmin", "--md5-sum", "--xml-pipe", stdin=cib).strip()
    for node in members:
        node.install("/var/lib/pacemaker/cib/cib.xml", cib, 0o600)
        node.install("/var/lib/pacemaker/cib/cib.xml.sig", digest, 0o600)


def build_corosync_conf(setup: Setup, members: Sequence[Node]) -> str:
    """Return a corosync.conf as pcs writes it."""
    lines = ["totem {", "    version: 2", f"    cluster_name: {setup.name}", "    transport: knet"]
    lines += ["    crypto_cipher: aes256", "    crypto_hash: sha256", f"    token: {setup.token_ms}", "}"]
    lines += ["", "nodelist {"]
    for node_id, node in enumerate(members, 1):
        lines += ["    node {", f"        name: {node.name}", f"        nodeid: {node_id}"]
        lines += [f"        ring{link}_addr: {network.get_address(node.number, link)}" for link in range(setup.links)]
        lines += ["    }"]
    lines += ["}", "", "quorum {", "    provider: corosync_votequorum"]
    lines += ["    two_node: 1"] if len(members) == 2 else []
    lines += ["}", "", "logging {", "    to_logfile: yes", "    logfile: /var/log/corosync/corosync.log"]
    lines += ["    to_syslog: yes", "    timestamp: on", "}"]
    return "\n".join(lines) + "\n"


def build_cib(tree: Path, names: Sequence[str]) -> str:
    """Return the CIB of the first boot. Without a fence device, Pacemaker would log errors from the start."""
    cib = ET.fromstring(call("chroot", tree, "cibadmin", "--empty"))  # noqa: S314 (our own cibadmin wrote it)
    cib.set("epoch", "1")
    resources = next(cib.iter("resources"))
    device = ET.SubElement(resources, "primitive", {"id": "fence-pdu", "class": "stonith", "type": "fence_pdu"})
    parameters = ET.SubElement(device, "instance_attributes", id="fence-pdu-params")
    ET.SubElement(parameters, "nvpair", id="fence-pdu-hosts", name="pcmk_host_list", value=" ".join(names))
    operations = ET.SubElement(device, "operations")
    ET.SubElement(operations, "op", id="fence-pdu-monitor", name="monitor", interval="120s", timeout="60s")
    return ET.tostring(cib, encoding="unicode") + "\n"
