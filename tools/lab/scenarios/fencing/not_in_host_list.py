"""The third node was never added to the fence device's host list; it crashes with the service on it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("queue", ["mq1", "mq2", "mq3"], token_ms=10_000)
TRUTH = Truth(
    question="mq3 died and Redis was not taken over, though the other two nodes have quorum. Why?",
    cause=(
        "pcmk_host_list of fence-pdu is 'mq1 mq2': no device can fence mq3, so it stays UNCLEAN and recovery is"
        " blocked. The change of failure-timeout and the nft listing are unrelated. Why mq3 crashed is not in the"
        " bundle."
    ),
    fix="Add mq3 to the list (or confirm the fencing after making sure that it is off).",
    cause_texts=["pcmk_host_list", "host list", "no fence device", "no device can fence", "no fencing device"],
    fix_texts=["pcmk_host_list", "host list", "pcmk_host_map"],
    deciding_lines=['pcmk_host_list="mq1 mq2"', "No fence device"],
    false_texts=["mq3 was fenced", "device is unreachable", "firewall blocked", "caused by nft"],
)


def run(cluster: Cluster) -> None:
    mq1, mq2, mq3 = cluster.nodes
    mq1.run("crm_resource -r fence-pdu -p pcmk_host_list -v 'mq1 mq2'")
    cluster.configure(
        services.address("queue-ip", 50),
        services.redis(cluster, "queue-redis"),
        "group queue queue-ip queue-redis",
        "location queue-home queue 50: mq3",
    )
    cluster.watch("queue-redis", 50, 6379)
    sleep(20)
    mq1.sudo("pcs resource meta queue-ip failure-timeout=600")  # a decoy
    mq2.sudo("nft list ruleset")  # a decoy
    mq3.cut_power()
    sleep(55)
    cluster.collect("pcs", mq1)
