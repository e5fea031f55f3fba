"""A service runs on another node than its address.

## What it finds
A service that an order lets start after an IP address, and that ran on the same node as this address until the cluster
moved them to different nodes. No colocation or group joins the address to this service or to any other.

As a warning: a service that an earlier CIB of the bundle has in one group with an address, if they ran together and now
do not. It is not reported if the address is tied to any service, if a service of that group still runs beside it, or if
the service has another address.

## Why it matters
Clients that connect to the address do not reach the service, although the cluster shows both as started. An order only
says when resources start; they were together by chance or by their preferences.

## What to do
1. Colocate the service with its address:
   @colocate-resources
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from pcmklog.database.rows import group_rows
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.placement.history import find_input, list_inputs, load_cib
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.store import Store
from pcmklog.words import clock

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Order, Resource

MAX_VERSIONS = 8  # of the configuration, in which a former group is sought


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
    if cib:
        yield from _report_ungrouped(store, cib, runs)


def _report_ungrouped(store: Store, cib: Cib, runs: Mapping[str, Sequence[Run]]) -> Iterator[Finding]:
    """Yield a warning for each address that all services of its former group have left."""
    running = {name: own[-1].node for name, own in runs.items() if name in cib.resources and own and own[-1].covers()}
    addresses = {name for name in running if cib.resources[name].software.provides == "address"}
    services = {name for name, resource in cib.resources.items() if _is_service(resource)}
    served = {cib.resources[name].parent for name in services} - {""}
    if all(cib.resources[name].parent in served for name in addresses):
        return
    from pcmklog.state.placement.needs import map_tied  # noqa: PLC0415 - most addresses are in a group

    tied = map_tied(cib)
    loose = {
        name for name in addresses if services.isdisjoint(tied.get(name, ())) and not cib.resources[name].is_cloned
    }
    hosts = {running[name] for name in loose}
    alone = {
        name
        for name in services & {*running}
        if addresses.isdisjoint(tied.get(name, ())) and running[name] not in hosts
    }
    alone = {name for name in alone if not cib.resources[name].is_cloned}
    if not (loose and alone):
        return
    for address, (source, group) in _find_former_groups(store, loose).items():
        members = [name for name in group.children if name in services and name in running]
        if not (members and alone.issuperset(members) and (parted := _find_parting(runs[address], runs[members[-1]]))):
            continue
        ours, theirs = parted
        at = max(ours.first_seen, theirs.first_seen)
        yield Finding(
            None,
            f"{members[-1]} has run on {theirs.node} and the address {address} on {ours.node} since {clock(at)}: "
            f"they are no longer in the group {group.id} together, and are not colocated.",
            at=at,
            evidence=(*filter(None, (theirs.since_event, ours.since_event)), Line(source, group.line)),
            nodes=(theirs.node, ours.node),
            severity="warning",
            extra={"resource": members[-1], "first": address},
            resources=(members[-1], address),
            variant="ungrouped",
        )


def _is_service(resource: Resource) -> bool:
    """Return whether clients may connect to a resource; storage and networks only serve other resources."""
    is_own = resource.kind in ("primitive", "bundle") and not resource.is_fence_device
    return is_own and resource.software.provides in ("", "hana", "nfs-server", "nfs-export")


def _find_former_groups(store: Store, names: Collection[str]) -> dict[str, tuple[int, Resource]]:
    """Return the last group in which each of some resources was with a service, and the source of that CIB."""
    versions = {saved.version[:2]: saved.source for saved in list_inputs(store)}
    found: dict[str, tuple[int, Resource]] = {}
    for _, source in sorted(versions.items())[-MAX_VERSIONS:]:
        resources = cib.resources if (cib := load_cib(store, source)) else {}
        for group in (resource for resource in resources.values() if resource.kind == "group"):
            if any(_is_service(resources[name]) for name in group.children):
                found |= {name: (source, group) for name in group.children if name in names}
    return found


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
    pairs = ((ours, theirs) for ours in address for theirs in service if ours.node == theirs.node)
    were_together = any(ours.covers(theirs.first_seen) or theirs.covers(ours.first_seen) for ours, theirs in pairs)
    return (address[-1], service[-1]) if were_together and address[-1].node != service[-1].node else None
