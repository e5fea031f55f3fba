"""Gather the changes that all tools logged, each once."""

from collections.abc import Iterable, Iterator
from hashlib import sha256
from math import inf

from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.database.once import once, once_per_bundle
from pcmklog.ingest.files.markers import Marker
from pcmklog.state.host.changes import ansible, chef, cloud_init, history, puppet, salt
from pcmklog.state.host.changes.audit import read_audit
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.logins import read_logins, select_login_chunks
from pcmklog.state.host.changes.records import find_records
from pcmklog.store import Store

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
    """Return the changes of all nodes and times, as `sort_changes` orders them; sessions are not among them."""
    hits = [*find_records(store, Marker.CHANGE, [word for words, _ in READERS for word in words])]
    changes = [change for _, read in READERS for change in read(hits)]
    return [*_drop_copies(sort_changes((*changes, *history.read_history_files(store), *read_audit(store))))]


def read_sessions(store: Store, since: float, until: float) -> list[HostChange]:
    """Return the logins and shells in order of time: those of a time range, and others that were read with them."""
    selection, known = select_login_chunks(store, since, until), _get_sessions(store)
    if selection not in known:
        name = f"{__name__}.sessions.{sha256(repr((sorted(selection[0]), selection[1])).encode()).hexdigest()}"
        known[selection] = store.results.get(
            name, lambda: [*_drop_copies(sort_changes(read_logins(store, *selection)))]
        )
    return known[selection]


@once
def _get_sessions(_store: Store) -> dict[object, list[HostChange]]:
    return {}


def sort_changes(changes: Iterable[HostChange]) -> list[HostChange]:
    """Return changes in order of time; first those without a time, in the order of their files."""
    return sorted(changes, key=lambda change: (-inf if change.ts is None else change.ts, change.proof))


def _drop_copies(changes: Iterable[HostChange]) -> Iterator[HostChange]:
    """Keep the first of the same change in several files; one that a file repeats was made again."""
    seen: dict[tuple[object, ...], tuple[float, int]] = {}
    for change in changes:
        key = change.node, change.tool, change.action, change.targets, change.command, change.detail, change.origin
        ts, source = seen.get(key, (-inf, 0))
        if change.ts is None or source == change.proof.source or change.ts - ts > COPY_DELAY_S:
            seen[key] = change.ts or -inf, change.proof.source
            yield change
