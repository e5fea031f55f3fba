"""The daemons of each node as a tree: who forked whom, and which incarnation followed which."""

from collections.abc import Collection

from pcmklog.database.rows import coalesce
from pcmklog.model import Section
from pcmklog.state.sequences.processes import NumberedRun, number_runs
from pcmklog.store import Store
from pcmklog.words import format_iso

MOST = 600  # runs in a report; the last run of each daemon is preferred, and then the runs that did not end well


def list_processes(store: Store, ids: Collection[int] | None = None) -> list[Section]:
    """Return the report key `processes`: the runs of daemons, or those with these `ids`, and their parents."""
    if ids is None:
        chosen = sorted(number_runs(store), key=lambda row: (row.number < row.total, row.run.how == "stopped"))[:MOST]
    else:
        chosen = [row for row in number_runs(store) if row.run.id in ids]
    kept = {number for row in chosen for number in (row.run.id, row.run.forked_by)}
    rows = [row for row in number_runs(store) if row.run.id in kept]
    proofs = [coalesce(row.run.ended_event, row.run.began_event, row.run.last_event) for row in rows]
    places = store.places(proofs)
    return [_process(row, *places.get(proof, (None, None))) for row, proof in zip(rows, proofs, strict=True)]


def _process(numbered: NumberedRun, file: str | None, line: int | None) -> Section:
    row = numbered.run
    return {
        "id": row.id,
        "parent": row.forked_by,
        "node": row.node,
        "daemon": row.daemon,
        "role": row.role,
        "pid": row.pid,
        "run": numbered.number,
        "runs": numbered.total,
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
