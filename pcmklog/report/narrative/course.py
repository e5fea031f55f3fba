"""Write the sentences on the failback with which an outage began, on a failed retry, and on a service's return.

They only restate the record, so they are true whether or not the cause is known.
"""

from collections.abc import Iterator
from math import inf

from pcmklog.common.windows import SLOW_EFFECT_S
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.failures import DatedSentence
from pcmklog.report.narrative.outages import find_failback_target
from pcmklog.report.narrative.prose import say
from pcmklog.report.narrative.types import Prose
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.reactions.history import list_decisions
from pcmklog.state.reactions.model import Constraint
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.words import clock


def describe_failback(case: IncidentContext) -> Iterator[DatedSentence]:
    """Yield that the outage began with a move to a node that had just rejoined, and which constraint asked for it."""
    target = find_failback_target(case)
    if target is None:
        return
    outage = case.main_outages[0].outage
    decisions = list_decisions(case.store, outage.began - SLOW_EFFECT_S, outage.latest + 1)
    moves = (decision for decision in decisions if decision.reaction.resource in (outage.resource, *outage.resources))
    settings = (setting for decision in moves for setting in decision.settings)
    constraints = (setting for setting in settings if isinstance(setting, Constraint))
    preference = next((one for one in constraints if (one.relation, one.other) == ("prefers", target)), None)
    template = "When `<node>` rejoined the cluster, Pacemaker began to move `<service>` to that node"
    if preference:
        template += " because of constraint `<constraint>`"
    values = {"node": target, "service": outage.resource, "constraint": preference.element if preference else ""}
    yield DatedSentence(outage.began, say(template, values))


def describe_failed_retry(case: IncidentContext) -> Iterator[DatedSentence]:
    """Yield that a resource failed to start on a node both before and after a cleanup."""
    failure = case.first_failure
    if failure.operation != "start" or not case.has_timeline:
        return
    failed_starts = [
        entry.ts
        for entry in case.entries
        if (entry.kind, entry.details.operation, entry.node) == ("operation-failed", "start", failure.node)
        and entry.details.resource in failure.resources
    ]
    for cleanup in filter(_is_cleanup, case.entries):
        had_failed = any(at < cleanup.ts for at in failed_starts)
        if had_failed and any(cleanup.ts <= at <= cleanup.ts + SLOW_EFFECT_S for at in failed_starts):
            template = "`<resource>` failed to start again after a cleanup at <time>"
            yield DatedSentence(cleanup.ts, say(template, resource=failure.resources, time=clock(cleanup.ts)))
            return


def describe_return(case: IncidentContext) -> Prose:
    """Return where the services came back.  The outages of a longer incident have their own table."""
    outages = [claim.outage for claim in case.main_outages]
    names, targets = {outage.resource for outage in outages}, {outage.target for outage in outages}
    if len(names) != len(outages) or len(targets) != 1 or not case.has_timeline or case.is_copied:
        return []
    is_doubtful = any(claim.is_only_started or claim.may_have_run for claim in case.main_outages)
    if is_doubtful or not all(outage.is_end_seen and not outage.is_partial for outage in outages):
        return []
    target, ended = targets.pop(), max(outage.ended or inf for outage in outages)
    if not target or ended == inf:
        return []
    since = max(ended - SLOW_EFFECT_S, *(outage.latest for outage in outages))
    recent = (entry for entry in read_timeline(case.store) if since <= entry.ts <= ended)
    template = "`<names>` then came back on `<node>`"
    if any(entry.kind == "standby-ended" and entry.node == target for entry in recent):
        template = "`<names>` came back on `<node>` after that node had left standby mode"
    return say(template, names=[*names], node=target)


def _is_cleanup(entry: Entry) -> bool:
    return entry.kind in ("command", "task") and is_command_of_kind(entry.details.command, "clears_failures")
