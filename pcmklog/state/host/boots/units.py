"""What became of the systemd units of a node in a time range.

`unit_names.py` adds the name where systemd logs only a description.  A one-shot unit is `Finished` when it is done;
older versions log `Started` then.

Source: src/core/job.c of systemd.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterable, Iterator, Mapping
from fnmatch import translate
from functools import lru_cache
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Line
from pcmklog.state.host.boots.unit_names import (
    CONTROLLED,
    LABEL,
    NAMED_EVENTS,
    OF_SESSION,
    list_name_columns,
    map_unit_names,
    parse_label,
)
from pcmklog.state.spans import OperationSpan, Outcome
from pcmklog.store import Query, Row, Store, once

Action = Literal["starting", "started", "finished", "stopping", "stopped", "failed", "reloading", "deactivated"]
ACTIONS: dict[str, Action] = {
    "unit.starting": "starting",
    "unit.started": "started",
    "unit.finished": "finished",
    "unit.stopping": "stopping",
    "unit.stopped": "stopped",
    "unit.start_failed": "failed",
    "unit.failed": "failed",
    "unit.reloading": "reloading",
    "unit.deactivated": "deactivated",
}
MOUNT_ACTIONS: dict[str, Action] = {
    "unit.mounting": "starting",
    "unit.mounted": "started",
    "unit.unmounting": "stopping",
    "unit.unmounted": "stopped",
}
KINDS = ACTIONS | MOUNT_ACTIONS
MAX_CHANGES_IN_MEMORY = 20_000
TOO_MANY = Query("select 1 as found from event where list_contains(?, kind) having count(*) > ?", requires="unit.*")
# Any other process than 1 is the manager of a user.
CHANGES = Query(
    requires="unit.*",
    sql=f"""
select e.ts, e.node, e.kind, {LABEL} as label, w.source, w.line
from event e join witness w on w.event = e.id and w.rank = 1
where e.ts between ? and ? and list_contains(?, e.kind) and coalesce(e.pid, 1) = 1
  and e.node = coalesce(?::varchar, e.node)
order by e.ts, e.id
""",  # noqa: S608 - of constants
)
CHANGES_OF_UNITS = Query(
    requires="unit.*",
    sql=f"""
select e.ts, e.node, e.kind, {LABEL} as label, w.source, w.line
from {NAMED_EVENTS} e join witness w on w.event = e.id and w.rank = 1
where list_contains(?, e.kind) and coalesce(e.pid, 1) = 1 and e.ts is not null and list_contains(?, e.unit)
order by e.ts, e.id
""",  # noqa: S608 - of constants
)
LAST_CHANGES = Query(
    requires="unit.*",
    sql=f"""
select s.last.ts as ts, s.node, s.last.kind as kind, s.label, s.last.id as id, w.source, w.line
from (
  select max(struct_pack(ts, id, kind)) as last, min(struct_pack(ts, id)) as first, node, {LABEL} as label
  from event where ts <= ? and list_contains(?, kind) and coalesce(pid, 1) = 1 and node is not null
    and not regexp_matches(text, ?)
  group by all
) s join witness w on w.event = s.last.id and w.rank = 1
order by s.first
""",  # noqa: S608 - of constants
)
TARGETS = Query(
    requires="systemd.target_reached | unit.stopped",
    sql="""
select distinct rtrim(coalesce(fields->>'target', (fields->>'description')[8:]), '.') as description from event
where kind = 'systemd.target_reached' or kind = 'unit.stopped' and starts_with(fields->>'description', 'target ')
""",
)

TASKS = {"starting": "start", "started": "start", "finished": "start", "stopping": "stop", "stopped": "stop"}
RUN = "run"
"""The task of a unit that failed while no start or stop was under way."""


class UnitChange(NamedTuple):
    """A step of a unit; its name `unit` is empty if it is unknown, and its `description` if the line lacks it.

    `deactivated` says that its processes have ended without an error, whether it was stopped or not.
    """

    ts: float
    node: str
    unit: str
    description: str
    action: Action
    proof: Line

    @property
    def name(self) -> str:
        """The name of the unit, or else its description."""
        return self.unit or self.description

    @property
    def is_controlled(self) -> bool:
        """Whether Pacemaker has started the unit as a resource."""
        return CONTROLLED.match(self.description) is not None

    @property
    def is_base_system(self) -> bool:
        """Whether the unit belongs to the operating system itself, so that no clustered service connects to it."""
        return _is_listed(self, "system") or self.is_scheduled

    @property
    def is_scheduled(self) -> bool:
        """Whether it is one of the units that the distributions run by a timer."""
        return _is_listed(self, "scheduled")


def read_unit_changes(
    store: Store, node: str | None, since: float, until: float, *, with_mounts: bool = False
) -> list[UnitChange]:
    """Return the steps of the units of a node, or of all nodes, in order of time; targets are left out."""
    return [*stream_unit_changes(store, node, since, until, with_mounts=with_mounts)]


def stream_unit_changes(
    store: Store, node: str | None, since: float, until: float, *, with_mounts: bool = False
) -> Iterator[UnitChange]:
    """Yield what `read_unit_changes` returns, for a long time range.  The store must not be queried meanwhile."""
    failed: dict[tuple[str, str], float] = {}
    targets = _read_target_descriptions(store)
    for change in _select_changes(store, node, since, until, KINDS if with_mounts else ACTIONS):
        key = change.node, change.name
        if change.action != "failed":
            failed.pop(key, None)
        elif key in failed and change.ts - failed[key] <= ROUNDING_S:  # of the unit, and then of its job
            continue
        else:
            failed[key] = change.ts
        if not _is_target(change, targets):
            yield change


def read_changes_of_units(store: Store, units: Collection[str]) -> list[UnitChange]:
    """Return all steps of some units on all nodes in order of time, with a single query."""
    if not units:
        return []
    rows = store.rows(CHANGES_OF_UNITS, *list_name_columns(store), [*KINDS], [*units])
    return [_make_change(row, map_unit_names(store)) for row in rows]


def read_last_unit_changes(store: Store, until: float) -> dict[tuple[str, str], UnitChange]:
    """Return the last step of each unit up to a time, by its node and name, in the order of their first steps.

    Among very many steps, those of login sessions are left out: each is a unit of its own.
    """
    if _load_if_few(store) is not None:
        return {(step.node, step.name): step for step in read_unit_changes(store, None, -inf, until)}
    last: dict[tuple[str, str], tuple[float, int, UnitChange]] = {}
    for row in store.rows(LAST_CHANGES, until, [*ACTIONS], OF_SESSION):  # several spellings may have one name
        step = _make_change(row, map_unit_names(store))
        key, found = (step.node, step.name), (row.ts, row.id, step)
        last[key] = max(last.get(key, found), found)
    targets = _read_target_descriptions(store)
    return {key: step for key, (*_, step) in last.items() if not _is_target(step, targets)}


@once
def _read_target_descriptions(store: Store) -> frozenset[str]:
    return frozenset(row.description for row in store.rows(TARGETS))


def _is_target(change: UnitChange, targets: Collection[str]) -> bool:
    # systemd 219 also logs "Starting" and "Stopping" for a target, without the word "target".
    is_announced_target = change.action in ("starting", "stopping") and change.name in targets
    return is_announced_target or change.name.startswith("target ") or change.unit.endswith(".target")


def _select_changes(
    store: Store, node: str | None, since: float, until: float, kinds: Collection[str]
) -> Iterable[UnitChange]:
    if (known := _load_if_few(store)) is None:
        names = map_unit_names(store)
        return (_make_change(row, names) for row in store.stream_rows(CHANGES, since, until, [*kinds], node))
    inside = known[bisect_left(known, since, key=_get_time) : bisect_right(known, until, key=_get_time)]
    return (change for kind, change in inside if kind in kinds and node in (None, change.node))


@once
def _load_if_few(store: Store) -> list[tuple[str, UnitChange]] | None:
    """Return all steps with the kinds of their events, or None if there are many: a diagnosis asks again and again."""
    if store.one(TOO_MANY, [*KINDS], MAX_CHANGES_IN_MEMORY):
        return None
    names = map_unit_names(store)
    return [(row.kind, _make_change(row, names)) for row in store.rows(CHANGES, -inf, inf, [*KINDS], None)]


def _get_time(known: tuple[str, UnitChange]) -> float:
    return known[1].ts


def _make_change(row: Row, names: Mapping[tuple[str | None, str], str]) -> UnitChange:
    unit, description = parse_label(row.label)
    unit = names.get((row.node, row.label), unit)
    return UnitChange(row.ts, row.node, unit, description, KINDS[row.kind], Line(row.source, row.line))


def _is_listed(change: UnitChange, group: str) -> bool:
    if change.unit:
        return _compile_patterns(group, "names").match(change.unit.rpartition(".")[0]) is not None
    return _compile_patterns(group, "descriptions").match(change.description) is not None


@lru_cache(None)
def _compile_patterns(group: str, key: str) -> re.Pattern[str]:
    patterns = packaged.table("pcmklog.state.host.boots", "base_units.toml")[group][key]
    return re.compile("|".join(map(translate, patterns)), re.IGNORECASE)


def pair_unit_changes(changes: Iterable[UnitChange]) -> Iterator[OperationSpan]:
    """Yield the starts, stops and failures of units.  A job whose result is not logged has no end."""
    begun: dict[tuple[str, str], UnitChange] = {}
    for change in changes:
        if change.action not in TASKS and change.action != "failed":
            continue
        first = begun.pop((change.node, change.name), None)
        is_begin = change.action in ("starting", "stopping")
        is_result = not is_begin and (first is None or TASKS.get(change.action) in (None, TASKS[first.action]))
        if first and not is_result:  # the job was replaced, or the node was reset
            yield _make_unfinished(first)
            first = None
        if is_begin:
            begun[change.node, change.name] = change
            continue
        task, began = TASKS.get((first or change).action, RUN), first.ts if first else None
        outcome: Outcome = "failed" if change.action == "failed" else "ok"
        yield OperationSpan("unit", change.name, task, change.node, began, change.ts, outcome, change.proof)
    yield from map(_make_unfinished, begun.values())


def _make_unfinished(begin: UnitChange) -> OperationSpan:
    return OperationSpan("unit", begin.name, TASKS[begin.action], begin.node, begin.ts, None, None, begin.proof)
