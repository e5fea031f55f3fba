"""The shared volume was remounted read-only on the passive node for a copy and left so; at the next standby MariaDB cannot start there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["sql-a", "sql-b"], suite="bookworm", timezone="America/New_York")
TRUTH = Truth(
    question="We put sql-a in standby, and the database did not come up on sql-b. Why?",
    cause="`mount -o remount,bind,ro /mnt/san` left the shared volume read-only on sql-b, so /srv/mysql is mounted"
    " read-only there and MariaDB cannot write its files.",
    fix="Remount /mnt/san (and /srv/mysql, if mounted) read-write on sql-b, and clean up the resource.",
    cause_texts=["read-only", "remount,bind,ro", "read only"],
    fix_texts=["remount,bind,rw", "remount,rw", "read-write", "writable"],
    deciding_lines=["remount,bind,ro"],
    false_texts=["disk is full", "is corrupt", "wrong owner", "was fenced"],
)


def run(cluster: Cluster) -> None:
    a, b = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "sales-fs", "/srv/mysql"),
        services.mariadb(cluster, "sales-db", "sales-fs", "/srv/mysql"),
        services.address("sales-ip", 58),
        "group sales sales-fs sales-db sales-ip",
        "location sales-home sales 50: sql-a",
    )
    cluster.watch("sales-db", 58, 3306)
    a.write("/mnt/san/exports/2023.csv", "id,total\n1,10\n")
    b.sudo("mount -o remount,bind,ro /mnt/san")
    b.sudo("rsync -a /mnt/san/exports /var/backups/")
    sleep(45)
    a.sudo("pcs node standby sql-a")
    cluster.wait_until_idle(then_s=25)
    cluster.collect("tar", a)
