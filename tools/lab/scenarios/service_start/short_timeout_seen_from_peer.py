"""PostgreSQL exceeds its start timeout of 10 seconds on one node, and the bundle has only the other node's logs."""

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("stock", ["db1", "db2"], suite="bookworm")
TRUTH = Truth(
    question="We moved the database to db2, and it did not start there. We have the logs of db1. Why did it fail?",
    cause="The start timeout of stock-db is 10 seconds, although the agent recommends 120 seconds. PostgreSQL needs"
    " 40 seconds on db2, but the logs do not show why.",
    fix="Raise the start timeout of stock-db to 120 seconds, and clean up the resource.",
    cause_texts=["10 s"],
    fix_texts=['timeout="120s"', "timeout=120"],
    deciding_lines=["stock-db_start_0"],
    false_texts=["was fenced", "PostgreSQL crashed"],
)
OPERATIONS = "op monitor interval=30s timeout=30s op start timeout=10s op stop timeout=120s"


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    disk = services.filesystem(cluster, "stock-fs", "/srv/stock")
    services.create_database(cluster, "/mnt/san/stock-fs/data")
    services.delay_postgres_start(cluster, "/mnt/san/stock-fs/data", second, 40)
    cluster.configure(
        disk,
        f"{services.define_pgsql(cluster, 'stock-db', '/srv/stock/data')} {OPERATIONS}",
        services.address("stock-ip", 50),
        "group stock stock-fs stock-db stock-ip",
        "location stock-home stock 50: db1",
    )
    cluster.watch("stock-db", 50, 5432)
    cluster.wait_until_idle(then_s=15)
    first.sudo("crm resource move stock db2")
    cluster.wait_until_idle(then_s=10)
    cluster.collect("sos")
    cluster.bundles.pop().unlink()  # The customer does not send the report of db2.
