"""The finding of RSC810 that rests on the logs alone: a node was taken away in order, and no other took over."""

from math import inf

from pcmklog.common.windows import LEFT_DOWN_S
from pcmklog.model import Finding
from pcmklog.rules.engine.tables import get_advice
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
ADVICE_VARIANTS = {
    "no corosync": "spare-without-cluster",
    "no pacemaker": "spare-without-pacemaker",
    "pacemaker stopped": "spare-without-pacemaker",
    "unknown": "spare-idle",
    "shutdown": "source-shut-down",
    "standby": "source-in-standby",
}


def report_stranding(stranding: Stranding) -> Finding:
    """Return the finding, with the steps that give the services a node."""
    first = stranding.outages[0]
    resources = tuple(dict.fromkeys(row.resource for row in stranding.outages))
    moved = {row.resource for row in stranding.outages if (row.ended or inf) - row.began < LEFT_DOWN_S}
    left = [name for name in resources if stranding.until or name not in moved]
    nodes = {kind: [one.node for one in stranding.spares if one.obstacle == kind] for kind in OBSTACLES}
    obstacles = [OBSTACLES[kind].format(nodes=listing(own)) for kind, own in nodes.items() if own]
    spare = min(stranding.spares, key=lambda one: [*OBSTACLES].index(one.obstacle))
    proofs = (first.began_event, stranding.event, *(one.event for one in stranding.spares))
    return Finding(
        first.source,
        f"{list_first(left, MAX_NAMED)} had no node to run on at {clock(first.began)}. "
        f"{TRIGGERS[stranding.trigger].format(node=first.source)}, and {', and '.join(obstacles)}.",
        at=first.began,
        until=stranding.until,
        evidence=tuple(event for event in proofs if event is not None),
        nodes=(first.source, *(one.node for one in stranding.spares)),
        advice=_write_advice(stranding, spare.obstacle),
        extra={"resource": resources[0], "spare": spare.node},
        resources=resources,
        variant="stranded",
    )


def _write_advice(stranding: Stranding, obstacle: Obstacle) -> str:
    if stranding.until:
        return get_advice("RSC810", "stranding-ended")
    return "\n".join(get_advice("RSC810", ADVICE_VARIANTS[reason]) for reason in (obstacle, stranding.trigger))
