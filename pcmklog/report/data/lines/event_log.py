"""All events of all nodes in the order of time, in columns that are small enough to be browsed in a page.

What repeats is one row with a count; where there is more than a page can hold, what is severe or near to a finding
stays, and what was left out is counted.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

import numpy as np

from pcmklog.model import Finding, Section
from pcmklog.report.data.lines.applications import identify_application
from pcmklog.report.data.lines.blocks import measure_distances
from pcmklog.store import Row, Store

MOST_BYTES = 1_100_000  # of the texts, and of the columns as they are written
MOST_EVENTS = 100_000
ROW = 26  # bytes of a row in the columns, about
REPEATED_LINE_S = 30.0  # from one line to the next equal line that is still a repetition
LONGEST = 400  # letters of a text; file and line lead to the rest
LEVELS = ("emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace")
WHOLE = "select count(*) as n, count(*) - count(ts) as undated from event"
KEY_KINDS = (
    "corosync.started",
    "corosync.exited",
    "pacemakerd.started",
    "pacemakerd.stopping",
    "pacemakerd.stopped",
    "child.forked",
    "child.exited",
    "child.signalled",
    "child.respawned",
    "child.exec_failed",
    "child.fork_failed",
    "controller.state",
    "totem.token_lost",
    "totem.membership_formed",
    "quorum.gained",
    "quorum.lost",
    "plugin.refused",
    "plugin.mcp_mode",
    "system.booted",
    "pacemaker.messaging_lost",
    "fencing.succeeded",
    "fencing.failed",
    "fencing.wanted",
)
"""Events that rank at least as high as a notice, whatever their level."""
RANK = f"least(coalesce(list_position({[*LEVELS]}, level), 7), if(kind in {KEY_KINDS}, 6, 9))"
# More than a page can hold, few enough to be compared with each other.
SOME = f"""
create or replace temp table browsed as
with moment as (select unnest(?::double[]) as ts)
select e.id
from event e asof left join moment before on e.ts >= before.ts asof left join moment after on e.ts <= after.ts
where e.ts is not null
order by e.id not in (select unnest(?::bigint[])), {RANK}, least(e.ts - before.ts, after.ts - e.ts) nulls last, e.id
limit ?
"""  # noqa: S608 - constants
MEASURES = f"""
select id, ts, hash(node, daemon, level, left(text, {LONGEST})) as wording, {RANK} as rank,
  least(length(text), {LONGEST}) as size
from event where {{chosen}} order by id
"""  # noqa: S608 - constants
DETAILS = """
select e.id, e.node, e.daemon, e.level, e.kind, left(e.text, ?) as text, s.path, s.first_line + e.line - 1 as at_line,
  e.digits = 0 or (e.digits < 0 and e.logged % 1 = 0) as is_coarse,
  e.logged + coalesce(x.utc_offset, z.utc_offset, 0) as face
from event e join source s on s.id = e.source left join node_zone z on z.node = e.node
left join zone_shift x on x.source = e.source and x.line = e.line
where e.id in (select unnest(?::bigint[]))
"""


class Runs(NamedTuple):
    """Runs of equal events as columns; `id` is the lowest of each, and `rank` is 0 if one of them is evidence."""

    id: np.ndarray
    ts: np.ndarray
    times: np.ndarray
    rank: np.ndarray
    size: np.ndarray

    def select(self, positions: np.ndarray) -> Runs:
        """Return the runs at these positions."""
        return Runs(*(column[positions] for column in self))


def build_event_log(store: Store, findings: Sequence[Finding], *, application_lines: bool = True) -> Section:
    """Return the report key `events`: the events of all nodes in chronological order, as compact columns.

    Columns are texts with a number for each row, parted by blanks: places in the lists beside them, or what their
    names say.  `at` is in milliseconds since the row before; `shift` leads to the milliseconds by which the clock face
    of the writer is ahead of UTC.  `coarse` is 1 if the logs have only the second of a row.
    """
    by_event = {
        proof: finding.id for finding in reversed(findings) for proof in finding.evidence if isinstance(proof, int)
    }
    moments = sorted({finding.at for finding in findings if finding.at is not None})
    whole = store.one(WHOLE)
    assert whole is not None
    chosen = "ts is not null"
    if whole.n > MOST_EVENTS:
        store.execute(SOME, moments, [*by_event], MOST_EVENTS)
        chosen = "id in (from browsed)"
    runs = _keep_fitting(_find_runs(store, chosen, [*by_event]), moments)
    details = {row.id: row for row in store.rows(DETAILS, LONGEST, runs.id.tolist())}
    left_out = whole.n - whole.undated - int(runs.times.sum())
    if not application_lines:
        own = [row.id for row in details.values() if identify_application(row.daemon or "", row.text) is None]
        runs = runs.select((runs.rank == 0) | np.isin(runs.id, own))
    return _columns(runs, [details[event] for event in runs.id.tolist()], by_event) | {
        "events": whole.undated + left_out + int(runs.times.sum()),
        "undated": whole.undated,
        "left_out": left_out,
    }


def _find_runs(store: Store, chosen: str, proofs: Sequence[int]) -> Runs:
    """Group the events that meet the SQL condition `chosen`; only numbers are sorted, no texts."""
    ids, ts, wordings, ranks, sizes = store.arrays(MEASURES.format(chosen=chosen))
    order = np.lexsort((ts, wordings))
    ts, wordings = ts[order], wordings[order]
    is_fresh = np.ones(len(order), bool)
    is_fresh[1:] = (wordings[1:] != wordings[:-1]) | (np.diff(ts) > REPEATED_LINE_S)
    begins = np.flatnonzero(is_fresh)
    times, lowest = np.diff(begins, append=len(order)), np.minimum.reduceat(order, begins)
    has_proof = np.logical_or.reduceat(np.isin(ids[order], proofs), begins)
    return Runs(ids[lowest], ts[begins], times, np.where(has_proof, 0, ranks[lowest]), sizes[lowest])


def _keep_fitting(runs: Runs, moments: Sequence[float]) -> Runs:
    """Return the runs that a page holds, in order of time; they are chosen by rank, then by nearness to a moment."""
    wanted = np.lexsort((runs.id, runs.ts, measure_distances(runs.ts, runs.ts, np.array(moments)), runs.rank))
    kept = runs.select(wanted[np.cumsum(runs.size[wanted] + ROW) <= MOST_BYTES])
    return kept.select(np.lexsort((kept.id, kept.ts)))


def _to_milliseconds(seconds: np.ndarray) -> list[int]:
    return [*np.rint(seconds * 1000).astype(np.int64).tolist()]


def _columns(runs: Runs, rows: Sequence[Row], by_event: Mapping[int, str]) -> Section:
    lists: dict[str, dict[Any, str]] = {name: {} for name in ("nodes", "daemons", "levels", "files", "texts", "shifts")}

    def places(name: str, values: Iterable[Any]) -> str:
        column = [*values]
        known = lists[name] = {value: str(place) for place, value in enumerate(dict.fromkeys(column))}
        return " ".join([known[value] for value in column])

    milliseconds = _to_milliseconds(runs.ts)
    repeated = np.flatnonzero(runs.times > 1).tolist()
    columns = {
        "at": " ".join(str(later - earlier) for earlier, later in pairwise(milliseconds[:1] + milliseconds)),
        "shift": places("shifts", _to_milliseconds(np.array([row.face for row in rows]) - runs.ts)),
        "node": places("nodes", (row.node or "" for row in rows)),
        "daemon": places("daemons", (row.daemon or "" for row in rows)),
        "level": places("levels", (row.level or "" for row in rows)),
        "text": places("texts", (row.text for row in rows)),
        "file": places("files", (row.path for row in rows)),
        "line": " ".join(str(row.at_line) for row in rows),
        "coarse": " ".join("1" if row.is_coarse else "0" for row in rows),
    }
    return {
        "first": milliseconds[0] if rows else None,
        "rows": len(rows),
        **{name: [*known] for name, known in lists.items()},
        "columns": columns,
        "times": {str(place): runs.times.item(place) for place in repeated},
        "proofs": {str(place): by_event[row.id] for place, row in enumerate(rows) if row.id in by_event},
    }
