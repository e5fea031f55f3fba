"""Tell the corosync.conf and cluster.conf in force from their backups.

The settings of a backup get a kind of their own in the table `setting`, so no reader of the two files sees them.
"""

import re
from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows
from pcmklog.model import Note
from pcmklog.parsers.config import is_backup_name
from pcmklog.store import Query, Row, Store

FOLDERS = {"corosync.conf": "/etc/corosync/", "cluster.conf": "/etc/cluster/"}
BACKUP = " backup"
"""Follows the kind of the file."""
DATED = compile_lazily(r"\.conf[._-]\d{4}")
BACKUP_FOLDER = compile_lazily(r"/(?:backups?|bak|old|orig)/", re.IGNORECASE)
FILES = Query(
    requires="setting:corosync.conf | setting:cluster.conf",
    sql=r"""
select distinct t.source, t.file as kind, s.path from setting t join source s on s.id = t.source
where t.file in ('corosync.conf', 'cluster.conf') and not regexp_matches(s.path, '(service|uidgid)\.d/') order by all
""",
)
OWNERS = "select id, node from source where id in (select unnest(?::integer[]))"
RENAME = "update setting set file = file || ? where file = ? and source in (select unnest(?::integer[]))"


def rank_path(path: str, kind: str) -> tuple[bool, ...]:
    """Return how likely a file is the one in force.

    >>> rank_path("a/corosync.conf", "corosync.conf") > rank_path("a/etc/corosync.conf.rpmsave", "corosync.conf")
    True
    """
    path = f"/{path.replace('!', '/')}"
    is_in_place = kind in FOLDERS and path.endswith(FOLDERS[kind] + kind)
    return path.endswith(f"/{kind}"), not BACKUP_FOLDER.search(path), is_in_place, "/etc/" in path


def set_named_backups_aside(store: Store) -> list[Row]:
    """Set the files aside that are backups by their names, and return the others.  A file sent alone is none."""
    files = store.rows(FILES)
    paths = {_split_path(source.path) for source in store.sources} if files else set()
    backups = [file for file in files if len(paths) > 1 and _is_named_backup(file, paths)]
    _set_aside(store, backups)
    others = sorted({*files} - {*backups})
    kinds = {file.kind for file in others}
    if lone := [file for file in backups if file.kind not in kinds]:
        store.add_notes(Note("", file.path, f"It is a backup, and was not taken for {file.kind}.") for file in lone)
    return others


def set_outranked_files_aside(store: Store, files: Sequence[Row]) -> None:
    """Set each file aside whose node has one with a more likely path."""
    owners = dict(store.rows(OWNERS, [file.source for file in files])) if len(files) > 1 else {}
    ranks = {file: rank_path(file.path, file.kind) for file in files if owners.get(file.source)}
    best = {(owners[file.source], file.kind): ranks[file] for file in sorted(ranks, key=ranks.__getitem__)}
    _set_aside(store, [file for file, rank in ranks.items() if rank < best[owners[file.source], file.kind]])


def _split_path(path: str) -> tuple[str, str]:
    folder, _, name = path.replace("!", "/").rpartition("/")
    return folder, name


def _is_named_backup(file: Row, paths: set[tuple[str, str]]) -> bool:
    folder, name = _split_path(file.path)
    if name == file.kind or file.kind.removesuffix(".conf") not in name or ".log" in name:
        return False
    return is_backup_name(name) or bool(DATED.search(name)) or (folder, file.kind) in paths


def _set_aside(store: Store, files: Sequence[Row]) -> None:
    for kind, backups in group_rows(files, "kind").items():
        store.execute(RENAME, BACKUP, kind, [file.source for file in backups])
