"""The time zone in which a reader wants to see and type times: `--display-tz`."""

from __future__ import annotations

import re
from collections import Counter
from datetime import UTC, datetime, timedelta, tzinfo

from pcmklog.ingest.time.local_time import LocalTimes, zone_of
from pcmklog.ingest.time.zones import named
from pcmklog.store import Store
from pcmklog.words import IN_UTC, NODE_TIME, Zone

NODE = "node"
ZONE_NAME = re.compile(r"(?!UTC|GMT)[A-Za-z]")


def zone(text: str | None) -> Zone:
    """`Europe/Berlin`, `utc` or `+08:00` with its name.  Raises PcmklogError for what is no zone."""
    if not text or text.lower() in ("utc", "z"):
        return IN_UTC
    rules = named(text)
    return Zone(rules, text if ZONE_NAME.match(text) else _offset_name(rules))


def chosen(store: Store, text: str | None) -> Zone:
    """The zone that was asked for, UTC without one; `node` is the one that most nodes have.

    Where nothing tells any node's zone, their times are not called UTC.
    """
    wanted = None if (text or "").lower() == NODE else zone(text)
    if wanted not in (None, IN_UTC):
        return wanted
    known = cluster_zone(store)
    return NODE_TIME if known is None else wanted or known


def cluster_zone(store: Store) -> Zone | None:
    """The zone of most nodes; None where nothing tells it."""
    nodes = LocalTimes(store).nodes
    if not nodes:
        return None
    (name, east), _ = Counter((row.zone, row.east) for _, row in sorted(nodes.items())).most_common(1)[0]
    rules = zone_of(name, east)
    return Zone(rules, name if name and ZONE_NAME.match(name) else _offset_name(rules))


def _offset_name(rules: tzinfo) -> str:
    """`UTC+02:00`, the name of a zone that has no other."""
    east = rules.utcoffset(datetime.now(UTC)) or timedelta()
    minutes = round(abs(east).total_seconds() / 60)
    return f"UTC{'-' if east < timedelta() else '+'}{minutes // 60:02}:{minutes % 60:02}" if minutes else "UTC"
