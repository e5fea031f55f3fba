"""Ansible loads a firewall without Corosync's port on one of three nodes; the others fence it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.node import wait_until

SETUP = Setup("intranet", ["lyra", "vega", "deneb"], timezone="Europe/Lisbon", site_seed=901)
TRUTH = Truth(
    question="vega restarted by itself, and the intranet was gone for a moment. It is back and looks fine. Why did it restart?",
    cause="Ansible wrote /etc/nftables.conf on vega with the policy drop and no rule for UDP 5405, and restarted nftables."
    " Corosync lost its peers, and they fenced vega. The unit is not enabled, so the rules were gone after the boot.",
    fix="Allow UDP 5405 between the nodes in /etc/nftables.conf and in the playbook, before the rules are loaded again.",
    cause_texts=["nftables"],
    fix_texts=["5405", "nft list ruleset", "nftables.conf"],
    deciding_lines=["dest=/etc/nftables.conf", "name=nftables", "Finished nftables.service"],
    false_texts=["fencing failed", "lost its power", "stop failed"],
)
RULES = """#!/usr/sbin/nft -f
flush ruleset
table inet filter {
    chain input {
        type filter hook input priority filter; policy drop;
        iif lo accept
        tcp flags & (syn | ack) != syn accept
        ip protocol icmp accept
        tcp dport { 22, 80, 443, 2224 } accept
    }
}
"""
BASELINE = [
    {"copy": {"dest": "/etc/issue.net", "content": "Company system. Use is logged.\n", "mode": "0644"}},
    {"copy": {"dest": "/etc/nftables.conf", "content": RULES, "mode": "0755"}},
    {"systemd": {"name": "nftables", "state": "restarted"}},
]


def run(cluster: Cluster) -> None:
    lyra, vega, _ = cluster.nodes
    cluster.configure(
        services.address("intra-ip", 41),
        services.apache(cluster, "intra-httpd"),
        "group intra intra-ip intra-httpd",
        "location intra-home intra 50: vega",
    )
    cluster.watch("intra-httpd", 41, 80)
    sleep(40)
    boots = vega.boots
    cluster.run_playbook(*BASELINE, on=[vega])
    wait_until(lambda: vega.boots > boots, 120)
    vega.wait_until_joined()
    cluster.wait_until_idle(then_s=20)
    cluster.collect("crm_report", lyra)
