"""Add the steps of a sequence to its lane: those of the host, those of the daemons, and those that went wrong."""

from collections.abc import Collection, Iterator, Sequence

from pcmklog.parsers.daemons import get_family
from pcmklog.report import facts
from pcmklog.report.chart.content.faults import SAME_FAULT_S
from pcmklog.report.chart.content.focus import parse_time
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.serialize import list_tracks
from pcmklog.report.chart.content.tracks import SAME_MOMENT_S, Frame, LaneDraft, Period, Track, label, stack_periods
from pcmklog.report.facts import Row
from pcmklog.report.narrative.types import Place
from pcmklog.report.sequences.comparison import StepCell, compare_sequences
from pcmklog.report.sequences.timing import build_timed_sequence
from pcmklog.state.sequences.model import ENDED, STOPPING
from pcmklog.state.sequences.record import SequenceRecord, Step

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
    is_near = phase.began - SAME_MOMENT_S <= other.began <= other.ended <= phase.ended + SAME_MOMENT_S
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


def add_faulty_steps(lane: LaneDraft, row: Row, in_order: Collection[str], frame: Frame) -> None:
    """Add a row for each step that failed or came late, unless a red bar or a broken order shows that already."""
    table = compare_sequences([build_timed_sequence(row)])
    faults = {fault["step"]: fault for fault in reversed(row["faults"])}
    marked = [(step, cell) for step, (cell,) in table.rows if cell.mood == "bad" and step not in in_order]
    periods = ((step, _draw_fault(row, cell, faults.get(step))) for step, cell in marked)
    for step, period in [(step, one) for step, one in periods if not _is_shown(lane, one)][:MAX_FAULT_ROWS]:
        _add_row(lane, _name_step(step), period, frame)


def _add_row(lane: LaneDraft, title: str, period: Period, frame: Frame) -> None:
    lane.add_track(Track("unit", [title], stack_periods(frame, [period])))


def _draw_fault(row: Row, cell: StepCell, fault: Row | None) -> Period:
    """Return the moment at which a step failed, or the time for which the node waited for it."""
    line = (cell.row or fault or {}).get("evidence")
    period = Period("event", 0, 0, [[facts.capitalize_sentence(cell.words)]], _locate(line), row["node"], is_fault=True)
    if cell.row is None:
        ended = parse_time((fault or {}).get("at") or row["ended"])
        began = min(parse_time(row["began"]), ended)
    else:
        ended = parse_time(cell.row["at"])
        is_slow = any(one["kind"] == "slow" and one["step"] == cell.row["step"] for one in row["deviations"])
        began = ended - (cell.gap or 0.0) if is_slow or cell.words == "late" else ended
    return period._replace(kind="waiting" if began < ended else "event", began=began, ended=ended)


def _is_shown(lane: LaneDraft, period: Period) -> bool:
    """Return whether a row has a red bar at the moment of a fault, or a red wait that ends with it."""
    tracks = (track for track in list_tracks(lane.tracks) if track.kind != "membership")
    faults = filter(None, (track.find_fault(period.ended - SAME_MOMENT_S, SAME_FAULT_S) for track in tracks))
    return any(period.is_moment or fault.kind == "waiting" for fault in faults)
