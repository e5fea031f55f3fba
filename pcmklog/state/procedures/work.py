"""Join the steps that were taken on a cluster to runs of the known procedures, and find what was done wrong."""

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

MAX_WORK, MAX_STEPS = 50, 1000  # the latest are examined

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
        for work in _join_parts(part for part in parts if all(map(part.select, procedure.needs))):
            found.append(work)
            taken.update(work.steps)
    return sorted(found, key=attrgetter("began"))


def _gather_steps(procedure: Procedure, mark: WorkStep, by_kind: ByKind, taken: set[WorkStep]) -> Work:
    """Return a mark with the steps that were in force around it, and those that came just before and after."""
    own = [mark]
    for kind in reversed(procedure.within):
        own += [step for step in by_kind.get(kind, ()) if any(_encloses(step, inner) for inner in own)]
    stops = [step for step in own if step.kind == "stop"]
    own += [boot for boot in by_kind.get("reboot", ()) if any(_encloses(stop, boot) for stop in stops)]
    first, last = min(step.ts for step in own), max(step.last_seen for step in own)
    inside = (step for kind in procedure.during for step in by_kind.get(kind, ()) if step not in taken)
    own += (step for step in inside if first <= step.ts <= mark.ts + SAME_MOMENT_S)
    for kinds, since, until in (
        (procedure.before, first - PROCEDURE_STEP_GAP_S, mark.ts + SAME_MOMENT_S),
        (procedure.brings, mark.ts, mark.ts),
        (procedure.after, mark.ts - SAME_MOMENT_S, last + PROCEDURE_STEP_GAP_S),
    ):
        for kind in kinds:
            near = (step for step in by_kind.get(kind, ()) if since <= step.ts <= until and step not in taken)
            fitting = [step for step in near if _is_about_same(step, mark)]
            nearest = min(fitting, key=lambda step: abs(step.ts - mark.ts), default=mark)
            own += (step for step in fitting if abs(step.ts - nearest.ts) <= SAME_MOMENT_S or step.node)
    return Work(procedure, tuple(own))


def _encloses(outer: WorkStep, inner: WorkStep) -> bool:
    """Return whether a step was in force for another: not that of one node or resource for anything else."""
    is_next_boot = (outer.kind, inner.kind) == ("stop", "reboot")  # however long the node was off
    if not outer.covers(inner.ts) or (inner.ts - outer.ts > SAME_WINDOW_S and not is_next_boot):
        return False
    if outer.node:
        return inner.kind == "all-stopped" or outer.node in (inner.node, inner.old)
    return outer.subject in ("", inner.subject, inner.old) or inner.ts - outer.ts <= PROCEDURE_STEP_GAP_S


def _is_about_same(step: WorkStep, other: WorkStep) -> bool:
    return not (step.node and other.node) or step.node in (other.node, other.old)


def _join_parts(parts: Iterable[Work]) -> Iterator[Work]:
    """Yield the parts of one procedure as one, up to a long pause: the nodes are done in turn."""
    for group in split_runs(parts, lambda last, part: part.began - last.ended <= part.procedure.pause_s):
        steps = dict.fromkeys(step for part in group for step in part.steps)
        yield Work(group[0].procedure, tuple(sorted(steps, key=attrgetter("ts"))))
