"""MariaDB is colocated with its file system but not ordered after it; at the first cold start of the cluster it starts before the mount, on both nodes."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["erpdb01", "erpdb02"], timezone="America/Chicago")
TRUTH = Truth(
    question="We stopped and started the whole cluster, and the database has not come back. Why?",
    cause="erp-db was added with a colocation with the group erp-base, but with no order. At the cold start it is"
    " started before erp-fs has mounted /srv/erp, finds no data directory, and fails on each node.",
    fix="Order erp-db after erp-base (or put it at the end of the group), and clean up erp-db.",
    cause_texts=["no order", "not ordered", "before erp-fs", "order constraint", "before /srv/erp"],
    fix_texts=["erp-base then", "erp-fs then", "erp-base erp-db", "erp-fs erp-db", "group add erp-base"],
    deciding_lines=["Datadir /srv/erp/data", "db-with-base"],
    false_texts=["was fenced", "package is missing", "disk is full"],
)


def run(cluster: Cluster) -> None:
    db1, db2 = cluster.nodes
    cluster.configure(
        services.address("erp-ip", 40),
        services.address("erp-backup-ip", 41),
        services.filesystem(cluster, "erp-fs", "/srv/erp"),
        "group erp-base erp-ip erp-backup-ip erp-fs",
    )
    cluster.configure(
        services.mariadb(cluster, "erp-db", "erp-fs", "/srv/erp"),
        "colocation db-with-base inf: erp-db erp-base",
    )
    cluster.watch("erp-db", 40, 3306)
    sleep(25)
    db1.sudo("crm cluster stop --all")
    sleep(15)
    db1.sudo("crm cluster start --all")
    db2.wait_until_joined()
    cluster.wait_until_idle(then_s=25)
    cluster.collect("crmsh", db1)
