"""What fence agents wrote when they could not do their work: the reason behind `Error occurred` and `returned 1`."""

from __future__ import annotations

import re
from bisect import bisect_left
from collections import Counter
from typing import NamedTuple

from pcmklog.store import Query, Row, Store, once

TROUBLE = re.compile(
    r"(?i)fail|unable|cannot|can't|could not|couldn't|denied|refused|tim(?:ed|e)[ -]?out|not found|unreachable|missing|"
    r"no (?:route|plug|such|power|response)|invalid|error|unauthori[sz]ed|forbidden|expired|credential|"
    r"not (?:permitted|allowed|responding|authori[sz]ed)|connection (?:lost|closed|reset)"
)
HARMLESS = re.compile(
    r"(?i)ignoring unknown option|unknown option|deprecat|please use '-h'|insecurerequestwarning|\b(?:debug|info)\b *:|"
    r"errors?=0|retry"
)
# What the operating system or the device answered, which says more than that the agent failed.
SPECIFIC = re.compile(r"(?i)no such file|permission denied|connection refused|no route to host")
# What logging of the agent puts before its own sentence.
LEAD = re.compile(
    r"(?:\d{4}-\d\d-\d\d[ T][\d:.,]+ *)?(?:(?:ERROR|CRITICAL|WARNING|Error)\b *:? *)?(?:Failed: *)?(?:Message: *)?"
)
SAID = Query(
    requires="fencing.agent_failed | fencing.agent_said | log.unexplained | agent.complained",
    sql="""
select id, ts, node, coalesce(fields->>'agent', daemon) as agent, coalesce(fields->>'text', text) as said,
  kind <> 'fencing.agent_said' and (starts_with(daemon, 'fence_') or starts_with(daemon, 'external/')) as failed
from event
-- without a program in front only what no other program says
where kind = 'fencing.agent_said' and contains(text, 'stderr') or kind = 'fencing.agent_failed' and (
  starts_with(daemon, 'fence_') or starts_with(daemon, 'external/')
  or regexp_matches(text, '^(ERROR: )?(Failed: |Unable to connect/login|Connection (timed|lost))'))
  -- the plugins of cluster-glue log their errors themselves
  or kind in ('log.unexplained', 'agent.complained') and level <> 'warning' and starts_with(daemon, 'external/')
order by ts nulls first, id
""",
)

CALLED = re.compile(r"(?i)stonith|fence_|fencing")
DEVICES = """
select fields->>'device' as name from event where kind like 'fencing.device%'
union select name from snapshot_fact where subject = 'resource' and action like 'stonith:%'
"""


class Complaint(NamedTuple):
    """A line that an agent wrote on its standard error, without what its logging puts before it."""

    event: int
    ts: float | None
    node: str | None
    agent: str
    text: str


@once
def complaints(store: Store) -> list[Complaint]:
    """All of them, in the order of time; those without a time come first."""
    return [
        Complaint(row.id, row.ts, row.node, row.agent or "of the device", plain(row.said))
        for row in store.rows(SAID)
        if row.said and _is_complaint(row) and not HARMLESS.search(row.said)
    ]


def _is_complaint(row: Row) -> bool:
    """Whether it names a trouble; `Failed: 0 units` is no agent's, but a line of `systemctl status`."""
    if row.failed and row.agent:
        return True
    return TROUBLE.search(row.said if row.agent else plain(row.said)) is not None


def plain(text: str) -> str:
    """The agent's own sentence.

    >>> plain("2026-05-12 08:41:53,398 ERROR: Failed: Unable to connect/login to fencing device")
    'Unable to connect/login to fencing device'
    """
    return text[LEAD.match(text).end() :].strip(" .") or text.strip()  # type: ignore[union-attr]


def between(store: Store, first: float, last: float) -> list[Complaint]:
    """Those of a time range."""
    known = complaints(store)
    return known[bisect_left(known, first, key=_time) : bisect_left(known, last, key=_time)]


def reason(said: list[Complaint]) -> str:
    """What was said most often; of equals the fullest answer of the system, else the first.  Empty for nothing."""
    counts = Counter(one.text for one in said)
    return max(counts, key=lambda text: (counts[text], len(text) if SPECIFIC.search(text) else 0), default="")


def _time(one: Complaint) -> float:
    return one.ts if one.ts is not None else float("-inf")


@once
def _devices(store: Store) -> frozenset[str]:
    return frozenset(row.name for row in store.rows(DEVICES) if row.name)


def is_device(store: Store, resource: str) -> bool:
    """Whether a resource is a fencing device; where nothing else says so, people call them so."""
    return resource in _devices(store) or CALLED.search(resource) is not None
