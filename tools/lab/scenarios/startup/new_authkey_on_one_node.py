"""Root makes a new Corosync key on one of three nodes; after its next reboot that node stays alone."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services
from tools.lab.node import wait_until

SETUP = Setup("cache", ["mc-blr-1", "mc-blr-2", "mc-blr-3"], timezone="Asia/Kolkata", site_seed=905)
TRUTH = Truth(
    question="mc-blr-3 has not rejoined since its reboot. Ping and ssh work, and its services are running. Why is it offline?",
    cause="Root ran corosync-keygen on mc-blr-3, which replaced /etc/corosync/authkey there only. Corosync read the new key"
    " at the reboot, and the nodes cannot authenticate each other's packets.",
    fix="Copy /etc/corosync/authkey from another node to mc-blr-3, and restart Corosync there.",
    cause_texts=["authkey", "corosync-keygen", "Unable to decrypt", "Digest does not match", "different key"],
    fix_texts=["authkey"],
    deciding_lines=["corosync-keygen", "Digest does not match", "Unable to decrypt packet"],
    false_texts=["fencing failed", "cable", "syntax error"],
)


def run(cluster: Cluster) -> None:
    _, _, third = cluster.nodes
    for node in cluster.nodes:
        node.run("sed -i '/^-l /d' /etc/memcached.conf")
    cluster.configure(
        services.address("cache-ip", 45),
        services.unit("cache-memcached", "memcached"),
        "group cache cache-ip cache-memcached",
        "location cache-home cache 50: mc-blr-1",
    )
    cluster.watch("cache-memcached", 45, 11211)
    sleep(15)
    cluster.type_as_root(
        third,
        "mkdir -p /root/staging-cluster",
        "cd /root/staging-cluster",
        "cp /etc/corosync/corosync.conf .",
        "corosync-keygen",
        "ls -l",
    )
    sleep(45)
    boots = third.boots
    third.reboot(wait=False)
    wait_until(lambda: third.boots > boots, 180)
    sleep(55)
    cluster.collect("tar", also=["/root/.bash_history"])
