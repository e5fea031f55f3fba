"""The operations of resources as typed rows of the table `resource_operation`."""

from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.store import Query, Store

if TYPE_CHECKING:
    from pcmklog.state.resources.transitions import Move

Stage = Literal["request", "output", "exit", "result", "confirmation", "record"]
Result = Literal["ok", "not running", "promoted", "timed out", "not installed", "cancelled", "pending", "failed"]
CHANGING_TASKS = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from")
FINAL_TASKS = {"stop": ("stop",), "demote": ("demote",), "promote": ("promote",)}
"""The operations that complete a planned action; for all other actions it is the start."""
NO_EVENT = -1  # of an operation whose line is no event


class ResourceOperation(NamedTuple):
    """What one event says about an operation; `resource_operation.sql` describes the fields.

    `ts` and `node` are None only in rows that `select_operations` is asked for with `is_placed=False`.
    """

    event: int
    ts: float
    node: str
    resource: str
    instance: int | None
    task: str
    interval: float | None
    stage: Stage
    result: Result | None
    rc: int | None
    status: str
    reason: str
    timeout_text: str | None
    time_text: str | None
    name: str
    observer: str
    daemon: str
    kind: str
    is_coarse: bool

    @property
    def id(self) -> int:
        """The event, by which `TimeIndex` orders the rows of one moment."""
        return self.event

    @property
    def ok(self) -> bool:
        """Whether it succeeded; a stop does so if it finds nothing to stop."""
        return self.result == "ok" or (self.result == "not running" and self.task == "stop")

    @property
    def timed_out(self) -> bool:
        """Whether it did not end in time."""
        return self.result == "timed out"


class Sighting(NamedTuple):
    """By `ts` a resource had a role on a node, according to the status of the cluster."""

    ts: float
    node: str
    resource: str
    role: str = "started"


def select_operations(store: Store, condition: str, *values: object, is_placed: bool = True) -> list[ResourceOperation]:
    """Return the rows that meet an SQL condition, in order of time; with `is_placed` those with a time and a node."""
    placed = " and ts is not null and node is not null" if is_placed else ""
    sql = f"from resource_operation where ({condition}){placed} order by ts nulls last, event"
    rows = store.cached_rows("resource_operation", Query(sql, requires="resource_operation"), *values)
    return [*map(ResourceOperation._make, rows)]


class Results:
    """The results of the starts, stops, promotions, demotions and migrations in a time range.

    `by_place` has them by the name of the resource, as it is logged, and the node.
    """

    def __init__(self, store: Store, since: float = -inf, until: float = inf) -> None:
        self.by_place: dict[tuple[str, str], list[ResourceOperation]] = {}
        condition = f"stage = 'result' and kind <> 'resource.cancelled' and task in {CHANGING_TASKS}"
        for row in select_operations(store, f"{condition} and ts between ? and ?", since, until):
            self.by_place.setdefault((row.name, row.node), []).append(row)

    def get_results(self, name: str, node: str | None) -> list[ResourceOperation]:
        """Return the results of a resource on a node; those of `db:0` are logged for `db` if the clone is anonymous."""
        return self.by_place.get((name, node or "")) or self.by_place.get((strip_instance(name), node or ""), [])

    def find_outcome(self, planned: Move, until: float) -> ResourceOperation | None:
        """Return the first result that completes a planned action, or None if there is none up to a time."""
        tasks = FINAL_TASKS.get(planned.action, ("start", "migrate_from"))
        rows = self.get_results(planned.resource, planned.target or planned.source)
        return next((row for row in rows if planned.ts - ROUNDING_S <= row.ts <= until and row.task in tasks), None)
