"""A cluster of two has auto_tie_breaker instead of two_node; a plain reboot of the idle node, which has the lowest id, costs the quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["ares", "eris"], suite="bookworm", timezone="Europe/Athens")
TRUTH = Truth(
    question="We rebooted ares, which ran nothing. Why did the intranet stop on eris?",
    cause="corosync.conf has auto_tie_breaker: 1 and no two_node, so only the half with the lowest node id (ares) keeps"
    " the quorum. When ares left, eris lost it and stopped the group until ares was back.",
    fix="Replace auto_tie_breaker by two_node: 1 on both nodes and restart Corosync, or add a quorum device.",
    cause_texts=["auto_tie_breaker", "two_node", "tie breaker", "lowest node id"],
    fix_texts=["two_node: 1", "qdevice", "quorum device"],
    deciding_lines=["auto_tie_breaker: 1"],
    false_texts=["ares crashed", "was fenced", "network failure"],
)


def run(cluster: Cluster) -> None:
    ares, eris = cluster.nodes
    for node in (eris, ares):
        node.run("sed -i 's/two_node: 1/auto_tie_breaker: 1/' /etc/corosync/corosync.conf")
        node.sudo("crm cluster stop")
    for node in cluster.nodes:
        node.sudo("systemctl start corosync pacemaker")
    for node in cluster.nodes:
        node.wait_until_joined()
    cluster.configure(
        services.address("intra-ip", 61),
        services.apache(cluster, "intra-web"),
        "group intranet intra-ip intra-web",
        "location intranet-home intranet 50: eris",
    )
    cluster.watch("intra-web", 61, 80)
    sleep(25)
    ares.boot_s = 40
    ares.reboot()
    cluster.wait_until_up("intra-web", 60)
    cluster.wait_until_idle(then_s=5)
    cluster.collect("crmsh", eris)
