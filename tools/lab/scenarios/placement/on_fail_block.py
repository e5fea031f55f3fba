"""A monitor was given on-fail=block for troubleshooting and kept it; when the daemon dies, the cluster neither restarts nor moves it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("shopdb", ["maria-1", "maria-2"], suite="bookworm", timezone="Asia/Kolkata")
TRUTH = Truth(
    question="MariaDB died on maria-1. Why did the cluster not bring it back?",
    cause="The monitor of shop-db has on-fail=block, so after the failure the cluster does nothing with the resource.",
    fix="Set on-fail=restart for the monitor (or remove on-fail), and clean up shop-db.",
    cause_texts=["on-fail=block", "on-fail is block", 'on-fail="block"'],
    fix_texts=["on-fail=restart", "remove on-fail", "on-fail"],
    deciding_lines=["on-fail=block", 'on-fail="block"'],
    false_texts=["was restarted", "stop failed", "maintenance mode is on"],
)


def run(cluster: Cluster) -> None:
    one, two = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "shop-fs", "/srv/shop"),
        services.address("shop-ip", 33),
        services.mariadb(cluster, "shop-db", "shop-fs", "/srv/shop"),
        "group shop shop-fs shop-ip shop-db",
        "location shop-home shop 50: maria-1",
    )
    cluster.watch("shop-db", 33, 3306)
    one.sudo("pcs resource update shop-db op monitor interval=10s timeout=60s on-fail=block")
    sleep(45)
    one.run("kill -KILL $(cat /run/mysqld/mysqld.pid)")
    sleep(50)
    cluster.collect("crm_report", two)
