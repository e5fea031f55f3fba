"""A new worker pool takes all of PostgreSQL's max_connections; the monitor is refused and the cluster restarts the database. Decoys: a changed stickiness and a log rotation."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("billing", ["bill-db1", "bill-db2"], timezone="America/Sao_Paulo")
TRUTH = Truth(
    question="The billing database was restarted by the cluster more than once. Why?",
    cause="invoice-workers.service opens 20 sessions as the superuser, and max_connections is 20. The monitor's own"
    " connection is refused (too many clients already), so the cluster restarts a healthy database. The new stickiness"
    " and the log rotation are decoys.",
    fix="Raise max_connections, or give invoice-workers fewer sessions and a role that is no superuser; clean up.",
    cause_texts=["too many clients", "max_connections", "connection slots", "connection limit"],
    fix_texts=["max_connections", "stop invoice-workers", "fewer connections", "connection pool"],
    deciding_lines=["too many clients already"],
    false_texts=["PostgreSQL crashed", "was killed", "because of logrotate", "was fenced"],
)
WORKERS = """#!/bin/sh
for worker in $(seq 20); do
    while :; do
        psql -q -h 10.20.0.53 -U postgres -c 'select pg_sleep(3600)' >/dev/null 2>&1
        sleep 30
    done &
done
wait
"""
UNIT = "[Unit]\nDescription=Invoice workers\n[Service]\nExecStart=/usr/local/bin/invoice-workers\n"


def run(cluster: Cluster) -> None:
    db1, db2 = cluster.nodes
    disk = services.filesystem(cluster, "bill-fs", "/srv/billing")
    database = services.postgres(cluster, "bill-pg", "bill-fs", "/srv/billing")
    db1.write("/mnt/san/bill-fs/data/postgresql.conf", "max_connections = 20\n", append=True)
    db2.write("/usr/local/bin/invoice-workers", WORKERS, executable=True)
    db2.write("/etc/systemd/system/invoice-workers.service", UNIT)
    cluster.configure(
        disk,
        services.address("bill-ip", 53),
        database,
        "group billing bill-fs bill-ip bill-pg",
        "location billing-home billing 50: bill-db1",
    )
    cluster.watch("bill-pg", 53, 5432)
    sleep(15)
    db1.sudo("pcs resource defaults update resource-stickiness=200")
    db1.sudo("logrotate -f /etc/logrotate.d/apt")
    sleep(8)
    db2.sudo("systemctl start invoice-workers")
    sleep(85)
    cluster.collect("tar", db1, also=["/etc/systemd/system/invoice-workers.service", "/usr/local/bin"])
