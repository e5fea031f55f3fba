"""A network card hung or was reset.

## What it finds
What the kernel logs when a card stops sending: `Detected Hardware Unit Hang`, `NETDEV WATCHDOG: ... transmit queue
... timed out`, `Reset adapter`. It is an error if Corosync lost a link or the token within a minute, else a warning.

## Why it matters
The interface sends nothing until the card is reset, although its link stays up. If the cluster uses it, the node is
cut off from the others, loses quorum and is fenced.

## What to do
1. [asks] Check how often it happened on <node>, and on which interface:
   @search-all-kernel-logs pattern='hang|NETDEV WATCHDOG|reset adapter'
2. For e1000e and igb cards, switch off segmentation offload, and make it permanent in the network configuration:
   @disable-offload
3. [interrupts: network] Update the card's firmware and the kernel; replace the card if it happens again.
4. [changes] Add a second Corosync link on a different network card.
"""

from collections.abc import Iterator

from pcmklog.common.windows import KERNEL_REPEAT_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.episodes import fill_in_node, group_episodes
from pcmklog.state.virtual_time import fill_in_times, get_real_time
from pcmklog.store import Query, Store
from pcmklog.words import clock, listing, times

UNNAMED = "an unnamed node"
NOTICED = Query(
    requires="knet.link_down | totem.token_lost | rrp.ring_faulty | totem.interface_down | totem.retransmit",
    sql="""
select id, node, ts from event
where kind in ('knet.link_down', 'totem.token_lost', 'rrp.ring_faulty', 'totem.interface_down', 'totem.retransmit')
""",
)
_noticed = index_by_time(NOTICED)


@rule("SYS958", "network-card-hung", "error", reads=("kernel.nic_hung", "kernel.booted"))
def network_card_hung(store: Store) -> Iterator[Finding]:
    """Report network cards that hung or were reset; a node's kernel messages within minutes are one finding."""
    for node, group in group_episodes(
        fill_in_node(fill_in_times(store.events("kernel.nic_hung")), UNNAMED), KERNEL_REPEAT_S
    ):
        first, last = get_real_time(group[0].ts), get_real_time(group[-1].ts)
        cards = listing(event.fields["interface"] for event in group if event.fields.get("interface"))
        after = _noticed(store).between([node], first - 5, last + 60) if first is not None and last is not None else []
        noticed = [row.id for row in after[:3]]
        count = len({round(event.ts) for event in group})  # kernel and driver both tell of one hang
        again = f" ({times(count)})" if count > 1 else ""
        yield Finding(
            node if node != UNNAMED else None,
            f"Network card {cards or 'of an unknown name'} hung on {node} at {clock(first)}{again}.",
            at=first,
            until=last if last != first else None,
            evidence=(*(event.id for event in group[:MAX_REPEATS]), *noticed),
            severity=None if noticed else "warning",
        )
