"""The resource or daemon that may have missed a unit, and the units that are tied to its failure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.suspects.ordering.lacks import (
    Lack,
    UsedThing,
    list_lacks,
    list_link_things,
    list_used_things,
    load_lacks,
)
from pcmklog.incidents.diagnosis.suspects.ordering.ties import Tie, tie_unit
from pcmklog.incidents.diagnosis.suspects.owners.units import is_foreign
from pcmklog.state.host.boots.unit_order import COROSYNC, PACEMAKER
from pcmklog.state.host.boots.unit_survey import SurveyedUnit, survey_units


class Victim(NamedTuple):
    """What failed on a node `at` a time, and what it uses.  `daemon` is the unit that has to wait for a provider."""

    failure: Failure
    name: str
    daemon: str
    node: str
    at: float
    things: Sequence[UsedThing]
    lacks: Sequence[Lack]

    def list_ties(self) -> Iterator[Tie]:
        """Yield the ties of the units that belong neither to the operating system nor to the cluster."""
        store, subject = self.failure.store, self.failure.subject
        for unit in survey_units(store, self.node, self.at) if self.things or self.lacks else ():
            if is_foreign(store, unit.step, subject) and (tie := tie_unit(self._trim(unit), self.things, self.lacks)):
                yield tie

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
    lacks, things = list_lacks(failure.errors), list_used_things(failure)
    if failure.error.reason and not lacks:
        return None
    if failure.has_spoken and not lacks:  # an error of an unknown kind counts only with what it names itself
        things = [thing for thing in things if thing.is_in_error]
    daemon = f"{failure.unit}.service" if failure.unit else PACEMAKER
    at = failure.error.at if failure.has_spoken else failure.at
    return Victim(failure, failure.name, daemon, failure.node, at, things, lacks)


def describe_link(failure: Failure, node: str, at: float) -> Victim:
    """Return the Corosync of a node that could not reach its peers.  knet logs no reason for that."""
    lacks = [load_lacks()[name] for name in ("address", "route")]
    return Victim(failure, "Corosync", COROSYNC, node, at, [*list_link_things(failure.store, node)], lacks)
