"""ethmonitor watches an interface that is down on both nodes, so a rule keeps the service stopped."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("backoffice", ["back1", "back2"])
TRUTH = Truth(
    question="The web server stopped, although no operation failed. Why?",
    cause="eth1 lost its link on both nodes. ethmonitor set ethmonitor-eth1 to 0, and a rule bans the group from such nodes.",
    fix="Restore the link of eth1.",
    cause_texts=["eth1"],
    fix_texts=["eth1"],
    deciding_lines=["ethmonitor-eth1"],
    false_texts=["was fenced", "failed to start", "recorded no failure"],
)


def run(cluster: Cluster) -> None:
    cluster.configure(
        "primitive uplink ocf:heartbeat:ethmonitor params interface=eth1 link_status_only=true repeat_count=2"
        f" repeat_interval=2 {services.OPERATIONS}",
        "clone uplink-clone uplink",
        services.address("back-ip", 50),
        services.nginx("back-web"),
        "group back back-ip back-web",
        "location back-connected back rule -inf: ethmonitor-eth1 ne 1",
    )
    cluster.watch("back-web", 50, 80)
    sleep(15)
    for node in cluster.nodes:
        node.unplug(1)
    cluster.wait_until_down("back-web")
    cluster.wait_until_idle(then_s=45)
    cluster.collect("tar")
