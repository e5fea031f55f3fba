"""When a node ceased to run its resources, in each absence of the table `absence`.

The end of a node's log is only a lower bound, because a healthy node may log nothing for days, and the moment at which
its peers drop it is late by the token and consensus timeouts.  The peers' token timer dates the loss best: it started
when the token came by for the last time.  A node that still logged after that ran its resources until it was fenced or
reset.
"""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.times import is_after, unknown_first
from pcmklog.common.windows import FENCING_RACE_S, LOSS_TO_FENCING_S, QUICK_REBOOT_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex, load_event_times
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import add_columns, coalesce, get_first_field, group_rows, make_row
from pcmklog.state.config.cluster_windows import find_loss_detection_s, find_token_ms
from pcmklog.state.fencing.requests import FencingRow, list_spared_nodes, read_effective_fencings, read_fencings
from pcmklog.state.nodes.absences import Absence, read_absences, select_departures
from pcmklog.state.nodes.departures import Departure
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.nodes.returns import read_returns
from pcmklog.state.nodes.unseen_peers import find_separate_start
from pcmklog.state.onset import Onset, read_timeout
from pcmklog.state.sequences.daemon_run import parse_boot_duration, parse_int, read_runs
from pcmklog.store import Query, Row, Store, once

TOKEN_HOLD_SHARE = 0.2
"""The part of the token timeout for which an idle ring holds the token (totemconfig.c: 0.8 * token / 4.2)."""
MAX_QUIET_BOUND_S = 600.0  # a log that was quiet for longer gives no useful bound
EARLIEST_COROSYNC_S = 15.0  # from the first line of a boot to the start of Corosync
MAX_SEARCHED = 20
"""Of so many losses, the latest, the lines of all programs are read; of the others only the recognised ones."""
MANAGER_ROLES = ("controller", "executor", "remote")
STARTUP_KINDS = ("kernel.booted", "system.booted", "syslog.started", "corosync.started")
EARLY_TARGETS = ("local-fs-pre.target", "Preparation for Local File Systems", "sysinit.target", "System Initialization")
"""systemd's targets that begin a boot, by name and by description: one that was cut short may log no more."""
POLLS = """
select event as id, ts, timeout_text, interval from resource_operation
where kind in ('resource.timed_out', 'resource.ok', 'resource.action_sent') and ts <= $2
  and name = $1 and (stage = 'result' or task in ('monitor', 'probe'))
order by ts desc, id desc limit 20
"""
DIGITS = Query("select node, max(digits) as digits from event where role in ('messaging', 'controller') group by node")


class NodeLoss(NamedTuple):
    """A node that was lost, fenced or reset.

    From `since` on the logs no longer show that its resources ran.  `onset` is when they ended; it is None if the
    machine ran on and nothing manages them any more.  By `silent_by` it had certainly stopped responding.
    `unseen_since` is the start of the peer that fenced the running node because it could not see it.
    """

    node: str
    since: float
    onset: Onset | None
    event: int | None
    last_line: float | None = None
    silent_by: float | None = None
    unseen_since: float | None = None


class _Signs(NamedTuple):
    """The rows that show one loss; at least one of them is there."""

    node: str
    departure: Departure | None
    fencing: FencingRow | None
    boot: Row | None

    @property
    def departed(self) -> float | None:
        return self.departure.ts if self.departure else None

    @property
    def off(self) -> float | None:
        """When the machine had certainly been off."""
        times = (self.fencing.ended if self.fencing else None, self.boot and self.boot.ts)
        return min(filter(None, times), default=None)

    @property
    def event(self) -> int | None:
        first = self.departure.event if self.departure else self.fencing.events[0] if self.fencing else None
        found: int | None = coalesce(first, self.boot and self.boot.last_event)
        return found


class _Silence(NamedTuple):
    """When a peer's token timer expired, and when it had started if the timeout is known."""

    expired: float
    began: float | None
    event: int

    @property
    def by(self) -> float:
        """When the node had certainly stopped responding."""
        return self.expired if self.began is None else self.began + TOKEN_HOLD_SHARE * (self.expired - self.began)


@once_per_bundle
def find_node_losses(store: Store) -> list[NodeLoss]:
    """Return the losses in order of time."""
    every = sorted(_collect_signs(store), key=lambda signs: -coalesce(signs.departed, signs.off))
    if not every:
        return []
    dater = _LossDater(store)
    found = [*filter(None, (dater.date(signs, search=n < MAX_SEARCHED) for n, signs in enumerate(every)))]
    if store.has("kernel.panicked"):
        found = [loss for own in group_rows(found, "node").values() for loss in _narrow_panics(store, own)]
    return sorted(found, key=lambda loss: (loss.since, loss.node))


def _narrow_panics(store: Store, losses: Sequence[NodeLoss]) -> Iterator[NodeLoss]:
    """Yield the losses of one node; where its kernel panicked, nothing ran on until the fencing."""
    from pcmklog.state.nodes.ends.consoles import date_panics  # noqa: PLC0415 - only where a kernel panicked

    panics = [*date_panics(store, losses[0].node, [*filter(None, map(_assume_panic, losses))])]
    for loss in losses:
        has_panicked = loss.onset and any(loss.onset.ts <= at <= loss.onset.latest for at in panics)
        yield loss._replace(onset=_assume_panic(loss)) if has_panicked else loss


def _assume_panic(loss: NodeLoss) -> Onset | None:
    """Return the onset of a loss if the whole machine ended when it stopped responding."""
    if loss.onset is None or loss.onset.sign != "no response" or loss.silent_by is None:
        return loss.onset
    return loss.onset.no_later_than(loss.silent_by)._replace(sign="last line")


def date_absence(store: Store, absence: Absence) -> float:
    """Return when a node left; where its log only breaks off, `left` is just the last line of a quiet node."""
    known = min(filter(None, (absence.lost, absence.fenced)), default=absence.left)
    if known <= absence.left:
        return absence.left
    if (absence.node, absence.left) in _list_logged_ends(store):
        return absence.left
    onset = _index_onsets(store).first(absence.node, absence.left - SAME_MOMENT_S)
    return max(absence.left, min(known, onset.ts if onset else known))


@once
def _list_logged_ends(store: Store) -> set[tuple[str, float | None]]:
    return {(run.node, run.ended) for run in read_runs(store) if run.role == "messaging" and run.how != "lost"}


@once
def _index_onsets(store: Store) -> TimeIndex:
    return TimeIndex(make_row(id=0, node=one.node, ts=one.onset.ts) for one in find_node_losses(store) if one.onset)


def _collect_signs(store: Store) -> Iterator[_Signs]:
    """Yield the departure, the fencing and the boot of each absence; a node may be fenced or reset again in one."""
    fencings = {row.id: row for row in read_effective_fencings(store) if row.ended}
    boots = {row.event: add_columns(row, id=row.event) for row in store.table("boot") if None not in (row.last, row.ts)}
    near_boots = TimeIndex(boots.values())

    def take_boot(node: str, since: float, until: float) -> Row | None:
        boot = near_boots.first(node, since)
        return boots.pop(boot.id, None) if boot and boot.last <= until + SAME_MOMENT_S else None

    for absence in read_absences(store):
        for row in select_departures(store, absence)[:1]:
            fenced, back = fencings.pop(absence.fencing or 0, None), coalesce(row.back, absence.rejoined, inf)
            until = max(back, fenced.ended or back) if fenced else back  # it may rejoin before the device acts
            yield _Signs(row.node, row, fenced, take_boot(row.node, row.ts - QUICK_REBOOT_S, until))
    for fencing in fencings.values():
        notified = coalesce(fencing.notified, fencing.ended)
        yield _Signs(
            fencing.target, None, fencing, take_boot(fencing.target, coalesce(fencing.tried, notified), notified)
        )
    yield from (_Signs(boot.node, None, None, boot) for boot in boots.values())


def _find_result_end(fencing: FencingRow) -> float:
    """Return the time after which a line certainly follows the result of a fencing."""
    if fencing.ended is None:
        return inf
    return fencing.ended + 1 if fencing.ended.is_integer() else fencing.ended


class _LossDater:
    """Dates losses; holds the rows that they are looked up in."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._detection_s = find_loss_detection_s(store)
        self._nodes = [node.name for node in store.table("node")]
        self._tokens = TimeIndex(store.events("totem.token_lost"))
        self._warnings = TimeIndex(store.events("totem.token_late"))
        self._rings = TimeIndex(store.events("totem.membership_formed", "plugin.membership_stable"))
        targets = (one for one in store.events("systemd.target_reached") if one.pid == 1)
        early = (one for one in targets if one.fields.get("target", "").startswith(EARLY_TARGETS))
        self._startups = TimeIndex([*store.events(*STARTUP_KINDS), *early])
        self._survivals = TimeIndex(store.events("pacemaker.messaging_lost", "corosync.unloading", "corosync.exited"))
        self._link_losses = TimeIndex(store.events("kernel.link_down"))
        asked = [row for row in read_fencings(store) if row.origin and row.tried is not None]
        unanswered = (row for row in asked if row.outcome == "no result")
        self._unanswered = TimeIndex(add_columns(row, node=row.target, ts=row.tried) for row in unanswered)
        self._fenced = TimeIndex(add_columns(row, node=row.target, ts=row.ended) for row in asked if row.is_done)
        runs = [run for run in read_runs(store) if run.role in MANAGER_ROLES]
        self._minders = TimeIndex(add_columns(run, ts=run.last) for run in runs)
        states = store.events("node.state", "node.status")
        lost = (e for e in states if e.fields.get("state") == "lost" and "cache_refresh" not in e.text)
        self._reports = TimeIndex(
            make_row(id=event.id, node=get_first_field(event, "node"), ts=event.ts) for event in lost
        )
        self._errors = {row.node: row.error_s or 0.0 for row in store.table("clock")}
        self._precise = {row.node for row in store.rows(DIGITS) if row.digits > 0}

    def date(self, signs: _Signs, *, search: bool) -> NodeLoss | None:
        """Return the loss; None if Pacemaker carried on there, so that its own log tells what ran."""
        node, row, off = signs.node, signs.departure, signs.off
        unseen_since = find_separate_start(self._store, signs.fencing, search=search) if signs.fencing else None
        noticed = self._find_noticed(signs, is_unseen=unseen_since is not None)
        silence = self._find_silence(signs, noticed)
        missed = silence.by if silence else noticed  # a later line shows that the node outlived its loss
        search_from = coalesce(silence and silence.began, missed) if search else None
        last = self._find_last_line(signs, search_from)
        if missed and noticed and off and self._has_risen(node, noticed, off):  # its later lines are of a new boot
            signs = signs._replace(boot=None, departure=row and row._replace(back=noticed))
            last = self._find_last_line(signs, search_from)
        is_planned = bool(row and row.is_planned)
        is_cut_off = off is not None and self._was_cut_off(node, missed, last)
        if missed is not None and not is_planned and not is_cut_off and not self._has_survived(node, missed, last):
            onset = self._date_silence(signs, silence, missed, last)
            onset = onset.no_later_than(signs.boot.ts) if signs.boot else onset
            since = max(onset.ts, coalesce(last, -inf))
        elif off is not None and not _has_left_long_before(row, off):
            onset = self._date_reset(signs, off, last)
            since = coalesce(onset.earliest, onset.ts)
            onset = self._widen_reset(node, onset, silence, last, is_cut_off=is_cut_off)
        else:
            return NodeLoss(node, row.ts, None, row.event, last) if row and not self._is_managed(row) else None
        onset = self._add_observation(onset, row, noticed, since)
        return NodeLoss(node, min(since, onset.latest), onset, signs.event, last, missed, unseen_since)

    def _widen_reset(
        self, node: str, onset: Onset, silence: _Silence | None, last: float | None, *, is_cut_off: bool
    ) -> Onset:
        """Return the onset of a reset, with an earlier bound if clients may have lost the node before the reset."""
        since = coalesce(onset.earliest, onset.ts)
        if is_cut_off:  # so were its clients
            return onset._replace(earliest=last)
        if paused := self._find_pause(node, since):
            return onset._replace(earliest=paused)
        if silence and self._tokens.has(node, silence.expired - SAME_MOMENT_S, silence.expired + SAME_MOMENT_S):
            # It lost its peers as they lost it: clients may have been cut off as well.
            return onset._replace(earliest=min(since, coalesce(silence.began, silence.expired)))
        return onset

    def _add_observation(self, onset: Onset, departure: Departure | None, noticed: float | None, since: float) -> Onset:
        """Return the onset with the time when the cluster noticed the loss and the precision of the observers' logs."""
        observers = {departure.observer} if departure else {*self._nodes}
        if noticed is not None and noticed < since - LOSS_TO_FENCING_S:  # it ran on for long
            noticed = None
        return onset._replace(noticed=noticed, is_coarse=self._precise.isdisjoint(observers))

    def _has_risen(self, node: str, noticed: float, off: float) -> bool:
        """Return whether a lost node was silent until it started Corosync anew, and was fenced only then."""
        start = read_returns(self._store)[node].find_first(["corosync"], noticed + SAME_MOMENT_S, off + SAME_MOMENT_S)
        return bool(
            start
            and unknown_first(load_event_times(self._store)[node].last(before=start.ts - EARLIEST_COROSYNC_S)) < noticed
        )

    def _find_pause(self, node: str, ended: float) -> float | None:
        """Return since when the whole machine had stood still, if it did shortly before its end."""
        whole = (pause for pause in find_pauses(self._store) if pause.extent in ("machine", "all-silent"))
        own = ((pause.ended, pause.seconds) for pause in whole if pause.node == node and pause.ended)
        return next((woke - seconds for woke, seconds in own if 0 <= ended - woke <= QUICK_REBOOT_S), None)

    def _is_managed(self, departure: Departure) -> bool:
        """Return whether the daemons that log the results of operations outlived the departure."""
        back = coalesce(departure.back, inf)
        # A node that its fencing has spared keeps running, even if its Pacemaker has nothing more to log.
        is_spared = departure.node in list_spared_nodes(self._store)
        runs = self._minders.between(
            [departure.node], departure.ts + (-SAME_MOMENT_S if is_spared else SAME_MOMENT_S), inf
        )
        return any(not is_after(run.began, departure.ts) and (run.ts < back or run.how != "lost") for run in runs)

    def _has_survived(self, node: str, missed: float, last: float | None) -> bool:
        """Return whether the machine ran on: it logged after its peers missed it, or logged the end of Corosync."""
        if last is None:
            return False
        slack = SAME_MOMENT_S + self._errors.get(node, 0.0)
        return last > missed + slack or self._survivals.has(node, last - QUICK_REBOOT_S, last)

    def _was_cut_off(self, node: str, missed: float | None, last: float | None) -> bool:
        """Return whether the log of a node ends with the loss of its network, which explains why it was missed."""
        if missed is None or last is None or abs(missed - last) > self._detection_s:
            return False
        return self._link_losses.has(node, last - SAME_MOMENT_S, last)

    def _find_noticed(self, signs: _Signs, *, is_unseen: bool) -> float | None:
        """Return when the cluster found that the node was gone; None if the node ran until it was fenced.

        Pacemaker also reports a node as lost because it has fenced that node.  Such a report is no sign of a failure.
        """
        fencing = signs.fencing
        asked = coalesce(fencing.wanted, fencing.ended) if fencing else None
        if fencing is None or asked is None:
            return signs.departed
        until = asked + SAME_MOMENT_S
        if is_unseen or not fencing.is_startup:  # the target of another startup fencing may have been down for long
            until = min(until, _find_result_end(fencing))
        if signs.departure:
            return signs.departure.ts if signs.departure.ts <= until else None
        if is_unseen:
            return None
        reports = self._reports.between([signs.node], asked - QUICK_REBOOT_S, until)
        return next((float(row.ts) for row in reports), None)

    def _find_silence(self, signs: _Signs, noticed: float | None) -> _Silence | None:
        """Return the token timeout with which the peers began to miss the node."""
        peers = [node for node in self._nodes if node != signs.node]
        if noticed is not None:
            observers = [signs.departure.observer] if signs.departure else peers
            rings = self._rings.between(observers, noticed - self._detection_s, noticed - SAME_MOMENT_S)
            span = rings[-1].ts if rings else noticed - self._detection_s, noticed + 1
            tokens = self._tokens.between(observers, *span) or self._tokens.between(peers, *span)
        elif signs.boot and not signs.fencing:  # it was up again before they had formed a membership without it
            tokens = self._tokens.between(
                peers, max(signs.boot.last, signs.boot.ts - QUICK_REBOOT_S), signs.boot.ts + QUICK_REBOOT_S
            )
        else:
            return None
        if not tokens:
            return None
        silence = _Silence(tokens[0].ts, self._find_last_token(tokens[0]), tokens[0].id)
        return silence if signs.off is None or coalesce(silence.began, silence.expired) <= signs.off else None

    def _find_last_token(self, timeout: Row) -> float | None:
        """Return when the token had come by for the last time before it timed out."""
        if ms := parse_int(timeout.fields.get("ms")):
            return float(timeout.ts - ms / 1000)
        warning = self._warnings.last(timeout.node, timeout.ts)
        waited = (parse_int(warning.fields.get("ms")) or 0) / 1000 if warning else 0.0
        if warning and timeout.ts - warning.ts <= waited:
            return float(warning.ts - waited)
        ms = find_token_ms(self._store, timeout.node)
        return timeout.ts - ms / 1000 if ms else None

    def _find_last_line(self, signs: _Signs, search_from: float | None) -> float | None:
        """Return the time of the node's last line before it was off or back; `search_from` on, of any program."""
        until = min(coalesce(signs.departure and signs.departure.back, inf), coalesce(signs.off, inf) + SAME_MOMENT_S)
        since = signs.boot.last if signs.boot else coalesce(search_from, signs.departed)
        if since is not None and (startup := self._startups.after(signs.node, since)):
            # The syslog daemon starts late.
            of_boot = self._startups.between([signs.node], startup.ts, startup.ts + QUICK_REBOOT_S)
            starts = (row.ts - parse_boot_duration(row.fields.get("duration", "")) for row in of_boot)
            until = min(until, min(starts) - SAME_MOMENT_S)
        last = load_event_times(self._store)[signs.node].last(before=until)
        last = max(last or -inf, signs.boot.last) if signs.boot else last
        if last is not None and search_from is not None and (begin := max(last, search_from - SAME_MOMENT_S)) < until:
            from pcmklog.state.host.logs.lines import read_lines  # noqa: PLC0415 - only where a node was lost

            lines = read_lines(self._store, signs.node, begin, min(until, begin + self._detection_s))
            last = max([last, *(line.ts for line in lines if line.node == signs.node)])
        return last

    def _date_silence(self, signs: _Signs, silence: _Silence | None, missed: float, last: float | None) -> Onset:
        """Date the loss of a node that showed no sign of life after its peers missed it."""
        event = silence.event if silence else signs.event
        if last is not None and missed - last <= SAME_MOMENT_S and (silence is None or silence.began is None):
            return Onset.seen(min(last, missed), "last line", event)
        if polled := self._date_poll(signs.node, missed, last):
            return polled
        if silence is None or silence.began is None:
            return Onset(
                missed, last if last and missed - last <= MAX_QUIET_BOUND_S else None, missed, "noticed", event
            )
        if last is not None and last >= silence.began - 1:  # its log breaks off as it stops responding
            return Onset.seen(min(last, silence.expired), "last line", event)
        # Only Corosync may have hung: then the resources ran until the node was switched off.
        latest = coalesce(signs.off, signs.departed, silence.expired)
        return Onset(silence.began, silence.began, max(latest, silence.began), "no response", event)

    def _date_poll(self, node: str, missed: float, last: float | None) -> Onset | None:
        """Date the loss of a remote node: it answered one monitor of its connection, and not the next."""
        polls = (
            self._store.rows(POLLS, node, missed + SAME_MOMENT_S) if self._store.has("controller.remote_lost") else []
        )
        timed_out = (row for row in polls[:3] if row.ts >= missed - SAME_MOMENT_S and row.timeout_text)
        timeout = next((read_timeout(row.timeout_text) for row in timed_out), None)
        interval = next((row.interval for row in polls if row.interval), None)
        if not timeout or not interval:
            return None
        began = max(missed - timeout, coalesce(last, -inf))
        return Onset.between(max(began - interval, coalesce(last, -inf)), began, "noticed", polls[0].id)

    def _date_race(self, signs: _Signs, off: float, last: float | None) -> Onset | None:
        """Date the end of a node whose fencing has no result because it had just fenced the node that asked.

        That node's agent ran only until its own fencing, and the device is taken to be as fast for both.
        """
        if signs.fencing or last is None:
            return None
        for request in self._unanswered.between([signs.node], last - FENCING_RACE_S, last + SAME_MOMENT_S):
            for won in self._fenced.between([request.origin], request.ts - SAME_MOMENT_S, request.ts + FENCING_RACE_S):
                latest = min(off, won.ended + (won.ended - won.tried))
                if won.origin == signs.node and (earliest := max(last, request.ts)) <= latest:
                    return Onset.between(earliest, latest, "fencing", signs.event)
        return None

    def _date_reset(self, signs: _Signs, off: float, last: float | None) -> Onset:
        """Date the end of a machine that ran until it was fenced or reset."""
        if raced := self._date_race(signs, off, last):
            return raced
        earliest = last
        if (
            signs.fencing and "sbd" not in load_event_times(self._store)[signs.node].roles
        ):  # a watchdog does not wait for it
            earliest = max(last or -inf, coalesce(signs.fencing.tried, signs.fencing.wanted, off))
        earliest = min(coalesce(earliest, off), off)
        if off - earliest <= SAME_MOMENT_S and signs.fencing:
            return Onset.seen(earliest, "fencing", signs.event)
        return Onset.between(earliest, off, "fencing" if signs.fencing else "last line", signs.event)


def _has_left_long_before(departure: Departure | None, off: float) -> bool:
    """Return whether a node left as planned, too long before it was off for fencing to explain the departure."""
    return bool(departure and departure.is_planned and off - departure.ts > LOSS_TO_FENCING_S)
