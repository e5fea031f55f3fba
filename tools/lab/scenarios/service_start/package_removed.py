"""PostgreSQL's package is removed from the passive node as unused; at the next standby the database cannot start there. Decoys: a dump and a changed recheck interval."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("ledger", ["fin-db1", "fin-db2"], suite="bookworm", timezone="Europe/Zurich")
TRUTH = Truth(
    question="Why did the database not start on fin-db2 when we put fin-db1 in standby?",
    cause="The package postgresql-15 was removed from fin-db2, so /usr/lib/postgresql/15/bin/pg_ctl is missing there."
    " The dump and the changed recheck interval are decoys.",
    fix="Install postgresql-15 on fin-db2 again (`apt-get install postgresql-15`), then clean up ledger-db.",
    cause_texts=["remove postgresql-15", "bin/pg_ctl", "postgresql-15 was removed"],
    fix_texts=["install postgresql", "reinstall", "install the package", "bin/pg_ctl"],
    deciding_lines=["apt-get -y remove postgresql-15", "couldn't find command: /usr/lib/postgresql/15/bin/pg_ctl"],
    false_texts=["was fenced", "timed out", "disk is full"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "ledger-fs", "/srv/ledger"),
        services.address("ledger-ip", 50),
        services.postgres(cluster, "ledger-db", "ledger-fs", "/srv/ledger"),
        "group ledger ledger-fs ledger-ip ledger-db",
        "location ledger-home ledger 50: fin-db1",
    )
    cluster.watch("ledger-db", 50, 5432)
    second.sudo("apt-get -y remove postgresql-15")
    sleep(20)
    first.sudo("-u postgres pg_dumpall -f /var/tmp/ledger.sql")
    first.sudo("pcs property set cluster-recheck-interval=5min")
    sleep(15)
    first.sudo("pcs node standby fin-db1")
    sleep(35)
    cluster.collect("crm_report", first)
