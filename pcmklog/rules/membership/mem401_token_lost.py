"""The token timed out, and the nodes had to form a new membership.

## What it finds
`A processor failed, forming new configuration` (OpenAIS: `The token was lost`): no token arrived within the timeout.
Lines of several nodes, and timeouts within seconds of each other, are one finding. `Token has not been received in`
alone is only a delay. A lost member is named only if the log shows the new membership.

## Why it matters
No resource is started or moved until the new membership has formed. A member that does not come back in time is
fenced, and its resources are recovered on another node.

## What to do
1. [asks] Find out why the token timed out. Look for a crash, a paused host or a network failure:
   @show-links on=each
   @show-interface-counters on=each
2. [changes] If all members came back and the hosts were only busy, raise `totem.token` in corosync.conf on all nodes
   above the length of the pause. If `consensus` or `SBD_DELAY_START` is set, increase that value too.
   @goal corosync-reloaded edits=totem.token when='If you have raised the timeout'
3. [changes] If there is only one knet link, add a second link on separate hardware.
"""

from collections import Counter
from collections.abc import Iterator

from pcmklog.common.spans import split_runs
from pcmklog.database.near import index_by_time
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.membership.member_losses import list_member_losses, select_losses
from pcmklog.state.virtual_time import get_real_time, pair_with_times
from pcmklog.store import Store
from pcmklog.words import clock, listing, times

EPISODE = 15.0  # seconds from one loss to the next within one episode
NEW_RING = 30.0  # seconds in which the new membership is formed
# Only the releases that list who joined and left, and the plugin, say that nobody did.
COMPLETE = """
select id, node, ts from event
where (kind = 'totem.membership_formed' and contains(text, 'formed. Members') and coalesce(fields->>'left', '') = '')
  or (kind = 'plugin.membership_stable' and fields->>'left' = '0')
order by ts, id
"""
_complete = index_by_time(COMPLETE)
LATE = "select id, node, ts from event where kind = 'totem.token_late' order by ts, id"
_late = index_by_time(LATE)
BEFORE = 10.0  # seconds before a loss in which the token was late


@rule("MEM401", "token-lost", "error", reads=("totem.membership_formed", "totem.token_lost"))
def token_lost(store: Store) -> Iterator[Finding]:
    """Report losses of Corosync's token; those of one ring at about the same time are one finding."""
    losses = pair_with_times(store.events("totem.token_lost"))
    for group in split_runs(losses, lambda last, loss: loss[1] - last[1] <= EPISODE):
        yield _finding(store, [event for event, _ in group], group[0][1], group[-1][1])


def _finding(store: Store, group: list[Event], first: float, last: float) -> Finding:
    nodes = sorted({event.node for event in group if event.node is not None})
    rounds = max(Counter(event.node for event in group).values())
    timeout = next((event.fields["ms"] for event in group if event.fields.get("ms")), None)
    after = f" ({timeout} ms)" if timeout else ""
    where = f" on {listing(nodes)}" if nodes else ""
    again = f", {times(rounds)}" if rounds > 1 else ""
    losses = select_losses(list_member_losses(store), first, last + NEW_RING)
    lost = {loss.peer for loss in losses if loss.observer in (*nodes, "")}
    extra = {"lost node": min(lost)} if len(lost) == 1 and lost.isdisjoint(("", *nodes)) else {}
    complete = not lost and bool(_complete(store).between(nodes, first, last + NEW_RING))
    at = ", first at" if complete and last - first > 1 else " at"  # a node that was paused logs it afterwards
    late = [row.id for row in _late(store).between(nodes, first - BEFORE, last)]
    return Finding(
        None,
        f"The Corosync token timed out{after}{where}{at} {clock(get_real_time(first))}{again}"
        f"{', but no node dropped out of the cluster' if complete else ''}.",
        at=get_real_time(first),
        until=get_real_time(last) if last - first > 1 else None,
        evidence=(*(event.id for event in group), *late),
        nodes=tuple(nodes),
        severity="warning" if complete else None,
        advice=get_advice("MEM401", "known-node") if extra else "",
        extra=extra,
    )
