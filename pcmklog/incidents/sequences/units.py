"""Select the units of the host that a step table shows next to a failure, the most relevant one first."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import BOOT_S, ROUNDING_S
from pcmklog.incidents.causes.suspects.owners.units import is_foreign
from pcmklog.incidents.claims.concluded import UnitOutOfOrder, UnitStartedLate
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.sequences.needs import NeededUnit, list_needs
from pcmklog.incidents.sequences.unit_ranking import UnitRanking, find_victim
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.sequence_steps import list_host_steps
from pcmklog.state.host.boots.starting_units import list_starting_units
from pcmklog.state.host.boots.unit_times import SequenceUnits, UnitTimes
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.sequences.record import SequenceRecord
from pcmklog.store import Store

__all__ = ["Overlap", "SequenceFailure", "ShownUnit", "UnitTimes", "select_units"]

Overlap = Literal["starting", "queued", "late", "unready", "not started", "stopped", "still running"]
"""The state of a unit at a failure.

starting       systemd had not finished starting it
queued         systemd began to start it only afterwards, in the same boot
late           systemd finished starting it after the operation had begun, but before the operation failed
unready        systemd had reported it as started, but it became ready only after the operation had begun
not started    the boot left it out
stopped        systemd had begun to stop it while the resource was running
still running  it used the resource, and had not been stopped yet
"""


class SequenceFailure(NamedTuple):
    """What failed in a startup or shutdown `at` a time.  Without a `resource`, it was the cluster software itself."""

    at: float
    began: float
    resource: str = ""


class ShownUnit(NamedTuple):
    """A unit with its `times` by the id of each sequence that logs it.

    `provides` is a path or an address that both the unit and the failure mention.  If the failure reached that path
    through a symbolic link, `link` is the path of the link.
    """

    name: str
    overlap: Overlap
    times: Mapping[int, UnitTimes]
    is_cause: bool = False
    provides: str = ""
    link: str = ""


def select_units(
    store: Store,
    failing: SequenceRecord,
    good: Sequence[SequenceRecord],
    failure: SequenceFailure,
    incident: IncidentReport | None,
) -> list[ShownUnit]:
    """Return the units that a proven cause names, and then those that were starting or stopping at the failure."""
    failing_units = SequenceUnits(store, failing, failure.began)
    needs = [need for need in list_needs(incident) if _is_proven_in(need, failing_units)] if incident else []
    if not (needs or failing_units.times):
        return []
    others = [SequenceUnits(store, sequence, sequence.ended) for sequence in good]
    columns = [failing_units, *others]
    list_overlaps = _list_late_units if failing_units.is_startup else _list_stopped_units
    overlaps = dict(list_overlaps(failing_units, failure))
    causes = {unit.name: unit for unit in (_show_cause(need, columns, overlaps) for need in needs)}
    named = {need.logged_name for need in needs}
    candidates = [name for name in overlaps if name not in named]
    if not candidates:
        return [*causes.values()]
    resource = strip_instance(failure.resource)
    victim = find_victim(store, incident, failing.node, resource, failure.at) if incident else None
    ranking = UnitRanking(failing_units, others, resource, victim)
    shown = [*causes.values()]
    for name in ranking.rank(candidates):
        thing = ranking.find_shared_thing(name)
        provides, link = (thing.value, thing.link) if thing else ("", "")
        shown.append(ShownUnit(name, overlaps[name], _map_times(columns, name), provides=provides, link=link))
    return shown


def _is_proven_in(need: NeededUnit, units: SequenceUnits) -> bool:
    claim = need.claim
    is_inside = claim.node == units.sequence.node and claim.at is not None and units.since <= claim.at <= units.until
    return claim.role == "cause" and is_inside and not (need.is_holder and units.is_startup)


def _show_cause(need: NeededUnit, columns: Sequence[SequenceUnits], overlaps: Mapping[str, Overlap]) -> ShownUnit:
    """Return a unit or a storage layer that a cause names.  If systemd does not log its job, the cause has its line."""
    failing_units, claim = columns[0], need.claim
    logged = need.logged_name
    name = need.name_step(failing_units.sequence) if need.layer else need.unit
    times = _map_layer_times(columns, name) if need.layer else _map_times(columns, logged)
    overlap: Overlap = overlaps.get(logged, "starting" if failing_units.is_startup else "stopped")
    proof = next(iter(claim.evidence), None)
    if need.was_never_started:
        overlap = "not started"
        times.pop(failing_units.sequence.id, None)
    elif need.is_holder:
        overlap = "still running"
    elif isinstance(claim, UnitStartedLate) and claim.how == "unready" and failing_units.sequence.id in times:
        overlap = "unready"
        times[failing_units.sequence.id] = times[failing_units.sequence.id]._replace(ready=claim.at, ready_proof=proof)
    elif proof is not None:
        times.setdefault(failing_units.sequence.id, UnitTimes(None, claim.at, proof))
    provides, link = (claim.thing, claim.link) if isinstance(claim, UnitOutOfOrder) else ("", "")
    return ShownUnit(name, overlap, times, is_cause=True, provides=provides, link=link)


def _map_times(columns: Sequence[SequenceUnits], name: str) -> dict[int, UnitTimes]:
    """Return the times of a unit in the failing sequence, which is the first, and in the others."""
    at_failure = columns[0].times.get(name)
    if at_failure and at_failure.ready:  # the other columns then need the time of readiness too
        for units in columns[1:]:
            units.add_readiness(name)
    return {units.sequence.id: units.times[name] for units in columns if name in units.times}


def _map_layer_times(columns: Sequence[SequenceUnits], name: str) -> dict[int, UnitTimes]:
    return {
        units.sequence.id: UnitTimes(step.since, step.ts, step.proof)
        for units in columns
        for step in list_host_steps(units.store, units.sequence)
        if step.step == name and step.proof is not None
    }


def _list_late_units(units: SequenceUnits, failure: SequenceFailure) -> Iterator[tuple[str, Overlap]]:
    """Yield the services and mounts that were not ready when the failed operation began."""
    startup = _Startup(units, failure)
    for name in [*units.times]:
        if _is_of_host(units.store, units.steps[name], (".service", ".mount")) and (overlap := startup.judge(name)):
            yield name, overlap


class _Startup:
    """What systemd was doing on a node around a failure during its startup."""

    def __init__(self, units: SequenceUnits, failure: SequenceFailure) -> None:
        store, node = units.store, units.sequence.node
        self._units, self._failure = units, failure
        self._starting = {unit.step.name for unit in list_starting_units(store, node, failure.at)}
        boots = list_boot_spans(store, node, units.since, units.until)
        assumed_end = failure.at + BOOT_S if boots else -inf
        self._boot_ended = min((boot.ended for boot in boots if boot.is_exact), default=assumed_end)
        self._ends = {name: times.done for name, times in units.times.items() if times.done is not None}
        restarts = store.events("unit.restart_scheduled", node=node)
        in_sequence = (event for event in restarts if event.ts is not None and units.since <= event.ts <= units.until)
        self._restarted = {event.fields.get("unit") for event in in_sequence}

    def judge(self, name: str) -> Overlap | None:
        """Return in which way a unit was not ready; None if it was ready, or is unrelated to the boot."""
        times, failure = self._units.times[name], self._failure
        is_restarted = name in self._restarted
        is_of_boot = is_restarted or times.first <= max(self._boot_ended, failure.began)
        is_unfinished = times.done is None or times.done > failure.at
        may_have_begun = name in self._starting or (times.began is None and is_of_boot)
        if is_unfinished and may_have_begun:
            return "starting"
        if times.first > failure.at:
            was_queued = is_restarted or (is_of_boot and self._follows_other_job(name))
            return "queued" if was_queued else None
        if times.done is None or times.has_failed:
            return None
        return self._judge_finished(name, times.done, is_of_boot=is_of_boot)

    def _follows_other_job(self, name: str) -> bool:
        """Return whether a unit began as another job ended.  A timer or an administrator starts a unit at any time."""
        began = self._units.times[name].first
        return any(0 <= began - ended <= ROUNDING_S for other, ended in self._ends.items() if other != name)

    def _judge_finished(self, name: str, done: float, *, is_of_boot: bool) -> Overlap | None:
        units, failure = self._units, self._failure
        margin = 0.0 if failure.resource else ROUNDING_S  # most units start in the same second as Corosync
        if is_of_boot and failure.began + margin < done <= failure.at:
            return "late"
        if done > failure.began or units.steps[name].is_base_system:
            return None
        units.add_readiness(name)
        ready = units.times[name].ready
        return "unready" if ready is not None and ready > failure.began else None


def _list_stopped_units(units: SequenceUnits, failure: SequenceFailure) -> Iterator[tuple[str, Overlap]]:
    """Yield the services, mounts and scopes that systemd had begun to stop at the failure."""
    for name, times in units.times.items():
        if times.first <= failure.at and _is_of_host(units.store, units.steps[name], (".service", ".mount", ".scope")):
            yield name, "stopped"


def _is_of_host(store: Store, step: UnitChange, kinds: tuple[str, ...]) -> bool:
    """Return whether a unit has one of some kinds, and belongs neither to the cluster nor to a resource."""
    is_of_kind = not step.unit or step.unit.endswith(kinds)
    return is_of_kind and (step.is_base_system or is_foreign(store, step, None))
