"""A hardened firewall drops all ICMP on three nodes; the connectivity check fails everywhere and the service stops. Decoys: a node attribute and a cron restart."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["hq-n1", "hq-n2", "hq-n3"], suite="bullseye", timezone="America/Denver")
TRUTH = Truth(
    question="The intranet stopped on all nodes. The network team says that the router was up. Why?",
    cause="The new /etc/nftables.conf, loaded on each node with `nft -f`, drops all ICMP. The ping resource gets no"
    " answer from the gateway, pingd is 0 and the rule bars the group. The node attribute and the cron restart are decoys.",
    fix="Allow ICMP echo replies in /etc/nftables.conf on all nodes and load it.",
    cause_texts=["nftables.conf", "nft -f", "icmp drop", "firewall"],
    fix_texts=["nftables.conf", "allow icmp", "nft "],
    deciding_lines=["nft -f /etc/nftables.conf", "ip protocol icmp drop"],
    false_texts=["router was down", "gateway was down", "was fenced", "apache failed"],
)
RULES = """flush ruleset
table inet filter {
    chain input {
        type filter hook input priority 0; policy accept;
        ip protocol icmp drop
        tcp dport { 23, 111, 512-514 } drop
    }
}
"""


def run(cluster: Cluster) -> None:
    first = cluster.nodes[0]
    cluster.configure(
        services.ping("uplink"),
        services.address("intra-ip", 67),
        services.apache(cluster, "intra-httpd"),
        "group intra intra-ip intra-httpd",
        "location intra-connected intra rule -inf: not_defined pingd or pingd lt 1",
    )
    cluster.watch("intra-httpd", 67, 80)
    sleep(10)
    first.sudo("pcs node attribute hq-n3 rack=B4")
    for node in cluster.nodes:
        node.write("/etc/nftables.conf", RULES)
        node.sudo("nft -f /etc/nftables.conf")
        sleep(10)
    first.sudo("systemctl restart cron")
    sleep(45)
    cluster.collect("tar", first, also=["/etc/nftables.conf"])
