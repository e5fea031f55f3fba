"""What the bundle lacks for a whole account, and the commands that collect it."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import WEEK_S
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.ingest.time.assumptions import is_year_assumed
from pcmklog.model import GRAVE, Finding, Section
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.engine.identities import BY_TIME
from pcmklog.state.host.collected.collection import map_collectors
from pcmklog.state.host.network.bound_addresses import list_own_names
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.membership.tenures import is_outside_tenure
from pcmklog.state.nodes.remote_hosts import map_remote_hosts
from pcmklog.state.questions.answers import REQUEST_AFTER_S, REQUEST_BEFORE_S, CommandRequest, LogRequest, Request
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Query, Store
from pcmklog.words import clock, day, listing, local, natural

MOST = 12
SAME_RANGE_S = 60.0  # requests for logs that begin this close together are merged
COLLECTOR_COMMANDS = {"sosreport": "collect-sosreport", "supportconfig": "collect-supportconfig"}

Scope = tuple[tuple[str, ...], tuple[int, int] | None]
"""The nodes of a request for logs, none for all, and its time range in whole seconds."""


class MissingInput(NamedTuple):
    """Something that the bundle lacks: `what` is missing, `why` it matters, and the request to `collect` it."""

    kind: Literal["logs", "cluster logs", "rotated logs", "common time", "clock", "answer", "host"]
    what: str
    why: str
    collect: Request


def list_missing_inputs(
    store: Store,
    findings: Sequence[Finding],
    questions: Sequence[Section],
    of_hosts: Iterable[MissingInput] = (),
    *,
    is_answered: bool = False,
) -> list[Section]:
    """Return the report key `lacks`, without the requests for logs that another request includes.

    An excerpt needs nothing more if each of its incidents `is_answered`.
    """
    if is_answered and is_excerpt(store):
        return []
    whole = [*_nodes(store, findings)]
    absent = {node for one in whole if one.kind == "logs" for node in _get_scope(one.collect)[0]}
    silences = [*_list_silences(store, findings)]
    answers = [*_answers(store, [one for one in questions if not _awaits_logs(store, one, absent)])]
    wider = [_get_scope(one.collect) for one in answers if one.kind == "logs"]
    wider += [(_get_scope(one.collect)[0], None) for one in whole if one.kind == "logs"]
    needed = (one for one in answers if one.kind != "logs" or not _is_included(_get_scope(one.collect), wider))
    needed = (one for one in needed if not any(_is_within(one.collect, gap.collect) for gap in silences))
    whole = [_use_same_collector(store, lack) for lack in whole]
    gaps = (*_holes(store), *silences, *_spans(findings))
    found: dict[str, MissingInput] = {}
    for lack in (*whole, *gaps, *_clocks(store, findings), *needed, *of_hosts):
        found.setdefault(lack.what, lack)
    return [lack._asdict() for lack in found.values()][:MOST]


def select_open_questions(
    questions: Sequence[Section], reports: Sequence[IncidentReport], window: Window | None
) -> list[Section]:
    """Return the questions whose answers could change the report: none of an incident that is over, or left out.

    Logs of such an incident are still wanted while its cause is open.
    """
    over = [one for one in reports if one.incident.recovery.fact.is_yes]
    settled = [*(one.incident for one in over if one.grade == "cause"), *(window.others if window else ())]
    unsettled = [one.incident for one in reports if one.incident not in settled]
    kept = []
    for case in questions:
        at = datetime.fromisoformat(case["at"]).timestamp() if case["at"] else None
        is_aside = any(one.covers(at) for one in settled) or bool(window and at and not window.has(at, at))
        if is_aside and not any(one.covers(at) for one in unsettled):
            continue
        is_over = any(one.incident.covers(at) for one in over)
        kept.append(
            case
            | {"answers": [one for one in case["answers"] if isinstance(one["collect"], LogRequest) or not is_over]}
        )
    return kept


def _use_same_collector(store: Store, lack: MissingInput) -> MissingInput:
    """Ask for missing nodes with the collector of the others, so that their hosts can be compared."""
    nodes, used = _get_scope(lack.collect)[0], min(map_collectors(store).values(), default=None)
    if lack.kind != "logs" or used is None or any(node.isdigit() or not is_valid("node", node) for node in nodes):
        return lack
    return lack._replace(collect=CommandRequest(COLLECTOR_COMMANDS[used], on=listing(nodes)))


def _awaits_logs(store: Store, case: Section, absent: Collection[str]) -> bool:
    """Return whether a resource failed on a node whose logs are asked for anyway; they answer its questions."""
    return case["kind"] == "resource" and case["node"] in absent and not is_excerpt(store)


def _get_scope(request: Request) -> Scope:
    assert isinstance(request, LogRequest)
    seconds = None if request.since is None or request.until is None else (int(request.since), int(request.until))
    return request.nodes if request.names_all_nodes else (), seconds


def _is_included(scope: Scope, others: Sequence[Scope]) -> bool:
    """Return whether another request is for all nodes in the same time range, or for the same nodes at any time."""
    nodes, seconds = scope
    return seconds is not None and ((nodes, None) in others or (bool(nodes) and ((), seconds) in others))


def _is_within(request: Request, wider: Request) -> bool:
    """Return whether a request is for the logs of the same nodes as another, and within its time range."""
    if not isinstance(request, LogRequest):
        return False
    (nodes, inner), (others, outer) = _get_scope(request), _get_scope(wider)
    return nodes == others and bool(inner and outer and outer[0] <= inner[0] and inner[1] <= outer[1])


def _nodes(store: Store, findings: Sequence[Finding]) -> Iterator[MissingInput]:
    """Members without logs: one command for all of them.

    A node whose log has no line of the cluster software was quiet; more of it is needed only if there was a fault.
    """
    known = {row.name: row.has_logs for row in store.table("node")}
    told = [finding for finding in findings if finding.severity in GRAVE]
    named = {one.node: False for one in told if known and one.node and " " not in one.node}  # but no `node 3`
    mute = sorted((name for name, logs in (named | known).items() if not logs and name != "localhost"), key=natural)
    mute = [name for name in mute if name not in map_remote_hosts(store) and name not in list_own_names(store)]
    logs = [row for row in store.sources if row.role == "log"]
    quiet = [name for name in mute if any(row.node == name for row in logs)]
    times = [finding.at for finding in told if finding.at is not None]
    # Without a fault, only the present members count.
    mute = [
        name for name in mute if not is_outside_tenure(store, name, min(times, default=inf), max(times, default=inf))
    ]
    if not times and (extent := find_coverage(store).find_extent()):
        times = [max(extent[0], extent[1] - WEEK_S), extent[1]]
    span = _span_times(store, times)
    if missing := [name for name in mute if name not in quiet and name not in find_node_aliases(store)]:
        names = listing(f"node {name}" if name.isdigit() else name for name in missing)
        why = "what happened on these nodes is known only from the other nodes' logs"
        yield MissingInput("logs", f"the logs of {names}", why, LogRequest(tuple(missing), *span))
    if quiet and told:
        why = "the bundle has no recognised messages from the cluster software on these nodes"
        yield MissingInput(
            "cluster logs", f"the cluster logs of {listing(quiet)}", why, LogRequest(tuple(quiet), *span)
        )


def _span_times(store: Store, times: Sequence[float]) -> tuple[float, float] | tuple[()]:
    """Return the period of the logs to request.  An excerpt without other times gets the week before its status."""
    if times:
        return min(times) - REQUEST_BEFORE_S, max(times) + REQUEST_AFTER_S
    shown = [fact.at for fact in list_status_facts(store) if fact.at is not None] if is_excerpt(store) else []
    return (max(shown) - WEEK_S, max(shown) + REQUEST_AFTER_S) if shown else ()


def _format_day(store: Store, ts: float) -> str:
    """Format a date; without its year if that is only assumed."""
    return f"{local(ts):%b} {local(ts).day}" if is_year_assumed(store, ts) else day(ts)


def _holes(store: Store) -> Iterator[MissingInput]:
    for row in store.rows(
        Query(
            "select h.*, o.path as older_path, n.path as newer_path from log_hole h "
            "join source o on o.id = h.older join source n on n.id = h.newer order by h.began, h.older",
            requires="rotation",
        )
    ):
        files = "the rotated file" if row.missing == 1 else f"{row.missing} rotated files"
        since = f"{_format_day(store, row.began)} {clock(row.began)}"
        yield MissingInput(
            "rotated logs",
            f"{files} between {row.older_path} and {row.newer_path}",
            f"nothing shows what happened on {row.node} from {since} to {clock(row.until)}",
            LogRequest((row.node,), row.began, row.until),
        )


def _list_silences(store: Store, findings: Sequence[Finding]) -> Iterator[MissingInput]:
    for one in findings:
        if (
            (one.code, one.variant, one.severity) == ("LOG002", "silent", "warning")
            and one.node
            and one.at
            and one.until
        ):
            first, last = _format_day(store, one.at), _format_day(store, one.until)
            until = clock(one.until) if first == last else f"{last} {clock(one.until)}"
            yield MissingInput(
                "cluster logs",
                f"the logs of {one.node} from {first} {clock(one.at)} to {until}",
                "what happened on that node in that period is known only from the other nodes' logs",
                LogRequest((one.node,), one.at - REQUEST_BEFORE_S, one.until + REQUEST_AFTER_S),
            )


def _spans(findings: Sequence[Finding]) -> Iterator[MissingInput]:
    for finding in findings:
        if finding.code == "LOG005" and len(finding.nodes) > 1 and finding.until is not None:
            yield MissingInput(
                "common time",
                f"logs of {listing(finding.nodes)} that cover the same period",
                "without a common period, the nodes' logs cannot be compared",
                LogRequest(
                    finding.nodes, (finding.at or finding.until) - REQUEST_BEFORE_S, finding.until + REQUEST_AFTER_S
                ),
            )


def _depends_on_clocks(findings: Sequence[Finding]) -> bool:
    """Return whether a fault on one node is taken for the cause of one on another by their times alone."""
    nodes = {finding.id: finding.node for finding in findings}
    by_time = (one for one in findings if one.node and one.link == BY_TIME)
    return any(nodes.get(cause) not in (None, one.node) for one in by_time for cause in one.caused_by)


def _clocks(store: Store, findings: Sequence[Finding]) -> Iterator[MissingInput]:
    """Nodes with logs that have no moment in common with others, and of which the user told nothing."""
    logged = {node.name for node in store.table("node") if node.has_logs}
    unproved = (row for row in store.table("clock") if row.anchors == 0 and not row.given)
    adrift = sorted(row.node for row in unproved if row.node in logged and row.reference not in (None, row.node))
    if adrift and not is_excerpt(store) and _depends_on_clocks(findings):
        yield MissingInput(
            "clock",
            f"the clock offset of {listing(adrift)}",
            "without the offset, messages from different nodes may be in the wrong order (set it with --offset)",
            CommandRequest("show-time-sync", on=listing(adrift)),
        )


def _answers(store: Store, questions: Sequence[Section]) -> Iterator[MissingInput]:
    """What would answer the open questions: one entry for all of a case that the same logs answer.

    No command can ask for the logs of a node of which only the id is known.
    """
    ranges: list[LogRequest] = []
    for case in (one for one in questions if one["kind"] != "node" or is_valid("node", one["node"])):
        if case["kind"] == "node" and case["node"] in find_node_aliases(store):
            continue
        asked: dict[str, list[Section]] = {}
        for answer in case["answers"]:
            if answer["verdict"] == "unknown" and answer["collect"]:
                same = {**answer, "collect": _reuse_range(answer["collect"], ranges)}
                asked.setdefault(_source(store, same), []).append(same)
        for source, answers in asked.items():
            request, open_ = answers[0]["collect"], " ".join(str(answer["question"]) for answer in answers)
            why = f"{case['title']}, and the logs do not answer the following: {open_}"
            if isinstance(request, LogRequest):
                yield MissingInput("logs", source, why, request)
            else:
                yield MissingInput("answer", f"{source} ({case['title']})", why, request)


def _reuse_range(request: Request, earlier: list[LogRequest]) -> Request:
    """Return a request with the times of an earlier one that began nearly at once, so that the two read as one."""
    if not isinstance(request, LogRequest) or request.since is None:
        return request
    for other in earlier:
        if other.since is not None and abs(other.since - request.since) <= SAME_RANGE_S:
            return replace(request, since=other.since, until=other.until)
    earlier.append(request)
    return request


def _source(store: Store, answer: Section) -> str:
    """Name what answers a question: the logs that its command collects, else what the answer misses."""
    asked = answer["collect"]
    if not isinstance(asked, LogRequest):
        missing = answer["missing"]
        return f"the {missing}" if missing else f"an answer to the question: {answer['question']}"
    whose = " ".join(asked.nodes) if asked.names_all_nodes else "all nodes"
    if asked.since is None:
        return f"the logs of {whose}"
    return f"the logs of {whose} from {_format_day(store, asked.since)} {clock(asked.since)} to {clock(asked.until)}"
