"""Ask the first questions about an incident, and put together what is known about why it happened.

An outage has two chains: why it went down, and why it did not come back at once.  `assessment.py` decides which of
them has the cause.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.times import is_between, unknown_first
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.catalogue import FENCE_DEVICE, Remedy, get_step, make_remedy
from pcmklog.incidents.causes.aggravations import find_aggravations
from pcmklog.incidents.causes.chain import Answer, ask_about_changes, follow_chain, note_links, try_step
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.grading.assessment import Chains, drop_guesses, order_claims
from pcmklog.incidents.causes.grading.first_failure import OF_ONE_RESOURCE
from pcmklog.incidents.causes.judging.refutation import split_dismissed
from pcmklog.incidents.causes.judging.rulings import link_suspect, select_links
from pcmklog.incidents.causes.known_problems import find_known_problems
from pcmklog.incidents.causes.log_limits import describe_log_limits
from pcmklog.incidents.causes.moves.divergence import explain_divergence
from pcmklog.incidents.causes.moves.fencing.sides import find_request
from pcmklog.incidents.causes.other_starts import ask_next_node, ask_other_service, split_failed_starts
from pcmklog.incidents.causes.questions import (
    Case,
    Link,
    WhoRanUnit,
    WhoSet,
    WhyFailed,
    WhyFenced,
    WhyFound,
    WhyNoTakeover,
    WhyNotJoined,
    WhyPlanned,
    WhyRedundancyFailed,
)
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.causes.ruled_out import find_missing_time, get_log_span, has_system_log, lacks_logs, rule_out
from pcmklog.incidents.causes.suspects.leads import OpenCase, has_own_error, list_lead_suspects
from pcmklog.incidents.causes.suspects.missteps import blame_misstep
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Basis, Claim, Role, cite
from pcmklog.incidents.claims.concluded import EffectStands, ParameterChanged, RecoveryWaited, RuledOut, is_misstep
from pcmklog.incidents.claims.grades import ACTS, is_meaning_of_line, is_root_cause, is_symptom, quotes_program
from pcmklog.incidents.claims.observed import FencingDelayed, Found, HostRecorded, NothingStandsOut, ProgramLogged
from pcmklog.incidents.comparisons.collect import Leads
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import BLOCKING, Subject, describe_subject, is_operation
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.trace import identify
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.guard import continue_sentence
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.user_causes import USER_CAUSES
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.fencing.agents import is_fence_device
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.changes.as_activities import TOOLS
from pcmklog.state.host.measurements.gather import read_measurements
from pcmklog.state.nodes.absences import list_loss_times
from pcmklog.store import Store

MACHINE_EVENTS = ("power", "cloud")
"""Kinds of activities that bear on any failure of their node."""
MAX_MACHINE_EVENTS = 2
MAX_HARMS = 12
SAME_ONSET_S = 20.0  # within which the findings of one fault follow each other
AUTOMATION = {"ansible": "a playbook", "puppet": "a manifest", "salt": "a state", "chef": "a recipe"}


def diagnose_incident(
    store: Store, incident: Incident, by_id: Mapping[str, Finding], find_leads: Callable[[], Leads | None] | None = None
) -> Diagnosis:
    """Return the diagnosis of an incident; `by_id` has all findings.  Leads are for an open cause."""
    case = Case(store, incident, by_id)
    if find_request(case, WhyFound(by_id[incident.headline])):  # whatever else failed at that time did not lead to it
        case = Case(store, replace(incident, root=incident.headline), by_id)
    root = _find_first_fault(case)
    start, (first, restart, takeover, apart, worsening) = _follow_chains(case)
    explained_apart, left_open = split_failed_starts(root, first, apart)
    found = Chains(
        root,
        _list_claims(first),
        start,
        _list_claims(restart),
        _list_claims(takeover),
        _list_claims(apart),
        _list_claims(worsening),
        is_of_former_primary=start is not None and _is_of_former_primary(case, start),
        has_other_service=bool(explained_apart),
    )
    afterwards: Sequence[Remedy] = ()
    if start and restart and found.is_aftermath:
        problems = try_step(case, find_known_problems, case.narrow_to(start), found.restart) or Link()
        found = found._replace(restart=[*found.restart, *problems.claims])
        afterwards, restart = (
            _add_known_remedies(_choose_remedies([_keep_told(restart, found.cast())]), problems.remedies),
            [],
        )
    claims, is_trigger = found.cast(), found.is_trigger
    note, case.recorder.question = case.recorder.note_pass, None
    note("Chains.cast", Claim, claims)
    second = [*restart, *takeover, *apart, *map(_make_addition, worsening)]
    waited = {one.target for one in claims if isinstance(one, RecoveryWaited)}
    worse = _try_listing(case, find_aggravations, store, case.incident, case.findings)
    claims += (one for one in worse if not (isinstance(one, FencingDelayed) and one.target in waited))
    note("find_aggravations", Claim, claims)
    known = try_step(case, find_known_problems, case, claims) or Link()
    known = Link() if _has_tested_cause(first) and not known.has_role("cause") else known
    claims += known.claims
    note("_has_tested_cause", Claim, claims)

    chains = (second, first) if is_trigger else (first, second)  # that of the cause first
    failures = [one.question for chain in chains for one in chain if isinstance(one.question, WhyFailed)]
    failures = [question for question in failures if not question.is_explained]
    failure = next((one for one in failures if one.has_cause), next(iter(failures), None))
    subject = failure.subject if failure else None
    direct = [answer for answer in first if isinstance(answer.question, WhyFound | WhoRanUnit) and not is_trigger]
    is_asked_for = any(link.has_role("trigger") for answer in direct for link in answer.links)
    leads = [] if is_asked_for else _ask_leads(case, find_leads, failure, claims)
    proven = [Answer(failure or WhyFound(root), tuple(link for link in leads if link.has_role("cause")))]
    if proven[0].links:
        replaced = [*known.claims, *filter(is_meaning_of_line, claims)]
        claims, known = drop_guesses(claims, _list_guesses(first), replaced), Link()
    claims += (claim for link in leads for claim in link.claims)
    note("drop_guesses" if proven[0].links else "_ask_leads", Claim, claims)
    is_open = not any(claim.role == "cause" and not isinstance(claim, Found) for claim in claims)
    unexplained = subject if subject and is_open and _is_symptom(store, subject) else None
    measured = unexplained or (describe_subject(store, root) if root.code in causes.load_graph().pauses else None)
    claims += _try_listing(case, _list_circumstances, store, measured) if measured else ()
    has_clue = unexplained is not None and _has_clue(case, unexplained, failure, claims, find_leads)
    reason = classify_reason(failure.lines[0].line.message) if failure and failure.has_cause else None
    remedies = _add_known_remedies(_choose_remedies(([*chains[0], *proven], chains[1])), known.remedies)
    note("_choose_remedies", Remedy, (*remedies, *afterwards))
    note("_list_circumstances", Claim, claims)
    note("order_claims", Claim, ordered := order_claims(_drop_unknown_messages(claims)))
    refuted, no_link = split_dismissed(_list_dismissed([*first, *second]), claims)
    return Diagnosis(
        claims=ordered,
        reason=reason.name if reason else None,
        nothing_found=_record_search(store, unexplained) if unexplained and not has_clue else None,
        ruled_out=_try_listing(case, rule_out, store, unexplained) if unexplained else (),
        refuted=refuted,
        no_link=no_link,
        not_covered=_try_listing(case, describe_log_limits, store, subject, has_cause=not is_open) if subject else (),
        root=root,
        is_trigger=is_trigger,
        is_asked_for=is_asked_for,
        remedies=(*_append_remedies(remedies, afterwards), *_advise_tools([*first, *second, *proven], root)),
        tests=tuple(
            (link.claims[0], link.remedies[0]) for link in leads if link.remedies and not link.has_role("cause")
        ),
        explained_apart=explained_apart,
        left_open=left_open,
    )


def _drop_unknown_messages(claims: list[AnyClaim]) -> list[AnyClaim]:
    """Return the claims without messages of unknown meaning, unless a root cause explains them.

    Choosing one of them would be a guess.  The comparisons show the program's last lines instead.
    """
    if any(map(is_root_cause, claims)):
        return claims
    return [claim for claim in claims if not (isinstance(claim, ProgramLogged) and claim.is_unknown)]


def _try_listing[**Arguments, Item](
    case: Case, function: Callable[Arguments, Iterable[Item]], *arguments: Arguments.args, **options: Arguments.kwargs
) -> tuple[Item, ...]:
    """Return what a function adds to a diagnosis; nothing if it fails."""
    return try_step(case, lambda: tuple(function(*arguments, **options)), name=function.__name__) or ()


def _follow_chains(case: Case) -> tuple[Finding | None, list[list[Answer]]]:
    """Return the start that failed in the recovery, and the answers in the order of the fields of `Chains`."""
    first = _ask_why_down(case)
    start, restart = _ask_why_not_restarted(case, first)
    _note_answers(case, "_ask_why_not_restarted", first, restart)
    takeover = [*follow_chain(case, WhyRedundancyFailed()), *follow_chain(case, WhyNoTakeover())]
    if start and is_fence_device(case.store, start.resources[0]) and any(map(is_root_cause, _list_claims(takeover))):
        restart = _drop_candidates(restart)
        _note_answers(case, "_drop_candidates", first, restart, takeover)
    first, apart, worsening = _ask_other_harms(case, first, [*restart, *takeover])
    _note_answers(case, "_ask_other_harms", first, restart, takeover, apart, worsening)
    apart += follow_chain(case, WhyFenced())
    return start, [first, restart, takeover, apart, worsening]


def _has_clue(
    case: Case,
    subject: Subject,
    failure: WhyFailed | None,
    claims: Sequence[AnyClaim],
    find_leads: Callable[[], Leads | None] | None,
) -> bool:
    """Return whether anything bears on an unexplained failure."""
    is_quoted = any(isinstance(one, ProgramLogged) and one.role == "trigger" for one in claims)
    if is_quoted or any(one.role in ("candidate", "clue") for one in claims) or (failure and failure.lines):
        return True
    if quotes_program(subject.finding):
        return True
    lists = try_step(case, find_leads, name="find_leads") if find_leads else None
    return bool(lists and has_own_error(lists.new, subject.finding.node))


def _note_answers(case: Case, name: str, *chains: Sequence[Answer]) -> None:
    note_links(case, name, [link for chain in chains for answer in chain for link in answer.links])


def _keep_told(chain: Sequence[Answer], claims: Sequence[AnyClaim]) -> list[Answer]:
    """Return a chain without the links whose claims are all dropped: a step for those would have no reason."""
    told = {*map(identify, claims)}

    def is_told(link: Link) -> bool:
        return not link.claims or not told.isdisjoint(map(identify, link.claims))

    return [answer._replace(links=(*filter(is_told, answer.links),)) for answer in chain]


def _ask_leads(
    case: Case, find_leads: Callable[[], Leads | None] | None, failure: WhyFailed | None, claims: Sequence[AnyClaim]
) -> list[Link]:
    """Ask again of what the chains have found, unless they have ended in something that can be changed."""
    settled = (claim for claim in claims if not (USER_CAUSES and is_meaning_of_line(claim)))  # a user knows better
    if any(map(is_root_cause, settled)) or not is_symptom(case.by_id[case.incident.root]):
        return []

    def judge_leads() -> list[Link]:
        known = OpenCase(
            case, find_leads() if find_leads else None, Failure(case, failure) if failure else None, claims
        )
        return select_links([*map(link_suspect, list_lead_suspects(known))])

    links = try_step(case, judge_leads) or []
    return [link for link in links if link.has_role("cause")][:1] or links


def _list_dismissed(answers: Sequence[Answer]) -> list[RuledOut]:
    return [claim for answer in answers for link in answer.links for claim in link.ruled_out]


def _list_guesses(answers: Sequence[Answer]) -> list[AnyClaim]:
    """Return the claims on a failure that come without a cause."""
    links = (link for answer in answers if isinstance(answer.question, WhyFailed) for link in answer.links)
    return [claim for link in links if not link.has_role("cause") for claim in link.claims]


def _advise_tools(answers: Sequence[Answer], root: Finding) -> Iterator[Remedy]:
    """Yield that the tool which made the cause has to be corrected too."""
    is_known = _has_role(answers, "cause")
    links = ((answer.question, link) for answer in answers for link in answer.links)
    own = (
        link for asked, link in links if link.has_role("cause") or (is_known and isinstance(asked, WhoSet | WhoRanUnit))
    )
    proven = [claim for link in own for claim in link.claims]
    if causes.is_setting(root) or any(map(is_root_cause, _list_claims(answers))):  # then its earlier acts are told too
        settled = (link for answer in answers for link in answer.links if not link.has_role("candidate"))
        proven += (claim for link in settled for claim in link.claims if claim.role == "before")
    for tool in sorted({getattr(claim, "tool", "") for claim in proven} & AUTOMATION.keys()):
        values = {"tool": TOOLS[tool], "source": AUTOMATION[tool]}
        yield replace(make_remedy("correct-automation", tool, values), is_addition=True)


def _find_first_fault(case: Case) -> Finding:
    """Return the root of an incident or, if that is only a change near in time, the failure that it is about."""
    root = case.by_id[case.incident.root]
    following = (one for one in case.findings if root.id in one.caused_by)
    return next(following, root) if causes.is_coincidence(root) else root


def _ask_why_down(case: Case) -> list[Answer]:
    """Follow the first chain: from the failure at which the headline's links end, or from the stop of a service."""
    root, headline = case.by_id[case.incident.root], case.by_id[case.incident.headline]
    path = [*reversed([*causes.list_ancestors(headline, case.by_id)]), headline]
    is_about_operation = causes.is_setting(root) and root in path and is_operation(root)
    failure = next((one for one in path if not causes.is_setting(one)), root) if is_about_operation else root
    case.recorder.question = asked = WhyFound(failure)
    misstep = try_step(case, blame_misstep, case)  # it says why the failure came, so nothing else is suspected
    answers = [Answer(asked, (misstep,))] if misstep else [*follow_chain(case, asked)]
    if diverged := try_step(case, explain_divergence, case, failure, _list_claims(answers)):
        answers = [Answer(asked, (diverged,))]
    if root not in path and not _has_role(answers, "cause", "candidate", "clue"):
        answers += follow_chain(case, WhyFound(headline))
    effect = next((one for one in case.findings if root.id in one.caused_by and not one.resources), root)
    if root.node is None and is_symptom(root) and effect.node and effect.at and not _has_role(answers, "cause"):
        alone = [*follow_chain(case, WhyNotJoined(effect.node, effect.at))]  # only the effect names a node
        if _has_role(alone, "cause"):
            answers = [*_drop_candidates(answers), *alone]
    stopped = [row for row in case.incident.outages if row.cause == "stopped"]
    if stopped and len(stopped) == len(case.incident.outages) and not _has_role(answers, "trigger"):
        row = stopped[0]
        task = "demote" if row.role == "promoted" else "stop"
        answers += follow_chain(case, WhyPlanned(row.resource, task, row.source, row.stopped or row.latest))
    return answers


def _ask_why_not_restarted(case: Case, first: Sequence[Answer]) -> tuple[Finding | None, list[Answer]]:
    """Return the start that failed during the recovery, and the chain that begins with it."""
    asked = [one.question.finding for one in first if isinstance(one.question, WhyFound)]
    began = unknown_first(case.by_id[case.incident.root].at)
    starts = (one for one in case.findings if one.operation in BLOCKING and is_operation(one))
    starts = (one for one in starts if one.severity != "warning" and (one.at or began) >= began - SAME_MOMENT_S)
    answers: list[Answer] = []
    if start := None if any(one.operation in BLOCKING for one in asked) else next(starts, None):
        chain = [one for one in follow_chain(case, WhyFound(start)) if not isinstance(one.question, WhyPlanned)]
        is_new = {*map(_identify, _list_claims(chain))}.isdisjoint(map(_identify, _list_claims(first)))
        if is_new and not _has_role(chain, "cause") and _keeps_service_down(case, start):
            answers += (_blame_start(start, chain), *chain)
        elif is_new and not is_symptom(_find_first_fault(case)) and _keeps_service_down(case, start, is_over=True):
            answers.append(_blame_start(start, chain, "worse"))
        elif is_new and (_has_role(chain, "cause") or not _has_role(first, "cause")):
            answers += chain
    return start, answers


def _is_of_former_primary(case: Case, start: Finding) -> bool:
    """Return whether a start failed on a node whose role another one has taken over."""
    own = (row for row in case.incident.outages if row.resource == strip_instance(start.resources[0]))
    return any(
        row.role == "promoted" and row.source == start.node and row.target not in (None, row.source) for row in own
    )


def _ask_other_harms(
    case: Case, first: Sequence[Answer], second: Sequence[Answer]
) -> tuple[list[Answer], list[Answer], list[Answer]]:
    """Ask about the harms that no chain has reached; return the first chain, and two lists of answers on later harms.

    A harm at the begin of the incident may explain that.  A later one has its cause beside that of the first if it
    is a fault of its own; else that only made it worse.
    """
    asked = [one.question.subject.finding for one in (*first, *second) if isinstance(one.question, WhyFailed)]
    faults = [one for one in case.findings if one.severity != "info" and one.at is not None]
    began, seen = min((one.at or inf for one in faults), default=inf), {*map(_name_harm, asked)}
    faults += [replace(one, resources=(name,)) for one in faults if is_operation(one) for name in one.resources[1:]]
    others = {_name_harm(one): one for one in reversed(faults) if _name_harm(one) not in seen}
    chain, later, worsening = [*first], list[Answer](), list[Answer]()
    settled = (link for one in (*first, *second) for link in one.links if not link.has_role("candidate"))
    acts = {claim.evidence for link in settled for claim in link.claims if isinstance(claim, ACTS)}
    for finding in sorted(others.values(), key=lambda one: one.at or inf)[:MAX_HARMS]:
        earlier = _list_claims([*chain, *second, *later, *worsening])
        told = {_name_change(claim) for claim in earlier if claim.role != "candidate"}
        is_open = not _has_tested_cause(chain)
        is_first = is_open and (finding.at or inf) - began <= SAME_ONSET_S and not _is_beside(case, finding)
        is_apart = _is_other_service(case, finding) and _has_role(chain, "cause", "candidate")
        answer = ask_about_changes(case, finding)
        links = [link for link in answer.links if not link.claims or _name_change(link.claims[0]) not in told]
        links = [link for link in links if not link.claims or link.claims[0].evidence not in acts]
        if proven := [link for link in links if link.has_role("cause")]:
            suspected = {_name_change(claim) for claim in _list_claims(chain) if claim.role == "candidate"}
            is_apart |= not case.by_id[case.incident.root].resources and _is_confined(proven[0], finding)
            if (is_first and not is_apart) or (is_open and _name_change(proven[0].claims[0]) in suspected):
                chain.append(answer._replace(links=(*proven,)))
            elif is_apart or (finding.operation == "monitor" and _has_role(chain, "cause")):
                later += (answer._replace(links=(*proven,)), *_ask_why_stopped(case, finding))
            else:
                worsening.append(answer._replace(links=(*proven,)))
        elif answers := ask_next_node(case, finding, chain):
            chain += answers
        elif answers := ask_other_service(case, finding, chain, later):
            later += answers
        elif (
            is_first
            and not causes.is_setting(_find_first_fault(case))
            and not _has_role(chain, "cause", "candidate")
            and not any(map(is_root_cause, _list_claims(second)))
        ):
            chain.append(answer._replace(links=(*links,)))
    if _has_tested_cause(chain):
        chain = _drop_candidates(chain)
    return chain, later, worsening


def _ask_why_stopped(case: Case, finding: Finding) -> Iterator[Answer]:
    if finding.operation == "stop" and finding.node and finding.at is not None:
        yield from follow_chain(
            case, WhyPlanned(strip_instance(finding.resources[0]), "stop", finding.node, finding.at)
        )


def _is_confined(link: Link, finding: Finding) -> bool:
    """Return whether a change hit a resource in a way that no node or link feels."""
    state = link.claims[0]
    return is_operation(finding) and isinstance(state, EffectStands) and state.part in OF_ONE_RESOURCE


def _drop_candidates(chain: Iterable[Answer]) -> list[Answer]:
    return [one._replace(links=(*select_links(one.links, is_explained=True),)) for one in chain]


def _has_tested_cause(answers: Iterable[Answer]) -> bool:
    return any((claim.grounds or is_misstep(claim)) and claim.role == "cause" for claim in _list_claims(answers))


def _is_other_service(case: Case, finding: Finding) -> bool:
    """Return whether an operation failed of a service that the first fault has nothing to do with."""
    root, parents = case.by_id[case.incident.root], {row.resource: row.parent for row in case.incident.outages}
    services = {parents.get(one.resources[0]) for one in (root, finding) if is_operation(one)}
    return len(services - {None}) > 1


def _is_beside(case: Case, finding: Finding) -> bool:
    """Return whether a service failed on one node while another node lost its own: its cause is not theirs."""
    return is_operation(finding) and any(
        row.source != finding.node and row.cause != "stopped" for row in case.incident.outages
    )


def _name_harm(finding: Finding) -> tuple[object, ...]:
    return finding.node, finding.resources[:1], finding.operation or finding.code, finding.daemon


def _name_change(claim: AnyClaim) -> object:
    """Return what is equal where one change is blamed twice, or on several nodes."""
    if isinstance(claim, ParameterChanged):
        return claim.value
    return (claim.effect, claim.target) if isinstance(claim, EffectStands) else id(claim)


def _make_addition(answer: Answer) -> Answer:
    """Return an answer with only its steps, which then take the place of no other."""
    steps = (tuple(replace(one, is_addition=True) for one in link.remedies) for link in answer.links)
    return answer._replace(links=tuple(Link(remedies=own) for own in steps))


def _keeps_service_down(case: Case, start: Finding, *, is_over: bool = False) -> bool:
    """Return whether a start failed after the loss of another node, in an outage that lasts or `is_over`."""
    lasting = (row for row in case.incident.outages if is_lasting(row) != is_over and row.cause == "node lost")
    lasting = (row for row in lasting if not is_over or is_between(start.at, row.began, row.ended))
    is_unrelated = not start.caused_by and start.id != case.incident.root
    return is_unrelated and any(
        row.resource == strip_instance(start.resources[0]) and row.source != start.node for row in lasting
    )


def _blame_start(start: Finding, chain: Sequence[Answer], role: Role = "cause") -> Answer:
    """Return a failed start as the cause that its `chain` lacks, or as what made it worse, with the steps of that."""
    claim = Found(role=role, finding=start, **cite("logged", next(iter(start.evidence), None), start.at, start.node))
    steps = tuple(replace(one, is_addition=True) for one in _choose_remedies([chain]))
    remedies = steps if role == "worse" else () if steps else (make_remedy("find-start-error", start),)
    return Answer(WhyFound(start), (Link((claim,), remedies=remedies),))


def _identify(claim: AnyClaim) -> object:
    """Return what is equal where two failures have the same cause."""
    if isinstance(claim, (ParameterChanged, EffectStands)) and claim.role == "cause":
        return _name_change(claim)
    if not isinstance(claim, ProgramLogged) or claim.role != "cause":
        return id(claim)
    return reason.name if (reason := classify_reason(claim.quote)) else claim.quote


def _list_claims(answers: Iterable[Answer]) -> list[AnyClaim]:
    return [claim for answer in answers for link in answer.links for claim in link.claims]


def _has_role(answers: Iterable[Answer], *roles: Role) -> bool:
    return any(link.has_role(*roles) for answer in answers for link in answer.links)


def _choose_remedies(chains: Iterable[Sequence[Answer]]) -> tuple[Remedy, ...]:
    """Return for each resource or node the remedy of the deepest link, from the first chain that has a proven one.

    What mends a misstep does not repair a start that then failed for a cause of its own, so both stay.
    """
    chosen: dict[str, Remedy] = {}
    of_missteps: list[Remedy] = []
    for chain in chains:
        settled = {about for about, remedy in chosen.items() if remedy.is_proven}
        links = [link for answer in chain for link in answer.links]
        of_missteps += (remedy for link in links if any(map(is_misstep, link.claims)) for remedy in link.remedies)
        for remedy in (remedy for link in links for remedy in link.remedies):
            if remedy.about not in (settled if remedy.is_proven else chosen):
                chosen[remedy.about] = remedy
            elif chosen[remedy.about] in of_missteps and _repairs_start(remedy):
                chosen[f"start of {remedy.about}"] = remedy
    if needless := {name for remedy in chosen.values() for name in remedy.instead_of}:
        chosen = {about: remedy for about, remedy in chosen.items() if needless.isdisjoint(remedy.commands)}
    if (device := chosen.get(FENCE_DEVICE)) and (path := device.values.get("path")):  # one step for the agent's file
        chosen = {about: one for about, one in chosen.items() if one is device or one.values.get("path") != path}
    elif device and _is_repair_told(device, chosen.get(device.values.get("resource", ""))):
        del chosen[FENCE_DEVICE]  # it comes after the repair
        chosen[FENCE_DEVICE] = replace(device, step=get_step("retry-fencing"), entries=("retry-fencing",))
    for about in [about for about, remedy in chosen.items() if remedy.follows and remedy.follows in chosen]:
        chosen[about] = chosen.pop(about)
    return tuple(chosen.values())


def _repairs_start(remedy: Remedy) -> bool:
    return remedy.is_proven and remedy.is_specific and bool(remedy.failure and remedy.failure.operation in BLOCKING)


def _is_repair_told(fencing: Remedy, device: Remedy | None) -> bool:
    """Return whether the remedy of a failed fencing only says in general what that of its device says."""
    return bool(device and device.is_specific) and "repair-blocking-device" in fencing.entries


def _append_remedies(first: Sequence[Remedy], afterwards: Sequence[Remedy]) -> Iterator[Remedy]:
    """Yield the remedies of a failure, then those of the start after it; only the last ones end with a cleanup."""
    has_cleanup = any(one.failure and one.is_proven and one.is_specific for one in afterwards)
    yield from (replace(one, failure=None) if has_cleanup and one.is_specific else one for one in first)
    yield from (replace(one, is_addition=True) for one in afterwards)


def _add_known_remedies(chosen: Sequence[Remedy], known: Sequence[Remedy]) -> tuple[Remedy, ...]:
    """Put the steps for known problems after the remedies that say what to change, and before all others."""
    if any(one.is_proven for one in known):
        own = [one for one in chosen if one.about == known[0].about]
        if any(one.is_specific and one.is_proven for one in own):  # it has the names of this case, and its warnings
            return tuple(chosen)
        return (*known, *(one for one in chosen if one not in own))
    place = next((at for at, one in enumerate(chosen) if not (one.is_specific and one.is_proven)), len(chosen))
    later = [_make_last_resort(one) for one in chosen[place:]] if known else chosen[place:]
    return (*chosen[:place], *known, *later)


def _make_last_resort(remedy: Remedy) -> Remedy:
    """Return a remedy as it reads after the checks for known problems; a general one counts only if none applies."""
    if remedy.is_specific:
        return remedy
    return replace(remedy, step=continue_sentence("If no check above finds the cause,", remedy.step))


# ---------------------------------------------------------------------- where no cause is found


def _is_symptom(store: Store, subject: Subject) -> bool:
    """Return whether an operation, a process or a node failed; a wrong setting or a full disk is a cause itself."""
    finding = subject.finding
    if subject.is_operation or finding.daemon:
        return True
    lost = list_loss_times(store, finding.node)
    latest = subject.until + find_loss_detection_s(store)
    return finding.severity != "warning" and any(subject.since <= ts <= latest for ts in lost)


def _list_circumstances(store: Store, subject: Subject) -> Iterator[AnyClaim]:
    """Yield what its hardware or hypervisor did to the node of a failure, and what it measured that is abnormal."""
    node = subject.finding.node
    activities = read_activities(store, subject.since, subject.until)
    own = [one for one in activities if one.kind in MACHINE_EVENTS and one.node in (node, *subject.finding.nodes)]
    yield from (cite_activity(one, "clue", "same time") for one in own[-MAX_MACHINE_EVENTS:])
    for one in read_measurements(store, node, subject.since, subject.until):
        if one.is_abnormal:  # a counter without times says nothing about when it rose
            basis: Basis = "inferred" if one.at is None else "same time"
            yield HostRecorded(role="clue", text=one.text, **cite(basis, one.proof, one.at, node))


def _record_search(store: Store, subject: Subject) -> NothingStandsOut | None:
    """Return that no line stands out, if the bundle has the whole log of the node, or none of that time."""
    node = subject.finding.node
    gap = find_missing_time(store, subject)
    is_missing = gap is not None or lacks_logs(store, node)
    if not (is_missing or has_system_log(store, subject)):
        return None
    return NothingStandsOut(
        basis="not in the logs", searched=get_log_span(subject), node=node, has_logs=not is_missing, gap=gap
    )
