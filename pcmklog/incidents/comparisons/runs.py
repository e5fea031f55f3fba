"""Choose the good run for a failure, and compare the lines, the versions and the units of the two runs.

For a failed start, the good run is a successful start of the same resource. For a failed monitor or a daemon that died,
it is the preceding time in which the program ran well. That kind of `GoodRun` has no `operation`.
"""

from collections.abc import Sequence
from dataclasses import replace

from pcmklog.common.windows import BASELINE_S, OUTPUT_DELAY_S, ROUNDING_S
from pcmklog.incidents.comparisons.changes.needs import Relations
from pcmklog.incidents.comparisons.comparison import Comparison, GoodRun, OtherVersion
from pcmklog.incidents.comparisons.last_lines import pair_other_values, read_failed_run, read_run, select_last_lines
from pcmklog.incidents.comparisons.objects import load_lead_pattern
from pcmklog.incidents.failures.harm import Failed
from pcmklog.incidents.failures.subjects import Subject, find_beginning, find_false_starts
from pcmklog.incidents.failures.tied_lines import reports_trouble
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.actions.packages import read_versions
from pcmklog.state.host.boots.starting_units import StartingUnit, list_starting_units
from pcmklog.state.host.boots.units import UnitChange
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Store

MAX_VALUES, MAX_VERSIONS, MAX_UNITS = 2, 3, 2
DISTRIBUTION = "distribution"
PLATFORM = ("pacemaker", "corosync", "resource-agents", "kernel")


def compare_runs(store: Store, comparison: Comparison, subject: Subject, relations: Relations) -> Comparison:
    """Return the comparison with the last lines of a failed operation or daemon, and with what its good run had."""
    lines = read_failed_run(store, subject)
    run = _find_good_run(store, subject, comparison)
    good = _read_good_run(store, subject, run) if run else []
    if run and not run.operation and not lines:  # a service that hangs or is killed may have been silent for long
        lines, good = good, []
    elif run is None or not run.operation:
        lines = _drop_old_routine(lines, subject)
    node, at = subject.finding.node or "", subject.until - OUTPUT_DELAY_S
    return replace(
        comparison,
        writer="operation" if subject.is_operation else "daemon",
        last_lines=tuple(select_last_lines(lines, good)),
        good_run=run,
        is_marked=bool(good),
        other_values=tuple(pair_other_values(lines, good)[:MAX_VALUES]) if run and run.operation else (),
        versions=tuple(_compare_versions(store, node, at, run, relations)) if run and run.operation else (),
    )


def _drop_old_routine(lines: list[LogLine], subject: Subject) -> list[LogLine]:
    """Return the recent lines of a program that was running, and its earlier errors; all if it logged nothing since."""
    if all(line.ts < subject.began for line in lines):
        return lines
    echoes = load_lead_pattern("echoes")
    return [
        line
        for line in lines
        if line.ts >= subject.began or (reports_trouble(line) and not echoes.search(line.message))
    ]


def _find_good_run(store: Store, subject: Subject, comparison: Comparison) -> GoodRun | None:
    if not subject.is_operation:
        return _find_good_startup(store, subject)
    if subject.finding.operation == "monitor":
        return _find_running_time(subject, comparison)
    resource, operation = strip_instance(subject.finding.resources[0]), subject.finding.operation
    results = read_service_history(store).list_successes(resource, operation)
    good = [row for row in results if row.event not in find_false_starts(store)]
    # If the logs have no earlier success, the first later one shows just as well what a good run logs.
    for row in sorted(good, key=lambda row: (row.ts > subject.began + ROUNDING_S, abs(row.ts - subject.began))):
        if (began := find_beginning(store, resource, operation, row.node, row.ts)) is not None:
            return GoodRun(row.node, began, row.ts, operation)
    return None


def _find_running_time(subject: Subject, comparison: Comparison) -> GoodRun | None:
    """Return the time in which a service ran before the lines that count as those of its failed monitor."""
    node, success = subject.finding.node or "", comparison.success
    started = success.at if success and success.node == node else subject.since - BASELINE_S
    began = max(started - ROUNDING_S, subject.since - BASELINE_S)
    return GoodRun(node, began, subject.since, "") if started < subject.since else None


def _find_good_startup(store: Store, subject: Subject) -> GoodRun | None:
    """Return the last complete startup before a daemon failed to start, or the time in which the daemon ran."""
    node, at = subject.finding.node or "", subject.until - OUTPUT_DELAY_S
    startups = [row for row in store.table("sequence") if row.kind == "startup" and row.began is not None]
    earlier = [row for row in startups if row.node == node and row.began <= at + ROUNDING_S]
    if not earlier or max(earlier, key=lambda row: row.began).outcome == "complete":
        return GoodRun(node, subject.since - BASELINE_S, subject.since, "")
    complete = [row for row in startups if row.outcome == "complete" and row.ended is not None]
    # An earlier startup is preferred, then a startup of the same node, and then the nearest.
    best = min(complete, key=lambda row: (row.began > at, row.node != node, abs(row.began - at)), default=None)
    return GoodRun(best.node, best.began, best.ended, "startup") if best else None


def _read_good_run(store: Store, subject: Subject, run: GoodRun) -> list[LogLine]:
    if not run.operation:
        return [line for line in read_run(store, subject, run.node, run.began, run.ended) if line.ts < run.ended]
    # A line with whole seconds can precede the request.  An exact one that does so belongs to the operation before.
    lines = read_run(store, subject, run.node, run.began - ROUNDING_S, run.ended + ROUNDING_S)
    return [line for line in lines if run.node != subject.finding.node or not subject.began <= line.ts <= subject.until]


def _compare_versions(store: Store, node: str, at: float, run: GoodRun, relations: Relations) -> list[OtherVersion]:
    """Return the versions that differ: the distribution, the packages of what failed, and the cluster software."""
    failed, good = read_versions(store, node, at), read_versions(store, run.node, run.ended)
    differing = [name for name in sorted(failed.keys() & good.keys()) if failed[name].text != good[name].text]
    related = [name for name in differing if any(tie.kind in ("failed", "error") for tie in relations.find(name))]
    # With another distribution every package differs, so one version of the cluster software is enough.
    ranked = [DISTRIBUTION, *related, *PLATFORM[:1]] if DISTRIBUTION in differing else [*related, *PLATFORM]
    names = [name for name in dict.fromkeys(ranked) if name in differing][:MAX_VERSIONS]
    return [_make_version(name, failed[name].text, good[name].text) for name in names]


def _make_version(name: str, failed: str, good: str) -> OtherVersion:
    """Return two versions, with the builds of the distribution only if the versions are otherwise the same."""
    upstream = failed.partition("-")[0], good.partition("-")[0]
    if name == DISTRIBUTION or upstream[0] == upstream[1]:
        return OtherVersion(name, failed, good)
    return OtherVersion(name, *upstream)


def select_starting_units(store: Store, failed: Failed, own_names: Sequence[str]) -> list[StartingUnit]:
    """Return the first of the site's units that systemd was still starting at a failure."""
    units = list_starting_units(store, failed.node, failed.at)
    return [unit for unit in units if not _is_own(unit.step, own_names)][:MAX_UNITS]


def _is_own(step: UnitChange, own_names: Sequence[str]) -> bool:
    """Return whether a unit belongs to the operating system, to the cluster, or to the resource itself."""
    is_of_cluster = step.is_controlled
    return step.is_base_system or is_of_cluster or step.name.removesuffix(".service") in own_names
