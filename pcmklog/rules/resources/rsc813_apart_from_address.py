"""A service runs on another node than its address.

## What it finds
A service that an order lets start after an IP address, and that ran on the same node as this address until the cluster
moved them to different nodes. No colocation or group joins the address to this service or to any other.

## Why it matters
Clients that connect to the address do not reach the service, although the cluster shows both as started. An order only
says when resources start; they were together by chance or by their preferences.

## What to do
1. Colocate the service with its address:
   @colocate-resources
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.database.rows import group_rows
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.store import Store
from pcmklog.words import clock

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Order


@rule("RSC813", "apart-from-address", "error")
def apart_from_address(store: Store) -> Iterator[Finding]:
    """Report the services that are apart from their address when the logs end."""
    runs = group_rows((run for run in list_runs(store) if run.role == "started"), "resource")
    newest = find_input(store) if any(len(own) > 1 for own in runs.values()) else None
    cib = load_cib(store, newest.source) if newest else None
    for order in _list_loose_orders(cib) if cib else ():
        address = order.first[0]
        for service in cib.units(order.then)[:1] if cib else ():
            if newest and (parted := _find_parting(runs[address], runs[service])):
                ours, theirs = parted
                at = max(ours.first_seen, theirs.first_seen)
                yield Finding(
                    None,
                    f"{service} has run on {theirs.node} and its address {address} on {ours.node} since {clock(at)}: "
                    "they are ordered, but not colocated.",
                    at=at,
                    evidence=(Line(newest.source, order.line), *filter(None, (theirs.since_event, ours.since_event))),
                    nodes=(theirs.node, ours.node),
                    extra={"resource": service, "first": address},
                    resources=(service, address),
                )


def _list_loose_orders(cib: Cib) -> Iterator[Order]:
    """Yield the orders from an address that is in no group, clone or colocation to one service that is no clone."""
    joined = {name for one in cib.colocations for name in (one.resource, one.primary)}
    followers = Counter(name for order in cib.orders for name in set(order.first))
    for order in cib.orders:
        first, then = cib.resources.get(order.first[0]), cib.resources.get(order.then)
        is_loose = first and first.software.provides == "address" and not first.parent and first.id not in joined
        if is_loose and followers[order.first[0]] == 1 and then and not then.is_cloned:
            yield order


def _find_parting(address: Sequence[Run], service: Sequence[Run]) -> tuple[Run, Run] | None:
    """Return the present runs of both if they are on different nodes, and were on the same one before."""
    if not (address and service and address[-1].covers() and service[-1].covers()):
        return None
    were_together = any(one.node == other.node and one.covers(other.first_seen) for one in address for other in service)
    return (address[-1], service[-1]) if were_together and address[-1].node != service[-1].node else None
