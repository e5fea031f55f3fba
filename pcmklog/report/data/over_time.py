"""The report's keys about activity over time: runs of daemons, key messages, memberships, and amount of logging."""

from collections.abc import Sequence
from math import isfinite

from pcmklog.database.rows import sort_rows
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.model import GRAVE, Finding, Section
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.gaps import Gap
from pcmklog.store import Query, Row, Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import load_kinds
from pcmklog.words import format_iso, natural

MOST_MARKS = 1500  # more events than this are counted together, see `_coarseness`
MARKED_SUBJECTS = ("software", "membership", "fencing")
BUCKETS = 200  # of each strip of density
ROOM = 0.5  # how much of its own length the strip around the findings has on each side
MIN_STRIP_S = 60.0  # the length of that strip
MARKED = """
create or replace temp table marked as
select id, node, daemon, kind, ts, left(text, 200) as text from event
where id in (select unnest(?::bigint[])) and ts is not null and node is not null
"""
# Events of one kind of one daemon in one stretch of so many seconds are one mark; each its own where that is 0.
MARKS = """
select node, daemon, kind, min(ts) as first, max(ts) as last, count(*) as count, arg_min(text, (ts, id)) as text,
  arg_min(id, (ts, id)) as event
from marked, (select ?::double as step)
group by node, daemon, kind, case when step > 0 then floor(ts / step) else id end
order by first, event
"""
# Lines that are events; one fact that several files of a node tell is counted once.
DENSITY = """
select node, floor((ts - ?) / ?)::integer as bucket, count(*) as lines,
  count(*) filter (level in ('emerg', 'alert', 'crit', 'error')) as severe
from event where node is not null and ts >= ? and ts <= ?
group by node, bucket order by node, bucket
"""
LOGS = """
select node, min(first_ts) as first, max(last_ts) as last from source
where node is not null and role = 'log' and classified > 0 and first_ts is not null group by node order by node
"""
HOLES = Query(
    requires="rotation",
    sql="""
select h.node, h.began, h.until, h.missing, o.path as older, n.path as newer
from log_hole h join source o on o.id = h.older join source n on n.id = h.newer where h.began < h.until
order by h.node, h.began
""",
)


def build_over_time_keys(store: Store, findings: Sequence[Finding]) -> Section:
    """Return the keys `timeline`, `marks`, `memberships`, `logs` and `density`."""
    return {
        "timeline": _lives(store),
        "marks": [*_events(store), *map(_mark, (finding for finding in findings if finding.at is not None))],
        "memberships": list_memberships(store),
        "logs": _logs(store),
        "density": _densities(store, findings),
    }


def _lives(store: Store) -> list[Section]:
    return [
        {
            "node": row.node,
            "lane": row.daemon,
            "began": format_iso(row.began),
            "ended": format_iso(row.ended),
            "how": row.how,
            "title": f"{row.daemon}{f' [{row.pid}]' if row.pid else ''}",
        }
        for row in sort_rows(store.table("life"), "node", "began", "id")
        if row.began is not None or row.ended is not None
    ]


def _events(store: Store) -> list[Section]:
    """Return the messages that show the timeline's entries about the cluster.  Of too many, several share a mark."""
    entries = (entry for entry in read_timeline(store) if load_kinds()[entry.kind].subject in MARKED_SUBJECTS)
    store.execute(MARKED, [entry.proofs[0] for entry in entries if isinstance(entry.proofs[0], int)])
    rows = store.rows(MARKS, _coarseness(store))
    proofs = store.evidences([row.event for row in rows], most=1)
    return [
        {
            "node": row.node,
            "lane": row.daemon,
            "at": format_iso(row.first),
            "until": format_iso(row.last) if row.count > 1 else None,
            "count": row.count,
            "kind": row.kind,
            "text": row.text,
            "severity": None,
            "finding": None,
            "evidence": next((build_evidence_row(line) for line in lines), None),
        }
        for row, lines in zip(rows, proofs, strict=True)
    ]


def _coarseness(store: Store) -> float:
    """The seconds in which events of a kind have to be one mark, so that the marks are few enough; 0 for none."""
    all_of_it = store.one("select count(*) as n, max(ts) - min(ts) as length from marked")
    assert all_of_it is not None
    if all_of_it.n <= MOST_MARKS:
        return 0.0
    step = max(1.0, float(all_of_it.length) / MOST_MARKS)
    while True:
        left = store.one("select count(distinct (node, daemon, kind, floor(ts / ?))) as n from marked", step)
        assert left is not None
        if left.n <= MOST_MARKS or step > all_of_it.length:
            return step
        step *= 2


def _mark(finding: Finding) -> Section:
    return {
        "node": finding.node or (finding.nodes[0] if finding.nodes else None),
        "lane": "findings",
        "at": format_iso(finding.at),
        "until": None,
        "count": 1,
        "kind": finding.code,
        "text": finding.title,
        "severity": finding.severity,
        "finding": finding.id,
        "evidence": None,
    }


def list_memberships(store: Store) -> list[Section]:
    """Return the memberships that the cluster formed, in chronological order."""
    rows: list[Row] = store.rows(
        Query(
            "select m.*, e.logged from membership m join event e on e.id = m.event order by m.ts, m.ring, m.event",
            requires="membership",
        )
    )
    proofs = store.evidences([row.event for row in rows], most=1)
    return [
        {
            "ring": row.ring,
            "at": format_iso(row.ts),
            "logged_at": format_iso(row.logged),
            "members": sorted(row.members or (), key=natural),
            "joined": sorted(row.joined or (), key=natural),
            "left": sorted(row.gone or (), key=natural),
            "evidence": build_evidence_row(proof[0]) if proof else None,
        }
        for row, proof in zip(rows, proofs, strict=True)
    ]


def _logs(store: Store) -> list[Section]:
    """From when to when each node's logs of the cluster go, and where a part of them is known to be missing."""
    holes: dict[str, list[Section]] = {}
    for row in store.rows(HOLES):
        holes.setdefault(row.node, []).append(
            {
                "began": format_iso(row.began),
                "until": format_iso(row.until),
                "files": row.missing,
                "older": row.older,
                "newer": row.newer,
            }
        )
    return [
        {
            "node": row.node,
            "began": format_iso(row.first),
            "ended": format_iso(row.last),
            "holes": holes.get(row.node, []),
            "gaps": [_build_gap_row(gap) for gap in find_coverage(store).list_gaps(row.node) if gap.witnesses],
        }
        for row in store.rows(LOGS)
    ]


def _build_gap_row(gap: Gap) -> Section:
    return {
        "began": format_iso(gap.began) if isfinite(gap.began) else None,
        "until": format_iso(gap.until) if isfinite(gap.until) else None,
        "witnesses": [{"at": format_iso(one.ts), "node": one.peer, "kind": one.kind} for one in gap.witnesses],
    }


def _densities(store: Store, findings: Sequence[Finding]) -> list[Section]:
    """How many lines each node logged in equal stretches: of all the time, and finer around the findings."""
    ends = store.one("select min(ts) as first, max(ts) as last from event where node is not null")
    if ends is None or ends.first is None:
        return []
    strips = [(ends.first, ends.last)]
    dated = [(finding.at, finding.severity) for finding in findings if finding.at is not None]
    if times := [at for at, severity in dated if severity in GRAVE] or [at for at, _ in dated]:
        room = max(MIN_STRIP_S, ROOM * (max(times) - min(times)))
        near = max(ends.first, min(times) - room), min(ends.last, max(times) + room)
        if 0 < near[1] - near[0] < (ends.last - ends.first) / 2:
            strips.append(near)
    return [_density(store, first, last) for first, last in strips]


def _density(store: Store, first: float, last: float) -> Section:
    """One strip; of a node only the stretches in which it logged, as [number, lines, severe lines]."""
    step = max(0.001, (last - first) / (BUCKETS - 1))
    nodes: dict[str, list[list[int]]] = {}
    for row in store.rows(DENSITY, first, step, first, last):
        nodes.setdefault(row.node, []).append([row.bucket, row.lines, row.severe])
    return {
        "began": format_iso(first),
        "step": round(step, 6),
        "nodes": [{"node": node, "lines": found} for node, found in nodes.items()],
    }
