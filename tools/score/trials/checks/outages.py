"""Stated outages and runs happened, and real outages are stated."""

from collections.abc import Iterator
from itertools import pairwise
from math import inf

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison, read_span, read_widest_span
from tools.score.trials.harm import may_fail_unseen
from tools.score.trials.record import Record, find_hosts, get_role
from tools.score.trials.times import Span, measure_uncovered, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim


def check_stated_outages(case: Comparison) -> Iterator[Result]:
    """Yield a result for each row of the impact.  Its times may be those of the processes or of the client."""
    record = case.record
    for group in record.groups:
        for row in _list_rows(case, group):
            if not (span := read_span(row)).overlaps(case.span):
                continue
            watched = {*row["resources"]} & {*record.groups[group]}
            measures = record.list_gaps(record.groups[group]), record.list_felt(group), record.list_gaps(watched)
            widest = read_widest_span(row).clip(Span(-inf, case.view.end))
            real = [own for spans in measures if (own := [*filter(widest.overlaps, spans)])]
            verdict, remark = (
                _judge_start(case, group, row, real)
                or _judge_end(case, row, real)
                or _judge_nodes(record, row, watched, real)
            )
            claim = f"{row['incident']} has {row['service']} down {span}, from {row['from']} to {row['to']}"
            truth = ", ".join(map(str, real[0])) if real else "no outage"
            topic = Topic.RECOVERY if verdict is Verdict.MISSING else Topic.OUTAGE  # only its end is missing
            yield Result(topic, verdict, span.clip(case.span).since, f"{remark}: {claim}; recorded: {truth}")


def check_real_outages(case: Comparison) -> Iterator[Result]:
    """Yield each outage that the report lacks.  One that a fault explains has to be in the impact."""
    record = case.record
    for group, resources in record.groups.items():
        gaps = record.list_gaps(resources)
        felt = [one for one in record.list_felt(group) if not any(map(one.overlaps, gaps))]
        impact = [read_widest_span(row) for row in _list_rows(case, group)]
        unbounded = [read_span(row) for row in _list_rows(case, group) if not row["down_earliest"]]
        for real in gaps + felt:
            span, episode = real.clip(Span(-inf, case.view.end)), record.find_episode(real.since)
            least_s = record.slack_s if real in gaps and span == real else record.blind_s
            if not episode or not case.span.has(real.since) or span.seconds <= least_s:
                continue
            detail = f"{group} was down {real}"
            if not any(map(span.overlaps, impact + case.list_stated_outages(group))):
                is_visible = real in gaps or any(one in case.traces for one in episode.faults)
                yield Result(Topic.OUTAGE, Verdict.MISSING if is_visible else Verdict.NO_TRACE, real.since, detail)
            elif (
                real.since < episode.asked
                and any(one.group == group or not one.is_of_one_group for one in episode.faults)
                and not any(map(span.overlaps, unbounded))
                and not any(group in text for text in case.list_stops(episode))
                and (lost_s := measure_uncovered(span, impact)) > _choose_tolerance(case, group, span)
            ):
                yield Result(Topic.OUTAGE, Verdict.MISSING, real.since, f"{detail}; {lost_s:.0f} s are in no impact")


def check_places(case: Comparison) -> Iterator[Result]:
    """Yield whether each resource ran where the report says, apart from its stated outages."""
    for group, resources in case.record.groups.items():
        outages = case.list_stated_outages(group)
        for service in (one for one in case.list_rows("services") if one["resource"] in resources):
            for run in service["runs"]:
                span = Span(read_time(run["since"], -inf), read_time(run["until"])).clip(case.span)
                is_bounded = run["since"] and run["ending"] != "unknown" and (run["until"] or not case.view.is_partial)
                if span.seconds and is_bounded:
                    yield _judge_run(case.record, service["resource"], run, span, outages)


def _list_rows(case: Comparison, group: str) -> list[Json]:
    return [row for row in case.list_rows("impact") if {*row["resources"]} & {*case.record.groups[group]}]


def _is_quick_move(record: Record, group: str, row: Json) -> bool:
    """Return whether an outage is a move of which the record has both nodes, but no sample in between."""
    span, watched = read_widest_span(row), {*row["resources"]} & {*record.groups[group]}
    is_short = span.seconds <= record.slack_s
    return is_short and record.has_move(watched, row["from"], row["to"], span.widen(record.slack_s))


def _choose_tolerance(case: Comparison, group: str, real: Span) -> float:
    """Return the seconds of an outage that the impact may lack: fewer if it has only quick moves in its place."""
    record, rows = case.record, [row for row in _list_rows(case, group) if read_widest_span(row).overlaps(real)]
    return record.slack_s if rows and all(_is_quick_move(record, group, row) for row in rows) else record.blind_s


def _judge_start(case: Comparison, group: str, row: Json, real: list[list[Span]]) -> tuple[Verdict, str] | None:
    """Return the verdict on an outage, unless it happened and its start is right."""
    record, span = case.record, read_span(row).clip(Span(-inf, case.view.end))
    start = Span(read_time(row["down_earliest"], -inf), read_time(row["down_latest"], span.since)).widen(record.slack_s)
    if any(start.has(one.since) for spans in real for one in spans):
        return None
    if (not real and span.until <= start.until) or _is_quick_move(record, group, row):
        return Verdict.UNDECIDED, "too short for the record"
    is_early = all(spans[0].since > start.since for spans in real)
    if is_early and may_fail_unseen(record, group, span.since, has_failed=row["cause"] == "failed"):
        return Verdict.UNDECIDED, "it may have failed with its port open"
    return Verdict.FALSE, "wrong start" if real else "invented"


def _judge_end(case: Comparison, row: Json, real: list[list[Span]]) -> tuple[Verdict, str] | None:
    """Return the verdict on an outage, unless it lasted until its stated end."""
    record, span = case.record, read_widest_span(row)
    if span.until == inf:  # this only says that the logs have no start; the state at the end is judged by itself
        if all(spans[0].until < case.view.end - record.blind_s and spans[-1].until < case.view.end for spans in real):
            return Verdict.MISSING, "no end"
    elif "at the latest." in row["text"] and any(spans[0].until <= span.until for spans in real):
        return Verdict.UNDECIDED, "its end is only a limit"
    elif not any(abs(one.until - span.until) <= record.slack_s for spans in real for one in spans[-2:]):
        return Verdict.FALSE, "wrong end"
    elif all(any(b.since - a.until > record.blind_s for a, b in pairwise(spans)) for spans in real):
        return Verdict.FALSE, "it was up in between"
    return None


def _judge_nodes(record: Record, row: Json, watched: set[str], real: list[list[Span]]) -> tuple[Verdict, str]:
    span, target = read_widest_span(row), row["up"] and row["to"]
    if target and not record.held_near(lambda nodes: target in find_hosts(nodes, watched), span.until):
        return Verdict.FALSE, "wrong node after it"
    before = Span(min(span.since, *(spans[0].since for spans in real)), read_span(row).since).widen(record.blind_s)
    if row["from"] and not record.held_in(lambda nodes: row["from"] in find_hosts(nodes, watched), before):
        return Verdict.FALSE, "wrong node before it"
    return Verdict.RIGHT, "as recorded"


def _judge_run(record: Record, resource: str, run: Json, span: Span, outages: list[Span]) -> Result:
    node, in_any_role = run["node"], resource in record.promotable and run["role"] != "promoted"
    claim = f"{resource} runs on {node} {span}"
    for absence in record.list_spans(
        lambda nodes: not get_role(nodes, node) if in_any_role else node not in find_hosts(nodes, [resource])
    ):
        if measure_uncovered(wrong := absence.clip(span), outages) > record.blind_s:
            return judge_claim(Topic.PLACE, wrong.since, claim, f"it was not there {wrong}")
    return Result(Topic.PLACE, Verdict.RIGHT, span.since, claim)
