"""Healthy: both nodes are put in standby, rebooted and taken back, one after the other."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["oak", "elm"], timezone="Australia/Sydney", links=2, site_seed=1003)
TRUTH = Truth(
    kind="healthy",
    question="We had our patch window today. The logs have errors and lost links. Did anything go wrong in the cluster?",
    cause="Nothing failed. Each node was put in standby, rebooted in order and taken back; the web server moved twice, with a pause"
    " of seconds. The links went down only for the reboots, and the errors are those of unrelated programs.",
    false_texts=["was fenced", "crashed", "could not be started", "lost its power"],
)


def run(cluster: Cluster) -> None:
    oak, elm = cluster.nodes
    cluster.configure(
        services.address("intra_vip", 63),
        services.apache(cluster, "intra_httpd"),
        "group intra intra_vip intra_httpd",
        "location intra_home intra 50: oak",
    )
    cluster.watch("intra_httpd", 63, 80)
    sleep(15)
    for node in (oak, elm):
        node.sudo(f"pcs node standby {node.name}")
        cluster.wait_until_idle(then_s=5)
        node.reboot()
        node.sudo(f"pcs node unstandby {node.name}")
        cluster.wait_until_idle(then_s=10)
    cluster.collect("pcs", oak)
