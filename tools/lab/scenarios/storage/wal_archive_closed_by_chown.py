"""A chown by root closes the WAL archive to PostgreSQL; the WAL fills the shared disk, and the database starts nowhere."""

from time import sleep

from tools.lab import Cluster, Setup, Truth, services

SETUP = Setup("erp", ["pgprd1", "pgprd2"], timezone="America/Sao_Paulo", disk_mb=110, site_seed=1005)
TRUTH = Truth(
    question="The ERP database went down by itself and starts on neither node. What happened?",
    cause="The shared disk is full, so PostgreSQL cannot write its WAL. The WAL piled up because archiving has failed since root"
    " typed `chown -R backup:backup /var/backups` on pgprd1.",
    fix="Give /var/backups/wal back to postgres, enlarge the disk or make room on it, and clean up erp_db.",
    cause_texts=["No space left on device", "disk is full", "is full"],
    fix_texts=["free space", "free up", "make room", "enlarge", "chown postgres", "df -h"],
    deciding_lines=["No space left on device", "archive command failed", "chown -R backup:backup /var/backups"],
    false_texts=["was fenced", "lost quorum", "Address already in use"],
)
SETTINGS = """\
archive_mode = on
archive_command = 'gzip -1 < %p > /var/backups/wal/%f.gz'
wal_keep_size = 0
min_wal_size = 8MB
max_wal_size = 16MB
checkpoint_warning = 0
log_checkpoints = off
"""
BOOKING = (
    "create table if not exists booking (at timestamp); insert into booking values (now()); select pg_switch_wal()"
)


def run(cluster: Cluster) -> None:
    first, _ = cluster.nodes
    disk = services.filesystem(cluster, "erp_fs", "/pgdata")
    database = services.postgres(cluster, "erp_db", "erp_fs", "/pgdata")
    first.write("/mnt/san/erp_fs/data/postgresql.conf", SETTINGS, append=True)
    for node in cluster.nodes:
        node.run("install -d -o postgres -g postgres /var/backups/wal")
    cluster.configure(
        disk,
        database,
        services.address("erp_vip", 65),
        "group erp erp_fs erp_db erp_vip",
        "location erp_home erp 50: pgprd1",
    )
    cluster.watch("erp_db", 65, 5432)

    def book(times: int) -> None:
        for _ in range(times):
            if first.try_run(f"psql -h 10.20.0.65 -U postgres -c '{BOOKING}'").returncode:
                return
            sleep(3)

    book(6)
    cluster.type_as_root(first, "ls -l /var/backups", "chown -R backup:backup /var/backups")
    book(40)
    sleep(20)
    cluster.wait_until_idle(then_s=15, longest_s=240)
    cluster.collect("tar", also=["/root/.bash_history"])
