"""Starts of the cluster that a masked unit prevented."""

from collections.abc import Iterator
from math import inf

from pcmklog.common.times import is_after
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Finding, Line
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.switched_off import ROLES, SwitchOff, list_switch_offs
from pcmklog.store import Store
from pcmklog.words import clock

VERBS, OBJECTS = {"start", "restart"}, {"cluster", "pacemaker"}


def report_masked_units(store: Store) -> Iterator[Finding]:
    """Report the first boot or typed start that met a mask; a Corosync that then started alone is left to ORD104."""
    for mask in list_switch_offs(store, "masked"):
        node, unit = mask.change.node or "", mask.change.target
        if (attempt := min(_list_attempts(store, mask), key=lambda attempt: attempt[0], default=None)) is None:
            continue
        at, occasion, proof = attempt
        corosync = find_last_run(store, node, "messaging", at + SAME_MOMENT_S)
        if corosync and is_after(corosync.began, mask.change.ts):
            continue
        yield Finding(
            node,
            f"The cluster could not start on {node} at {occasion}{clock(at)}, "
            f"because {unit}.service had been masked at {clock(mask.change.ts)}.",
            at=at,
            evidence=(mask.change.activity.proof, proof),
            variant="unit-masked" if min(mask.undone, mask.started) == inf else "unit-unmasked",
            extra={"unit": unit},
        )


def _list_attempts(store: Store, mask: SwitchOff) -> Iterator[tuple[float, str, int | Line]]:
    """Yield the starts while the daemon was down; a boot under a mask that was lifted afterwards is planned work."""
    change, until = mask.change, min(mask.undone, mask.started - SAME_MOMENT_S)
    for boot in store.events("system.booted", node=change.node) if until == inf else ():
        if boot.ts and boot.ts > change.ts and boot.pid in (None, 1):
            yield boot.ts, "its boot at ", boot.id
    for act in read_activities(store, change.ts, until):
        words = {word.removesuffix(".service") for word in act.subject.split()}
        if (act.node, act.kind) == (change.node, "command") and words & VERBS and words & {*OBJECTS, change.target}:
            run = find_last_run(store, act.node or "", ROLES[change.target], act.ts)
            if run and run.ended is not None and run.ended <= act.ts:
                yield act.ts, "", act.proof
