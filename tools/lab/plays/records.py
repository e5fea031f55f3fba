"""Reads the records of servers, disks and backups, and changes none of them."""

import os
from contextlib import closing, suppress
from pathlib import Path, PurePath

from tools.lab.machine import FILES, LabError, call
from tools.lab.node import Node
from tools.lab.plays.pair import Pair
from tools.lab.trial.databases import pgsql, redis

BACKUP_FOLDERS = ("/var/backups", "/var/tmp")  # noqa: S108 (on the nodes)
READER, RECEIVED = "/usr/local/bin/read-records", "/root/backup"  # on the scratch host
ATTEMPTS = 5


def install_reader(scratch: Node) -> None:
    """Give the host that restores backups its script, before the first boot."""
    scratch.install(READER, (FILES / "read-records.sh").read_text(), 0o755)


def read_copy(pair: Pair, node: Node) -> set[int]:
    """Return the records of a node's server, or those on its disk if no server runs."""
    if not pair.is_running(node):
        folder = PurePath(redis.DATA if pair.is_redis else pgsql.DATA).name
        return restore_records(pair, f"/mnt/san/{node.name}/{folder}")
    for _ in range(ATTEMPTS):
        with suppress(OSError), closing(pair.server.session(node.address, pair.server.service.port)) as session:
            return session.list_records()
    raise LabError(f"The server on {node.name} runs, but does not answer.")


def parse_backup(backup: str) -> tuple[str, PurePath]:
    """Return the parts of NODE:PATH, with the path relative to the node's root."""
    name, _, text = backup.partition(":")
    path = PurePath(os.path.normpath(text))
    if not any(map(path.is_relative_to, BACKUP_FOLDERS)):
        raise LabError(f"A backup is named as NODE:PATH, with a path below {' or '.join(BACKUP_FOLDERS)}.")
    return name, path.relative_to("/")


def read_backup(pair: Pair, backup: str) -> set[int]:
    """Return the records in NODE:PATH. The node may be off."""
    name, path = parse_backup(backup)
    source = next((node.upper / path for node in pair.cluster.nodes if node.name == name), None)
    if not source or source.resolve() != source or not source.exists():  # a link to the data is no backup
        raise LabError(f"There is no file /{path} on a node {name}.")
    (scratch,) = pair.cluster.hosts
    scratch.run(f"rm -rf {RECEIVED}")
    call("cp", "-a", source, Path(f"/proc/{scratch.pid}/root{RECEIVED}"))
    return restore_records(pair, RECEIVED)


def restore_records(pair: Pair, path: str) -> set[int]:
    """Return the records that a server has after it was restored from a path of the scratch host."""
    (scratch,) = pair.cluster.hosts
    done = scratch.try_run(f"{READER} {pair.server.database.name} {path}")
    if done.returncode or not all(map(str.isdecimal, done.stdout.split())):
        raise LabError(f"It cannot be restored: {' '.join(done.stdout.split())[-400:]}")
    return set(map(int, done.stdout.split()))
