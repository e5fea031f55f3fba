"""The value of an attribute, a promotion score, a property or a ticket at a time, and its changes.

Every node logs a change, and several daemons do; it counts once.  CIBs and status output fill in what no log has.
"""

import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.once import once_per_arguments
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.state.attributes import witnesses
from pcmklog.state.attributes.properties import list_changed_names
from pcmklog.state.attributes.witnesses import Assignment, Listing
from pcmklog.state.placement.history import find_input
from pcmklog.store import Store

ATTRIBUTE_IN_CIB_S = 60.0  # by which the CIB may show a value later than attrd, which dampens its updates
RECENT = 8  # changes of one attribute, among which a repeated line is sought


@dataclass(frozen=True)
class AttributeHistory:
    """The `changes` of some attributes in order of time; those without a time come last."""

    changes: Sequence[Assignment]

    def list_changes(self, name: str, node: str) -> list[Assignment]:
        """Return the changes of one attribute that have a time."""
        return [one for one in self.changes if (one.name, one.node) == (name, node) and one.ts is not None]

    def find_last_change(self, name: str, node: str, at: float) -> Assignment | None:
        """Return the change that set the value which an attribute had at a time."""
        own = self.list_changes(name, node)
        place = bisect_right(own, at, key=get_time)
        return own[place - 1] if place else None

    def add_listings(self, listings: Iterable[Listing]) -> AttributeHistory:
        """Return the history with the values in which these differ from it; such a change is dated at the latest."""
        return merge_witnesses([*self.changes, *(one for listing in listings for one in listing.values)])


def get_time(one: Assignment) -> float:
    """Return the time of a value; one without is of the end of the bundle."""
    return inf if one.ts is None else one.ts


def has_fallen(one: Assignment) -> bool:
    """Return whether a number went down to 0."""
    return one.value == "0" and (one.old or "").isdecimal() and one.old != "0"


@once_per_arguments
def read_history(store: Store, pattern: str) -> AttributeHistory:
    """Return the logged changes of the attributes whose whole name matches a pattern."""
    is_wanted = compile_pattern(pattern).fullmatch
    attrd = witnesses.read_attrd(store, [*filter(is_wanted, witnesses.list_attrd_names(store))])
    others = (one for one in witnesses.read_other_logs(store) if is_wanted(one.name))
    properties = witnesses.read_properties(store, filter(is_wanted, list_changed_names(store)))
    return merge_witnesses([*attrd, *others, *properties])


def read_whole_history(store: Store, pattern: str, times: Iterable[float]) -> AttributeHistory:
    """Return the history with what status output shows, the newest CIB, and those in force at some times."""
    inputs = {one: None for at in (*times, None) if (one := find_input(store, at))}
    listings = (*filter(None, (witnesses.read_cib(store, one) for one in inputs)), *witnesses.read_status_output(store))
    is_wanted = compile_pattern(pattern).fullmatch
    own = (one._replace(values=tuple(value for value in one.values if is_wanted(value.name))) for one in listings)
    return read_history(store, pattern).add_listings(own)


def find_last_change(store: Store, name: str, node: str, at: float) -> Assignment | None:
    """Return the logged change that set the value which an attribute had at a time."""
    return read_history(store, re.escape(name)).find_last_change(name, node, at)


def merge_witnesses(values: Iterable[Assignment]) -> AttributeHistory:
    """Return each change once, by its first witness, and with the value before it where any witness has that."""
    return AttributeHistory([*_drop_repeats(sorted(values, key=get_time))])


def _drop_repeats(values: Iterable[Assignment]) -> Iterator[Assignment]:
    recent: dict[tuple[str, str], list[Assignment]] = {}
    for one in values:
        earlier = recent.setdefault((one.name, one.node), [])
        if not _is_repeat(one, earlier):
            change = one._replace(old=earlier[-1].value) if one.old is None and earlier else one
            earlier[:] = [*earlier[-RECENT:], change]
            yield change


def _is_repeat(one: Assignment, earlier: Sequence[Assignment]) -> bool:
    """Return whether a witness only shows a known change: the last one, or with some delay one before it."""
    if not earlier:
        return False
    last, at = earlier[-1], get_time(one)
    if one.old is not None:
        near = (other for other in earlier if at - get_time(other) <= SAME_MOMENT_S)
        is_copy = any((other.old, other.value) == (one.old, one.value) for other in near)
        return is_copy or (
            one.value == last.value and (last.old in (None, one.old) or at - get_time(last) <= ATTRIBUTE_IN_CIB_S)
        )
    return one.value == last.value or (one.value == last.old and at - get_time(last) <= SAME_MOMENT_S)
