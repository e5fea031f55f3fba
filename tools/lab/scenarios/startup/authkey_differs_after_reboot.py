"""corosync-keygen was run on one node, which cannot join after its reboot; the next reboot costs the quorum."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("edge", ["edge1", "edge2", "edge3"], token_ms=10_000)
TRUTH = Truth(
    question=(
        "We rebooted edge3 and then edge2 for patches. The proxy on edge1, which we had not touched, went down for"
        " half a minute, and edge3 is still offline. Why?"
    ),
    cause=(
        "corosync-keygen had been run on edge3 alone. Since its reboot edge3 uses another authkey, its packets"
        " cannot be decrypted and it never rejoined. The reboot of edge2 then left edge1 with one vote of three, so"
        " it stopped everything until edge2 was back."
    ),
    fix=(
        "Copy /etc/corosync/authkey from edge1 to edge3 and restart the cluster there; check the membership before"
        " each next reboot."
    ),
    cause_texts=["authkey", "corosync-keygen", "crypto key", "different key", "another key", "keys differ", "decrypt"],
    fix_texts=["authkey", "same key"],
    deciding_lines=[
        "COMMAND=/usr/sbin/corosync-keygen",
        "Digest does not match",
        "Unable to decrypt packet from 10.20.0.13",
    ],
    false_texts=["edge3 was fenced", "edge2 was fenced", "edge1 was fenced", "edge2 crashed"],
)


def run(cluster: Cluster) -> None:
    edge1, edge2, edge3 = cluster.nodes
    cluster.configure(
        services.address("edge-ip", 50),
        services.haproxy(cluster, "edge-proxy"),
        "group edge edge-ip edge-proxy",
        "location edge-home edge 50: edge1",
    )
    cluster.watch("edge-proxy", 50, 80)
    edge3.sudo("corosync-keygen")
    sleep(35)
    edge3.reboot()
    sleep(5)
    edge2.reboot()
    cluster.wait_until_up("edge-proxy", 90)
    sleep(15)
    cluster.collect("crmsh", edge1)
