"""Find the zone of timestamps that name none, by the best proof that there is.

    given   the user said so
    epoch   lines in which a daemon tells the seconds since 1970, beside the timestamp of the same time
    history the last operations of resources, whose seconds since 1970 the CIB has, and whose results the log
    file    `timedatectl`, `date`, `/etc/localtime`, `/etc/timezone` and their like
    stamps  other files of the node have timestamps with their zone
    times   logs that were last written when their last lines were
    step    the timestamps jump by an hour just when daylight saving time begins or ends in a zone
    others  nothing; nodes that log into the same files, or else all others, are in this one

Where two of them contradict each other the better one counts, and a note tells of it.

A zone is followed through daylight-saving changes (`line_offsets.py`) if its name is known, or if the logs show its
rules (`unnamed_zones.py`).  Where the others are in several zones, or none has a proof, a node without one is
taken as UTC, until `alignment.py` compares them.
"""

import io
import struct
from collections import Counter
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta, tzinfo
from datetime import timezone as fixed
from functools import cache
from typing import NamedTuple
from zoneinfo import ZoneInfo

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import MAX_UTC_OFFSET_S, ZONE_STEP_S
from pcmklog.database.rows import add_columns, sort_rows
from pcmklog.ingest.time.line_offsets import save_line_offsets
from pcmklog.ingest.time.unnamed_zones import MIN_AGREEING_SHARE, Sighting, find_rules
from pcmklog.ingest.time.years import compute_local_time
from pcmklog.ingest.time.zone_rules import RULES, OffsetChange, get_offset, list_changes
from pcmklog.model import Note, PcmklogError
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import format_utc_offset, listing

MAX_WRITE_DELAY_S = 5.0  # seconds from the last line of a log to the time of its file
MIN_APART_S = 60.0  # seconds between the last lines of two logs, so that they bear each other out
EARLIEST_S, LATEST_S = 631152000.0, 2208988800.0  # 1990 and 2040; a clock that shows another year was not set
MIN_OPERATIONS = 2  # operations that have to agree
MAX_LOG_DELAY_S = 300.0  # seconds from the time that a line tells to its timestamp
POSIX_RULES = compile_lazily(r"(?:[A-Za-z]{3,}|<[\w+-]+>)[+-]?\d[^/]*(?:,.*)?$")
OFFSET = compile_lazily(r"(?:UTC|GMT)?(?P<sign>[+-])(?P<hours>\d\d?):?(?P<minutes>\d\d)?$")
PROOF_WORDINGS = {
    "epoch": "{n} lines with seconds since 1970 prove",
    "history": "{n} operations in the CIB and the log prove",
    "file": "the files of the node name",
    "times": "the times of {n} logs suggest",
    "stamps": "other timestamps of the node name",
}
"""Proofs that ought to agree, in words."""
PROOFS = Query(
    requires="epoch_line",
    sql="""
select l.node, l.history, (case when l.year < 1000 then epoch(make_timestamp((l.local * 1000000)::bigint)
    + to_years((s.base_year + l.year - 2000)::integer)) else l.local end) as local_time, l.epoch
from epoch_line l join source s on s.id = l.source
where l.zone is null and l.node is not null and (l.year >= 1000 or s.base_year is not null)
order by l.node, l.epoch
""",
)
# What `date --utc` says is no zone of the node, but beside that of `date` it is one.
FILES = Query(
    requires="setting:clock",
    sql="""
select t.node, t.path, t.value, t.source, t.line from setting t join source s on s.id = t.source
where t.file = 'clock' and t.path in ('timezone', 'utc_offset') and t.node is not null
  and not regexp_matches(s.path, '/date[-_].*-u[^/]*$')
union all
select l.node, 'utc_offset', (round((epoch(l.at) - epoch(u.at)) / 900) * 900)::bigint::varchar, l.source, 0
from (
  select t.node, t.source, s.path, try_cast(t.value as timestamp) as at from setting t join source s on s.id = t.source
  where t.file = 'clock' and t.path = 'date'
) l join (
  select t.node, t.source, s.path, try_cast(t.value as timestamp) as at from setting t join source s on s.id = t.source
  where t.file = 'clock' and t.path = 'date' and regexp_matches(s.path, '/date[-_].*-u[^/]*$')
) u on u.node = l.node and l.path = regexp_replace(u.path, '[-_][^/]*$', '')
where l.at is not null and u.at is not null
order by source, line
""",
)
TIMESTAMPS = """
select coalesce(a.node, s.node) as node, r.zone, count(*) as n
from raw_event r join source s on s.id = r.source left join node_alias a on a.host = r.host
where r.zone is not null and coalesce(a.node, s.node) is not null
group by all order by n, zone
"""
# Without any event, only the ends of the logs have been read.
LAST_TIMESTAMPS = """
select node, last_zone as zone, count(*) as n from source
where role = 'log' and node is not null and last_zone is not null and not exists (select 1 from raw_event)
group by all order by n, zone
"""
SPANS = """
select coalesce(a.node, s.node) as node, min(r.year + case when r.year < 1000 then s.base_year else 0 end) as first,
  max(r.year + case when r.year < 1000 then s.base_year else 0 end) as last
from raw_event r join source s on s.id = r.source left join node_alias a on a.host = r.host
where r.local is not null and r.zone is null and coalesce(a.node, s.node) is not null
group by all
"""
BESIDE = """
with lines as (
  select distinct r.source, coalesce(a.node, s.node) as node
  from raw_event r join source s on s.id = r.source left join node_alias a on a.host = r.host
  where r.local is not null and r.zone is null
)
select l.node, o.node as other from lines l join lines o on o.source = l.source and o.node <> l.node
where l.node in (select unnest(?::varchar[])) order by all
"""
# A CIB has seconds since 1970, which tell no zone.
PRINTED = Query(
    requires="snapshot_fact",
    sql="""
with printed as (
  select local, zone from snapshot where tool <> 'the CIB'
  union all select f.local, f.zone from snapshot_fact f join snapshot s on s.id = f.snapshot where s.tool <> 'the CIB'
)
select a.node, arg_max(p.zone, p.local) as zone, count(distinct p.local) as n
from printed p, node_alias a where p.zone is not null and a.node is not null group by a.node order by a.node
""",
)


class ProvedZone(NamedTuple):
    """A zone with its proof; `name` is what it is called, where it is more than an offset."""

    rules: tzinfo
    name: str | None
    proof: str
    n: int


def resolve_zones(store: Store, given: Mapping[str, str]) -> None:
    """Fill `node_zone` and `zone_shift`."""
    spans = {row.node: (row.first, row.last) for row in store.rows(SPANS)}
    every = {row.node for row in store.sources if row.node is not None} | set(spans)
    given_zones = {node: text for node in sorted(every) if (text := given.get(node, given.get(""))) is not None}
    weaker = [_prove_by_file_times(store), _prove_by_timestamps(store), _prove_by_files(store)]
    by_name = {node: zone for zones in weaker for node, zone in zones.items()}
    sightings = _list_sightings(store)
    proofs = [
        *weaker,
        *_prove_by_lines(sightings, by_name),
        {node: _parse_given_zone(text) for node, text in given_zones.items()},
    ]
    found = {node: zone for zones in proofs for node, zone in zones.items()}
    found |= _prove_by_changes(store, every, found, sightings)
    _note_contradictions(
        store, found, proofs, {node: _find_last_time(store, node, spans.get(node, (0, None))[1]) for node in found}
    )
    found = found or ({} if spans else _prove_by_status(store))
    found |= _assume_from_others(store, every - set(found), found)
    offsets: dict[str, float] = {}
    for rules in dict.fromkeys(zone.rules for zone in found.values()):
        nodes = [node for node, zone in found.items() if zone.rules == rules]
        span = find_local_span(store)
        changed = save_line_offsets(store, nodes, [*list_changes(rules, *span)]) if span else None
        for node in nodes:
            last = _find_last_time(store, node, spans.get(node, (0, None))[1])
            offsets[node] = changed if changed is not None else get_offset(rules, last)
    store.insert(
        "node_zone",
        {
            "node": [*found],
            "utc_offset": [offsets[node] for node in found],
            "zone": [zone.name for zone in found.values()],
            "proof": [zone.proof for zone in found.values()],
            "n": [zone.n for zone in found.values()],
        },
    )


@cache
def parse_zone(text: str) -> tzinfo:
    """Parse `Europe/Berlin`, `UTC`, `+08:00`, `UTC+8`, or POSIX rules such as `CET-1CEST,M3.5.0,M10.5.0/3`.

    Raises PcmklogError for what is no zone.
    """
    if match := OFFSET.match(text):
        length = timedelta(hours=int(match["hours"]), minutes=int(match["minutes"] or 0))
        if length < timedelta(hours=24):
            return fixed(length if match["sign"] == "+" else -length)
    try:
        return _parse_posix_rules(text) if POSIX_RULES.match(text) else ZoneInfo(text)
    except (ValueError, OSError, KeyError) as error:
        raise PcmklogError(f"There is no time zone {text!r}; zones are Europe/Berlin, UTC or +08:00.") from error


def _parse_posix_rules(text: str) -> tzinfo:
    """Return the zone of POSIX rules: a file of no transitions (RFC 8536) that ends with them."""
    head = b"TZif2" + bytes(15) + struct.pack(">6l", 0, 0, 0, 0, 1, 4)
    part = head + struct.pack(">lbb", 0, 0, 0) + b"UTC\0"
    return ZoneInfo.from_file(io.BytesIO(part + part + b"\n" + text.encode() + b"\n"), key=text)


def _parse_given_zone(text: str) -> ProvedZone:
    return ProvedZone(parse_zone(text), None if OFFSET.match(text) else text, "given", 0)


def _note_contradictions(
    store: Store, found: Mapping[str, ProvedZone], proofs: Iterable[Mapping[str, ProvedZone]], at: Mapping[str, float]
) -> None:
    """Tell of proofs that would put a node into another zone than the one that counts."""
    notes = []
    for node, zone in found.items():
        here = get_offset(zone.rules, at[node])
        others = [zones[node] for zones in proofs if node in zones and zones[node].proof in PROOF_WORDINGS]
        for other in others if zone.proof != "given" else ():
            there = get_offset(other.rules, at[node])
            if there != here and (other.name or there not in _list_offsets(store, zone.rules)):
                text = (
                    f"{PROOF_WORDINGS[other.proof].format(n=other.n)} {format_utc_offset(there)}, "
                    f"but {PROOF_WORDINGS[zone.proof].format(n=zone.n)} "
                    f"{format_utc_offset(here)}, which is used."
                )
                notes.append(Note("", node, f"{text[0].upper()}{text[1:]}"))
    store.add_notes(notes)


def _list_offsets(store: Store, rules: tzinfo) -> set[float]:
    """Return the offsets between which a zone changes within the logs."""
    span = find_local_span(store)
    return {by for change in list_changes(rules, *span) for by in (change.before, change.after)} if span else set()


def _load_zone(name: str) -> tzinfo | None:
    """Return the zone of that name; None where this machine has no rules of it."""
    try:
        return parse_zone(name)
    except PcmklogError:
        return None


def _prove_by_timestamps(store: Store) -> dict[str, ProvedZone]:
    found = {}
    for row in store.rows(TIMESTAMPS) or store.rows(LAST_TIMESTAMPS):
        found[row.node] = ProvedZone(fixed(timedelta(seconds=row.zone)), None, "stamps", row.n)
    return found


def _prove_by_files(store: Store) -> dict[str, ProvedZone]:
    """Return what files say of the zone: the name counts for more, for it tells of daylight saving."""
    found: dict[str, ProvedZone] = {}
    for row in store.rows(FILES):
        if row.path == "timezone":
            if (rules := _load_zone(row.value)) is not None:
                found[row.node] = ProvedZone(rules, row.value, "file", 1)
        elif row.node not in found:
            found[row.node] = ProvedZone(fixed(timedelta(seconds=float(row.value))), None, "file", 1)
    return found


def _prove_by_status(store: Store) -> dict[str, ProvedZone]:
    """Return the last offset that status output prints, for the nodes that it lists."""
    return {
        row.node: ProvedZone(fixed(timedelta(seconds=row.zone)), None, "stamps", row.n) for row in store.rows(PRINTED)
    }


def _prove_by_file_times(store: Store) -> dict[str, ProvedZone]:
    """Return what the times of files tell: of two logs and more that were last written when their last lines were.

    The time at which a log was copied is no such time, but is so by the same hours for two logs with different ends
    next to never.  That they are in UTC is what an archive without zones says of all.
    """
    proofs_by_node: dict[str, list[tuple[float, float]]] = {}
    for row in _list_source_ends(store):
        if row.role != "log" or row.mtime is None or row.last_zone is not None:
            continue
        offset = round((row.local_time - row.mtime) / ZONE_STEP_S) * ZONE_STEP_S
        if 0 < abs(offset) <= MAX_UTC_OFFSET_S and abs(row.local_time - row.mtime - offset) <= MAX_WRITE_DELAY_S:
            proofs_by_node.setdefault(row.node, []).append((offset, row.local_time))
    found = {}
    for node, ends in proofs_by_node.items():
        offset = _choose_commonest(offset for offset, _ in ends)
        local_times = [local_time for by, local_time in ends if by == offset]
        if max(local_times) - min(local_times) >= MIN_APART_S:
            found[node] = ProvedZone(fixed(timedelta(seconds=offset)), None, "times", len(local_times))
    return found


def _list_sightings(store: Store) -> dict[bool, dict[str, list[Sighting]]]:
    """Return the offsets that seconds since 1970 prove, by whether the CIB has these and by node."""
    found: dict[bool, dict[str, list[Sighting]]] = {True: {}, False: {}}
    for row in store.rows(PROOFS):
        offset = round((row.local_time - row.epoch - MAX_LOG_DELAY_S / 4) / ZONE_STEP_S) * ZONE_STEP_S
        if (
            abs(offset) <= MAX_UTC_OFFSET_S
            and -MAX_LOG_DELAY_S / 5 <= row.local_time - row.epoch - offset <= MAX_LOG_DELAY_S
        ):
            found[row.history].setdefault(row.node, []).append((row.epoch, offset))
    return found


def _prove_by_changes(
    store: Store, nodes: set[str], found: Mapping[str, ProvedZone], sightings: Mapping[bool, dict[str, list[Sighting]]]
) -> dict[str, ProvedZone]:
    """Return the zones of nodes that have one offset at most so far, but whose logs show a change of it."""
    unnamed = sorted(
        node for node in nodes if node not in found or not (found[node].name or found[node].proof == "given")
    )
    if not unnamed or (span := find_local_span(store)) is None:
        return {}
    names = (*(zone.name for zone in found.values() if zone.name), *RULES)
    zones = {name: rules for name in names if (rules := _load_zone(name)) is not None}
    offsets = {node: get_offset(found[node].rules, span[1]) if node in found else None for node in unnamed}
    proofs = {node: sightings[zone.proof == "history"].get(node, []) for node, zone in found.items()}
    proved = {}
    for node, (name, is_assumed) in find_rules(store, zones, offsets, proofs, span).items():
        proof, n = ("step", 0) if is_assumed else (found[node].proof, found[node].n)
        proved[node] = ProvedZone(zones[name], name, proof, n)
    if stepped := sorted({zone.name or "" for zone in proved.values() if zone.proof == "step"}):
        text = (
            f"The timestamps jump when daylight saving time changes in {listing(stepped)}, so that zone is assumed; "
            "name the true one with --tz ZONE."
        )
        store.add_notes([Note("", "time zone", text)])
    return proved


def _prove_by_lines(
    proofs_by_node: Mapping[bool, dict[str, list[Sighting]]], others: Mapping[str, ProvedZone]
) -> tuple[dict[str, ProvedZone], dict[str, ProvedZone]]:
    """Return what the CIB proves with the log, and what lines do that tell the seconds since 1970."""
    history = {
        node: _combine_proofs(proofs, [others.get(node)], "history") for node, proofs in proofs_by_node[True].items()
    }
    # Where the offset of one node changes after the last proof of another, all of them together may tell the zone.
    every = _combine_proofs([proof for proofs in proofs_by_node[False].values() for proof in proofs], [], "epoch")
    return (
        {
            node: zone
            for node, zone in history.items()
            if zone.n >= MIN_OPERATIONS and 2 * zone.n > len(proofs_by_node[True][node])
        },
        {
            node: _combine_proofs(proofs, [others.get(node), every], "epoch")
            for node, proofs in proofs_by_node[False].items()
        },
    )


def _combine_proofs(proofs: list[tuple[float, float]], others: list[ProvedZone | None], proof: str) -> ProvedZone:
    """Return the zone of times and their offsets; a name that another proof gives is kept where it agrees."""
    offset = _choose_commonest(offset for _, offset in proofs)
    n = sum(by == offset for _, by in proofs)
    names = [(other.name, other.rules) for other in others if other is not None and other.name]
    if n < len(proofs):
        names += [(name, rules) for name in RULES if (rules := _load_zone(name)) is not None]
    fitting = [
        pair
        for pair in names
        if sum(get_offset(pair[1], at) == by for at, by in proofs) >= MIN_AGREEING_SHARE * len(proofs)
    ]
    name, rules = fitting[0] if fitting else (None, fixed(timedelta(seconds=offset)))
    return ProvedZone(rules, name, proof, len(proofs) if fitting else n)


def _choose_commonest(offsets: Iterable[float]) -> float:
    """Return the one that most tell.

    Of equals the nearest to UTC, then the eastern one, whatever the order of the lines.
    """
    counted = Counter(offsets)
    return min(counted, key=lambda by: (-counted[by], abs(by), -by), default=0.0)


def _assume_from_others(store: Store, nodes: set[str], found: Mapping[str, ProvedZone]) -> dict[str, ProvedZone]:
    """Return the zone that nodes without a proof are most likely in: a cluster rarely has several."""
    beside: dict[str, list[ProvedZone]] = {node: [] for node in nodes}
    alike = len({(zone.rules, zone.name) for zone in found.values()}) < 2
    for row in store.rows(BESIDE, [*nodes]) if nodes and not alike else ():
        if row.other in found:
            beside[row.node].append(found[row.other])
    likely = {node: zones or list(found.values()) for node, zones in beside.items()}
    return {
        node: ProvedZone(zones[0].rules, zones[0].name, "others", 0)
        for node, zones in likely.items()
        if zones and all(zone.rules == zones[0].rules for zone in zones)
    }


def get_rules(name: str) -> tzinfo:
    """Return the rules of a zone in `node_zone`; UTC if this machine does not know it."""
    return _load_zone(name) or UTC


@cache
def find_changes(name: str, first_year: int, last_year: int) -> tuple[OffsetChange, ...]:
    """Return the daylight-saving changes of a named zone in some years."""
    since, until = (datetime(year, 1, 1, tzinfo=UTC).timestamp() for year in (first_year, last_year + 1))
    return tuple(list_changes(get_rules(name), since, until))


@once
def find_local_span(store: Store) -> tuple[float, float] | None:
    """Return the earliest and the latest time that the files of nodes begin or end with, as they were written."""
    ends = _list_source_ends(store)
    firsts = (compute_local_time(row.first_local, row.first_year, row.base_year) for row in ends if row.first_local)
    times = [*(row.local_time for row in ends), *filter(None, firsts)]
    usable = [at for at in times if EARLIEST_S <= at <= LATEST_S]
    return (min(usable), max(usable)) if usable else None


def _find_last_time(store: Store, node: str, year: int | None) -> float:
    """Return a time at the end of the logs of a node, by its clock."""
    ends = (float(row.local_time) for row in _list_source_ends(store) if row.node == node)
    return max(ends, default=datetime(year or 2000, 1, 1, tzinfo=UTC).timestamp())


@once
def _list_source_ends(store: Store) -> list[Row]:
    """Return the sources of nodes with the `local_time` of their last line, in the order of that."""
    stamped = (row for row in store.sources if row.node is not None and row.last_local is not None)
    ends = (
        add_columns(row, local_time=compute_local_time(row.last_local, row.last_year, row.base_year)) for row in stamped
    )
    return sort_rows((row for row in ends if row.local_time is not None), "node", "local_time")
