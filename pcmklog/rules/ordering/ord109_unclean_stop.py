"""A node, or Pacemaker as a whole, went down uncleanly.

## What it finds
A node whose log breaks off without a shutdown while the cluster was running, and continues with a boot or a new
Corosync, or not at all although the other nodes lost or fenced it; and a pacemakerd that was killed or crashed. A log
that only ends because the logs were collected then is not reported. A crash of Corosync alone is ORD101. The end of a
quiet log is not the time of death: that is taken from the token timeout of the other nodes, or given as a range.
A node that fell silent and was fenced before it booted may also have hung, or only its Corosync; the title says so.
A run of NUL bytes that a log of the node has at that time is the mark of a hard reset.

## Why it matters
All services of the node were cut off: file systems and databases have to recover. The other nodes could take over
only after fencing.

## What to do
1. [asks] Find out why <node> stopped responding: a hang or kernel crash, a loss of power, or a reset by a watchdog, an
   operator or the hypervisor. List its boots, and check whether it was fenced before it fell silent:
   @list-boots
   @show-fencing-history
2. [reads] Read the end of the previous boot on <node>, if its journal is persistent:
   @read-log
3. [asks] Check the event log of the management controller (BMC) of <node> for that time. For a virtual machine, check
   the hypervisor's log instead. A power loss, reset or hardware fault is recorded only there:
   @show-bmc-events
   If that log has no entry before the node was fenced, the node or its Corosync probably hung. In that case, check
   your monitoring for high load, swapping or stalled storage at that time.
4. [asks: kernel] Look in its kernel log for errors of file systems and DRBD before the node runs resources again.
   @goal node-runs
"""

from collections.abc import Container, Iterator, Sequence
from math import inf

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.known.lines import is_short_input
from pcmklog.rules.ordering._breaks import Ending, UncleanStop, find_node_breaks, find_pacemakerd_breaks
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.nodes.absences import read_absences
from pcmklog.store import Store
from pcmklog.words import clock

ENDINGS: dict[Ending, str] = {
    "unasked": "went down uncleanly",
    "unasked-or-hung": "went down uncleanly or hung",
    "silent": "stopped responding",
    "silent-remote": "stopped responding",
    "in-shutdown": "terminated during its shutdown",
    "reset-in-shutdown": "was reset during its shutdown",
}
PAGE_CACHE_FLUSH_S = 35.0  # in which the lines of a node that is only cut off reach its disk
MOST_AROUND = 200  # ends whose surroundings are looked up
# For each end the last lines of each daemon before it and the first ones behind it, and what the peers said.
AROUND = """
with gone as (
  select unnest(?::integer[]) as place, unnest(?::varchar[]) as node, unnest(?::double[]) as last,
    unnest(?::double[]) as back
), step as (  -- with half minutes that are equal the events are gone through once, however many ends there are
  select distinct place, node, last, back, floor(moment / 30) as half_minute
  from (select *, unnest([last - 3, last, last + 12, back, back + 30]) as moment from gone)
), own as (
  select g.place, g.last, e.id, e.ts, row_number() over (
    partition by g.place, e.daemon, e.ts <= g.last
    order by abs(e.ts - case when e.ts <= g.last then g.last else g.back end), e.id
  ) as nth
  from step g join event e on e.node = g.node and floor(e.ts / 30) = g.half_minute
  where e.ts between g.last - 3 and g.last or e.ts between g.back and g.back + 30
), told as (
  select place, last, id, ts, 0 as peer from own where nth <= 3
  union all
  select g.place, g.last, e.id, e.ts, 1 as peer from step g join event e on floor(e.ts / 30) = g.half_minute
  where e.node <> g.node and e.ts between g.last - 3 and g.last + 12
    and (e.ts >= g.last - 1 or e.kind <> 'fencing.not_matched') and e.kind in (
      'totem.left_without_leave', 'fencing.not_matched', 'fencing.succeeded', 'dc.left', 'totem.token_lost')
)
select place, id from told
qualify row_number() over (partition by place order by peer, abs(ts - last), id) <= 36
order by place, peer, abs(ts - last), id
"""


@rule(
    "ORD109",
    "unclean-stop",
    "critical",
    reads=("corosync.started", "pacemakerd.started", "system.booted", "totem.left_without_leave"),
)
def unclean_stop(store: Store) -> Iterator[Finding]:
    """Report nodes that went down uncleanly, then deaths of pacemakerd on nodes that stayed up."""
    gone = find_node_breaks(store)
    ends = [*gone, *find_pacemakerd_breaks(store, gone)]
    around = _around(store, ends[:MOST_AROUND])
    for place, found in enumerate(ends):
        is_of_node = found.what == "node"
        subject = f"Node {found.node}" if is_of_node else f"pacemakerd on {found.node}"
        yield Finding(
            found.node,
            f"{subject} {ENDINGS[found.ending]}{found.when and ' '}{found.when}.{found.how and f' {found.how}.'}",
            at=found.at,
            until=found.back if found.back is not None and found.back > found.at else None,
            evidence=tuple(dict.fromkeys((*found.proofs, *around.get(place, ())))),
            extra={"stopping": found.stopping} if found.stopping else {},
            advice=get_advice("ORD109", "cut-off") if found.ending == "silent-remote" else "",
            variant="crashed-or-hung" if found.may_have_hung else "" if is_of_node else "pacemakerd",
        )
    yield from _report_silent(store, {end.node for end in ends})


def _report_silent(store: Store, told: Container[str]) -> Iterator[Finding]:
    """Yield the fenced nodes of an excerpt whose log goes from before their loss straight to their boot."""
    for away in read_absences(store) if is_short_input(store) else ():
        if (
            away.node in told
            or not (away.lost and away.fenced and away.booted)
            or away.fenced - away.lost < PAGE_CACHE_FLUSH_S
        ):
            continue
        lines = [one for one in read_lines(store, away.node, -inf, away.booted - 1) if one.node == away.node]
        if lines and 0 < away.lost - lines[-1].ts <= find_loss_detection_s(store):
            yield Finding(
                away.node,
                f"Node {away.node} crashed, hung or lost power after {clock(lines[-1].ts)}. It logged nothing, not "
                f"even the loss of its peer, until its boot at {clock(away.booted)}.",
                at=lines[-1].ts,
                until=away.booted,
                evidence=(lines[-1].proof,),
                advice=get_advice("ORD109", "silent"),
                confidence=0.7,
            )


def _around(store: Store, ends: Sequence[UncleanStop]) -> dict[int, list[int]]:
    """The events around each end, by its place in the list."""
    around: dict[int, list[int]] = {}
    if ends:
        backs = [end.at if end.back is None else end.back for end in ends]
        asked = [*range(len(ends))], [end.node for end in ends], [end.since for end in ends], backs
        for row in store.rows(AROUND, *asked):
            around.setdefault(row.place, []).append(row.id)
    return around
