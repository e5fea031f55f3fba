"""The cluster property stop-all-resources was set, so no service runs although both nodes are online."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("travel", ["trav1", "trav2"])
TRUTH = Truth(
    question="Both nodes are online and nothing has failed, but no resource runs. Why?",
    cause="The cluster property stop-all-resources was set to true, and was never reset.",
    fix="Set stop-all-resources to false.",
    cause_texts=["stop-all-resources"],
    fix_texts=["stop-all-resources"],
    deciding_lines=["stop-all-resources"],
    false_texts=["was fenced", "failed to start", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(services.address("trav-ip", 50), services.nginx("trav-web"), "group trav trav-ip trav-web")
    cluster.watch("trav-web", 50, 80)
    first.run("crm_attribute --name stop-all-resources --update true")
    cluster.wait_until_idle(then_s=60)
    second.sudo("pcs resource cleanup")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar")
