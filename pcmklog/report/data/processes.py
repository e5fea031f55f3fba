"""The daemons of each node as a tree: who forked whom, and which incarnation followed which."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from math import inf
from operator import attrgetter

from pcmklog.database.rows import add_columns, coalesce
from pcmklog.model import Section
from pcmklog.store import Row, Store
from pcmklog.words import format_iso

MOST = 600  # lives; of more, those that did not end well


def list_processes(store: Store, ids: Collection[int] | None = None) -> list[Section]:
    """Return the report key `processes`: the runs of daemons, or those with these `ids`, with parent and number."""
    rows = [row for row in _lives(store) if ids is None or row.id in ids]
    if len(rows) > MOST:
        rows = sorted(rows, key=lambda row: row.how in ("running", "stopped"))[:MOST]
        rows.sort(key=lambda row: (row.node, row.began is not None, row.began or 0.0, row.id))
    places = store.places(row.proof for row in rows)
    return [_process(row, *places.get(row.proof, (None, None))) for row in rows]


def _process(row: Row, file: str | None, line: int | None) -> Section:
    return {
        "id": row.id,
        "parent": None if row.role == "messaging" else row.parent,  # there, it is the lost run that it replaced
        "node": row.node,
        "daemon": row.daemon,
        "role": row.role,
        "pid": row.pid,
        "run": row.run,
        "runs": row.runs,
        "adopted": bool(row.adopted),
        "began": format_iso(row.began),
        "ready": format_iso(row.ready),
        "stopping": format_iso(row.stopping),
        "ended": format_iso(row.ended),
        "how": row.how,
        "status": row.status,
        "signal": row.signal,
        "version": row.version,
        "file": file,
        "line": line,
    }


def _lives(store: Store) -> Iterator[Row]:
    """By node and begin, each with the number of its incarnation."""
    lives = sorted(store.table("life"), key=lambda life: (life.node, coalesce(life.began, life.ended, -inf), life.id))
    daemon = attrgetter("node", "role", "daemon")
    runs, run = Counter(map(daemon, lives)), Counter[object]()
    for life in lives:
        run[daemon(life)] += 1
        proof = coalesce(life.ended_event, life.began_event, life.last_event)
        yield add_columns(life, run=run[daemon(life)], runs=runs[daemon(life)], proof=proof)
