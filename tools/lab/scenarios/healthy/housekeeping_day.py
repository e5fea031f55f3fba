"""Healthy: on three nodes an address is traced and untraced, capacities and a placement strategy are set, and the stack of an idle node is stopped and started."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["osl1", "osl2", "osl3"], suite="bullseye", links=2, timezone="Europe/Oslo")
TRUTH = Truth(
    question="We did some housekeeping on the cluster. Did anything go wrong?",
    cause="Nothing failed. A monitor was traced, capacities were set, and the idle osl3 left and joined on request.",
    kind="healthy",
    false_texts=["was fenced", "crashed", "lost quorum", "failed to start"],
)


def run(cluster: Cluster) -> None:
    one, two, three = cluster.nodes
    cluster.configure(
        services.address("edge-ip", 50),
        services.haproxy(cluster, "edge-lb"),
        "group edge edge-ip edge-lb",
        "location edge-home edge 50: osl1",
    )
    cluster.watch("edge-lb", 50, 80)
    one.sudo("crm resource trace edge-ip monitor")
    sleep(15)
    one.sudo("crm resource untrace edge-ip monitor")
    for node in cluster.nodes:
        one.sudo(f"crm node utilization {node.name} set cpu 8")
    one.sudo("crm resource utilization edge-lb set cpu 2")
    one.sudo("crm configure property placement-strategy=balanced")
    two.sudo("corosync-cfgtool -s")
    cluster.wait_until_idle(then_s=10)
    three.sudo("systemctl stop pacemaker corosync")
    sleep(20)
    three.sudo("systemctl start corosync pacemaker")
    three.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("tar", one)
