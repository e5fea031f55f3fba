"""A health attribute turns red on both nodes, so the service has nowhere to run."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("recipes", ["rec1", "rec2"])
TRUTH = Truth(
    question="The web server stopped, although nothing failed and both nodes are online. Why?",
    cause="#health-disk is red on both nodes, and node-health-strategy is migrate-on-red.",
    fix="Repair what the attribute reports, and then delete it or set it to green.",
    cause_texts=["#health-disk"],
    fix_texts=["#health-disk"],
    deciding_lines=["#health-disk"],
    false_texts=["was fenced", "failed to start", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    cluster.configure(
        "property node-health-strategy=migrate-on-red",
        services.address("rec-ip", 50),
        services.nginx("rec-web"),
        "group rec rec-ip rec-web",
        "location rec-home rec 50: rec1",
    )
    cluster.watch("rec-web", 50, 80)
    for node in reversed(cluster.nodes):
        sleep(15)
        node.run("attrd_updater -n '#health-disk' -U red")
    cluster.wait_until_idle(then_s=45)
    cluster.collect("tar")
