"""Healthy: the third node is emptied, stopped and removed from Corosync, Pacemaker and the fence device, and two_node is set."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("queue", ["mq01", "mq02", "mq03"], suite="bookworm", timezone="America/Sao_Paulo")
TRUTH = Truth(
    kind="healthy",
    question="We retired mq03 today. Did anything go wrong?",
    cause="Nothing failed. mq03 was put in standby, stopped and removed in order; the service stayed on mq01.",
    false_texts=["was fenced", "lost quorum", "mq03 crashed"],
)
CONFIG = "/etc/corosync/corosync.conf"
THIRD = "    node {\n        name: mq03\n        nodeid: 3\n        ring0_addr: 10.20.0.13\n    }\n"


def run(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    cluster.configure(
        services.address("queue-ip", 73),
        services.redis(cluster, "queue-redis"),
        "group queue queue-ip queue-redis",
        "location queue-home queue 50: mq01",
    )
    cluster.watch("queue-redis", 73, 6379)
    sleep(10)
    first.sudo("pcs node standby mq03")
    cluster.wait_until_idle(then_s=5)
    third.sudo("pcs cluster stop")
    third.sudo("pcs cluster disable")
    text = first.run(f"cat {CONFIG}").replace(THIRD, "").replace("votequorum\n", "votequorum\n    two_node: 1\n")
    for node in (first, second):
        node.write("/root/corosync.conf.new", text)
        node.sudo(f"cp /root/corosync.conf.new {CONFIG}")
    first.sudo("corosync-cfgtool -R")
    sleep(5)
    first.sudo("crm_node --force --remove mq03")
    first.sudo("pcs stonith update fence-pdu pcmk_host_list='mq01 mq02'")
    cluster.wait_until_idle(then_s=10)
    second.sudo("corosync-quorumtool -s")
    sleep(15)
    cluster.collect("pcs", first)
