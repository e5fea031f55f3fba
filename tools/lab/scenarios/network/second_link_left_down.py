"""The second Corosync link was taken down on one node and never brought up; a short recabling of the first link then isolates the node, and it is fenced. Decoys: a node attribute and a cron restart."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("proxy", ["px1", "px2", "px3"], suite="bullseye", links=2, timezone="Asia/Kolkata")
TRUTH = Truth(
    question="We replugged eth0 of px1, which should be harmless with two links. Why was px1 fenced?",
    cause="`ip link set eth1 down` on px1 had left Corosync's link 1 down since earlier work, so the recabling of eth0"
    " cut its last link, and the others fenced it. The node attribute and the restart of cron are decoys.",
    fix="Keep eth1 of px1 up (its reboot has done so), and check both links with corosync-cfgtool -s before such work.",
    cause_texts=["eth1 down", "link 1 was already down", "link 1 had been down", "link 1 was down", "last link"],
    fix_texts=["eth1 up", "corosync-cfgtool -s", "corosync-cfgtool -n", "link 1"],
    deciding_lines=["ip link set eth1 down", "link: 1 is down"],
    false_texts=["px1 crashed", "px1 lost power", "only one link is configured", "both links failed at once"],
)


def run(cluster: Cluster) -> None:
    px1, px2, _ = cluster.nodes
    cluster.configure(
        services.address("proxy-ip", 57),
        services.haproxy(cluster, "proxy-lb", 8080),
        "group outbound proxy-ip proxy-lb",
        "location outbound-home outbound 50: px1",
    )
    cluster.watch("proxy-lb", 57, 8080)
    sleep(10)
    px1.sudo("ip link set eth1 down")
    sleep(60)
    px2.sudo("pcs node attribute px1 rack=B4")
    px1.sudo("systemctl restart cron")
    sleep(10)
    px1.unplug(0)
    sleep(20)
    px1.plug(0)
    sleep(25)
    px1.wait_until_joined(60)
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", px2)
