"""Why did no other node take over?  List each node's blocker, and follow it back to the event that set it.

The latest blocker is the trigger; the older one that nobody undid is the cause.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from math import inf

from pcmklog.common.times import is_after, is_between, keep_dated_findings, unknown_first
from pcmklog.common.windows import COMMAND_EFFECT_S, LEAD_UP_S, LEFT_DOWN_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.moves.blockages import (
    NODE_GONE_S,
    REVERSIBLE,
    Blocker,
    explain_blockage,
    lift_reasons,
    split_blockers,
)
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
)
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import Concluded, NodeUnavailable, conclude
from pcmklog.incidents.claims.observed import Found, NoPlace, ProgramLogged
from pcmklog.model import Finding, Line
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import is_seldom_root, list_ancestors, load_graph
from pcmklog.rules.resources._blocked import locate_reason, rank_roots
from pcmklog.state.history.change import Change
from pcmklog.state.membership.retired import find_node_removals, find_retired_nodes, was_purged
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.away import Away, list_nodes_away, list_quorum_losses
from pcmklog.state.nodes.left_out import is_left_out_by_boot
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.switched_off import find_standing_mask
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.blocked import (
    DISPLACED,
    FAILED,
    NODE_GONE,
    UNREQUESTED,
    Blockage,
    find_blockage,
    find_blockages,
    find_short_blockage,
)
from pcmklog.state.resources.cluster_stops import DEFAULTS, VARIANT, ClusterStop, find_cluster_stops
from pcmklog.state.resources.outside.units import UnitDeath, find_holds, find_unmanaged_deaths
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Store

MAX_BLOCKAGES, MAX_NODES = 2, 3
STRANDED = "stranded"  # the variant of a finding that gives no reason why no node took over


def find_blockers(case: Case, _question: WhyNoTakeover) -> Link:
    """Return what kept the services of an incident from every node, or the cluster from its quorum."""
    reported = [one for finding in case.findings if (one := find_blockage(case.store, finding))]
    past = (one for one in case.findings if one.variant in (STRANDED, UNREQUESTED))
    reported += filter(None, (find_short_blockage(case.store, one) for one in past))
    reported.sort(key=lambda one: not one.is_present)
    absent = _explain_absent_nodes(case)
    links = [
        explain_blockage(case, blockage, has_older_cause=absent.has_role("cause"))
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
                lifts = [*lift_reasons(case, blockage, [reason])] if reason.kind in (*REVERSIBLE, *DISPLACED) else []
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
        near += (one for one in own if one.at - NODE_GONE_S <= at <= (one.until or one.at) + NODE_GONE_S)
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


# ---------------------------------------------------------------------- settings of the whole cluster
# Give a setting of the whole cluster as the cause of the outages that it began, and ask who set it.


def blame_cluster_settings(case: Case) -> Link | None:
    """Return the settings that the findings of an incident report."""
    reported = {finding.resources for finding in case.findings if finding.variant == VARIANT}
    if not reported:
        return None
    stops = [stop for stop in find_cluster_stops(case.store) if stop.resources in reported]
    questions = (WhoSet((stop.setting.element_id,), None, stop.at) for stop in stops)
    return Link(tuple(map(_cite_setting, stops)), tuple(questions))


def _cite_setting(stop: ClusterStop) -> NoPlace:
    from pcmklog.state.placement.reasons import Reason  # noqa: PLC0415 - most bundles have no such setting

    setting, switch = stop.setting, stop.setting.switch
    if switch.section == DEFAULTS:
        text = f"the resource defaults have {switch.name}={setting.value}"
    else:
        text = f"the cluster property {switch.name} is {setting.value}"
    reason = Reason(
        switch.kind, stop.resources[0], None, (setting.element_id,), text, switch.role, subject=switch.section
    )
    return NoPlace(role="cause", reason=reason, **cite("inferred", setting.proof))
