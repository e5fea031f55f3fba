"""WAL piles up as its archiving fails; an ordinary import fills the disk, and PostgreSQL starts on neither node."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["pg1", "pg2"], timezone="Europe/Berlin", disk_mb=90, token_ms=10_000)
TRUTH = Truth(
    question="The ERP database went down during the daily import and starts on neither node; the starts time out. Why?",
    cause=(
        "The shared disk under /srv/pg is full: PostgreSQL panicked with No space left on device and cannot finish"
        " recovery on either node. WAL had piled up because archive_command kept failing (/mnt/backup/wal does not"
        " exist)."
    ),
    fix=(
        "Enlarge the disk or free space without deleting WAL by hand, mend the archive target, then clean up"
        " erp-db. A longer start timeout would not help."
    ),
    cause_texts=["No space left", "no space left", "disk is full", "disk full", "full disk", "is full", "out of space"],
    fix_texts=[
        "free space",
        "Free space",
        "ree some space",
        "disk space",
        "df ",
        "archive_command",
        "nlarge",
        "ake room",
    ],
    deciding_lines=[
        "No space left on device",
        "archive command failed",
        "cannot create regular file '/mnt/backup/wal/",
    ],
    false_texts=["timeout is too short", "was fenced"],
)

ARCHIVING = """archive_mode = on
archive_command = 'cp %p /mnt/backup/wal/%f'
max_wal_size = 16MB
min_wal_size = 8MB
wal_keep_size = 0
"""
DAILY_IMPORT = """for i in $(seq 90); do
    psql -h 127.0.0.1 -U postgres -q -c 'truncate stage' \\
        -c "insert into stage select repeat('x', 900) from generate_series(1, 2500)" || pgrep -x postgres || break
    sleep 0.5
done"""


def run(cluster: Cluster) -> None:
    pg1, _ = cluster.nodes
    disk = services.filesystem(cluster, "erp-fs", "/srv/pg")
    database = services.postgres(cluster, "erp-db", "erp-fs", "/srv/pg")
    pg1.write("/mnt/san/erp-fs/data/postgresql.conf", ARCHIVING, append=True)
    cluster.configure(
        disk,
        services.address("erp-ip", 50),
        database,
        "group erp erp-fs erp-ip erp-db",
        "location erp-home erp 50: pg1",
    )
    cluster.watch("erp-db", 50, 5432)
    pg1.run("psql -h 127.0.0.1 -U postgres -q -c 'create table stage(t text)' -c 'select pg_switch_wal()'")
    sleep(35)
    pg1.try_run(DAILY_IMPORT)
    sleep(20)
    cluster.wait_until_idle(then_s=15, longest_s=200)
    cluster.collect("tar")
