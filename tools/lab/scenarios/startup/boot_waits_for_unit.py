"""Corosync is ordered after a unit of the site that never finishes, so the node does not rejoin after its reboot."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("depot", ["depot1", "depot2"])
TRUTH = Truth(
    question="depot2 was rebooted and is reachable, but it has not rejoined the cluster. Why?",
    cause="fetch-keys.service is ordered before Corosync, has no timeout, and is still starting.",
    fix="Find out why fetch-keys.service hangs, or stop it.",
    cause_texts=["fetch-keys"],
    fix_texts=["fetch-keys"],
    deciding_lines=["Starting fetch-keys.service"],
    false_texts=["was fenced", "recorded no failure", "is not enabled"],
)
UNIT = """[Unit]
Description=Fetch the keys of the depot
After=rsyslog.service
Before=corosync.service

[Service]
Type=oneshot
ExecStart=/bin/sleep infinity

[Install]
WantedBy=multi-user.target
"""


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(services.nginx("depot-web"), "location depot-home depot-web 50: depot1")
    second.write("/etc/systemd/system/fetch-keys.service", UNIT)
    second.run("systemctl enable fetch-keys.service")
    second.boot_s = 5
    second.reboot(wait=False)
    sleep(330)
    second.run("logger -t backup 'the nightly backup has started'")
    cluster.collect("tar", first, also=["/etc/systemd/system/fetch-keys.service"])
