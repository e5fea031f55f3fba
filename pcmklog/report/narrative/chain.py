"""Write the paragraph that explains how each event led to the next: change, trigger, mechanism, failure, response."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce, group_rows
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.conclusions import describe_reactions
from pcmklog.incidents.finding_roles import load_finding_roles
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.grades import ACTS, is_symptom
from pcmklog.incidents.impact import get_time_of_effect
from pcmklog.incidents.period import select_entries
from pcmklog.model import SAYS_WHY, Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import name_claim, word_because, word_claim, word_command, word_mechanism
from pcmklog.report.narrative.context import FENCING_RULES, IncidentContext
from pcmklog.report.narrative.impact import name_nodes_out
from pcmklog.report.narrative.outages import SECOND_COPY, follows_return, has_fault_between
from pcmklog.report.narrative.prose import (
    add_citation,
    be,
    compose,
    drop_full_stop,
    join_sentences,
    make_sentence,
    say,
    shorten_reason,
    unmarked,
)
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.causes import is_mismatch, load_graph
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.resources.tables import IN_PLACE, MOVES, Outage, date_by_request
from pcmklog.words import clock, times

MAX_ACTS, MAX_TRIGGERS, MAX_FAILURES = 2, 2, 5
ERROR_S = 5.0  # by which an error or a record may follow the failure that it explains
EXPOSED = "This action did not cause the fault, but only exposed it."
UNKNOWN = "The logs do not show what caused the first failure."
SAME_MOMENT_S, SAME_ACT_S = 1.0, 5.0
RESTART_COMMANDS = ("stops_cluster", "reboots", "starts_cluster")
MOVE_S = 120.0  # from a trigger to the stop that it asks for


class _Link(NamedTuple):
    """A sentence of the chain, with the time by which it is sorted."""

    at: float
    sentence: Prose
    finding: Finding | None = None
    is_cause: bool = False
    is_result: bool = False  # the sentence begins with "As a result"


def write_chain(case: IncidentContext) -> Prose:
    """Return the chain of an incident."""
    failures = _link_failures(case)
    links = [*_link_changes(case), *(_link_triggers(case) if case.report.trigger else _link_restart(case)), *failures]
    links = _insert_responses(_add_cause(case, sorted(links, key=_get_time)), _link_responses(case, failures))
    links = _connect(case, _drop_opening(case, links))
    recovered = _count_links_before_recovery(case, links)
    before, after = ([link.sentence for link in part] for part in (links[:recovered], links[recovered:]))
    return join_sentences([*before, *_describe_end(case), *after, *_describe_doubt(case)])


def _count_links_before_recovery(case: IncidentContext, links: Sequence[_Link]) -> int:
    """Return the place of the first operation that failed only after all services were back."""
    ended = _get_end_of_outages(case)
    for place, link in enumerate(links):
        is_operation = link.finding is not None and bool(link.finding.operation)
        if place and is_operation and not link.is_result and link.at > ended + SAME_MOMENT_S:
            return place
    return len(links)


def _get_end_of_outages(case: IncidentContext) -> float:
    return max((coalesce(claim.outage.ended, inf) for claim in case.main_outages), default=inf)


def select_later_errors(case: IncidentContext) -> dict[str, observed.ProgramLogged]:
    """Return the error of each operation of the chain that failed after the first failure, by its finding's id."""
    errors = [claim for claim in case.report.worse if isinstance(claim, observed.ProgramLogged)]
    selected: dict[str, observed.ProgramLogged] = {}
    for finding in list_chained_failures(case):
        for error in errors:
            is_own = (error.node, error.operation) == (finding.node, finding.operation)
            if is_own and error.resource in finding.resources and error not in selected.values():
                selected.setdefault(finding.id, error)
    return selected


def _drop_opening(case: IncidentContext, links: Sequence[_Link]) -> Sequence[_Link]:
    """Return the links without a first one that only repeats the first sentence of the post-mortem."""
    headline = case.report.headline.finding
    if case.main_outages or name_nodes_out(case) or not links or links[0].finding is not headline:
        return links
    if links[0].sentence == findings.word_event(headline):
        return links[1:]
    if case.cause and _is_same(case.cause, headline) and (mechanism := word_mechanism(case.cause)):
        return [links[0]._replace(sentence=mechanism), *links[1:]]
    if case.cause and (because := word_because(case.cause)):
        return [links[0]._replace(sentence=say("This happened because <cause>", cause=because)), *links[1:]]
    return links


def _connect(case: IncidentContext, links: Sequence[_Link]) -> list[_Link]:
    """Return the links with a connector wherever a failure directly follows the one that led to it."""
    connected = [*links[:1]]
    for link in links[1:]:
        previous, finding = connected[-1], link.finding
        event = findings.word_lesson(finding, "event") if finding else []
        is_plain = finding is not None and link.sentence == findings.word_event(finding)
        if is_plain and finding and previous.finding and _is_echo(previous.finding, finding):
            values = {"node": finding.node or "", "time": clock(get_time_of_effect(finding))}
            connected.append(link._replace(sentence=say("The same failure followed on `<node>` at <time>", values)))
        elif event and is_plain and finding and previous.finding and _led_to(case, previous.finding, finding):
            opening = "In turn" if previous.is_result else "As a result"
            sentence = say("<opening>, <event>", opening=opening, event=event)
            connected.append(link._replace(sentence=sentence, is_result=not previous.is_result))
        else:
            connected.append(link)
    return connected


def _is_echo(first: Finding, second: Finding) -> bool:
    """Return whether an operation failed again in the same way, on another node."""
    is_alike = (first.code, first.operation, first.resources) == (second.code, second.operation, second.resources)
    return is_alike and bool(second.operation and second.node and second.at) and first.node != second.node


def _led_to(case: IncidentContext, cause: Finding, effect: Finding) -> bool:
    """Return whether one failure brought about another, and did not just expose it."""
    if effect.code in load_finding_roles()["obstacles"] or is_mismatch(effect):
        return False
    if effect.operation in ("start", "promote") and cause.operation:  # it was only tried because of the first failure
        return False
    if cause.operation and effect.operation and set(cause.resources).isdisjoint(effect.resources):
        return False
    return cause.id in effect.caused_by or (effect in case.path and cause in case.path[: case.path.index(effect)])


def _link_restart(case: IncidentContext) -> Iterator[_Link]:
    """Yield the commands with which somebody stopped and started the node before its first failure."""
    failure = case.first_failure
    for entry in select_entries(case.store, case.report) if case.has_timeline else ():
        is_before = entry.node == failure.node and entry.ts <= coalesce(failure.at, -inf)
        if is_before and entry.kind == "command" and is_command_of_kind(entry.details.command, *RESTART_COMMANDS):
            act = word_command(entry.details.user, entry.details.command)
            yield _Link(
                entry.ts, say("At <time> on `<node>`, <act>", time=clock(entry.ts), node=entry.node or "", act=act)
            )


def _get_time(link: _Link) -> float:
    return link.at


def list_acts(case: IncidentContext) -> list[AnyClaim]:
    """Return what somebody did that is, or brought about, the established cause."""
    if case.cause is None:
        return []
    graded = case.report.select_graded("cause")
    return [claim for claim in graded if isinstance(claim, ACTS) and claim.role in ("cause", "before")]


def select_barriers(case: IncidentContext) -> list[AnyClaim]:
    """Return the contributing factors that belong in the chain, because they kept a service down."""
    is_down = any(claim.outage.ended is None for claim in case.main_outages)
    barriers: list[AnyClaim] = [claim for claim in case.report.worse if isinstance(claim, observed.NoPlace)]
    return barriers[:1] if is_down else []


def _link_changes(case: IncidentContext) -> Iterator[_Link]:
    """Yield what was changed, and why that matters.  A tool's record of a change is left to the evidence."""
    cause, acts = case.cause, list_acts(case)[:MAX_ACTS]
    if not isinstance(cause, concluded.EffectStands):
        yield from (_Link(coalesce(claim.at, -inf), word_claim(claim)) for claim in acts)
        return
    commands = [claim for claim in acts if isinstance(claim, observed.CommandRun)]
    separate = [claim for claim in commands if claim.at and cause.at and abs(claim.at - cause.at) > SAME_ACT_S]
    yield from (_Link(coalesce(claim.at, -inf), word_claim(claim)) for claim in separate)
    own = [word_claim(claim) for claim in commands if claim not in separate]
    sentences = [*(own or [word_claim(cause)]), word_mechanism(cause)]
    yield _Link(coalesce(cause.at, -inf) - 1, join_sentences(sentences), is_cause=True)


def _link_triggers(case: IncidentContext) -> Iterator[_Link]:
    triggers = [claim for claim in case.report.trigger if claim.finding not in case.path]
    dated = [claim for claim in triggers if claim.at is not None] or triggers
    for place, claim in enumerate(dated[:MAX_TRIGGERS], 1):
        sentence = findings.word_event(claim.finding) if isinstance(claim, observed.Found) else word_claim(claim)
        at = coalesce(claim.at, coalesce(case.report.incident.began, -inf))
        move = _describe_move(case, at) if place == len(dated[:MAX_TRIGGERS]) else []
        is_last = place == len(dated[:MAX_TRIGGERS])
        remark: Prose = [EXPOSED] if is_last and _only_exposes(case, claim) else []
        yield _Link(at, join_sentences([sentence, move, remark]))


def _only_exposes(case: IncidentContext, trigger: AnyClaim) -> bool:
    """Return whether an ordinary action brought to light a fault that an earlier change or failure had left."""
    cause = case.cause
    if trigger in case.report.exposures:
        return True
    is_standing = isinstance(cause, concluded.EffectStands) and cause.effect != "killed"
    is_earlier = cause is not None and coalesce(cause.at, inf) < coalesce(trigger.at, -inf) - SAME_ACT_S
    return is_standing and is_earlier and case.first_failure.operation in ("start", "promote")


def _describe_move(case: IncidentContext, since: float) -> Prose:
    """Return the orderly move or stop with which Pacemaker answered a trigger."""
    rows = [claim.outage for claim in case.main_outages if -1 <= claim.outage.began - since <= MOVE_S]
    rows = [row for row in rows if not has_fault_between(case, since, row.began)]
    if not (stopped := [row for row in rows if _began_orderly(case, row)]):
        return []
    row, names = stopped[0], [one.resource for one in stopped]
    if target := find_move_target(case, row):
        return say("Pacemaker then moved `<names>` from `<node>` to `<to>`", names=names, node=row.source, to=target)
    verb = "demote" if row.role == "promoted" else "stop"
    nodes = [*dict.fromkeys(outage.source for outage in stopped)]
    return say("Pacemaker then began to <verb> `<names>` on `<nodes>`", verb=verb, names=names, nodes=nodes)


def _began_orderly(case: IncidentContext, row: Outage) -> bool:
    """Return whether Pacemaker began an outage by a stop, before any operation had failed."""
    failures = (coalesce(finding.at, inf) for finding in case.report.findings if finding.operation)
    is_first = row.reason in MOVES or all(date_by_request(row).began < at for at in failures)
    return row.sign == "operation" and row.stopped is not None and is_first


def find_move_target(case: IncidentContext, row: Outage) -> str | None:
    """Return the node to which Pacemaker was moving a service when it stopped that service cleanly."""
    failed = [finding for finding in case.report.findings if finding.operation and finding.at]
    during = [one for one in failed if row.began <= coalesce(one.at, inf) <= coalesce(row.ended, inf)]
    if not _began_orderly(case, row) or any(finding.node == row.source for finding in during):
        return None
    starts = (finding.node for finding in during if finding.operation in ("start", "promote"))
    target = next(starts, row.destination if row.reason in MOVES else None)
    is_own_connection = any(finding.node == target and row.source in finding.resources for finding in during)
    return None if target == row.source or is_own_connection else target


def began_with_failback(case: IncidentContext) -> bool:
    """Return whether the outage began with a move to a node that had just rejoined the cluster."""
    moves = ((claim.outage, find_move_target(case, claim.outage)) for claim in case.main_outages[:1])
    return any(follows_return(case.store, row, target) for row, target in moves)


def list_chained_failures(case: IncidentContext) -> list[Finding]:
    """Return the failures that a reader needs, without those that the response of the cluster covers."""
    report, graph = case.report, load_graph()
    more = [report.second_fault.finding] if report.second_fault else []
    more += [*report.main_facts, *filter(None, [report.prolonging]), *case.select_findings(graph.failed_fencings)[:1]]
    more += [finding for finding in report.findings if finding.operation and finding.severity != "info"]
    more += case.select_findings([SECOND_COPY])[:1]
    if not (case.main_outages or case.fenced):
        more += [finding for finding in case.consequences if findings.word_lesson(finding, "event")][:1]
    chosen: list[Finding] = []
    for finding in (*_trim_path(case), *more):
        is_response = finding.code in (*graph.fencings, *load_finding_roles()["responses"])
        is_repeat = any(_identify(finding) == _identify(other) or is_restated(other, finding) for other in chosen)
        if not is_repeat and not (is_response and (chosen or finding in case.fencings)):
            chosen.append(finding)
    return chosen[:MAX_FAILURES]


def _trim_path(case: IncidentContext) -> list[Finding]:
    """Return the path to the headline without its details: symptoms before the first failure, and other views of it."""
    first, headline = case.path.index(case.first_failure) if case.first_failure in case.path else 0, case.path[-1]
    kept = [finding for place, finding in enumerate(case.path) if place >= first or not is_symptom(finding)]
    return [one for one in kept if one in (kept[0], headline, case.first_failure) or findings.word_lesson(one, "event")]


def _identify(finding: Finding) -> tuple[object, ...]:
    return finding.code, finding.node, finding.operation, finding.daemon, finding.resources


def _link_failures(case: IncidentContext) -> list[_Link]:
    """Return the failures.  None is placed before the failure that led to it, or within the path to the headline."""
    links: list[_Link] = []
    errors = select_later_errors(case)
    for finding in list_chained_failures(case):
        at = coalesce(get_time_of_effect(finding), -inf)
        on_path = case.path[: case.path.index(finding)] if finding in case.path else []
        causes = [
            link for link in links if link.finding and (link.finding.id in finding.caused_by or link.finding in on_path)
        ]
        if causes:
            is_later_fault = not finding.operation  # an operation has its own exact time
            earlier = (link for link in links if link in causes or (is_later_fault and link.finding in case.path))
            at = max(at, *(link.at for link in earlier))
        sentence = findings.word_event(finding)
        if finding is case.report.prolonging or finding.code in load_finding_roles()["obstacles"]:
            sentence = make_sentence(findings.word_lesson(finding, "cause")) or sentence
        if SAYS_WHY in finding.extra:  # its title has the reason, which the short event lacks
            sentence = findings.word_title(finding, has_quote=False)
        if error := errors.get(finding.id):
            line = case.report.find_line(error)
            sentence = join_sentences([sentence, add_citation(word_claim(replace(error, at=None), line), line)])
        links.append(_Link(at, sentence, finding))
    return links


def _add_cause(case: IncidentContext, links: Sequence[_Link]) -> list[_Link]:
    """Return the links with the cause, connected to the failure that it explains."""
    cause, chain = case.cause, [*links]
    if cause is None or isinstance(cause, ACTS):
        return chain
    own = next((place for place, link in enumerate(chain) if link.finding and _is_same(cause, link.finding)), None)
    mechanism = [] if isinstance(cause, concluded.EffectStands) else word_mechanism(cause)
    if own is not None:
        failure, because = chain[own].finding, word_because(cause)
        adds_reason = not isinstance(cause, observed.Found) and failure is not None and failure.code == SECOND_COPY
        reason = say("This happened because <cause>", cause=because) if adds_reason and because else []
        chain[own] = chain[own]._replace(sentence=join_sentences([chain[own].sentence, reason, mechanism]))
        return chain
    place = _find_explained(case, chain)
    if place is None:
        is_said = any(link.is_cause for link in chain) or _is_restated_error(case)
        is_down = any(case.is_still_down(claim.outage) for claim in case.main_outages)
        template = "The service did not recover because <cause>" if is_down else "The root cause was that <cause>"
        reason = say(template, cause=because) if (because := word_because(cause)) else []
        sentences = [] if is_said else [reason or word_claim(cause), mechanism]
        return [*chain, _Link(max(map(_get_time, chain), default=inf), join_sentences(sentences))]
    follows_cause = place > 0 and chain[place - 1].is_cause
    if failure := chain[place].finding:
        sentence = _explain_failure(cause, _drop_unexplained(case, failure), mechanism, follows_cause=follows_cause)
        chain[place] = chain[place]._replace(sentence=sentence, is_result=follows_cause or bool(mechanism))
    return chain


def _drop_unexplained(case: IncidentContext, failure: Finding) -> Finding:
    """Return a failure of several resources without those that the cause does not explain."""
    unexplained = {name for other in case.report.open_failures for name in other.resources}
    explained = tuple(name for name in failure.resources if name not in unexplained)
    return replace(failure, resources=explained) if explained else failure


def _is_same(cause: AnyClaim, failure: Finding) -> bool:
    """Return whether a cause is a failure of the chain, or only another description of that event."""
    if isinstance(cause, observed.Found) or (cause.finding is failure and not is_symptom(failure)):
        return cause.finding is failure
    if cause.finding is failure and failure.code.startswith(FENCING_RULES):
        return True
    is_description = isinstance(cause, concluded.Concluded | observed.RuleStates) and not failure.operation
    return is_description and not is_symptom(failure) and bool(set(cause.evidence[:1]) & set(failure.evidence))


def _is_restated_error(case: IncidentContext) -> bool:
    """Return whether the cause only quotes an error for the first failure, which is a fault of the machine."""
    return isinstance(case.cause, observed.ProgramLogged) and not is_symptom(case.path[0])


def _explain_failure(cause: AnyClaim, failure: Finding, mechanism: Prose, *, follows_cause: bool) -> Prose:
    """Return the sentence on a failure together with its cause."""
    because, event = word_because(cause), findings.word_timed(failure)
    if event and (follows_cause or mechanism):
        return join_sentences([mechanism, say("As a result, <event>", event=event)])
    if event and because:
        return say("<event> because <cause>", event=event, cause=shorten_reason(event, because))
    sentence = findings.word_event(failure)
    if follows_cause or isinstance(cause, concluded.EffectStands):
        return sentence
    if because:
        return join_sentences([mechanism, sentence, say("This happened because <cause>", cause=because)])
    return join_sentences([word_claim(cause), mechanism, sentence])


def _explains_failure(case: IncidentContext) -> bool:
    """Return whether the cause is that of the first failure, and not only of the harm that followed."""
    is_of_harm = bool(case.report.diagnosis and case.report.diagnosis.is_trigger) or case.report.prolonging is not None
    is_response = case.is_caused_by_fencing or isinstance(case.cause, observed.NoPlace | concluded.TookOverUnfenced)
    return not (is_of_harm or is_response)


def _find_explained(case: IncidentContext, chain: Sequence[_Link]) -> int | None:
    """Return the place of the failure that the cause explains; None if it explains only the harm."""
    cause = case.cause
    failures = {place: link.finding for place, link in enumerate(chain) if link.finding}
    user = cause.user if isinstance(cause, concluded.EffectStands) else ""
    of_user = (place for place, finding in failures.items() if user in finding.resources and finding.operation)
    prolonging = (place for place, finding in failures.items() if finding is case.report.prolonging)
    first = [place for place in [*failures][:1] if _explains_failure(case) and _precedes(cause, failures[place])]
    return next(iter((*of_user, *prolonging, *first)), None)


def _precedes(cause: AnyClaim | None, failure: Finding) -> bool:
    """Return whether a cause can have led to a failure.  A cause with a finding explains only that finding."""
    if cause is None or (cause.finding and not isinstance(cause, observed.Found) and cause.finding is not failure):
        return False
    if cause.at is None or failure.at is None or isinstance(cause, concluded.UnitStartedLate):
        return True
    return cause.at <= max(failure.at, coalesce(failure.until, -inf)) + ERROR_S


def _link_responses(case: IncidentContext, failures: Sequence[_Link]) -> Iterator[_Link]:
    """Yield why the cluster reacts to such a fault as it does, and whom it fenced, each at its time."""
    report = case.report
    decided = {own.decision.entry for own in report.decisions if own.is_shown}
    rules = describe_reactions(report.findings, decided, has_outage=bool(report.outages))
    firsts = [*{(finding.code, finding.variant): finding for finding in reversed(report.findings)}.values()]
    told = {link.finding.code for link in failures if link.finding}
    firsts = [finding for finding in firsts if finding.code in told or not finding.daemon or finding.operation]
    for finding in sorted(firsts, key=lambda own: coalesce(get_time_of_effect(own), -inf)):
        causes = [other for other in report.findings if other.id in finding.caused_by]
        before = describe_reactions(causes, set(), has_outage=True)
        for text in describe_reactions([*causes, finding], set(), has_outage=True):
            if text in rules and text not in before:
                yield _Link(coalesce(get_time_of_effect(finding), inf), unmarked(text))
    for finding in {finding.node: finding for finding in reversed(case.fencings)}.values():
        count = case.fencing_operations.count(finding.node or "")
        repeats = say("In total, that node was fenced <times>", times=times(count)) if count > 1 else []
        yield _Link(coalesce(get_time_of_effect(finding), inf), join_sentences([findings.word_event(finding), repeats]))


def _insert_responses(chain: Sequence[_Link], responses: Iterable[_Link]) -> list[_Link]:
    """Return the chain with each response after the last link that is not clearly later."""
    merged = [*chain]
    for response in sorted(responses, key=_get_time):
        earlier = [place for place, link in enumerate(merged) if link.at <= response.at + SAME_MOMENT_S]
        merged.insert(earlier[-1] + 1 if earlier else len(merged), response)
    return merged


def _describe_end(case: IncidentContext) -> Iterator[Prose]:
    """Yield what kept a service down, or how it came back."""
    yield from (make_sentence(name_claim(claim)) for claim in select_barriers(case))
    ended = _get_end_of_outages(case)
    yield from (word_claim(claim) for claim in case.report.repairs[:1] if coalesce(claim.at, inf) <= ended)
    last = {claim.outage.resource: claim.outage for claim in sorted(case.main_outages, key=_get_begin)}
    still_down = {name for row in last.values() if row.ended is None for name in row.resources}
    over = [row for row in last.values() if row.ended is not None and row.target and not row.is_removed]
    over = [row for row in over if still_down.isdisjoint(row.resources)]
    over.sort(key=lambda row: row.ended or 0.0)
    for rows in [*group_rows(over, "target", "role").values()][:2]:
        yield _describe_recovery(rows)


def _get_begin(claim: observed.ServiceDown) -> float:
    return claim.outage.began


def _describe_recovery(rows: Sequence[Outage]) -> Prose:
    row, names = rows[0], [one.resource for one in rows]
    ended = max(one.ended or 0.0 for one in rows)
    if row.cause in IN_PLACE or not row.is_end_seen:
        template = "`<names>` <was> available again on `<node>` by <time>"
    elif row.role == "promoted":
        template = "Pacemaker promoted `<names>` on `<node>` at <time>"
    elif row.target == row.source:
        template = "Pacemaker started `<names>` again on `<node>` at <time>"
    else:
        template = "Pacemaker recovered `<names>` on `<node>` at <time>"
    if len({int(one.ended or 0.0) for one in rows}) > 1:
        template = template.replace(" at <time>", " by <time>")
    return say(template, names=names, was=be(names), node=row.target or "", time=clock(ended))


def _describe_doubt(case: IncidentContext) -> Iterator[Prose]:
    """Yield what the logs leave open."""
    report = case.report
    if case.cause is None and report.diagnosis is not None:
        if case.first_failure.quote or any(isinstance(claim, observed.ProgramLogged) for claim in report.cause):
            yield ["The logs show the error, but they do not prove what caused it."]
        elif report.open_question == "origin":
            yield ["The logs show the immediate reason, but not what led to it."]
        else:
            yield _word_unknown(case.first_failure)
    elif report.open_trigger:
        yield _word_unknown(report.open_trigger.finding)
    for failure in (*report.open_failures, *report.relapses)[:MAX_TRIGGERS]:
        shares_finding = any(failure.id == other.id and failure is not other for other in report.findings)
        event = findings.name_event(failure) if shares_finding else drop_full_stop(findings.word_event(failure))
        yield say("<event>, which may be a separate fault", event=event)


def _word_unknown(failure: Finding) -> Prose:
    clause = findings.word_lesson(failure, "event") or findings.word_lesson(failure, "because")
    return make_sentence(compose("The logs do not show why <event>", event=clause)) if clause else [UNKNOWN]
