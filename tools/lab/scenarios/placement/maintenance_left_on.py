"""Maintenance mode was not switched off after work; when MariaDB dies, nobody notices or restarts it."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill1", "bill2"], token_ms=10_000)
TRUTH = Truth(
    question="The billing database is dead, yet the status says Started and the cluster did nothing. Why?",
    cause=(
        "maintenance-mode=true was set from bill2 and never taken back, so the cluster neither monitors nor"
        " recovers anything and its status is stale. The only trace of the death of mariadbd (SIGKILL) is the closed"
        " runuser session of mysql; its cause is not in the bundle, but why nothing recovered it is."
    ),
    fix="Set maintenance-mode=false; it will then find bill-db dead and restart it.",
    cause_texts=["maintenance-mode", "maintenance mode", "Maintenance mode"],
    fix_texts=[
        "maintenance-mode=false",
        "maintenance-mode --delete",
        "maintenance-mode --update false",
        "maintenance off",
        "nd maintenance",
        "eave maintenance",
    ],
    deciding_lines=["crm configure property maintenance-mode=true", 'name="maintenance-mode" value="true"'],
    false_texts=["recorded no failure", "Nothing has to be done", "bill-db was restarted", "was fenced"],
)


def run(cluster: Cluster) -> None:
    bill1, bill2 = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "bill-fs", "/srv/db"),
        services.address("bill-ip", 50),
        services.mariadb(cluster, "bill-db", "bill-fs", "/srv/db"),
        "group billing bill-fs bill-ip bill-db",
        "location bill-home billing 50: bill1",
    )
    cluster.watch("bill-db", 50, 3306)
    sleep(10)
    bill2.sudo("crm configure property maintenance-mode=true")
    sleep(60)
    bill1.run("kill -KILL $(cat /run/mysqld/mysqld.pid)")  # as the OOM killer does
    sleep(55)
    cluster.collect("crm_report", bill2)
