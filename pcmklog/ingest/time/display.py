"""Choose the time zone in which a reader sees and types times: `--display-tz`."""

import re
from collections import Counter
from datetime import UTC, datetime, timedelta, tzinfo

from pcmklog.ingest.time.local_time import LocalTimes, make_zone
from pcmklog.ingest.time.zones import parse_zone
from pcmklog.store import Store
from pcmklog.words import IN_UTC, NODE_TIME, Zone

NODE = "node"
ZONE_NAME = re.compile(r"(?!UTC|GMT)[A-Za-z]")


def parse_display_zone(text: str | None) -> Zone:
    """Parse `Europe/Berlin`, `utc` or `+08:00`; raise PcmklogError for what is no zone."""
    if not text or text.lower() in ("utc", "z"):
        return IN_UTC
    rules = parse_zone(text)
    return Zone(rules, text if ZONE_NAME.match(text) else _name_offset(rules))


def choose_display_zone(store: Store, text: str | None) -> Zone:
    """Return the zone that was asked for, UTC without one; `node` is the one that most nodes have.

    Where nothing tells any node's zone, their times are not called UTC.
    """
    wanted = None if (text or "").lower() == NODE else parse_display_zone(text)
    if wanted not in (None, IN_UTC):
        return wanted
    known = find_cluster_zone(store)
    return NODE_TIME if known is None else wanted or known


def find_cluster_zone(store: Store) -> Zone | None:
    """Return the zone of most nodes; None where nothing tells it."""
    nodes = LocalTimes(store).nodes
    if not nodes:
        return None
    (name, east), _ = Counter((row.zone, row.east) for _, row in sorted(nodes.items())).most_common(1)[0]
    return _make_named_zone(name, east)


def find_shared_zone(store: Store) -> Zone | None:
    """Return the zone on which all nodes with a known zone agree, or None if they disagree or use UTC."""
    nodes = LocalTimes(store).nodes.values()
    offsets = {row.east for row in nodes}
    if len(offsets) != 1 or offsets == {0}:
        return None
    names = {row.zone for row in nodes if row.zone}
    return _make_named_zone(names.pop() if len(names) == 1 else None, offsets.pop())


def _make_named_zone(name: str | None, east: float) -> Zone:
    rules = make_zone(name, east)
    return Zone(rules, name if name and ZONE_NAME.match(name) else _name_offset(rules))


def _name_offset(rules: tzinfo) -> str:
    """`UTC+02:00`, the name of a zone that has no other."""
    east = rules.utcoffset(datetime.now(UTC)) or timedelta()
    minutes = round(abs(east).total_seconds() / 60)
    return f"UTC{'-' if east < timedelta() else '+'}{minutes // 60:02}:{minutes % 60:02}" if minutes else "UTC"
