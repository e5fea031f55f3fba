"""The rows of Corosync and Pacemaker on a node, and those of single daemons."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import LONGEST_STARTUP_S, ROUNDING_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.parsers.daemons import PACEMAKER_CHILDREN, get_family
from pcmklog.report.chart.content.entries import SAME_EVENT_S, list_citing_entries, list_entries
from pcmklog.report.chart.content.history import SpanIndex, find_logged, index_sequences, list_logged
from pcmklog.report.chart.content.pauses import list_corosync_pauses, list_machine_pauses
from pcmklog.report.chart.content.tracks import (
    Frame,
    Period,
    Track,
    group_alike,
    intersect_periods,
    label,
    merge_tracks,
    name_all,
    stack_periods,
)
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, NO_START, DaemonRunRow, read_runs
from pcmklog.state.sequences.record import BAD_OUTCOMES, SequenceRecord, list_sequences
from pcmklog.state.sequences.start_failure import PACEMAKER
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry

MEMBERSHIP_ROLES = {MESSAGING: "Corosync", "heartbeat": "Heartbeat"}
MAIN_ROLES = (MCP, "controller", "remote")  # Pacemaker runs while one of these does
FAULTS = ("killed", "exited", "failed", "refused")
ENDS = ("daemon-killed", "daemon-exited", "daemon-failed", "daemon-vanished", "start-failed")
MAX_ROWS = 6  # of daemons that ended in an unusual way; Pacemaker has as many children
MAX_DEPTH = 4
MIN_LOOP, SHORT_RUN_S = 5, 30.0  # so many runs that failed within this time share a bar
PLUGIN_VERSIONS = {"plugin-v0": "ver: 0", "plugin-v1": "ver: 1"}
JOINED, STOPPED = "joined", "Pacemaker stopped"  # steps


class _Life(NamedTuple):
    """A run of a daemon, with the time for which the logs show it, and the entry of an unexpected `end`."""

    run: DaemonRunRow
    since: float
    until: float
    end: Entry | None


def build_daemon_tracks(store: Store, node: str, frame: Frame) -> list[Track]:
    """Return the rows of the membership layer and of Pacemaker, and of the daemons that ended unexpectedly."""
    lives = _index_lives(store).select(node, frame)
    tracks = []
    for role, title in MEMBERSHIP_ROLES.items():
        own = [life for life in lives if life.run.role == role]
        if periods := _stack_lives(store, node, own, frame):
            periods = stack_periods(frame, periods, list_corosync_pauses(store, node, frame))
            names = tuple({life.run.daemon: None for life in own})
            stacks = {_map_differing_stacks(store).get(life.run.stack): None for life in own}
            tracks.append(Track("corosync", [title], periods, names, ", then ".join(filter(None, stacks))))
    others = [life for life in lives if life.run.role not in MEMBERSHIP_ROLES]
    tree = _build_tree(store, node, others, frame)
    of_pacemaker = [track for track in tree if get_family(track.names[0]) == "pacemaker"]
    if of_pacemaker:
        periods = _draw_pacemaker(store, node, others, frame)
        count = f"{len(of_pacemaker)} daemons" if of_pacemaker[1:] else ""
        tracks.append(Track("pacemaker", ["Pacemaker"], periods, ("pacemakerd",), count, details=of_pacemaker))
    elif tracks:
        tracks[0].details = tree
    unusual = _select_unusual(tree, frame, has_parent=bool(of_pacemaker))
    if tracks:
        tracks[-1].periods = stack_periods(frame, tracks[-1].periods, _list_named_ends(unusual[MAX_ROWS:]))
    return [*tracks, *unusual[:MAX_ROWS]]


def drop_details(track: Track) -> Track:
    """Return the row of Corosync or Pacemaker without its daemons and their count."""
    return replace(track, details=[], remark=track.remark if track.kind == "corosync" else "")


@once
def _map_differing_stacks(store: Store) -> dict[str | None, str]:
    """Return the label of each stack, if the nodes have not all used the plugin in the same way."""
    used = {(run.node, run.stack) for run in read_runs(store) if run.role == MESSAGING and run.stack}
    nodes, stacks = {node for node, _ in used}, {stack for _, stack in used}
    if len(nodes) < 2 or len(stacks) < 2 or stacks.isdisjoint(PLUGIN_VERSIONS):
        return {}
    return {stack: PLUGIN_VERSIONS.get(stack, "CMAN" if stack == "cman" else "no plugin") for stack in stacks}


def _list_named_ends(tracks: Iterable[Track]) -> Iterator[Period]:
    """Yield the failures of the daemons that have no row of their own."""
    for track in tracks:
        for period in (period for period in track.periods if period.shows_fault):
            named = label("<name>: <what>", name=track.title, what=period.labels[0])
            yield period._replace(labels=[*named, *period.labels])


@once
def _index_lives(store: Store) -> SpanIndex[_Life]:
    lives = []
    # Some versions log no more of pacemakerd than that it was invoked.  It has died only if no step followed.
    dead = {one.mcp for one in list_sequences(store) if not one.steps and one.outcome in BAD_OUTCOMES}
    runs = (run for run in read_runs(store) if run.how != "unknown" or run.id in dead)
    for own in group_rows((run for run in runs if _find_first_time(run) is not None), "node", "daemon").values():
        own.sort(key=_find_first_time)
        previous_end = -inf
        for place, run in enumerate(own):
            since = first = _find_first_time(run)
            if run.began is None and run.how not in NO_START:
                since = min(max(_find_earliest_start(store, run), previous_end), first)
            until = coalesce(run.ended, run.last, first)
            if run.how == "running":
                until = _find_open_end(store, run, own[place + 1 : place + 2])
            end = _find_end(store, run)
            if end and not end.is_coarse:  # within a whole second, the run keeps its place among the other steps
                until = end.ts
            lives.append(_Life(run, since, max(until, since), end))
            previous_end = previous_end if run.how in NO_START else until
    return SpanIndex(lives, lambda life: (life.run.node, life.since, life.until))


def _find_earliest_start(store: Store, run: DaemonRunRow) -> float:
    """Return since when a daemon may have run whose start is not logged."""
    first = _find_first_time(run)
    since = find_logged(store, run.node, first).since
    if run.role not in PACEMAKER_CHILDREN or run.adopted:
        return since
    # Pacemaker's daemons cannot be older than the last startup of the whole stack.
    earlier = index_sequences(store).select(run.node, Frame(since, first))
    startups = (one for one in earlier if one.kind == "startup" and one.has_pacemaker)
    return max([since, *(find_pacemaker_start(store, one)[0] for one in startups if "messaging" in one.layers)])


def find_pacemaker_start(store: Store, sequence: SequenceRecord) -> tuple[float, int | None]:
    """Return the time and the line at which Pacemaker's part of a sequence began."""
    steps = (step for step in sequence.steps if "pacemaker" in (get_family(step.daemon), get_family(step.process)))
    starts: list[tuple[float, int | None]] = [(step.ts, step.event) for step in steps]
    run = _map_runs(store).get(sequence.mcp)
    if run and run.began is not None and run.began >= sequence.began:  # some versions log no step of pacemakerd
        starts.append((run.began, run.began_event))
    first_event = sequence.steps[0].event if sequence.steps else None
    return min(starts, key=lambda start: start[0], default=(sequence.began, first_event))


@once
def _map_runs(store: Store) -> dict[int | None, DaemonRunRow]:
    return {run.id: run for run in read_runs(store)}


def _find_end(store: Store, run: DaemonRunRow) -> Entry | None:
    """Return the entry of a daemon's unexpected end.  One line can show the ends of several daemons."""
    if run.how not in FAULTS:
        return None
    entries = list_citing_entries(store, ENDS, coalesce(run.ended_event, run.refused_event))
    return next((one for one in entries if one.kind == "start-failed" or one.details.program == run.daemon), None)


def cite_any_daemon(store: Store, node: str, frame: Frame) -> int | None:
    """Return a line of a daemon that ran in a time range, and so shows that its host did."""
    lives = (
        life
        for life in _index_lives(store).select(node, frame)
        if life.since < frame.until and frame.since < life.until
    )
    return next((coalesce(life.run.began_event, life.run.last_event) for life in lives), None)


def _find_first_time(run: DaemonRunRow) -> float:
    return coalesce(run.began, run.ready, run.stopping, run.last, run.ended)  # type: ignore[no-any-return]


def _find_open_end(store: Store, run: DaemonRunRow, following: Sequence[DaemonRunRow]) -> float:
    """Return until when a daemon ran whose end is not logged.  If another run follows, its end is missing."""
    last: float = coalesce(run.last, _find_first_time(run))
    if any(other.how not in NO_START for other in following):
        return last
    return find_logged(store, run.node, last).until


def _stack_lives(store: Store, node: str, lives: Sequence[_Life], frame: Frame) -> list[Period]:
    series = [[*own] for _, own in groupby(lives, _is_short_failure)]
    loops = [own for own in series if len(own) >= MIN_LOOP and _is_short_failure(own[0])]
    single = [life for own in series if own not in loops for life in own]
    phases = (period for life in single for period in _list_phases(store, life))
    return stack_periods(
        frame,
        _list_attempts(single),
        _list_running(store, node, single),
        phases,
        _list_ends(single),
        (_draw_loop(loop, single) for loop in loops),
    )


def _is_short_failure(life: _Life) -> bool:
    return life.run.how in FAULTS and life.until - life.since <= SHORT_RUN_S


def _draw_loop(lives: Sequence[_Life], others: Sequence[_Life]) -> Period:
    """Return one bar for the runs of a daemon that failed each time it was started."""
    first = lives[0].run
    follows_failure = any(one.run.how in FAULTS and 0 <= lives[0].since - one.until <= SHORT_RUN_S for one in others)
    count = f"{len(lives)} more times" if follows_failure else f"{len(lives)} times"
    labels = label(f"Started and failed {count}", f"Failed {count}")
    proof = coalesce(first.refused_event, first.ended_event, first.last_event)
    return Period("fault", lives[0].since, max(life.until for life in lives), labels, proof, first.node)


def _list_attempts(lives: Iterable[_Life]) -> Iterator[Period]:
    """Yield the attempts to start that came to nothing.  One that was refused at once has only the tick of its end."""
    labels = label("Failed attempt to start", "Failed attempt")
    for run, since, until, _ in lives:
        if run.how == "unknown" and since == until and since.is_integer():  # it happened within this whole second
            yield Period("fault", since, since + ROUNDING_S, labels, run.began_event, run.node)
        elif run.how == "unknown" or (run.how == "refused" and since < until):
            yield Period("fault", since, until, labels, run.began_event, run.node)


def _list_running(store: Store, node: str, lives: Iterable[_Life]) -> Iterator[Period]:
    for run, since, until, _ in lives:
        if run.how not in NO_START:
            proof = coalesce(run.began_event, run.last_event, run.ended_event)
            period = Period("running", since, until, label("Running"), proof, node)
            yield from intersect_periods([period], list_logged(store, node))
            yield from intersect_periods(list_machine_pauses(store, node, Frame(since, until)), [Frame(since, until)])


def _list_phases(store: Store, life: _Life) -> Iterator[Period]:
    """Yield the start and the stop of a daemon."""
    run = life.run
    if run.began is not None and run.how not in NO_START:
        ready = min(max(coalesce(run.ready, run.began), run.began), life.until)
        start = Period("operation", run.began, ready, label("Start"), run.began_event, run.node)
        if respawn := _find_respawn(store, run.node, run.daemon, run.began):
            began = run.began if respawn.is_coarse else respawn.ts
            start = start._replace(
                began=began, ended=max(began, ready), labels=label("Respawn"), proof=respawn.proofs[0]
            )
        yield start
    if refusal := _find_refusal(store, life):
        labels = label("Refused to stop while Pacemaker was running", "Stop refused")
        yield Period("waiting", refusal.ts, life.until, labels, refusal.proofs[0], run.node, is_fault=True)
    elif run.how == "stopped":
        began = min(coalesce(run.stopping, life.until), life.until)
        proof = coalesce(run.stopping_event, run.ended_event, run.last_event)
        yield Period("operation", began, life.until, label("Stop"), proof, run.node)
    elif run.stopping is not None:
        yield Period(
            "waiting", run.stopping, life.until, label("Asked to stop", "Stopping"), run.stopping_event, run.node
        )


def _find_respawn(store: Store, node: str, daemon: str, began: float) -> Entry | None:
    """Return the entry with which its parent announced the start of a daemon."""
    entries = list_entries(store, ["daemon-respawned"], node, Frame(began - SAME_EVENT_S, began + SAME_EVENT_S))
    own = (entry for entry in entries if entry.details.program == daemon and int(entry.ts) <= began)
    return min(own, key=lambda entry: abs(entry.ts - began), default=None)


def _find_refusal(store: Store, life: _Life) -> Entry | None:
    """Return the entry with which Pacemaker's plugin held up the stop of Corosync."""
    if life.run.role != MESSAGING:
        return None
    return next(iter(list_entries(store, ["stop-refused"], life.run.node, Frame(life.since, life.until))), None)


def _list_ends(lives: Iterable[_Life]) -> Iterator[Period]:
    """Yield the unexpected ends.  The timeline has no entry for the failed start of a child daemon."""
    for run, _, until, end in lives:
        if end:
            yield Period("event", until, until, label(*_word_end(run, end)), end.proofs[0], run.node, is_fault=True)
        elif run.how in ("failed", "refused"):
            proof = coalesce(run.refused_event, run.ended_event, run.last_event)
            yield Period("event", until, until, label(*_word_failed_start(run)), proof, run.node, is_fault=True)
        elif run.how == "stopped" and run.status:
            yield Period("event", until, until, label(f"Stopped with status {run.status}"), run.ended_event, run.node)


def _word_end(run: DaemonRunRow, end: Entry) -> tuple[str, ...]:
    signal, status = end.details.signal, end.details.status
    if end.kind == "start-failed":
        return _word_failed_start(run)
    if end.kind == "daemon-exited" or run.how == "exited":
        return (f"Exited with status {status}", "Exited") if status else ("Exited",)
    return (f"Killed by signal {signal}", "Killed") if signal else ("Terminated unexpectedly", "Terminated")


def _word_failed_start(run: DaemonRunRow) -> tuple[str, ...]:
    return ("Start refused", "Refused") if run.how == "refused" else ("Start failed", "Failed")


def _build_tree(store: Store, node: str, lives: Sequence[_Life], frame: Frame) -> list[Track]:
    """Return a row for each daemon, below that of the daemon that forked it."""
    names = {life.run.id: life.run.daemon for life in lives}
    by_name: dict[str, list[_Life]] = {}
    for life in lives:
        by_name.setdefault(life.run.daemon, []).append(life)
    children: dict[str, list[str]] = {}
    for name, own in by_name.items():
        parents = (names[life.run.parent] for life in own if life.run.parent in names)
        children.setdefault(next((parent for parent in parents if parent != name), ""), []).append(name)

    def descend(parent: str, depth: int) -> Iterator[Track]:
        for name in children.get(parent, ()) if depth <= MAX_DEPTH else ():
            if periods := _stack_lives(store, node, by_name[name], frame):
                yield Track("daemon", name_all([name]), periods, (name,), depth=depth)
            yield from descend(name, depth + 1)

    return [*descend("", 0)]


def _select_unusual(tree: Sequence[Track], frame: Frame, *, has_parent: bool) -> list[Track]:
    """Return the rows of the daemons that failed.  The row of Pacemaker shows a failure of their parent."""
    failed = (track for track in tree if any(period.shows_fault for period in track.periods))
    shown = (replace(track, depth=0) for track in failed if not (has_parent and track.names == ("pacemakerd",)))
    groups = sorted(group_alike(shown), key=lambda group: min(one.began for one in group[0].periods if one.shows_fault))
    merged = [merge_tracks(group, frame) for group in groups]
    for track in (track for track in merged if track.names[1:]):
        track.title = name_all([name.removeprefix("pacemaker-") for name in track.names])
    return merged


def _draw_pacemaker(store: Store, node: str, lives: Sequence[_Life], frame: Frame) -> list[Period]:
    own = [life for life in lives if get_family(life.run.daemon) == "pacemaker"]
    started = [life for life in own if life.run.how not in NO_START]
    main = [life for life in started if life.run.role in MAIN_ROLES] or started
    running = stack_periods(frame, _list_running(store, node, main))
    parents = [life for life in own if life.run.role == MCP]
    sequences = (one for one in index_sequences(store).select(node, frame) if one.has_pacemaker and one.steps)
    phases = (_draw_startup(store, one) if one.kind == "startup" else _draw_shutdown(one) for one in sequences)
    dated = (_date_phase(store, phase) for phase in phases if started)
    return stack_periods(frame, _list_attempts(parents), running, dated, _list_ends(parents))


def _date_phase(store: Store, phase: Period) -> Period:
    """Return a start or stop of Pacemaker with the times of its entries, which its steps give only roughly."""

    def date(at: float, kinds: Sequence[str]) -> float:
        near = list_entries(store, kinds, phase.node or "", Frame(at - SAME_EVENT_S, at + SAME_EVENT_S))
        times = (entry.ts for entry in near if entry.details.program == PACEMAKER and not entry.is_coarse)
        return min(times, key=lambda ts: abs(ts - at), default=at)

    began = date(phase.began, ["software-started", "software-stopping"])
    return phase._replace(began=began, ended=max(began, date(phase.ended, ["software-stopped"])))


def _draw_startup(store: Store, startup: SequenceRecord) -> Period:
    """Return the start of Pacemaker.  A step that is logged only hours later does not show that it took so long."""
    own = [step for step in startup.steps if get_family(step.daemon) == "pacemaker"] or startup.steps
    (began, proof), joined = find_pacemaker_start(store, startup), startup.find_step(JOINED)
    last = max([began, *(step.ts for step in own if step.ts - began <= LONGEST_STARTUP_S)])
    period = Period("operation", began, last, label("Starting"), proof, startup.node)
    if joined and 0 <= joined.ts - began <= LONGEST_STARTUP_S:
        return period._replace(ended=joined.ts, labels=label("Start and join", "Start"))
    if startup.outcome == "incomplete" and startup.ended - began > ROUNDING_S:
        labels = label("Started, but not joined", "Not joined")
        return period._replace(kind="waiting", ended=startup.ended, labels=labels)
    return period._replace(labels=label("Start")) if startup.outcome == "complete" else period


def _draw_shutdown(shutdown: SequenceRecord) -> Period:
    own = [step for step in shutdown.steps if get_family(step.daemon) == "pacemaker"]
    first = (own or shutdown.steps)[0]
    began = min(first.ts, shutdown.ended)
    period = Period("operation", began, shutdown.ended, label("Stop"), first.event, shutdown.node)
    if stopped := shutdown.find_step(STOPPED):
        return period._replace(ended=max(stopped.ts, began))
    if shutdown.outcome == "complete":
        return period
    return period._replace(kind="waiting", labels=label("Shutdown not finished", "Stopping"))
