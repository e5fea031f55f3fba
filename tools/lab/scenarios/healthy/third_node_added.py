"""Healthy: a third node is added to Corosync and the fence device of a running cluster, joins, and takes a new service."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("campus", ["svc1", "svc2"], suite="bullseye", hosts=["svc3"], timezone="Europe/Warsaw")
TRUTH = Truth(
    question="We have added svc3 to the cluster. Did anything go wrong?",
    kind="healthy",
    cause="No. svc3 was added, joined and took the new service; the web site ran throughout.",
    false_texts=["was fenced", "lost quorum", "crashed"],
)
ENTRY = r"nodelist {\n    node {\n        name: svc3\n        nodeid: 3\n        ring0_addr: 10.20.0.13\n    }"
CONF = "/etc/corosync/corosync.conf"


def run(cluster: Cluster) -> None:
    svc1, svc2 = cluster.nodes
    (svc3,) = cluster.hosts
    cluster.configure(
        services.address("www-ip", 50),
        services.nginx("www-nginx"),
        "group www www-ip www-nginx",
        "location www-home www 50: svc1",
    )
    cluster.watch("www-nginx", 50, 80)
    svc1.sudo("pcs stonith update fence-pdu pcmk_host_list='svc1 svc2 svc3'")
    cluster.wait_until_idle(then_s=5)
    svc1.sudo(f"sed -i -e '/two_node/d' -e 's/^nodelist {{/{ENTRY}/' {CONF}")
    svc1.sudo(f"scp -p {CONF} svc2:/etc/corosync/")
    svc1.sudo(f"scp -p {CONF} /etc/corosync/authkey svc3:/etc/corosync/")
    svc1.sudo("corosync-cfgtool -R")
    svc3.sudo("systemctl enable --now corosync pacemaker")
    svc3.wait_until_joined()
    cluster.nodes = [svc1, svc2, svc3]
    cluster.wait_until_idle(then_s=10)
    svc1.sudo("pcs resource create pagecache systemd:memcached op monitor interval=30s --disabled")
    svc1.sudo("pcs constraint location pagecache prefers svc3=50")
    svc1.sudo("pcs resource enable pagecache --wait=60")
    svc2.sudo("pcs quorum status")
    sleep(20)
    cluster.collect("tar", svc1)
