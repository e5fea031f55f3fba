"""The general test for a race at boot: find the unit that is tied to a failure and was not yet available."""

import re
from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import BOOT_S, PROBATION_S, ROUNDING_S, SYSLOG_START_S
from pcmklog.incidents.causes.suspects.ordering import attempts
from pcmklog.incidents.causes.suspects.ordering.ties import WAITER, Tie, select_best
from pcmklog.incidents.causes.suspects.ordering.victims import Victim
from pcmklog.incidents.claims.concluded import Lateness
from pcmklog.model import Line
from pcmklog.state.divergence.jobs import find_dropped_job
from pcmklog.state.host.boots.boot_history import read_boot_history
from pcmklog.state.host.boots.boot_spans import Boot, list_boot_spans
from pcmklog.state.host.boots.unit_jobs import UnitJob, select_jobs
from pcmklog.state.host.boots.unit_survey import UNIT_SURVEY_S, UnitText
from pcmklog.state.host.boots.unit_times import UNIT_READY_S
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.sequences.coverage import find_coverage

STILL_FAILING_S = 5.0  # after a unit is ready, in which an operation that had begun before may still fail


class LateUnit(NamedTuple):
    """A unit that was not available at a failure.  `proof` shows how, and `at` is the time of that line."""

    tie: Tie
    how: Lateness
    at: float
    proof: int | Line
    started: UnitChange | None = None  # when systemd reported it as started, where that is not the `proof`


class _BootLog(NamedTuple):
    """The steps of the units from a boot to the next one."""

    boot: Boot
    event: int  # that shows the boot
    until: float
    steps: Sequence[UnitChange]


def find_late_units(victim: Victim) -> list[LateUnit]:
    """Return the units with the best tie to a failure, among those that were not available when it happened."""
    log = _read_boot(victim)
    margin = PROBATION_S if victim.failure.operation == "monitor" else 0.0
    if log is None:
        return []
    if victim.failure.is_operation and _has_worked_between(victim, log.boot.began, victim.at - margin):
        return []
    late = [unit for tie in victim.list_ties() if (unit := _judge_unit(victim, log, tie))]
    best = select_best([unit.tie for unit in late])
    return [unit for unit in late if unit.tie in best]


def _read_boot(victim: Victim) -> _BootLog | None:
    store = victim.failure.store
    boots = {boot.ts: boot.events[0] for boot in read_boot_history(store) if boot.node == victim.node}
    if not boots:  # a boot at the beginning of the logs is not in the history until systemd has finished it
        signs = store.events("journal.started", "syslog.started", node=victim.node)
        boots = dict([(event.ts, event.id) for event in signs if event.ts][:1])
    began = max((ts for ts in boots if ts - SYSLOG_START_S <= victim.at), default=None)
    if began is None:
        return None
    until = min((ts - SYSLOG_START_S for ts in boots if ts > began), default=inf)
    ends = (span.ended for span in list_boot_spans(store, victim.node, began, until) if span.is_exact)
    boot = Boot(victim.node, began, next(ends, None))
    steps = read_unit_changes(
        store, victim.node, boot.began - SYSLOG_START_S, min(until, victim.at + UNIT_SURVEY_S), with_mounts=True
    )
    first_start = next((place for place, step in enumerate(steps) if step.action == "starting"), 0)
    return _BootLog(boot, boots[began], until, steps[first_start:]) if steps else None


def _judge_unit(victim: Victim, log: _BootLog, tie: Tie) -> LateUnit | None:
    """Return how a unit was late; None if it was there in time, or if the failure went on with the unit."""
    steps = [step for step in log.steps if step.name == tie.unit.key]
    if any(step.action in ("stopping", "stopped") and step.ts <= victim.at for step in steps):
        return None  # somebody stopped it after the boot
    job = next(iter(select_jobs(steps, "boot")), None)
    late = _find_lateness(victim, log, tie, steps, job)
    available = job.done if job else inf
    if late and _fails_between(victim, max(late.at, available, victim.at) + STILL_FAILING_S, log.until):
        return None
    return late


def _find_lateness(
    victim: Victim, log: _BootLog, tie: Tie, steps: Sequence[UnitChange], job: UnitJob | None
) -> LateUnit | None:
    """Return in which way a unit was late, given its steps in the boot and its first successful start."""
    if not steps:
        return _find_missed_start(victim, log, tie)
    if job is None:
        return None
    boot_ended = log.boot.ended or log.boot.began + BOOT_S
    if steps[0].ts > max(victim.at, boot_ended + ROUNDING_S):  # somebody started it afterwards
        missed = _find_missed_start(victim, log, tie)
        return missed._replace(started=job.step) if missed else None
    if job.done >= victim.at and steps[0].action != "failed" and not victim.waits_for(tie.unit.step):
        return LateUnit(tie, "late", job.done, job.step.proof)
    if victim.at - job.done <= UNIT_READY_S and steps[-1].action != "failed":
        return _find_late_readiness(victim, log, tie, job.step)
    return None


def _find_missed_start(victim: Victim, log: _BootLog, tie: Tie) -> LateUnit | None:
    """Return a unit that the boot did not start at all, if the log of that boot is complete."""
    store, boot = victim.failure.store, log.boot
    for name in _list_possible_names(tie):
        if event := find_dropped_job(store, victim.node, name, boot.began - SYSLOG_START_S, boot.began + BOOT_S):
            named = tie.unit._replace(step=tie.unit.step._replace(unit=name))
            return LateUnit(tie._replace(unit=named), "dropped", event.ts or boot.began, event.id)
    is_tied = tie.is_shown or bool(victim.lacks)
    # A mount that a script or an agent makes has no start job in any boot.
    if boot.ended is None or not is_tied or tie.unit.step.unit.endswith(".mount"):
        return None
    if find_coverage(store).is_logged(victim.node, boot.began + ROUNDING_S, victim.at).is_no:
        return None
    if _list_messages(victim, tie, boot.began, victim.at):  # it was started before the log began
        return None
    return LateUnit(tie, "not started", boot.began, log.event)


def _list_possible_names(tie: Tie) -> list[str]:
    """Return the name of a unit or, if that is unknown, the names of the programs that provided the missing thing.

    systemd logs a deleted job only by name.  The unit that is missing from that boot may be known only by description.
    """
    if tie.unit.step.unit:
        return [tie.unit.step.unit]
    return sorted({f"{text.program}.service" for text in tie.texts if text.program})


def _find_late_readiness(victim: Victim, log: _BootLog, tie: Tie, started: UnitChange) -> LateUnit | None:
    """Return a unit that systemd called started, but that provided the missing thing only after the failure."""
    if WAITER.search(tie.unit.step.unit):
        return None
    said_before = {_strip_numbers(text.text) for text in _list_messages(victim, tie, log.boot.began, victim.at)}
    later = _list_messages(victim, tie, victim.at, min(started.ts + UNIT_READY_S, log.until))
    news = [text for text in later if _strip_numbers(text.text) not in said_before]
    ready = next((text for text in news if text in tie.texts), None) or next(iter(news), None)
    return LateUnit(tie, "unready", ready.ts or victim.at, ready.proof, started) if ready else None


def _list_messages(victim: Victim, tie: Tie, since: float, until: float) -> list[UnitText]:
    own = (text for text in tie.unit.texts if text.node == victim.node and text.ts is not None)
    return [text for text in own if since <= (text.ts or since) < until]


def _strip_numbers(message: str) -> str:
    return re.sub(r"\d+", "", message)


def _fails_between(victim: Victim, since: float, until: float) -> bool:
    """Return whether the same thing failed in an attempt that began in a time range, and before it next worked."""
    failure = victim.failure
    worked = min((ts for ts in _list_good_starts(victim) if ts >= since - STILL_FAILING_S), default=inf)
    attempts_began = attempts.list_failed_beginnings(failure) if failure.is_operation else _list_repeats(victim)
    return any(since <= began < min(worked, until) for began in attempts_began)


def _list_repeats(victim: Victim) -> Iterator[float]:
    own = victim.failure.finding
    for finding in victim.failure.case.by_id.values():
        if (finding.code, finding.variant, finding.node) == (own.code, own.variant, own.node) and finding.at:
            yield finding.at


def _has_worked_between(victim: Victim, since: float, until: float) -> bool:
    return any(since < ts < until for ts in _list_good_starts(victim))


def _list_good_starts(victim: Victim) -> Iterator[float]:
    return (success.at for success in victim.failure.outline.successes if success.node == victim.node)
