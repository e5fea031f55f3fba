"""The firewall of one of three nodes does not open the service's port; after a move there all is green while clients get no answer. Decoys: a node attribute and a log rotation."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("store", ["app1", "app2", "app3"], timezone="Australia/Sydney")
TRUTH = Truth(
    question="Since app1 was put in standby, no client reaches Redis, but the cluster shows all as started. Why?",
    cause="/etc/nftables.conf of app2 drops what it does not list, and unlike those of app1 and app3 it lacks TCP port 6379."
    " The node attribute and the log rotation are decoys.",
    fix="Add port 6379 to /etc/nftables.conf on app2 and load it.",
    cause_texts=["nftables.conf", "port 6379", "firewall of app2"],
    fix_texts=["6379", "nftables.conf", "nft add rule"],
    deciding_lines=["tcp dport { 22, 2224 } accept", "nft -f /etc/nftables.conf"],
    false_texts=["recorded no failure", "was fenced", "failed to start"],
)
RULES = """flush ruleset
table inet filter {
    chain input {
        type filter hook input priority 0; policy drop;
        iif lo accept
        ct state established,related accept
        ip protocol icmp accept
        udp dport 5405 accept
        tcp dport { PORTS } accept
    }
}
"""


def run(cluster: Cluster) -> None:
    app1, app2, app3 = cluster.nodes
    cluster.configure(
        services.address("cart-ip", 63),
        services.redis(cluster, "cart-redis"),
        "group cart cart-ip cart-redis",
        "location cart-first cart 50: app1",
        "location cart-second cart 30: app2",
    )
    cluster.watch("cart-redis", 63, 6379)
    for node in cluster.nodes:
        node.write("/etc/nftables.conf", RULES.replace("PORTS", "22, 2224" if node is app2 else "22, 2224, 6379"))
        node.sudo("nft -f /etc/nftables.conf")
    sleep(30)
    app3.sudo("pcs node attribute app3 rack=b4")
    app2.sudo("logrotate -f /etc/logrotate.d/redis-server")
    sleep(10)
    app1.sudo("pcs node standby app1")
    cluster.wait_until_idle(then_s=45)
    cluster.collect("tar", app3, also=["/etc/nftables.conf"])
