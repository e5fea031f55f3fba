"""Turn the runs of the cluster's daemons on a node into phases for the charts: starts, running, pauses and ends.

The logs often lack the start or the end of a run.  A `Life` is a run with both times filled in, as far as the logs
support them.  `list_daemon_phases` returns the phases of one daemon, and `list_pacemaker_phases` those of all of
Pacemaker's daemons together.

`run.how` says how a run ended (see `state/sequences/run_tracker.py`):

- "stopped" on request, "exited" by itself, "killed" by a signal, or "lost" without any message about its end.
- "failed" or "refused" during its start, or "unknown" for an attempt to start that logged no result.
- "running" if the logs show no end.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_STARTUP_S, ROUNDING_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.parsers.daemons import PACEMAKER_CHILDREN, get_family
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, NO_START, DaemonRunRow, map_runs, read_runs
from pcmklog.state.sequences.record import BAD_OUTCOMES, SequenceRecord, list_sequences
from pcmklog.state.sequences.start_failure import PACEMAKER
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.timeline.phases.lookup import find_logged, find_near_entry, index_sequences, list_entries, list_logged
from pcmklog.timeline.phases.model import Frame, Phase, SpanIndex

MAIN_ROLES = (MCP, "controller", "remote")  # Pacemaker runs while one of these does
FAULTS = ("killed", "exited", "failed", "refused")
ENDS = ("daemon-killed", "daemon-exited", "daemon-failed", "daemon-vanished", "start-failed")
SHORT_RUN_S = 30.0  # a run that fails within this time is a short failure
MIN_LOOP = 5  # this many short failures in a row are shown as one phase
JOINED, STOPPED = "joined", "Pacemaker stopped"  # the steps that complete a startup and a shutdown


class Life(NamedTuple):
    """A run of a daemon, with the time for which the logs show it, and the entry of an unexpected `end`."""

    run: DaemonRunRow
    since: float
    until: float
    end: Entry | None

    @property
    def has_started(self) -> bool:
        """Whether it is more than an attempt to start."""
        return self.run.how not in NO_START

    @property
    def is_short_failure(self) -> bool:
        """Whether it failed soon after its start."""
        return self.run.how in FAULTS and self.until - self.since <= SHORT_RUN_S


def select_lives(store: Store, node: str, frame: Frame) -> list[Life]:
    """Return the runs of the daemons on a node that reach into a time range."""
    return _index_lives(store).select(node, frame)


def cite_any_daemon(store: Store, node: str, frame: Frame) -> int | None:
    """Return a line of a daemon that ran in a time range, and so shows that its host did."""
    inside = (
        life for life in select_lives(store, node, frame) if life.since < frame.until and frame.since < life.until
    )
    return next((coalesce(life.run.began_event, life.run.last_event) for life in inside), None)


@once
def _index_lives(store: Store) -> SpanIndex[Life]:
    # Some versions log no more of pacemakerd than that it was invoked.  It has died only if no step followed.
    dead = {
        sequence.mcp for sequence in list_sequences(store) if not sequence.steps and sequence.outcome in BAD_OUTCOMES
    }
    runs = (run for run in read_runs(store) if run.how != "unknown" or run.id in dead)
    by_daemon = group_rows((run for run in runs if _find_first_time(run) is not None), "node", "daemon")
    lives = (life for series in by_daemon.values() for life in _date_runs(store, sorted(series, key=_find_first_time)))
    return SpanIndex(lives, lambda life: (life.run.node, life.since, life.until))


def _date_runs(store: Store, runs: Sequence[DaemonRunRow]) -> Iterator[Life]:
    """Yield the successive runs of one daemon, also if their starts or ends are not logged."""
    previous_end = -inf
    for place, run in enumerate(runs):
        since = first = _find_first_time(run)
        if run.began is None and run.how not in NO_START:
            since = min(max(_find_earliest_start(store, run), previous_end), first)
        end = _find_end(store, run)
        is_replaced = place + 1 < len(runs) and runs[place + 1].how not in NO_START
        until = _find_last_time(store, run, end, is_replaced=is_replaced)
        yield Life(run, since, max(until, since), end)
        if run.how not in NO_START:
            previous_end = until


def _find_last_time(store: Store, run: DaemonRunRow, end: Entry | None, *, is_replaced: bool) -> float:
    """Return until when the logs show a run.  It `is_replaced` if the next run of the same daemon did start."""
    if end and not end.is_coarse:  # within a whole second, the run keeps its place among the other steps
        return end.ts
    last_seen: float = coalesce(run.last, _find_first_time(run))
    if run.how != "running":
        return last_seen if run.ended is None else run.ended
    if is_replaced:  # the run did end, but the lines about its end are missing
        return last_seen
    return find_logged(store, run.node, last_seen).until


def _find_first_time(run: DaemonRunRow) -> float:
    return coalesce(run.began, run.ready, run.stopping, run.last, run.ended)  # type: ignore[no-any-return]


def _find_earliest_start(store: Store, run: DaemonRunRow) -> float:
    """Return since when a daemon may have run whose start is not logged."""
    first = _find_first_time(run)
    since = find_logged(store, run.node, first).since
    if run.role not in PACEMAKER_CHILDREN or run.adopted:
        return since
    # Pacemaker's daemons cannot be older than the last startup of the whole stack.
    for sequence in index_sequences(store).select(run.node, Frame(since, first)):
        if sequence.kind == "startup" and sequence.has_pacemaker and "messaging" in sequence.layers:
            since = max(since, find_pacemaker_start(store, sequence)[0])
    return since


def find_pacemaker_start(store: Store, sequence: SequenceRecord) -> tuple[float, int | None]:
    """Return the time and the line at which Pacemaker's part of a sequence began."""
    steps = (step for step in sequence.steps if "pacemaker" in (get_family(step.daemon), get_family(step.process)))
    starts: list[tuple[float, int | None]] = [(step.ts, step.event) for step in steps]
    run = map_runs(store).get(sequence.mcp)
    if run and run.began is not None and run.began >= sequence.began:  # some versions log no step of pacemakerd
        starts.append((run.began, run.began_event))
    first_event = sequence.steps[0].event if sequence.steps else None
    return min(starts, key=lambda start: start[0], default=(sequence.began, first_event))


def _find_end(store: Store, run: DaemonRunRow) -> Entry | None:
    """Return the entry of a daemon's unexpected end.  One line can show the ends of several daemons."""
    if run.how not in FAULTS:
        return None
    entries = _map_ends(store).get(coalesce(run.ended_event, run.refused_event), ())
    return next((end for end in entries if end.kind == "start-failed" or end.details.program == run.daemon), None)


@once
def _map_ends(store: Store) -> dict[Proof, list[Entry]]:
    ends: dict[Proof, list[Entry]] = {}
    for entry in read_timeline(store):
        if entry.kind in ENDS:
            ends.setdefault(entry.proofs[0], []).append(entry)
    return ends


def list_daemon_phases(store: Store, lives: Sequence[Life]) -> Iterator[Phase]:
    """Yield the phases of some runs of one daemon.  A loop of failed runs is one phase."""
    single, loops = [], []
    for is_short_failure, group in groupby(lives, lambda life: life.is_short_failure):
        series = [*group]
        if is_short_failure and len(series) >= MIN_LOOP:
            loops.append(series)
        else:
            single += series
    yield from _list_attempts(single)
    yield from _list_running(store, single)
    for life in single:
        yield from filter(None, (_find_start(store, life), _find_stop(store, life)))
    yield from filter(None, map(_classify_end, single))
    yield from (_join_loop(loop, single) for loop in loops)


def _join_loop(lives: Sequence[Life], others: Iterable[Life]) -> Phase:
    first, since = lives[0].run, lives[0].since
    follows_failure = any(life.run.how in FAULTS and 0 <= since - life.until <= SHORT_RUN_S for life in others)
    proof = coalesce(first.refused_event, first.ended_event, first.last_event)
    until = max(life.until for life in lives)
    return Phase("loop-continued" if follows_failure else "loop", since, until, proof, first.node, number=len(lives))


def _list_attempts(lives: Iterable[Life]) -> Iterator[Phase]:
    """Yield the attempts to start that came to nothing.  An attempt that was refused at once has only its end."""
    for run, since, until, _ in lives:
        if run.how == "unknown" and since == until and since.is_integer():  # it happened within this whole second
            yield Phase("start-attempt", since, since + ROUNDING_S, run.began_event, run.node)
        elif run.how == "unknown" or (run.how == "refused" and since < until):
            yield Phase("start-attempt", since, until, run.began_event, run.node)


def _list_running(store: Store, lives: Iterable[Life]) -> Iterator[Phase]:
    """Yield when daemons ran, as far as the logs of their node cover that time."""
    for run, since, until, _ in (life for life in lives if life.has_started):
        proof = coalesce(run.began_event, run.last_event, run.ended_event)
        yield from Phase("running", since, until, proof, run.node).clip(list_logged(store, run.node))
        for pause in list_machine_pauses(store, run.node, Frame(since, until)):
            yield from pause.clip([Frame(since, until)])


def _find_start(store: Store, life: Life) -> Phase | None:
    """Return the phase from a daemon's start until it was ready.

    For example, pacemakerd logs "Respawning" at 10:00:05.2, and the new process logs its start at 10:00:05.4.  The
    phase is then a respawn from 10:00:05.2.  If the respawn is logged only at 10:00:06, this process has already died.
    """
    run = life.run
    if run.began is None or not life.has_started:
        return None
    ready = min(max(coalesce(run.ready, run.began), run.began), life.until)
    respawn = find_near_entry(store, ["daemon-respawned"], run.node, run.began, run.daemon)
    if respawn is None or int(respawn.ts) > run.began:  # a later entry announces the next run
        return Phase("start", run.began, ready, run.began_event, run.node)
    began = run.began if respawn.is_coarse else respawn.ts
    return Phase("respawn", began, max(began, ready), respawn.proofs[0], run.node)


def _find_stop(store: Store, life: Life) -> Phase | None:
    run, since, until, _ = life
    if run.role == MESSAGING:  # Pacemaker's plugin can hold up the stop of Corosync
        for refusal in list_entries(store, ["stop-refused"], run.node, Frame(since, until)):
            return Phase("stop-refused", refusal.ts, until, refusal.proofs[0], run.node)
    if run.how == "stopped":
        proof = coalesce(run.stopping_event, run.ended_event, run.last_event)
        return Phase("stop", min(coalesce(run.stopping, until), until), until, proof, run.node)
    if run.stopping is not None:
        return Phase("stopping", run.stopping, until, run.stopping_event, run.node)
    return None


def _classify_end(life: Life) -> Phase | None:
    """Return the moment of an unexpected end."""
    run, _, until, end = life
    proof = end.proofs[0] if end else coalesce(run.refused_event, run.ended_event, run.last_event)
    if end is None and run.how == "stopped" and run.status:
        return Phase("stopped-with-status", until, until, run.ended_event, run.node, number=run.status)
    # The timeline has no entry for the failed start of a child daemon.
    is_failed_start = end.kind == "start-failed" if end else run.how in ("failed", "refused")
    if is_failed_start:
        return Phase("start-refused" if run.how == "refused" else "start-failed", until, until, proof, run.node)
    if end is None:
        return None
    if end.kind == "daemon-exited" or run.how == "exited":
        return Phase("exited", until, until, proof, run.node, number=end.details.status or None)
    signal = end.details.signal
    return Phase("killed" if signal else "terminated", until, until, proof, run.node, number=signal)


def list_pacemaker_phases(store: Store, node: str, lives: Sequence[Life], frame: Frame) -> Iterator[Phase]:
    """Yield the phases of Pacemaker as a whole, from the `lives` of its daemons and from the node's sequences."""
    started = [life for life in lives if life.has_started]
    parents = [life for life in lives if life.run.role == MCP]
    yield from _list_attempts(parents)
    main = [life for life in started if life.run.role in MAIN_ROLES] or started
    yield from _list_running(store, reversed(main))  # so the line of the oldest daemon is cited
    sequences = index_sequences(store).select(node, frame) if started else []
    for sequence in sequences:
        if sequence.has_pacemaker and sequence.steps:
            phase = _find_startup(store, sequence) if sequence.kind == "startup" else _find_shutdown(sequence)
            # The steps give the times only roughly.
            began = _date_by_entry(store, ["software-started", "software-stopping"], node, phase.began)
            ended = _date_by_entry(store, ["software-stopped"], node, phase.ended)
            yield phase._replace(began=began, ended=max(began, ended))
    yield from filter(None, map(_classify_end, parents))


def _date_by_entry(store: Store, kinds: Sequence[str], node: str, at: float) -> float:
    entry = find_near_entry(store, kinds, node, at, PACEMAKER)
    return entry.ts if entry and not entry.is_coarse else at


def _find_startup(store: Store, startup: SequenceRecord) -> Phase:
    """Return the start of Pacemaker.  A step that is logged only hours later does not show that it took so long."""
    steps = [step for step in startup.steps if get_family(step.daemon) == "pacemaker"] or startup.steps
    (began, proof), joined = find_pacemaker_start(store, startup), startup.find_step(JOINED)
    if joined and 0 <= joined.ts - began <= LONGEST_STARTUP_S:
        return Phase("start-and-join", began, joined.ts, proof, startup.node)
    if startup.outcome == "incomplete" and startup.ended - began > ROUNDING_S:
        return Phase("not-joined", began, startup.ended, proof, startup.node)
    last = max([began, *(step.ts for step in steps if step.ts - began <= LONGEST_STARTUP_S)])
    return Phase("start" if startup.outcome == "complete" else "starting", began, last, proof, startup.node)


def _find_shutdown(shutdown: SequenceRecord) -> Phase:
    first = next((step for step in shutdown.steps if get_family(step.daemon) == "pacemaker"), shutdown.steps[0])
    began = min(first.ts, shutdown.ended)
    if stopped := shutdown.find_step(STOPPED):
        return Phase("stop", began, max(stopped.ts, began), first.event, shutdown.node)
    kind = "stop" if shutdown.outcome == "complete" else "shutdown-unfinished"
    return Phase(kind, began, shutdown.ended, first.event, shutdown.node)


def list_corosync_pauses(store: Store, node: str, frame: Frame) -> list[Phase]:
    """Return the times in which Corosync was not scheduled on a node."""
    return _index_pauses(store).select(node, frame)


def list_machine_pauses(store: Store, node: str, frame: Frame) -> Iterator[Phase]:
    """Yield the pauses in which no other program of the node logged anything either."""
    for pause in list_corosync_pauses(store, node, frame):
        if pause.proof in _list_silent_pause_events(store):
            yield pause._replace(kind="no-messages")


@once
def _index_pauses(store: Store) -> SpanIndex[Phase]:
    """Return the pauses by node.  Corosync logs a pause and its length when the pause is over."""
    pauses = (
        Phase("not-scheduled", entry.ts - entry.details.seconds, entry.ts, entry.proofs[0], entry.node)
        for entry in read_timeline(store)
        if entry.kind == "software-paused" and entry.details.seconds
    )
    return SpanIndex(pauses, lambda pause: (pause.node, pause.began, pause.ended))


@once
def _list_silent_pause_events(store: Store) -> set[int]:
    silent = (pause for pause in find_pauses(store) if pause.extent in ("machine", "all-silent"))
    return {event.id for pause in silent for event in pause.events}
