"""Add the steps of a sequence to its lane: those of the host, those of the daemons, and those that went wrong."""

from collections.abc import Iterator, Sequence

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.parsers.daemons import get_family
from pcmklog.report import facts
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.serialize import list_tracks
from pcmklog.report.chart.content.tracks import SAME_TICK_S, ArrowDraft, LaneDraft, Period, Track, label, stack_periods
from pcmklog.report.data.step_table.column import Cell, Column, Mark
from pcmklog.report.data.step_table.layout import join_phrases
from pcmklog.report.facts import Row
from pcmklog.report.narrative.prose import compose
from pcmklog.report.narrative.types import Place
from pcmklog.state.sequences.model import ENDED, STOPPING
from pcmklog.state.sequences.record import SequenceRecord, Step
from pcmklog.timeline.phases.model import Frame

WAITS_FOR_DC, JOINED = "controller waits for a DC", "joined"
OF_RESOURCES = ("first resource started", "last resource stopped")  # the rows of the resources show these
MAX_FAULT_ROWS = 3


def _name_step(step: str) -> str:
    """Return a step as a title.  The name of a daemon keeps its spelling."""
    return step if get_family(step.partition(" ")[0]) else facts.capitalize_sentence(step)


def _locate(line: Row | None) -> Place | None:
    return {"node": line.get("node"), "file": line["file"], "line": line["line"]} if line else None


def add_host_steps(host: Track, row: Row) -> None:
    """Give the row of a host a detail row for each of its steps."""
    for step in (step for step in row["host_steps"] if step["step"] not in OF_RESOURCES):
        at = parse_time(step["at"])
        began = parse_time(step["since"]) if step["since"] else at
        name = _name_step(step["step"])
        period = Period("operation" if began < at else "event", began, at, [[name]], _locate(step["evidence"]))
        host.details.append(Track("host", [name], [period._replace(node=row["node"])], (step["step"],)))
    if host.details:
        host.remark = f"{len(host.details)} step{'s' * (len(host.details) > 1)}"


def add_daemon_steps(tracks: Sequence[Track], sequence: SequenceRecord, frame: Frame) -> None:
    """Show in the row of each daemon how long it took to stop, or for how long the controller waited for a DC."""
    for track in (track for track in tracks if track.kind == "daemon"):
        own = [*_list_phases(sequence, track.names[0])]
        kept = [one for one in track.periods if not any(_covers(phase, one) for phase in own)]
        usual, faults = ([one for one in kept if one.shows_fault == is_red] for is_red in (False, True))
        track.periods = stack_periods(frame, usual, own, faults)


def _covers(phase: Period, other: Period) -> bool:
    """Return whether a phase replaces the start or stop that the daemon's run shows at about that time."""
    is_near = phase.began - SAME_TICK_S <= other.began <= other.ended <= phase.ended + SAME_TICK_S
    return is_near and other.kind == phase.kind and not other.shows_fault


def _list_phases(sequence: SequenceRecord, daemon: str) -> Iterator[Period]:
    asked, ended = sequence.find_step(STOPPING + daemon), sequence.find_step(daemon + ENDED)
    if asked and ended:
        yield _draw_phase(asked, ended, sequence, "Stop")
    forked, waiting, joined = map(sequence.find_step, (f"forked {daemon}", WAITS_FOR_DC, JOINED))
    is_controller = waiting is not None and waiting.daemon == daemon
    if forked and waiting and is_controller:
        yield _draw_phase(forked, waiting, sequence, "Start")
    elif forked:
        yield _draw_phase(forked, forked, sequence, "Forked")
    if waiting and joined and is_controller:
        yield _draw_phase(waiting, joined, sequence, "Waiting for a DC", "Waiting")._replace(kind="waiting")


def _draw_phase(first: Step, last: Step, sequence: SequenceRecord, *texts: str) -> Period:
    seconds = max(last.ts - first.ts, 0.0)
    timed = [f"{texts[0]}, {abbreviate(seconds)}"] if seconds >= 1 else []
    return Period("operation", first.ts, first.ts + seconds, label(*timed, *texts), first.event, sequence.node)


def add_faulty_steps(lane: LaneDraft, column: Column, broken: ArrowDraft | None, frame: Frame) -> None:
    """Add a row for each fault in a column of the step table, unless a red bar or a `broken` order shows it already."""
    in_order = (broken.source.at, broken.target.at) if broken else ()
    rows = []
    for title, mark in column.list_marked():
        period = _draw_fault(column, column.cells[title], mark)
        is_in_order = any(abs(at - period.ended) <= SAME_MOMENT_S for at in in_order)
        if frame.overlaps(period.began, period.ended) and not (is_in_order or _is_shown(lane, period)):
            rows.append(Track("unit", compose(title.template, subject=title.subject), stack_periods(frame, [period])))
    for row in rows[:MAX_FAULT_ROWS]:
        lane.add_track(row)


def _draw_fault(column: Column, cell: Cell, mark: Mark) -> Period:
    """Return the moment at which a step failed, or the time for which the node waited for it."""
    sequence = column.sequence
    words = join_phrases((), cell.words) or ["not logged by then" if cell.at is None else "failed"]
    ended = coalesce(cell.at, cell.awaited_until, mark.at)
    began = ended
    if cell.awaited_until is not None:  # the wait began with the last milestone that was reached
        reached = (other.at for other in column.cells.values() if other.at is not None and not other.mark)
        began = max((at for at in reached if at <= ended), default=min(sequence.began, ended))
    finding_line = next(iter(mark.finding.evidence), None) if mark.finding else None
    proof = coalesce(cell.proof, mark.proof, finding_line)
    return Period("waiting" if began < ended else "event", began, ended, [words], proof, sequence.node, is_fault=True)


def _is_shown(lane: LaneDraft, period: Period) -> bool:
    """Return whether a row has a red bar at the moment of a fault, or a red wait that ends with it."""
    tracks = (track for track in list_tracks(lane.tracks) if track.kind != "membership")
    faults = filter(None, (track.find_fault(period.ended - SAME_TICK_S, SAME_MOMENT_S) for track in tracks))
    return any(period.is_moment or fault.kind == "waiting" for fault in faults)
