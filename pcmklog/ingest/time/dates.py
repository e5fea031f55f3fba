"""Complete timestamps that name no year or zone, and say what proves each.

Both are needed before events can be laid side by side; how far the clocks were apart is told by `alignment.py` later.
"""

from collections.abc import Iterable

from pcmklog.database.rows import group_rows
from pcmklog.ingest.time import years, zones
from pcmklog.model import Given, PcmklogError
from pcmklog.store import Store

ZONE_PROOFS = {
    "given": "as given",
    "epoch": "proved by {n} with seconds since 1970",
    "history": "proved by the last operations of the CIB beside {n}",
    "file": "from the configuration of the node",
    "stamps": "from the timestamps of {n}",
    "times": "estimated from the times of its logs",
    "step": "assumed from a jump of the timestamps when daylight saving time changed",
    "others": "assumed to be that of the other nodes",
}
YEAR_PROOFS = {
    "given": "as given",
    "epoch": "proved by {n} with seconds since 1970",
    "stamps": "from dated files of the same days",
    "text": "from a full date in the text",
    "part": "from other parts of the same log",
    "written": "from the name or time of a file that fits its last line",
    "mail": "assumed from the date of a later mail or status",
    "near": "assumed from the other files of the node",
    "files": "assumed from the times of the files",
}
"""Proof -> its words; the strongest stands first."""


def complete_timestamps(store: Store, given: Given) -> None:
    """Fill `source.base_year` and the tables of `sql/dating.sql`.

    Raises PcmklogError when the user names a node that there is not, or a zone.
    """
    known = {row.node for row in (*store.table("node_alias"), *store.sources)} - {None}
    for name in (*given.zones, *given.offsets):
        if name and name not in known:
            raise PcmklogError(f"There is no node {name}; the nodes are {', '.join(sorted(known)) or 'not known'}.")
    store.script("dating")
    years.resolve_years(store, given.year)
    zones.resolve_zones(store, given.zones)


def describe_zone_proof(store: Store, node: str) -> str | None:
    """Say what proves the zone of a node's timestamps; None if nothing does."""
    row = next((row for row in store.table("node_zone") if row.node == node), None)
    return ZONE_PROOFS[row.proof].format(n=_format_line_count(row.n)) if row else None


def describe_year_proof(store: Store, node: str) -> str | None:
    """Say what best proves the year of a node's timestamps; None if they have one, or nothing does."""
    rows = group_rows((row for row in store.table("year_proof") if row.node == node), "proof")
    best = min(rows, key=[*YEAR_PROOFS].index, default=None)
    return YEAR_PROOFS[best].format(n=_format_line_count(sum(row.n for row in rows[best]))) if best else None


def parse_clock_options(year: int | None, zones_: Iterable[str], offsets: Iterable[str]) -> Given:
    """Parse a year, `ZONE` or `NODE=ZONE`, and `NODE=SECONDS`; raise PcmklogError for anything else."""
    by_node = {node: zone for node, _, zone in (_split_assignment(text) for text in zones_)}
    for zone in by_node.values():
        zones.parse_zone(zone)
    ahead: dict[str, float] = {}
    for text in offsets:
        node, _, seconds = _split_assignment(text)
        try:
            ahead[node] = float(seconds)
        except ValueError as error:
            raise PcmklogError(f"'{text}' is not an offset: write NODE=SECONDS.") from error
        if not node or not abs(ahead[node]) <= 1e9:
            raise PcmklogError(f"'{text}' is not an offset: write NODE=SECONDS.")
    if year is not None and not 1990 <= year <= 2100:
        raise PcmklogError(f"{year} is not a year that a cluster log can have.")
    return Given(year, by_node, ahead)


def _split_assignment(text: str) -> tuple[str, str, str]:
    """Split `NODE=VALUE`; the node is empty where none is named."""
    node, equals, value = text.rpartition("=")
    return node.strip(), equals, value.strip()


def _format_line_count(n: int) -> str:
    return f"{n:,} line{'' if n == 1 else 's'}"
