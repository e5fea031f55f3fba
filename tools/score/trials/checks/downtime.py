"""The downtime in the overview is at least what the clients felt, and at most what the record allows."""

from collections.abc import Iterator

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison, read_downtime_bounds, read_span, read_widest_span
from tools.score.trials.episodes import Episode
from tools.score.trials.harm import may_fail_unseen
from tools.score.trials.times import Span, measure_union
from tools.score.trials.verdicts import Result, Topic, judge_claim


def check_downtimes(case: Comparison) -> Iterator[Result]:
    """Yield a result for each row of the overview that has a duration."""
    for row in case.postmortem.get("overview", ()):
        incidents = [one for one in case.list_rows("incidents") if one["id"] in row["ids"]]
        owned = [(one, episode) for one in incidents if (episode := case.owners[one["id"]])]
        judged = [episode for _, episode in owned if episode in case.episodes]
        outages = [outage for one in incidents for outage in case.list_impact(one)]
        is_known = len(owned) == len(incidents) and all(_is_measurable(case, one) for one in outages)
        if row["downtime_s"] is None or row["is_down"] or not (judged and is_known):
            continue
        bounds = [_measure_bounds(case, *one) for one in owned]
        least, most = sum(one for one, _ in bounds), sum(one for _, one in bounds)
        low, high = read_downtime_bounds(row)
        spans = [*map(read_span, outages)]
        separate = sum(not any(other.since < one.since < other.until for other in spans) for one in {*spans})
        allowed_s = 2 * case.record.slack_s * separate
        claim = f"the overview has {low:.1f} to {high:.1f} s for {', '.join(row['ids'])}"
        objection = f"the clients felt {least:.0f} s, and the record allows {most:.0f} s"
        is_right = least - allowed_s <= high and low <= most + allowed_s
        yield judge_claim(Topic.DOWNTIME, judged[0].began, claim, "" if is_right else objection)


def _is_measurable(case: Comparison, outage: Json) -> bool:
    return bool(outage["up"]) and any({*one} & {*outage["resources"]} for one in case.record.groups.values())


def _measure_bounds(case: Comparison, incident: Json, episode: Episode) -> tuple[float, float]:
    """Return the least and the most seconds of those outages of an episode that its incident tells."""
    record, within = case.record, episode.span.clip(Span(episode.span.since, case.view.end))
    felt: list[Span] = []
    possible: list[Span] = []
    for row in case.list_impact(incident):
        stated, widest = read_span(row), read_widest_span(row)
        for group in record.find_groups(row["resources"]):
            felt += filter(widest.overlaps, record.list_felt(group))
            possible += filter(widest.overlaps, record.list_outages(group))
            if may_fail_unseen(record, group, stated.since, has_failed=row["cause"] == "failed"):
                possible.append(stated)
    return measure_union(map(within.clip, felt)), measure_union(map(within.clip, possible))
