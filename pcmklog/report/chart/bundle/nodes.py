"""The rows of a node in the chart of a whole bundle."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.report.chart.bundle.events import FENCING_REQUESTS
from pcmklog.report.chart.content.daemons import build_daemon_tracks
from pcmklog.report.chart.content.history import SpanIndex
from pcmklog.report.chart.content.host import build_host_track
from pcmklog.report.chart.content.membership import build_membership_track
from pcmklog.report.chart.content.resources import Subject, build_resource_tracks
from pcmklog.report.chart.content.tracks import Frame, LaneDraft, Period, Track
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry

SLACK_S = 2.0  # by which the nodes' records of one change may differ


def build_node_lane(store: Store, node: str, frame: Frame) -> LaneDraft:
    """Return the rows of a node's membership, its host and its cluster software."""
    membership = build_membership_track(store, node, frame)
    membership.periods = [_calm_period(store, period) for period in membership.periods]
    tracks = [build_host_track(store, node, frame, []), *build_daemon_tracks(store, node, frame)]
    return LaneDraft("node", node, [membership, *(track for track in tracks if track.periods or track.details)])


def list_resource_tracks(store: Store, node: str, resources: Sequence[str], frame: Frame, most: int) -> list[Track]:
    """Return a row for each of the first resources that ran or had an operation on a node."""
    subjects = (Subject(resource, (resource,)) for resource in resources)
    return [*islice((row for one in subjects for row in build_resource_tracks(store, node, [one], frame)), most)]


def draw_fencing_waits(entries: Iterable[Entry]) -> Iterator[Period]:
    """Yield the time from each request to fence one node until its result.  `entries` are those of its fencing row."""
    request = None
    for entry in entries:
        if entry.kind not in FENCING_REQUESTS:
            if request and request.ts < entry.ts:
                yield Period("waiting", request.ts, entry.ts, (), request.proofs[0], request.node)
            request = None
        elif request is None or entry.kind != "fencing-delayed":
            request = entry


@once
def _index_failures(store: Store) -> SpanIndex[Absence]:
    """Return the absences that began without an orderly shutdown."""
    failures = (absence for absence in read_absences(store) if not absence.is_planned)
    return SpanIndex(failures, lambda absence: (None, absence.left, coalesce(absence.rejoined, inf)))


def _calm_period(store: Store, period: Period) -> Period:
    """Return a loss of quorum without red if only orderly stops led to it."""
    around = Frame(period.began - SLACK_S, period.ended + SLACK_S)
    if period.is_fault and not _index_failures(store).select(None, around):
        return period._replace(is_fault=False)
    return period
