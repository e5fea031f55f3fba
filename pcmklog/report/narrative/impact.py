"""Write the part "Impact": what was down and for how long, and whether a node was fenced."""

from collections.abc import Iterator, Sequence

from pcmklog.common.times import is_after, unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims.observed import (
    NodeEndState,
    NoOutage,
    PrimaryLost,
    RuleStates,
    SecondaryMissing,
    ServiceDown,
)
from pcmklog.incidents.impact.leftovers import lacks_services
from pcmklog.report.narrative import findings, unnoticed_errors
from pcmklog.report.narrative.clauses.claims import describe_claim, describe_idle_services
from pcmklog.report.narrative.clauses.outages import describe_main_wait, group_alike
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.interruptions import describe_fencings
from pcmklog.report.narrative.laws import Assertion, NodeCameBack, OutageHasRows, ServiceCameBack, Statement, settle
from pcmklog.report.narrative.lengths import count_seconds, has_exact_begin, spell_duration, spell_outage, spell_total
from pcmklog.report.narrative.outage_sentences import (
    Dating,
    OpenEnd,
    name_condition,
    name_services,
    spell_begin,
    word_outages,
)
from pcmklog.report.narrative.prose import be, drop_repeats, join_sentences, say, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.nodes.absences import Absence
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.resources.service_outages import was_cut_off
from pcmklog.state.resources.tables import Outage, list_runs
from pcmklog.state.resources.waits import is_stop_unfinished, select_main_waits
from pcmklog.state.sequences.start_failure import PACEMAKER
from pcmklog.words import clock, times

NO_OUTAGE = "The logs show no service outage from this fault."
NO_RESOURCES = "The cluster has no resources, so no service was affected."
OUTAGE_UNKNOWN = "No resource operation was found in the logs, so it is not known whether any service was down."
OUTAGE_NOT_SHOWN = "The logs do not show whether any service was down."
MAX_SENTENCES = 3  # on outages; the table has all


def write_impact(case: IncidentContext) -> Prose:
    """Return the paragraph on the outages and the fencing operations."""
    if error := unnoticed_errors.find_unnoticed_error(case):
        return unnoticed_errors.write_impact(case, error)
    if not case.main_outages:
        return join_sentences([_describe_nodes_out(case), *_describe_fencing(case), *_describe_no_outage(case)])
    sentences = [*_describe_outages(case), *_describe_fencing(case), *_describe_cut_operations(case)]
    return join_sentences([*sentences, _describe_other_outages(case)])


def _describe_cut_operations(case: IncidentContext) -> Iterator[Prose]:
    """Yield for how long a stop had run when its node was fenced, and how long that stop took when it last worked."""
    members = (member for claim in case.main_outages for member in claim.outage.members if is_stop_unfinished(member))
    for outage in [*members][:1]:
        if outage.fenced is None:
            return
        spans = (span for span in list_operation_spans(case.store) if span.began is not None and span.task == "stop")
        own = [span for span in spans if span.name == outage.resource and span.first <= outage.fenced]
        if not own or own[-1].ended is not None or own[-1].node != outage.source:
            return
        seconds = count_seconds(own[-1].first, outage.fenced)
        good = [span.seconds for span in own if span.outcome == "ok"]
        if good and good[-1] > seconds and spell_duration(good[-1]) != spell_duration(seconds):
            template = "The fencing came <cut> after the stop of `<name>` had begun. Its last clean stop took <whole>"
            yield say(template, name=outage.resource, cut=spell_duration(seconds), whole=spell_duration(good[-1]))


def _describe_other_outages(case: IncidentContext) -> Prose:
    """Return the outages of the incident that its fault did not cause, such as a failback."""
    others = [claim for claim in case.report.outages if claim not in case.report.main_outages or not claim.is_of_fault]
    rows = [claim.outage for claim in others]
    if not rows:
        return []
    values = {"names": [row.resource for row in rows], "length": spell_total(rows[:1]) if not rows[1:] else ""}
    length = " for <length>" if values["length"] else ""
    if all(claim.is_aftermath for claim in others) and (node := rows[0].destination):
        return say(f"Later, the move back to `<node>` interrupted `<names>`{length}", values, node=node)
    when = "Before this fault" if all(claim.is_earlier for claim in others) else "Apart from that"
    return say(f"{when}, `<names>` <was> also down{length}", values, was=be([*{row.resource for row in rows}]))


def _describe_outages(case: IncidentContext) -> Iterator[Prose]:
    by_service = group_rows(case.main_outages, "outage.resource", "outage.role")
    repeated = [claims for claims in by_service.values() if claims[1:] and not claims[0].outage.is_partial]
    single = [claim for claims in by_service.values() if claims not in repeated for claim in claims]
    groups = [*((claims, True) for claims in repeated), *((claims, False) for claims in _join_simultaneous(single))]
    groups.sort(key=lambda group: all(claim.outage.ended is not None for claim in group[0]))
    for place, (claims, is_repeated) in enumerate(groups[:MAX_SENTENCES]):
        row = claims[0].outage
        dating = Dating(row.began, is_first=not place)
        if is_repeated:
            sentence = _describe_repeats(case, claims, dating)
        else:
            sentence = word_outages(claims, dating, _find_open_end(case, row) if row.ended is None else None)
        yield settle(case, _state_outages(sentence, [claim.outage for claim in claims]))
    if rest := [claim.outage for claims, _ in groups[MAX_SENTENCES:] for claim in claims]:
        names = [*{row.resource for row in rest}]
        yield say("<services> <were> affected too", services=name_services(rest), were=be(names))


def _state_outages(sentence: Prose, rows: Sequence[Outage]) -> Statement:
    """Return a sentence on some outages with its assertions.  The weaker one leaves the times to the timeline."""
    assertions: list[Assertion] = [OutageHasRows(row) for row in (rows[0], rows[-1])]
    last_outages = {row.resource: row for row in sorted(rows, key=lambda row: row.began)}
    assertions += (ServiceCameBack(row) for row in last_outages.values() if row.ended is not None)
    return Statement(sentence, assertions, Statement(say("<services> went down", services=name_services(rows))))


def _join_simultaneous(claims: Sequence[ServiceDown]) -> list[list[ServiceDown]]:
    """Return the outages in groups that can share a sentence, although their times may differ slightly."""
    groups: list[list[ServiceDown]] = []
    for alike in group_alike(claims):
        recent = groups[-MAX_SENTENCES:]
        if group := next((group for group in recent if _are_simultaneous(group[0], alike[0])), None):
            group += alike
        else:
            groups.append([*alike])
    return groups


def _are_simultaneous(claim: ServiceDown, other: ServiceDown) -> bool:
    first, second = claim.outage, other.outage
    if not (_is_plain(claim) and _is_plain(other)) or name_condition(claim) != name_condition(other):
        return False
    if has_exact_begin(first) != has_exact_begin(second) or abs(first.began - second.began) > SAME_MOMENT_S:
        return False
    if first.ended is None or second.ended is None:
        return first.ended == second.ended and has_exact_begin(first)
    return abs(first.ended - second.ended) <= SAME_MOMENT_S


def _is_plain(claim: ServiceDown) -> bool:
    """Return whether the sentence on an outage needs no reservation."""
    row = claim.outage
    if claim.may_have_run or claim.is_only_started or claim.status or row.is_partial or row.is_removed:
        return False
    return not row.unseen_on if row.ended is None else row.is_end_seen and bool(spell_outage(row))


def _find_open_end(case: IncidentContext, row: Outage) -> OpenEnd:
    return OpenEnd(case.is_still_down(row), _spell_time_to_end(case, row.latest), _ran_while_cut_off(case, row))


def _spell_time_to_end(case: IncidentContext, at: float) -> str:
    """Return the words that follow "the end of the logs" and say how long after a time that was."""
    seconds = count_seconds(at, case.logs_end) if case.logs_end else 0
    return f", {spell_duration(seconds)} later" if seconds >= 1 else ""


def _describe_repeats(case: IncidentContext, claims: Sequence[ServiceDown], dating: Dating) -> Prose:
    """Return the sentences on a service that was down several times."""
    own = claims[0].outage  # a resource is also down during the outages of its group
    members = (row for claim in case.main_outages if claim not in claims for row in claim.outage.members)
    shared = (row for row in members if (row.resource, row.role) == (own.resource, own.role))
    rows = sorted((*(claim.outage for claim in claims), *shared), key=lambda row: row.began)
    last = rows[-1]
    template = f"<subject> {name_condition(claims[0])} {times(len(rows))}<day>"
    total = spell_total(rows)
    if last.ended is not None:
        template += " between <began> and <ended><zone>" + (", for <total> in total" if total else "")
    else:
        template += ", first at <began><zone>"
        if total := spell_total(rows[:-1]):
            template += ". The earlier outages lasted <total> in total" if rows[2:] else ". That outage lasted <total>"
        template += ". The last outage began <last>"
        if case.is_still_down(last):
            template += f" and lasted until the end of the logs{_spell_time_to_end(case, last.latest)}"
        else:
            template += ", and the logs do not show a recovery"
    values = {"began": clock(rows[0].began), "ended": clock(last.ended), "last": spell_begin(last), "total": total}
    return say(template, values, subject=name_services([own]), day=dating.day, zone=dating.zone)


def name_nodes_out(case: IncidentContext) -> list[str]:
    """Return the nodes that the fault has kept from working until the end of the logs."""
    states = (state for state in case.report.state if isinstance(state, NodeEndState) and not state.is_premature)
    failed = [state.name for state in states if state.has_failed and state.name == case.first_failure.node]
    is_known = case.report.incident.is_open and case.first_failure.at is not None
    return _drop_active(case, failed) if is_known and not (case.is_excerpt or case.fenced) else []


def _drop_active(case: IncidentContext, nodes: Sequence[str]) -> list[str]:
    """Return the nodes without those that run a service at the end of the logs, despite their fault."""
    places = read_final_state(case.store).find_places().values() if nodes else ()
    active = {node for place in places if place.state == "running" for node in place.nodes}
    return [node for node in nodes if node not in active]


def _describe_nodes_out(case: IncidentContext) -> Prose:
    nodes, at = name_nodes_out(case), case.first_failure.at
    if not nodes or at is None:
        return []
    dating, length = Dating(at, is_first=True), _spell_time_to_end(case, at)
    template = "Node `<nodes>` could not run services from <time><zone><day> until the end of the logs<length>"
    return say(template, nodes=nodes, day=dating.day, time=clock(at), zone=dating.zone, length=length)


def _describe_no_outage(case: IncidentContext) -> Iterator[Prose]:
    pending = {finding.node for finding in case.fencings}.difference(case.fenced)
    # A pending fencing may have ended what ran on its node, and a node that was spared may be cut off from clients.
    if case.is_fencing_idle or any(run.node in pending and run.ending == "unknown" for run in list_runs(case.store)):
        yield [OUTAGE_NOT_SHOWN]
        return
    for claim in case.report.impact:
        if isinstance(claim, NoOutage):
            yield _describe_idle_services(claim) or _describe_running_services(case, claim)


def _describe_idle_services(claim: NoOutage) -> Prose:
    """Return the sentence for services that did not run during an incident, although it has no outage of its own."""
    has_stayed_down = bool(claim.unplaced or claim.left_stopped)
    if claim.is_orderly and not (has_stayed_down or claim.open_stops):
        return [NO_OUTAGE]
    if claim.owners and not has_stayed_down:
        return say("A separate outage of `<names>` belongs to another incident", names=claim.down_meanwhile)
    return unmarked(describe_idle_services(claim))


def _describe_running_services(case: IncidentContext, claim: NoOutage) -> Prose:
    """Return that no service was down, as far as the logs can show that."""
    if not claim.is_vacuous:
        if case.select_findings(load_graph().unreachable):  # a service ran, but its clients could not reach it
            return []
        return [NO_OUTAGE if claim.are_services_logged else _word_unlogged_services(case)]
    if case.is_excerpt:
        return []
    template = "The logs show no outage of the primary of `<name>` on `<node>`"
    lone = (other.alone for other in case.report.impact if isinstance(other, SecondaryMissing))
    return join_sentences(say(template, name=primary.resource, node=primary.node) for primary in lone)


def _word_unlogged_services(case: IncidentContext) -> str:
    """Return the sentence for logs that could not show an outage, which may have some operations all the same."""
    sentence = _judge_unlogged_services(case)
    return OUTAGE_NOT_SHOWN if sentence == OUTAGE_UNKNOWN and list_operation_spans(case.store) else sentence


def _judge_unlogged_services(case: IncidentContext) -> str:
    """Return what the newest CIB shows of the services, for logs that have none of their operations."""
    placement = read_final_state(case.store).placement
    if placement is None:
        return OUTAGE_UNKNOWN
    if lacks_services(case.store):
        return NO_RESOURCES
    services = (
        state for name, state in placement.resources.items() if not placement.cib.resources[name].is_fence_device
    )
    return NO_OUTAGE if all(state.running_on for state in services) else OUTAGE_UNKNOWN


def _describe_fencing(case: IncidentContext) -> Iterator[Prose]:
    failed = [finding.node for finding in case.select_findings(load_graph().failed_fencings) if finding.node]
    if case.is_fencing_idle:
        template = (
            "The fencing of `<nodes>` was reported as successful, but the fence device was set to switch nothing off"
        )
        yield say(template, nodes=case.fenced)
    elif case.fenced:
        yield from describe_fencings(case.fencing_entries)
        if undated := [*set(case.fenced).difference(entry.node for entry in case.fencing_entries)]:
            yield say("Node `<nodes>` <was> fenced", nodes=undated, was=be(undated))
        if case.failed_refencings:
            yield say("A later attempt to fence `<nodes>` failed", nodes=[*case.failed_refencings])
    elif pending := [*dict.fromkeys(finding.node for finding in case.fencings if finding.node)]:
        yield say(
            "Node `<nodes>` <was> due to be fenced, but the logs do not show the result",
            nodes=pending,
            was=be(pending),
        )
    elif failed:
        yield say("Pacemaker tried to fence `<nodes>`, but the fencing failed", nodes=failed)
    elif resets := case.select_findings(load_graph().self_fencings):
        yield findings.word_event(resets[0])


def list_consequences(case: IncidentContext) -> list[Prose]:
    """Return what the incident meant for the data and the redundancy, and what prolonged an outage."""
    report, sentences = case.report, []
    for claim in report.impact:
        if isinstance(claim, PrimaryLost | SecondaryMissing | RuleStates):
            sentences.append(unmarked(describe_claim(claim)))
        elif isinstance(claim, NoOutage) and claim.effect and not case.fenced:
            is_known_harmless = not claim.are_services_logged and _judge_unlogged_services(case) != OUTAGE_UNKNOWN
            sentences.append([] if is_known_harmless else unmarked(claim.effect))
    if report.locked_out:
        template = "These are the outages as Pacemaker saw them. `<name>` may have served clients between its restarts"
        sentences.append(say(template, name=report.locked_out))
    for claim in case.main_outages[:1]:
        sentences += _explain_length(case, claim.outage)
    return drop_repeats([*sentences, *describe_returned_nodes(case)])


def has_unexplained_range(case: IncidentContext) -> bool:
    """Return whether the main outage has a range as its duration, and no consequence says why."""
    rows = (claim.outage for claim in case.main_outages[:1])
    return any(row.ended and not has_exact_begin(row) and not _ran_while_cut_off(case, row) for row in rows)


def _ran_while_cut_off(case: IncidentContext, row: Outage) -> bool:
    return bool(was_cut_off(row) and not case.select_findings(load_graph().pauses))


def _explain_length(case: IncidentContext, row: Outage) -> Iterator[Prose]:
    if _ran_while_cut_off(case, row) and row.ended is None:
        template = "It is not known whether clients still reached `<name>` on `<node>` after <time>"
        yield say(template, name=row.resource, node=row.source, time=clock(row.earliest))
    elif _ran_while_cut_off(case, row):
        template = (
            "`<name>` kept running on `<node>` until <time>, and it is not known whether clients reached it there"
        )
        yield say(template, name=row.resource, node=row.source, time=clock(row.began))
    yield describe_delay(case)


def describe_delay(case: IncidentContext) -> Prose:
    """Return what the cluster waited for during most of the main outage, unless that is the failed resource."""
    for row in (claim.outage for claim in case.main_outages[:1]):
        waits = select_main_waits(row, case.report.waits.get(row, ()))
        if waits and waits[0].subject not in case.report.root.resources:
            return unmarked(describe_main_wait(waits))
    return []


def describe_returned_nodes(case: IncidentContext) -> Iterator[Prose]:
    """Yield for how long nodes were out of the cluster before they rejoined."""
    incident = case.report.incident
    began = unknown_first(incident.began)
    bare = {claim.absence for claim in case.report.returns if claim.lacks_pacemaker}
    earlier = (away for claim in case.report.impact if isinstance(claim, NoOutage) for away in claim.absences)
    absences = [one for one in dict.fromkeys((*earlier, *incident.absences)) if is_after(one.rejoined, began)]
    over = [one for one in absences if one.rejoined and one.rejoined > one.noticed and one not in bare]
    over = [one for one in over if _is_due_to_fault(case, one)]  # the timeline has the others
    for node, (_, *others) in [*group_rows(over, "node").items()][:MAX_SENTENCES]:
        if not others and (period := _find_absence_rows(case, node)):
            since, until = period
            values = {"node": node, "since": clock(since), "until": clock(until)}
            sentence = say("Node `<node>` was out of the cluster from <since> to <until>", values)
            weaker = Statement(say("Node `<node>` left the cluster at <since>", values))
            yield settle(case, Statement(sentence, [NodeCameBack(node, until)], weaker))


def _is_due_to_fault(case: IncidentContext, absence: Absence) -> bool:
    """Return whether a node that was not fenced left by accident, or left as planned and at first failed to return."""
    if absence.node in case.fenced:
        return False
    if not absence.is_planned:
        return True
    failure = case.first_failure
    if case.fenced or failure.at is None or failure.node != absence.node or absence.node in name_nodes_out(case):
        return False
    return not failure.resources and absence.rejoined is not None and absence.noticed < failure.at <= absence.rejoined


def _find_absence_rows(case: IncidentContext, node: str) -> tuple[float, float] | None:
    """Return when a node left and fully rejoined according to the timeline, if it has one row for each."""
    own = [entry for entry in case.entries if entry.node == node] if case.has_timeline else []
    departures = [entry.ts for entry in own if entry.kind in ("node-left", "node-lost")]
    joins = [entry for entry in own if entry.kind == "node-rejoined"]
    returns = [entry.ts for entry in joins if not entry.details.program]
    if len(joins) == 1 and not returns and not case.report.incident.is_open:  # Pacemaker was started after the join
        starts = (entry for entry in own if (entry.kind, entry.details.program) == ("software-started", PACEMAKER))
        returns = [entry.ts for entry in starts if entry.ts > joins[0].ts]
    if len(departures) == len(returns) == 1 and departures < returns:
        return departures[0], returns[0]
    return None
