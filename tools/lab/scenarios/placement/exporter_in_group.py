"""A metrics forwarder stands before the database in its group; each time that it exits, the database is restarted with it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["osa-db1", "osa-db2"], timezone="Asia/Tokyo")
TRUTH = Truth(
    question="MariaDB was restarted twice, although nothing seems wrong with it. Why?",
    cause="The forwarder `metrics` stands before orders-db in the group orders. It exits whenever its server resets the"
    " connection, and its recovery restarts all later members of the group.",
    fix="Take metrics out of the group, or put it at the end.",
    cause_texts=["before orders-db", "after metrics", "behind metrics", "depends on metrics", "later members"],
    fix_texts=["--after orders-db", "group remove orders metrics", "end of the group", "out of the group"],
    deciding_lines=["connection reset by collector", "due to required metrics start"],
    false_texts=["orders-db failed", "MariaDB crashed", "was fenced"],
)
FORWARDER = """#!/bin/sh
echo "forwarding to collector.example.net:2003"
until rm /run/metrics.reset 2>/dev/null; do sleep 2; done
echo "fatal: connection reset by collector.example.net:2003" >&2
exit 1
"""
UNIT = "[Unit]\nDescription=Metrics forwarder\n[Service]\nExecStart=/usr/local/bin/metrics-forwarder\n"


def run(cluster: Cluster) -> None:
    db1, _ = cluster.nodes
    for node in cluster.nodes:
        node.write("/usr/local/bin/metrics-forwarder", FORWARDER, executable=True)
        node.write("/etc/systemd/system/metrics.service", UNIT)
        node.run("systemctl daemon-reload")
    cluster.configure(
        services.filesystem(cluster, "orders-fs", "/srv/orders"),
        services.address("orders-ip", 50),
        services.unit("metrics", "metrics"),
        services.mariadb(cluster, "orders-db", "orders-fs", "/srv/orders"),
        "group orders orders-fs orders-ip metrics orders-db",
        "location orders-home orders 50: osa-db1",
    )
    cluster.watch("orders-db", 50, 3306)
    for _ in range(2):
        sleep(20)
        db1.run("touch /run/metrics.reset")
        cluster.wait_until_down("orders-db", 40)
        cluster.wait_until_up("orders-db")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", db1)
