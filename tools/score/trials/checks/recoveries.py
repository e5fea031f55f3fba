"""An incident is over, and its nodes are back, when the record says so."""

from collections.abc import Iterator
from math import inf

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison, read_span
from tools.score.trials.episodes import Episode
from tools.score.trials.record import Record, is_well, may_be_member
from tools.score.trials.times import Span, format_clock, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim


def check_recoveries(case: Comparison) -> Iterator[Result]:
    """Yield a result for each incident that is over, or said to be."""
    for episode in case.episodes:
        whole = f"the cluster was whole by {format_clock(episode.whole)}"
        is_over = episode.whole + case.record.blind_s < case.view.end and not case.view.is_partial
        for incident in case.list_incidents(episode):
            name, recovered = incident["id"], read_time(incident["recovered"])
            if recovered < inf:
                is_late = recovered > max(episode.span.until, episode.whole + 2 * case.record.blind_s)
                objection = whole if is_late else next(_refute_recovery(case, incident, recovered), "")
                claim = f"{name} recovered at {format_clock(recovered)}"
                yield judge_claim(Topic.RECOVERY, episode.began, claim, objection)
            elif is_over and incident["open"]:
                yield judge_claim(Topic.RECOVERY, episode.began, f"{name} is still open", whole)
            elif is_over and (case.list_impact(incident) or incident["returned"]):
                yield Result(Topic.RECOVERY, Verdict.MISSING, episode.began, f"{whole}: {name} has no recovery")


def check_returns(case: Comparison) -> Iterator[Result]:
    """Yield a result for each node that is said to have come back."""
    record = case.record
    for episode in case.episodes:
        for incident in case.list_incidents(episode):
            for row in (row for row in incident["returned"] if row["node"] in record.nodes):
                node, at = row["node"], read_time(row["at"])
                claim = f"in {incident['id']}, {node} returned at {format_clock(at)}"
                yield judge_claim(Topic.RETURN, episode.began, claim, _refute_return(record, episode, node, at))
    for row in case.present.get("nodes", ()):
        if row["node"] in record.nodes and case.span.has(at := read_time(row["rejoined"])):
            yield _judge_join(record, row["node"], at)


def _refute_recovery(case: Comparison, incident: Json, recovered: float) -> Iterator[str]:
    record = case.record
    for row in case.list_impact(incident):
        for group in record.find_groups(row["resources"]):
            for gap in filter(read_span(row).overlaps, record.list_gaps(record.groups[group])):
                if gap.widen(-record.slack_s).has(recovered):
                    yield f"{group} was down {gap}"


def _refute_return(record: Record, episode: Episode, node: str, at: float) -> str:
    if not episode.span.has(at):
        return "that is in another episode"
    if not record.held_in(lambda nodes: nodes[node], Span(at - record.slack_s, at + record.blind_s)):
        return "it was off"
    is_hit = any(node in one.nodes for one in episode.faults)  # the record can miss a short absence
    was_away = record.held_in(lambda nodes: not is_well(nodes, node), Span(episode.span.since, at + record.slack_s))
    return "" if is_hit or was_away else "it had not been away"


def _judge_join(record: Record, node: str, at: float) -> Result:
    is_right = record.held_in(lambda nodes: may_be_member(nodes, node), Span(at - record.slack_s, at + record.blind_s))
    return judge_claim(Topic.RETURN, at, f"{node} rejoined at {format_clock(at)}", "" if is_right else "it was out")
