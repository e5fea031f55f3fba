"""Squid takes 30 s to stop and has the default timeout of 20 s; a planned reboot ends in a fencing."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("egress", ["prx-east", "prx-west"], timezone="America/New_York", site_seed=904)
TRUTH = Truth(
    question="We rebooted prx-east in the normal way, and the other node switched it off in mid-shutdown. Why?",
    cause="egress-squid has no stop timeout of its own, so the default of 20 s holds, and Squid waits its shutdown_lifetime"
    " of 30 s at each stop. The stop timed out during the shutdown, and a failed stop is fenced.",
    fix="Give egress-squid a stop timeout well above 30 s, or lower shutdown_lifetime in squid.conf.",
    cause_texts=[
        "Waiting 30 seconds for active connections",
        "shutdown_lifetime",
        "stop timeout",
        "stop timed out",
        "stop of egress-squid timed out",
    ],
    fix_texts=["stop timeout", "op stop", "shutdown_lifetime", "timeout of the stop"],
    deciding_lines=["Waiting 30 seconds for active connections to finish", "Result of stop operation for egress-squid"],
    false_texts=["fencing failed", "lost its power", "network failure"],
)


def run(cluster: Cluster) -> None:
    east, west = cluster.nodes
    cluster.configure(
        services.address("egress-ip", 44),
        "primitive egress-squid systemd:squid op monitor interval=15s timeout=60s op start timeout=100s",
        "group egress egress-ip egress-squid",
        "location egress-home egress 50: prx-east",
    )
    cluster.watch("egress-squid", 44, 3128)
    sleep(45)
    east.reboot()
    cluster.wait_until_idle(then_s=20)
    cluster.collect("crmsh", west)
