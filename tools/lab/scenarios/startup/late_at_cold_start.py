"""On one of three nodes Corosync is ordered after a slow job of the site; at a cold start the other two do not see it in time and fence it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("proxy", ["gw1", "gw2", "gw3"], suite="bullseye", timezone="Europe/Lisbon")
TRUTH = Truth(
    question="We switched all three nodes on together. Why was gw3 reset in the middle of its boot?",
    cause="On gw3, blocklist-sync.service has Before=corosync.service and takes 75 s. gw1 and gw2 got quorum without"
    " gw3 and fenced it as a node that they had not seen (startup fencing).",
    fix="Remove Before=corosync.service from blocklist-sync.service on gw3, or set wait_for_all or a longer dc-deadtime.",
    cause_texts=["blocklist-sync", "blocklist", "Before=corosync.service"],
    fix_texts=["blocklist-sync", "wait_for_all", "dc-deadtime"],
    deciding_lines=["Before=corosync.service", "Starting Synchronise the blocklists"],
    false_texts=["gw3 crashed", "network failure", "not enabled"],
)
UNIT = """[Unit]
Description=Synchronise the blocklists
Before=corosync.service

[Service]
Type=oneshot
ExecStart=/usr/local/sbin/blocklist-sync

[Install]
WantedBy=multi-user.target
"""


def run(cluster: Cluster) -> None:
    gw1, _, gw3 = cluster.nodes
    gw3.write(
        "/usr/local/sbin/blocklist-sync", "#!/bin/sh\necho fetching 14 lists\nsleep 75\necho done\n", executable=True
    )
    gw3.write("/etc/systemd/system/blocklist-sync.service", UNIT)
    gw3.run("systemctl enable blocklist-sync")
    cluster.configure(services.address("gw-ip", 63), services.haproxy(cluster, "gw-lb"), "group gateway gw-ip gw-lb")
    cluster.watch("gw-lb", 63, 80)
    sleep(5)
    for node in reversed(cluster.nodes):
        node.power_off()
    sleep(10)
    for node in cluster.nodes:
        node.power_on()
    cluster.wait_until_up("gw-lb", 90)
    sleep(20)
    gw3.wait_until_joined(100)
    cluster.wait_until_idle(then_s=3)
    cluster.collect("tar", gw1, also=["/etc/systemd/system/blocklist-sync.service"])
