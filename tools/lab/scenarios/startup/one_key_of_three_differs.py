"""One of three nodes has another Corosync key after a restart. The bundle includes the key files."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("library", ["lib1", "lib2", "lib3"])
TRUTH = Truth(
    question="lib3 does not rejoin the cluster after its cluster services were restarted. Why?",
    cause="/etc/corosync/authkey on lib3 differs from the key of the other two nodes.",
    fix="Copy the key from lib1 to lib3, and restart the cluster services on lib3.",
    cause_texts=["key"],
    fix_texts=["authkey"],
    deciding_lines=["/etc/corosync/authkey"],
    false_texts=["recorded no failure", "firewall rule"],
)


def run(cluster: Cluster) -> None:
    first, _, third = cluster.nodes
    cluster.configure(services.nginx("lib-web"), "location lib-home lib-web 50: lib1")
    third.sudo("systemctl stop corosync")
    third.run("corosync-keygen")
    third.sudo("systemctl start pacemaker")
    sleep(60)
    cluster.collect("tar", first, also=["/etc/corosync/authkey"])
