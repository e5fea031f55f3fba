"""Collect what the bundle says about the units of a node: their descriptions, their files and their own messages.

A site's own units have names that no table knows, so only these texts can show what a unit provides.
"""

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from math import inf
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S, SAME_MOMENT_S, SYSLOG_START_S
from pcmklog.database.once import once_per_arguments
from pcmklog.model import Line
from pcmklog.parsers.inventory.unit_properties import SHOWN_SETTING, split_shown_units
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.host.boots.shutdowns import list_host_shutdowns
from pcmklog.state.host.boots.unit_jobs import UnitJob, select_jobs
from pcmklog.state.host.boots.unit_lines import attribute_lines
from pcmklog.state.host.boots.unit_order import SHOWN_UNITS, list_unit_files
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.collected.outputs import find_outputs, number_lines
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Row, Store, once

UNIT_SURVEY_S = 600.0  # that are read of a boot, of a shutdown, and after a failure
NEAREST_PHASES = 2  # boots, and shutdowns, of the node itself
ACTING = compile_lazily(r"Exec\w+|Where|Listen\w+|Environment")
"""The settings of a unit file that say what the unit does.  Others say what it needs."""
SETTING = compile_lazily(r"(?P<key>\w+) ?= ?(?P<value>\S.*)")

Origin = Literal["log", "file", "description"]
UnitSetting = tuple[str, str, Line]


class UnitText(NamedTuple):
    """A text about a unit.  A message also has its time, its node and its program."""

    origin: Origin
    text: str
    proof: Line
    ts: float | None = None
    node: str | None = None
    program: str = ""


class SurveyedUnit(NamedTuple):
    """A unit with a line of systemd that names it.  `key` is its name, or else its description."""

    key: str
    step: UnitChange
    texts: tuple[UnitText, ...]

    @property
    def has_file(self) -> bool:
        """Whether the bundle contains its unit file, or the same settings in the output of `systemctl show`."""
        return any(text.origin == "file" for text in self.texts)


@once_per_arguments
def survey_units(store: Store, node: str, at: float) -> list[SurveyedUnit]:
    """Return the services and mounts of the boots and shutdowns that are nearest to a time, and those started after it.

    The peers usually have the same units, so their nearest boot counts too.
    """
    steps: dict[str, UnitChange] = {}
    messages: dict[str, list[LogLine]] = defaultdict(list)
    removed_mounts: set[str] = set()
    for place in (node, *(row.name for row in store.table("node") if row.name != node)):
        windows = _list_windows(store, place, at, is_own=place == node)
        jobs = [job for window in windows for job in _list_jobs(store, place, *window)]
        removed_mounts.update(_list_removed_mounts(jobs))
        for job in jobs:
            steps.setdefault(job.key, job.step)
        lines = {line.proof: line for window in windows if jobs for line in read_lines(store, place, *window)}
        programs = {job.key: list_unit_programs(store, steps[job.key].node, steps[job.key].unit) for job in jobs}
        for key, own in attribute_lines(store, sorted(lines.values(), key=attrgetter("ts")), jobs, programs).items():
            messages[key] += own
    return [_describe(store, key, step, messages[key]) for key, step in steps.items() if key not in removed_mounts]


def _list_removed_mounts(jobs: Sequence[UnitJob]) -> Iterator[str]:
    """Yield the key of each mount that a stopping service may have removed.

    Such a mount ends without a job of its own, so no dependency on the mount unit can delay its end.
    """
    stops = [job for job in jobs if job.step.action in ("stopping", "stopped")]
    services = [job for job in stops if not (job.mount_point or job.step.is_base_system)]
    for mount in stops:
        is_during_stop = any(job.began < mount.done <= job.done <= mount.done + ROUNDING_S for job in services)
        if mount.mount_point and mount.step.action == "stopped" and is_during_stop:
            yield mount.key


def _list_windows(store: Store, node: str, at: float, *, is_own: bool) -> list[tuple[float, float]]:
    """Return the time ranges of a node that are read; none of them extends into the next boot or shutdown."""
    boots = [boot.ts - SYSLOG_START_S for boot in read_boot_history(store) if boot.node == node]
    shutdowns = [shutdown.began - SAME_MOMENT_S for shutdown in list_host_shutdowns(store, node)]
    count = NEAREST_PHASES if is_own else 1
    beginnings = [*_select_nearest(boots, at, count), *_select_nearest(shutdowns, at, count)]
    if is_own:
        beginnings.append(at)
    windows = []
    for since in beginnings:
        following = min((ts for ts in (*boots, *shutdowns) if ts > since + SYSLOG_START_S), default=inf)
        windows.append((since, min(since + UNIT_SURVEY_S, following)))
    return windows


def _select_nearest(times: Sequence[float], at: float, count: int) -> list[float]:
    return sorted(times, key=lambda ts: abs(ts - at))[:count]


def _list_jobs(store: Store, node: str, since: float, until: float) -> list[UnitJob]:
    changes = read_unit_changes(store, node, since, until, with_mounts=True)
    return [*select_jobs(changes, "boot"), *select_jobs(changes, "shutdown")]


def _describe(store: Store, key: str, step: UnitChange, messages: Sequence[LogLine]) -> SurveyedUnit:
    texts = [UnitText("log", line.message, line.proof, line.ts, line.node, line.program) for line in messages]
    texts += _list_actions(store, step.node, step.unit)
    if mount_point := UnitJob(step, step.ts, step.ts).mount_point:
        texts.append(UnitText("file", mount_point, step.proof))  # systemd requires that its name is the mount point
    texts.append(UnitText("description", step.description, step.proof))
    return SurveyedUnit(key, step, tuple(texts))


def _list_actions(store: Store, node: str, unit: str) -> Iterator[UnitText]:
    for key, value, proof in read_unit_settings(store, node, unit):
        if key == "RuntimeDirectory":
            yield UnitText("file", f"/run/{value}", proof)
        elif ACTING.fullmatch(key):
            yield UnitText("file", value, proof)


def list_unit_programs(store: Store, node: str, unit: str) -> set[str]:
    """Return the names under which a unit's programs probably log."""
    names = {unit.rpartition(".")[0].partition("@")[0]}
    for key, value, _ in read_unit_settings(store, node, unit):
        if key == "SyslogIdentifier":
            names.add(value)
        elif key.startswith("Exec"):
            names.add(posixpath.basename(value.split()[0]))
    return names - {""}


def read_unit_settings(store: Store, node: str, unit: str) -> Iterator[UnitSetting]:
    """Yield the key, value and line of each setting of a unit, from its files or else from `systemctl show`.

    If a node has neither, the settings of a peer are used.
    """
    files, shown = _map_unit_files(store).get(unit, ()), _map_shown_settings(store).get(unit, {})
    owners = [*(source.node for source in files), *shown]
    owner = node if node in owners else next(iter(owners), None)
    own_files = [source for source in files if source.node == owner]
    if all(source.path.endswith(".conf") for source in own_files):  # supportconfig copies only the drop-ins
        yield from shown.get(owner, ())
    for source in own_files:
        for proof, text in number_lines(store, source, None):
            if setting := SETTING.fullmatch(text.strip()):
                yield setting["key"], setting["value"], proof


@once
def _map_shown_settings(store: Store) -> Mapping[str, Mapping[str | None, list[UnitSetting]]]:
    """Return the settings in the outputs of `systemctl show` by unit and node."""
    settings: dict[str, dict[str | None, list[UnitSetting]]] = defaultdict(dict)
    for source in find_outputs(store, SHOWN_UNITS):
        for unit, paragraph in split_shown_units(number_lines(store, source)):
            matches = ((SHOWN_SETTING.fullmatch(text), proof) for proof, text in paragraph)
            settings[unit][source.node] = [(found["key"], found["value"], proof) for found, proof in matches if found]
    return dict(settings)


@once
def _map_unit_files(store: Store) -> Mapping[str, list[Row]]:
    files: dict[str, list[Row]] = defaultdict(list)
    for unit, source in list_unit_files(store):
        files[unit].append(source)
    return dict(files)
