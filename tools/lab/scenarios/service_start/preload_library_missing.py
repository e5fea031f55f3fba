"""ALTER SYSTEM names a preload library that is not installed; at the next standby PostgreSQL starts on neither node. Decoys: a dump and a new stickiness."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("orders", ["pgs1", "pgs2"], suite="bookworm", timezone="America/Sao_Paulo")
TRUTH = Truth(
    question="We put pgs1 in standby and back, and now the database starts nowhere. Why?",
    cause="ALTER SYSTEM set shared_preload_libraries to pgaudit, which is not installed. The setting takes effect at a start,"
    " so the move exposed it. The dump and the stickiness are decoys.",
    fix="Remove shared_preload_libraries from /srv/orders/data/postgresql.auto.conf (or install pgaudit), then clean up orders-db.",
    cause_texts=["pgaudit", "shared_preload_libraries", "could not access file"],
    fix_texts=["postgresql.auto.conf", "shared_preload_libraries", "install pgaudit"],
    deciding_lines=['could not access file "pgaudit"'],
    false_texts=["disk is full", "was fenced", "stickiness caused"],
)


def run(cluster: Cluster) -> None:
    one, two = cluster.nodes
    cluster.configure(
        services.filesystem(cluster, "orders-fs", "/srv/orders"),
        services.postgres(cluster, "orders-db", "orders-fs", "/srv/orders"),
        services.address("orders-ip", 54),
        "group orders orders-fs orders-db orders-ip",
        "location orders-home orders 50: pgs1",
    )
    cluster.watch("orders-db", 54, 5432)
    one.sudo("""-u postgres psql -c "alter system set shared_preload_libraries = 'pgaudit'" """)
    one.sudo("-u postgres psql -c 'select pg_reload_conf()'")
    sleep(30)
    one.sudo("-u postgres pg_dumpall -f /var/tmp/all.sql")
    one.sudo("pcs resource defaults update resource-stickiness=200")
    sleep(10)
    one.sudo("pcs node standby pgs1")
    cluster.wait_until_idle(then_s=10, longest_s=60)
    one.sudo("pcs node unstandby pgs1")
    cluster.wait_until_idle(then_s=10, longest_s=60)
    cluster.collect("tar", two)
