"""Recognise planned work on a cluster, such as an upgrade, and find what was done wrong in it.

A step is one thing that was done, such as a standby or a reboot.  A procedure in `procedures.toml` lists the steps that
belong together, and its marks are the steps that are its purpose.  For example, an upgrade of the packages is a mark,
and the standby around it only serves that mark.  A piece of `Work` is one run of a procedure.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf
from operator import attrgetter

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import group_rows
from pcmklog.state.procedures.deviations import find_missteps
from pcmklog.state.procedures.deviations.inspection import Inspection
from pcmklog.state.procedures.model import Procedure, Work, WorkStep, load_procedures
from pcmklog.state.procedures.witnesses.cib import list_cib_steps
from pcmklog.state.procedures.witnesses.commands import add_command
from pcmklog.state.procedures.witnesses.corosync import list_corosync_steps
from pcmklog.state.procedures.witnesses.holds import list_service_steps
from pcmklog.state.procedures.witnesses.links import list_link_steps
from pcmklog.state.procedures.witnesses.nodes import list_node_steps
from pcmklog.store import Store

MAX_WORK, MAX_STEPS = 50, 1000  # only this many of the latest are examined

PROCEDURE_STEP_GAP_S = 600.0  # from one step of a procedure to the next
SAME_WINDOW_S = 3 * 86400.0  # a standby or the like that began earlier was not meant for this work

ByKind = Mapping[str, Sequence[WorkStep]]


@once_per_bundle
def list_work(store: Store) -> list[Work]:
    """Return the pieces of work in order of time."""
    steps = list_node_steps(store)
    steps += [*list_cib_steps(store, steps), *list_corosync_steps(store, steps)]
    steps += [*list_service_steps(store, steps), *list_link_steps(store)]
    latest = sorted(steps, key=lambda step: step.ts)[-MAX_STEPS:]
    found = recognise_work(add_command(store, step) for step in latest)[-MAX_WORK:]
    return [work._replace(missteps=tuple(find_missteps(Inspection(store, work, found)))) for work in found]


def recognise_work(steps: Iterable[WorkStep]) -> list[Work]:
    """Return the pieces of work in order of time.  A step that serves one procedure is not the mark of a later one."""
    by_kind: ByKind = group_rows(sorted(steps, key=attrgetter("ts")), "kind")
    found: list[Work] = []
    taken: set[WorkStep] = set()
    for procedure in load_procedures():
        free = [step for kind in procedure.marks for step in by_kind.get(kind, ()) if step not in taken]
        free = [step for step in free if not (procedure.needs_end and step.until == inf)]
        parts = [_gather_steps(procedure, mark, by_kind, taken) for mark in sorted(free, key=attrgetter("ts"))]
        for work in _join_parts(part for part in parts if _has_needed_steps(part)):
            found.append(work)
            taken.update(work.steps)
    return sorted(found, key=attrgetter("began"))


def _has_needed_steps(work: Work) -> bool:
    return all(work.select(kind) for kind in work.procedure.needs)


def _gather_steps(procedure: Procedure, mark: WorkStep, by_kind: ByKind, taken: set[WorkStep]) -> Work:
    """Return a mark with the steps that were in force around it, and those that came just before and after."""
    steps = [mark]
    # From the inside out: first the step that encloses the mark, and then the step that encloses either of them.
    for kind in reversed(procedure.within):
        steps += [step for step in by_kind.get(kind, ()) if any(_encloses(step, inner) for inner in steps)]
    stops = [step for step in steps if step.kind == "stop"]
    steps += [boot for boot in by_kind.get("reboot", ()) if any(_encloses(stop, boot) for stop in stops)]
    first, last = min(step.ts for step in steps), max(step.last_seen for step in steps)
    inside = (step for kind in procedure.during for step in by_kind.get(kind, ()) if step not in taken)
    steps += (step for step in inside if first <= step.ts <= mark.ts + SAME_MOMENT_S)
    for kinds, since, until in (
        (procedure.before, first - PROCEDURE_STEP_GAP_S, mark.ts + SAME_MOMENT_S),
        (procedure.brings, mark.ts, mark.ts),
        (procedure.after, mark.ts - SAME_MOMENT_S, last + PROCEDURE_STEP_GAP_S),
    ):
        for kind in kinds:
            near = (step for step in by_kind.get(kind, ()) if since <= step.ts <= until and step not in taken)
            fitting = [step for step in near if _is_about_same(step, mark)]
            nearest = min(fitting, key=lambda step: abs(step.ts - mark.ts), default=mark)
            # Steps on nodes all count.  Of the steps for the whole cluster, only those nearest to the mark count.
            steps += (step for step in fitting if abs(step.ts - nearest.ts) <= SAME_MOMENT_S or step.node)
    return Work(procedure, tuple(steps))


def _encloses(outer: WorkStep, inner: WorkStep) -> bool:
    """Return whether `outer` was in force during `inner` and applies to it, as a standby does to its node's reboot."""
    is_next_boot = (outer.kind, inner.kind) == ("stop", "reboot")  # however long the node was off
    if not outer.covers(inner.ts) or (inner.ts - outer.ts > SAME_WINDOW_S and not is_next_boot):
        return False
    if outer.node:
        return inner.kind == "all-stopped" or outer.node in (inner.node, inner.old)
    has_matching_subject = outer.subject in ("", inner.subject, inner.old)  # an empty subject is the whole cluster
    return has_matching_subject or inner.ts - outer.ts <= PROCEDURE_STEP_GAP_S


def _is_about_same(step: WorkStep, other: WorkStep) -> bool:
    """Return whether two steps are about the same node, or either of them is about the whole cluster."""
    return not (step.node and other.node) or step.node in (other.node, other.old)


def _join_parts(parts: Iterable[Work]) -> Iterator[Work]:
    """Join the parts that follow each other without a long pause, because a procedure handles the nodes in turn."""
    for group in split_runs(parts, lambda last, part: part.began - last.ended <= part.procedure.pause_s):
        steps = dict.fromkeys(step for part in group for step in part.steps)
        yield Work(group[0].procedure, tuple(sorted(steps, key=attrgetter("ts"))))
