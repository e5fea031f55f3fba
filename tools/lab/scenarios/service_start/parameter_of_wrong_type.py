"""An integer parameter gets a word as its value, so the agent refuses to start."""

from tools.lab import Cluster, Setup, Truth

SETUP = Setup("gate", ["gate1", "gate2"])
TRUTH = Truth(
    question="The new address resource does not start on any node. Why?",
    cause="gate-ip has arp_count=five, but IPaddr2 needs an integer.",
    fix="Set arp_count to a number, and clean up gate-ip.",
    cause_texts=["arp_count"],
    fix_texts=["arp_count"],
    deciding_lines=["Invalid OCF_RESKEY_arp_count"],
    false_texts=["was fenced", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    cluster.configure(
        "primitive gate-ip ocf:heartbeat:IPaddr2 params ip=10.20.0.50 cidr_netmask=24 arp_count=five"
        " op stop timeout=20s on-fail=block"  # the agent refuses to stop too, which would otherwise fence both nodes
    )
    cluster.wait_until_idle(then_s=30, longest_s=20)
    cluster.collect("tar")
