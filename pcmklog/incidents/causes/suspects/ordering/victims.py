"""The resource or daemon that may have missed a unit, and the units that are tied to its failure."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.suspects.ordering.lacks import (
    Lack,
    UsedThing,
    list_lacks,
    list_link_things,
    list_own_units,
    list_used_things,
    load_lacks,
)
from pcmklog.incidents.causes.suspects.ordering.ties import Tie, tie_units
from pcmklog.incidents.causes.suspects.owners.units import is_foreign
from pcmklog.parsers.inventory.unit_properties import name_mount
from pcmklog.state.history.change import is_within
from pcmklog.state.host.boots.unit_lines import read_failed_start
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER, get_unit_order
from pcmklog.state.host.boots.unit_survey import SurveyedUnit, survey_units
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.logs.lines import LogLine

FIRST_USE_S = 2.0  # from the beginning of a start until it uses what it needs


class Victim(NamedTuple):
    """What failed on a node `at` a time, and what it uses.  `daemon` is the unit that has to wait for a provider."""

    failure: Failure
    name: str
    daemon: str
    node: str
    at: float
    things: Sequence[UsedThing]
    lacks: Sequence[Lack]
    output: LogLine | None = None  # the line that shows the lack, if the failure's own errors do not

    def _list_foreign_units(self) -> Iterator[SurveyedUnit]:
        """Yield the units that belong neither to the operating system nor to the cluster and its resources."""
        failure = self.failure
        managed = {name_mount(mount.directory) for mount in failure.mounts}
        for unit in survey_units(failure.store, self.node, self.at):
            if is_foreign(failure.store, unit.step, failure.subject) and unit.step.unit not in managed:
                yield self._trim(unit)

    def list_ties(self) -> list[Tie]:
        """Return the ties of those units."""
        return tie_units(self._list_foreign_units(), self.things, self.lacks) if self.things else []

    def waits_for(self, step: UnitChange) -> bool:
        """Return whether the unit files in the bundle already order a unit before the daemon."""
        return get_unit_order(self.failure.store, self.node).enforces(step.unit, self.daemon)

    def _trim(self, unit: SurveyedUnit) -> SurveyedUnit:
        """Return a unit without its complaints, which show that it needs a thing, and not that it provides one."""
        errors = {*self.failure.errors}
        own = (text for text in unit.texts if text.origin != "log" or not _is_complaint(text.text, errors))
        return unit._replace(texts=(*own,))


def _is_complaint(message: str, errors: set[str]) -> bool:
    return message in errors or any(lack is not load_lacks()["connection"] for lack in list_lacks([message]))


def describe_victim(failure: Failure) -> Victim | None:
    """Return the resource or daemon of a failure; None if its error gives a reason that no missing unit explains."""
    if failure.node is None or not failure.name:
        return None
    errors, at = [*failure.errors], _date_need(failure)
    last_lines = _read_last_lines(failure, failure.node)
    if not (failure.is_operation or errors or last_lines):  # the daemon did not fail to start
        return None
    output = [] if list_lacks(errors) else [line for line in last_lines if list_lacks([line.message])][:1]
    errors += (line.message for line in output)
    lacks = list_lacks(errors)
    # The daemons of the cluster say what they lack, so any other error of theirs has another cause.
    has_other_reason = bool(failure.error.reason or (errors and not failure.is_operation))
    if has_other_reason and not lacks:
        return None
    daemon = f"{failure.unit}.service" if failure.unit else PACEMAKER
    things = [thing for thing in list_used_things(failure, errors) if lacks or not _is_on_cluster_mount(failure, thing)]
    return Victim(failure, failure.name, daemon, failure.node, at, things, lacks, output[0] if output else None)


def _is_on_cluster_mount(failure: Failure, thing: UsedThing) -> bool:
    """Return whether the cluster itself provides a path.  A unit that names such a path only uses it."""
    return thing.kind == "path" and any(is_within(thing.value, mount.directory) for mount in failure.mounts)


def _date_need(failure: Failure) -> float:
    """Return when something was missing.  A start that gives no reason may have missed it from its beginning."""
    if failure.has_spoken:
        return failure.error.at
    if failure.operation == "start" and failure.result and failure.result.timed_out:
        return min(failure.at, failure.subject.began + ROUNDING_S + FIRST_USE_S)
    return failure.at


def _read_last_lines(failure: Failure, node: str) -> list[LogLine]:
    """Return the lines of a unit's failed start.  They may come from a helper program that the unit runs."""
    units = list_own_units(failure)
    return [line for unit in units for line in read_failed_start(failure.store, node, unit, failure.at)]


def describe_link(failure: Failure, node: str, at: float) -> Victim:
    """Return the Corosync of a node that could not reach its peers.  knet logs no reason for that."""
    lacks = [load_lacks()[name] for name in ("address", "route")]
    return Victim(failure, "Corosync", COROSYNC, node, at, [*list_link_things(failure.store, node)], lacks)
