"""A node was given a new address, but corosync.conf keeps the old one; after its reboot it cannot rejoin. Decoys: a failing cron job and a new stickiness."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("intranet", ["hel-web1", "hel-web2"], timezone="Europe/Helsinki")
TRUTH = Truth(
    question="hel-web2 has not come back into the cluster since its reboot. Why?",
    cause="hel-web2 was renumbered from 10.20.0.12 to 10.20.0.32 in /etc/default/lan and /etc/hosts, but its ring0_addr"
    " in corosync.conf is still 10.20.0.12, which it no longer has. The failing cron job and the stickiness are decoys.",
    fix="Set ring0_addr of hel-web2 to 10.20.0.32 on both nodes and restart Corosync, or give the node its old address.",
    cause_texts=["10.20.0.32", "/etc/default/lan", "ring0_addr"],
    fix_texts=["ring0_addr", "10.20.0.32", "/etc/default/lan"],
    deciding_lines=["10.20.0.32", "ring0_addr: 10.20.0.12"],
    false_texts=["authkey", "before its address", "firewall"],
)
LAN = """[Unit]
Description=Address of the LAN
Before=network-online.target corosync.service
[Service]
Type=oneshot
RemainAfterExit=yes
EnvironmentFile=/etc/default/lan
ExecStart=/bin/ip -4 address flush dev eth0
ExecStart=/bin/ip address add ${ADDRESS}/24 dev eth0
ExecStart=/bin/ip route replace default via 10.20.0.1
[Install]
WantedBy=multi-user.target
"""


def run(cluster: Cluster) -> None:
    web1, web2 = cluster.nodes
    for node in cluster.nodes:
        node.write("/etc/default/lan", f"ADDRESS={node.address}\n")
        node.write("/etc/systemd/system/lan.service", LAN)
        node.run("systemctl enable lan")
    web2.write("/etc/cron.d/inventory", "* * * * * root /opt/inventory/push 2>&1 | logger -t inventory\n")
    cluster.configure(
        services.address("portal-ip", 50),
        services.nginx("portal-web"),
        "group portal portal-ip portal-web",
        "location portal-home portal 50: hel-web1",
    )
    cluster.watch("portal-web", 50, 80)
    web2.sudo("sed -i s/10.20.0.12/10.20.0.32/ /etc/default/lan /etc/hosts")
    web1.sudo("sed -i s/10.20.0.12/10.20.0.32/ /etc/hosts")
    sleep(15)
    web1.sudo("pcs resource defaults update resource-stickiness=200")
    sleep(10)
    web2.reboot(wait=False)
    sleep(100)
    cluster.collect("tar", web1, also=["/etc/hosts", "/etc/default/lan", "/etc/systemd/system/lan.service"])
