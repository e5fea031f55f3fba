"""corosync.conf of a cluster of two lacks two_node; when the active node crashes, the other has no quorum and neither fences nor takes over."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill-a", "bill-b"], timezone="Asia/Kolkata")
TRUTH = Truth(
    question="bill-a crashed. Why did bill-b not take over the database?",
    cause="The quorum section of corosync.conf has no two_node: 1 and no quorum device, so one node of two has no quorum;"
    " bill-b may neither fence nor start anything.",
    fix="Set two_node: 1 in corosync.conf on both nodes and reload it, or add a quorum device.",
    cause_texts=["two_node", "two-node mode", "two node mode"],
    fix_texts=["two_node: 1", "two_node", "quorum device"],
    deciding_lines=["provider: corosync_votequorum", "Quorum lost"],
    false_texts=["fencing failed", "wait_for_all", "mariadb failed"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run("sed -i /two_node/d /etc/corosync/corosync.conf; systemctl stop pacemaker corosync")
    for node in cluster.nodes:
        node.run("systemctl start corosync pacemaker")
    for node in cluster.nodes:
        node.wait_until_joined()
    cluster.configure(
        services.filesystem(cluster, "bill-fs", "/srv/billing"),
        services.mariadb(cluster, "bill-db", "bill-fs", "/srv/billing"),
        services.address("bill-ip", 68),
        "group billing bill-fs bill-db bill-ip",
        "location billing-home billing 50: bill-a",
    )
    cluster.watch("bill-db", 68, 3306)
    sleep(20)
    first.cut_power()
    sleep(40)
    cluster.collect("crmsh", second)
