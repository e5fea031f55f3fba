"""It worked, something of it was changed, and it has failed ever since: take that change back.

history.py  When it last worked, when it first failed, and whether it has worked since.
values.py   The values of the CIB that were changed in between.
hosts.py    The files, packages and passwords that were changed in between.
attributes.py  The node attributes that a restart wiped, or that a node never had.

A change is the cause if the error names it, or if it is the only one and nothing else explains the failure.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from pcmklog.incidents.diagnosis import footprints
from pcmklog.incidents.diagnosis.moves.changes import hosts, values
from pcmklog.incidents.diagnosis.moves.changes.history import Breakdown, trace_daemon, trace_resource
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyFailed, WhyFound
from pcmklog.incidents.diagnosis.remedies import FENCE_DEVICE, get_step
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance

MAX_CANDIDATES = 3


def find_change_of_resource(case: Case, question: WhyFailed) -> Link | None:
    """Return what was changed between the last good start of a resource and its first failure."""
    finding = question.subject.finding
    if not question.subject.is_operation:
        return None
    errors = [*(one.line.message for one in question.lines), finding.quote]
    return _explain_resource(case, finding, errors, has_spoken=question.has_cause)


def find_change_of_device(case: Case, device: str, before: float) -> Link | None:
    """Return the change since which a fence device has failed, as the cause of a failed fencing."""
    own = (one for one in case.by_id.values() if one.operation and one.resources[:1] == (device,) and one.quote)
    finding = max((one for one in own if one.at and one.at < before), key=lambda one: one.at or 0.0, default=None)
    link = _explain_resource(case, finding, [finding.quote], has_spoken=True) if finding else None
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


def find_change_of_daemon(case: Case, question: WhyFound) -> Link | None:
    """Return the edit or upgrade between the last good start of a daemon of the cluster and its failed one."""
    if (found := trace_daemon(case.store, question.finding)) is None:
        return None
    unit, breakdown = found
    needs = [*footprints.list_daemon_needs(case.store, unit, question.finding.node)]
    return _conclude(case, breakdown, (), hosts.list_host_changes(case.store, breakdown, needs))


def _explain_resource(case: Case, finding: Finding, errors: Sequence[str], *, has_spoken: bool) -> Link | None:
    if (breakdown := trace_resource(case.store, finding, errors, has_spoken=has_spoken)) is None:
        return None
    cib, name = case.load_cib(finding.at), strip_instance(finding.resources[0])
    resource = cib.resources.get(name) if cib else None
    needs = [*footprints.list_resource_needs(case.store, resource, finding.node)] if resource else []
    changed = values.list_value_changes(case, breakdown)
    if not any(one.is_named for one in changed) and (link := values.find_outdated_value(case, breakdown)):
        return link
    return _conclude(case, breakdown, changed, hosts.list_host_changes(case.store, breakdown, needs))


def _conclude(
    case: Case, breakdown: Breakdown, changed: Sequence[values.ChangedValue], edited: Sequence[hosts.HostChange]
) -> Link | None:
    """Return the change that an error names, or the only one, as the cause; else those that may be it."""
    if changed and changed[0].is_named:
        return values.blame_value(case, breakdown, changed[0], is_cause=True)
    named = [one for one in edited if one.is_named]
    if len(named) == 1 and breakdown.is_lasting:
        return replace(hosts.blame_host_change(case.store, breakdown, named[0], is_cause=True), is_fallback=True)
    is_cause = len(changed) + len(edited) == 1 and breakdown.is_lasting and breakdown.is_confirmed
    if not breakdown.may_follow_any_change or (breakdown.has_spoken and not breakdown.is_lasting):
        return None
    links = [values.blame_value(case, breakdown, one, is_cause=is_cause) for one in changed]
    links += (
        hosts.blame_host_change(case.store, breakdown, one, is_cause=is_cause and one.has_worked_there)
        for one in edited
        if (is_cause and one.has_worked_there) or breakdown.has_spoken  # else `effects.py` names it
    )
    claims = tuple(claim for link in links[:MAX_CANDIDATES] for claim in link.claims)
    return Link(claims, remedies=links[0].remedies, is_fallback=True) if links else None
