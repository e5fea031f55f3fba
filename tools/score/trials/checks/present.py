"""The state at the end of the logs is one that the record has shortly before."""

from collections.abc import Callable, Iterator

from tools.score.cases import Json
from tools.score.trials.comparison import Comparison
from tools.score.trials.harm import may_fail_unseen
from tools.score.trials.record import find_hosts, get_role, is_well, may_be_member, runs_daemon
from tools.score.trials.times import Span, read_time
from tools.score.trials.verdicts import Result, Topic, Verdict, judge_claim

NODE_STATES: dict[str, Callable[[Json, str], object]] = {
    "member": lambda nodes, node: may_be_member(nodes, node) or _is_alone_with_services(nodes, node),
    "no pacemaker": lambda nodes, node: runs_daemon(nodes, node, "corosync") and not is_well(nodes, node),
    "down": lambda nodes, node: not is_well(nodes, node),  # it says that there is no sign of the node
    "booted": lambda nodes, node: nodes[node] and not _is_joined(nodes, node),
    "separated": lambda nodes, node: nodes[node] and not _is_joined(nodes, node),
    "stopped": lambda nodes, node: not runs_daemon(nodes, node, "corosync"),
    "no corosync": lambda nodes, node: not runs_daemon(nodes, node, "corosync"),
}


def check_present(case: Comparison) -> Iterator[Result]:
    """Yield a result for each stated service and node, and for each that is out and not stated."""
    if case.view.until < case.view.end or not case.episodes:
        return
    ends = [case.view.end]
    if case.view.is_partial:
        ends += [read_time(case.present.get("at"))]
        ends += [read_time(node["span"][1]) for node in case.list_rows("nodes") if node["span"]]
    last = Span(min(ends) - case.record.blind_s, case.view.end + case.record.slack_s)
    for group in case.record.groups:
        yield from _check_service(case, group, last)
    for node in case.record.nodes:
        yield from _check_node(case, node, last)


def _check_service(case: Comparison, group: str, last: Span) -> Iterator[Result]:
    resources, end = case.record.groups[group], case.view.end
    rows = [row for row in case.present.get("services", ()) if {*resources} & {*row["resources"]}]
    known = [row for row in rows if row["state"] != "unknown"]
    yield from (_judge_service(case, group, row, last) for row in known)
    if not known and not case.record.held_in(lambda nodes: find_hosts(nodes, resources), Span(last.since, end)):
        yield Result(Topic.AT_END, Verdict.MISSING, end, f"{group} is down")


def _judge_service(case: Comparison, group: str, row: Json, last: Span) -> Result:
    record, end = case.record, case.view.end
    if row["state"] == "running":
        watched, said = {*record.groups[group]} & {*row["resources"]}, {*(row["nodes"] or ())}

        def runs_there(nodes: Json) -> bool:
            hosts = find_hosts(nodes, watched)
            secondaries = {name for name in nodes if watched & {*record.promotable} and get_role(nodes, name)}
            return bool(hosts) and said <= hosts | secondaries

        is_right = record.held_in(runs_there, last)
        return judge_claim(Topic.AT_END, end, row["text"], "" if is_right else "it did not run there")
    is_right = any(map(last.overlaps, record.list_outages(group)))
    if not is_right and may_fail_unseen(record, group, end, has_failed=True):
        return Result(Topic.AT_END, Verdict.UNDECIDED, end, f"it may have failed with its port open: {row['text']}")
    return judge_claim(Topic.AT_END, end, row["text"], "" if is_right else "it ran, and answered its client")


def _check_node(case: Comparison, node: str, last: Span) -> Iterator[Result]:
    record, end, episode = case.record, case.view.end, case.episodes[-1]
    row = next((row for row in case.present.get("nodes", ()) if row["node"] == node), None)
    if row and row["state"] in NODE_STATES:
        is_right = record.held_in(lambda nodes: NODE_STATES[row["state"]](nodes, node), last)
        objection = f'the record does not have it as "{row["state"]}"'
        yield judge_claim(Topic.AT_END, end, row["text"], "" if is_right else objection)
        return
    is_out = not record.held_in(lambda nodes: runs_daemon(nodes, node, "pacemakerd"), Span(last.since, end))
    titles = [one["title"] for one in case.list_rows("findings") if episode.span.has(read_time(one["at"]))]
    is_named = any(node in one for one in titles) or any(f"{node} left" in one for one in case.list_stops(episode))
    if episode.faults and is_out and not is_named:
        yield Result(Topic.AT_END, Verdict.MISSING, end, f"{node} is out of the cluster")


def _is_joined(nodes: Json, node: str) -> bool:
    return is_well(nodes, node) and len(nodes[node]["members"]) > 1


def _is_alone_with_services(nodes: Json, node: str) -> bool:
    """Return whether a node is the side of a split pair that carries on."""
    return len(nodes) == 2 and runs_daemon(nodes, node, "corosync") and bool(nodes[node]["runs"])
