"""Write the paragraph that explains how each event led to the next: change, trigger, mechanism, failure, response."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce, group_rows
from pcmklog.incidents.claims import AnyClaim, concluded, observed
from pcmklog.incidents.conclusions import describe_reactions
from pcmklog.incidents.first_failure import is_restated
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.impact import get_time_of_effect
from pcmklog.incidents.story.entry import load_story_table
from pcmklog.model import Finding
from pcmklog.report.narrative import findings
from pcmklog.report.narrative.claims import name_claim, word_because, word_claim, word_mechanism
from pcmklog.report.narrative.context import Case
from pcmklog.report.narrative.prose import be, compose, drop_full_stop, join_sentences, make_sentence, say, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.tables import IN_PLACE, Outage
from pcmklog.words import clock

MAX_ACTS, MAX_TRIGGERS, MAX_FAILURES = 2, 2, 5
UNKNOWN = "The logs do not show what caused the first failure."
MOVE_S = 120.0  # from a trigger to the stop that it asks for


class _Link(NamedTuple):
    """A sentence of the chain, with the time by which it is sorted."""

    at: float
    sentence: Prose
    finding: Finding | None = None


def write_chain(case: Case) -> Prose:
    """Return the chain of an incident."""
    failures = _link_failures(case)
    links = sorted([*_link_acts(case), *_link_triggers(case), *failures], key=lambda link: link.at)
    sentences = [link.sentence for link in _add_cause(case, links)]
    return join_sentences([*sentences, *_describe_response(case), *_describe_doubt(case)])


def list_acts(case: Case) -> list[AnyClaim]:
    """Return what somebody did that is, or brought about, the established cause."""
    if case.cause is None:
        return []
    graded = case.report.select_graded("cause")
    return [claim for claim in graded if isinstance(claim, ACTS) and claim.role in ("cause", "before")]


def select_barriers(case: Case) -> list[AnyClaim]:
    """Return the contributing factors that belong in the chain, because they kept a service down."""
    is_down = any(claim.outage.ended is None for claim in case.main_outages)
    return [claim for claim in case.report.worse if isinstance(claim, observed.NoPlace)][:1] if is_down else []


def _link_acts(case: Case) -> Iterator[_Link]:
    for claim in list_acts(case)[:MAX_ACTS]:
        yield _Link(coalesce(claim.at, -inf), word_claim(claim))


def _link_triggers(case: Case) -> Iterator[_Link]:
    triggers = [claim for claim in case.report.trigger if claim.finding not in case.path]
    dated = [claim for claim in triggers if claim.at is not None] or triggers
    for place, claim in enumerate(dated[:MAX_TRIGGERS], 1):
        sentence = findings.word_event(claim.finding) if isinstance(claim, observed.Found) else word_claim(claim)
        at = coalesce(claim.at, coalesce(case.report.incident.began, -inf))
        move = _describe_move(case, at) if place == len(dated[:MAX_TRIGGERS]) else []
        yield _Link(at, join_sentences([sentence, move]))


def _describe_move(case: Case, since: float) -> Prose:
    """Return the orderly move or stop with which Pacemaker answered a trigger."""
    rows = [claim.outage for claim in case.main_outages if -1 <= claim.outage.began - since <= MOVE_S]
    stopped = [row for row in rows if row.sign == "operation" and row.stopped is not None]
    failures = (finding for finding in case.report.findings if finding.operation)
    if not stopped or any(coalesce(finding.at, inf) <= stopped[0].began for finding in failures):
        return []
    row, names = stopped[0], [one.resource for one in stopped]
    starts = (one for one in case.report.findings if one.operation in ("start", "promote") and one.node != row.source)
    target = next((one.node for one in starts if coalesce(one.at, -inf) >= row.began), None) or row.destination
    if target in (None, row.source):
        verb = "demoted" if row.role == "promoted" else "stopped"
        return say("Pacemaker then <verb> `<names>` on `<node>`", verb=verb, names=names, node=row.source)
    return say("Pacemaker then moved `<names>` from `<node>` to `<to>`", names=names, node=row.source, to=target or "")


def _list_failures(case: Case) -> list[Finding]:
    """Return the failures that a reader needs, without those that the response of the cluster covers."""
    report, graph = case.report, load_graph()
    more = [report.second_fault.finding] if report.second_fault else []
    more += [*report.main_facts, *filter(None, [report.prolonging]), *case.select_findings(graph.failed_fencings)[:1]]
    more += [finding for finding in report.findings if finding.operation and finding.severity != "info"]
    chosen: list[Finding] = []
    for finding in (*case.path, *more):
        is_response = finding.code in (*graph.fencings, *load_story_table()["responses"])
        is_repeat = any(finding is other or is_restated(other, finding) for other in chosen)
        if not is_repeat and not (is_response and (chosen or finding in case.fencings)):
            chosen.append(finding)
    return chosen[:MAX_FAILURES]


def _link_failures(case: Case) -> list[_Link]:
    links: list[_Link] = []
    for finding in _list_failures(case):
        clause = findings.word_lesson(finding, "event")
        previous = links[-1] if links else None
        follows = previous is not None and previous.finding is not None and previous.finding.id in finding.caused_by
        at = coalesce(get_time_of_effect(finding), -inf)
        if follows and previous:
            at = max(at, previous.at)
        if follows and clause:
            opening = "As a result," if len(links) % 2 else "Then"
            sentence = say("<opening> <event>", opening=opening, event=clause)
        else:
            sentence = findings.word_event(finding)
        links.append(_Link(at, sentence, finding))
    return links


def _add_cause(case: Case, links: Sequence[_Link]) -> list[_Link]:
    """Return the links with the cause and its mechanism, directly before the failure that they explain."""
    cause, chain = case.cause, [*links]
    if cause is None:
        return chain
    mechanism = word_mechanism(cause)
    own = next((place for place, link in enumerate(chain) if link.finding and link.finding is cause.finding), None)
    if isinstance(cause, observed.Found) and own is not None:
        chain.insert(own + 1, _Link(inf, mechanism))
        return chain
    place = _find_explained(case, chain)
    if isinstance(cause, concluded.EffectStands):
        state = [] if list_acts(case) else word_claim(cause)
        before = [
            at for at, link in enumerate(chain) if link.finding is None and link.at <= coalesce(cause.at, -inf) + 1
        ]
        chain.insert(before[-1] + 1 if before else 0, _Link(inf, join_sentences([state, mechanism])))
    elif mechanism:
        chain.insert(place, _Link(inf, mechanism))
    elif (because := word_because(cause)) and place < len(chain) and _explains_failure(case):
        failure = drop_full_stop(chain[place].sentence)
        chain[place] = _Link(inf, say("<failure> because <cause>", failure=failure, cause=because))
    elif not isinstance(cause, ACTS):
        chain.insert(place if _explains_failure(case) else len(chain), _Link(inf, word_claim(cause)))
    return chain


def _explains_failure(case: Case) -> bool:
    """Return whether the cause is that of the first failure, and not only of the harm that followed."""
    is_of_harm = bool(case.report.diagnosis and case.report.diagnosis.is_trigger) or case.report.prolonging is not None
    return not is_of_harm and not isinstance(case.cause, observed.NoPlace | concluded.TookOverUnfenced)


def _find_explained(case: Case, chain: Sequence[_Link]) -> int:
    """Return the place of the failure that the cause explains; the end of the chain if it explains only the harm."""
    explained = case.report.prolonging
    places = [place for place, link in enumerate(chain) if link.finding and explained in (None, link.finding)]
    is_of_failure = explained is not None or _explains_failure(case)
    return places[0] if places and is_of_failure else len(chain)


def _describe_response(case: Case) -> Iterator[Prose]:
    """Yield why the cluster reacts to such a fault as it does, and what it did."""
    report = case.report
    decided = {told.decision.entry for told in report.decisions if told.is_shown}
    rules = describe_reactions(report.findings, decided, has_outage=bool(report.outages))
    yield from (unmarked(text) for text in rules)
    if case.fencings:
        nodes = [finding.node for finding in case.fencings if finding.node]
        time = f" at {clock(get_time_of_effect(case.fencings[0]))}" if len(nodes) == 1 and case.fencings[0].at else ""
        yield say("Node `<nodes>` <was> fenced<time>", nodes=nodes, was=be([*{*nodes}]), time=time)
    yield from (make_sentence(name_claim(claim)) for claim in select_barriers(case))
    yield from (word_claim(claim) for claim in report.repairs[:1])
    last = {claim.outage.resource: claim.outage for claim in sorted(case.main_outages, key=_get_begin)}
    over = [row for row in last.values() if row.ended is not None and row.target and not row.is_removed]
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
    return say(template, names=names, was=be(names), node=row.target or "", time=clock(ended))


def _describe_doubt(case: Case) -> Iterator[Prose]:
    """Yield what the logs leave open."""
    report = case.report
    if case.cause is None and report.diagnosis is not None:
        if case.first_failure.quote or any(isinstance(claim, observed.ProgramLogged) for claim in report.cause):
            yield ["The logs show the error, but they do not prove what caused it."]
        else:
            yield _word_unknown(case.first_failure)
    elif report.open_trigger:
        yield _word_unknown(report.open_trigger.finding)
    for failure in (*report.open_failures, *report.relapses)[:MAX_TRIGGERS]:
        event = drop_full_stop(findings.word_event(failure))
        yield say("<event>, which may be a separate fault", event=event)


def _word_unknown(failure: Finding) -> Prose:
    clause = findings.word_lesson(failure, "event")
    return make_sentence(compose("The logs do not show why <event>", event=clause)) if clause else [UNKNOWN]
