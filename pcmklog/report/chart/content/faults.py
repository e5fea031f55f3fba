"""Add the findings of an incident to the rows that do not show them yet, as the `[[chart]]` of each rule says."""

from collections.abc import Collection, Iterator, Mapping
from typing import cast

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.model import GRAVE, Finding
from pcmklog.parsers.daemons import get_family
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.daemons import build_daemon_tracks
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.tracks import (
    SAME_TICK_S,
    Anchor,
    LaneDraft,
    Period,
    Track,
    name_all,
    stack_periods,
)
from pcmklog.report.chart.types import RowKind
from pcmklog.report.narrative.context import IncidentContext, lasts_to_end
from pcmklog.report.narrative.findings import word_row
from pcmklog.report.narrative.lengths import count_seconds
from pcmklog.report.narrative.prose import drop_full_stop, locate
from pcmklog.report.narrative.types import Prose
from pcmklog.rules.engine.tables import ChartEntry, find_table
from pcmklog.store import Store
from pcmklog.timeline.phases.absences import SUDDEN_ENDS
from pcmklog.timeline.phases.lookup import list_entries
from pcmklog.timeline.phases.model import Frame

FAMILY_ROWS = {
    "CFG": "corosync",
    "FEN": "membership",
    "FRK": "pacemaker",
    "LOG": "none",
    "MEM": "corosync",
    "ORD": "pacemaker",
    "QRM": "membership",
    "RSC": "pacemaker",
    "VER": "pacemaker",
}
MAX_FINDINGS = 12


def _place_finding(finding: Finding) -> ChartEntry:
    """Return the entry of a rule for the variant of a finding, or else its general one, or else that of its family."""
    entries = {entry.variant: entry for entry in reversed(find_table(finding.code).chart)}
    return entries.get(finding.variant) or entries.get("") or ChartEntry(FAMILY_ROWS.get(finding.code[:3], "host"))


def name_finding(finding: Finding) -> str:
    """Return a finding in a few words."""
    return _place_finding(finding).label or finding.name.replace("-", " ").capitalize()


def list_resets(case: IncidentContext, node: str) -> Iterator[Frame]:
    """Yield the times from the last message of a host that went down uncleanly to its boot."""
    for finding in case.report.findings:
        if finding.node == node and _place_finding(finding).is_reset and finding.at and finding.until:
            yield Frame(finding.at, finding.until)


def add_findings(
    case: IncidentContext, lanes: Mapping[str, LaneDraft], failed: Collection[str], frame: Frame
) -> dict[str, Anchor]:
    """Add the findings to the lanes of their nodes, and return where each is shown, by its id."""
    report = case.report
    causes = {name for finding in report.findings for name in finding.caused_by}
    others = (one for one in report.findings if one.node in failed and (one.severity in GRAVE or one.id in causes))
    chosen = {finding.id: finding for finding in (*case.path, *report.main_facts, *others) if finding.at is not None}
    anchors = {}
    for finding in [*chosen.values()][:MAX_FINDINGS]:
        placement = _place_finding(finding)
        is_implied = placement.is_reset and finding.node in case.fenced and finding not in case.path
        if placement.row != "none" and not is_implied and (anchor := _add_finding(case, finding, lanes, frame)):
            anchors[finding.id] = anchor
    return anchors


def _add_finding(
    case: IncidentContext, finding: Finding, lanes: Mapping[str, LaneDraft], frame: Frame
) -> Anchor | None:
    at, line = case.locate_event(finding)
    node = finding.node or (line.node if line else None) or next(iter(finding.nodes), "")
    placement = _place_finding(finding)
    lasts = placement.lasts and finding.at is not None and finding.until is not None and finding.until > finding.at
    at = _date_reset(case.store, node, finding) if placement.is_reset else at
    began, ended = (finding.at, finding.until) if lasts else (at, at)
    if node not in lanes or began is None or ended is None or not frame.overlaps(began, ended):
        return None
    track = _choose_track(case.store, lanes[node], finding, frame, began)
    if track is None:
        return None
    shown = None if lasts else track.find_fault(began, SAME_MOMENT_S)
    if shown and _shows_finding(track, shown, finding, began):
        return Anchor(track, min(max(began, shown.began), shown.ended))
    if shown and shown.kind == "event" and abs(shown.began - began) <= SAME_TICK_S:
        track.periods.remove(shown)  # the finding says more
    labels: list[Prose] = [drop_full_stop(word_row(finding, node)), [name_finding(finding)]]
    if lasts:
        labels[0] = [f"{placement.label} for {_spell_length(case.store, finding, began, ended)}"]
    period = Period(
        "waiting" if lasts else "event", began, ended, labels, locate(line) if line else None, node, is_fault=True
    )
    track.periods = stack_periods(frame, track.periods, [period])
    return Anchor(track, max(began, frame.since))


def _date_reset(store: Store, node: str, finding: Finding) -> float | None:
    """Return when a host went down according to the timeline, or else the time of its last message."""
    if finding.at is None:
        return None
    silence = Frame(finding.at - SAME_MOMENT_S, max(finding.until or finding.at, finding.at + SAME_MOMENT_S))
    return next((entry.ts for entry in list_entries(store, SUDDEN_ENDS, node, silence)), finding.at)


def _spell_length(store: Store, finding: Finding, began: float, ended: float) -> str:
    length = abbreviate(count_seconds(began, ended))
    return f"at least {length}" if lasts_to_end(store, finding) else length


def _shows_finding(track: Track, period: Period, finding: Finding, at: float) -> bool:
    """Return whether a red period says what a finding does, or belongs to a more important finding of that moment."""
    if finding.operation or track.kind == "membership":
        return True
    if period.kind == "waiting" and period.proof in finding.evidence:
        return True
    distance = min(abs(period.began - at), abs(period.ended - at))
    if isinstance(period.proof, dict):
        return distance <= SAME_TICK_S
    return distance <= SAME_MOMENT_S and not _place_finding(finding).label


def _choose_track(store: Store, lane: LaneDraft, finding: Finding, frame: Frame, at: float) -> Track | None:
    """Return the row of the finding's resource or daemon, or else that of its entry, which is added if necessary."""
    names = [*map(strip_instance, finding.resources)] or [finding.daemon]
    if not _place_finding(finding).lasts and (
        own := next(
            (track for track in lane.tracks[1:] if not set(names).isdisjoint((*track.names, *track.members))), None
        )
    ):
        return own
    if finding.daemon and any(one.kind == "daemon" and one.find_fault(at, SAME_MOMENT_S) for one in lane.tracks):
        return None
    if finding.operation and finding.resources:
        return lane.add_track(Track("resource", name_all(names), [], tuple(names)))
    kind = cast("RowKind", _place_finding(finding).row)
    if kind == "pacemaker" and get_family(finding.daemon) == "corosync":
        kind = "corosync"
    if track := lane.find_track(kind):
        return track
    known = (track for track in build_daemon_tracks(store, lane.node or "", frame) if track.kind == kind)
    return lane.add_track(next(known, Track(kind, [kind.capitalize()], [])))
