"""What a timeline shows: entries in the order of the cluster clock, findings, and what each node was meanwhile."""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from importlib.resources import files
from itertools import groupby
from operator import attrgetter
from typing import TYPE_CHECKING, Any, NamedTuple

from duckdb import CoalesceOperator as Coalesce
from duckdb import ColumnExpression as Column
from duckdb import ConstantExpression as Constant
from duckdb import DuckDBPyRelation, Expression

from pcmklog.common import packaged
from pcmklog.common.times import keep_dated_findings
from pcmklog.model import DatedFinding, Finding, Line, PcmklogError
from pcmklog.query.incident_names import choose_moment, date_incident, find_incident, means_incident, names_incident
from pcmklog.query.timeline import fields
from pcmklog.state.config.changes import read_changes
from pcmklog.state.nodes.conditions import Condition, track_node_views
from pcmklog.state.sequences.late_lines import list_late_lines
from pcmklog.store import Row, Store
from pcmklog.timeline import Wanted
from pcmklog.words import IN_UTC, Zone, natural

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident
    from pcmklog.query.timeline.time_parser import TimeContext

DEFAULT_WITHIN_S = 60.0  # what is shown before and after the moment that was asked for
NOTABLE = ("corosync.ready", "child.forked", "controller.state")
"""Kinds that are shown without `--min-severity`, as those of `topics` are, though some releases log them as info."""

CHANGED = "config.changed"
# Changes of the configuration that people made stand between the lines of the node where they were asked for.
EDITED = """
insert into entry by name
select -c.rowid - 1 as id, c.ts, c.ts as logged, null as face, if(c.ts % 1 = 0, 0, 3) as digits,
  c.node, c.tool as daemon, '' as role,
  '' as subsystem, null as pid, 'notice' as level, 3 as severity, 'config.changed' as kind,
  format('{} (changed by {})', c.edits, c.author) as text, c.terms, c.source, s.path as file, c.line
from edited c join source s on s.id = c.source
"""
EDITS = "select -rowid - 1 as id, edits, author from edited"
# Whole-second lines follow the steps that a startup or shutdown has before them.
PLACED_LATE = """
update entry set ts = moved.earliest from (
  select e.id, max(l.earliest) as earliest from entry e join (
    select unnest(?::integer[]) as source, unnest(?::bigint[]) as line, unnest(?::double[]) as second,
      unnest(?::double[]) as earliest
  ) l on l.source = e.source and l.second = e.ts and l.line <= e.line
  group by e.id
) moved where moved.id = entry.id
"""
SPAN = "select min(ts) as first, max(ts) as last from event"
SPAN_OF_LINES = "select min(first_ts) as first, max(last_ts) as last from source where role = 'log'"


class TimelineEntry(NamedTuple):
    """One event, or a run of identical events, of one node in the timeline.

    `ts` and `until` are on the cluster clock, `logged` is the node's own, `face` what its clock showed in its zone.
    Of a change of the configuration, `edits` and `author` are the two parts of the `text`.
    """

    ts: float
    until: float
    logged: float
    face: float | None
    digits: int
    node: str
    daemon: str
    subsystem: str
    pid: int | None
    kind: str
    level: str
    severity: int
    text: str
    file: str
    line: int
    times: int
    findings: tuple[str, ...]
    edits: str = ""
    author: str = ""

    @property
    def is_coarse(self) -> bool:
        """Whether the logs have only the second of the event; `ts` is then the earliest time that it can have."""
        return self.digits == 0 or (self.digits < 0 and self.logged % 1 == 0)


class ConditionChange(NamedTuple):
    """The condition that a node had from a time on, and whether it was the DC."""

    since: float
    condition: Condition
    dc: bool


@dataclass(frozen=True)
class Timeline:
    """The events, findings and node states of a bundle in one time range, ready to be rendered."""

    bundle: str
    nodes: tuple[str, ...]
    since: float
    until: float
    entries: tuple[TimelineEntry, ...]
    findings: tuple[DatedFinding, ...]
    states: dict[str, list[ConditionChange]] = field(default_factory=dict)
    clocks: tuple[Row, ...] = ()
    left_out: int = 0  # events below the severity that is shown
    timeless: int = 0  # events without a stamp
    zone: Zone = IN_UTC  # in which times are shown

    def is_coarse_at(self, ts: float) -> bool:
        """Return whether only the second of a time is known, as it is for the entries that have this time."""
        first = bisect_left(self.entries, ts, key=attrgetter("ts"))
        same = self.entries[first : bisect_right(self.entries, ts, key=attrgetter("ts"))]
        return all(entry.is_coarse for entry in same) if same else ts % 1 == 0

    def state(self, node: str, ts: float) -> ConditionChange | None:
        """Return the condition of a node at a time; None before anything is known."""
        own = self.states.get(node, [])
        at = bisect_right(own, ts, key=lambda change: change.since)
        return own[at - 1] if at else None


def get_row_time(row: TimelineEntry | DatedFinding) -> float:
    """Return the time by which entries and findings are sorted together."""
    return row.ts if isinstance(row, TimelineEntry) else row.at


def build_timeline(
    store: Store, bundle: str, findings: Sequence[Finding], wanted: Wanted, incidents: Sequence[Incident] = ()
) -> Timeline:
    """Build the timeline of an analysed bundle; raise PcmklogError for an invalid filter or an unknown name."""
    wanted = take_incident_as_time(store, incidents, wanted)
    nodes, since, until = resolve_nodes_and_range(store, findings, wanted, incidents)
    inside = (Column("ts") >= Constant(since)) & (Column("ts") <= Constant(until))
    inside = inside & Column("node").isin(*map(Constant, nodes))
    for condition in build_filter_conditions(wanted, Coalesce(Column("terms"), Column("text"))):
        inside = inside & condition
    heavy = _heavy(wanted)
    chosen = store.connection.table("entry").filter(inside)
    shown = chosen if heavy is None else chosen.filter(heavy)
    runs = shown.query("shown", files("pcmklog.database").joinpath("sql", "runs.sql").read_text("utf-8"))
    assert runs is not None
    rows = runs.fetchall()
    timeless = store.one("select count(*) as n from event where ts is null and node is not null")
    assert timeless is not None
    changes = {row.id: (row.edits, row.author) for row in store.rows(EDITS)}
    named = _select_by_name(store, findings, wanted.about) if wanted.about else findings
    plain = not (wanted.where or wanted.daemons)
    return Timeline(
        bundle,
        nodes,
        since,
        until,
        tuple(_make_entry(row, *changes.get(row[0], ("", ""))) for row in rows),
        tuple(f for f in keep_dated_findings(named) if plain and _concerns(f, nodes, since, until)),
        _list_condition_changes(store, nodes),
        tuple(store.rows("select * from clock order by node")),
        chosen.shape[0] - sum(row[-2] for row in rows),
        timeless.n,
        store.zone,
    )


def _make_entry(row: tuple[Any, ...], edits: str, author: str) -> TimelineEntry:
    """Convert a row of `runs.sql`."""
    return TimelineEntry._make((*row[1:-1], tuple(sorted(row[-1] or (), key=natural)), edits, author))


def build_filter_conditions(wanted: Wanted, words: Expression) -> list[Expression]:
    """Return the SQL conditions for the daemon, name and text filters; raise PcmklogError for an invalid one.

    Names are looked for in `words`.
    """
    found = [fields.match_names(list(wanted.about), words)] if wanted.about else []
    if wanted.daemons:
        found.append(fields.match_daemons(wanted.daemons))
    if wanted.where:
        from pcmklog.query.timeline import filters

        found.append(filters.parse_filter(wanted.where).condition)
    found += map(fields.match_displayed_text, wanted.grep)
    return found + [~fields.match_displayed_text(pattern) for pattern in wanted.exclude]


def take_incident_as_time(store: Store, incidents: Sequence[Incident], wanted: Wanted) -> Wanted:
    """Return the selection with an incident that stands among its names as its time range."""
    ids = [word for word in wanted.about if means_incident(store, incidents, word)]
    names = tuple(word for word in wanted.about if word not in ids)
    return replace(wanted, around=choose_moment(*ids, wanted.around), about=names)


def resolve_nodes_and_range(
    store: Store, findings: Sequence[Finding], wanted: Wanted, incidents: Sequence[Incident] = ()
) -> tuple[tuple[str, ...], float, float]:
    """Return the selected nodes and the start and end of the time range; raise PcmklogError if they are invalid."""
    _prepare(store, findings)
    nodes = resolve_nodes(store.connection.table("entry"), wanted.nodes)
    return nodes, *resolve_time_range(store, findings, wanted, incidents)


def _prepare(store: Store, findings: Sequence[Finding]) -> None:
    """The temporary tables that the timeline is chosen from."""
    store.execute("create or replace temp table told (event bigint, finding varchar)")
    proofs = [(proof, finding.id) for finding in findings for proof in finding.evidence]
    told = [(proof, name) for proof, name in proofs if not isinstance(proof, Line)]
    lines = [(proof, name) for proof, name in proofs if isinstance(proof, Line)]
    store.insert("told", {"event": [event for event, _ in told], "finding": [name for _, name in told]})
    store.execute(
        "insert into told (event, finding) select w.event, p.finding from (select unnest(?::integer[]) as source, "
        "unnest(?::bigint[]) as line, unnest(?::varchar[]) as finding) p join witness w using (source, line)",
        [place.source for place, _ in lines], [place.line for place, _ in lines], [name for _, name in lines],
    )  # fmt: skip
    store.script("timeline")
    if late := list_late_lines(store):
        sources, _, numbers, seconds, earliest = map(list, zip(*late, strict=True))
        store.execute(PLACED_LATE, sources, numbers, seconds, earliest)
    _insert_changes(store)


def _insert_changes(store: Store) -> None:
    """The changes of the configuration that people made."""
    by_hand = [change for change in read_changes(store) if change.by_hand and change.node]
    columns = {name: [getattr(change, name) for change in by_hand] for name in ("ts", "node", "tool")}
    columns |= {name: [getattr(change.proof, name) for change in by_hand] for name in ("source", "line")}
    columns["edits"] = ["; ".join(change.edits) for change in by_hand]
    columns["author"] = [change.program or change.user or change.tool for change in by_hand]
    columns["terms"] = [" ".join((*change.list_terms(), change.user or change.tool)) for change in by_hand]
    store.insert("edited", columns)
    store.execute(EDITED)


def resolve_nodes(rows: DuckDBPyRelation, wanted: Sequence[str]) -> tuple[str, ...]:
    """Return the values of the column `node`, or those that the user named, a star standing for anything."""
    every = tuple(name for (name,) in rows.project("node").distinct().order("node").fetchall())
    if not wanted:
        return every
    found = rows.filter(fields.match_any_value("node", list(wanted)))
    some = {name for (name,) in found.project("node").distinct().fetchall()}
    for name in wanted:
        if "*" not in name and name.lower() not in {node.lower() for node in some}:
            raise PcmklogError(f"There is no node {name}; the nodes are {', '.join(every) or 'not known'}.")
    return tuple(node for node in every if node in some)


def resolve_time_range(
    store: Store,
    findings: Sequence[Finding],
    wanted: Wanted,
    incidents: Sequence[Incident] = (),
    *,
    of_all_lines: bool = False,
) -> tuple[float, float]:
    """Return the start and end of the requested time range; raise PcmklogError if it is invalid or has no logs.

    The logs are the events, or with `of_all_lines` whatever any program logged.  Around an incident is all of it.
    """
    span = store.one(SPAN_OF_LINES if of_all_lines else SPAN)
    if span is None or span.first is None:
        raise PcmklogError("No event of this bundle has a time, so no time range can be chosen.")
    end = max([span.last, *(one.at for one in findings if one.at)])  # a service's own log may go on for longer
    if not (wanted.since or wanted.until or wanted.around):
        return span.first, end
    from pcmklog.query.timeline import time_parser, zone_hint

    zone, typed = store.range_zone or store.zone, [wanted.around, wanted.since, wanted.until]
    known = time_parser.TimeContext(span.first, end, {finding.id: finding.at for finding in findings}, zone, incidents)
    since, until = known.first, known.last
    if wanted.around:
        since, until = _resolve_around(wanted.around, wanted.within, known, incidents)
    since = time_parser.parse_time(wanted.since, known) if wanted.since else since
    until = time_parser.parse_time(wanted.until, known) if wanted.until else until
    if since > until and wanted.since and wanted.until:
        raise PcmklogError(f"The time range ends before it begins: {wanted.since} is later than {wanted.until}.")
    if since > until or since > known.last or until < known.first:
        first, last = time_parser.format_time(known.first, zone), time_parser.format_time(known.last, zone)
        logs, hint = f"{first} to {last} {zone.name}", zone_hint.describe_other_zone(store, known, typed)
        subject = "The logs" if of_all_lines else "The cluster's messages"
        raise PcmklogError(f"{subject} have nothing in that time range: they cover {logs}. {hint}".rstrip())
    zone_hint.explain_typed_times(store, known, typed, since, until)
    return since, until


def _resolve_around(
    around: str, within: str | None, known: TimeContext, incidents: Sequence[Incident]
) -> tuple[float, float]:
    """Return the time range around a time or a whole incident."""
    from pcmklog.query.timeline import time_parser

    if names_incident(around):
        since, until = date_incident(find_incident(incidents, around))
    else:
        since = until = time_parser.parse_time(around, known)
    margin = time_parser.parse_duration(within) if within else DEFAULT_WITHIN_S
    return since - margin, until + margin


def _heavy(wanted: Wanted) -> Expression | None:
    """The condition of severity; None where everything is shown.  By default what proves a finding is shown anyway."""
    if wanted.min_severity:
        return Column("severity") >= Constant(fields.parse_level(wanted.min_severity))
    if wanted.where:
        return None
    notable = Column("kind").isin(*map(Constant, (*NOTABLE, *load_topics()))) | Column("findings").isnotnull()
    return (Column("severity") >= Constant(fields.parse_level("notice"))) | notable


def _concerns(finding: Finding, nodes: Iterable[str], since: float, until: float) -> bool:
    """Whether a finding is in the stretch and on one of the nodes."""
    whose = {name for name in (finding.node, *finding.nodes) if name}
    return finding.at is not None and since <= finding.at <= until and (not whose or bool(whose.intersection(nodes)))


def _select_by_name(store: Store, findings: Sequence[Finding], names: Sequence[str]) -> list[Finding]:
    """Return the findings that are about one of the names, or that have it in an event of their evidence."""
    pattern = fields.make_name_pattern(names)
    naming = store.connection.table("entry").filter("findings is not null").filter(fields.match_displayed_text(pattern))
    proved = {name for (name,) in naming.project("unnest(findings)").fetchall()}

    def is_about(finding: Finding) -> bool:
        subjects = (finding.node, *finding.nodes, *finding.resources, finding.daemon, *finding.extra.values())
        return any(re.search(pattern, str(text), re.IGNORECASE) for text in (*subjects, finding.quote) if text)

    return [finding for finding in findings if finding.id in proved or is_about(finding)]


def _list_condition_changes(store: Store, nodes: Sequence[str]) -> dict[str, list[ConditionChange]]:
    """Return when the condition of each node changed, or whether it was the DC."""
    views, found = track_node_views(row[:5] for row in store.table("state")), {}
    for node in nodes:
        own = (ConditionChange(since, view.condition, view.dc == node) for since, _, view in views.get(node, ()))
        found[node] = [next(same) for _, same in groupby(own, lambda change: change[1:])]
    return found


@cache
def load_topics() -> Mapping[str, str]:
    """Map each kind of event to its topic, such as quorum or fencing; routine events have none."""
    told = packaged.table(__package__, "topics.toml")
    return {kind: topic for topic, kinds in told.items() for kind in kinds}
