"""It worked, something of it was changed, and it has failed ever since: take that change back.

A change is tied to the failure if the error names it, or if it is the only one and nothing else explains the failure.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.incidents.diagnosis.catalogue import FENCE_DEVICE, get_step
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.judge import Suspect, Ties, judge_suspect
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.suspects import edits, values
from pcmklog.incidents.failures.history import Breakdown
from pcmklog.incidents.failures.subjects import describe_subject

MAX_CANDIDATES = 3


def list_changes(failure: Failure) -> Iterator[Suspect]:
    """Yield the change between the last good start and the first failure that an error names; else those that may."""
    case, breakdown = failure.case, failure.breakdown
    if breakdown is None:
        return
    changed = values.list_value_changes(case, breakdown) if failure.is_operation else []
    if changed and changed[0].is_named:
        yield values.suspect_value(case, breakdown, changed[0], is_only=False)
    elif failure.is_operation and (outdated := values.find_outdated_value(case, breakdown)):
        yield outdated
    else:
        edited = edits.list_host_changes(case.store, breakdown, failure.needs)
        suspects = [*_list_unnamed(case, breakdown, changed, edited)][:MAX_CANDIDATES]
        yield from (replace(suspect, gives_way=True) for suspect in suspects[:1])
        yield from (replace(suspect, gives_way=True, test=()) for suspect in suspects[1:])


def _list_unnamed(
    case: Case, breakdown: Breakdown, changed: Sequence[values.ChangedValue], edited: Sequence[edits.Edit]
) -> Iterator[Suspect]:
    named = [edit for edit in edited if edit.is_named]
    if len(named) == 1 and breakdown.is_lasting:
        yield edits.suspect_edit(case.store, breakdown, named[0], Ties(needed=True, named=True))
    elif breakdown.may_follow_any_change and (breakdown.is_lasting or not breakdown.has_spoken):
        is_only = len(changed) + len(edited) == 1 and breakdown.is_lasting and breakdown.is_confirmed
        yield from (values.suspect_value(case, breakdown, value, is_only=is_only) for value in changed)
        for edit in edited:
            ties = Ties(needed=True, only=is_only and edit.has_worked_there)
            if ties.only or breakdown.has_spoken:  # else it is among the standing effects
                yield edits.suspect_edit(case.store, breakdown, edit, ties)


def find_change_of_device(case: Case, device: str, before: float) -> Link | None:
    """Return the change since which a fence device has failed, as the cause of a failed fencing."""
    own = (one for one in case.by_id.values() if one.operation and one.resources[:1] == (device,) and one.quote)
    finding = max((one for one in own if one.at and one.at < before), key=lambda one: one.at or 0.0, default=None)
    if (subject := describe_subject(case.store, finding) if finding else None) is None:
        return None
    failure = Failure(case, WhyFailed(subject, ()), has_spoken=True)
    link = next(map(judge_suspect, list_changes(failure)), None)
    if link is None or not link.has_role("cause"):
        return None
    remedies = (
        replace(
            one,
            about=FENCE_DEVICE,
            step=f"{one.step}\n{get_step('clean-up-device')}",
            values={"resource": device, "fence device": device, **one.values},
            failure=None,
        )
        for one in link.remedies
    )
    claims = (replace(one, role="before") if one.role == "trigger" else one for one in link.claims)
    return Link((*claims,), remedies=(*remedies,))
