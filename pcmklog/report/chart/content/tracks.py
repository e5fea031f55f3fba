"""The draft of a chart: periods on the cluster clock, in tracks and lanes, before their lines are looked up."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from heapq import heappop, heappush
from itertools import pairwise
from typing import NamedTuple, get_args

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import Line
from pcmklog.report.chart.types import BarKind, LaneKind, RowKind
from pcmklog.report.narrative.prose import Value, compose
from pcmklog.report.narrative.types import Place, Prose
from pcmklog.timeline.phases.model import Frame

Proof = int | Line | Place | None
"""An event, the address of a line, or a line that has already been looked up."""
SAME_TICK_S = 0.5  # two moments that are closer are drawn as one
MAX_TITLE_NAMES = 3


class Period(NamedTuple):
    """The draft of a bar.  Without a `kind`, it only erases what `stack_periods` has below it."""

    kind: BarKind | None
    began: float
    ended: float
    labels: Sequence[Prose] = ()
    proof: Proof = None
    node: str | None = None
    is_fault: bool = False
    is_estimate: bool = False
    condition: str = ""  # of a node, as in `phases.toml`

    @property
    def shows_fault(self) -> bool:
        """Whether it is drawn in red."""
        return self.is_fault or self.kind == "fault"

    @property
    def is_moment(self) -> bool:
        """Whether it is something that happened at one time.  With whole seconds, many operations are."""
        return self.began == self.ended and self.kind in ("event", "operation", "fault", "planned")


@dataclass(eq=False)
class Track:
    """The draft of a row.  `names` are the services, resources, daemons, units or nodes that it stands for."""

    kind: RowKind
    title: Prose
    periods: list[Period]
    names: tuple[str, ...] = ()
    remark: str = ""
    depth: int = 0
    members: tuple[str, ...] = ()  # the resources of a group
    details: list[Track] = field(default_factory=list)

    @property
    def is_plain(self) -> bool:
        """Whether it only shows that something ran."""
        return all(period.kind == "running" for period in self.periods)

    def list_faults(self) -> list[Period]:
        """Return the periods that are drawn in red."""
        return [period for period in self.periods if period.shows_fault]

    def find_fault(self, at: float, slack: float) -> Period | None:
        """Return the red period that is nearest to a time, within some seconds."""
        near = (fault for fault in self.list_faults() if fault.began - slack <= at <= fault.ended + slack)
        return min(near, key=lambda fault: min(abs(fault.began - at), abs(fault.ended - at)), default=None)


@dataclass(eq=False)
class LaneDraft:
    """The draft of a lane."""

    kind: LaneKind
    node: str | None
    tracks: list[Track]
    note: Prose = field(default_factory=list)

    def add_track(self, track: Track) -> Track:
        """Insert a track at the place of its kind, and return it."""
        self.tracks = sorted((*self.tracks, track), key=lambda one: get_args(RowKind).index(one.kind))
        return track

    def find_track(self, kind: RowKind, name: str = "") -> Track | None:
        """Return the first track of a kind, or the one that stands for a name."""
        return next((one for one in self.tracks if one.kind == kind and (not name or name in one.names)), None)

    def ensure_track(self, kind: RowKind) -> Track:
        """Return the first track of a kind, such as that of Corosync.  An empty one is added if there is none."""
        return self.find_track(kind) or self.add_track(Track(kind, [kind.capitalize()], []))


class Anchor(NamedTuple):
    """A moment in a track."""

    track: Track
    at: float


class ArrowDraft(NamedTuple):
    """The draft of an arrow."""

    source: Anchor
    target: Anchor
    labels: Sequence[Prose] = ()
    is_fault: bool = True


class ChartDraft(NamedTuple):
    """The draft of a chart."""

    title: Prose
    frame: Frame
    lanes: Sequence[LaneDraft]
    bands: Sequence[Period] = ()
    arrows: Sequence[ArrowDraft] = ()


def label(*templates: str, **values: Value) -> list[Prose]:
    """Return the labels of a bar from templates, of which the longest comes first."""
    return [compose(template, values) for template in dict.fromkeys(templates)]


def name_all(names: Sequence[str]) -> Prose:
    """Return the title of a row that stands for several names."""
    shown = names if len(names) <= MAX_TITLE_NAMES else names[: MAX_TITLE_NAMES - 1]
    title: Prose = []
    for name in shown:
        title += [", ", {"kind": "name", "text": name}]
    return [*title[1:], f" and {len(names) - len(shown)} more"] if len(shown) < len(names) else title[1:]


def stack_periods(frame: Frame, *layers: Iterable[Period]) -> list[Period]:
    """Return what is visible in a frame if each period is painted over the earlier ones.  Moments cover nothing."""
    periods = [one for layer in layers for one in layer if frame.overlaps(one.began, one.ended)]
    lasting = [one for one in periods if one.began < one.ended]
    outages = {one.began for one in periods if one.is_moment and one.kind == "fault"}  # of less than a second
    stacked: list[Period] = []
    for top, began, ended in _list_visible(lasting, frame, outages):
        piece = top._replace(began=began, ended=ended, is_estimate=top.is_estimate and began == top.began)
        if stacked and _continues(stacked[-1], piece) and not (piece.kind == "state" and began in outages):
            stacked[-1] = stacked[-1]._replace(ended=ended)
        elif top.kind:
            stacked.append(piece)
    moments = {(one.began, one.kind, repr(one.labels)): one for one in periods if one.is_moment}
    return sorted((*stacked, *moments.values()), key=lambda one: (one.began, one.ended))


def _list_visible(
    periods: Sequence[Period], frame: Frame, cuts: Iterable[float]
) -> Iterator[tuple[Period, float, float]]:
    """Yield the last of the periods that covers each interval between two of their edges or the `cuts`."""
    times = (*cuts, *(at for one in periods for at in (one.began, one.ended)))
    edges = sorted({min(max(at, frame.since), frame.until) for at in times})
    waiting = sorted(range(len(periods)), key=lambda place: -periods[place].began)
    active: list[int] = []
    for began, ended in pairwise(edges):
        while waiting and periods[waiting[-1]].began <= began:
            heappush(active, -waiting.pop())
        while active and periods[-active[0]].ended <= began:
            heappop(active)
        if active:
            yield periods[-active[0]], began, ended


def _continues(before: Period, after: Period) -> bool:
    is_same = all(getattr(before, key) == getattr(after, key) for key in ("kind", "labels", "node", "condition"))
    is_one = after.kind in ("state", "running", "silent", "waiting") or before.proof == after.proof
    return before.ended == after.began and is_same and is_one and before.is_fault == after.is_fault


def intersect_periods(periods: Iterable[Period], frames: Sequence[Frame]) -> Iterator[Period]:
    """Yield the parts of periods that lie in some frames.  Both are in order of time, and do not overlap."""
    place = 0
    for period in periods:
        while place < len(frames) and frames[place].until < period.began:
            place += 1
        for other in range(place, len(frames)):
            since, until = frames[other]
            if since > period.ended:
                break
            yield period._replace(began=max(period.began, since), ended=min(period.ended, until))


def group_alike(tracks: Iterable[Track]) -> list[list[Track]]:
    """Return the tracks in groups that show the same course, within seconds."""
    groups: list[list[Track]] = []
    for track in tracks:
        group = next((group for group in groups if _is_alike(group[0], track)), None)
        if group is None:
            groups.append([track])
        else:
            group.append(track)
    return groups


def _is_alike(one: Track, other: Track) -> bool:
    if len(one.periods) != len(other.periods) or one.remark != other.remark:
        return False
    return all(
        (first.kind, first.labels, first.is_fault) == (second.kind, second.labels, second.is_fault)
        and max(abs(first.began - second.began), abs(first.ended - second.ended))
        <= (SAME_TICK_S if first.kind == "event" else SAME_MOMENT_S)
        for first, second in zip(one.periods, other.periods, strict=True)
    )


def merge_tracks(group: Sequence[Track], frame: Frame) -> Track:
    """Return one track for several with the same course.  An operation or a fault spans those of all tracks."""
    if len(group) == 1:
        return group[0]
    periods = []
    for alike in zip(*(track.periods for track in group), strict=True):
        began, ended = min(one.began for one in alike), max(one.ended for one in alike)
        periods.append(alike[0] if alike[0].kind == "event" else alike[0]._replace(began=began, ended=ended))
    periods.sort(key=lambda one: (one.shows_fault, one.kind not in ("running", "state")))
    names = tuple(name for track in group for name in track.names)
    title = name_all([part["text"] for track in group for part in track.title if isinstance(part, dict)] or names)
    members = tuple(name for track in group for name in track.members)
    return replace(group[0], title=title, names=names, members=members, periods=stack_periods(frame, periods))
