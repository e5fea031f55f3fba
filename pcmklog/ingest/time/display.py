"""Choose the time zone in which a reader sees and types times: `--display-tz`."""

from collections import Counter
from datetime import UTC, datetime, timedelta, tzinfo
from zoneinfo import ZoneInfo

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.local_time import LocalTimes, make_zone
from pcmklog.ingest.time.zone_rules import get_offset, list_changes
from pcmklog.ingest.time.zones import parse_zone
from pcmklog.store import Store
from pcmklog.words import IN_UTC, NODE_TIME, Zone

NODE = "node"
AUTO = "auto"
"""The zone of texts for people unless the user chooses one: the zone on which the nodes agree, and otherwise UTC."""
ZONE_NAME = compile_lazily(r"(?!UTC|GMT)[A-Za-z]")


def parse_display_zone(text: str | None) -> Zone:
    """Parse `Europe/Berlin`, `utc` or `+08:00`; raise PcmklogError for what is no zone.

    Without a bundle there are no nodes that could agree on a zone, so `auto` is UTC.
    """
    if not text or text.lower() in ("utc", "z", AUTO):
        return IN_UTC
    rules = parse_zone(text)
    return Zone(rules, text if ZONE_NAME.match(text) else _name_offset(rules))


def choose_display_zone(store: Store, text: str | None) -> Zone:
    """Return the zone that was asked for, UTC without one; `node` is the one that most nodes have.

    Where nothing tells any node's zone, their times are not called UTC.
    """
    if (text or "").lower() == AUTO and (shared := find_shared_zone(store)):
        return shared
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
    """Return the zone on which all nodes with a known zone agree, or None if they disagree or use UTC.

    Only the offsets within each node's logs count, so logs that end before daylight saving time does are no objection.
    """
    known = LocalTimes(store).nodes
    nodes = store.table("node")
    has_unknown_zone = any(node.has_logs and node.name not in known for node in nodes)
    if has_unknown_zone and any(row.zone_s for row in known.values()):
        return None  # the logs show only that some clocks were hours apart from the others
    rules = {node: make_zone(row.zone, row.east) for node, row in known.items()}
    samples = [
        (at, get_offset(rules[node.name], at))
        for node in nodes
        if node.name in known and node.first_ts is not None
        for at in _list_sample_times(rules[node.name], node.first_ts, node.last_ts)
    ]
    offsets = {offset for _, offset in samples} or {row.east for row in known.values()}
    if offsets <= {0}:
        return None
    names = sorted({own.key for own in rules.values() if isinstance(own, ZoneInfo)})
    return _choose_zone(names, offsets, samples)


def _choose_zone(names: list[str], offsets: set[float], samples: list[tuple[float, float]]) -> Zone | None:
    """Return a zone that has the observed offset at the time of each sample, if possible one of the named zones."""
    matching = [name for name in names if all(get_offset(ZoneInfo(name), at) == offset for at, offset in samples)]
    if len(offsets) == 1:
        # Of several names, none is right for all nodes.  Redaction could take a name such as Singapore for a host.
        has_clear_name = len(names) == 1 and matching and "/" in names[0]
        return _make_named_zone(names[0] if has_clear_name else None, offsets.pop())
    return _make_named_zone(matching[0], 0) if matching and samples else None


def _list_sample_times(rules: tzinfo, first: float, last: float) -> list[float]:
    """Return the ends of a period, and the times in it at which the offset of a zone changes."""
    return [first, last, *(change.at for change in list_changes(rules, first, last) if first <= change.at <= last)]


def _make_named_zone(name: str | None, east: float) -> Zone:
    rules = make_zone(name, east)
    return Zone(rules, name if name and ZONE_NAME.match(name) else _name_offset(rules))


def _name_offset(rules: tzinfo) -> str:
    """`UTC+02:00`, the name of a zone that has no other."""
    east = rules.utcoffset(datetime.now(UTC)) or timedelta()
    minutes = round(abs(east).total_seconds() / 60)
    return f"UTC{'-' if east < timedelta() else '+'}{minutes // 60:02}:{minutes % 60:02}" if minutes else "UTC"
