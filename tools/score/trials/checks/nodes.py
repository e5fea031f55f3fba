"""Nodes were fenced, and ended, as the report says."""

import re
from collections.abc import Iterator

from tools.score.cases import Json
from tools.score.trials.comparison import UNCLEAN, Comparison
from tools.score.trials.episodes import Episode
from tools.score.trials.record import Record
from tools.score.trials.times import Span, format_clock, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim

SHUT_DOWN = "SYS964"
OF_ONE_STOP = ("ORD101", "ORD108", UNCLEAN, "ORD111")  # the lines of other boots prove nothing about these
MAY_STOP_CLUSTER = re.compile(r"corosync|pacemaker|cluster stop|reboot|poweroff|shutdown|halt|kill")


def check_fencings(case: Comparison) -> Iterator[Result]:
    """Yield a result for each stated fencing, and each real one that is not stated."""
    record, rows = case.record, [row for row in case.list_rows("fencing") if row["action"] != "on"]
    for row in rows:
        if row["outcome"] == "succeeded" and case.span.has(read_time(row["ended"])):
            yield _judge_fencing(record, row)
    for at, target, executor in record.fencings:
        # There is no result if the executor died too.
        told = (row for row in rows if row["target"] == target and row["outcome"] in ("succeeded", "no result"))
        is_due = case.span.has(at) and at < case.view.end - record.slack_s
        if is_due and not any(_read_span(row).widen(record.blind_s).has(at) for row in told):
            yield Result(Topic.FENCING, Verdict.MISSING, at, f"{executor} fenced {target}")


def check_ends(case: Comparison) -> Iterator[Result]:
    """Yield a result for each claim on how a node ended, and each sudden end of which nothing is said."""
    record = case.record
    for episode in case.episodes:
        findings = [one for one in case.list_rows("findings") if episode.span.has(case.date_finding(one))]
        for finding in (one for one in findings if one["node"] in record.nodes):
            objections = [*_refute_end(record, episode, finding), *_refute_evidence(record, episode, finding)]
            if objections or _claims_end(finding):
                claim = f"{finding['id']} {finding['title']}"
                yield judge_claim(Topic.NODE_END, case.date_finding(finding), claim, "; ".join(objections))
        findings += [one for incident in case.list_incidents(episode) for one in case.list_findings(incident)]
        for at, node, how in record.ends:
            is_due = (
                how == "sudden" and episode.span.has(at) and at < min(episode.asked, case.view.end - 2 * record.blind_s)
            )
            if is_due and not any(one["node"] == node for one in findings):
                yield Result(Topic.NODE_END, Verdict.MISSING, at, f"{node} ended suddenly")


def _read_span(fencing: Json) -> Span:
    times = [read_time(fencing[key]) for key in ("wanted", "tried", "ended") if fencing[key]]
    return Span(min(times, default=0), max(times, default=0))


def _judge_fencing(record: Record, row: Json) -> Result:
    at, target, span = read_time(row["ended"]), row["target"], _read_span(row).widen(record.blind_s)
    claim = f"{target} was fenced by {row['executor']}"
    if executors := {one.executor for one in record.fencings if one.target == target and span.has(one.at)}:
        is_right = row["executor"] in {*executors, None} or not executors <= {*record.nodes}
        return judge_claim(Topic.FENCING, at, claim, "" if is_right else f"{min(executors)} did it")
    has_ended = any(one.node == target and span.has(one.at) for one in record.ends)
    if has_ended or record.held_in(lambda nodes: not nodes.get(target), span):
        return Result(Topic.FENCING, Verdict.UNDECIDED, at, f"it was off, but not by the power switch: {claim}")
    return judge_claim(Topic.FENCING, at, claim, "it stayed up")


def _claims_end(finding: Json) -> bool:
    """Return whether a finding says that a machine ended, and not only its Pacemaker."""
    if finding["code"] == UNCLEAN:
        return bool(finding["title"].startswith("Node "))
    return bool(finding["code"] == SHUT_DOWN and finding["variant"] != "stack")


def _refute_end(record: Record, episode: Episode, finding: Json) -> Iterator[str]:
    if not _claims_end(finding):
        return
    node, at = finding["node"], read_time(finding["at"])
    span = Span(at - 2 * record.blind_s, max(episode.span.until, read_time(finding["until"], at)))
    ends = [one for one in record.ends if one.node == node and span.has(one.at)]
    ways = {one.how for one in ends}
    is_in_shutdown = finding["code"] == SHUT_DOWN or "during its shutdown" in finding["title"]
    if not ends:
        if finding["variant"] != "crashed-or-hung" and not record.held_in(lambda nodes: not nodes[node], span):
            yield "the node stayed up"
    elif is_in_shutdown:
        if "shutdown" not in ways and not _may_have_begun_shutdown(record, episode, node, ends[0].at):
            yield "no shutdown had begun"
    elif ways == {"shutdown"} and not _is_stack_attacked(episode, node):
        yield "it was shut down in order"


def _is_stack_attacked(episode: Episode, node: str) -> bool:
    return any(one.family == "core" and node in one.nodes for one in episode.faults)


def _may_have_begun_shutdown(record: Record, episode: Episode, node: str, end: float) -> bool:
    """Return whether a node was asked to stop, or a daemon ended before it: Pacemaker also shuts down by itself."""
    commands = (act.command for act in episode.acts if node in act.nodes and act.span.since < end)
    before = Span(episode.began, end - 2)  # while a node goes off, the record may see it without daemons
    return (
        any(node in one.shut_down for one in episode.plays)
        or _is_stack_attacked(episode, node)
        or any(map(MAY_STOP_CLUSTER.search, commands))
        or record.held_in(lambda nodes: nodes[node] and len(nodes[node]["daemons"]) < 2, before)
    )


def _refute_evidence(record: Record, episode: Episode, finding: Json) -> Iterator[str]:
    """Yield the first line of evidence that is from a boot which the episode did not see."""
    ends = [one.at for one in record.ends if one.node == finding["node"]]
    for line in finding["evidence"] if finding["code"] in OF_ONE_STOP else ():
        at = record.calendar.read_line_time(line["text"])
        if at is None or line["node"] != finding["node"]:
            continue
        if any(at <= end < episode.span.since or episode.span.until < end < at for end in ends):
            yield f"its evidence of {format_clock(at)} is from another episode and boot"
            return
