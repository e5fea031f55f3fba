"""The active node loses its public link; Corosync goes on over the second, and as nothing checks connectivity the service stays where no client reaches it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("broker", ["mq-a", "mq-b"], links=2, timezone="Asia/Kolkata")
TRUTH = Truth(
    question="No client reaches the cache, but the cluster shows all as started. Why, and why is there no failover?",
    cause="The link of eth0 (Corosync's link 0, and the network of the service address) is down on mq-a. Link 1 keeps the"
    " membership, and there is no ping or ethmonitor resource, so the group stays on mq-a.",
    fix="Repair the link of eth0 or move the group to mq-b, and add an ocf:pacemaker:ping clone with a location rule.",
    cause_texts=["link 0", "link: 0 is down", "eth0", "no connectivity check"],
    fix_texts=["ocf:pacemaker:ping", "ethmonitor", "cable", "switch port"],
    deciding_lines=["link: 0 is down"],
    false_texts=["was fenced", "recorded no failure", "lost quorum"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.address("cache-ip", 50),
        services.redis(cluster, "cache-redis"),
        "group cache cache-ip cache-redis",
        "location cache-home cache 50: mq-a",
    )
    cluster.watch("cache-redis", 50, 6379)
    sleep(25)
    first.unplug(0)
    sleep(60)
    second.sudo("pcs status --full")
    first.sudo("sh -c 'ip address > /var/log/ip-address.txt'")
    second.sudo("sh -c 'ip address > /var/log/ip-address.txt'")
    cluster.collect("tar", second)
