"""After a crash and a failover the old primary boots with the agent's PGSQL.lock; PostgreSQL does not start there, and no standby is left."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("ledger", ["pgsyd1", "pgsyd2"], timezone="Australia/Sydney")
TRUTH = Truth(
    question="pgsyd1 crashed and is back in the cluster, but PostgreSQL does not start on it. Why?",
    cause="pgsyd1 was the primary when it crashed, so the agent's /var/lib/postgresql/tmp/PGSQL.lock stayed. The agent"
    " refuses to start an old primary, whose data may be ahead of the new one's.",
    fix="Copy the data anew from pgsyd2 (pg_basebackup or pg_rewind), remove PGSQL.lock on pgsyd1, and clean up.",
    cause_texts=["PGSQL.lock", "data may be inconsistent", "lock file"],
    fix_texts=["pg_basebackup", "pg_rewind", "PGSQL.lock"],
    deciding_lines=["My data may be inconsistent"],
    false_texts=["fencing failed", "pg_hba.conf", "timeout is too short"],
)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    cluster.configure(services.postgres_replicated(cluster, "ledger-db", "ledger-ip", 60))
    cluster.watch("ledger-db", 60, 5432)
    cluster.wait_until_idle(then_s=35)
    if "10.20.0.60" not in first.run("ip address"):
        first, second = second, first
    first.boot_s = 30
    first.cut_power()
    cluster.wait_until_down("ledger-db")
    cluster.wait_until_up("ledger-db")
    sleep(30)
    first.wait_until_joined()
    cluster.wait_until_idle(then_s=15)
    cluster.collect("crmsh", second)
