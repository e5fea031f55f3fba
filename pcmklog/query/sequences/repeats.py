"""Put the turns of a restart loop into one row of the list."""

from collections.abc import Sequence
from itertools import groupby

from pcmklog.report.facts import Row

MIN_TURNS = 3
MAX_RANGES = 3
COMPARED = ("outcome", "problem", "stack", "corosync", "pacemaker")


def group_repeats(entries: Sequence[Row]) -> list[list[Row]]:
    """Return the entries of each row, in order.  Faulty ones of a node and kind share one while they end alike."""
    places: dict[tuple[str, str], list[int]] = {}
    for place, entry in enumerate(entries):
        places.setdefault((entry["node"], entry["kind"]), []).append(place)
    rows: list[list[int]] = []
    for own in places.values():
        for _, (*turns,) in groupby(own, key=lambda place: [entries[place][key] for key in COMPARED]):
            first = entries[turns[0]]
            if len(turns) >= MIN_TURNS and first["is_faulty"] and first["id"]:
                rows.append(turns)
            else:
                rows += ([place] for place in turns)
    return [[entries[place] for place in row] for row in sorted(rows)]


def format_ids(entries: Sequence[Row]) -> str:
    """Return the ids of a row; a missing shutdown has none.

    >>> format_ids([{"id": f"s{number}"} for number in (2, 3, 4, 7)])
    's2-s4,s7'
    """
    ids = [entry["id"] for entry in entries if entry["id"]]
    ranges = []
    for _, (first, *rest) in groupby(enumerate(ids), key=lambda pair: int(pair[1][1:]) - pair[0]):
        ranges.append(f"{first[1]}-{rest[-1][1]}" if rest else first[1])
    if len(ranges) > MAX_RANGES:
        ranges[MAX_RANGES - 1 : -1] = ["..."]
    return ",".join(ranges) or "-"
