"""Find the line in which systemd, an agent or a service itself logs that the service stopped or became ready.

Pacemaker's own lines only enclose these moments.  For example, it reloads systemd before it acts on a unit, and it
may confirm the start of a unit about 2 seconds late.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Mapping, Sequence
from functools import cached_property
from math import floor
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import SLOW_JOB_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Line
from pcmklog.parsers.software.facts import find_software, list_program_names
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.state.host.boots.units import UnitChange, read_changes_of_units
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store

UNIT_CLASSES = ("systemd", "service")
UNIT_SUFFIXES = (".service", ".socket", ".mount", ".timer", ".path")
UNIT_ENDS = ("stopping", "deactivated", "failed")
CLUSTER_FORMATS = ("pacemaker", "corosync")
MAX_SEARCHES = 20
"""The logs are searched for a service's own line at most this often, because each search unpacks them."""
MAX_AGENT_SEARCHES = 50  # the same for the line of an agent
SLOW_STOP_S = 3.0  # from the request for a stop to its effect

Config = dict[str, dict[str, str]]
"""Class, type and the wrappers of each primitive in the CIB."""


class Period(NamedTuple):
    """A time range in which something happened to a resource on a node."""

    resource: str
    node: str
    since: float
    until: float


class Moment(NamedTuple):
    """The line that dates a change of a service.  `is_coarse` says that its timestamp has whole seconds."""

    ts: float
    line: Line
    is_coarse: bool


class ServiceLines:
    """Looks up the lines about the configured resources.

    The lines that name a unit are events, so they are available for every operation.  Other lines are searched only for
    the first few calls, so callers ask for the most important operations first.
    """

    def __init__(self, store: Store, config: Config) -> None:
        self._store, self._config = store, config
        self._searches_left, self._agent_searches_left = MAX_SEARCHES, MAX_AGENT_SEARCHES

    def find_stop(self, stop: Period) -> Moment | None:
        """Return when a stop operation reached the service."""
        steps = (step for step in self._list_unit_steps(stop) if step.action not in ("started", "starting"))
        if first := next(steps, None):
            return _date(first, stop) if first.action == "stopping" else None
        lines = self._list_agent_lines(stop)[-1:] or self._list_own_lines(stop, "stopping")
        return _date(lines[0], stop) if lines else None

    def find_start(self, start: Period) -> Moment | None:
        """Return when the service became ready during a successful start operation."""
        if steps := self._list_unit_steps(start):
            return _date(steps[-1], start) if steps[-1].action == "started" else None
        lines = self._list_own_lines(start, "ready")
        return _date(lines[-1], start) if lines else None

    def find_unit_end(self, period: Period) -> Moment | None:
        """Return when a resource's unit began to end, if systemd did not start it again within the period."""
        first = None
        for step in self._list_unit_steps(period):
            if step.action == "started":
                first = None
            elif first is None and step.action in UNIT_ENDS:
                first = step
        return _date(first, period) if first else None

    def _list_unit_steps(self, period: Period) -> Sequence[UnitChange]:
        if not (unit := _name_unit(self._config.get(period.resource, {}))):
            return ()
        steps, key = self._unit_steps[period.node, unit], attrgetter("ts")
        near = steps[bisect_left(steps, floor(period.since), key=key) : bisect_right(steps, period.until, key=key)]
        return [step for step in near if _is_inside(step.ts, period)]

    @cached_property
    def _unit_steps(self) -> Mapping[tuple[str, str], Sequence[UnitChange]]:
        units = set(filter(None, map(_name_unit, self._config.values())))
        return group_rows(read_changes_of_units(self._store, units), "node", "unit")

    def _list_agent_lines(self, stop: Period) -> list[LogLine]:
        """Return the lines in which the agent of a slow stop still found its service."""
        agent = self._get_agent(stop.resource)
        wording = find_software(agent).wordings.get("found_at_stop")
        if not wording or stop.until - stop.since < SLOW_STOP_S or self._agent_searches_left == 0:
            return []
        self._agent_searches_left -= 1
        program = f"{agent}({stop.resource})".lower()
        lines = read_lines(self._store, stop.node, stop.since, stop.until)
        return [
            one for one in lines if (one.node, one.program.lower()) == (stop.node, program) and wording in one.message
        ]

    def _list_own_lines(self, period: Period, key: str) -> list[LogLine]:
        """Return the lines of a service that match one of the wordings in its service file."""
        agent = self._get_agent(period.resource)
        software = find_software(agent)
        wording = software.wordings.get(key)
        if not wording or period.until - period.since < SLOW_JOB_S or self._searches_left == 0:
            return []
        self._searches_left -= 1
        programs = list_program_names(agent) | {software.service or software.name, *software.names}
        lines = read_lines(self._store, period.node, floor(period.since), period.until, skipped_formats=CLUSTER_FORMATS)
        own = (line for line in lines if line.node == period.node and line.program.lower() in programs)
        found = [line for line in own if _is_inside(line.ts, period) and compile_pattern(wording).search(line.message)]
        has_several_instances = len({(line.file, line.pid) for line in found}) > 1 and self._is_shared(period.resource)
        return [] if has_several_instances else found

    def _is_shared(self, resource: str) -> bool:
        """Return whether another resource runs the same software, so that their lines cannot be told apart."""
        software = find_software(self._get_agent(resource))
        return any(find_software(self._get_agent(other)) is software for other in self._config if other != resource)

    def _get_agent(self, resource: str) -> str:
        return self._config.get(resource, {}).get("type", "")


def _name_unit(agent: Mapping[str, str]) -> str:
    """Return the unit of a resource, or an empty string if it is not of systemd's class."""
    name = agent.get("type", "")
    if agent.get("class") not in UNIT_CLASSES or not name:
        return ""
    return name if name.endswith(UNIT_SUFFIXES) else f"{name}.service"


def _is_inside(ts: float, period: Period) -> bool:
    """Return whether a line may be from a period.  A timestamp of whole seconds is up to a second early."""
    since = floor(period.since) if ts % 1 == 0 else period.since
    return since <= ts <= period.until


def _date(line: LogLine | UnitChange, period: Period) -> Moment:
    return Moment(max(line.ts, period.since), line.proof, is_coarse=line.ts % 1 == 0)
