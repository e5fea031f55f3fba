"""The commands that collect what is missing: those that the nodes have, with times as their clocks show them.

`crm_report` and `journalctl` read times in the zone of the node that runs them, and so the former cuts its logs.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple

from pcmklog.ingest.time.assumptions import are_zones_known, format_command_date, is_year_assumed
from pcmklog.ingest.time.local_time import LocalTimes
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.advice.environment import Environment, detect_environment
from pcmklog.rules.advice.render import describe_place, fill_command
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.questions.answers import CommandRequest, LogRequest, Request
from pcmklog.store import Store
from pcmklog.words import NOBODY, natural

# crm_report needs a range
ANY_TIME = {"from": "$(date -d '7 days ago' '+%F %T')", "until": "$(date -d 'now' '+%F %T')"}
MAX_CLOCK_DIFFERENCE = timedelta(minutes=5)  # between clocks that one command can serve


class CollectionStep(NamedTuple):
    """Commands that collect missing files, and where to run them."""

    on: str
    commands: tuple[str, ...]


def expand_requests(
    store: Store, lacks: Sequence[dict[str, Any]], answers: Iterable[dict[str, Any]], members: Sequence[str]
) -> dict[str, Any]:
    """Replace the request in the key `collect` of each row by its commands, with their place in `collect_on`.

    Returns the keys `collect` and `collect_steps` of the report, which ask for all that is in `lacks`, each thing once.
    """
    members = [name for name in members if name not in find_node_aliases(store)]
    merged = merge_requests([row["collect"] for row in lacks if row["collect"]], members)
    rows = [*lacks, *answers]
    requests = [*merged, *(row["collect"] for row in rows if row["collect"])]
    environment = detect_environment(store) if requests else Environment()
    times = _format_node_times(store, requests)
    for row in rows:
        step = _spell(row["collect"], environment, times, members) if row["collect"] else None
        row["collect"], row["collect_on"] = ("\n".join(step.commands), step.on) if step else (None, None)
    places: dict[str, dict[str, None]] = {}
    for step in filter(None, (_spell(request, environment, times, members) for request in merged)):
        places.setdefault(step.on, {}).update(dict.fromkeys(step.commands))
    return {
        "collect": "\n".join({command: None for commands in places.values() for command in commands}) or None,
        "collect_steps": [{"on": on, "commands": [*commands]} for on, commands in places.items()],
    }


def request_all_logs(store: Store, since: float | None = None, until: float | None = None) -> CollectionStep | None:
    """Return the command that collects the logs of all nodes, for an input that does not show which nodes exist."""
    request = LogRequest((), since, until)
    return _spell(request, detect_environment(store), _format_node_times(store, [request]), ())


def merge_requests(requests: Sequence[Request], members: Sequence[str]) -> list[Request]:
    """Merge all requests for logs into one that covers their nodes and times; keep the other requests."""
    logs = [request for request in requests if isinstance(request, LogRequest)]
    others: list[Request] = [request for request in requests if not isinstance(request, LogRequest)]
    if not logs:
        return others
    nodes = tuple(name for request in logs for name in _resolve_nodes(request, members))
    begins, ends = [one.since for one in logs if one.since], [one.until for one in logs if one.until]
    return [LogRequest(nodes, min(begins), max(ends)) if len(begins) == len(logs) else LogRequest(nodes), *others]


def _resolve_nodes(request: LogRequest, members: Sequence[str]) -> Sequence[str]:
    """Return the nodes of a request; all members where it cannot name them, or has only a node id."""
    is_named = request.names_all_nodes and not any(name.isdigit() and name not in members for name in request.nodes)
    return request.nodes if is_named else members


def _spell(
    request: Request, environment: Environment, times: Mapping[tuple[str, float], str], members: Sequence[str]
) -> CollectionStep | None:
    """Return the commands of a request; None if the nodes have none for it."""
    if isinstance(request, LogRequest):
        names = sorted({name for name in _resolve_nodes(request, members) if is_valid("node", name)}, key=natural)
        since, until = request.since, request.until
        span = {"from": times["from", since], "until": times["until", until]} if since and until else {}
        nodes = "" if NOBODY in names else " ".join(names)  # the user has to fill in a name that the logs lack
        request = CommandRequest("collect-report", {"nodes": nodes, **(span or ANY_TIME)})
    choice = load_commands()[request.command].choose(environment)
    if choice is None:
        return None
    place = request.on or describe_place(choice.spelling.on, request.arguments.get("node"))
    return CollectionStep(place, tuple(fill_command(command, request.arguments.get) for command in choice.spelling.run))


def _format_node_times(store: Store, requests: Sequence[Request]) -> dict[tuple[str, float], str]:
    """Return what the clocks of the nodes showed at the times of the requests, by placeholder and time.

    Where the clocks differ, `date` converts from UTC on the node.  If UTC or the year is only assumed, the range is so
    wide that it fits any of the clocks, and the year stays a placeholder.
    """
    logs = (one for one in requests if isinstance(one, LogRequest))
    times = sorted({(end, at) for one in logs for end, at in (("from", one.since), ("until", one.until)) if at})
    if not times:
        return {}
    names = sorted(row.name for row in store.table("node") if row.has_logs or not store.has("event"))
    faces = iter(LocalTimes(store).format_times([(name, int(at)) for _, at in times for name in names]))
    shown = {}
    for end, at in times:
        utc = datetime.fromtimestamp(at, UTC).replace(tzinfo=None)
        known = [next(faces) for _ in names]
        there = [datetime.fromisoformat(face).replace(tzinfo=None) if face else utc for face in known] or [utc]
        is_apart, is_assumed = max(there) - min(there) > MAX_CLOCK_DIFFERENCE, is_year_assumed(store, at)
        if is_apart and not is_assumed and are_zones_known(store):
            shown[end, at] = f"$(date -d '{utc:%F %T} UTC' '+%F %T')"
        else:
            face = max(there) if is_apart and end == "until" else min(there)
            shown[end, at] = f"{format_command_date(store, at, face)} {face:%T}"
    return shown
