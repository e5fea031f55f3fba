"""Draw the phases of the timeline as the rows of a node: its membership, host, units, resources and fencing.

A `Phase` is a span of time in one state, such as a running resource.  `phases.toml` gives each kind of phase its colour
and labels, which makes it a `Period`: one bar of the chart.  A `Track` is a row of such bars.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from math import inf
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.table_keys import read_record
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.tracks import (
    Period,
    Track,
    group_alike,
    intersect_periods,
    label,
    merge_tracks,
    name_all,
    stack_periods,
)
from pcmklog.report.chart.types import BarKind
from pcmklog.report.narrative.types import Prose
from pcmklog.store import Store
from pcmklog.timeline.phases import resources
from pcmklog.timeline.phases.absences import list_absence_phases, select_leaves
from pcmklog.timeline.phases.fencing import Attempt
from pcmklog.timeline.phases.hosts import cite_host, list_host_phases
from pcmklog.timeline.phases.lookup import find_extent, list_logged
from pcmklog.timeline.phases.membership import list_disturbances, list_member_phases, was_dc
from pcmklog.timeline.phases.model import Frame, Phase
from pcmklog.timeline.phases.outages import Subject
from pcmklog.words import NOBODY, PLACEHOLDER

FLICKER_S = 0.25  # quorum and members change in separate lines, so a shorter state between them is not real
MAX_RESOURCE_ROWS = 3  # for each node
MAX_FENCING_ROWS = 3  # for operations that ran at the same time
TASK_NAMES = {"migrate_to": "Migration", "migrate_from": "Migration", "migrate": "Migration", "run": "Unit"}


class Style(NamedTuple):
    """An entry of `phases.toml`, which describes the keys."""

    look: BarKind | None = None
    is_fault: bool = False
    condition: str = ""
    labels: Sequence[str] = ()


@cache
def load_styles() -> Mapping[str, Style]:
    """Return the style of each kind of phase."""
    table = packaged.table(__package__, "phases.toml")
    return {kind: read_record(Style, entry, f"phases.toml, [{kind}]") for kind, entry in table.items()}


def draw_phase(phase: Phase) -> Period:
    """Return the bar of a phase."""
    style = load_styles()[phase.kind]
    fields = {"name": phase.name or None, "number": phase.number, "total": phase.total}
    values = {key: str(value) for key, value in fields.items() if value is not None}
    values["task"] = TASK_NAMES.get(phase.name, phase.name.capitalize())
    if phase.ended - phase.began < inf:
        values["length"] = abbreviate(phase.ended - phase.began)
    fillable = (text for text in style.labels if values.keys() >= {*PLACEHOLDER.findall(text)})
    labels = label(*fillable, **values)
    _, began, ended, proof, node, *_ = phase
    return Period(style.look, began, ended, labels, proof, node, style.is_fault, phase.is_estimate, style.condition)


def stack_phases(frame: Frame, *layers: Iterable[Phase]) -> list[Period]:
    """Return the bars that are visible in a frame if each phase is painted over the earlier ones."""
    visible = (phase for layer in layers for phase in layer if frame.overlaps(phase.began, phase.ended))
    return stack_periods(frame, map(draw_phase, visible))


def name_node(node: str) -> Prose:
    """Return the title of a node, whose name the logs may lack."""
    return ["This node"] if node == NOBODY else name_all([node])


def build_membership_track(store: Store, node: str, frame: Frame, at: float | None = None) -> Track:
    """Return the row that carries the name of a node.  The row says so if the node was the DC `at` a time."""
    views = stack_phases(frame, list_member_phases(store, node, frame))
    memberships = [Frame(period.began, period.ended) for period in views if period.kind == "state"]
    absences = (phase for leave in select_leaves(store, node, frame) for phase in list_absence_phases(store, leave))
    disturbances = list_disturbances(store, node, memberships, frame)
    periods = stack_periods(frame, map(draw_phase, absences), views, map(draw_phase, disturbances))
    remark = ""
    if at is not None and was_dc(store, node, at):
        remark = "DC"
    elif not list_logged(store, node) and find_extent(store).until < inf:
        remark = "no logs"
    return Track("membership", name_node(node), _absorb_flickers(periods), (node,), remark)


def _absorb_flickers(periods: Sequence[Period]) -> list[Period]:
    """Return the periods, of which each has taken over a very short period directly before it."""
    kept: list[Period] = []
    for period in (period for period in periods if period.began < period.ended):
        is_after_flicker = bool(kept) and kept[-1].ended == period.began and period.began - kept[-1].began < FLICKER_S
        kept.append(period._replace(began=kept.pop().began) if is_after_flicker else period)
    return stack_periods(Frame(-inf, inf), kept)


def build_host_track(store: Store, node: str, frame: Frame, resets: Sequence[Frame] = ()) -> Track:
    """Return the row of a host.  `resets` are the times from its last message to a boot that findings show."""
    periods = []
    for period in stack_phases(frame, list_host_phases(store, node, frame, resets)):
        if period.kind in ("running", "silent") and is_excerpt(store):
            continue  # somebody chose the lines of an excerpt, so their absence means nothing
        span, is_running = Frame(period.began, period.ended), period.kind == "running"
        proof = cite_host(store, node, span, is_running=is_running) if period.proof is None else period.proof
        if proof is not None:
            periods.append(period._replace(proof=proof))
    return Track("host", ["Host"], periods)


def build_unit_tracks(
    store: Store, node: str, units: Iterable[Sequence[str]], frame: Frame, host: Track | None = None
) -> Iterator[Track]:
    """Yield the row of each unit, which is given by all names that the logs use.  No unit runs on a silent `host`."""
    host_off = [Frame(bar.began, bar.ended) for bar in host.periods if bar.kind == "silent"] if host else []
    for names in units:
        if periods := stack_phases(frame, resources.list_unit_phases(store, node, names, frame, host_off)):
            yield Track("unit", name_all(names[:1]), periods, tuple(names))


def build_resource_tracks(store: Store, node: str, subjects: Iterable[Subject], frame: Frame) -> list[Track]:
    """Return the rows of the subjects that ran or had an operation on a node.  Rows that look alike are merged."""
    tracks = (_build_resource_track(store, node, subject, frame) for subject in subjects)
    groups = group_alike(track for track in tracks if track.periods)
    return [merge_tracks(group, frame) for group in groups[:MAX_RESOURCE_ROWS]]


def _build_resource_track(store: Store, node: str, subject: Subject, frame: Frame) -> Track:
    promoted, uncertain, operations = list[Period](), list[Period](), []
    for resource in subject.resources:
        promoted += list_running(store, node, [resource], frame, "promoted")
        uncertain += map(draw_phase, resources.list_uncertain_phases(store, node, resource, frame))
        for bar in map(draw_phase, resources.list_operations(store, node, resource, frame)):
            named = label("`<name>`: <what>", name=resource, what=bar.labels[0]) if subject.resources[1:] else []
            operations.append(bar._replace(labels=[*named, *bar.labels]))
    operations.sort(key=lambda bar: (bar.shows_fault, bar.kind != "waiting"))  # so that nothing hides a failure
    periods = stack_periods(frame, list_running(store, node, subject.resources, frame), promoted, uncertain, operations)
    return Track("resource", name_all([subject.name]), periods, (subject.name,), members=subject.resources)


def list_running(store: Store, node: str, names: Sequence[str], frame: Frame, role: str = "started") -> list[Period]:
    """Return the periods in which all of some resources had a role on a node."""
    common: list[Period] | None = None
    for resource in names:
        runs = stack_phases(frame, resources.list_runs_of(store, node, resource, frame, role))
        common = runs if common is None else [*intersect_periods(runs, [Frame(bar.began, bar.ended) for bar in common])]
    return common or []


def build_fencing_tracks(node: str, attempts: Iterable[Attempt], frame: Frame) -> Iterator[Track]:
    """Yield the row of some attempts, and further rows if they overlap, so that none hides the result of another."""
    rows: list[list[Attempt]] = [[] for _ in range(MAX_FENCING_ROWS)]
    for attempt in sorted(attempts, key=lambda attempt: attempt.phase.ended):
        # Use the first row that is free.  If none is, use the row that ends first, and shorten the bar to fit.
        ends = [row[-1].phase.ended if row else -inf for row in rows]
        free = next((place for place, end in enumerate(ends) if end <= attempt.phase.began), ends.index(min(ends)))
        phase = attempt.phase._replace(began=max(attempt.phase.began, ends[free]), node=node)
        rows[free].append(attempt._replace(phase=phase))
    for row in filter(None, rows):
        targets, _, devices, phases = zip(*row, strict=True)
        remark = devices[0] if len({*devices}) == 1 else ""
        yield Track("fencing", ["Fencing"], stack_phases(frame, phases), targets, remark)
