"""The clock of a node ran too fast or too slow.

## What it finds
An offset from the other nodes that grows or shrinks steadily from one common membership to the next, with its rate.

## Why it matters
The longer the log, the less its timestamps can be compared with those of other nodes. A time service may later
correct the clock with a jump.

## What to do
1. [asks] Check time synchronisation on <node>:
   @show-time-sync
2. [changes] On a virtual machine check the clock source, and disable a second time service such as that of the guest
   tools:
   @show-clock-source
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.store import Query, Store

DRIFTS = Query(
    requires="clock_anchor",
    sql="""
select c.node, c.reference, c.drift_ppm, min(a.ahead_s) as least, max(a.ahead_s) as most,
  list(a.event order by a.event) as events,
  list(a.peer_event order by a.peer_event) as peers
from clock c join clock_anchor a on a.node = c.node
where c.drift_ppm is not null
group by all having max(a.ahead_s) - min(a.ahead_s) >= ?
order by c.node
""",
)
MIN_REPORTED_DRIFT_S = 0.5  # what a clock gains in days on its own is no fault
PPM = 1e6


@rule("CLK904", "clock-drift", "warning", reads=("totem.membership_formed", "plugin.membership_stable"))
def clock_drift(store: Store) -> Iterator[Finding]:
    """Report nodes whose clock steadily gained or lost time against another node's."""
    for row in store.rows(DRIFTS, MIN_REPORTED_DRIFT_S):
        rate = row.drift_ppm / PPM * 1000
        yield Finding(
            row.node,
            f"The clock of {row.node} {'gained' if rate > 0 else 'lost'} {abs(rate):.1f} ms each second "
            f"compared with {row.reference} ({row.least:+.1f} s to {row.most:+.1f} s).",
            evidence=tuple(dict.fromkeys((*row.events, *row.peers))),
            nodes=(row.node, row.reference),
        )
