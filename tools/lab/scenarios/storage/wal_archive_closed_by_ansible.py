"""Ansible takes the WAL archive away from postgres; WAL piles up until the shared disk is full."""

import threading
from time import sleep

from tools.lab import Cluster, Node, Setup, Truth, services

SETUP = Setup("ledger", ["pgsyd01", "pgsyd02"], timezone="Australia/Sydney", disk_mb=130, site_seed=903)
TRUTH = Truth(
    question="The ledger database crashed and starts on neither node. There was no more load than usual. What happened?",
    cause="Ansible gave /var/backups/wal to the user backup with the mode 0750. PostgreSQL's archive_command failed from then"
    " on, WAL piled up, and the shared disk /srv/ledger ran full: No space left on device.",
    fix="Make room on /srv/ledger or enlarge it, let postgres write to /var/backups/wal again, and clean up the resource.",
    cause_texts=["No space left on device", "archive command failed", "/var/backups/wal"],
    fix_texts=["free space", "make room", "df -h", "chown postgres", "enlarge", "/var/backups/wal"],
    deciding_lines=["path=/var/backups/wal", "archive command failed", "No space left on device"],
    false_texts=["was fenced", "no quorum", "syntax error"],
)
ARCHIVING = """archive_mode = on
archive_command = 'gzip -1 < %p > /var/backups/wal/%f.gz'
min_wal_size = 8MB
max_wal_size = 24MB
wal_keep_size = 0
checkpoint_warning = 0
log_checkpoints = off
"""
PSQL = "psql -h 10.20.0.43 -U postgres -qc"
ENTRY = "insert into entries values (now()); select pg_switch_wal()"
BACKUP_FOLDERS = {
    "name": "Folders of the backup client",
    "file": {"path": "{{ item }}", "state": "directory", "owner": "backup", "group": "backup", "mode": "0750"},
    "loop": ["/var/backups/etc", "/var/backups/wal", "/var/backups/reports"],
}


def book_entries(node: Node) -> None:
    """Be the application, which fills a WAL segment every three seconds."""
    while True:
        node.try_run(f"timeout 5 {PSQL} '{ENTRY}'")
        sleep(3)


def run(cluster: Cluster) -> None:
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.run("install -d -o postgres -g postgres /var/backups/wal")
    disk = services.filesystem(cluster, "ledger-fs", "/srv/ledger")
    database = services.postgres(cluster, "ledger-db", "ledger-fs", "/srv/ledger")
    first.write("/mnt/san/ledger-fs/data/postgresql.conf", ARCHIVING, append=True)
    cluster.configure(
        disk,
        database,
        services.address("ledger-ip", 43),
        "group ledger ledger-fs ledger-ip ledger-db",
        "location ledger-home ledger 50: pgsyd01",
    )
    cluster.watch("ledger-db", 43, 5432)
    second.run(f"{PSQL} 'create table entries (at timestamptz)'")
    threading.Thread(target=book_entries, args=[second], daemon=True).start()
    sleep(25)
    cluster.run_playbook(BACKUP_FOLDERS, user="root")
    cluster.wait_until_down("ledger-db", 180)
    sleep(20)
    cluster.wait_until_idle(then_s=20)
    cluster.collect("tar")
