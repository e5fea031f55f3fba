"""The token timeout was lowered from 15 s to 1 s for a faster failover; a network break of five seconds then gets the active node fenced."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["lb-1", "lb-2", "lb-3"], token_ms=15000, timezone="Asia/Kolkata")
TRUTH = Truth(
    question="Our switches need about five seconds to fail over, which never mattered. Why was lb-1 fenced this time?",
    cause="token in corosync.conf had been lowered from 15000 to 1000 and reloaded, so a break of five seconds at lb-1"
    " was enough to lose the node, and it was fenced.",
    fix="Raise token in corosync.conf on all nodes again (15000) and reload with corosync-cfgtool -R.",
    cause_texts=["token: 1000", "token timeout", "1650 ms", "token of 1"],
    fix_texts=["token: 15000", "raise the token", "corosync-cfgtool -R"],
    deciding_lines=["token: 1000", "1650ms"],
    false_texts=["lb-1 crashed", "stop failed", "firewall"],
)


def run(cluster: Cluster) -> None:
    first, second, _ = cluster.nodes
    cluster.configure(
        services.address("edge-ip", 70),
        services.haproxy(cluster, "edge-haproxy"),
        "group edge edge-ip edge-haproxy",
        "location edge-home edge 50: lb-1",
    )
    cluster.watch("edge-haproxy", 70, 80)
    sleep(10)
    for node in cluster.nodes:
        node.sudo("sed -i 's/token: 15000/token: 1000/' /etc/corosync/corosync.conf")
    second.sudo("corosync-cfgtool -R")
    sleep(35)
    first.unplug()
    sleep(5)
    first.plug()
    sleep(35)
    first.wait_until_joined(60)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("crm_report", second)
