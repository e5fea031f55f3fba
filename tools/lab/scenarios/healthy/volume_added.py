"""Healthy: a volume for exports is added to the database's group, priorities and a priority fencing delay are set, and the group is relocated to its new home."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("stock", ["wms1", "wms2"], timezone="Asia/Tokyo")
TRUTH = Truth(
    question="Please check the cluster after our change. Is anything wrong?",
    cause="No. A file system was added, priorities were set, and the group was moved to wms2 on request.",
    kind="healthy",
    false_texts=["was fenced", "failed to start", "crashed"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "stock-fs", "/srv/stock"),
        services.address("stock-ip", 50),
        services.postgres(cluster, "stock-db", "stock-fs", "/srv/stock"),
        "group stock stock-fs stock-ip stock-db",
        "location stock-home stock 50: wms1",
    )
    cluster.watch("stock-db", 50, 5432)
    for node in cluster.nodes:
        node.sudo("mkdir -p /srv/exports /mnt/san/exports")
    first.sudo(
        "pcs resource create stock-exports ocf:heartbeat:Filesystem device=/mnt/san/exports directory=/srv/exports"
        " fstype=none options=bind --group stock"
    )
    cluster.wait_until_idle(then_s=10)
    first.sudo("pcs resource meta stock-db priority=10")
    first.sudo("pcs property set priority-fencing-delay=15s")
    sleep(10)
    second.sudo("pcs constraint delete stock-home")
    second.sudo("pcs constraint location stock prefers wms2=50")
    second.sudo("pcs resource relocate run stock")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("pcs", second)
