"""Each outage that a client noticed has its rows, and each row about an outage happened."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from tools.score.trials.harm import may_fail_unseen
from tools.score.trials.record import Record
from tools.score.trials.timeline.comparison import Outcome, Row, Subject, TimelineComparison, judge_event, judge_row
from tools.score.trials.times import Span
from tools.score.trials.verdicts import Verdict

DOUBTFUL, FOUND = "service-doubtful", "service-found"
BEGINNINGS = ("service-down", DOUBTFUL, "primary-down", "writes-stopped")
ENDS = ("service-up", FOUND, "primary-up", "writes-resumed")


class PrintedOutage(NamedTuple):
    """The row at which a service went down, and the row at which it ran again.  Either may be absent."""

    down: Row | None
    up: Row | None

    @property
    def span(self) -> Span:
        return Span(self.down.span.since if self.down else -inf, self.up.span.until if self.up else inf)


def check_outages(case: TimelineComparison) -> Iterator[Outcome]:
    """Yield the verdicts on the outages of all clients, and on the rows about the services that they watched."""
    record = case.record
    for group in record.groups:
        printed = _list_printed_outages(case, group)
        for felt in record.list_felt(group):
            if case.span.has(felt.since):
                has_row = any(_shows(case, outage, felt) for outage in printed)
                is_logged = has_row or _is_logged(case, group, felt)
                event = f"{group} was down {felt}"
                yield judge_event(Subject.OUTAGE, felt.since, event, has_row=has_row, is_logged=is_logged)
        for place, outage in enumerate(printed):
            if outage.down and _is_repeat(outage.down, printed[:place]):
                yield judge_row(Subject.OUTAGE, outage.down, "an earlier row shows the same outage")
            else:
                yield from _judge_rows(case, group, outage)


def _is_repeat(down: Row, earlier: Sequence[PrintedOutage]) -> bool:
    """Return whether a resource goes down during an outage of its own that another row has begun."""
    for other in earlier:
        if other.down is None or other.down.details["resource"] != down.details["resource"]:
            continue
        if down.at < (other.up.at if other.up else other.down.at + 1):
            return True
    return False


def _list_printed_outages(case: TimelineComparison, group: str) -> list[PrintedOutage]:
    names = {group, *case.record.members[group]}
    outages: list[PrintedOutage] = []
    unfinished: dict[str, int] = {}
    for row in case.list_rows(*BEGINNINGS, *ENDS):
        resource = row.details["resource"]
        if names.isdisjoint((resource, row.details.get("service"))):
            continue
        if row.kind in BEGINNINGS:
            unfinished[resource] = len(outages)
            outages.append(PrintedOutage(row, None))
        elif resource in unfinished:
            place = unfinished.pop(resource)
            outages[place] = outages[place]._replace(up=row)
        else:
            outages.append(PrintedOutage(None, row))
    return outages


def _shows(case: TimelineComparison, outage: PrintedOutage, felt: Span) -> bool:
    """Return whether a printed outage overlaps a recorded one, and has an end if that has one."""
    lacks_end = outage.up is None and felt.until < case.span.until - case.record.blind_s
    return outage.down is not None and not lacks_end and outage.span.widen(case.record.slack_s).overlaps(felt)


def _is_logged(case: TimelineComparison, group: str, felt: Span) -> bool:
    """Return whether a resource had ended, or the fault of a long outage left a line in the logs."""
    record = case.record
    if any(map(felt.overlaps, record.list_gaps(record.groups[group]))):
        return True
    episode = record.find_episode(felt.since)
    if episode is None or felt.seconds <= record.blind_s:
        return False
    traces = [trace for fault in episode.faults for trace in fault.traces]
    return any(case.has_line(record.nodes, f"(?i){trace}", episode.span) for trace in traces)


def _list_recorded_outages(record: Record, group: str) -> list[Span]:
    """Return the outages by each measure: of the client, of the whole group, and of each of its resources."""
    single = [gap for resource in record.groups[group] for gap in record.list_gaps([resource])]
    return record.list_outages(group) + single


def _judge_rows(case: TimelineComparison, group: str, outage: PrintedOutage) -> Iterator[Outcome]:
    record, (down, up) = case.record, outage
    recorded = _list_recorded_outages(record, group)
    overlapping = [span for span in recorded if span.overlaps(outage.span.widen(record.slack_s))]
    times = "recorded: " + (", ".join(sorted({*map(str, overlapping)})) or "no outage")
    is_too_short = down is not None and up is not None and up.at - down.span.until <= record.slack_s
    doubt = "it is too short for the record" if is_too_short and not overlapping else ""
    if down is not None and case.span.has(down.at):
        is_early = all(span.since > down.at for span in overlapping)
        if any(case.is_near(down, span.since) for span in recorded):
            yield judge_row(Subject.OUTAGE, down)
        else:
            if down.kind == DOUBTFUL:
                doubt = "the row claims no outage"
            elif is_early and may_fail_unseen(record, group, down.at, has_failed=_has_failed(case, outage)):
                doubt = "the service may have failed with its port open"
            yield judge_row(Subject.OUTAGE, down, doubt or times, Verdict.UNDECIDED if doubt else Verdict.FALSE)
    if up is not None and case.span.has(up.at):
        if any(case.is_near(up, span.until) for span in recorded):
            yield judge_row(Subject.OUTAGE, up)
        elif up.kind == FOUND and any(span.until <= up.at for span in overlapping):
            yield judge_row(Subject.OUTAGE, up, "its time is only a limit", Verdict.UNDECIDED)
        elif doubt and not overlapping:
            yield judge_row(Subject.OUTAGE, up, doubt, Verdict.UNDECIDED)
        else:
            yield judge_row(Subject.OUTAGE, up, times)


def _has_failed(case: TimelineComparison, outage: PrintedOutage) -> bool:
    """Return whether the timeline has a failed operation during an outage."""
    span = outage.span.widen(case.record.slack_s)
    return any(span.has(row.at) for row in case.list_rows("monitor-failed", "operation-failed"))
