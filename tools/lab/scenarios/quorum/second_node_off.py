"""One node does not start the cluster at boot; after its reboot, the shutdown of a second one costs the quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.node import wait_until

SETUP = Setup("edge", ["lb1", "lb2", "lb3"], token_ms=10_000)
TRUTH = Truth(
    question="We shut down lb2, which ran no service, and the proxy stopped on lb1. Why?",
    cause=(
        "lb3 was rebooted and booted, but Corosync and Pacemaker never started there (they are not enabled at boot;"
        " the bundle shows only that no start was tried). With lb2 shut down, lb1 had 1 of 3 votes, lost quorum and"
        " stopped everything."
    ),
    fix="Start the cluster on lb3 and enable it at boot, or switch lb2 on again.",
    cause_texts=[
        "not enabled",
        "never rejoined",
        "did not rejoin",
        "not started on lb3",
        "not started at boot on lb3",
        "not start on lb3",
        "lb3 booted",
        "lb3 had left",
        "lb3 was already",
        "lb2 and lb3",
        "lb3 and lb2",
    ],
    fix_texts=[
        "cluster start",
        "cluster enable",
        "systemctl enable",
        "systemctl start corosync",
        "systemctl start pacemaker",
        "start the cluster",
    ],
    deciding_lines=["systemctl poweroff", "systemctl reboot", "Quorum lost"],
    false_texts=["was fenced", "lb2 crashed", "lb3 crashed", "network partition", "edge-proxy failed"],
)


def run(cluster: Cluster) -> None:
    lb1, lb2, lb3 = cluster.nodes
    cluster.configure(
        services.address("edge-ip", 50),
        services.haproxy(cluster, "edge-proxy"),
        "group edge edge-ip edge-proxy",
        "location edge-home edge 50: lb1",
    )
    cluster.watch("edge-proxy", 50, 80)
    lb3.run("systemctl disable corosync pacemaker")
    lb3.boot_s = 5
    lb3.reboot(wait=False)
    wait_until(lambda: lb3.boots > 1, 60)
    sleep(30)
    lb2.power_off()
    cluster.wait_until_down("edge-proxy", 60)
    sleep(25)
    cluster.collect("tar", lb1)
