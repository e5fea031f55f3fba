"""What changed between two transitions: the configuration, what the cluster did, and the state of its members."""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import product
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Finding, PcmklogError
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.query.incident_names import PREFIX, choose_moment, find_incident, means_incident
from pcmklog.query.transitions.scores import simulate_scores
from pcmklog.query.transitions.select import Plan, Step, filter_by_incident, find_transitions, match_transitions
from pcmklog.state.config.changes import read_changes
from pcmklog.store import Store
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident

# What one node saw of the cluster, and what was asked of each, at two moments.
STATES = """
select aspect, node, arg_max(value, since) filter (since <= $1) as before, arg_max(value, since) as after
from state
where since <= $2 and (aspect in ('members', 'quorum', 'dc') and node = $3 or aspect in ('standby', 'maintenance'))
group by all order by aspect, node
"""
PARTS = "select resource from service where parent in (select unnest(?::varchar[]))"
NAMED = compile_lazily(r"\d+|last|(?:\S*/)?pe-(?:input|warn|error)-\d+\S*")
"""How a transition is called: by its number, or by the input of the scheduler."""
OF_THE_CLUSTER = ("members", "quorum", "dc")


def select_transitions(
    store: Store, findings: Sequence[Finding], wanted: str, incidents: Sequence[Incident] = ()
) -> list[Plan]:
    """Select transitions by number, time, incident or name; of two, return the later with what changed in between."""
    words: list[str] = re.findall(rf"{PREFIX}.*|\S+", wanted)
    if wanted.startswith("around ") or not words:
        return find_transitions(store, findings, wanted, incidents)
    every = find_transitions(store, findings, "")
    if incident := choose_moment(*(word for word in words if means_incident(store, incidents, word))):
        during = filter_by_incident(every, find_incident(incidents, incident))
        names = [word for word in words if word != incident]
        return filter_by_names(store, during, names) if names else during
    if is_resource_or_node(wanted):
        return filter_by_names(store, every, words)
    if len(words) < 2:
        return find_transitions(store, findings, wanted)
    pairs = product(
        *(match_transitions(every, word) for word in words)
    )  # a new scheduler counts from 0 again: one's own go first
    first, *_, last = sorted(min(pairs, key=lambda pair: pair[0].node != pair[1].node), key=lambda plan: plan.ts)
    since = tuple(_between(store, every, first, last))
    return [replace(last, earlier=first.name, since=since, scores=simulate_scores(store, last.source))]


def is_resource_or_node(wanted: str) -> bool:
    """Return whether the user's selector names a resource, a node or an incident, and not a transition."""
    return not wanted.startswith("around ") and not all(NAMED.fullmatch(word) for word in wanted.split())


def filter_by_names(store: Store, every: Sequence[Plan], names: Sequence[str]) -> list[Plan]:
    """Return the transitions that act on a resource, group or node, reduced to those actions and their reasons."""
    whole = {*names, *(row.resource for row in store.rows(PARTS, [*names]))}
    pattern = re.compile(rf"(?<![\w.-])(?:{'|'.join(map(re.escape, whole))})(?![\w.-])", re.IGNORECASE)
    found = []
    for plan in every:
        if actions := tuple(step for step in plan.actions if any(map(pattern.match, (step.subject, *step.nodes)))):
            why = tuple(step for step in plan.why if not step.operation or pattern.search(step.quote))
            found.append(replace(plan, actions=actions, why=why))
    if not found:
        known = listing(strip_instance(step.subject) for plan in every for step in plan.actions)
        raise PcmklogError(f"Nothing was planned for {' '.join(names)}{f', but for {known}' if known else ''}.")
    return found


def _between(store: Store, every: Sequence[Plan], first: Plan, last: Plan) -> list[Step]:
    found = [
        Step(each.ts, f"{edit} (changed by {each.user or each.tool or 'an unknown user'})")
        for each in read_changes(store)
        if first.ts < each.ts <= last.ts
        for edit in each.edits
    ]
    found += [step for plan in every if first.ts <= plan.ts < last.ts for step in plan.actions]
    found.sort(key=lambda step: step.ts or first.ts)
    for row in store.rows(STATES, first.ts, last.ts, last.node):
        if (before := row.before or "not known") != row.after:
            whose = "" if row.aspect in OF_THE_CLUSTER else f" of {row.node}"
            found.append(Step(None, f"{row.aspect}{whose}: {before} -> {row.after}"))
    return found
