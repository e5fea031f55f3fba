"""Decide which of the units that were not there at a failure it needed.

The sequences that went well show it where only one unit was there in them.  A unit that was missing in one of them too
is not needed.
"""

from collections.abc import Mapping, Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.incidents.diagnosis.questions import SLACK_S
from pcmklog.state.host.boots.unit_jobs import UnitJob

MAX_CANDIDATES = 3
CLEAR_S = 2.0  # units that run in parallel change places by less than this
MIN_PIECES = 2  # of evidence for a cause

Lack = Literal["peer", "network", "unknown"]
"""What a failure misses: a program of its own node that answers; a name, an address or a route; it does not say."""


class Attempt(NamedTuple):
    """An operation, or a start of the stack, in a boot or a shutdown, with systemd's jobs in it by their keys."""

    kind: str
    began: float
    ended: float
    jobs: Mapping[str, UnitJob]


class Need(NamedTuple):
    """The units that may have been needed; `good` counts the sequences that had the first in time, and went well."""

    jobs: Sequence[UnitJob] = ()
    is_proven: bool = False
    good: int = 0


def list_missing(failed: Attempt) -> list[UnitJob]:
    """Return the units that were not yet ready at a failure, or had begun to go; a mount is there until it is gone."""
    if failed.kind == "boot":
        return [one for one in failed.jobs.values() if one.done >= failed.ended]
    return [one for one in failed.jobs.values() if (one.done if one.mount_point else one.began) <= failed.ended]


def select_mount(missing: Sequence[UnitJob], paths: Sequence[str]) -> UnitJob | None:
    """Return the innermost mount that holds one of these paths."""
    holding = (one for one in missing if one.mount_point.strip("/") for path in paths if _holds(one.mount_point, path))
    return max(holding, key=lambda one: len(one.mount_point), default=None)


def _holds(folder: str, path: str) -> bool:
    return f"{path}/".startswith(f"{folder}/")


def drop_needless(missing: Sequence[UnitJob], failed: Attempt, good: Sequence[Attempt]) -> list[UnitJob]:
    """Leave out the units that a good attempt did without, and those that went when the failed one was overdue."""
    due = failed.began + max((one.ended - one.began for one in good), default=inf) + SLACK_S
    timely = (job for job in missing if failed.kind == "boot" or not due < job.done < inf)
    return [job for job in timely if not any(_did_without(one, job, failed) for one in good)]


def _did_without(good: Attempt, job: UnitJob, failed: Attempt) -> bool:
    if (same := good.jobs.get(job.key)) is None:
        return False
    if good.kind == "boot":
        return same.done > good.ended
    # An operation may need a unit only for its first steps.
    return same.done <= good.ended and same.done - good.began <= max(job.done - failed.began, 0) + SLACK_S


def count_good_orders(key: str, good: Sequence[Attempt]) -> int:
    """Return in how many good attempts a unit is known to have been there throughout."""
    known = ((one, one.jobs[key].done) for one in good if key in one.jobs)
    return sum(done <= one.began if one.kind == "boot" else done > one.ended for one, done in known)


def select_by_order(suspects: Sequence[UnitJob], failed: Attempt, good: Sequence[Attempt], lack: Lack) -> Need:
    """Return the candidates among units that no error names; too many are none.

    The only one is proven by two pieces of evidence: each good order is one, and so is an error that misses something.
    """
    suspects = [one for one in suspects if one.step.unit or one.done < inf]  # an old systemd also "stops" targets
    counts = {one.key: count_good_orders(one.key, good) for one in suspects}
    if len(suspects) == 1:
        job = suspects[0]
        count, is_clear = counts[job.key], CLEAR_S <= abs(job.done - failed.ended) < inf
        return Need(suspects, is_clear and count + (lack != "unknown") >= MIN_PIECES, count)
    if len(suspects) > MAX_CANDIDATES:
        suspects = [one for one in suspects if counts[one.key]]
    if not 0 < len(suspects) <= MAX_CANDIDATES:
        return Need()
    ranked = sorted(suspects, key=lambda one: -counts[one.key])
    return Need(ranked, good=counts[ranked[0].key])
