"""A job, an upgrade or another program interrupted a service.

## What it finds
A service that was stopped in order without a typed command, because the cluster software on its node was stopped by a
job of cron or a timer, by an upgrade of its package, or by a program that logged so just before. Also a job whose
script disables, moves or restarts the service. It is an error if the service is still down, or the same happened on
another node at that time. A job of which it is only known that it ran is named, but not as the cause.
Also a stop of Pacemaker that systemd began within 20 ms of the end of another service or a mount, as with `BindsTo=`.
In a log of whole seconds, that unit must have failed, or a unit file of the cluster must be bound to it.

## Why it matters
Such a stop is not supervised, and it recurs. A clean stop of Pacemaker stops the managed resources on the node, and
systemd stops Pacemaker whenever Corosync is stopped or restarted. If all nodes do so at once, none can take over.

## What to do
1. [changes] Change <place> on <hosts> so that it neither stops nor restarts corosync and pacemaker, nor reboots. If a
   restart is required, schedule it at a different time on each node. See `pcmklog explain work-on-node`.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.divergence.bound_stops import list_bound_stops
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.unexplained import find_automatic_stops, list_outages_of_shutdown
from pcmklog.store import Store
from pcmklog.words import clock, listing

SUBJECTS = {"job": "The job {}", "package": "A change of the package {}", "program": "{}"}


@rule("SYS965", "stopped-by-automatism", "warning")
def stopped_by_automatism(store: Store) -> Iterator[Finding]:
    """Report each automatism that began an outage, with all nodes on which it acted at that time."""
    for stop in find_automatic_stops(store):
        by, first, hosts = stop.by, stop.outages[0], listing(stop.nodes)
        what = f"the cluster software on {hosts}" if stop.is_of_stack else first.parent or first.resource
        if by.origin == "running":
            title = f"Pacemaker was stopped on {hosts} at {clock(stop.ts)}, while the job {by.name} ran."
        else:
            title = f"{SUBJECTS[by.origin].format(by.name)} stopped {what} at {clock(stop.ts)}."
        is_grave = len(stop.nodes) > 1 or any(row.ended is None for row in stop.outages)
        together = f". That happened on {hosts} at the same time" if stop.nodes[1:] else ""
        yield Finding(
            first.source,
            title,
            at=stop.ts,
            until=max(row.began for row in stop.outages),
            evidence=(*by.proofs, *filter(None, (row.began_event for row in stop.outages))),
            nodes=stop.nodes,
            severity="error" if is_grave else None,
            variant=by.origin.removeprefix("job") if stop.is_of_stack else "changed",
            extra={"place": by.place, "hosts": hosts, "deed": by.text + together, "time": clock(by.ts), "what": what},
            resources=tuple(dict.fromkeys(row.resource for row in stop.outages)),
        )
    for end, stopping in list_bound_stops(store):
        is_job = end.action == "starting"
        outages = list_outages_of_shutdown(store, end.node, stopping.ts) if stopping.ts is not None else []
        yield Finding(
            end.node,
            f"systemd stopped Pacemaker on {end.node} at {clock(stopping.ts)}, as soon as {end.unit} had "
            f"{'begun' if is_job else 'ended'}.",
            at=stopping.ts,
            until=max((outage.began for outage in outages), default=None),
            evidence=(stopping.id, end.proof),
            resources=tuple(dict.fromkeys(outage.resource for outage in outages)),
            severity=None if has_pacemaker_started(store, end.node, stopping.ts) else "error",
            variant="next-unit" if is_job else "bound",
            extra={"place": end.unit},
        )
