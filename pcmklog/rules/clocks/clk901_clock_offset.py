"""The clock of a node was wrong compared with the other nodes.

## What it finds
A node whose timestamps of common memberships differ by more than a second from those of the reference node, with
which most others agree. Differences of whole hours are a time zone (CLK903); a changing offset is CLK902 or CLK904.

## Why it matters
The services are not affected, but timestamps of two nodes cannot be compared; this report shows them corrected.
Pacemaker's failure timeouts, date rules and fencing history are wrong too.

## What to do
1. [asks] Check time synchronisation on <node>:
   @show-time-sync
2. If it is off, switch it on:
   @enable-time-sync
3. [changes] Let the cluster wait at boot for a synchronised clock. With systemd, pacemaker.service is ordered after
   time-sync.target, which takes effect only if a service such as chrony-wait is enabled.
"""

from collections.abc import Iterator

from pcmklog.database.rows import sort_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import duration

MIN_REPORTED_OFFSET_S = 1.0  # a smaller offset does not change the order of lines with whole seconds
ANCHORS = """
select e.id from event e
where e.kind in ('totem.membership_formed', 'plugin.membership_stable') and e.node in (?, ?) and e.fields->>'ring' in (
  select o.fields->>'ring' from event o
  where o.kind = e.kind and o.node in (?, ?) and o.fields->>'ring' is not null
  group by 1 having count(distinct o.node) = 2
)
order by e.ts, e.id limit 24
"""


@rule("CLK901", "clock-offset", "warning", reads=("totem.membership_formed", "plugin.membership_stable"))
def clock_offset(store: Store) -> Iterator[Finding]:
    """Report nodes whose clock was offset, as shown by the times at which they logged the same memberships."""
    stepped = {row.node for row in store.table("clock_step")}
    for row in sort_rows(store.table("clock"), "node"):
        if abs(row.offset_s) <= MIN_REPORTED_OFFSET_S or row.reference in (None, row.node) or row.node in stepped:
            continue
        proof = [e.id for e in store.rows(ANCHORS, row.node, row.reference, row.node, row.reference)]
        way = "ahead of" if row.offset_s > 0 else "behind"
        yield Finding(
            row.node,
            f"The clock of {row.node} was {duration(abs(row.offset_s))} {way} that of {row.reference}"
            f"{' and drifted' if row.drift_ppm else ''}.",
            evidence=tuple(proof),
            nodes=(row.node, row.reference),
            extra={"offset_s": f"{row.offset_s:.3f}"},
        )
