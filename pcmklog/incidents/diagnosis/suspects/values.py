"""Find the values of the CIB that were changed between a good start and a failure, and how to set them back."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from math import ceil, inf
from typing import NamedTuple

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import OldValueUsed, ParameterChanged
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.citations import cite_change
from pcmklog.incidents.diagnosis.configuration import locate_configuration
from pcmklog.incidents.diagnosis.judge import Suspect, Ties
from pcmklog.incidents.diagnosis.questions import REACTION_S, Case
from pcmklog.incidents.failures.history import Breakdown, is_in_any
from pcmklog.parsers.cib.values import parse_duration_ms
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.config.values import HIDDEN, ValueChange

PLACE = re.compile(r"/.+|.+[.:].*[.:].+|\d{4,5}")
"""The values that another service may have in its files: a path, an address, a host or a port."""
FOR_FENCER = re.compile(r"pcmk_(?!monitor_)")  # parameters of a fence device that its start and monitor do not use
NOTICED_S = 300.0  # from a change that restarts a resource to the failure of that start


class ChangedValue(NamedTuple):
    """A value that was changed; `is_named` if the error repeats it, or is the timeout that it sets."""

    change: Change
    value: ValueChange
    is_named: bool


def merge_value_changes(changes: Sequence[Change], since: float, until: float) -> Iterator[ChangedValue]:
    """Yield each value that differs between two times, with its last change; its old value is that of the first."""
    found: dict[tuple[str, ...], ChangedValue] = {}
    for change in (one for one in changes if since < one.ts <= until):
        for value in change.values:
            key = value.owner, value.kind, value.operation, value.name
            first = found[key].value if key in found else value
            found[key] = ChangedValue(change, value._replace(old=first.old, is_added=first.is_added), is_named=False)
    return (one for one in found.values() if not _is_undone(one.value))


def _is_undone(value: ValueChange) -> bool:
    return value.is_added if value.new is None else value.old == value.new != HIDDEN


def select_parameters(changed: Iterable[ChangedValue], resource: str, errors: Collection[str]) -> list[ChangedValue]:
    """Return the changed parameters of a resource: one whose new value stands in an error first, then the newest."""
    own = (one for one in changed if (one.value.owner, one.value.kind) == (resource, "parameter"))
    judged = (one._replace(is_named=is_in_any(one.value.new or "", errors)) for one in own)
    kept = (one for one in judged if one.is_named or not FOR_FENCER.match(one.value.name))
    return sorted(kept, key=lambda one: (one.is_named, one.change.ts), reverse=True)


def list_value_changes(case: Case, breakdown: Breakdown) -> list[ChangedValue]:
    """Return the changed parameters, after the timeouts and meta attributes that the failure points to."""
    changed = [*merge_value_changes(read_changes(case.store), breakdown.worked, breakdown.failed)]
    cib = case.load_cib(breakdown.failed) if changed else None
    named = []
    for one in changed:
        value = one.value
        is_parent = cib is not None and value.owner in cib.resources and breakdown.name in cib.units(value.owner)
        if (is_parent or value.owner == breakdown.name) and _is_pointed_to(value, breakdown):
            named.append(one._replace(is_named=True))
    return [*named, *select_parameters(changed, breakdown.name, breakdown.errors)]


def _is_pointed_to(value: ValueChange, breakdown: Breakdown) -> bool:
    """Return whether a failure is that of a shortened timeout, or its error names a meta attribute."""
    if value.kind == "meta":
        return breakdown.has_spoken and is_in_any(value.name, breakdown.errors[:1])
    if (value.kind, value.operation, value.name) != ("operation", breakdown.finding.operation, "timeout"):
        return False
    old, new = _parse_seconds(value.old), _parse_seconds(value.new)
    return breakdown.is_timeout and 0 < new < old


def _parse_seconds(text: str | None) -> int:
    return ceil(parse_duration_ms(text or "") / 1000)


def suspect_value(case: Case, breakdown: Breakdown, found: ChangedValue, *, is_only: bool) -> Suspect:
    """Return a changed value with its command and the step that sets it back."""
    change, value = found.change, found.value
    ties = Ties(needed=True, named=found.is_named, only=is_only and breakdown.failed - change.ts <= NOTICED_S)
    claim = ParameterChanged(
        resource=value.owner,
        name=value.name,
        old=value.old,
        new=value.new,
        is_added=value.is_added,
        kind=value.kind,
        operation=value.operation,
        failed=None if found.is_named else breakdown.failed,
        **cite("inferred", change.get_proof(value.element_id), change.ts),
    )
    is_trigger = breakdown.failed - change.ts <= REACTION_S
    command = cite_change(case.store, change, "trigger" if is_trigger else "before", "inferred")
    values = {"name": value.name, "resource": value.owner, "fence device": value.owner, "element": value.element_id}
    values |= {"value": "" if value.old == HIDDEN else value.old or ""}
    if value.kind == "operation":
        values |= {"task": value.operation, "operation": value.element_id, "seconds": str(_parse_seconds(value.old))}
    fix, test = (make_remedy(entry, breakdown.finding, values) for entry in (_choose_undo(case, found), "check-change"))
    return Suspect(ties, [claim, command], fix=[fix], test=[test])


def _is_changed_again(case: Case, found: ChangedValue) -> bool:
    later = (one.value for one in merge_value_changes(read_changes(case.store), found.change.ts, inf))
    return any((one.owner, one.name) == (found.value.owner, found.value.name) for one in later)


def _choose_undo(case: Case, found: ChangedValue) -> str:
    """Return the entry of the remedies for a changed value; a later correction must not be overwritten."""
    value, cib = found.value, case.load_cib()
    if _is_changed_again(case, found):
        return "check-change"
    if value.kind != "parameter":
        return "restore-timeout" if value.kind == "operation" else "restore-meta" if value.old else "check-change"
    is_secret = value.old == HIDDEN
    if cib and value.owner in cib.resources and cib.resources[value.owner].is_fence_device:  # pcs has its own command
        return "restore-device-secret" if is_secret else "restore-device-parameter" if value.old else "check-change"
    if value.is_added or is_secret:
        return "restore-secret" if is_secret else "remove-parameter"
    return "restore-parameter" if value.old else "correct-parameter"


def find_outdated_value(case: Case, breakdown: Breakdown) -> Suspect | None:
    """Return the parameter of another resource whose old value the error names: the service still has that one."""
    if not breakdown.has_spoken or not breakdown.is_lasting:
        return None
    for found in merge_value_changes(read_changes(case.store), breakdown.worked, breakdown.failed):
        change, value, old = found.change, found.value, found.value.old or ""
        if value.kind != "parameter" or value.owner == breakdown.name or not (value.new and PLACE.fullmatch(old)):
            continue
        is_named = is_in_any(old, breakdown.errors[:1]) and not is_in_any(value.new, breakdown.errors[:1])
        cib = case.load_cib() if is_named and not _is_changed_again(case, found) else None
        if cib is None or breakdown.name not in cib.resources:
            continue
        users = [(one.id, name) for one in cib.resources.values() for name in one.parameters]
        users = [(owner, name) for owner, name in users if is_in_any(old, [cib.resources[owner].parameters.text(name)])]
        own = next((name for owner, name in users if owner == breakdown.name), "")
        if users and not own:  # another resource has taken it over
            continue
        support = cite("inferred", change.get_proof(value.element_id), change.ts)
        claim = OldValueUsed(
            resource=breakdown.name, owner=value.owner, name=value.name, old=old, new=value.new, **support
        )
        resource = cib.resources[breakdown.name]
        values = {"old": old, "new": value.new, "first": value.owner, "word": old, "name": own}
        values |= {"files": locate_configuration(resource).files, "setting": f"{value.name}={old}"}
        values |= {"value": resource.parameters.text(own).replace(old, value.new)} if own else {}
        remedy = make_remedy("follow-in-parameter" if own else "follow-in-files", breakdown.finding, values)
        command = cite_change(case.store, change, "before", "inferred")
        return Suspect(Ties(named=True, peer=True), [claim, command], [remedy])
    return None
