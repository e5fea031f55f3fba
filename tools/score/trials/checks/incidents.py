"""Each harmful fault has an incident of its own, and orderly work has none."""

from collections.abc import Iterable, Iterator

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison
from tools.score.trials.episodes import Episode
from tools.score.trials.harm import list_harmful_outages, list_node_changes
from tools.score.trials.times import format_clock, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict

ALL_CLEAR = ("The cluster recorded no failure", "No serious fault found")


def check_incidents(case: Comparison) -> Iterator[Result]:
    """Yield a result for each episode."""
    for episode in case.episodes:
        if intruders := case.list_intruders(episode):
            verdict, detail = Verdict.FALSE, f"told as part of another episode's incident: {_describe(intruders)}"
        else:
            verdict, detail = (_judge_faults if episode.faults else _judge_orderly_work)(case, episode)
        yield Result(Topic.INCIDENT, verdict, episode.began, detail)


def check_all_clear(case: Comparison) -> Iterator[Result]:
    """Yield each episode in which a fault took a service down, if the report says that all is well."""
    result, record = case.postmortem.get("result", ""), case.record
    for episode in filter(case.is_incident_due, case.episodes if result.startswith(ALL_CLEAR) else ()):
        outages = [
            f"{group} was down {span}"
            for group in record.groups
            for span in list_harmful_outages(record, episode, group)
            if span.since < episode.asked and span.clip(case.span).seconds > record.slack_s
            if any(map(span.overlaps, case.list_stated_outages(group)))
            or (not case.view.is_partial and _is_visible(case, episode))
        ]
        if outages:
            yield Result(Topic.ALL_CLEAR, Verdict.FALSE, episode.began, f"{outages[0]}: {result}")


def _judge_faults(case: Comparison, episode: Episode) -> tuple[Verdict, str]:
    own = case.list_incidents(episode)
    if not case.is_incident_due(episode):
        return Verdict.UNDECIDED, "the injection broke off, or the record shows no harm in time"
    if not own:
        return Verdict.MISSING if _is_visible(case, episode) else Verdict.NO_TRACE, "no incident"
    if len(own) != len(episode.faults):
        return Verdict.MISLEADING, f"incidents: {len(own)}, faults: {len(episode.faults)}: {_describe(own)}"
    return Verdict.RIGHT, _describe(own)


def _judge_orderly_work(case: Comparison, episode: Episode) -> tuple[Verdict, str]:
    record = case.record
    has_failed = any(one.is_broken for one in episode.plays)
    if has_failed or episode.needed_cleanup or record.has_lost_node(episode.span):
        return Verdict.UNDECIDED, "the orderly work did not go well"
    if own := case.list_incidents(episode):
        is_grave = any(one["severity"] in ("error", "critical") for one in own)
        return Verdict.FALSE if is_grave else Verdict.MISLEADING, f"orderly work is an incident: {_describe(own)}"
    if stops := case.list_stops(episode):
        return Verdict.RIGHT, stops[0]
    for group, resources in record.groups.items():
        for gap in record.list_gaps(resources):
            if episode.span.has(gap.since) and gap.seconds > record.slack_s and gap.until < case.view.end:
                return Verdict.MISSING, f"no planned interruption, though {group} was down {gap}"
    return Verdict.UNDECIDED, "nothing was interrupted for long, and nothing is said"


def _is_visible(case: Comparison, episode: Episode) -> bool:
    """Return whether a fault left a trace, or did more than only a client can notice."""
    record = case.record
    times = [
        *list_node_changes(record),
        *(gap.since for one in record.groups.values() for gap in record.list_gaps(one)),
    ]
    return any(fault in case.traces for fault in episode.faults) or any(map(episode.span.clip(case.span).has, times))


def _describe(incidents: Iterable[Json]) -> str:
    return " | ".join(f"{one['id']} of {format_clock(read_time(one['began']))}, {one['sentence']}" for one in incidents)
