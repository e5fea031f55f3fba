"""Describe what failed: when it ran, and the names by which a line of any program can be tied to it."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_dated_finding
from pcmklog.common.windows import FIRST_MONITOR_S, LEAD_UP_S, OUTPUT_DELAY_S
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.cib_text import read_cib_text
from pcmklog.model import DatedFinding, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import Software, find_software
from pcmklog.state.replication.stalls import find_first_error
from pcmklog.state.resources.operations import Results, select_operations
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Query, Store, once

BLOCKING = ("start", "promote")
"""Operations whose failure keeps the resource off the node until it is cleaned up."""
ASSUMED_OPERATION_S = 30.0  # that an operation is taken to have run if no line says when it began
OPERATION_START_SEARCH_S = 3600.0  # before a result, in which the start of its operation is searched for
GOOD_RUNS = 2
MIN_STEM = 4
BEGINNINGS = Query(
    requires="resource.execution_requested | resource.action_sent | executor.operation",
    sql="""
select ts, coalesce(fields->>'node', node) as node,
  coalesce(fields->>'op_key', (fields->>'rsc') || '_' || coalesce(fields->>'task', fields->>'action') || '_') as key
from event where ts is not null and (kind in ('resource.execution_requested', 'resource.action_sent')
  or kind = 'executor.operation' and starts_with(text, 'executing'))
order by ts, id
""",
)
PRIMITIVE = compile_lazily(r"<primitive\s([^>]*?)(?:/>|>(.*?)</primitive>)", re.DOTALL)
ATTRIBUTE = compile_lazily(r'([\w-]+)="([^"]*)"')
NVPAIR = compile_lazily(r"<nvpair\s([^>]*)>")
PLACE = compile_lazily(r"/(?!dev/null)[\w.+-][^\s;,]*|\d{1,3}(?:\.\d{1,3}){3}|[0-9a-f]{1,4}:[0-9a-f:]*:[0-9a-f]{1,4}")
"""Values that a service's own lines may repeat, whatever their parameter: paths and addresses."""
NAMING = compile_lazily(
    r"(?i)(?!.*(?:user|pass|pcmk_))(?:.*(?:nic|interface|device|name|resource|pool|iqn)|sid|instance)"
)
RUNNING = compile_lazily(r"(?:\w*_)?(?:bin(?:ary|file|path)?|exe(?:cutable)?|daemon|program)")
"""The parameters that name a thing, and those that name a program (resource-agents 4.18.0: heartbeat/*)."""
MIN_VALUE = 3  # characters


class Primitive(NamedTuple):
    """What the configuration says of a resource; `Subject` describes the fields."""

    agent: str = ""
    places: frozenset[str] = frozenset()
    values: frozenset[str] = frozenset()
    binaries: frozenset[str] = frozenset()
    is_unit: bool = False


@dataclass(frozen=True)
class Subject:
    """A finding with the time range in which its cause is sought.

    `began` is when the operation started, or shortly before the failure.  `programs` are stems of the names of its
    programs; `names` are its resources and the paths, addresses and ports among their parameters.  `good_runs` are
    node, begin and end of runs of the same operation that succeeded.
    """

    finding: DatedFinding
    since: float
    began: float
    until: float
    programs: frozenset[str] = frozenset()
    names: frozenset[str] = frozenset()
    good_runs: tuple[tuple[str, float, float], ...] = ()
    agent: frozenset[str] = frozenset()  # the stems of its agent or unit alone
    agent_name: str = ""  # or that of its unit
    values: frozenset[str] = (
        frozenset()
    )  # other parameters that name a thing: an interface, a volume group, an instance
    binaries: frozenset[str] = frozenset()  # the programs that its parameters name, without their folders
    is_unit: bool = False  # the init system runs and monitors it, so it has no agent

    @property
    def software(self) -> Software:
        """What the file of its agent or unit says."""
        return find_software(self.agent_name)

    @property
    def is_operation(self) -> bool:
        return is_operation(self.finding)


def is_operation(finding: Finding) -> bool:
    """Return whether a finding is about a failed operation of a resource on a known node."""
    return bool(finding.resources and finding.operation and finding.node)


def describe_subject(store: Store, finding: Finding) -> Subject | None:
    """Return the subject for a finding; None if it has no time."""
    if not is_dated_finding(finding):
        return None
    at = finding.at
    if not is_operation(finding):
        until = min(finding.until or at, at + LEAD_UP_S) if not finding.daemon else at
        return Subject(finding, at - LEAD_UP_S, at - ASSUMED_OPERATION_S, until + OUTPUT_DELAY_S)
    resource, task = strip_instance(finding.resources[0]), finding.operation
    recurring = task == "monitor"  # only its first run is logged
    at = _find_failure(store, resource, task, finding.node, at)
    began = None if recurring else find_beginning(store, resource, task, finding.node, at)
    since, began = (at - LEAD_UP_S, at - ASSUMED_OPERATION_S) if began is None else (began - 1, began - 1)
    if recurring:  # what was logged before the last good start is about another process
        starts = read_service_history(store).list_successes(resource, "start")
        started = max((row.ts for row in starts if row.node == finding.node and row.ts < at), default=since)
        since, began = max(since, started), max(began, started)
    agent, places, values, binaries, is_unit = _read_primitives(store).get(resource, Primitive())
    if recurring and find_software(agent).is_database:  # a copy that cannot write may answer, or hang, for a while
        began = min(began, max(since, find_first_error(store, resource, finding.node, since, at) - 1))
    return Subject(
        finding,
        since,
        began,
        at + OUTPUT_DELAY_S,
        frozenset(stem for name in (agent, resource) for stem in find_stems(name)),
        frozenset({resource, *places}),
        tuple(_find_good_runs(store, resource, "start" if recurring else task, at)),
        frozenset(find_stems(agent)),
        agent,
        values,
        binaries,
        is_unit,
    )


def find_stems(name: str) -> set[str]:
    """Return the words of a name as other programs of the same software begin.

    >>> sorted(find_stems("apache2.service")), sorted(find_stems("redis-server@6379"))
    (['apache'], ['redis'])
    """
    words = re.findall(r"[a-z]+", name.lower())
    return {word for word in words if len(word) >= MIN_STEM} - {"service", "server", "system", "clone", "group"}


def names_program(agent: str, parameter: str) -> bool:
    """Return whether a parameter of an agent names a program that it runs."""
    return RUNNING.fullmatch(parameter) is not None or parameter == find_software(agent).binary


def find_beginning(store: Store, resource: str, task: str, node: str | None, ended: float) -> float | None:
    """Return when the operation that ended at this time was requested, if a line says so."""
    prefix = f"{resource}_{'monitor' if task == 'probe' else task}_"
    runs = (ts for ts, key in _index_beginnings(store).get(node, ()) if key.startswith(prefix))
    return max((ts for ts in runs if ended - OPERATION_START_SEARCH_S <= ts <= ended), default=None)


def _find_failure(store: Store, resource: str, task: str, node: str | None, at: float) -> float:
    """Return when an operation failed; a finding may begin earlier, with what led to it."""
    runs = [row for row in load_results(store).by_place.get((resource, node or ""), ()) if row.task == task]
    last = next((row for row in reversed(runs) if row.ts <= at), None)
    failures = (row.ts for row in runs if not row.ok and at <= row.ts <= at + LEAD_UP_S)
    return next(failures, at) if last is None or last.ok else at


def _find_good_runs(store: Store, resource: str, task: str, at: float) -> Iterator[tuple[str, float, float]]:
    """Yield the successful runs that are nearest in time, on any node."""
    results, false_starts = read_service_history(store).list_successes(resource, task), find_false_starts(store)
    good = sorted((row for row in results if row.event not in false_starts), key=lambda row: abs(row.ts - at))
    for row in good[:GOOD_RUNS]:
        began = find_beginning(store, resource, task, row.node, row.ts)
        if began is not None:  # a guessed range could reach into the failure before it
            yield row.node, began, row.ts + 1


@once
def find_false_starts(store: Store) -> set[int]:
    """Return the results of the starts whose first monitor failed at once: the agent did not wait for its service."""
    rows = select_operations(store, "stage = 'result' and task in ('start', 'monitor') and result <> 'cancelled'")
    return {
        start.event
        for own in group_rows(rows, "resource", "node").values()
        for start, monitor in pairwise(own)
        if (start.task, monitor.task) == ("start", "monitor")
        and monitor.result not in ("ok", "promoted", "pending")
        and monitor.ts - start.ts <= FIRST_MONITOR_S
    }


@once
def load_results(store: Store) -> Results:
    """Return the results of all operations but monitors."""
    return Results(store)


@once
def _index_beginnings(store: Store) -> Mapping[str | None, list[tuple[float, str]]]:
    by_node: dict[str | None, list[tuple[float, str]]] = {}
    for row in store.rows(BEGINNINGS):
        if row.key:
            by_node.setdefault(row.node, []).append((row.ts, row.key))
    return by_node


@once
def _read_primitives(store: Store) -> Mapping[str, Primitive]:
    """Return the agent or unit of each resource with its parameters, which the settings leave out."""
    source = max((row.source for row in store.settings("cib.xml", "resources.stonith")), default=None)
    text = None if source is None else read_cib_text(store, source)
    found = {}
    for match in PRIMITIVE.finditer(text.xml.decode("utf-8", "replace") if text else ""):
        attributes = dict(ATTRIBUTE.findall(match[1]))
        pairs = (dict(ATTRIBUTE.findall(pair)) for pair in NVPAIR.findall(match[2] or ""))
        parameters = {pair.get("name", ""): pair.get("value", "").rstrip("/") for pair in pairs}
        primitive = _describe_primitive(attributes.get("type", ""), parameters)
        found[attributes.get("id", "")] = primitive._replace(is_unit=attributes.get("class") == "systemd")
    return found


def _describe_primitive(agent: str, parameters: Mapping[str, str]) -> Primitive:
    places = {value for value in parameters.values() if PLACE.fullmatch(value)}
    ports = {value for name, value in parameters.items() if name.endswith("port") and re.fullmatch(r"\d{2,5}", value)}
    named = {value for name, value in parameters.items() if NAMING.fullmatch(name)} - places
    devices = {place.rpartition("/")[2] for place in places if place.startswith("/dev/")}  # as the kernel calls them
    binaries = {value.rpartition("/")[2] for name, value in parameters.items() if names_program(agent, name) and value}
    return Primitive(
        agent,
        frozenset({*places, *(f":{port}" for port in ports)}),
        frozenset(
            value for value in (*named, *devices, *(f"port {port}" for port in ports)) if len(value) >= MIN_VALUE
        ),
        frozenset(binaries),
    )
