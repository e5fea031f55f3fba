"""Build the element of `postmortem.incidents` for one incident: its plain entries and its steps."""

from collections.abc import Iterator, Sequence
from datetime import datetime

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.claims.observed import NodeEndState
from pcmklog.incidents.grouping.cited_events import cite_finding
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report import wording
from pcmklog.report.data.postmortem import claim_entries
from pcmklog.report.data.postmortem.claim_entries import add_comparison_entries, make_claim_entry, write_claim
from pcmklog.report.data.postmortem.key_steps import list_key_steps
from pcmklog.report.data.postmortem.types import Entry, Incident, Steps, list_plan_steps, make_entry
from pcmklog.report.log_excerpt.numbers import describe_numbers
from pcmklog.report.narrative.claims import word_mechanism
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.clauses.conclusions import describe_grounds, select_reactions
from pcmklog.report.narrative.plain import PlainNarrative
from pcmklog.report.narrative.prose import join_sentences, spell, unmarked
from pcmklog.report.narrative.types import WORDING
from pcmklog.rules.advice.plan import Plan, Stage
from pcmklog.rules.advice.table import load_commands
from pcmklog.words import day, local


def write_incident(report: IncidentReport, narrative: PlainNarrative, number: int, local_time: str | None) -> Incident:
    """Return the incident without its timeline and pictures; `local_time` is that of the headline on its node."""
    with report.bind_day():
        incident = _write_outline(report, narrative, number)
        if there := _format_local_time(report.headline.at, local_time):
            incident["title"]["local_time"] = there
        with contain_errors(narrative.case.store, WORDING):
            _add_causes(incident, report)
            _add_circumstances(incident, report)
        return incident


def _write_outline(report: IncidentReport, narrative: PlainNarrative, number: int) -> Incident:
    """Return the incident with its title, impact, final state and steps, and with empty lists for its claims."""
    headline = report.headline
    basis = report.impact[0].basis if report.impact else None
    return {
        "id": report.incident.id,
        "number": number,
        "severity": report.incident.severity,
        "cluster": report.cluster,
        "date": "" if headline.finding.at is None else day(headline.finding.at),
        "title": make_claim_entry(report, headline, [narrative.title]),
        "impact": [
            *(make_entry(text, basis=basis) for text in narrative.impact),
            *map(make_entry, narrative.consequences),
        ],
        "trigger": [],
        "grade": report.grade,
        "failure": [],
        "cause": [],
        "not_established": _describe_lack(report),
        "open_question": report.open_question,
        "grounds": [],
        "reactions": [],
        "suspects": [],
        "evidence": [],
        "key_lines": [],
        "nearby": [],
        "worse": [],
        "related": [],
        "ruled_out": [],
        "no_link": [],
        "state": [*map(make_entry, narrative.final_state)],
        **write_plan(report.plan),  # type: ignore[typeddict-item]  # mypy takes `**` to need the optional keys
        "key_steps": list_key_steps(report),
        "steps_of": _find_subject_of_steps(report),
        "for_engineer": _list_steps_for_engineer(report),
        "verification": "",
        "steps_remark": _write_steps_remark(report),
        "prevention": [*report.prevention],
        "series": [kill.id for kill in report.series if report.grade != "cause"],
        "picture": None,
        "waterfall": None,
        "step_table": None,
        "timeline": [],
        "timeline_left_out": 0,
        "leads": {},
    }


def _add_causes(incident: Incident, report: IncidentReport) -> None:
    """Add the entries on the trigger, the failure, the cause and its evidence."""
    chain = claim_entries.write_chain_entries(report, report.cause)
    cause: list[Entry] = [entry | {"grade": grade} for entry, grade in zip(chain, report.grades, strict=True)]
    headline = write_claim(report, report.headline)
    symptoms = (own.copy() for own in cause if own["grade"] == "failure" and own["finding"] != headline["finding"])
    facts = (write_claim(report, cite_finding(finding)) for finding in report.main_facts)
    incident["trigger"] = [*claim_entries.write_triggers(report)]
    incident["failure"] = [headline, *symptoms, *(entry | {"is_main_fact": True} for entry in facts)]
    incident["cause"] = cause
    incident["grounds"] = _write_grounds(report)
    incident["suspects"] = [*claim_entries.write_suspects(report)]
    incident["evidence"] = _write_evidence(report, cause)


def _add_circumstances(incident: Incident, report: IncidentReport) -> None:
    """Add the entries on what else happened, and on what is not the cause."""
    incident["reactions"] = [*_write_reactions(report)]
    incident["nearby"] = [*claim_entries.write_chain_entries(report, report.nearby)]
    incident["worse"] = [*claim_entries.write_factors(report)]
    incident["related"] = claim_entries.write_related(report)
    incident["ruled_out"] = [claim_entries.write_dismissed(report, claim) for claim in report.ruled_out]
    incident["no_link"] = [claim_entries.write_dismissed(report, claim) for claim in report.no_link]
    if report.comparison:
        add_comparison_entries(incident, report, report.comparison)


def _write_evidence(report: IncidentReport, cause: Sequence[Entry]) -> list[Entry]:
    """Return the line of the most severe finding unless the causes have the evidence, and explain its numbers."""
    if cause and report.diagnosis and report.diagnosis.select("cause"):
        return []
    proof = make_claim_entry(report, report.headline, [], has_line=True)
    is_shown = any(entry["lines"] and (entry["finding"] or entry["lines"] == proof["lines"]) for entry in cause)
    entries: list[Entry] = [proof | {"at": None, "finding": None}] if proof["lines"] and not is_shown else []
    numbers = describe_numbers(line["text"] for entry in (*entries, *cause) for line in entry["lines"])
    return [*entries, make_entry(numbers)] if numbers else entries


def _write_grounds(report: IncidentReport) -> list[Entry]:
    """Return how an inferred cause leads to the failure, and which tests it has passed."""
    causes = sorted(report.select_graded("cause"), key=lambda claim: not claim.grounds)
    first = next((claim for claim in causes if claim.basis == "inferred" and claim.role == "cause"), None)
    if first is None:
        return []
    text = spell(join_sentences([word_mechanism(first), unmarked(describe_grounds(first))]))
    return [make_entry(text)] if text else []


def _write_steps_remark(report: IncidentReport) -> str:
    """Return what a customer has to know about the steps while a node is not a member."""
    nodes = [state for state in report.state if isinstance(state, NodeEndState) and not state.is_premature]
    entries = filter(None, (load_commands().get(name) for step in report.actions for name in step.commands))
    if any(node.state.state != "member" for node in nodes) and any(entry.default.on == "any" for entry in entries):
        return 'If a step says "one node" or "any node", choose a node on which the cluster is running.'
    return ""


def _find_subject_of_steps(report: IncidentReport) -> str:
    """Return the id of the headline's finding if the next step comes from its rule, or else the root finding's id."""
    finding = report.headline.finding
    if any(action.step == report.next_step and action.origin == (finding.code,) for action in report.plan.actions):
        return finding.id
    return report.root.id


def _list_steps_for_engineer(report: IncidentReport) -> list[str]:
    """Return the steps that run pcmklog itself."""
    return [step.text for step in report.actions if any(line.startswith("pcmklog ") for line in step.command_lines)]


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
        "essential_steps": [action.step.text for action in plan.actions if action.is_essential],
        "repair_steps": [action.step.text for action in plan.actions if not action.holds_for_any_cause],
        "required_steps": plan.required,
    }


def _write_reactions(report: IncidentReport) -> Iterator[Entry]:
    """Yield how the cluster answers such faults in general, and then the settings that decided here."""
    shown = {told.decision.entry for told in report.decisions if told.is_shown}
    for reaction in select_reactions(report.findings, shown, has_outage=bool(report.outages)):
        yield make_entry(reaction["text"], basis="inferred") | {"is_omitted": True, "brief": ""}
    if report.decisions:
        from pcmklog.report.data.postmortem.reactions import write_decisions  # noqa: PLC0415 - few bundles have any

        yield from write_decisions(report.decisions, report.read_line, has_cause=report.grade == "cause")


def _describe_lack(report: IncidentReport) -> str:
    if report.open_question is None or report.diagnosis is None:
        return ""
    searched = report.diagnosis.nothing_found
    lack = wording.describe_open_question(report.open_question)
    if report.diagnosis.is_incomplete:
        return f"{lack}: the analysis is incomplete."
    return f"{lack}: {describe_claim(searched)}." if searched else f"{lack}."


def _format_local_time(at: float | None, local_time: str | None) -> str:
    """Return a time in the zone of `local_time`, if that is not the one that is shown."""
    zone = datetime.fromisoformat(local_time).tzinfo if local_time else None
    if at is None or zone is None or (there := datetime.fromtimestamp(at, zone)).utcoffset() == local(at).utcoffset():
        return ""
    return f"{there:%H:%M:%S}"
