"""An old /etc/default/pacemaker is restored on a node. It asks for CMAN, which Pacemaker 3.0 does not support."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill1", "bill2"])
TRUTH = Truth(
    question="Why does Pacemaker not start on bill2 any more?",
    cause="The restored /etc/default/pacemaker sets PCMK_cluster_type=cman, and Pacemaker 3.0.0 supports only Corosync.",
    fix="Remove PCMK_cluster_type from that file, and start Pacemaker on bill2.",
    cause_texts=["cman"],
    fix_texts=["PCMK_cluster_type"],
    deciding_lines=["does not support the 'cman' cluster infrastructure"],
    false_texts=["was fenced", "firewall"],
)


def run(cluster: Cluster) -> None:
    bill1, bill2 = cluster.nodes
    cluster.configure(services.address("billing-ip", 50), "location billing-home billing-ip 500: bill1")
    bill2.write("/var/backups/pacemaker", "PCMK_cluster_type=cman\n")
    bill2.sudo("cp /var/backups/pacemaker /etc/default/pacemaker")
    bill2.sudo("systemctl restart pacemaker")
    sleep(20)
    cluster.collect("tar", bill1)
