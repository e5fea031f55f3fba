"""Why did no other node take over?  List each node's blocker, and follow it back to the event that set it.

The latest blocker is the trigger; the older one that nobody undid is the cause.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import is_after, is_between, keep_dated_findings, unknown_first
from pcmklog.common.windows import COMMAND_EFFECT_S, LEAD_UP_S, LEFT_DOWN_S
from pcmklog.incidents.catalogue import Remedy, get_step, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.moves.attributes import (
    cite_assignment,
    find_wiped_value,
    map_later_losses,
    trace_lacking_attribute,
)
from pcmklog.incidents.causes.moves.cluster_stops import blame_cluster_settings
from pcmklog.incidents.causes.moves.commands import PROPERTY_SET
from pcmklog.incidents.causes.moves.pings import find_silent_targets
from pcmklog.incidents.causes.moves.votes import (
    blame_pair,
    blame_quorum_device,
    blame_retired_nodes,
    blame_vote_setting,
)
from pcmklog.incidents.causes.questions import (
    Case,
    Link,
    Question,
    WhoRanUnit,
    WhoSet,
    WhoStopped,
    WhyFound,
    WhyNoTakeover,
    WhyNotJoined,
    WhyValue,
)
from pcmklog.incidents.causes.suspects.installation import advise_installation
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import Concluded, NodeUnavailable, conclude
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged
from pcmklog.incidents.failures.ranking import find_agent_complaint
from pcmklog.incidents.failures.subjects import BLOCKING, is_operation
from pcmklog.model import Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.render import REFERENCE
from pcmklog.rules.engine.causes import is_seldom_root, list_ancestors, load_graph
from pcmklog.rules.resources._blocked import find_attribute_change, locate_reason, rank_roots
from pcmklog.state.attributes.history import get_time
from pcmklog.state.attributes.setters import find_setter
from pcmklog.state.config.origins import find_origin
from pcmklog.state.history.change import Change
from pcmklog.state.membership.retired import find_node_removals, find_retired_nodes, was_purged
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.away import Away, list_nodes_away, list_quorum_losses
from pcmklog.state.nodes.left_out import is_left_out_by_boot
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.switched_off import find_standing_mask
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.replication.signs import index_signs
from pcmklog.state.resources.blocked import (
    BY_DESIGN,
    DISPLACED,
    FAILED,
    NODE_GONE,
    UNREQUESTED,
    Blockage,
    find_blockage,
    find_blockages,
    find_short_blockage,
)
from pcmklog.state.resources.outside.units import UnitDeath, find_holds, find_unmanaged_deaths
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Reason

HEALTH_STRATEGY = (f"{PROPERTY_SET}-node-health-strategy",)  # its id in the CIB
MAX_BLOCKAGES, MAX_ROOTS, MAX_LINKS, MAX_NODES = 2, 3, 2, 3
REVERSIBLE = ("standby",)  # a blocker that was set on purpose, and may be taken back at no risk
OF_ALL_NODES = ("health", "utilization")  # blockers that one step lifts on several nodes
MAX_ALIKE = 8
STRANDED = "stranded"  # the variant of a finding that gives no reason why no node took over
BARS_NODE = ("fail-count", "hard-error")
NODE_GONE_S = 5.0  # after the start of an outage, by when the node that the service left is seen as gone


class Blocker(NamedTuple):
    """What keeps a service from one node or from all, and since when; None if that is not in the logs."""

    what: Reason | Away
    since: float | None


def split_blockers(blockers: Sequence[Blocker], began: float | None) -> tuple[list[Blocker], list[Blocker]]:
    """Return the blockers that came with an outage, and the older ones without which there would have been a place."""
    recent = [one for one in blockers if began is not None and _came_with_outage(one, began)]
    return recent, [one for one in blockers if one not in recent]


def _came_with_outage(blocker: Blocker, began: float) -> bool:
    failure = blocker.what.failure if isinstance(blocker.what, Away) else None
    if failure and failure.at < began:  # the node would have been back, however recently it left
        return False
    return blocker.since is not None and blocker.since >= began - COMMAND_EFFECT_S


def find_blockers(case: Case, _question: WhyNoTakeover) -> Link:
    """Return what kept the services of an incident from every node, or the cluster from its quorum."""
    reported = [one for finding in case.findings if (one := find_blockage(case.store, finding))]
    past = (one for one in case.findings if one.variant in (STRANDED, UNREQUESTED))
    reported += filter(None, (find_short_blockage(case.store, one) for one in past))
    reported.sort(key=lambda one: not one.is_present)
    absent = _explain_absent_nodes(case)
    links = [
        _explain_blockage(case, blockage, has_older_cause=absent.has_role("cause"))
        for blockage in reported[:MAX_BLOCKAGES]
    ]
    links += () if reported else _explain_left_running(case)
    links += (*_explain_closed_nodes(case), *_explain_unmanaged_deaths(case), absent)
    links += filter(None, [blame_cluster_settings(case)])
    return Link(
        tuple(claim for link in links for claim in link.claims),
        tuple(question for link in links for question in link.questions),
        tuple(remedy for link in links for remedy in link.remedies),
    )


# ---------------------------------------------------------------------- reasons in the CIB


def _explain_blockage(case: Case, blockage: Blockage, *, has_older_cause: bool) -> Link:
    """Return the older roots of a blockage as causes, with the links from them to the service.

    That a node is gone is left to its state, and is a cause here only where nothing else is known.  Beside an
    older cause, the roots that came with the outage are its trigger.
    """
    store = case.store
    roots = [reason for reason in rank_roots(blockage) if reason not in blockage.later]
    roots = [reason for reason in roots if reason.kind != "node-kind"] or roots  # such a node never was a place for it
    liftable = [
        Blocker(reason, _date_reason(store, blockage, reason)) for reason in roots if reason.kind not in NODE_GONE
    ]
    recent, older = _split_roots(case, blockage, liftable)
    is_stated = bool(liftable) or not list_nodes_away(store, blockage.at or inf)
    causes = [reason for reason in roots if reason in (older or recent or roots) and is_stated]
    del causes[MAX_ALIKE if all(one.kind in OF_ALL_NODES for one in causes) else MAX_ROOTS :]
    links = [reason for reason in blockage.chain if reason.after][-MAX_LINKS:] if causes else []
    role: Role = "trigger" if has_older_cause and recent and not older else "cause"
    claims: list[AnyClaim] = [_cite_reason(store, blockage, reason, role) for reason in (*causes, *links)]
    is_new_strategy = any(_was_dormant(store, blockage, one) for one in causes)
    claims += () if is_new_strategy else _trace_attribute(case, blockage)
    for reason in [reason for reason in blockage.later if reason.kind not in NODE_GONE][:1]:
        support = cite("inferred", locate_reason(store, blockage, reason))
        claims.append(NoPlace(role="worse", reason=reason, effect="blocked later", **support))
    said = _ask_about_value(case, blockage, causes)
    claims += said.claims
    cib = load_cib(store, blockage.input.source)
    pings = find_silent_targets(case, cib, blockage.input.source, causes, blockage.at) if cib else Link()
    if pings.claims:  # the rule worked as it was meant to
        return Link((*claims, *pings.claims), pings.questions, pings.remedies)
    by_hand = (reason for reason in roots if reason.kind != "no-promotion-score")
    origins = [WhoSet(HEALTH_STRATEGY, blockage.at, blockage.at)] if is_new_strategy else []
    origins += (
        WhoSet(reason.ids, blockage.at, None if _was_dormant(store, blockage, reason) else blockage.at)
        for reason in by_hand
        if reason in (*causes, *recent)
    )
    triggers = [reason for reason in roots if reason in recent and reason not in causes]
    claims += (_cite_reason(store, blockage, one, "trigger") for one in triggers if one.kind == "standby")
    ties = [
        one.ids[0]
        for one in links
        if one.ids and cib and one.ids[0] not in cib.resources and blockage.intent == "dragged"
    ]
    loosen = (
        make_remedy("loosen-constraint", name, {"constraint": name, "first": causes[0].subject}) for name in ties[:1]
    )
    failed = _follow_failures(case, blockage, causes)
    lifts = _lift_reasons(case, blockage, causes, triggers, older)
    lack = trace_lacking_attribute(store, cib, blockage, causes) if cib else Link()
    undo = [make_remedy("undo-health-strategy", "health")] if is_new_strategy and blockage.is_present else []
    remedies = (
        *undo,
        *failed.remedies,
        *lifts,
        *loosen,
        *lack.remedies,
    )
    told = {one.evidence for one in lack.claims}
    claims = [one for one in claims if not (one.family == "AttributeChanged" and one.evidence in told)]
    return Link((*claims, *lack.claims), (*origins, *failed.questions, *said.questions), remedies)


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
    own = (
        one
        for one in case.by_id.values()
        if is_operation(one) and one.operation in (*BLOCKING, "probe") and one.node == reason.node
        if strip_instance(one.resources[0]) == (reason.subject or reason.resource) and one.at is not None
        if one.at - LEAD_UP_S <= reason.at <= (one.until or one.at) + NODE_GONE_S
    )
    return max(own, key=lambda one: unknown_first(one.at), default=None)


def _lift_reasons(
    case: Case,
    blockage: Blockage,
    causes: Sequence[Reason],
    triggers: Sequence[Reason] = (),
    older: Sequence[object] = (),
) -> Iterator[Remedy]:
    """Yield what lifts each cause and, as the other way back, a trigger on another node.

    One open node brings the service back; the other steps only remove a cause.  A change of the cluster's design is
    among those if the trigger can be taken back.  Of an outage that is over, only such a change is left to do.
    """
    from pcmklog.state.placement.remedies import lift_step  # noqa: PLC0415 - most bundles have no blockage

    cib = load_cib(case.store, blockage.input.source)
    if cib is None:
        return
    if not blockage.is_present:
        causes, triggers = [one for one in causes if _is_still_configured(case, cib, one)], ()
    reasons = [*causes, *(one for one in triggers if not causes or one.kind in REVERSIBLE)]
    former = {one: found[0].value for one in reasons if (found := find_wiped_value(case.store, cib, one, blockage.at))}
    later = map_later_losses(case.store, blockage, reasons)
    reasons, former = [*reasons, *later], former | later
    steps = {step: one for one in reversed(reasons) if (step := lift_step(one, cib, former.get(one, "")))}
    liftable = sorted(steps.items(), key=lambda pair: reasons.index(pair[1]))
    if len(liftable) > 1 and all(reason.subject.startswith("cli-ban-") for _, reason in liftable):
        commands = (found for step, _ in liftable for found in REFERENCE.findall(step))
        liftable = [("\n".join((get_step("clear-bans"), *commands)), liftable[0][1])]
    elif len({step.partition("\n")[0] for step, _ in liftable}) == 1 and (
        former or liftable[0][1].kind in OF_ALL_NODES
    ):
        further = (found for step, _ in liftable[1:] for found in REFERENCE.findall(step))
        liftable = [("\n".join((liftable[0][0], *further)), liftable[0][1])]
    can_undo = any(reason in triggers for _, reason in liftable)
    for step, reason in liftable:
        is_first = reason == liftable[0][1]
        if reason.kind in NODE_GONE and not is_first:
            continue
        about = f"{reason.resource} on {reason.node}" + f" ({reason.kind} {reason.subject})" * (not is_first)
        is_needed = reason.node in (None, liftable[0][1].node) and not (can_undo and reason.kind in DISPLACED)
        restores = blockage.is_present and (is_needed or reason.kind in REVERSIBLE)
        follows = (reason.subject or reason.resource) * (reason.kind in BARS_NODE)
        if reason.kind == "fail-count" and reason in older:
            values = {"resource": reason.subject or reason.resource, "node": reason.node or ""}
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
    return None if _was_dormant(store, blockage, reason) else change.ts if change else reason.at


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
    """Ask why an agent set the value on which a blockage rests; for a promotion score, with its last complaint."""
    store, seen, cib = case.store, blockage.at, load_cib(case.store, blockage.input.source)
    change = find_attribute_change(store, blockage)
    setter = find_setter(cib, change.name) if cib and change else None
    is_explained = setter is not None and bool(index_signs(store).get(setter.id))  # by the state of its copies
    questions = (WhyValue(setter.id, change.node, get_time(change)),) if setter and change and not is_explained else ()
    reason = next((one for one in reasons if one.kind == "no-promotion-score"), None)
    if (
        seen
        and reason
        and (line := find_agent_complaint(store, reason.resource, reason.node, seen - LEAD_UP_S, seen + LEAD_UP_S))
    ):
        support = cite("inferred", line.proof, line.ts, line.node)
        return Link((ProgramLogged(role="clue", program=line.program, quote=line.message, **support),), questions)
    return Link(questions=questions)


def _explain_closed_nodes(case: Case) -> Iterator[Link]:
    """Yield what else kept a resource from the other nodes, where its failure took the last one."""
    failed = {
        (strip_instance(name), one.at) for one in case.findings if one.operation and one.at for name in one.resources
    }
    for blockage in (one for one in find_blockages(case.store) if one.intent == "failure") if failed else ():
        since, until = unknown_first(blockage.at) - LEAD_UP_S, blockage.until or inf
        ends = [row.ended or inf for row in case.incident.outages if row.resource in blockage.resources]
        was_back = max(ends, default=inf) < (blockage.at or -inf)  # then another node did take over
        if not was_back and any(name in blockage.resources and is_between(at, since, until) for name, at in failed):
            barred = {reason.node for reason in blockage.roots if reason.kind in FAILED}
            others = [one for one in rank_roots(blockage) if one.node not in barred and one.kind not in NODE_GONE]
            for reason in others[:1] if barred and None not in barred else ():
                support = cite("inferred", locate_reason(case.store, blockage, reason))
                claim = NoPlace(role="worse", reason=reason, effect="no failover", **support)
                lifts = [*_lift_reasons(case, blockage, [reason])] if reason.kind in (*REVERSIBLE, *DISPLACED) else []
                if reason.kind not in REVERSIBLE:
                    lifts = [replace(one, restores=False) for one in lifts]
                yield Link((claim,), remedies=tuple(lifts))


def _explain_unmanaged_deaths(case: Case) -> Iterator[Link]:
    """Yield how a unit ended, and the setting that kept the cluster from recovering it."""
    store = case.store
    for finding in (one for one in case.findings if one.variant in ("died-unmanaged", "stopped-unmanaged")):
        for death in (one for one in find_unmanaged_deaths(store) if one.failed.id in finding.evidence):
            yield from (Link((claim,)) for claim in _quote_end(store, death, finding.evidence[0]))
            if death.is_stop or death.has_timed_out:
                who = WhoRanUnit(finding.extra["unit"], finding.node, death.failed.ts, has_ended=True)
                yield Link(questions=(who,))
            for reason, line in death.holds[:1]:
                claim = NoPlace(role="cause", reason=reason, effect="no recovery", **cite("inferred", line))
                yield Link((claim,), (WhoSet(reason.ids, finding.at, None),))


def _quote_end(store: Store, death: UnitDeath, proof: int | Line) -> Iterator[ProgramLogged]:
    """Yield the line with which an unmanaged service ended: its own, or that of systemd."""
    role: Role = "trigger" if death.holds else "cause"
    for event in store.known([proof] if isinstance(proof, int) else []).values():
        yield ProgramLogged(
            role=role, program="systemd", quote=event.text, **cite("inferred", proof, event.ts, event.node)
        )
    if (line := death.last_words) and line.proof == proof:
        yield ProgramLogged(
            role=role, program=line.program, quote=line.message, **cite("inferred", proof, line.ts, line.node)
        )


def _explain_left_running(case: Case) -> Iterator[Link]:
    """Yield the setting by which a shutdown did not stop a resource."""
    store, root = case.store, case.by_id[case.incident.root]
    used = find_input(store, root.at) if root.code in load_graph().left_running else None
    if used and root.node and (cib := load_cib(store, used.source)):
        holds = (hold for name in cib.resources for hold in find_holds(store, used.source, name, root.node) or ())
        for reason, line in islice(holds, 1):
            claim = NoPlace(role="cause", reason=reason, **cite("inferred", line))
            yield Link((claim,), (WhoSet(reason.ids, root.at, None),))


# ---------------------------------------------------------------------- nodes that were away


def _explain_absent_nodes(case: Case) -> Link:
    """Return the nodes that were away already when the last one left, or when the quorum was lost."""
    named = {row.name for row in case.store.table("node")}
    for began, source in _list_shortages(case):
        is_quorum = source is None
        retired = find_retired_nodes(case.store)
        retired = {name: one for name, one in retired.items() if not one.removal or one.removal.ts <= began}
        away = list_nodes_away(case.store, began + NODE_GONE_S, voters=is_quorum)
        retired = {name: one for name, one in retired.items() if _was_gone(case, name, away, began)}
        away = [one for one in away if one.node not in retired]
        # A vote whose node was only just fenced went missing with the trigger.
        blockers = [Blocker(one, (is_quorum and one.fenced) or one.since) for one in away]
        recent, older = (
            [one.what for one in part if isinstance(one.what, Away)] for part in split_blockers(blockers, began)
        )
        unjoined = {} if is_quorum else _find_unjoined_nodes(case, began)
        older = [*unjoined.values(), *(one for one in older if one.node not in unjoined)]
        older = [one for one in older if one.node != source and one.node in named]
        stops = [WhoStopped(one.node, one.since, "trigger") for one in recent if is_quorum and one.how == "stopped"]
        if voting := [one for one in retired.values() if one.line and is_quorum]:
            stale = blame_retired_nodes(
                case, voting, [one.node for one in recent if one.is_lasting and one.how == "stopped"]
            )
            real = _blame_nodes(case, older[:MAX_NODES], (), is_quorum=True) if older else Link()
            return Link(
                (*stale.claims, *real.claims), (*stops[-1:], *real.questions), (*real.remedies, *stale.remedies)
            )
        if older and (is_quorum or _is_only_blocker(case, began)):
            return _blame_nodes(case, older[:MAX_NODES], stops[-1:], is_quorum=is_quorum, recent=recent)
        if is_quorum and (pair := blame_pair(case, recent) or blame_vote_setting(case, recent)):
            return replace(pair, questions=tuple(stops))
        if is_quorum and (device := blame_quorum_device(case, recent, began)):
            return replace(device, questions=(*stops, *device.questions))
    return Link()


def _find_unjoined_nodes(case: Case, at: float) -> dict[str, Away]:
    """Return the nodes that the CIB of an outage has as not joined, while their Pacemaker ran and had a fault."""
    found: dict[str, Away] = {}
    for blockage in _list_own_blockages(case, at):
        for node in {one.node: None for one in blockage.roots if one.kind in ("pending", "offline") and one.node}:
            run = find_last_run(case.store, node, MCP, at)
            if run and run.began is not None and (run.how == "running" or (run.stopping or run.ended or -inf) > at):
                is_lasting = blockage.is_present and run.how == "running"
                away = Away(node, "not joined", run.began, run.began_event, is_lasting=is_lasting)
                failure = _find_failure(case, away)
                found |= {node: away} if failure and not is_after(failure.at, at) else {}
    return found


def _list_own_blockages(case: Case, at: float) -> Iterator[Blockage]:
    """Yield the blockages of the incident's services at a time."""
    own = {row.resource for row in case.incident.outages}
    for blockage in find_blockages(case.store):
        if own.intersection(blockage.resources) and (blockage.at or at) - LEAD_UP_S <= at <= (blockage.until or inf):
            yield blockage


def _was_gone(case: Case, node: str, away: Sequence[Away], began: float) -> bool:
    """Return whether a node had left well before a time, or is no member anywhere in the logs."""
    has_left = any(one.node == node for one in read_absences(case.store))
    return not has_left or any(one.node == node and one.is_lasting and one.since < began - NODE_GONE_S for one in away)


def _list_shortages(case: Case) -> Iterator[tuple[float, str | None]]:
    """Yield when the incident lost its quorum, and when a service began to wait, with the node that it had left."""
    faults = [finding.at for finding in case.findings if finding.at is not None and finding.severity != "info"]
    losses = [at for at in list_quorum_losses(case.store) if case.incident.covers(at)]
    losses = losses or [one.at for one in case.findings if one.code in load_graph().quorum_losses and one.at]
    fencings = [one.fenced for one in case.incident.absences if one.fenced]
    losses = [
        at for at in losses if not any(0 < fenced - at <= COMMAND_EFFECT_S for fenced in fencings)
    ]  # a side had quorum
    yield from ((at, None) for at in losses if any(abs(at - fault) <= NODE_GONE_S for fault in faults))
    for row in case.incident.outages:
        if row.cause != "failed" and (row.requested or inf) - (row.fenced or row.noticed or row.began) >= LEFT_DOWN_S:
            yield row.stopped or row.fenced or row.noticed or row.began, row.source


def _is_only_blocker(case: Case, at: float) -> bool:
    """Return whether the absence of nodes decided: the CIB of that time says so, or no node was left at all."""
    if blockage := next(_list_own_blockages(case, at), None):
        return any(reason.kind in NODE_GONE for reason in blockage.roots)
    away = {one.node for one in list_nodes_away(case.store, at + COMMAND_EFFECT_S)}
    return all(row.name in away for row in case.store.table("node"))


def _find_failure(case: Case, away: Away) -> Finding | None:
    """Return the first finding about the failed start of a node, or about the Pacemaker that did not join."""
    own = keep_dated_findings(one for one in case.by_id.values() if one.node == away.node and one.severity != "info")
    near: list[Finding] = []
    if away.failure:
        at = away.failure.at
        near += (
            one for one in own if (one.at or 0.0) - NODE_GONE_S <= at <= (one.until or one.at or 0.0) + NODE_GONE_S
        )
    elif away.how == "not joined":
        faults = (one for one in own if one.severity != "warning" and not one.resources)
        near += (one for one in faults if -NODE_GONE_S <= one.at - away.since <= LEAD_UP_S)
    elif away.how == "no pacemaker" and is_left_out_by_boot(case.store, away):
        root = case.by_id[case.incident.root]
        is_of_boot = away.restarted is not None and is_between(root.at, away.restarted, away.restarted + NODE_GONE_S)
        near += [root] if root.node == away.node and root.code in load_graph().lasting and is_of_boot else []
    first = (one for one in near if not any(cause in near for cause in list_ancestors(one, case.by_id)))
    return min(first, key=is_seldom_root, default=None)


def _blame_mask(away: Away, mask: Change) -> Iterator[Concluded]:
    """Yield a mask as the cause if the node or its Corosync started under it."""
    if mask.ts < (away.restarted or -inf):
        support = cite("inferred", mask.activity.proof, mask.ts, away.node)
        yield conclude("unmask-and-start", support, "cause", node=away.node, unit=mask.target)


def _blame_nodes(
    case: Case, nodes: Sequence[Away], triggers: Sequence[Question], *, is_quorum: bool, recent: Sequence[Away] = ()
) -> Link:
    claims: list[AnyClaim] = []
    questions = [*triggers]
    remedies: list[Remedy] = []
    for one in nodes:
        failure = _find_failure(case, one)
        support = cite("inferred", one.event, one.failure.at if one.failure else one.since, one.node)
        claims.append(NodeUnavailable(role="cause", away=one, is_voter=is_quorum, finding=failure, **support))
        if failure and failure.id not in case.incident.findings:
            claims.append(Found(role="cause", finding=failure, **cite("inferred", one.event, failure.at, one.node)))
        if one.failure or one.how == "not joined":
            questions += [WhyFound(failure)] if failure and failure.id != case.incident.root else []
        elif (removal := find_node_removals(case.store).get(one.node)) or was_purged(case.store, one.node):
            claims += [cite_activity(removal, "before", "inferred")] if removal else []  # it is not meant to come back
            stopped = (other.node for other in recent if other.is_lasting and other.how == "stopped")
            remedies += (make_remedy("start-real-node", node, {"node": node}) for node in stopped)
        elif one.how == "separated":
            questions.append(WhyNotJoined(one.node, one.restarted or one.since))
        elif one.how != "lost":
            questions.append(
                WhoStopped(one.node, one.since, "before", one.restarted if one.how == "no pacemaker" else None)
            )
            entry = {"no pacemaker": "start-pacemaker", "not started": "start-and-enable"}.get(
                one.how, "start-stopped-node"
            )
            if one.how == "no pacemaker" and is_left_out_by_boot(case.store, one):
                entry = "start-and-enable-pacemaker"
            values = {"node": one.node}
            if mask := find_standing_mask(case.store, one.node):
                entry, values["unit"] = "unmask-and-start", mask.target
                claims += () if failure else _blame_mask(one, mask)
            remedies += [make_remedy(entry, one.node, values)] if one.is_lasting else []
    if not any(one.is_lasting for one in nodes):
        remedies.append(make_remedy("count-votes" if is_quorum else "count-nodes", "nodes"))
    return Link(tuple(claims), tuple(questions), tuple(remedies))
