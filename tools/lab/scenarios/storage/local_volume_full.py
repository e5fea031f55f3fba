"""An old export fills the passive node's local volume for binary logs; at the next standby MariaDB cannot start there."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crmdb", ["sql-a", "sql-b"], suite="bullseye", timezone="America/Denver")
TRUTH = Truth(
    question="We put sql-a in standby. Why did the database not come up on sql-b?",
    cause="The local volume /srv/binlog of sql-b is full with an export, so MariaDB cannot write its binary log there.",
    fix="Free space in /srv/binlog on sql-b (export.sql), and clean up crm-db.",
    cause_texts=["No space left on device", "/srv/binlog", "Disk is full"],
    fix_texts=["free space", "export.sql", "df -h /srv/binlog", "make room"],
    deciding_lines=["No space left on device"],
    false_texts=["timeout is too short", "no quorum", "Permission denied"],
)


def run(cluster: Cluster) -> None:
    a, b = cluster.nodes
    database = services.mariadb(cluster, "crm-db", "crm-fs", "/srv/crm")
    for node in cluster.nodes:
        node.write("/etc/mysql/mariadb.conf.d/91-binlog.cnf", "[mysqld]\nlog_bin=/srv/binlog/crm-bin\n")
        node.run("mkdir /srv/binlog; mount -t tmpfs -o size=4m binlog /srv/binlog; chown mysql: /srv/binlog")
    cluster.configure(
        services.filesystem(cluster, "crm-fs", "/srv/crm"),
        database.replace("start timeout=100s", "start timeout=60s").replace("stop timeout=100s", "stop timeout=40s"),
        services.address("crm-ip", 33),
        "group customers crm-fs crm-db crm-ip",
        "location customers-home customers 50: sql-a",
    )
    cluster.watch("crm-db", 33, 3306)
    b.run("head -c 5M /dev/zero > /var/tmp/export.sql")
    b.sudo("cp /var/tmp/export.sql /srv/binlog/export.sql")
    sleep(20)
    a.sudo("crm node standby sql-a")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("tar", a)
