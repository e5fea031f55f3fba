"""Who saw the operations of resources, where nobody could have, and what the CIB shows of the time before.

Each operation counts once, by its best witness: its own node, else the DC, else its executor, else the
logged changes of the CIB.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from math import inf
from operator import attrgetter, itemgetter
from typing import NamedTuple

from pcmklog.common.times import is_between
from pcmklog.common.windows import ROUNDING_S, SAME_RESULT_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.ingest.files.excerpts import is_short_copy
from pcmklog.state.membership.tenures import date_additions, date_removals
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.placement.history import find_input, list_inputs, load_placement
from pcmklog.state.resources.operations import CHANGING_TASKS, ResourceOperation, Sighting, select_operations
from pcmklog.state.sequences.coverage import Coverage, Span, find_coverage
from pcmklog.store import Store, once

OPERATIONS = "kind in ('resource.action_sent', 'resource.execution_requested') or stage in ('result', 'confirmation')"
EXITS = f"kind = 'executor.operation' and stage = 'exit' and daemon = 'lrmd' and task in {CHANGING_TASKS}"
LATE_REPORT_S = 60.0  # by which a report of another node may be late, or its clock be wrong
DC_STATES = ("S_IDLE", "S_POLICY_ENGINE", "S_TRANSITION_ENGINE")
NO_DC_STATES = ("S_NOT_DC", "S_PENDING", "S_STOPPING", "S_RELEASE_DC", "S_TERMINATE")


@dataclass(frozen=True)
class Sight:
    """What the logs can show of the nodes' work.  `watches` are the times in which a node logged that of all others."""

    nodes: tuple[str, ...]
    coverage: Coverage
    absences: Mapping[str, Sequence[Absence]] = field(default_factory=dict)
    watches: tuple[tuple[str, float, float], ...] = ()
    resumed: tuple[tuple[str, float, float], ...] = ()  # the same after an absence, of which the node saw nothing
    added: Mapping[str, float] = field(default_factory=dict)  # when nodes were added to the cluster

    def list_unseen(self, since: float, until: float, asked: Collection[str] = ()) -> list[str]:
        """Return the nodes that may have started a service in a time range without a line in these logs.

        The nodes that were `asked` to start it may have, whoever watched.
        """
        nodes = [
            one for one in self.nodes if self._lacks_log(one, since, until) and not self._is_away(one, since, until)
        ]
        is_watched = nodes and self._is_watched(since, until) and not self._is_alone_since_reset(nodes, since, until)
        return [one for one in nodes if one in asked] if is_watched else nodes

    def _is_alone_since_reset(self, unlogged: Collection[str], since: float, until: float) -> bool:
        """Return whether the only logged node of two went down and has not met its peer since, so cannot see it."""
        logged = [node for node in self.nodes if node not in unlogged] if len(self.nodes) == 2 else []
        return any(not away.is_planned for node in logged for away in self._list_absences(node, since, until))

    def list_unlogged_majority(self, at: float) -> list[str]:
        """Return the lost nodes without logs, if they are enough to have carried on by themselves."""
        unlogged = (one for one in self.nodes if self.coverage.is_logged(one, at, at).is_no)
        lost = [one for one in unlogged if any(away.kind == "lost" for away in self._list_absences(one, at, at))]
        return lost if 2 * len(lost) > len(self.nodes) else []

    def _lacks_log(self, node: str, since: float, until: float) -> bool:
        has_ended = coalesce(self.coverage.find_end(node), -inf) < since - SAME_RESULT_S
        return has_ended or self.coverage.is_logged(node, since, until).is_no

    def _is_away(self, node: str, since: float, until: float) -> bool:
        return until < self.added.get(node, -inf) or bool(self._list_absences(node, since, until))

    def _list_absences(self, node: str, since: float, until: float) -> list[Absence]:
        own = self.absences.get(node, ())
        return [one for one in own if one.left <= since + SAME_RESULT_S and until <= coalesce(one.rejoined, inf)]

    def _is_watched(self, since: float, until: float) -> bool:
        return any(
            began <= since + LATE_REPORT_S
            and until <= ended
            and not self.coverage.list_gaps(node, since, until)
            and not any(began <= one.left <= until + SAME_RESULT_S for one in self.absences.get(node, ()))
            for node, began, ended in (*self.watches, *(one for one in self.resumed if one[1] <= since))
        )


class Witnesses(NamedTuple):
    """The requests and results of all operations in order of time, and the starts that are only on record."""

    operations: list[ResourceOperation]
    sightings: list[Sighting]
    sight: Sight


@once
def read_witnesses(store: Store) -> Witnesses:
    """Return what all logs together show of the operations."""
    rows, coverage = select_operations(store, OPERATIONS), find_coverage(store)
    results = [row for row in rows if row.stage == "result" and row.kind != "resource.cancelled"]
    reporting, remote = {row.node for row in results}, {row.node for row in results if row.node != row.observer}
    nodes = tuple(node.name for node in store.table("node") if node.name not in remote)

    def is_unlogged(row: ResourceOperation | Sighting) -> bool:
        is_covered = row.node in remote or coverage.is_logged(row.node, row.ts, row.ts).is_yes
        return row.node not in reporting or not is_covered

    # The DC makes up a failure for a node that does not answer, and a syslog may lack good monitors.
    confirmed = select_unreported(results, [row for row in rows if row.stage == "confirmation"])
    added = [row for row in confirmed if is_unlogged(row) or (row.ok and row.task in CHANGING_TASKS)]
    added += _list_executor_results(store, [*results, *added], nodes)
    requests = [row for row in rows if row.stage == "request"]
    watches, sightings = [*_list_dc_terms(store)], list[Sighting]()
    resumed: list[tuple[str, float, float]] = []
    spans = [span for node in nodes for span in _list_blanks(coverage, node, reporting, rows[-1].ts)] if rows else []
    spans += ((-inf, left) for node, left in date_removals(store).items() if node not in nodes)
    if rows and spans:
        from pcmklog.state.resources.cib_records import read_status_diffs  # noqa: PLC0415 - only where logs are missing

        diffs = read_status_diffs(store, spans)
        added += filter(is_unlogged, select_unreported([*results, *added], diffs.results))
        added += filter(is_unlogged, select_unreported(requests, diffs.requests))
        sightings = sorted(filter(is_unlogged, diffs.sightings))
        watches += [(node, since, inf) for node, since in diffs.watchers.items()]
        returns = ((one.node, one.rejoined) for one in read_absences(store) if one.rejoined)
        resumed += [(node, since, inf) for node, since in returns if diffs.watchers.get(node, inf) < since]
    own = [row for row in rows if row.stage != "confirmation"]
    operations = sorted([*own, *added], key=attrgetter("ts", "event"))
    added_at = date_additions(store) if spans else {}
    sight = Sight(nodes, coverage, group_rows(read_absences(store), "node"), tuple(watches), tuple(resumed), added_at)
    sightings += _select_inferred_starts(store, operations, is_unlogged)
    return Witnesses(operations, sorted(sightings), sight)


def _select_inferred_starts(
    store: Store, operations: Sequence[ResourceOperation], is_unlogged: Callable[[Sighting], bool]
) -> Iterator[Sighting]:
    """Yield the inferred starts whose result the logs cannot have, or that a few copied lines leave out."""
    starts = (row for row in operations if row.task == "start" and row.stage != "request")
    last_results = {(row.node, row.resource): row.ts for row in starts}
    for start in _infer_starts(operations):
        has_result = last_results.get((start.node, start.resource), -inf) >= start.ts - SAME_RESULT_S
        may_be_cut = is_short_copy(store) or not find_coverage(store).covers(start.ts, 0.0, start.node)
        if is_unlogged(start) or (may_be_cut and not has_result):
            yield start


def _list_executor_results(
    store: Store, known: Sequence[ResourceOperation], nodes: Collection[str]
) -> list[ResourceOperation]:
    """Return the results that only the executor logged, for the nodes of which no other success is known.

    An old controller logs successes at a lower level than its executor does.
    """
    silent = set(nodes) - {row.node for row in known if row.ok}
    if not silent or not store.has("executor.operation"):
        return []
    exits = select_operations(store, EXITS)
    return select_unreported(known, [row for row in exits if row.node in silent])


def select_unreported(
    known: Iterable[ResourceOperation], reports: Sequence[ResourceOperation]
) -> list[ResourceOperation]:
    """Return the reports, given in order of time, that repeat no known operation; each explains the nearest."""
    times: dict[tuple[str, str, str], list[tuple[float, int]]] = {}
    for place, row in enumerate(reports):
        times.setdefault((row.node, row.resource, row.task), []).append((row.ts, place))
    repeated: set[int] = set()
    # For a remote node, the DC and the CIB name the host of its connection.
    names = ((row, {row.node, row.observer} if row.stage == "result" else {row.node}) for row in known)
    for row, node in ((row, node) for row, nodes in names for node in nodes):
        own = times.get((node, row.resource, row.task), [])
        first = bisect_left(own, row.ts - SAME_RESULT_S, key=itemgetter(0))
        same = own[first : bisect_right(own, row.ts + SAME_RESULT_S, key=itemgetter(0))]
        near = same or sorted(own[max(first - 1, 0) : first + 1], key=lambda one: abs(one[0] - row.ts))[:1]
        repeated.update(place for ts, place in near if abs(ts - row.ts) <= LATE_REPORT_S)
    return [row for place, row in enumerate(reports) if place not in repeated]


def _infer_starts(operations: Iterable[ResourceOperation]) -> Iterator[Sighting]:
    """Yield the starts without a result after which the DC asked for the recurring monitor."""
    pending: dict[tuple[str, str], str] = {}
    for row in operations:
        task = pending.pop((row.node, row.resource), None)
        if row.stage == "request":
            pending[row.node, row.resource] = row.task
            if (task, row.task) == ("start", "monitor"):
                yield Sighting(row.ts, row.node, row.resource)


def _list_blanks(coverage: Coverage, node: str, reporting: Collection[str], last: float) -> Iterator[Span]:
    """Yield the times of which the results of a node may be missing; `last` is that of the last operation."""
    end = coverage.find_end(node)
    if end is None or node not in reporting:
        yield -inf, inf
    elif end < max(last, coalesce(coverage.find_end(), end) - 2 * SAME_RESULT_S):
        yield end, inf
    yield from ((gap.began, gap.until) for gap in coverage.list_gaps(node))


def _list_dc_terms(store: Store) -> Iterator[tuple[str, float, float]]:
    """Yield the times in which a node's own log shows it as the DC."""
    since: dict[str, float] = {}
    for event in store.events("controller.state"):
        if event.ts is None or event.node is None:
            continue
        if event.fields.get("to") in DC_STATES:
            since.setdefault(event.node, event.ts)
        elif event.fields.get("to") in NO_DC_STATES and event.node in since:
            yield event.node, since.pop(event.node), event.ts
    yield from ((node, began, inf) for node, began in since.items())


# Where resources ran when the logs begin, and in which role.
#
# A primary may run for months without a line.  The CIB on which the cluster first acted shows where it was.


def list_first_roles(store: Store, operations: Sequence[ResourceOperation]) -> Iterator[Sighting]:
    """Yield the roles at the first line of the logs, of the instances whose own start or probe is not logged."""
    newest, began = find_input(store), min(filter(None, (row.first_ts for row in store.table("node"))), default=None)
    placement = load_placement(store, newest.source) if newest and newest.has_status and began else None
    if placement is None or began is None:
        return
    for name in (name for name, state in placement.resources.items() if state.is_promotable):
        own = [row for row in operations if row.resource == name]
        acted = next((row.ts for row in own if row.task in CHANGING_TASKS), inf)
        inputs = [one for one in list_inputs(store) if one.is_exact and is_between(one.ts, began, acted + ROUNDING_S)]
        found = {row.node for row in own if row.ts < acted and row.task == "probe"}
        first = load_placement(store, inputs[0].source) if inputs else placement if acted == inf else None
        if state := first.resources.get(name) if first else None:
            yield from (Sighting(began, node, name) for node in state.running_on if node not in found)
            yield from (Sighting(began, node, name, "promoted") for node in state.promoted_on if node not in found)


def list_taken_over(store: Store, node: str, lost: float, started: Collection[str]) -> list[str]:
    """Return which of the resources that were `started` right after the loss of a node had run on that.

    No line says so if the node was fenced first.  A CIB from before the logs need not show the last move.
    """
    saved = find_input(store, lost) if started else None
    if saved is None or (placement := load_placement(store, saved.source)) is None:
        return []
    is_old = all((saved.ts or inf) < (row.first_ts or inf) for row in store.table("node"))
    single = (
        name for name in started if name in placement.cib.resources and not placement.cib.resources[name].is_cloned
    )
    return [
        name
        for name in single
        if is_old or (name in placement.resources and node in placement.resources[name].running_on)
    ]
