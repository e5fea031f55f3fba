"""The cluster of an episode, and the changes that the lab makes to it."""

import os
import time
from collections.abc import Sequence

from tools.lab.cluster import Cluster
from tools.lab.guest import cib, resources
from tools.lab.machine import call
from tools.lab.node import Node
from tools.lab.setup import Setup, build_cib, build_corosync_conf, install_cib
from tools.lab.sweep.catalogue import FOLDER, VARIANTS, VICTIM, Fault
from tools.lab.sweep.draw import Episode
from tools.lab.trees import get_tree

SERVICE, SERVICE_NUMBER = "site-web", 50
OLDER_SUITE = "bookworm"
CONF, DEFAULTS = "/etc/corosync/corosync.conf", "/etc/default/pacemaker"
SETTINGS_AGE_S = 100 * 86400
QUORUM_DEVICE = """device {
        model: net
        votes: 1
        net {
            host: arbiter
            algorithm: ffsplit
            tls: off
        }
    }"""
ERASE_LOGS = (
    "journalctl --rotate; find /var/log /run/log -name '*@*.journal' -delete; rm -f /var/lib/pacemaker/pengine/*.bz2;"
    " find /var/log -type f -size +0 -not -path '*/journal/*' -exec truncate -s 0 {} +"
)


def build_setup(episode: Episode) -> Setup:
    """Return the cluster of an episode. Its token is long, for a busy machine."""
    variant = VARIANTS[episode.variant]
    return Setup(
        "shop",
        variant.nodes,
        variant.peer_suite,
        suite_of={VICTIM: variant.suite},
        hosts=["arbiter"] if variant.has_quorum_device else [],
        token_ms=10000,
        site_seed=episode.number if variant.has_site else None,
    )


def prepare_cluster(cluster: Cluster) -> None:
    """Before the first boot, configure a web server that prefers the node with the fault."""
    address = resources.build_address("site-ip", SERVICE_NUMBER)
    site = resources.build_group("site", address, resources.build_primitive(SERVICE, "systemd:nginx"))
    tree = get_tree(cluster.setup.list_suites()[0])
    parts = [site, resources.prefer_node("site", VICTIM)]
    install_cib(cluster.nodes, tree, cib.fill_cib(build_cib(tree, cluster.setup.nodes), parts, 0, {}))
    if cluster.hosts:
        add_quorum_device(cluster)
    for node in (*cluster.nodes, *cluster.hosts):
        for stamp in ("/etc/.updated", "/var/.updated"):  # or the first boot rebuilds caches
            node.install(stamp, "")
    long_ago = time.time() - SETTINGS_AGE_S
    for node in cluster.nodes:
        node.extend(DEFAULTS, "")  # so that the bundle has this file of each node
        for path in (DEFAULTS, CONF):
            os.utime(node.upper / path[1:], (long_ago, long_ago))


def add_quorum_device(cluster: Cluster) -> None:
    """Before the first boot, make the host `arbiter` the quorum device of two nodes."""
    (host,) = cluster.hosts
    host.install("/etc/default/corosync-qnetd", 'COROSYNC_QNETD_OPTIONS="-s off"\n')
    host.enable("corosync-qnetd.service")
    for node in cluster.nodes:
        node.install(CONF, build_corosync_conf(cluster.setup, cluster.nodes).replace("two_node: 1", QUORUM_DEVICE))
        node.enable("corosync-qdevice.service", by="corosync.service.wants")


def erase_good_start(cluster: Cluster, kept_on: str) -> None:
    """Empty the logs of the nodes that are not to show their good start."""
    for node in cluster.nodes:
        if kept_on == "none" or (kept_on == "peers" and node.name == VICTIM):
            node.run(ERASE_LOGS)


def inject_fault(node: Node, fault: Fault) -> None:
    """Break a running node, without a line in its logs but that of systemd's reload."""
    node.run("mount -o remount,size=512m /dev/shm; touch /run/before-fault")  # its memory is the machine's
    if fault.older:
        archive, names = f"/proc/{node.pid}/root/root/older.tar", "\n".join(_list_older_files(fault.older))
        call("tar", "-C", get_tree(OLDER_SUITE), "-cf", archive, "-T", "-", stdin=names)
    node.run((FOLDER / "faults.sh").read_text() + fault.command)
    if node.run("find /etc/systemd/system /lib/systemd/system -cnewer /run/before-fault"):
        node.run("systemctl daemon-reload")


def _list_older_files(packages: Sequence[str]) -> list[str]:
    tree = get_tree(OLDER_SUITE)
    patterns = [f"var/lib/dpkg/info/{package}{end}" for package in packages for end in (".list", ":*.list")]
    names = {name[1:] for pattern in patterns for path in tree.glob(pattern) for name in path.read_text().splitlines()}
    return sorted(name for name in names if name.startswith(("usr", "lib")) and (tree / name).is_file())
