"""Explain what in the CIB kept a service from running on any node, and say how to remove the obstacle.

Such a period is a `Blockage`. Its reasons form chains, for example: `web` cannot run because it is colocated with `db`,
and `db` is banned from `n2` while `n1` is in standby mode. The reasons at the end of a chain, here the ban and the
standby mode, are the *roots*, and the reasons in between are the *links*. If the ban is old and the standby mode came
with the outage, the ban is the cause and the standby mode is the trigger. To *lift* a reason is to remove it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import is_after, unknown_first
from pcmklog.common.windows import COMMAND_EFFECT_S, LEAD_UP_S
from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.causes.moves.attributes import (
    cite_assignment,
    find_silent_targets,
    find_wiped_value,
    map_later_losses,
    trace_lacking_attribute,
)
from pcmklog.incidents.causes.moves.commands import PROPERTY_SET
from pcmklog.incidents.causes.questions import (
    Case,
    Link,
    WhoSet,
    WhyFound,
    WhyValue,
)
from pcmklog.incidents.causes.suspects.installation import advise_installation
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.observed import NoPlace, ProgramLogged
from pcmklog.incidents.failures.ranking import list_agent_complaints
from pcmklog.incidents.failures.subjects import BLOCKING, is_operation
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.render import REFERENCE
from pcmklog.rules.resources._blocked import find_attribute_change, locate_reason, rank_roots
from pcmklog.state.attributes.history import get_time
from pcmklog.state.attributes.setters import find_setter
from pcmklog.state.config.origins import find_origin
from pcmklog.state.nodes.away import Away, list_nodes_away
from pcmklog.state.placement.history import load_cib
from pcmklog.state.replication.signs import index_signs
from pcmklog.state.resources.blocked import (
    BY_DESIGN,
    DISPLACED,
    FAILED,
    NODE_GONE,
    Blockage,
    find_blockage,
)
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Reason
HEALTH_STRATEGY = (f"{PROPERTY_SET}-node-health-strategy",)  # its id in the CIB
MAX_ROOTS, MAX_LINKS = 3, 2
REVERSIBLE = ("standby",)  # a blocker that was set on purpose, and may be taken back at no risk
OF_ALL_NODES = ("health", "utilization")  # blockers that one step lifts on several nodes
MAX_ALIKE = 8
BARS_NODE = ("fail-count", "hard-error")
NODE_GONE_S = 5.0  # after the start of an outage, by when the node that the service left is seen as gone


class Blocker(NamedTuple):
    """What keeps a service from one node or from all, and since when; None if that is not in the logs."""

    what: Reason | Away
    since: float | None


def split_blockers(blockers: Sequence[Blocker], began: float | None) -> tuple[list[Blocker], list[Blocker]]:
    """Return the blockers that appeared with an outage that `began` at a time, and those that existed before."""
    recent = [blocker for blocker in blockers if began is not None and _came_with_outage(blocker, began)]
    return recent, [blocker for blocker in blockers if blocker not in recent]


def _came_with_outage(blocker: Blocker, began: float) -> bool:
    failure = blocker.what.failure if isinstance(blocker.what, Away) else None
    if failure and failure.at < began:  # the node would have been back, however recently it left
        return False
    return blocker.since is not None and blocker.since >= began - COMMAND_EFFECT_S


class _Roots(NamedTuple):
    """The reasons at the bottom of a blockage.  The `recent` ones came with the outage, and the `older` ones before."""

    ranked: Sequence[Reason]
    recent: Sequence[Reason]
    older: Sequence[Reason]
    causes: Sequence[Reason]

    @property
    def triggers(self) -> list[Reason]:
        return [reason for reason in self.ranked if reason in self.recent and reason not in self.causes]


def explain_blockage(case: Case, blockage: Blockage, *, has_older_cause: bool) -> Link:
    """Return the older roots of a blockage as causes, with the links from them to the service.

    Next to an older cause, the roots that came with the outage are its trigger.
    """
    store, roots = case.store, _find_roots(case, blockage)
    causes = roots.causes
    links = [reason for reason in blockage.chain if reason.after][-MAX_LINKS:] if causes else []
    role: Role = "trigger" if has_older_cause and roots.recent and not roots.older else "cause"
    claims: list[AnyClaim] = [_cite_reason(store, blockage, reason, role) for reason in (*causes, *links)]
    # A new health strategy bars the nodes by attributes that had been harmless, so their change is not the cause.
    is_new_strategy = any(_was_dormant(store, blockage, reason) for reason in causes)
    if not is_new_strategy:
        claims += _trace_attribute(case, blockage)
    value = _ask_about_value(case, blockage, causes)
    claims += (*_cite_later_reason(store, blockage), *value.claims)
    cib = load_cib(store, blockage.input.source)
    pings = find_silent_targets(case, cib, blockage.input.source, causes, blockage.at) if cib else Link()
    if pings.claims:  # the rule worked as it was meant to
        return Link((*claims, *pings.claims), pings.questions, pings.remedies)
    lack = trace_lacking_attribute(store, cib, blockage, causes) if cib else Link()
    failed = _follow_failures(case, blockage, causes)
    strategy = _blame_strategy(blockage) if is_new_strategy else Link()
    claims += _cite_standby_triggers(store, blockage, roots)
    questions = (*strategy.questions, *_ask_who_set(store, blockage, roots), *failed.questions, *value.questions)
    lifts = lift_reasons(case, blockage, causes, roots.triggers, roots.older)
    remedies = (*strategy.remedies, *failed.remedies, *lifts, *_loosen(cib, blockage, causes, links), *lack.remedies)
    return Link((*_drop_traced_changes(claims, lack), *lack.claims), questions, remedies)


def _find_roots(case: Case, blockage: Blockage) -> _Roots:
    ranked = [reason for reason in rank_roots(blockage) if reason not in blockage.later]
    # A node of the wrong kind never was a place for the service.
    ranked = [reason for reason in ranked if reason.kind != "node-kind"] or ranked
    liftable = [reason for reason in ranked if reason.kind not in NODE_GONE]
    blockers = [Blocker(reason, _date_reason(case.store, blockage, reason)) for reason in liftable]
    recent, older = _split_roots(case, blockage, blockers)
    # An absent node is explained from the node's history, so the CIB's reason counts only if that history is unknown.
    if not liftable and list_nodes_away(case.store, blockage.at or inf):
        return _Roots(ranked, recent, older, [])
    earliest = older or recent or ranked
    causes = [reason for reason in ranked if reason in earliest]
    are_alike = all(reason.kind in OF_ALL_NODES for reason in causes)
    return _Roots(ranked, recent, older, causes[: MAX_ALIKE if are_alike else MAX_ROOTS])


def _cite_later_reason(store: Store, blockage: Blockage) -> Iterator[NoPlace]:
    """Yield the first obstacle that was added while the service was already blocked."""
    if reason := next((reason for reason in blockage.later if reason.kind not in NODE_GONE), None):
        support = cite("inferred", locate_reason(store, blockage, reason))
        yield NoPlace(role="worse", reason=reason, effect="blocked later", **support)


def _cite_standby_triggers(store: Store, blockage: Blockage, roots: _Roots) -> list[NoPlace]:
    return [_cite_reason(store, blockage, reason, "trigger") for reason in roots.triggers if reason.kind == "standby"]


def _blame_strategy(blockage: Blockage) -> Link:
    """Ask who set the health strategy, and advise taking it back if it still blocks the service."""
    remedies = (make_remedy("undo-health-strategy", "health"),) if blockage.is_present else ()
    return Link((), (WhoSet(HEALTH_STRATEGY, blockage.at, blockage.at),), remedies)


def _ask_who_set(store: Store, blockage: Blockage, roots: _Roots) -> Iterator[WhoSet]:
    for reason in roots.ranked:
        is_set_by_agent = reason.kind == "no-promotion-score"
        if reason in (*roots.causes, *roots.recent) and not is_set_by_agent:
            yield WhoSet(reason.ids, blockage.at, None if _was_dormant(store, blockage, reason) else blockage.at)


def _loosen(cib: Cib | None, blockage: Blockage, causes: Sequence[Reason], links: Sequence[Reason]) -> list[Remedy]:
    """Return the step that loosens the constraint by which another resource dragged the service down."""
    if not cib or blockage.intent != "dragged":
        return []
    constraints = [link.ids[0] for link in links if link.ids and link.ids[0] not in cib.resources]
    return [
        make_remedy("loosen-constraint", name, {"constraint": name, "first": causes[0].subject})
        for name in constraints[:1]
    ]


def _drop_traced_changes(claims: Sequence[AnyClaim], lack: Link) -> list[AnyClaim]:
    """Return the claims without the changes of an attribute that the explanation in `lack` already cites."""
    cited = {claim.evidence for claim in lack.claims}
    return [claim for claim in claims if not (claim.family == "AttributeChanged" and claim.evidence in cited)]


def _split_roots(case: Case, blockage: Blockage, blockers: Sequence[Blocker]) -> tuple[list[Reason], list[Reason]]:
    """Return the roots that came with the outage, and the older ones.

    A standby of another node did not take the service down, so it counts as older even if it is only seconds old.
    """
    recent, older = split_blockers(blockers, blockage.at)
    down = (row for row in case.incident.outages if row.resource in blockage.resources)
    hosts = {row.source for row in down if row.covers(blockage.at or inf)}
    came_with, were_before = [], []
    for blocker in (*older, *recent):
        if isinstance(reason := blocker.what, Away):
            continue
        is_elsewhere = reason.kind == "standby" and bool(hosts) and reason.node not in hosts
        is_earlier = (blocker.since or inf) < (blockage.at or -inf)
        if blocker in older or (older and is_elsewhere and is_earlier):
            were_before.append(reason)
        else:
            came_with.append(reason)
    return came_with, were_before


def _follow_failures(case: Case, blockage: Blockage, reasons: Sequence[Reason]) -> Link:
    """Ask why the operations failed that still bar a service from a node; the CIB alone may show what is missing."""
    barring = [one for one in reasons if one.kind in BARS_NODE and blockage.is_present]
    findings = {one.id: one for reason in barring if (one := _find_barring_failure(case, reason))}
    remedies = (advise_installation(case.store, blockage, reason) for reason in barring)
    return Link(
        questions=tuple(WhyFound(one, is_earlier=True) for one in findings.values() if one.id != case.incident.root),
        remedies=tuple(filter(None, remedies)),
    )


def _find_barring_failure(case: Case, reason: Reason) -> Finding | None:
    """Return the finding about the failed start or probe that a reason in the CIB records."""
    if reason.at is None:
        return None
    matching = (
        finding
        for finding in case.by_id.values()
        if is_operation(finding) and finding.operation in (*BLOCKING, "probe") and finding.node == reason.node
        if strip_instance(finding.resources[0]) == (reason.subject or reason.resource) and finding.at is not None
        if finding.at - LEAD_UP_S <= reason.at <= (finding.until or finding.at) + NODE_GONE_S
    )
    return max(matching, key=lambda finding: unknown_first(finding.at), default=None)


def lift_reasons(
    case: Case,
    blockage: Blockage,
    causes: Sequence[Reason],
    triggers: Sequence[Reason] = (),
    older: Sequence[object] = (),
) -> Iterator[Remedy]:
    """Yield the steps that remove each cause, and those that take back a trigger such as standby mode.

    The service returns as soon as one node is open to it, so only the steps for one node and the harmless ones are
    urgent. A change of the cluster's design is not urgent if a trigger can be taken back instead. If the outage is
    over, only the causes that are still part of the design get a step.
    """
    from pcmklog.state.placement.remedies import lift_step  # noqa: PLC0415 - most bundles have no blockage

    cib = load_cib(case.store, blockage.input.source)
    if cib is None:
        return
    if not blockage.is_present:
        causes, triggers = [cause for cause in causes if _is_still_configured(case, cib, cause)], ()
    reasons = [*causes, *(trigger for trigger in triggers if not causes or trigger.kind in REVERSIBLE)]
    wiped_values = {}  # of the attributes that a restart erased, so that the step can set them again
    for reason in reasons:
        if wiped := find_wiped_value(case.store, cib, reason, blockage.at):
            wiped_values[reason] = wiped[0].value
    later = map_later_losses(case.store, blockage, reasons)
    reasons, wiped_values = [*reasons, *later], wiped_values | later
    liftable: list[tuple[str, Reason]] = []
    for reason in reasons:
        step = lift_step(reason, cib, wiped_values.get(reason, ""))
        if step and all(step != earlier for earlier, _ in liftable):
            liftable.append((step, reason))
    liftable = _merge_similar_steps(liftable, restores_values=bool(wiped_values))
    yield from _make_lifting_remedies(blockage, liftable, triggers, older)


def _merge_similar_steps(liftable: list[tuple[str, Reason]], *, restores_values: bool) -> list[tuple[str, Reason]]:
    """Return one step with all commands if the steps only clear bans, or do the same on several nodes."""
    if not liftable:
        return liftable
    first_step, first_reason = liftable[0]
    if len(liftable) > 1 and all(reason.subject.startswith("cli-ban-") for _, reason in liftable):
        commands = (found for step, _ in liftable for found in REFERENCE.findall(step))
        return [("\n".join((get_step("clear-bans"), *commands)), first_reason)]
    have_same_first_line = len({step.partition("\n")[0] for step, _ in liftable}) == 1
    if have_same_first_line and (restores_values or first_reason.kind in OF_ALL_NODES):
        further = (found for step, _ in liftable[1:] for found in REFERENCE.findall(step))
        return [("\n".join((first_step, *further)), first_reason)]
    return liftable


def _make_lifting_remedies(
    blockage: Blockage, liftable: Sequence[tuple[str, Reason]], triggers: Sequence[Reason], older: Sequence[object]
) -> Iterator[Remedy]:
    """Yield a remedy for each step.  The node of the first step is the one that is opened to the service."""
    can_undo = any(reason in triggers for _, reason in liftable)
    for step, reason in liftable:
        first = liftable[0][1]
        about = f"{reason.resource} on {reason.node}"
        if reason != first:
            if reason.kind in NODE_GONE:
                continue
            about += f" ({reason.kind} {reason.subject})"  # a remedy about the same thing would replace the first
        is_needed = reason.node in (None, first.node) and not (can_undo and reason.kind in DISPLACED)
        restores = blockage.is_present and (is_needed or reason.kind in REVERSIBLE)
        resource = reason.subject or reason.resource
        follows = resource if reason.kind in BARS_NODE else ""  # a cleanup follows the repair of the failed resource
        if reason.kind == "fail-count" and reason in older:
            values = {"resource": resource, "node": reason.node or ""}
            yield replace(make_remedy("old-failure", about, values), restores=restores, follows=follows)
        else:
            yield Remedy(about, step, {"resource": blockage.resources[0]}, restores=restores, follows=follows)


def _is_still_configured(case: Case, then: Cib, reason: Reason) -> bool:
    """Return whether a reason is of the cluster's design, and the newest CIB has all its elements unchanged."""
    newest = case.load_cib()
    if newest is None or reason.kind not in BY_DESIGN or reason.attributes or not reason.ids:
        return False
    if reason.kind == "opt-in" and len(newest.locations) != len(then.locations):
        return False
    pairs = ((then.elements.get(name), newest.elements.get(name)) for name in reason.ids)
    return all(old and new and old.attributes == new.attributes for old, new in pairs)


def _date_reason(store: Store, blockage: Blockage, reason: Reason) -> float | None:
    change = find_origin(store, reason.ids, blockage.at) if reason.ids else None
    if _was_dormant(store, blockage, reason):
        return None
    return change.ts if change else reason.at


def _was_dormant(store: Store, blockage: Blockage, reason: Reason) -> bool:
    """Return whether a health attribute did nothing until the strategy was changed; then it is no trigger."""
    change = find_origin(store, HEALTH_STRATEGY, blockage.at) if reason.kind == "health" else None
    return change is not None and abs((blockage.at or inf) - change.ts) <= NODE_GONE_S


def _cite_reason(store: Store, blockage: Blockage, reason: Reason, role: Role) -> NoPlace:
    """Return the claim of a reason; that of a failure says whether the logs go back to it."""
    firsts = (row.first_ts for row in store.table("node") if row.name == reason.node and row.first_ts is not None)
    first = next(firsts, None) if reason.kind in FAILED and reason.at is not None else None
    is_older = first is not None and (reason.at or inf) < first
    support = cite("inferred", locate_reason(store, blockage, reason))
    return NoPlace(role=role, reason=reason, is_older_than_logs=is_older, **support)


def _trace_attribute(case: Case, blockage: Blockage) -> Iterator[AnyClaim]:
    """Yield the change of the node attribute on which a root rests: the trigger, unless another fault came first."""
    if row := find_attribute_change(case.store, blockage):
        is_first = find_blockage(case.store, case.by_id[case.incident.root]) == blockage
        role: Role = "trigger" if is_first and not is_after(blockage.at, get_time(row) + COMMAND_EFFECT_S) else "before"
        yield cite_assignment(row, role)


def _ask_about_value(case: Case, blockage: Blockage, reasons: Sequence[Reason]) -> Link:
    """Ask why an agent set the value that blocks a service.  For a missing promotion score, quote the agent's error."""
    store, seen, cib = case.store, blockage.at, load_cib(case.store, blockage.input.source)
    change = find_attribute_change(store, blockage)
    setter = find_setter(cib, change.name) if cib and change else None
    is_explained = setter is not None and bool(index_signs(store).get(setter.id))  # by the state of its copies
    questions = (WhyValue(setter.id, change.node, get_time(change)),) if setter and change and not is_explained else ()
    reason = next((one for one in reasons if one.kind == "no-promotion-score"), None)
    if seen and reason:
        for line in list_agent_complaints(store, reason.resource, reason.node, seen - LEAD_UP_S, seen + LEAD_UP_S)[:1]:
            support = cite("inferred", line.proof, line.ts, line.node)
            return Link((ProgramLogged(role="clue", program=line.program, quote=line.message, **support),), questions)
    return Link(questions=questions)
