"""Corosync starts before the unit that provides its address and the name of that."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["gw1", "gw2"])
TRUTH = Truth(
    question="Why did gw2 not rejoin after its reboot?",
    cause="Corosync could not resolve gw2-ring, which cluster-link.service provided only 20 s later.",
    fix="Order Corosync after cluster-link.service, and start the cluster on gw2.",
    cause_texts=["cluster-link.service"],
    fix_texts=["After=cluster-link.service"],
    deciding_lines=["gw2-ring", "Finished cluster-link.service"],
    false_texts=["was fenced", "firewall"],
)
LINK = """[Unit]
Description=Interconnect setup
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/ip -4 addr flush dev eth0
ExecStart=/bin/sleep 20
ExecStart=/usr/sbin/ip addr replace {0}/24 dev eth0
ExecStart=/bin/sh -c 'echo {0} gw2-ring >> /etc/hosts; echo eth0: leased {0} for 86400 seconds'
[Install]
WantedBy=multi-user.target
"""


def run(cluster: Cluster) -> None:
    gw1, gw2 = cluster.nodes
    cluster.configure(services.address("edge-ip", 50), services.haproxy(cluster, "proxy"), "group edge edge-ip proxy")
    cluster.watch("proxy", 50, 80)
    for node in cluster.nodes:
        node.run(f"sed -i 's/ring0_addr: {gw2.address}/ring0_addr: gw2-ring/' /etc/corosync/corosync.conf")
    gw1.write("/etc/hosts", f"{gw2.address} gw2-ring\n", append=True)
    gw2.write("/etc/systemd/system/cluster-link.service", LINK.format(gw2.address))
    gw2.run("systemctl enable cluster-link")
    gw2.reboot(wait=False)
    sleep(70)
    cluster.collect()
