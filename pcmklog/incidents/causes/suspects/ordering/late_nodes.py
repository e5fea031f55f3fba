"""Why was a node late, and fenced at the startup of its peers?  Find the unit for which its Corosync waited."""

from collections.abc import Iterator, Sequence
from math import ceil, inf

from pcmklog.common.windows import LONGEST_BOOT_S, MINUTE_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.suspects.ordering.remedies import look_up_name_first
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import StartHeldUp
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.host.boots.unit_jobs import UnitJob, select_jobs
from pcmklog.state.host.boots.unit_names import describe_unit
from pcmklog.state.host.boots.unit_order import COROSYNC
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes

MIN_UNIT_WAIT_S = 10.0  # for which a unit had been starting when the fencing was planned


def select_holder(changes: Sequence[UnitChange], at: float) -> UnitJob | None:
    """Return the only unit that had long been starting at a time, and upon whose end Corosync was started."""
    last = {one.name: one for one in changes if one.ts <= at}
    since = max((one.ts for one in last.values() if one.unit == COROSYNC), default=-inf)
    pending = [one for one in last.values() if one.action == "starting" and since < one.ts <= at - MIN_UNIT_WAIT_S]
    jobs = select_jobs([*pending, *(one for one in changes if one.ts > at)], "boot")
    start = min((one.began for one in jobs if one.key == COROSYNC), default=inf)
    holders = [one for one in jobs if one.began < at and 0 <= start - one.done <= ROUNDING_S]
    return holders[0] if len(holders) == 1 else None


def list_slow_units(failure: Failure) -> Iterator[Suspect]:
    """Yield the unit that kept Corosync from starting on a node that was fenced as unseen.

    The fencing cuts that boot short, so the end of the unit is usually that of the next boot.
    """
    store, finding = failure.store, failure.finding
    own = (one for one in read_fencings(store) if one.is_startup and set(one.events) & set(finding.evidence))
    fencing = next(own, None)
    if fencing is None or (at := fencing.wanted) is None:
        return
    node = fencing.target
    changes = read_unit_changes(store, node, at - LONGEST_BOOT_S, at + LONGEST_BOOT_S, with_mounts=True)
    if (job := select_holder(changes, at)) is None:
        return
    began = max(one.ts for one in changes if one.action == "starting" and one.name == job.key and one.ts <= job.done)
    name, seconds = job.step.name, job.done - began
    claim = StartHeldUp(unit=name, seconds=seconds, **cite("inferred", job.step.proof, job.began, node))
    deadtime = f"{(ceil(seconds / MINUTE_S) + 1) * MINUTE_S}s"
    values = {"node": node, "name": describe_unit(name), "unit": job.step.unit, "value": deadtime}
    yield Suspect(PROVEN, [claim], [look_up_name_first(make_remedy("free-corosync-start", node, values))])
