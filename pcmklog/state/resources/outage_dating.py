"""Date the beginning and the end of each outage by its best witness.

`tracker.py` dates outages by Pacemaker's operations.  A line of the service or of systemd is closer to what clients
noticed, so it replaces that time where the logs have one.
"""

from collections.abc import Collection, Iterator, Sequence
from math import inf

from pcmklog.common.windows import LOSS_TO_PLAN_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.state.onset import Onset
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.resources.service_lines import SLOW_STOP_S, UNIT_CLASSES, Config, Moment, Period, ServiceLines
from pcmklog.state.resources.tracker import Course, Downtime, Step
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.store import Store

MAX_SEARCHED = 20
"""For so many failed monitors, the latest, the last words of the service are sought: each unpacks logs."""
MAX_UNKNOWN_STOPS = 50  # the same for the slow stops of resources whose agent is unknown
MAX_ONSET_SEARCH_S = 600.0  # before an outage was noticed, in which the service's own lines can date it
UNFINISHED_STOP_S = 10.0  # after the request for a stop without a result, a later line may be about another stop


def date_beginnings(store: Store, services: Sequence[Course], config: Config) -> None:
    """Move the beginning of each outage to the line that shows the service going down, where there is one."""
    lines = ServiceLines(store, config)
    _date_failures(store, services, config, lines)
    _date_stops(store, services, config, lines)
    _bound_hung_primaries(store, services, config, lines)
    _bound_failed_checks(store, services, config, lines)


def date_ends(store: Store, services: Sequence[Course], config: Config) -> None:
    """Move the end of each outage from the result of the start to the line that shows the service to be ready."""
    ends = [
        (outage, outage.ended, service)
        for outage, service in _list_latest_first(services)
        if outage.role == "started" and outage.ended and outage.is_end_seen and service.name in config
    ]
    spans = list_operation_spans(store) if ends else ()
    starts = {span.proof: span for span in spans if span.task == "start" and span.outcome == "ok"}
    lines = ServiceLines(store, config)
    for outage, result, service in ends:
        start = starts.get(result.event) if result.event is not None else None
        if start is None or start.began is None:
            continue
        if ready := lines.find_start(Period(service.name, start.node, start.began, result.ts)):
            outage.confirmed = result.ts
            outage.ended = Step(ready.ts, result.event, ready.is_coarse, ready.line)
            _move_last_change(service, result.event, ready)


def _list_latest_first(services: Sequence[Course]) -> Iterator[tuple[Downtime, Course]]:
    """Yield the outages in the order in which they get the limited searches."""
    outages = [(outage, service) for service in services for outage in service.outages]
    yield from sorted(outages, key=lambda pair: -pair[0].onset.ts)


def _move_last_change(service: Course, event: int | None, moment: Moment) -> None:
    """Give the last change of a service the same time as the outage that it began or ended."""
    if (changed := service.running.changed) and changed.event == event:
        service.running.changed = changed._replace(ts=moment.ts)


def _date_failures(store: Store, services: Sequence[Course], config: Config, lines: ServiceLines) -> None:
    """Move the beginning of the outages that a monitor found to the line with which the service ended."""
    found = [(outage, service) for outage, service in _list_latest_first(services) if outage.onset.sign == "monitor"]
    operations = read_witnesses(store).operations if found else ()
    found_stopped = {row.event for row in operations if row.result == "not running"}
    starts = TimeIndex(
        make_row(id=0, node=f"{service.name} {run.node}", ts=run.since)
        for service in (services if found else ())
        for run in service.runs
    )
    run_ends: dict[tuple[str, str, str, float | None], float] = {}
    for place, (outage, service) in enumerate(found):
        onset, period = outage.onset, _bound_failure(service.name, outage, starts)
        names = service.name, config.get(service.name, {}).get("type", "")
        end = _find_last_words(store, period, names) if place < MAX_SEARCHED else None
        if end is None and onset.event in found_stopped:  # the recovery had no running unit left to stop
            end = lines.find_unit_end(period)
        if end is None:
            continue
        seen = Onset.seen(end.ts, "last words", onset.event, is_coarse=onset.is_coarse or end.is_coarse)
        outage.onset = seen._replace(noticed=period.until, line=end.line)
        run_ends[service.name, outage.role, outage.source, onset.ts] = end.ts
    for service in services if run_ends else ():
        for place, run in enumerate(service.runs):
            if (until := run_ends.get((service.name, run.role, run.node, run.until))) is not None:
                service.runs[place] = run._replace(until=max(until, run.first_seen))


def _bound_failure(resource: str, outage: Downtime, starts: TimeIndex) -> Period:
    """Return the period in which a service ended, up to the result of the monitor that failed."""
    onset = outage.onset
    noticed = coalesce(onset.noticed, onset.latest)
    # The last good monitor began a moment before `earliest`, and a line of whole seconds is dated early.
    since = max(
        noticed - MAX_ONSET_SEARCH_S, noticed - LOSS_TO_PLAN_S if onset.earliest is None else onset.earliest - 1
    )
    if start := starts.last(f"{resource} {outage.source}", onset.latest - 1):
        since = max(since, start.ts)
    return Period(resource, outage.source, since, noticed)


def _find_last_words(store: Store, period: Period, names: Collection[str]) -> Moment | None:
    from pcmklog.state.resources.last_words import find_last_words  # noqa: PLC0415 - only where a monitor failed

    line = find_last_words(store, period.node, names, period.since, period.until)
    if line is None:
        return None
    is_coarse = line.ts % 1 == 0
    may_be_of_recovery = (is_coarse or period.until % 1 == 0) and line.ts > period.until - 1
    return None if may_be_of_recovery else Moment(line.ts, line.proof, is_coarse)


def _date_stops(store: Store, services: Sequence[Course], config: Config, lines: ServiceLines) -> None:
    """Move the beginning of the outages that began with the request for a stop to when it reached the service."""
    operations = read_witnesses(store).operations
    requests = {row.event for row in operations if (row.task, row.stage) == ("stop", "request")}
    unknown: list[tuple[Downtime, Period]] = []
    for outage, service in _list_latest_first(services):
        onset = outage.onset
        if onset.sign != "operation" or onset.event not in requests:
            continue
        stop = Period(service.name, outage.source, onset.ts, coalesce(outage.stopped, onset.ts + UNFINISHED_STOP_S))
        is_clean = outage.cause == "stopped" and outage.stopped is not None
        if service.name in config and (effect := lines.find_stop(stop)):
            sign = "slow stop" if is_clean and effect.ts - onset.ts >= SLOW_STOP_S else onset.sign
            seen = Onset.seen(effect.ts, sign, onset.event, is_coarse=effect.is_coarse)
            outage.onset, outage.stop_requested = seen._replace(line=effect.line), onset.ts
            _move_last_change(service, onset.event, effect)
        elif stop.until - stop.since >= SLOW_STOP_S:
            is_stopped_unit = outage.stopped is not None and config.get(service.name, {}).get("class") in UNIT_CLASSES
            if is_stopped_unit or (is_clean and service.name not in config):
                unknown.append((outage, stop))
    for outage, stop in unknown[:MAX_UNKNOWN_STOPS]:
        _bound_unknown_stop(store, outage, stop, is_configured=stop.resource in config)


def _bound_unknown_stop(store: Store, outage: Downtime, stop: Period, *, is_configured: bool) -> None:
    """Widen the beginning of a slow stop to the last unit that stopped then and may be the service.

    Without the configuration, that is any unit.  Otherwise, it is a unit of which only the description is known.
    """
    changes = read_unit_changes(store, stop.node, stop.since, stop.until)
    changes = [change for change in changes if not (is_configured and change.unit)]
    latest = max((change.ts for change in changes if change.action == "stopping"), default=stop.since)
    if latest - stop.since >= SLOW_STOP_S:
        sign = "slow stop" if outage.cause == "stopped" else outage.onset.sign
        outage.onset = outage.onset._replace(latest=latest, sign=sign)


def _bound_hung_primaries(store: Store, services: Sequence[Course], config: Config, lines: ServiceLines) -> None:
    """Widen the outages that began with the timeout of a monitor: the primary may have served until its stop."""
    found = [
        (outage, service)
        for outage, service in _list_latest_first(services)
        if (outage.role, outage.onset.sign) == ("promoted", "monitor") and service.name in config
    ]
    hung = {row.event for row in read_witnesses(store).operations if row.timed_out} if found else set()
    for outage, service in [pair for pair in found if pair[0].onset.event in hung][:MAX_SEARCHED]:
        onset, node = outage.onset, outage.source
        own = (run for run in service.runs if (run.role, run.node, run.until) == ("started", node, onset.ts))
        stopped = next((run.stopped for run in own), None)
        if stopped and (effect := lines.find_stop(Period(service.name, node, onset.latest, stopped))):
            outage.onset = onset._replace(latest=effect.ts)


def _bound_failed_checks(store: Store, services: Sequence[Course], config: Config, lines: ServiceLines) -> None:
    """Widen the outages that began with an error of a monitor, because the service may have run until its stop.

    After a timeout, that is assumed even if no line shows that the stop found the service, unless the stop failed too.
    If no stop reached the service before its node was fenced, it may have run until the fencing.
    """
    found = [
        (outage, service)
        for outage, service in _list_latest_first(services)
        if (outage.role, outage.onset.sign) == ("started", "monitor") and service.name in config
    ]
    operations = read_witnesses(store).operations if found else ()
    found_stopped = {row.event for row in operations if row.result == "not running"}
    timed_out = {row.event for row in operations if row.timed_out}
    clean_stops = {(row.resource, row.node, row.ts) for row in operations if row.task == "stop" and row.ok}
    for place, (outage, service) in enumerate(pair for pair in found if pair[0].onset.event not in found_stopped):
        onset = outage.onset
        stop = Period(service.name, outage.source, onset.latest, coalesce(outage.stopped, onset.latest))
        is_clean, was_hung = (stop.resource, stop.node, outage.stopped) in clean_stops, onset.event in timed_out
        has_only_failed_check = outage.stopped is None or not (is_clean or was_hung)
        if outage.stopped is not None and place < MAX_SEARCHED and (effect := lines.find_stop(stop)):
            outage.onset = onset._replace(latest=effect.ts)
        elif was_hung and is_clean:
            outage.onset = onset._replace(latest=stop.until)
        elif has_only_failed_check and (fenced := _find_fencing_of_running_node(store, outage)) is not None:
            outage.onset = onset._replace(latest=fenced)


def _find_fencing_of_running_node(store: Store, outage: Downtime) -> float | None:
    """Return when a fencing operation ended an outage's node, if that node was working until then."""
    until = outage.ended.ts if outage.ended else inf
    losses = (loss.onset for loss in find_node_losses(store) if loss.node == outage.source and loss.onset)
    first = next((onset for onset in losses if outage.onset.latest <= onset.latest <= until), None)
    return first.latest if first and first.sign == "fencing" else None
