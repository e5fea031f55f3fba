"""A resource that ran well was restarted for what happened to another one elsewhere.

## What it finds
A restart on the same node that the scheduler planned only because of a mandatory order: an instance of an earlier clone
started or stopped on another node and the later clone lacks `interleave=true`, or the earlier resource was moved
without a failure. A restart that follows from a restart of the earlier resource is not reported.
It is an error if no instance of the clone was left running.

## Why it matters
Work on one node, such as a reboot, interrupts a service on another node.

## What to do
1. [changes] If the resource is a clone whose instances need only the other clone's instance on their own node, set the
   meta attribute `interleave=true` on the clone. Otherwise, if the resource can run without the other resource for a
   while, make the ordering constraint optional.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.resources.side_effects import SideEffect, find_side_effects
from pcmklog.state.resources.tables import list_outages
from pcmklog.store import Store
from pcmklog.words import clock

EVENTS = {
    "not-interleaved": "an instance of {first} started or stopped on another node",
    "other-instance": "an instance of {first} started on another node",
    "moved": "{first} was moved",
}


@rule("RSC815", "restarted-by-order", "warning")
def restarted_by_order(store: Store) -> Iterator[Finding]:
    """Report each such restart that was carried out."""
    for effect in find_side_effects(store):
        run, order = effect.run, effect.order
        event = EVENTS[effect.variant].format(first=effect.first)
        yield Finding(
            run.node,
            f"{run.resource} was restarted on {run.node} at {clock(run.until or effect.plan.ts)} only because {event}.",
            at=run.until,
            evidence=(effect.plan.event, *(one for one in (effect.line, run.until_event) if one is not None)),
            variant=effect.variant,
            severity="error" if effect.variant != "moved" and _was_last_instance(store, effect) else None,
            advice=_advise_interleave(effect),
            extra={"first": effect.first, **({"constraint": order.id, "then": order.then} if order else {})},
            resources=tuple(dict.fromkeys((run.resource, *effect.resources))),
        )


def _was_last_instance(store: Store, effect: SideEffect) -> bool:
    at = effect.run.until or effect.plan.ts
    return any(
        row.resource == effect.run.resource and row.covers(at) and not row.is_partial for row in list_outages(store)
    )


def _advise_interleave(effect: SideEffect) -> str:
    """Return one step for all clones that lack the attribute; nothing where the advice of the table holds."""
    names = [name for name in effect.clones if is_valid("resource", name)]
    commands = [f"   @set-meta-attribute resource={name} name=interleave value=true" for name in names]
    return "\n".join((get_advice("RSC815", "set-interleave"), *commands)) if commands else ""
