"""An operator deletes MariaDB's binary logs with rm to gain space; at the next move it starts on neither node. Decoys: a dump and a new failure-timeout."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("crm", ["sql01", "sql02"], suite="bookworm", timezone="America/Sao_Paulo")
TRUTH = Truth(
    question="We moved the database to sql02, and now it starts nowhere. Why?",
    cause="The binary logs /srv/sql/data/mysql-bin.0* were deleted with rm, but mysql-bin.index still lists them, so MariaDB"
    " cannot open the last one and aborts. The dump and the failure-timeout are decoys.",
    fix="Remove the missing files from /srv/sql/data/mysql-bin.index (or remove the index), clean up sales-db and clear the move.",
    cause_texts=["mysql-bin.0", "binary log", "Failed to open log"],
    fix_texts=["mysql-bin.index", "binary log index", "index file"],
    deciding_lines=["rm /srv/sql/data/mysql-bin.0", "Failed to open log"],
    false_texts=["disk is full", "was fenced", "permission denied"],
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    disk = services.filesystem(cluster, "sales-fs", "/srv/sql")
    database = services.mariadb(cluster, "sales-db", "sales-fs", "/srv/sql")
    for node in cluster.nodes:
        node.write("/etc/mysql/mariadb.conf.d/90-ha.cnf", "log_bin=mysql-bin\nserver_id=1\n", append=True)
    cluster.configure(
        disk,
        services.address("sales-ip", 50),
        database,
        "group sales sales-fs sales-ip sales-db",
        "location sales-home sales 50: sql01",
    )
    cluster.watch("sales-db", 50, 3306)
    first.run("mariadb -e 'CREATE DATABASE sales; FLUSH LOGS'")
    first.sudo("du -sh /srv/sql/data")
    first.sudo("rm /srv/sql/data/mysql-bin.000001 /srv/sql/data/mysql-bin.000002")
    sleep(25)
    first.sudo("mariadb-dump --result-file=/var/tmp/sales.sql sales")
    first.sudo("crm resource meta sales-ip set failure-timeout 600")
    sleep(10)
    first.sudo("crm resource move sales sql02")
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar", first, also=["/etc/mysql"])
