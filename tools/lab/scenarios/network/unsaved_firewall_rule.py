"""The firewall rule for Corosync was added at run time and not saved on one node; after its next reboot it cannot rejoin."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("sessions", ["cache-a", "cache-b", "cache-c"], suite="bookworm", timezone="Europe/Warsaw")
TRUTH = Truth(
    question="cache-c was rebooted and has not come back into the cluster, though we can log in to it. Why?",
    cause="The rule for UDP 5405 was added with `nft add rule` on all nodes, but saved only on cache-a and cache-b."
    " At its boot cache-c loaded /etc/nftables.conf, which drops Corosync's packets.",
    fix="Add `udp dport 5405 accept` to /etc/nftables.conf on cache-c, and load it.",
    cause_texts=["nftables.conf", "nft add rule", "firewall of cache-c", "firewall on cache-c"],
    fix_texts=["udp dport 5405", "nftables.conf", "UDP 5405", "5405/udp"],
    deciding_lines=["nft add rule inet filter input udp dport 5405 accept", "systemctl enable nftables"],
    false_texts=["authkey differs", "cache-c crashed", "not enabled at boot"],
)
RULES = """flush ruleset
table inet filter {
    chain input {
        type filter hook input priority 0; policy drop;
        iif lo accept
        ip protocol icmp accept
        tcp flags & (syn | ack) != syn accept
        tcp dport { 22, 2224, 6379 } accept
    }
}
"""


def run(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    cluster.configure(services.address("redis-ip", 50), services.redis(cluster, "redis"), "group store redis-ip redis")
    cluster.watch("redis", 50, 6379)
    for node in cluster.nodes:
        node.write("/etc/nftables.conf", RULES)
        node.sudo("systemctl enable nftables")
        node.sudo("sh -c 'nft -f /etc/nftables.conf; nft add rule inet filter input udp dport 5405 accept'")
    for node in (first, second):
        node.sudo("sh -c '(echo flush ruleset; nft list ruleset) > /etc/nftables.conf'")
    sleep(40)
    third.reboot(wait=False)
    sleep(90)
    cluster.collect("tar", first, also=["/etc/nftables.conf"])
