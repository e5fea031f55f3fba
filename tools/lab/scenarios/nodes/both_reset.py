"""Both nodes are reset in the same second, for a reason outside them; they boot and the service comes back."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("tickets", ["hd-n1", "hd-n2"], suite="bookworm", timezone="Europe/Helsinki")
TRUTH = Truth(
    question="The help desk was away for about a minute. What happened?",
    cause="The logs of both nodes end at the same time without a shutdown, and both boot again. Nobody fenced them."
    " The reason (the rack's power) is not in the bundle.",
    fix="Look at the power supply, the management boards or the hypervisor.",
    kind="hidden cause",
    cause_texts=["both nodes", "without a shutdown", "all nodes", "logs end"],
    fix_texts=["power", "hypervisor", "management board"],
    false_texts=["was fenced", "recorded no failure", "fence race", "rebooted by the operator"],
)


def run(cluster: Cluster) -> None:
    one, _ = cluster.nodes
    cluster.configure(
        services.address("desk-ip", 50),
        services.nginx("desk-web"),
        "group desk desk-ip desk-web",
    )
    cluster.watch("desk-web", 50, 80)
    sleep(45)
    for node in cluster.nodes:
        node.reset()
    sleep(30)
    for node in cluster.nodes:
        node.wait_until_joined()
    cluster.wait_until_up("desk-web")
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crmsh", one)
