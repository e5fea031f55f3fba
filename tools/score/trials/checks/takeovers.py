"""A stated change of the primary happened, and what is said of its data agrees with what the client lost."""

from collections.abc import Iterator
from math import inf

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison
from tools.score.trials.episodes import Episode, Loss
from tools.score.trials.record import Record, get_role
from tools.score.trials.times import Span, format_clock, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim


def check_takeovers(case: Comparison) -> Iterator[Result]:
    """Yield results for each stated takeover, and for each takeover and loss that the report lacks."""
    record = case.record
    for episode in case.episodes if record.promotable else ():
        rows = [row for one in case.list_rows("incidents") for row in one.get("takeovers") or ()]
        rows = [row for row in rows if episode.span.has(_read_moment(row["at"]))]
        losses = episode.find_losses(case.view.end + record.slack_s)
        for row in rows:
            own = None if losses is None else [one for one in losses if _find_nearest(rows, one) is row]
            yield _judge_nodes(record, episode, row)
            yield _judge_data(record, episode, row, own)
            if own and row.get("in_sync_until") is not None:
                yield _judge_last_sync(record, episode, row, own[0])
        if losses and not rows:
            yield Result(Topic.LOSS, Verdict.MISSING, episode.began, _describe(losses))
        before_repair = Span(episode.began, min(episode.asked, case.view.end - record.slack_s))
        for at, source, target in record.list_takeovers() if episode.faults else ():
            if before_repair.has(at) and not any(row["to_node"] == target for row in rows):
                yield Result(Topic.TAKEOVER, Verdict.MISSING, at, f"{target} took over from {source}")


def _read_moment(value: str | float) -> float:
    return read_time(value) if isinstance(value, str) else value


def _find_nearest(rows: list[Json], loss: Loss) -> Json:
    return min(rows, key=lambda row: abs(_read_moment(row["at"]) - loss.until))


def _describe(losses: list[Loss]) -> str:
    span = Span(losses[0].since, losses[-1].until)
    return f"the client lost {sum(one.records for one in losses)} records of {span}"


def _judge_nodes(record: Record, episode: Episode, row: Json) -> Result:
    at, source, target = _read_moment(row["at"]), row["from_node"], row["to_node"]
    before, after = Span(episode.span.since, at + record.slack_s), Span(at - record.blind_s, episode.span.until)
    objection = ""
    if source and not record.held_in(lambda nodes: get_role(nodes, source) == "primary", before):
        objection = f"{source} was not the primary"
    elif target and not record.held_in(lambda nodes: get_role(nodes, target) == "primary", after):
        objection = f"{target} did not become the primary"
    claim = f"at {format_clock(at)}, {target or 'no node'} took {row['resource']} over from {source}"
    return judge_claim(Topic.TAKEOVER, at, claim, objection)


def _judge_data(record: Record, episode: Episode, row: Json, losses: list[Loss] | None) -> Result:
    at, said = _read_moment(row["at"]), row["data_lost"]
    topic, claim = Topic.NO_LOSS if said == "no" else Topic.LOSS, f'data_lost is "{said}" at {format_clock(at)}'
    if losses:
        verdict = {"no": Verdict.FALSE, "yes": Verdict.RIGHT}.get(said, Verdict.SUSPECTED)
        return Result(topic, verdict, at, f"{_describe(losses)}: {claim}")
    if said == "yes" and _was_out_of_sync(record, episode, row):
        return Result(topic, Verdict.RIGHT, at, f"the secondary was out of sync: {claim}")
    if losses is None or said == "unknown":
        return Result(
            topic, Verdict.UNDECIDED, at, f"{'no primary answered' if losses is None else 'no loss'}: {claim}"
        )
    return judge_claim(topic, at, claim, "the secondary was in sync, and nothing was lost" if said == "yes" else "")


def _was_out_of_sync(record: Record, episode: Episode, row: Json) -> bool:
    """Return whether the secondary was cut off, behind or not running in the last seconds of the former primary."""
    at, source = _read_moment(row["at"]), row["from_node"]
    reigns = record.list_spans(lambda nodes: get_role(nodes, source) == "primary")
    end = min(at, max((one.until for one in reigns if one.since < at), default=inf))
    return any(one.unlinked <= end + record.slack_s for one in episode.faults) or record.held_in(
        lambda nodes: get_role(nodes, source) == "primary" and all(get_role(nodes, one) != "in sync" for one in nodes),
        Span(end - record.slack_s, end),
    )


def _judge_last_sync(record: Record, episode: Episode, row: Json, loss: Loss) -> Result:
    until = _read_moment(row["in_sync_until"])
    objection = f"records of {format_clock(loss.since)} are lost" if until > loss.since + record.blind_s else ""
    return judge_claim(Topic.IN_SYNC, episode.began, f"in sync until {format_clock(until)}", objection)
