"""Where the life of a node, or of its pacemakerd, breaks off: without a stop, or before its stop was done."""

from collections.abc import Iterator
from math import inf, nextafter
from pathlib import PurePosixPath
from typing import Literal, NamedTuple

from pcmklog.common.times import is_after
from pcmklog.common.windows import (
    BOOT_S,
    EARLY_BOOT_LINES_S,
    LONGEST_SHUTDOWN_S,
    SAME_MOMENT_S,
    STONITH_TIMEOUT_S,
    TRAILING_LINES_S,
)
from pcmklog.database.near import TimeIndex, index_by_time, load_event_times
from pcmklog.database.rows import add_columns, coalesce, get_first_field, group_rows, make_row, sort_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Line
from pcmklog.parsers import daemons
from pcmklog.state.config.cluster_windows import find_fence_action_s
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.host.logs.reset_marks import find_reset_mark
from pcmklog.state.nodes.absences import find_absence, select_departures
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.nodes.returns import read_returns
from pcmklog.state.nodes.run_index import index_starts, list_started_runs
from pcmklog.state.onset import Onset
from pcmklog.state.resources.held_stops import find_running_stop
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import DaemonRunRow, read_runs
from pcmklog.state.sequences.endings import is_in_gap
from pcmklog.store import Query, Row, Store, once
from pcmklog.words import clock

OUTSIDE = ("systemd", "kernel", "syslog", "journal", "time", "init_script", "", *daemons.BYSTANDERS)
EARLY = ("kernel", "storage")  # which log in a boot before syslog has started
PARENTS = ("messaging", "mcp", "remote")
FAILED_STOPS = Query(
    requires="resource.failed | resource.timed_out",
    sql="""
select event as id, observer as node, ts from resource_operation
where stage = 'result' and task = 'stop' and kind in ('resource.failed', 'resource.timed_out')
""",
)
_index_failed_stops = index_by_time(FAILED_STOPS)
EITHER = "The node may have crashed or hung, or only Corosync may have hung"
UNSEEN_KILL = " or crashed. Its daemons lost their connection while Corosync kept running"
OR_CUT_OFF = "It was unreachable, hung or down"  # a remote node has no Corosync that would log a lost link
Ending = Literal["unasked", "unasked-or-hung", "silent", "silent-remote", "in-shutdown", "reset-in-shutdown"]


class UncleanStop(NamedTuple):
    """An abrupt end of a node or of its pacemakerd, with the time at which it was seen again."""

    node: str
    what: Literal["node", "pacemakerd"]
    at: float
    back: float | None
    how: str
    proofs: tuple[int | Line, ...]
    when: str = ""  # `at` in words, which show whether it was seen or is assumed
    ending: Ending = "unasked"
    last: float | None = None  # the last line before it, where `at` is later
    stopping: str = ""  # the resource whose stop was under way

    @property
    def since(self) -> float:
        """When the cluster's daemons logged last."""
        return self.at if self.last is None else self.last

    @property
    def may_have_hung(self) -> bool:
        """Whether it fell silent, and nothing shows that it was down before its fencing."""
        return self.ending in ("unasked-or-hung", "silent", "silent-remote")


def find_node_breaks(store: Store) -> list[UncleanStop]:
    """Find the nodes that came back without having been stopped, and those that their peers lost."""
    found = []
    lost = (run for run in read_runs(store) if run.role in ("mcp", "messaging") and run.how == "lost")
    stops = TimeIndex(add_columns(run, ts=run.stopping) for run in lost if run.stopping_event is not None)
    starts = index_starts(list_started_runs(store, "mcp", "messaging"))
    for (last, node), rows in sorted(group_rows(_broken(store), "last", "node").items()):
        start = starts.last(node, last - TRAILING_LINES_S)  # a stop from before it was not under way any more
        stop, back = stops.first(node, max(last - LONGEST_SHUTDOWN_S, start.ts if start else -inf), last), rows[0].ts
        proofs = (*(row.id for row in rows), *([stop.stopping_event] if stop else []))
        one = UncleanStop(node, "node", last, back, "", proofs)
        found.append(_date_break(store, _mark_shutdown(store, one) if stop else one))
    for (last, node), rows in sorted(group_rows(_vanished(store), "last", "node").items()):
        how = f"The other nodes noticed its loss at {clock(rows[0].ts)}"
        proofs = tuple(row.id for row in rows[:10])
        found.append(_date_break(store, UncleanStop(node, "node", last, max(rows[0].ts, last), how, proofs)))
    return [_add_reset_mark(store, stop) for stop in found]


def _add_reset_mark(store: Store, stop: UncleanStop) -> UncleanStop:
    """Return a break with the run of NUL that it left, if any."""
    mark = find_reset_mark(store, stop.node, stop.since, coalesce(stop.back, inf))
    if mark is None:
        return stop
    how = stop.how or f"The file {PurePosixPath(mark.path).name} contains NUL bytes, as after a hard reset"
    return stop._replace(how=how, proofs=(*stop.proofs, mark.proof))


@once
def _index_losses(store: Store) -> TimeIndex:
    return TimeIndex(
        make_row(id=0, node=one.node, ts=one.since, loss=one) for one in find_node_losses(store) if one.onset
    )


def _date_break(store: Store, found: UncleanStop) -> UncleanStop:
    """Return a break that is dated by the last line of the cluster's daemons with the time when the node went down."""
    last, back, found = found.at, coalesce(found.back, inf), found._replace(last=found.at)
    fencing = _index_fencings(store).first(found.node, last, min(last + SAME_MOMENT_S, back))
    if fencing and found.node in find_remote_nodes(store):  # it was running until it was fenced
        return found._replace(at=fencing.ts, when=f"at {clock(fencing.ts)}, when it was fenced")
    row = _index_losses(store).first(found.node, last - TRAILING_LINES_S, back + TRAILING_LINES_S)
    loss = row.loss if row else None
    onset = loss.onset if loss else None
    if loss is None or onset is None:
        at, line = _find_last_line(store, found, last, back)
        return found._replace(
            at=at, when=f"at {clock(at)}" if back - last <= TRAILING_LINES_S else f"after {clock(at)}, {line}"
        )
    earliest = max(last, coalesce(loss.last_line, last))
    if onset.basis == "seen" or (onset.sign == "fencing" and onset.latest - max(earliest, loss.since) <= SAME_MOMENT_S):
        at = max(last, min(onset.ts, back))
        found = found._replace(at=at, when=f"at {clock(at)}")
        # No other program fell silent with it.
        is_of_cluster = onset.sign == "last line" and at - last <= TRAILING_LINES_S
        may_have_hung = is_of_cluster and _was_fenced_in_silence(store, found, back)
        return found._replace(ending="unasked-or-hung") if may_have_hung else found
    if onset.sign == "no response":
        missed = min(onset.latest, back - EARLY_BOOT_LINES_S, coalesce(loss.silent_by, onset.ts) + TRAILING_LINES_S)
        last_line = _read_last_time(store, found.node, earliest, max(onset.ts, missed))
        return _mark_silence(store, found._replace(at=onset.ts), last_line, onset.latest)
    found = _date_within(store, found, onset, earliest)
    if found.node in find_remote_nodes(store) and _was_fenced_first(store, found, onset.latest):
        return found._replace(ending="silent-remote", how=OR_CUT_OFF)
    return found


def _was_fenced_first(store: Store, found: UncleanStop, missed: float) -> bool:
    """Return whether a silent node was fenced before it booted, so that it may have run until then."""
    until = coalesce(found.back, missed + find_fence_action_s(store))
    fencing = _index_fencings(store).first(found.node, found.at, until)
    if found.ending != "unasked" or fencing is None:
        return False
    return not read_returns(store)[found.node].find_first(["boot"], found.at, fencing.ts)


def _date_within(store: Store, found: UncleanStop, onset: Onset, earliest: float) -> UncleanStop:
    """Return a break of which only bounds are known; the node still logged at `earliest`."""
    if onset.sign == "last line" and onset.ts == onset.earliest and onset.ts > earliest:  # a panic without a time
        return found._replace(at=onset.ts, when=f"at about {clock(onset.ts)}")
    if onset.earliest is not None and onset.earliest > earliest + TRAILING_LINES_S:
        return found._replace(at=onset.earliest, when=f"between {clock(onset.earliest)} and {clock(onset.latest)}")
    if onset.latest - earliest <= TRAILING_LINES_S and onset.sign != "fencing":
        return found._replace(at=earliest, when=f"at {clock(earliest)}")
    at, line = _find_last_line(store, found, earliest, onset.latest)
    return found._replace(at=at, when=f"between {clock(at)} ({line}) and {clock(onset.latest)}")


def _find_last_line(store: Store, stop: UncleanStop, since: float, until: float) -> tuple[float, str]:
    """Return the time of a node's last line of any program before it went down, and what to call that line.

    If the node came back and no log shows when its boot began, lines of other programs may be from after that.
    """
    boot = _index_boots(store).first(stop.node, since, max(until, coalesce(stop.back, until)))
    is_back = (_last_word(store, stop.node) or since) > since
    if boot or is_back:
        until = min(until, boot.ts - EARLY_BOOT_LINES_S if boot else coalesce(stop.back, until) - TRAILING_LINES_S)
    last = _read_last_time(store, stop.node, since, until)
    if last > since + TRAILING_LINES_S and is_back and not boot:
        return since, "its last recognised log line"
    return last, "its last log line"


@once
def _index_boots(store: Store) -> TimeIndex:
    return TimeIndex(store.events("kernel.booted"))


def _read_last_time(store: Store, node: str, since: float, until: float) -> float:
    """Return the time of the last line of a node in a time range, or else the start of that."""
    from pcmklog.state.host.logs.lines import read_lines  # noqa: PLC0415 - only where a node was lost

    lines = read_lines(store, node, since, until, limit=1) if since < until else ()
    return max((line.ts for line in lines if line.node == node), default=since)


def _was_fenced_in_silence(store: Store, found: UncleanStop, missed: float) -> bool:
    """Return whether the absence in which a node was missed has a fencing, and no boot before that."""
    absence = find_absence(store, found.node, missed + TRAILING_LINES_S)
    if found.ending != "unasked" or absence is None or absence.fenced is None:
        return False
    return not read_returns(store)[found.node].find_first(["boot"], found.at, absence.fenced)


def _mark_silence(store: Store, found: UncleanStop, last_line: float, missed: float) -> UncleanStop:
    """Return the break of a node that stopped responding; if it was fenced before it booted, it may only have hung."""
    when = f"at about {clock(found.at)} (last log line: {clock(last_line)})"
    if _was_fenced_in_silence(store, found, missed):
        when = f"{when} and was then fenced"
        return found._replace(ending="silent", when=when, how=EITHER)
    return found._replace(when="", how=f"It stopped responding {when}")


def _mark_shutdown(store: Store, found: UncleanStop) -> UncleanStop:
    """Return a break that came during a shutdown: a fencing cut that short, or else it ended by itself."""
    until = min(coalesce(found.back, inf), found.at + LONGEST_SHUTDOWN_S)
    if fencing := _index_fencings(store).first(found.node, found.at - TRAILING_LINES_S, until):
        how, when = "It was fenced during its shutdown", f"at {clock(fencing.ts)}"
        return found._replace(what="node", how=how, when=when)
    failed = _index_failed_stops(store).first(found.node, found.at - STONITH_TIMEOUT_S, found.at + TRAILING_LINES_S)
    if failed and found.what == "node" and not find_coverage(store).covers(found.at, STONITH_TIMEOUT_S, but=found.node):
        how = f"A resource had failed to stop at {clock(failed.ts)}, so the node was probably fenced"
        return found._replace(ending="reset-in-shutdown", how=how, proofs=(*found.proofs, failed.id))
    return found._replace(ending="in-shutdown")


@once
def _index_fencings(store: Store) -> TimeIndex:
    done = (row for row in read_fencings(store) if row.outcome == "succeeded")
    return TimeIndex(make_row(id=row.id, node=row.target, ts=row.ended) for row in done)


def find_pacemakerd_breaks(store: Store, gone: list[UncleanStop]) -> Iterator[UncleanStop]:
    """Find where pacemakerd alone was killed or vanished, while its node ran on or was being shut down."""
    closed = TimeIndex(store.events("syslog.stopped"))
    for row in _killed(store):
        covered = any(
            n.node == row.node and n.since - 1 <= (row.back or row.moment) and row.moment <= (n.back or n.at)
            for n in gone
        )
        boot = (
            read_returns(store)[row.node].find_first(["boot"], row.moment, row.back + TRAILING_LINES_S)
            if row.how == "lost"
            else None
        )
        covered = covered or (
            row.how == "lost" and _took_leave(store, row.node, _find_last_before_restart(store, row), row.back)
        )
        # What a machine does after it has stopped syslog is in no log.
        if not covered and not (boot and closed.has(row.node, row.moment - 1, boot.ts)):
            back = (
                f"It was started again at {clock(row.back)}"
                if row.back is not None
                else "The logs do not show a restart"
            )
            how = f"It was killed{UNSEEN_KILL * _is_inferred(store, row)}. {back}" if row.how == "killed" else back
            proofs = tuple(event for event in row.events if event is not None)
            when = f"{'at' if row.how == 'killed' else 'after'} {clock(row.moment)}"
            one = UncleanStop(row.node, "pacemakerd", row.moment, row.back, how, proofs, when)
            if boot or _was_reset(store, row):
                one = one._replace(what="node", how="")
                yield _add_reset_mark(store, one if row.stopping is None else _mark_shutdown(store, one))
            elif coalesce(row.stopping, inf) > row.moment:
                yield one
            else:  # a logged signal ended it, whatever came afterwards
                yield one._replace(ending="in-shutdown") if row.how == "killed" else _mark_shutdown(store, one)
    for row in sort_rows(_speechless(store), "moment"):
        if not any(n.node == row.node and n.since <= row.moment + 5 for n in gone):
            begun = row.moment if row.stopping is None else row.stopping
            how = "Its daemons lost Corosync, and it logged nothing more"
            if held := row.stopping is not None and find_running_stop(store, row.node, begun, row.moment):
                how = f"Its shutdown was waiting for the stop of {held.resource}, and it logged nothing more"
            own = held.proof if held else None, row.last_event, row.stopping_event
            lines = (*(event for event in own if event is not None), *row.events[:5])
            yield UncleanStop(
                row.node,
                "pacemakerd",
                begun,
                row.moment,
                how,
                lines,
                f"between {clock(begun)} and {clock(row.moment)}" if row.moment - begun >= 1 else f"at {clock(begun)}",
                stopping=held.resource if held else "",
            )


def _is_inferred(store: Store, killed: Row) -> bool:
    """Return whether only the lost connections of its children show the end of a pacemakerd."""
    return any(event.id == killed.ended_event for event in store.events("pacemaker.messaging_lost", node=killed.node))


def _find_last_before_restart(store: Store, lost: Row) -> float:
    return _last_word(store, lost.node, lost.back - EARLY_BOOT_LINES_S) or lost.moment


def _was_reset(store: Store, lost: Row) -> bool:
    """Return whether a pacemakerd vanished with its machine: that was reset or fenced, and no daemon ran on."""
    if lost.how != "lost":
        return False
    done = (row.ended for row in store.table("fencing") if (row.target, row.outcome) == (lost.node, "succeeded"))
    is_fenced = any(ended and lost.moment - 1 <= ended <= lost.back for ended in done)
    is_reset = is_fenced or find_reset_mark(store, lost.node, lost.moment, lost.back) is not None
    older = (run for run in read_runs(store) if run.node == lost.node and coalesce(run.began, -inf) <= lost.moment)
    return is_reset and all(coalesce(run.last, -inf) <= lost.back for run in older)


def _last_word(store: Store, node: str, before: float = inf) -> float | None:
    """When a daemon of the cluster logged last."""
    own = load_event_times(store)[node]
    return own.last(own.roles.keys() - OUTSIDE, before)


def _restarts(store: Store) -> Iterator[tuple[float, str, int]]:
    """Boots, and starts of a Corosync whose predecessor was not seen to end: time, node and event."""
    events = store.known([boot.event for boot in store.table("boot")])
    users = {event.id for event in events.values() if event.kind == "system.booted" and event.pid not in (None, 1)}
    boots = [add_columns(boot, id=boot.event) for boot in store.table("boot") if boot.event not in users]
    begun, booted = TimeIndex(store.events("corosync.started")), TimeIndex(boots)
    for boot in (boot for boot in boots if boot.ts is not None):
        if boot.last is not None and begun.has(boot.node, nextafter(boot.last, inf), nextafter(boot.ts, -inf)):
            continue  # Corosync was up before syslog: its start stands for this boot
        said = load_event_times(store)[boot.node].first(["messaging"], boot.ts)
        if said is None or begun.has(boot.node, boot.ts, said + 1):  # its first word comes with a start of it
            yield boot.ts, boot.node, boot.event
    runs = read_runs(store)
    lost = {run.id: run for run in runs if run.role == "messaging" and run.how == "lost"}
    # Where Pacemaker was stopped in order after Corosync's last word, the lines of Corosync's own stop are missing.
    stopped = TimeIndex(add_columns(run, ts=run.ended) for run in runs if run.role == "mcp" and run.how == "stopped")
    for run in runs:
        if run.replaced in lost and run.began is not None and run.how != "refused":
            gap = run.node, coalesce(lost[run.replaced].last, inf), run.began
            if run.began_event is not None and not booted.has(*gap) and not stopped.has(*gap):
                yield run.began, run.node, run.began_event


def _broken(store: Store) -> Iterator[Row]:
    """The restarts before which the cluster ran and nobody shut the node down, each with the `last` line before it."""
    runs = (run for run in _list_parents(store) if run.how in ("running", "lost"))
    unended, shutdowns = group_rows(runs, "node"), TimeIndex(store.events("system.shutting_down", "syslog.stopped"))
    for ts, node, event in sorted({*_restarts(store)}):
        own = load_event_times(store)[node]
        if (last := own.last(own.roles.keys() - {*OUTSIDE, *EARLY}, ts)) is not None:
            last = max(last, own.last(EARLY, ts - BOOT_S) or last)
            ran = any(
                not is_after(run.began, last) and coalesce(run.last, run.began, inf) <= ts for run in unended[node]
            )
            is_logged = not is_in_gap(last, ts, find_coverage(store).list_gaps(node))
            if ran and is_logged and not shutdowns.has(node, last - 60, ts) and not _took_leave(store, node, last, ts):
                yield make_row(node=node, last=last, ts=ts, id=event)


def _took_leave(store: Store, node: str, last: float, back: float) -> bool:
    """Return whether a node left its peers in order, well after its last line or right after Pacemaker had stopped.

    One that crashes is dropped only after a token timeout, which a peer logs.
    """
    absence = find_absence(store, node, back)
    if absence is None or absence.lost is None or absence.fenced is not None or is_excerpt(store):
        return False
    since, until = absence.lost - BOOT_S, absence.lost + TRAILING_LINES_S
    is_listed = any(not one.is_reported for one in select_departures(store, absence))
    has_timed_out = _index_timeouts(store).between(absence.observers, since, until)
    stops = (run.ended for run in read_runs(store) if (run.node, run.role, run.how) == (node, "mcp", "stopped"))
    is_stopping = any(ended and last - EARLY_BOOT_LINES_S <= ended <= absence.lost for ended in stops)
    return is_listed and not has_timed_out and last + (0 if is_stopping else EARLY_BOOT_LINES_S) < absence.lost < back


@once
def _index_timeouts(store: Store) -> TimeIndex:
    return TimeIndex(store.events("totem.token_lost", "totem.left_without_leave"))


def _list_parents(store: Store) -> Iterator[DaemonRunRow]:
    """Yield the runs that show that the cluster ran.

    Corosync and pacemakerd can be quiet for months, so in logs that begin later the controller stands for them.
    """
    for run in read_runs(store):
        is_sole = (
            (run.role, run.how, run.began, run.stopping) == ("controller", "lost", None, None)
            and load_event_times(store)[run.node].last(PARENTS, coalesce(run.ended, inf) + TRAILING_LINES_S) is None
        )  # fmt: skip
        if run.role in PARENTS or (is_sole and not is_excerpt(store)):
            yield run


def _means(event: Row, node: Row, tokens: TimeIndex) -> bool:
    """Whether a peer's line says that this node went without a word."""
    if event.kind == "totem.left_without_leave":
        return node.nodeid in (get_first_field(event, "nodes") or "").replace(",", " ").split()
    if event.kind == "fencing.succeeded":
        return bool(get_first_field(event, "target") == node.name)
    return bool(get_first_field(event, "node") == node.name) and tokens.has(event.node, event.ts - 15, event.ts + 1)


def _vanished(store: Store) -> Iterator[Row]:
    """What peers whose logs go on say of a node whose log has ended, each with the `last` line of that node."""
    told = TimeIndex(store.events("totem.left_without_leave", "fencing.succeeded", "plugin.member_lost"))
    tokens = TimeIndex(store.events("totem.token_lost"))
    aware = TimeIndex(store.events("totem.token_lost", "totem.left_without_leave", "corosync.unloading"))
    cut_off = TimeIndex(
        make_row(id=0, node=row.observer, ts=row.ts) for row in store.table("departure") if not row.heeded
    )
    running = {(run.node, run.role) for run in read_runs(store) if run.how == "running"}
    ends = {node: own.last() or -inf for node, own in load_event_times(store).items()}
    for node in store.table("node"):
        name, last = node.name, _last_word(store, node.name)
        if last is None or not node.has_logs or running.isdisjoint((name, role) for role in PARENTS):
            continue
        for event in told.between(ends.keys() - {name}, last - 3, last + 1200):
            unaware = (name, "messaging") in running and not aware.has(name, event.ts - 5, event.ts + 5)
            goes_on = ends[event.node] > max(last, event.ts) + 5
            is_logged = not find_coverage(store).list_gaps(name, last, event.ts)
            unaware = unaware and not cut_off.has(event.node, event.ts - 5, event.ts + 5)
            if goes_on and is_logged and (unaware or event.kind == "fencing.succeeded") and _means(event, node, tokens):
                yield make_row(node=name, last=last, ts=event.ts, id=event.id)


def _killed(store: Store) -> Iterator[Row]:
    """The lives of pacemakerd that SIGKILL ended, or that are followed by another without having ended."""
    runs = [run for run in read_runs(store) if run.role == "mcp"]
    later = index_starts(run for run in runs if run.how not in ("refused", "unknown"))
    forks, twice = TimeIndex(store.events("child.fork_failed")), TimeIndex(store.events("pacemakerd.duplicate"))
    for run in sort_rows(runs, "ended", "node"):
        heir, ended = None if run.began is None else later.after(run.node, run.began), coalesce(run.ended, inf)
        killed = run.how == "killed" and run.signal in (None, 9) and not forks.has(run.node, ended - 2, ended + 1)
        if killed or (run.how == "lost" and heir and not twice.has(run.node, ended - 1, heir.began + 5)):
            events = run.ended_event, heir and heir.began_event, run.last_event, run.stopping_event
            yield add_columns(run, moment=run.ended, back=heir and heir.began, events=events)


def _speechless(store: Store) -> Iterator[Row]:
    """The lives of pacemakerd that said nothing when their children lost Corosync, although the log goes on."""
    losses = TimeIndex(store.events("pacemaker.messaging_lost"))
    for run in read_runs(store):
        if run.role == "mcp" and run.how == "running" and run.version is not None and run.last is not None:
            own = load_event_times(store)[run.node]
            since, until = max(run.last, own.last(["mcp"]) or -inf) + 1, (own.last() or -inf) - 3
            if lost := [event for event in losses.between([run.node], since, until) if since < event.ts < until]:
                yield add_columns(run, moment=lost[0].ts, events=sorted(event.id for event in lost))
