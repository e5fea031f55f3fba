"""The setting totem.version is raised to 3 to match Corosync 3, which accepts only the file format 2."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("mail", ["mx1", "mx2"])
TRUTH = Truth(
    question="Why does Corosync not start on mx2 any more?",
    cause="corosync.conf on mx2 was changed to totem.version 3. That setting is the version of the file format.",
    fix="Set version: 2 again, and start the cluster on mx2.",
    cause_texts=["version: 2", "version: 3", "totem.version"],
    fix_texts=["version: 2"],
    deciding_lines=["can only parse version 2"],
    false_texts=["was fenced", "firewall"],
)


def run(cluster: Cluster) -> None:
    mx1, mx2 = cluster.nodes
    cluster.configure(services.address("mail-ip", 50), "location mail-home mail-ip 500: mx1")
    mx2.sudo("systemctl stop pacemaker corosync")
    mx2.sudo("sed -i 's/version: 2/version: 3/' /etc/corosync/corosync.conf")
    mx2.sudo("systemctl start pacemaker")
    sleep(20)
    cluster.collect("tar", mx1)
