"""The cause names the injected thing, and nothing innocent is blamed.

The two are counted apart, so that a wrong cause costs more than none: it is false, and the right one is missing.
"""

from collections.abc import Iterator

from tools.score.cases import Json
from tools.score.trials.alibis import Alibi, find_alibi
from tools.score.trials.comparison import Comparison, read_widest_span
from tools.score.trials.episodes import Episode, Fault
from tools.score.trials.harm import list_harmful_outages
from tools.score.trials.record import Record, is_well
from tools.score.trials.statements import Statement, list_statements
from tools.score.trials.times import Span, format_clock, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict


def check_causes(case: Comparison) -> Iterator[Result]:
    """Yield a result for each fault."""
    for episode in case.episodes:
        for fault in episode.faults:
            if _is_cause_due(case, episode, fault):
                verdict, detail = _judge_cause(fault, [*_list_candidates(case, episode, fault)], case.traces.get(fault))
            else:
                verdict, detail = Verdict.UNDECIDED, "the injection broke off, or the record shows no harm in time"
            yield Result(Topic.CAUSE, verdict, max(fault.at, episode.began), f"{fault.kind}: {detail}")


def check_blame(case: Comparison) -> Iterator[Result]:
    """Yield what each incident blames wrongly."""
    for episode in case.episodes:
        for incident in () if any(one.is_broken for one in episode.plays) else case.list_incidents(episode):
            said = list_statements(case.report, incident)
            yield from _find_innocents(case.record, episode, incident, said)
            yield from _find_swapped_faults(case, episode, incident, [one.text for one in said if one.label == "cause"])


def check_first_suspects(case: Comparison) -> Iterator[Result]:
    """Yield whether the first suspect of each incident names a fault, itself or by the command on its line."""
    for episode in case.episodes:
        for incident in () if any(one.is_broken for one in episode.plays) else case.list_incidents(episode):
            rows = [row for row in (incident.get("diagnosis") or {}).get("statements", ()) if row["grade"] == "suspect"]
            own = [row["text"] for row in rows if row.get("evidence") == rows[0].get("evidence")]
            said = [one for one in list_statements(case.report, incident) if any(text in one.text for text in own)]
            is_innocent = any(_find_innocents(case.record, episode, incident, said))
            is_true = not is_innocent and any(fault.is_named_in(text) for fault in episode.faults for text in own)
            if own:
                yield Result(Topic.SUSPECT, Verdict.RIGHT if is_true else Verdict.MISLEADING, episode.began, own[0])


def _is_cause_due(case: Comparison, episode: Episode, fault: Fault) -> bool:
    is_beside = len(episode.faults) > 1 and _is_confined(case.record, episode, fault)
    is_harmless = is_beside and not list_harmful_outages(case.record, episode, fault.group)
    return case.is_incident_due(episode) and not is_harmless


def _list_candidates(case: Comparison, episode: Episode, fault: Fault) -> Iterator[Statement]:
    """Yield the statements that can be about a fault."""
    for incident in case.list_incidents(episode):
        rows = case.list_impact(incident) + case.list_findings(incident)
        groups = case.record.find_groups([name for row in rows for name in row["resources"]])
        if len(episode.faults) > 1 and fault.family == "service" and fault.group not in groups:
            continue
        began, said = read_time(incident["began"]), list_statements(case.report, incident)
        yield from (one for one in said if not find_alibi(case.record, episode, began, one))
    for incident in case.list_intruders(episode):
        said = [one for one in list_statements(case.report, incident) if one.at and episode.span.has(one.at)]
        yield from (one for one in said if not find_alibi(case.record, episode, episode.began, one))


def _judge_cause(fault: Fault, said: list[Statement], trace: str | None) -> tuple[Verdict, str]:
    naming = {one.label: one.text for one in reversed(said) if fault.is_named_in(one.text)}
    if "cause" in naming and fault.traces:
        return Verdict.RIGHT, naming["cause"]
    if "suspect" in naming and fault.traces:
        return Verdict.SUSPECTED, naming["suspect"]
    stated = next((f'the cause is "{one.text}"' for one in said if one.label == "cause"), "no cause is stated")
    if not trace:
        return Verdict.NO_TRACE, stated
    elsewhere = (f"it is named only as {label}: {text}" for label, text in naming.items())
    return Verdict.MISSING, f"{stated}; {next(elsewhere, f'see {trace}')}"


def _find_innocents(record: Record, episode: Episode, incident: Json, said: list[Statement]) -> Iterator[Result]:
    """Yield the first false and the first misleading statement.  A repair can trigger a further failure."""
    found: dict[Verdict, str] = {}
    for one in (one for one in said if one.label in ("cause", "trigger", "suspect")):
        if alibi := find_alibi(record, episode, read_time(incident["began"]), one):
            is_false = one.label == "cause" or (one.label == "trigger" and alibi is not Alibi.REPAIR)
            when = f" ({format_clock(one.at)})" if one.at else ""
            detail = f"a {one.label} of {incident['id']} is from {alibi}{when}: {one.text}"
            found.setdefault(Verdict.FALSE if is_false else Verdict.MISLEADING, detail)
    yield from (Result(Topic.BLAME, verdict, episode.began, detail) for verdict, detail in found.items())


def _find_swapped_faults(case: Comparison, episode: Episode, incident: Json, causes: list[str]) -> Iterator[Result]:
    """Yield that one of two faults is given as the cause for a service that the other took down."""
    record = case.record
    blamed = [one for one in episode.faults if any(map(one.is_named_in, causes))] or [
        one
        for one in episode.faults
        if one.is_of_one_group and any(name in text for name in record.members[one.group] for text in causes)
    ]
    for other in (one for one in episode.faults if len(blamed) == 1 and one not in blamed):
        groups = {
            group
            for row in case.list_impact(incident)
            for group in record.find_groups(row["resources"])
            if episode.span.has(read_time(row["down"])) and (group == other.group or not other.is_of_one_group)
            if not any(name in text for name in record.members[group] for text in causes)
            if (group != blamed[0].group and _is_confined(record, episode, blamed[0]))
            or (row["from"] not in blamed[0].nodes and _was_hit_directly(record, other, row))
        }
        if groups:
            detail = f"{other.kind} took {min(groups)} down, but the only cause of {incident['id']} is: {causes[0]}"
            yield Result(Topic.BLAME, Verdict.FALSE, episode.began, detail)


def _is_confined(record: Record, episode: Episode, fault: Fault) -> bool:
    return fault.is_of_one_group and not record.has_lost_node(episode.span)


def _was_hit_directly(record: Record, fault: Fault, outage: Json) -> bool:
    """Return whether an outage began with the injection into its service, and ended soon on the same healthy node."""
    span, node = read_widest_span(outage), outage["from"]
    if fault.family != "service" or node not in fault.nodes or outage["to"] != node:
        return False
    start = Span(span.since, read_time(outage["down_latest"], span.since)).widen(record.slack_s)
    is_at_once = any(act.role == "inject" and start.overlaps(act.span) for act in fault.acts)
    is_short = span.seconds <= 2 * record.blind_s  # else the other fault may have kept it down
    return is_at_once and is_short and not record.held_in(lambda nodes: not is_well(nodes, node), span)
