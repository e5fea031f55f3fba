"""Each boot, shutdown, power loss and fencing operation has one row, and each such row happened."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf

from tools.score.cases import Json
from tools.score.trials.record import End, Fencing, Record
from tools.score.trials.timeline.comparison import Outcome, Row, Subject, TimelineComparison, judge_event, judge_row
from tools.score.trials.times import Span
from tools.score.trials.verdicts import Verdict

BOOT_LINE = (
    r"Linux version \d|Journal started|Startup finished in|Reached target (?:sysinit|System Init)|rsyslogd.* start$"
)
SHUTDOWN_LINE = r"System is (?:rebooting|powering down)|systemd\[1\]: Stopped target (?:multi-user|Multi-User)"
LOSS_LINE = r"Members left|A processor failed|state is now lost"
FENCED_LINE = r"Peer {node}\S* was terminated|targeting {node}\b.*(?:: OK\b|returned 0)"
SHUTDOWN_COMMAND = re.compile(r"\b(?:reboot|poweroff)\b")
SILENT = "host-silent"  # such a row does not claim that the node was off
REPEATED = "an earlier row shows the same event"


def check_boots(case: TimelineComparison) -> Iterator[Outcome]:
    """Yield the verdicts on the recorded boots and on the rows about boots."""
    record, rows = case.record, case.list_rows("booted")
    boots = _list_boots(record)
    for at, node in boots:
        has_row = any(row.node == node and case.is_near(row, at) for row in rows)
        is_logged = has_row or case.has_line([node], BOOT_LINE, Span(at - record.slack_s, _find_end(record, node, at)))
        yield judge_event(Subject.BOOT, at, f"{node} booted", has_row=has_row, is_logged=is_logged)
    for row, objection in _pair_rows(case, rows, boots):
        if objection and _may_be_unsampled_boot(record, row):
            yield judge_row(Subject.BOOT, row, "the record counted a boot, but has no time for it", Verdict.UNDECIDED)
        else:
            yield judge_row(Subject.BOOT, row, objection)


def check_shutdowns(case: TimelineComparison) -> Iterator[Outcome]:
    """Yield the verdicts on orderly shutdowns.  The lab records when they were asked for and when they ended."""
    record, rows = case.record, case.list_rows("host-shutdown")
    for at, node, how in record.ends:
        if how == "shutdown":
            boot = Span(_find_boot(record, node, at), at + record.slack_s)
            has_row = any(row.node == node and boot.has(row.at) for row in rows)
            is_logged = has_row or case.has_line([node], SHUTDOWN_LINE, boot)
            yield judge_event(Subject.SHUTDOWN, at, f"{node} shut down", has_row=has_row, is_logged=is_logged)
    acts = [act for episode in record.episodes for act in episode.acts if SHUTDOWN_COMMAND.search(act.command)]
    for row in rows:
        if not case.span.has(row.at):
            continue
        is_asked = any(row.node in act.nodes and act.span.widen(record.slack_s).has(row.at) for act in acts)
        has_ended = any(
            end.node == row.node and end.how == "shutdown" and case.is_near(row, end.at) for end in record.ends
        )
        yield judge_row(Subject.SHUTDOWN, row, "" if is_asked or has_ended else "no shutdown began at that time")


def check_power_losses(case: TimelineComparison) -> Iterator[Outcome]:
    """Yield the verdicts on sudden ends.  A fencing operation counts as one if no line has its result."""
    record, rows = case.record, case.list_rows("host-down", SILENT)
    for end in record.ends:
        if end.how == "sudden" or (end.how == "fenced" and not _is_fencing_logged(case, end.node, end.at)):
            has_row = any(row.node == end.node and case.is_near(row, end.at) for row in rows)
            is_logged = has_row or _is_end_logged(case, end)
            yield judge_event(
                Subject.POWER_LOSS, end.at, f"{end.node} lost its power", has_row=has_row, is_logged=is_logged
            )
    abrupt = [end for end in record.ends if end.how != "shutdown"]
    for row, objection in _pair_rows(case, rows, [(end.at, end.node) for end in abrupt]):
        ends = [end for end in abrupt if end.node == row.node and case.is_near(row, end.at)]
        if ends and all(end.how == "fenced" and _list_fenced_rows(case, end.node, end.at) for end in ends):
            yield judge_row(Subject.POWER_LOSS, row, "the row of the fencing operation shows the same event")
        elif not ends and row.kind == SILENT and _was_frozen(record, row):
            yield judge_row(Subject.POWER_LOSS, row)
        else:
            yield judge_row(Subject.POWER_LOSS, row, objection)


def check_fencings(case: TimelineComparison) -> Iterator[Outcome]:
    """Yield the verdicts on the requests that the power switch carried out, and on the rows about fenced nodes."""
    record = case.record
    for at, target, executor in record.fencings:
        has_row = bool(_list_fenced_rows(case, target, at))
        is_logged = _is_fencing_logged(case, target, at)
        yield judge_event(Subject.FENCING, at, f"{executor} fenced {target}", has_row=has_row, is_logged=is_logged)
    unclaimed = [*record.fencings]
    for row in case.list_rows("fenced"):
        if not case.span.has(row.at):
            continue
        near = [fencing for fencing in record.fencings if _shows_fencing(record, row, fencing.target, fencing.at)]
        if fencing := next((fencing for fencing in near if fencing in unclaimed), None):
            unclaimed.remove(fencing)
            yield judge_row(Subject.FENCING, row, _refute_executor(record, row, fencing))
        elif near:
            yield judge_row(Subject.FENCING, row, REPEATED)
        elif _was_off(record, row):
            yield judge_row(Subject.FENCING, row, "the node was off, but not by the power switch", Verdict.UNDECIDED)
        else:
            yield judge_row(Subject.FENCING, row, "the node stayed up")


def _list_boots(record: Record) -> list[tuple[float, str]]:
    """Return the time and the node of each boot after the record began."""
    boots = []
    for before, after in pairwise(record.states):
        for node, state in after["nodes"].items():
            if state and state["boot"] != (before["nodes"][node] or {}).get("boot"):
                boots.append((after["at"], node))
    return boots


def _may_be_unsampled_boot(record: Record, row: Row) -> bool:
    """Return whether the node's count of boots rose by more than one between the two samples around a row."""
    counts = [(sample["at"], state["boot"]) for sample in record.states if (state := sample["nodes"].get(row.node))]
    return any(since < row.at < until and later > count + 1 for (since, count), (until, later) in pairwise(counts))


def _find_boot(record: Record, node: str, until: float) -> float:
    return max((at for at, booted in _list_boots(record) if booted == node and at < until), default=-inf)


def _find_end(record: Record, node: str, since: float) -> float:
    return min((end.at for end in record.ends if end.node == node and end.at > since), default=inf)


def _pair_rows(
    case: TimelineComparison, rows: Sequence[Row], events: Sequence[tuple[float, str]]
) -> Iterator[tuple[Row, str]]:
    """Yield each row of the recorded period, with an objection unless it has an event of its own."""
    unclaimed = {*events}
    for row in rows:
        if not case.span.has(row.at):
            continue
        near = {(at, node) for at, node in events if node == row.node and case.is_near(row, at)}
        if near & unclaimed:
            unclaimed.remove(min(near & unclaimed))
            yield row, ""
        else:
            yield row, REPEATED if near else "the record has no such event at that time"


def _is_end_logged(case: TimelineComparison, end: End) -> bool:
    """Return whether the node logged another boot, or a peer logged a loss before that boot."""
    record = case.record
    peers = [node for node in record.nodes if node != end.node]
    is_missed = case.has_line(peers, LOSS_LINE, Span(end.at, end.at + 2 * record.blind_s))
    return is_missed or case.has_line([end.node], BOOT_LINE, Span(end.at, inf))


def _was_frozen(record: Record, row: Row) -> bool:
    """Return whether a node was paused, or its Corosync was frozen, at the time of a row."""

    def is_frozen(nodes: Json) -> bool:
        state = nodes.get(row.node or "")
        return bool(state and (state["paused"] or "corosync" in state.get("stopped", ())))

    return record.held_in(is_frozen, row.span.widen(record.slack_s))


def _shows_fencing(record: Record, row: Row, target: str, at: float) -> bool:
    """Return whether a row can be about a fencing operation.  The agent reports the result after the power is cut."""
    return row.node == target and Span(at - record.slack_s, at + record.blind_s).has(row.at)


def _list_fenced_rows(case: TimelineComparison, target: str, at: float) -> list[Row]:
    return [row for row in case.list_rows("fenced") if _shows_fencing(case.record, row, target, at)]


def _is_fencing_logged(case: TimelineComparison, target: str, at: float) -> bool:
    record = case.record
    if _list_fenced_rows(case, target, at):
        return True
    span = Span(at - record.slack_s, at + record.blind_s)
    return case.has_line(record.nodes, FENCED_LINE.format(node=re.escape(target)), span)


def _refute_executor(record: Record, row: Row, fencing: Fencing) -> str:
    is_wrong = fencing.executor in record.nodes and row.details.get("peer", fencing.executor) != fencing.executor
    return f"{fencing.executor} fenced the node" if is_wrong else ""


def _was_off(record: Record, row: Row) -> bool:
    """Return whether a node was off around the time of a row, as after a reset by SBD."""
    span = row.span.widen(record.blind_s)
    has_ended = any(end.node == row.node and span.has(end.at) for end in record.ends)
    return has_ended or record.held_in(lambda nodes: not nodes.get(row.node or ""), span)
