"""Ansible installs a firewall without Corosync's port and only enables it; the first node to reboot stays alone."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.node import wait_until

SETUP = Setup("broker", ["mq-a", "mq-b", "mq-c"], timezone="Asia/Kolkata", site_seed=1004)
TRUTH = Truth(
    question="mq-c has been shown as offline since its reboot, although it is up and we can log in. Why does it not join?",
    cause="Ansible wrote /etc/nftables.conf, which drops UDP 5405, and enabled nftables on all nodes without starting it. mq-c"
    " loaded the rules at its boot, so its Corosync hears nobody and has no quorum. The others will do the same at their next boot.",
    fix="Allow UDP 5405 in /etc/nftables.conf on all nodes and in the playbook, and load the rules on mq-c.",
    cause_texts=["nftables", "firewall"],
    fix_texts=["5405", "nftables.conf"],
    deciding_lines=["dest=/etc/nftables.conf", "enabled=True name=nftables", "policy drop"],
    false_texts=["was fenced", "authkey differs", "crashed", "lost its power"],
)
RULES = """\
#!/usr/sbin/nft -f
# Ansible managed: baseline 2.3
flush ruleset
table inet filter {
    chain input {
        type filter hook input priority filter; policy drop;
        iif lo accept
        ip protocol icmp accept
        tcp dport { 22, 1883, 2224, 5666, 32768-60999 } accept
        udp sport { 53, 123 } accept
        udp dport 161 accept
    }
}
"""
BASELINE = (
    {"copy": {"dest": "/etc/issue.net", "content": "Access is monitored.\n"}},
    {"copy": {"dest": "/etc/nftables.conf", "content": RULES, "mode": "0755"}},
    {"systemd": {"name": "nftables", "enabled": True}},
)


def run(cluster: Cluster) -> None:
    *_, last = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/mosquitto/conf.d/site.conf", "listener 1883\nallow_anonymous true\n")
    cluster.configure(
        services.address("mqtt-vip", 64),
        services.unit("mqtt-broker", "mosquitto"),
        "group mqtt mqtt-vip mqtt-broker",
        "location mqtt-home mqtt 50: mq-c",
    )
    cluster.watch("mqtt-broker", 64, 1883)
    sleep(10)
    cluster.run_playbook(*BASELINE, user="ops")
    sleep(45)
    last.reboot(wait=False)
    wait_until(lambda: last.boots > 1, 180)
    sleep(50)
    last.run("nft list ruleset | grep 'policy drop'")  # the unit runs too early in the boot to be logged
    last.sudo("pcs status")
    cluster.collect("tar", also=["/etc/nftables.conf", "/etc/hosts"])
