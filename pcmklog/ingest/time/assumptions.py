"""Tell whether the year or the zone of a time was read or only assumed; an assumed one must not enter a command."""

from datetime import datetime

from pcmklog.common.windows import DATE_TOLERANCE_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.ingest.time.rotation import YEARLESS
from pcmklog.parsers.timestamps.times import parse_time
from pcmklog.store import Store, once

ASSUMED_YEAR_PROOFS = ("mail", "near", "files")
ASSUMED_ZONE_PROOFS = ("times", "step", "others")


def is_year_assumed(store: Store, ts: float) -> bool:
    """Return whether a time on the cluster's clock lies in logs without a proved year, and in no dated ones."""
    spans = [
        is_assumed
        for first, last, is_assumed in _list_spans(store)
        if first - DATE_TOLERANCE_S <= ts <= last + DATE_TOLERANCE_S
    ]
    return bool(spans) and all(spans)


@once
def is_date_assumed(store: Store) -> bool:
    """Return whether the lines of an excerpt have times of day, but none of them has a date."""
    if not is_excerpt(store):
        return False
    logs = (row for row in store.sources if row.first_ts is not None and row.same_as is None)
    lines = (text for row in logs for text in store.raw_lines(row.id, 1, row.lines))
    times = [time for text in lines if (time := parse_time(text.encode(errors="replace")))]
    return bool(times) and not any(time.month for time in times)


def format_command_date(store: Store, ts: float | None, shown: datetime) -> str:
    """Return the date that a node's clock has `shown`, with a placeholder for the part that is only assumed."""
    if is_date_assumed(store):
        return "<date>"
    is_assumed = ts is not None and is_year_assumed(store, ts)
    return f"{'<year>' if is_assumed else shown.year}-{shown:%m-%d}"


def is_year_of_node_assumed(store: Store, node: str) -> bool | None:
    """Return whether nothing proves the year of a node's timestamps; None if they all name one."""
    proofs = [row.proof for row in store.table("year_proof") if row.node == node]
    return all(proof in ASSUMED_YEAR_PROOFS for proof in proofs) if proofs else None


def are_zones_known(store: Store) -> bool:
    """Return whether the zone of every node with logs was read or given, so that times in UTC are true."""
    known = {row.node for row in store.table("node_zone") if row.proof not in ASSUMED_ZONE_PROOFS}
    return all(row.name in known for row in store.table("node") if row.has_logs)


@once
def _list_spans(store: Store) -> list[tuple[float, float, bool]]:
    """Return from when to when each file goes, and whether its year is assumed."""
    proved = {row.source for row in store.table("year_proof") if row.proof not in ASSUMED_YEAR_PROOFS}
    return [
        (row.first_ts, row.last_ts, row.last_year < YEARLESS and row.id not in proved)
        for row in store.sources
        if row.first_ts is not None and row.last_ts is not None
    ]
