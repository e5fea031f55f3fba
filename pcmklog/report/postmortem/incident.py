"""Write the post-mortem of one incident from its claims."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import (
    NOT_RULED_OUT,
    Conclusion,
    EffectStands,
    KnownProblem,
    RuledOut,
    WaitsForAll,
)
from pcmklog.incidents.claims.observed import (
    Found,
    HostRecorded,
    NoPlace,
    ProgramLogged,
    RuleStates,
)
from pcmklog.incidents.conclusions import describe_grounds, describe_mechanism, describe_reactions
from pcmklog.incidents.grades import ACTS, is_meaning_of_line
from pcmklog.incidents.headline import (
    Headline,
    name_open_failures,
)
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import list_separate_changes
from pcmklog.incidents.sentences import (
    Sentence,
    describe_claim,
    introduce_causes,
    introduce_claim,
    introduce_suspect,
    state_claim,
)
from pcmklog.incidents.story.links import cite_finding
from pcmklog.model import SEVERITIES, Line
from pcmklog.report import wording
from pcmklog.report.postmortem.effects import count_rest, write_impact, write_states, write_steps_remark
from pcmklog.report.postmortem.key_steps import list_key_steps
from pcmklog.report.postmortem.numbers import describe_numbers
from pcmklog.report.postmortem.plan_parts import list_plan_steps
from pcmklog.report.postmortem.types import Entry, Incident, Steps, make_entry, omit_from_summary
from pcmklog.rules.advice.plan import Plan, Stage
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.blocked import REPORTING_VARIANTS
from pcmklog.words import day, format_iso, listing, local

MAX_RELATED = 6
MAX_SUSPECTS, SUSPECT_ROLES = 3, ("cause", "candidate", "before", "clue")
DOUBTS = ("typed then", "undated", "only")  # grounds that say how well a cause is known
LINKING_PARTS = ("agent", "parameter", "folder", "runtime", "configured", "storage", "firewall", "login rules")
"""Parts that say why a changed thing matters, which its name does not show."""
SET_BY_NODE = ("standby", "health")  # reasons that take one command for each node
OPEN_TRIGGER = "The reason for that is not known."
ONLY_THE_HARM = "The setting explains why {resource} stayed down. Why it failed in the first place is not established."
OPEN_FAILURE = "It is not established why {failures}; that may be a separate fault."


def write_incident(
    report: IncidentReport, title: Headline, number: int, local_time: str | None, *, is_alone: bool
) -> Incident:
    """Return the post-mortem without its picture; `local_time` is that of the headline on its node."""
    with report.bind_day():
        incident = _write_parts(report, title, number, local_time, is_alone=is_alone)
        if report.since_success:
            from pcmklog.report.postmortem.changes_since import write_changes_since  # noqa: PLC0415 - few have any

            incident["changes_since"] = write_changes_since(report.since_success, report.read_line)
        return incident


def _write_parts(
    report: IncidentReport, title: Headline, number: int, local_time: str | None, *, is_alone: bool
) -> Incident:
    headline = report.headline
    event = introduce_claim(headline).text
    explained = not title.events
    cause = [*_write_causes(report, report.cause, is_nearby=False, is_named=explained)]
    _merge_barriers(report.cause, cause)
    is_diagnosed = report.diagnosis is not None and bool(report.diagnosis.select("cause"))
    proof = _write_proof(report, cause, is_diagnosed=is_diagnosed)
    evidence: list[Entry] = [proof | {"at": None, "finding": None}] if proof["lines"] else []
    cause = _grade_causes(report, cause, proof)
    failure = [_make_entry(report, headline, Sentence(event))] if explained else []
    trigger = _write_triggers(report)
    opening = ""  # the id of the finding that opens the headline
    if report.first_failure and not explained:
        opening = report.first_failure.finding.id
        _leave_to_headline(report, report.first_failure, [*cause, *trigger], evidence)
        _omit_dangling_doubt(report, trigger)
    facts = [_write_claim(report, cite_finding(finding)) | {"is_main_fact": True} for finding in report.main_facts]
    worse = [_write_aggravation(report, claim) for claim in report.worse]
    evidence = _write_stuck_node_evidence(report) or evidence
    if report.second_fault and not explained:
        _omit_finding([*facts, *worse], report.second_fault.finding.id)
    heading = _write_heading(report, title)
    if failure and _only_lists_causes(report):
        omit_from_summary(failure[0])
    if there := _format_local_time(headline.at, local_time):
        (failure[0] if failure else heading)["local_time"] = there
    if not is_diagnosed:
        evidence += _write_numbers([*evidence, *cause])
    return {
        "id": report.incident.id,
        "number": number,
        "severity": report.incident.severity,
        "cluster": report.cluster,
        "date": "" if headline.finding.at is None else day(headline.finding.at),
        "title": heading,
        "impact": write_impact(report),
        "trigger": trigger,
        "grade": report.grade,
        "failure": [*failure, *_copy_symptoms(cause, opening), *facts],
        "cause": cause,
        "not_established": _describe_lack(report),
        "open_question": report.open_question,
        "grounds": [*_write_grounds(report), *_write_open_failures(report), *_write_limit_of_policy(report)],
        "reactions": [*_write_reactions(report)],
        "suspects": [*_write_suspects(report, proof)],
        "evidence": evidence,
        "key_lines": _write_key_lines(report),
        "nearby": [*_write_causes(report, report.nearby, is_nearby=True)],
        "worse": worse,
        "related": _write_related(report),
        "ruled_out": [_write_dismissed(report, claim) for claim in report.ruled_out],
        "no_link": [_write_dismissed(report, claim) for claim in report.no_link],
        "state": write_states(report, is_alone=is_alone),
        **write_plan(report.plan),  # type: ignore[typeddict-item]  # mypy takes `**` to need the optional keys
        "key_steps": list_key_steps(report),
        "steps_of": _find_subject_of_steps(report),
        "for_engineer": _list_steps_for_engineer(report),
        "verification": report.verification.text if report.verification else "",
        "steps_remark": write_steps_remark(report),
        "prevention": [*report.prevention],
        "series": [kill.id for kill in report.series if report.grade != "cause"],
        "picture": None,
        "waterfall": None,
        "timeline": [],
        "timeline_left_out": 0,
        "leads": {},
    }


def _write_proof(report: IncidentReport, cause: Sequence[Entry], *, is_diagnosed: bool) -> Entry:
    """Return the entry that quotes the headline's log line, unless the causes already provide the evidence."""
    has_lines = any(entry["lines"] for entry in cause if entry["finding"]) or (cause and is_diagnosed)
    return _make_entry(report, report.headline, Sentence(""), has_line=not has_lines)


def _grade_causes(report: IncidentReport, cause: Sequence[Entry], proof: Entry) -> list[Entry]:
    """Return the causes with their grades, and without log lines that only repeat the proof."""
    entries = [entry | {"lines": []} if _only_repeats(entry, proof) else entry for entry in cause]
    return [entry | {"grade": grade} for entry, grade in zip(entries, report.grades, strict=True)]


def _omit_dangling_doubt(report: IncidentReport, trigger: Sequence[Entry]) -> None:
    """Omit the remark that the trigger is unexplained if the summary omits the trigger itself."""
    if report.open_trigger and trigger[1:] and trigger[0].get("is_omitted"):
        omit_from_summary(trigger[-1])


def _write_stuck_node_evidence(report: IncidentReport) -> list[Entry]:
    """Return the evidence for the last claim that explains why a node is still out, if there is such a claim."""
    evidence: list[Entry] = []
    for claim in report.worse:
        if _keeps_node_out(report, claim):
            line = _make_entry(report, claim, Sentence(""), has_line=True)
            evidence = [line | {"at": None, "finding": None, "is_main_fact": True}]
    return evidence


def _omit_finding(entries: Sequence[Entry], finding_id: str) -> None:
    """Omit the entries about one finding from the summary."""
    for entry in entries:
        if entry["finding"] == finding_id:
            omit_from_summary(entry)


def _write_heading(report: IncidentReport, title: Headline) -> Entry:
    """Return the title's entry, with the whole paragraph for the customer if the title has further sentences."""
    heading = _make_entry(report, report.headline, Sentence(title.text))
    if title.before or title.after:
        heading["for_customer"] = title.paragraph
    return heading


def _only_lists_causes(report: IncidentReport) -> bool:
    """Return whether the headline's finding only lists the placement restrictions that are reported as causes."""
    is_reporting = report.headline.finding.variant in REPORTING_VARIANTS
    return is_reporting and any(isinstance(one, NoPlace) for one in report.cause)


def _write_numbers(entries: Sequence[Entry]) -> list[Entry]:
    """Return an entry that explains the numbers in the quoted log lines, if any number needs an explanation."""
    numbers = describe_numbers(line["text"] for entry in entries for line in entry["lines"])
    return [make_entry(numbers)] if numbers else []


def _copy_symptoms(cause: Sequence[Entry], opening: str) -> list[Entry]:
    """Return copies of the entries that are graded as failures, except for the finding that opens the headline."""
    return [entry.copy() for entry in cause if entry["grade"] == "failure" and entry["finding"] != opening]


def _find_subject_of_steps(report: IncidentReport) -> str:
    """Return the id of the headline's finding if the next step comes from its rule, or else the root finding's id."""
    finding = report.headline.finding
    if any(action.step == report.next_step and action.origin == (finding.code,) for action in report.plan.actions):
        return finding.id
    return report.root.id


def _list_steps_for_engineer(report: IncidentReport) -> list[str]:
    """Return the steps that run pcmklog itself."""
    return [step.text for step in report.actions if any(line.startswith("pcmklog ") for line in step.command_lines)]


def _leave_to_headline(report: IncidentReport, first: Found, entries: Sequence[Entry], evidence: list[Entry]) -> None:
    """Keep a screen from repeating the failure that opens the headline, and make its line the proof."""
    for entry in (entry for entry in entries if entry["finding"] == first.finding.id):
        omit_from_summary(entry)
        if entry.get("grade") != "failure":  # no view shows that one
            entry["lines"] = []
    others = [entry for entry in entries if entry["finding"] != first.finding.id]
    proof = _make_entry(report, first, Sentence(""), has_line=True)
    if proof["lines"] and not any(entry["lines"] == proof["lines"] for entry in others):
        evidence[:] = [proof | {"at": None, "finding": None}]


def write_plan(plan: Plan) -> Steps:
    """Return the steps of an incident, with what a short view has to know of them."""
    now = [action.step.text for action in plan.actions if action.restores]
    fix = [action.step.text for action in plan.actions if not action.restores]
    return {
        "actions": [action.step.text for action in plan.actions],
        "now": now,
        "fix": fix,
        "plan": list_plan_steps(now, fix),
        "precautions": [step.text for step in plan.select(Stage.HAZARD)],
        "closing_steps": [step.text for step in plan.select(Stage.GOAL)],
        "required_steps": plan.required,
    }


def _write_reactions(report: IncidentReport) -> Iterator[Entry]:
    """Yield how the cluster answers such faults in general, and then the settings that decided here."""
    shown = {told.decision.entry for told in report.decisions if told.is_shown}
    for text in describe_reactions(report.findings, shown, has_outage=bool(report.outages)):
        yield omit_from_summary(make_entry(text, basis="inferred"))
    if report.decisions:
        from pcmklog.report.postmortem.reactions import write_decisions  # noqa: PLC0415 - few bundles have any

        yield from write_decisions(report.decisions, report.read_line, has_cause=report.grade == "cause")


def _write_key_lines(report: IncidentReport) -> list[Entry]:
    """Return the lines, unless there is only that of the failure, or the proof is the command that left a node out."""
    is_commanded = report.root.variant == "left-out" and isinstance(report.root.evidence[0], Line)
    if is_commanded or not report.key_lines:
        return []
    from pcmklog.report.postmortem.key_lines import write_key_lines  # noqa: PLC0415 - a paste has no leads

    entries = [*write_key_lines(report)]
    return entries if entries[1:] else []


def _write_triggers(report: IncidentReport) -> list[Entry]:
    entries = [_write_claim(report, claim, has_line=True) for claim in report.trigger]
    for claim, entry in zip(report.trigger, entries, strict=True):
        if claim in report.exposures:
            entry["is_exposure"] = True
    if (trigger := report.open_trigger) and entries and trigger.finding not in report.open_failures:
        doubt = make_entry(OPEN_TRIGGER, basis="not in the logs")
        entries.append(doubt | {"is_exposure": True} if report.exposures else doubt)
    return entries


def _write_aggravation(report: IncidentReport, claim: AnyClaim) -> Entry:
    """Return what made it worse; no summary leaves out a wait for all nodes, or what keeps one out."""
    entry = _write_claim(report, claim)
    if isinstance(claim, WaitsForAll) or _keeps_node_out(report, claim):
        entry["is_main_fact"] = True
    return entry


def _keeps_node_out(report: IncidentReport, claim: AnyClaim) -> bool:
    """Return whether a claim says why a node is stuck, and that node is still out in the end."""
    if not (isinstance(claim, RuleStates) and claim.finding and claim.finding.variant in load_graph().stuck):
        return False
    return any(state.name == claim.node and not state.is_well for state in report.state)


def _write_grounds(report: IncidentReport) -> list[Entry]:
    """Return the grounds of the cause that was tested, or else of the first that no line states."""
    causes = sorted(report.select_graded("cause"), key=lambda claim: not claim.grounds)
    first = next((claim for claim in causes if claim.basis == "inferred" and claim.role == "cause"), None)
    if first is None:
        return []
    later = report.cause[report.cause.index(first) + 1 :]
    is_followed = list_separate_changes(report)[1:] or any(
        isinstance(one, RuleStates) and one.role == "cause" for one in later
    )
    mechanism = "" if is_followed else describe_mechanism(first)  # it would seem to be of the last
    doubts = describe_grounds(replace(first, grounds=tuple(one for one in first.grounds if one.kind in DOUBTS)))
    text, brief = (f"{mechanism} {tests}".strip() for tests in (describe_grounds(first), doubts))
    return [make_entry(text) | {"for_customer": brief, "brief": brief, "is_omitted": not brief}] if text else []


def _write_open_failures(report: IncidentReport) -> list[Entry]:
    failures = name_open_failures(report)
    return [make_entry(OPEN_FAILURE.format(failures=failures), basis="not in the logs")] if failures else []


def _write_limit_of_policy(report: IncidentReport) -> list[Entry]:
    """Return that the failure is unexplained, if the only cause is the on-fail that prevented its recovery."""
    causes = [claim for claim in report.select_graded("cause") if claim.role == "cause"]
    if report.trigger or len(causes) != 1 or not isinstance(cause := causes[0], NoPlace):
        return []
    from pcmklog.state.placement.holds import POLICY  # noqa: PLC0415 - few incidents have such a cause

    if cause.reason.kind != POLICY or report.root.operation != "monitor":
        return []
    return [omit_from_summary(make_entry(ONLY_THE_HARM.format(resource=cause.reason.resource)))]


def _describe_lack(report: IncidentReport) -> str:
    if report.open_question is None or report.diagnosis is None:
        return ""
    searched = report.diagnosis.nothing_found
    lack = wording.describe_open_question(report.open_question, has_label=True)
    if report.diagnosis.is_incomplete:
        return f"{lack}: the analysis is incomplete."
    return f"{lack}: {describe_claim(searched)}." if searched else f"{lack}."


def _rank_suspect(claim: AnyClaim) -> tuple[int, bool]:
    return SUSPECT_ROLES.index(claim.role or "clue"), claim.family == NOT_RULED_OUT or isinstance(claim, HostRecorded)


def _write_suspects(report: IncidentReport, proof: Entry) -> Iterator[Entry]:
    """Yield the best suspects; the usual reasons for one symptom count as one."""
    suspects = sorted(report.select_graded("suspect"), key=_rank_suspect)
    made = {claim.evidence for claim in suspects if claim.role != "before"}  # a command has the line of its effect
    suspects = [claim for claim in suspects if claim.role != "before" or claim.evidence not in made]
    usual = sum(claim.family == NOT_RULED_OUT for claim in suspects)
    for claim in suspects[: max(MAX_SUSPECTS, usual)]:
        entry = _make_entry(report, claim, introduce_suspect(claim, report.find_line(claim)), has_line=True)
        test = next((step.text for own, step in report.tests if own == claim), "")
        yield entry | {"test": test, "lines": [] if _only_repeats(entry, proof) else entry["lines"]}


def _only_repeats(entry: Entry, proof: Entry) -> bool:
    """Return whether the line of a candidate is the one that follows as the evidence."""
    places = ([(line["file"], line["line"]) for line in one["lines"]] for one in (entry, proof))
    return not entry["quote"] and next(places) == next(places)


def _make_entry(report: IncidentReport, claim: AnyClaim, sentence: Sentence, *, has_line: bool = False) -> Entry:
    line = report.find_line(claim) if has_line else None
    node = line and (line.node or (claim.node if isinstance(claim, Found) else None))
    entry = make_entry(
        sentence.text,
        [line._asdict() | {"node": node}] if line else [],
        quote=wording.flatten_text(sentence.quote),
        at=format_iso(claim.at),
        finding=claim.finding.id if claim.finding else None,
        basis=claim.basis,
    )
    if isinstance(claim, NoPlace) and claim.reason.ids:  # only the page has ids of the CIB
        plain = replace(claim, reason=claim.reason._replace(ids=()))
        entry["for_customer"] = entry["brief"] = introduce_claim(plain).text
    elif isinstance(claim, KnownProblem) and claim.role == "cause":  # its id is for `explain`
        entry["for_customer"] = f"{state_claim(claim)} {claim.match.problem.what}"
    elif isinstance(claim, KnownProblem):
        entry["for_customer"] = f"A known problem: {describe_claim(claim)}."
    elif isinstance(claim, RuleStates) and claim.role == "cause":
        entry["for_customer"] = entry["brief"] = state_claim(replace(claim, at=None))
    else:
        return entry
    return entry | {"is_origin": True}


def _write_claim(report: IncidentReport, claim: AnyClaim, *, has_line: bool = False) -> Entry:
    sentence = introduce_claim(claim, report.find_line(claim) if has_line else None)
    return _make_entry(report, claim, sentence, has_line=has_line)


def _write_dismissed(report: IncidentReport, claim: AnyClaim) -> Entry:
    """Return the entry for something that is no cause. A change cites its line, and the summary omits it."""
    entry = _write_claim(report, claim, has_line=isinstance(claim, RuledOut))
    entry["at"] = None
    return omit_from_summary(entry) if isinstance(claim, RuledOut) else entry


def _write_causes(
    report: IncidentReport, claims: Sequence[AnyClaim], *, is_nearby: bool, is_named: bool = False
) -> Iterator[Entry]:
    diagnosis = report.diagnosis
    shows_root = report.prolonging is not None or not (diagnosis and diagnosis.select("cause"))
    lines = ((claim, report.find_line(claim)) for claim in claims)
    named = report.main_cause if is_named else None
    reason = diagnosis.reason if diagnosis else None
    sentences = introduce_causes(lines, reason, is_nearby=is_nearby)
    commands = {claim.evidence for claim in claims if isinstance(claim, ACTS)}
    concluded = {claim.evidence: claim for claim in claims if isinstance(claim, EffectStands)}
    repeated = [claim for claim in claims if claim is named and _repeats_headline(claim, commands)]
    meant = {claim.evidence for claim in claims if claim.role == "cause" and is_meaning_of_line(claim)}
    changes = list_separate_changes(report)
    for claim, sentence in zip(claims, sentences, strict=True):
        is_quoted = isinstance(claim, Conclusion) and claim.evidence in commands  # the command has its line
        has_line = not is_quoted and (shows_root or not isinstance(claim, Found))
        entry = _make_entry(report, claim, sentence, has_line=has_line)
        lead = "Another cause: " if claim in changes and claim.evidence != changes[0].evidence else ""
        is_act = isinstance(claim, ACTS) and claim.role in ("cause", "before")
        if is_act or lead or (isinstance(claim, EffectStands) and claim.role == "cause"):
            entry["is_origin"] = True
        if is_act:
            act, line = replace(claim, role="before"), report.find_line(claim)
            dated, bare = (introduce_claim(one, line).text for one in (act, replace(act, at=None, node=None)))
            bare = f"According to the log, {bare}"
            conclusion = concluded.get(claim.evidence)  # it has the time and the node
            entry["for_customer"] = bare if conclusion else dated
            entry["brief"] = bare if conclusion and conclusion not in repeated else dated
        elif isinstance(claim, EffectStands) and claim.role == "cause":
            is_linking = claim.part in LINKING_PARTS and claim.effect != "filled"  # its error has the path
            plain = claim if is_linking else replace(claim, part="")
            entry["for_customer"] = entry["brief"] = introduce_claim(plain, lead=lead).text
        elif lead:
            entry["for_customer"] = entry["brief"] = introduce_claim(claim, lead=lead).text
        if isinstance(claim, ProgramLogged) and claim.evidence in meant:
            entry["is_minor"] = True
        if claim.finding and claim.finding.code.startswith((*load_graph().of_stack, *load_graph().of_setup)):
            entry["needs_proof"] = True
        if claim in repeated:
            omit_from_summary(entry)
        yield entry if sentence.text else entry | {"at": None}


def _merge_barriers(claims: Sequence[AnyClaim], entries: Sequence[Entry]) -> None:
    """Tell a state that nodes share in one brief sentence; of the commands that set it, one is enough for a screen."""
    alike: dict[tuple[str, ...], list[tuple[str, Entry]]] = {}
    for claim, entry in zip(claims, entries, strict=True):
        if isinstance(claim, NoPlace) and claim.reason.of_nodes and (claim.role, claim.effect) == ("cause", "blocked"):
            alike.setdefault(claim.reason.of_nodes, []).append((claim.reason.node or "", entry))
    is_by_node = all(
        one.reason.kind in SET_BY_NODE for one in claims if isinstance(one, NoPlace) and one.reason.of_nodes
    )
    for words, shared in (one for one in alike.items() if len(one[1]) > 1):
        shared[0][1].update({"brief": f"{listing(node for node, _ in shared).join(words)}.", "is_omitted": False})
        for _, entry in shared[1:]:
            omit_from_summary(entry)
        acts = [own for one, own in zip(claims, entries, strict=True) if isinstance(one, ACTS) and one.role == "before"]
        for entry in acts[1:] if is_by_node and len(acts) == len(shared) else ():
            omit_from_summary(entry)


def _repeats_headline(claim: AnyClaim, commands: Collection[object]) -> bool:
    """Return whether a cause says no more than the headline and the quoted `commands` do."""
    if isinstance(claim, EffectStands):
        is_plain = claim.evidence in commands and claim.part not in LINKING_PARTS and not claim.nodes[1:]
    else:
        is_plain = isinstance(claim, NoPlace) and bool(commands) and not claim.is_older_than_logs
    return is_plain


def _write_related(report: IncidentReport) -> list[Entry]:
    gravest = sorted(report.related, key=lambda claim: -SEVERITIES.index(claim.finding.severity or "info"))
    entries = [_write_claim(report, claim) for claim in gravest[:MAX_RELATED]]
    return [*sorted(entries, key=lambda entry: entry["at"] or ""), *count_rest(len(gravest) - MAX_RELATED, "finding")]


def _format_local_time(at: float | None, local_time: str | None) -> str:
    """Return a time in the zone of `local_time`, if that is not the one that is shown."""
    zone = datetime.fromisoformat(local_time).tzinfo if local_time else None
    if at is None or zone is None or (there := datetime.fromtimestamp(at, zone)).utcoffset() == local(at).utcoffset():
        return ""
    return f"{there:%H:%M:%S}"
