"""The steps that put a unit into the right order, with its real name."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.causes.suspects.ordering.boot_races import LateUnit
from pcmklog.incidents.causes.suspects.ordering.lacks import UsedThing
from pcmklog.incidents.causes.suspects.ordering.ties import Tie
from pcmklog.incidents.causes.suspects.ordering.victims import Victim
from pcmklog.rules.advice.guard import continue_sentence
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.unit_order import PACEMAKER, find_opposite_order
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.resources.waits import is_stop_unfinished
from pcmklog.words import listing

UNLESS_REPAIRED = "The fault may already be fixed, because a later {phase} had the correct order. If it is not,"


def order_unit(victim: Victim, step: UnitChange, entry: str) -> Remedy:
    """Return the drop-in of an entry for a unit, unless that would close an ordering cycle."""
    values = {"unit": step.unit, "name": describe_unit(step.name), "node": victim.node}
    values |= {"daemon": victim.daemon, "program": victim.name}
    remedy = make_remedy(entry, victim.failure.finding, values)
    if opposite := find_opposite_order(victim.failure.store, victim.node, step.unit, victim.daemon):
        return replace(remedy, step=get_step("opposite-order"), values=opposite.values)
    return remedy


def look_up_name_first(remedy: Remedy) -> Remedy:
    """Return a remedy that begins with the search for the name of its unit, if only the description is known."""
    return remedy if remedy.values["unit"] else replace(remedy, step=f"{get_step('name-unit')}\n{remedy.step}")


def choose_drop_in(victim: Victim, step: UnitChange, phase: str) -> str:
    """Return the entry that orders a unit. The drop-in for a mount does not start the mount."""
    if victim.daemon != PACEMAKER:
        return "order-daemon" if phase == "boot" else "outlast-daemon"
    is_mount = step.unit.endswith(".mount")
    if phase == "boot":
        return "wait-for-mount" if is_mount else "wait-for-unit"
    return "order-mount" if is_mount else "order-unit"


def advise_on_late_unit(victim: Victim, late: LateUnit) -> Remedy:
    """Return how to make a unit available in time at the next boot."""
    step = late.tie.unit.step
    remedy = order_unit(victim, step, choose_drop_in(victim, step, "boot"))
    if late.how == "unready":
        entry, thing = _choose_wait(victim, late.tie)
        values = {**remedy.values, **({_name_argument(thing): thing.value} if thing else {})}
        order = get_step("reload-after-wait") if victim.waits_for(step) else remedy.step
        return replace(remedy, step=f"{get_step(entry)}\n{order}", values=values)
    start = [] if late.started else ["@goal unit-runs"]  # somebody may have started the unit since
    if late.how == "dropped":
        cycle = make_remedy("break-cycle", victim.failure.finding, {**remedy.values, "unit": step.unit})
        return replace(cycle, step="\n".join([cycle.step, *start]))
    if late.how == "not started":
        return replace(remedy, step="\n".join([get_step("start-at-boot"), *start, remedy.step]), restores=True)
    return remedy


def advise_on_candidates(victim: Victim, ties: Sequence[Tie]) -> Remedy:
    """Return how to find out whether one of some units is needed."""
    values = {
        "names": listing(describe_unit(tie.unit.step.name) for tie in ties),
        "program": victim.name,
        "node": victim.node,
    }
    remedy = make_remedy("examine-units", f"units of {victim.node}", values | {"daemon": victim.daemon})
    return replace(remedy, is_addition=True)


def _choose_wait(victim: Victim, tie: Tie) -> tuple[str, UsedThing | None]:
    """Return the entry that makes a unit wait for what it provides.  The thing that the error names is the best."""
    things = [tie.thing, *(thing for thing in victim.things if thing.is_in_error)]
    things += victim.things if tie.thing.kind == "device" else ()
    for lack in victim.lacks:
        for thing in things:
            if thing.kind in lack.wait:
                return lack.wait[thing.kind], thing
    return "report-readiness", None


def _name_argument(thing: UsedThing) -> str:
    return "awaited path" if thing.kind == "path" else thing.kind


def mention_later_order(remedy: Remedy, phase: str) -> Remedy:
    """Return a step that says that it may be needless, because the order has been right since."""
    return replace(remedy, step=continue_sentence(UNLESS_REPAIRED.format(phase=phase), remedy.step))


def advise_on_cut_link(victim: Victim, drop_in: Remedy) -> Iterator[Remedy]:
    """Yield the steps for a node that lost its peers in a shutdown: the check of its data, and the order."""
    outages = (member for outage in victim.failure.case.incident.outages for member in outage.members or [outage])
    cut_short = [row.resource for row in outages if row.source == victim.node and is_stop_unfinished(row)]
    for resource in cut_short[:1]:
        values = {"resource": resource, "node": victim.node}
        yield make_remedy("check-interrupted-stop", f"data of {resource}", values)
    yield drop_in
