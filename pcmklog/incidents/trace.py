"""Record which code offered each claim and step, and which dropped it.  `tools/trace.py` prints that.

This is no public interface.  Nothing is recorded unless `start_trace` was called for the store.
"""

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, field

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.claims import AnyClaim
from pcmklog.rules.advice.plan import Action
from pcmklog.store import Store, once

Item = AnyClaim | Remedy | Action


@dataclass
class Offer:
    """What a `source` answered to a `question`, and the function that has dropped it, if any."""

    question: object
    source: str
    item: Item
    dropped_by: str = ""


@dataclass
class Recorder:
    """The offers for one incident, and what the sources passed over for each question."""

    is_on: bool = True
    question: object = None  # that is being answered
    offers: list[Offer] = field(default_factory=list)
    passed_over: list[tuple[object, object]] = field(default_factory=list)

    def note_offers(self, source: str, items: Iterable[Item]) -> None:
        """Record what a source gives."""
        if self.is_on:
            self.offers += (Offer(self.question, source, item) for item in items)

    def note_losers(self, losers: Iterable[object]) -> None:
        """Record the verdicts or lines among which a source has chosen."""
        if self.is_on:
            self.passed_over += ((self.question, loser) for loser in losers)

    def note_pass(self, name: str, kind: type, kept: Iterable[Item], since: int = 0) -> None:
        """Record what a function has dropped of the offers of a kind from a place on, and what it has added."""
        if not self.is_on:
            return
        left = {identify(item): item for item in kept}
        alive = [offer for offer in self.offers[since:] if isinstance(offer.item, kind) and not offer.dropped_by]
        for offer in alive:
            offer.dropped_by = "" if identify(offer.item) in left else name
        known = {identify(offer.item) for offer in alive}
        self.offers += (Offer(None, name, item) for key, item in left.items() if key not in known)

    def find_offer(self, item: Item) -> Offer | None:
        """Return the offer from which an item of the report has come."""
        alive = (offer for offer in self.offers if not offer.dropped_by)
        return next((offer for offer in alive if identify(offer.item) == identify(item)), None)


def identify(item: Item) -> Hashable:
    """Return what stays when an item gets another role or place."""
    if isinstance(item, Action):
        return item.step.text
    if isinstance(item, Remedy):
        return item.about, item.step
    return item.family, item.evidence, item.node, item.at


def start_trace(store: Store, incidents: Sequence[str]) -> None:
    """Record from now on how these incidents are explained."""
    _get_recorders(store).update({name: Recorder() for name in incidents})


def get_recorder(store: Store, incident: str) -> Recorder:
    """Return the recorder of an incident; one that is off unless it is traced."""
    return _get_recorders(store).get(incident) or Recorder(is_on=False)


@once
def _get_recorders(_store: Store) -> dict[str, Recorder]:
    return {}
