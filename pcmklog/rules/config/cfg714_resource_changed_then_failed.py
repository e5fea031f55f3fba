"""A resource failed right after its configuration was changed.

## What it finds
A change of a parameter or an operation of a resource, made by a person or a script, with a failure of that resource
within a minute. The resource had been started before and had not failed in these logs. New resources and changes such
as `target-role` are not reported.

## Why it matters
The service worked before the change, so the change is a clue. Nearness in time alone does not make it the cause: the
report of the incident names the setting and its old value where more ties it to the failure.

## What to do
1. [asks] Check whether the change that this finding lists can explain the failure of <resource>:
   @show-resource
   @goal failure-cleared
"""

from collections.abc import Iterator

from pcmklog.common.times import require_time
from pcmklog.common.windows import ROUNDING_S, SLOW_EFFECT_S
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.resources._operations import READS
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.resources.failures import Failure, find_failures
from pcmklog.store import Store
from pcmklog.words import clock, duration

# Attributes that say whether and where a resource runs, and nothing of how.
PLACEMENT = frozenset(
    ["target-role", "is-managed", "maintenance", "priority", "resource-stickiness", "migration-threshold",
     "failure-timeout", "allow-migrate", "critical"]
)  # fmt: skip
STARTED = """
select 1 from resource_operation
where kind = 'resource.ok' and ts < ? and name = ? and task in ('start', 'promote', 'monitor') limit 1
"""


@rule("CFG714", "resource-changed-then-failed", "warning", reads=READS)
def resource_changed_then_failed(store: Store) -> Iterator[Finding]:
    """Report each configuration change that was soon followed by a failure of the changed resource."""
    by_hand = [change for change in read_changes(store) if change.by_hand]
    if not by_hand:
        return
    failed: dict[str, Failure] = {}  # the first failure of each resource
    for one in sorted((one for one in find_failures(store) if one.ts is not None), key=_time):
        failed.setdefault(one.rsc, one)
    for change in by_hand:
        for rsc, edits in _edited(change).items():
            failure = failed.get(rsc)
            if (
                failure
                and -ROUNDING_S <= _time(failure) - change.ts <= SLOW_EFFECT_S
                and store.rows(STARTED, change.ts, rsc)
            ):
                yield _finding(change, failure, edits)


def _time(failure: Failure) -> float:
    return require_time(failure.ts)


def _edited(change: Change) -> dict[str, list[str]]:
    """What was changed of how each resource runs."""
    found: dict[str, list[str]] = {}
    for one in change.differences:
        if one.resource and one.attribute not in PLACEMENT:
            found.setdefault(one.resource, []).append(one.text)
    return found


def _finding(change: Change, failure: Failure, edits: list[str]) -> Finding:
    later, changed = duration(max(_time(failure) - change.ts, 0.0)), "; ".join(dict.fromkeys(edits))
    return Finding(
        failure.node,
        f"{failure.rsc} failed {later} after its configuration was changed by {change.user or change.tool} at "
        f"{clock(change.ts)}.",
        at=change.ts,
        evidence=(change.proof, *failure.events[:3]),
        nodes=tuple(dict.fromkeys(name for name in (failure.node, change.node) if name)),
        explanation=f"Changed: {changed}. The resource had worked before, and had not failed in these logs.",
        extra={"resource": failure.rsc},
        resources=(failure.rsc,),
        operation=failure.task,
    )
