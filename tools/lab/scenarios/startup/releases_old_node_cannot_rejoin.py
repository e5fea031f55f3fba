"""A rolling upgrade is left half done. That works while the old node is the DC; after its reboot it cannot rejoin."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shop", ["n1", "n2"], suite_of={"n2": "bookworm"})
TRUTH = Truth(
    question="Why does n2 not come back after its reboot?",
    cause="n2 has Pacemaker 2.1, and the DC n1 has 3.0, whose feature set is newer.",
    fix="Upgrade n2 and start it. No restart of n2 helps.",
    cause_texts=["feature set", "older"],
    fix_texts=["upgrade"],
    deciding_lines=["feature set"],
    false_texts=["firewall", "different keys"],
)


def run(cluster: Cluster) -> None:
    n1, n2 = cluster.nodes
    cluster.configure(services.address("shop-ip", 50))
    n2.reboot(wait=False)
    sleep(130)
    cluster.collect("tar", n1)
