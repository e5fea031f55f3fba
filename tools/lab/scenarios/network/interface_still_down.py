"""The interface of the second Corosync link is taken down on one node, and is still down when the logs are collected."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("mail", ["mx1", "mx2"], suite="bookworm", links=2)
TRUTH = Truth(
    question="Our monitoring says that the cluster has lost its redundant link. Why?",
    cause="`ip link set eth1 down` on mx2 took Corosync's link 1 down. Link 0 still works, so no service was affected.",
    fix="Run `ip link set eth1 up` on mx2.",
    cause_texts=["eth1 down", "eth1 was taken down"],
    fix_texts=["eth1 up"],
    deciding_lines=["ip link set eth1 down", "link: 1 is down"],
    false_texts=["was fenced", "lost quorum", "both links"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("mail-ip", 57),
        services.nginx("mail-web"),
        "group mail mail-ip mail-web",
        "location mail-home mail 50: mx1",
    )
    cluster.watch("mail-web", 57, 80)
    sleep(20)
    second.sudo("ip link set eth1 down")
    sleep(70)
    first.sudo("corosync-cfgtool -s")
    cluster.collect("tar")
