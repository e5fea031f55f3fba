"""Gather the changes that all tools logged, each once."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from math import inf

from pcmklog.database.once import once_per_bundle
from pcmklog.ingest.files.markers import Marker
from pcmklog.state.host.changes import ansible, chef, cloud_init, history, puppet, salt
from pcmklog.state.host.changes.audit import read_audit
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.logins import read_logins
from pcmklog.state.host.changes.records import find_records
from pcmklog.store import Store

SAME_CHANGE_S = 2.0  # within which another file tells of the same one
READERS = (
    (ansible.WORDS, ansible.read_ansible),
    (puppet.WORDS, puppet.read_puppet),
    (salt.WORDS, salt.read_salt),
    (chef.WORDS, chef.read_chef),
    (cloud_init.WORDS, cloud_init.read_cloud_init),
    (history.WORDS, history.read_logged_history),
)
"""The words of the records that each needs, of the chunks with `Marker.CHANGE`."""


@once_per_bundle
def read_host_changes(store: Store) -> list[HostChange]:
    """Return the changes of all nodes in order of time; first those without a time, in the order of their files."""
    hits = [*find_records(store, Marker.CHANGE, [word for words, _ in READERS for word in words])]
    changes = [change for _, read in READERS for change in read(hits)]
    changes += (*history.read_history_files(store), *read_audit(store), *read_logins(store))
    changes.sort(key=lambda change: (-inf if change.ts is None else change.ts, change.proof))
    return [*_drop_copies(changes)]


def _drop_copies(changes: Iterable[HostChange]) -> Iterator[HostChange]:
    """Keep the first of the same change in several files; one that a file repeats was made again."""
    seen: dict[tuple[object, ...], tuple[float, int]] = {}
    for change in changes:
        key = change.node, change.tool, change.action, change.targets, change.command, change.detail, change.origin
        ts, source = seen.get(key, (-inf, 0))
        if change.ts is None or source == change.proof.source or change.ts - ts > SAME_CHANGE_S:
            seen[key] = change.ts or -inf, change.proof.source
            yield change
