"""The record of each startup and shutdown.  Rules, diagnosis and reports all read it from `list_sequences`."""

from bisect import bisect_right
from collections.abc import Sequence
from itertools import zip_longest
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.state.sequences.draft import Deviation
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.model import OUT_OF_ORDER
from pcmklog.state.sequences.start_failure import COROSYNC, FailedStart, FailureKind
from pcmklog.store import Query, Row, Store, once

FIRST_STARTS_S = 180.0  # after a node has joined, in which a start of a resource is still part of its startup
LONGEST_FAILING_START_S = 150.0  # systemd gives a start 90 s by default
BAD_OUTCOMES = frozenset({"incomplete", "failed", "refused", "killed", "crashed"})
STEPS = Query(
    requires="step",
    sql="""
select p.sequence, p.step, p.daemon, p.pid, p.ts, greatest(e.digits, 0) as digits, e.logged, p.event,
  case when p.pid is distinct from e.pid then coalesce(e.fields->>'child', p.daemon) else p.daemon end as process
from step p join event e on e.id = p.event order by sequence, n
""",
)


class Step(NamedTuple):
    """A step of a startup or shutdown.

    Its timestamp has so many `digits` after the seconds.  `ts` is the earliest time on the cluster clock that agrees
    with the timestamp and with the order of the steps.  `logged` is the time that the node wrote.

    `daemon` logged the step.  `pid` belongs to `process`, which is a child of that daemon in a step such as a fork.
    """

    step: str
    daemon: str
    pid: int | None
    ts: float
    digits: int
    logged: float
    event: int
    process: str


class SequenceRecord(NamedTuple):
    """A startup or shutdown of a node; the first fields are the columns of the table `sequence`.

    The node's previous sequence ended at `earliest`, and its next one began at `latest`.  The `steps` are in the
    order in which they happened.  `failures` are the reasons why a startup did not succeed, if the logs show any.
    """

    id: int
    node: str
    kind: Literal["startup", "shutdown"]
    stack: str
    began: float
    ended: float
    outcome: str
    layers: str
    version: str | None
    messaging: int | None
    mcp: int | None
    earliest: float = -inf
    latest: float = inf
    steps: tuple[Step, ...] = ()
    deviations: tuple[Deviation, ...] = ()
    failures: tuple[FailedStart, ...] = ()

    @property
    def name(self) -> str:
        """Its id in a report, such as `s3`."""
        return f"s{self.id}"

    @property
    def has_pacemaker(self) -> bool:
        """Whether Pacemaker was started or stopped in it."""
        return "pacemaker" in self.layers

    def find_step(self, name: str | None) -> Step | None:
        """Return the first occurrence of a step."""
        return next((step for step in self.steps if step.step == name), None)

    def list_broken_orders(self) -> list[tuple[Step, Step]]:
        """Return each step that came too early, in order of time, with the step that it overtook."""
        pairs = (
            (self.find_step(deviation.step), self.find_step(deviation.after))
            for deviation in self.deviations
            if deviation.kind == OUT_OF_ORDER
        )
        found = [(early, late) for early, late in pairs if early and late]
        return sorted(found, key=lambda pair: self.steps.index(pair[0]))


@once
def list_sequences(store: Store) -> list[SequenceRecord]:
    """Return the startups and shutdowns of all nodes in order of time."""
    return read_sequences(store)


def read_sequences(store: Store) -> list[SequenceRecord]:
    """Build the records from the tables as they are now.  Only code that still changes the tables needs this."""
    steps = group_rows(store.rows(STEPS), "sequence")
    deviations = group_rows(sort_rows(store.table("deviation"), "n"), "sequence")
    found = []
    for node, own in group_rows(sort_rows(store.table("sequence"), "began", "id"), "node").items():
        failures = _assign_failures(own, [failure for failure in list_failed_starts(store) if failure.node == node])
        for before, row, after in zip_longest([None, *own[:-1]], own, own[1:]):
            assert row is not None
            record = SequenceRecord(*row)._replace(
                earliest=min(before.ended, row.began) if before else -inf,
                latest=after.began if after else inf,
                steps=tuple(Step._make(step[1:]) for step in steps[row.id]),
                deviations=tuple(Deviation._make(deviation[2:]) for deviation in deviations[row.id]),
                failures=tuple(failures.get(row.id, ())),
            )
            found.append(record)
    return sorted(found, key=lambda sequence: (sequence.began, sequence.node, sequence.id))


def _assign_failures(rows: Sequence[Row], failures: Sequence[FailedStart]) -> dict[int, list[FailedStart]]:
    """Return the failed starts of a node by the id of their startup.  If no daemon logged a start, it has none."""
    assigned: dict[int, list[FailedStart]] = {}
    for failure in failures:
        place = bisect_right(rows, failure.at, key=lambda row: row.began)
        # A failed start may end in a shutdown, which Corosync then logs at the time of its error or just before.
        if place and rows[place - 1].kind == "shutdown" and failure.at - rows[place - 1].began <= ROUNDING_S:
            place -= 1
        if place and _is_part_of(failure, rows[place - 1]):
            assigned.setdefault(rows[place - 1].id, []).append(failure)
    return assigned


def _is_part_of(failure: FailedStart, row: Row) -> bool:
    """Return whether a failure belongs to the last sequence that began before it."""
    if row.kind != "startup":
        return False
    if "pacemaker" in row.layers:
        # Old versions do not log the join, so their startup reaches its goal although the controller goes on waiting.
        has_outlasted_goal = failure.at < failure.until and failure.until > row.ended + ROUNDING_S
        return bool((row.outcome != "complete" or has_outlasted_goal) and failure.at <= row.ended + ROUNDING_S)
    was_up = failure.name == COROSYNC and failure.kind is FailureKind.UNIT_ENDED_EARLY
    is_of_unlogged_parent = failure.until > failure.at  # a controller waited, so Pacemaker has a startup of its own
    return not was_up and not is_of_unlogged_parent and failure.at - row.began <= LONGEST_FAILING_START_S
