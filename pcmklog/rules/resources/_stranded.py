"""The finding of RSC810 that rests on the logs alone: a node was taken away in order, and no other took over."""

from __future__ import annotations

from pcmklog.model import Finding
from pcmklog.state.resources.stranded import Obstacle, Stranding, Trigger
from pcmklog.words import clock, list_first, listing

MAX_NAMED = 4
TRIGGERS: dict[Trigger, str] = {"shutdown": "Pacemaker was shut down on {node}", "standby": "{node} was put in standby"}
OBSTACLES: dict[Obstacle, str] = {
    "no corosync": "the cluster was not started on {nodes} after the boot",
    "no pacemaker": "Pacemaker was not started on {nodes}",
    "pacemaker stopped": "Pacemaker had been stopped on {nodes}",
    "unknown": "{nodes} did not take over",
}
STEPS = {
    "no corosync": "Start the cluster on <spare>:\n   @start-cluster node=<spare>",
    "no pacemaker": "Start Pacemaker on <spare>:\n   @start-pacemaker node=<spare>",
    "pacemaker stopped": "Start Pacemaker on <spare>:\n   @start-pacemaker node=<spare>",
    "unknown": "[reads] Ask the cluster why <resource> does not run on <spare>:\n   @explain-resource",
    "shutdown": "Start the cluster on <node> again:\n   @start-cluster",
    "standby": "Let <node> run resources again:\n   @end-standby",
}
ENDED = (
    "1. [reads] The outage is over. Before you stop a node again, check that another one is online:\n   @show-status"
)


def report_stranding(stranding: Stranding) -> Finding:
    """Return the finding, with the steps that give the services a node."""
    first = stranding.outages[0]
    resources = tuple(dict.fromkeys(row.resource for row in stranding.outages))
    nodes = {kind: [one.node for one in stranding.spares if one.obstacle == kind] for kind in OBSTACLES}
    obstacles = [OBSTACLES[kind].format(nodes=listing(own)) for kind, own in nodes.items() if own]
    spare = min(stranding.spares, key=lambda one: [*OBSTACLES].index(one.obstacle))
    proofs = (first.began_event, stranding.event, *(one.event for one in stranding.spares))
    return Finding(
        first.source,
        f"{list_first(resources, MAX_NAMED)} had no node left at {clock(first.began)}: "
        f"{TRIGGERS[stranding.trigger].format(node=first.source)}, and {'; '.join(obstacles)}.",
        at=first.began,
        until=stranding.until,
        evidence=tuple(event for event in proofs if event is not None),
        nodes=(first.source, *(one.node for one in stranding.spares)),
        advice=ENDED if stranding.until else f"1. {STEPS[spare.obstacle]}\n2. {STEPS[stranding.trigger]}",
        extra={"resource": resources[0], "spare": spare.node},
        resources=resources,
        variant="stranded",
    )
