"""Build the chart of each incident from the timeline and the incident's narrative."""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.chart.content.faults import add_findings, name_finding
from pcmklog.report.chart.content.focus import Focus, choose_focus, parse_time
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.nodes import build_node_lanes, calm_lanes
from pcmklog.report.chart.content.orders import draw_broken_order, draw_comparison
from pcmklog.report.chart.content.picture import draw_picture
from pcmklog.report.chart.content.serialize import list_tracks, serialize_chart
from pcmklog.report.chart.content.services import build_service_lanes, list_bands, list_incident_outages
from pcmklog.report.chart.content.tracks import Anchor, ArrowDraft, ChartDraft, LaneDraft, Period, Track, label
from pcmklog.report.data.postmortem.types import Postmortem
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import compose, drop_full_stop
from pcmklog.report.narrative.types import EventLine, Prose
from pcmklog.report.sequences.types import Waterfall
from pcmklog.rules.engine.causes import is_mismatch, list_ancestors, load_graph
from pcmklog.store import Store
from pcmklog.timeline.phases.fencing import is_fencing_result
from pcmklog.timeline.phases.lookup import index_sequences
from pcmklog.timeline.phases.model import Frame

MAX_BARS = 80  # in a row; the chart ends where a row would have more
MAX_RED_ARROWS = 2

MEMBERSHIP_RULES = ("MEM", "QRM")  # how their codes begin


def add_charts(postmortem: Postmortem, stores: Mapping[str | None, Store], reports: Sequence[IncidentReport]) -> None:
    """Add the chart of each incident that has a narrative.  `stores` are those of the clusters by name."""
    by_id = {report.incident.id: report for report in reports}
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        if "narrative" in incident:
            report = by_id[incident["id"]]
            case = IncidentContext(stores[report.cluster], report)
            with contain_errors(case.store, "the chart of an incident"), report.bind_day():
                draft = draft_chart(case, incident["narrative"]["timeline"], incident["waterfall"])
                incident["chart"] = serialize_chart(case.store, draft) if draft else None
                if draft:
                    estimates = [claim.outage.began for claim in report.outages]
                    incident["picture"] = draw_picture(draft.frame, draft.lanes, estimates, incident)


def draft_chart(case: IncidentContext, events: Sequence[EventLine], waterfall: Waterfall | None) -> ChartDraft | None:
    """Return the chart of an incident; None if the logs give it no time."""
    if (focus := choose_focus(case, events, waterfall)) is None:
        return None
    lanes = _build_lanes(case, focus)
    title = _write_title(case, focus, waterfall)
    if (until := _find_cut(lanes)) is not None and until > focus.frame.since:
        focus, title = focus._replace(frame=Frame(focus.frame.since, until)), [*title, " (first part)"]
        lanes = _build_lanes(case, focus)
    frame, shown = focus.frame, _add_causes(case, focus, waterfall, lanes)
    marked = {event["node"] for event in events} - {None}  # a mark needs the lane of its node
    lanes = [lane for lane in lanes if _has_bars(lane) or lane.node in marked]
    if not any(map(_has_bars, lanes)) and not (lanes := _draw_events(events, frame)):
        return None
    return ChartDraft(title, frame, lanes, list_bands(list_incident_outages(case), frame), shown)


def _add_causes(
    case: IncidentContext, focus: Focus, waterfall: Waterfall | None, lanes: list[LaneDraft]
) -> list[ArrowDraft]:
    """Add the findings and a good run to the lanes, and return the arrows between them."""
    by_node = {lane.node: lane for lane in lanes if lane.node}
    anchors = add_findings(case, by_node, focus.failed, focus.frame)
    failing = by_node.get(waterfall["failing"]["node"]) if waterfall else None
    broken = None
    if waterfall and failing:
        broken = draw_broken_order(case.store, waterfall["failing"], waterfall["broken"], failing, focus.frame)
    main = broken or _draw_refusal(case, anchors, by_node) or _draw_effect(case, anchors)
    arrows = [*filter(None, (main, *_draw_fencing(case, focus, by_node)))][:MAX_RED_ARROWS]
    if waterfall and failing and (comparison := _compare(case, waterfall, failing, focus.frame)):
        lanes.append(comparison[0])
        arrows += comparison[1]
    calm_lanes(case, by_node, arrows)
    return arrows


def _build_lanes(case: IncidentContext, focus: Focus) -> list[LaneDraft]:
    return [*build_service_lanes(case, focus.services, focus.bystanders, focus.frame), *build_node_lanes(case, focus)]


def _has_bars(lane: LaneDraft) -> bool:
    return any(track.periods for track in list_tracks(lane.tracks))


def _find_cut(lanes: Sequence[LaneDraft]) -> float | None:
    """Return when the first row becomes too full to be read."""
    tracks = list_tracks(track for lane in lanes for track in lane.tracks)
    return min((track.periods[MAX_BARS].began for track in tracks if len(track.periods) > MAX_BARS), default=None)


def _draw_events(events: Sequence[EventLine], frame: Frame) -> list[LaneDraft]:
    """Return a lane with the events of the timeline, for an incident of which the state shows nothing."""
    dated = ((parse_time(event["at"]), event) for event in events)
    periods = [
        Period("event", at, at, [drop_full_stop(event["text"])], event["line"], event["node"])
        for at, event in dated
        if frame.overlaps(at, at)
    ]
    return [LaneDraft("others", None, [Track("membership", ["Cluster"], periods)])] if periods else []


def _compare(
    case: IncidentContext, waterfall: Waterfall, failing: LaneDraft, frame: Frame
) -> tuple[LaneDraft, list[ArrowDraft]] | None:
    """Return a good run, if that helps.  It does not if the chart has it already, next to a mismatched one."""
    good = waterfall["good"]
    if good is None or not waterfall.get("is_first_fault"):
        return None
    began = parse_time(good["began"])
    is_shown = any(is_mismatch(one) and good["node"] in one.nodes for one in case.report.findings)
    is_comparable = waterfall["failing"]["kind"] == "startup" or bool(waterfall["broken"])
    if not is_comparable or (is_shown and frame.overlaps(began, began)):
        return None
    return draw_comparison(case, waterfall, failing, frame)


def _draw_refusal(
    case: IncidentContext, anchors: Mapping[str, Anchor], lanes: Mapping[str, LaneDraft]
) -> ArrowDraft | None:
    """Return an arrow to the node that its peers did not let join because of its version."""
    for finding in (one for one in case.path if is_mismatch(one) and one.id in anchors):
        source, lane = anchors[finding.id], lanes.get(finding.extra.get("refused node", ""))
        if lane and source.track not in lane.tracks:
            return ArrowDraft(source, Anchor(lane.tracks[0], source.at))
    return None


def _draw_effect(case: IncidentContext, anchors: Mapping[str, Anchor]) -> ArrowDraft | None:
    """Return an arrow from the first fault to the loss of a node that it led to, or else to the gravest finding."""
    first = next((finding for finding in case.path if finding.id in anchors), None)
    if first is None:
        return None
    by_id = {finding.id: finding for finding in case.report.findings}
    source = anchors[first.id]
    effects = (*case.select_findings(load_graph().node_losses), *reversed(case.path))
    for effect in (one for one in effects if one.id in anchors and first in list_ancestors(one, by_id)):
        target = anchors[effect.id]
        is_by_fencing = any(finding in case.fencings for finding in list_ancestors(effect, by_id))
        if target.track is not source.track and target.at - source.at > SAME_MOMENT_S and not is_by_fencing:
            later = f"{abbreviate(target.at - source.at)} later"
            return ArrowDraft(
                source, target, label("<effect> <later>", "<later>", effect=name_finding(effect), later=later)
            )
    return None


def _draw_fencing(case: IncidentContext, focus: Focus, lanes: Mapping[str, LaneDraft]) -> Iterator[ArrowDraft]:
    """Yield an arrow from each fencing operation of the incident to the node that it hit."""
    tracks = [(lane, track) for lane in lanes.values() for track in lane.tracks if track.kind == "fencing"]
    for entry in case.entries:
        target = lanes.get(entry.node or "")
        is_by_device = is_fencing_result(entry) and entry.kind not in ("fencing-failed", "fencing-confirmed")
        if not is_by_device or entry.node not in case.fenced:
            continue
        if target is None or not focus.frame.overlaps(entry.ts, entry.ts):
            continue
        for lane, track in tracks:
            if lane is not target and any(period.proof == entry.proofs[0] for period in track.periods):
                yield ArrowDraft(Anchor(track, entry.ts), Anchor(target.tracks[0], entry.ts))


def _write_title(case: IncidentContext, focus: Focus, waterfall: Waterfall | None) -> Prose:
    """Return the title of the chart of an incident."""
    started = [node for node in focus.failed if "startup" in _list_sequence_kinds(case, focus, node)]
    if started[1:] and any(map(is_mismatch, case.report.findings)):
        return compose("Startups of `<nodes>`", nodes=started)
    if case.fenced:
        return _name_fencing(case, case.fenced)
    if waterfall:
        node = waterfall["failing"]["node"]
        kinds = _list_sequence_kinds(case, focus, node) or [waterfall["failing"]["kind"]]
        return compose(f"{' and '.join(kinds).capitalize()} of `<node>`", node=node)
    return _name_subject(case, focus)


def _name_fencing(case: IncidentContext, fenced: list[str]) -> Prose:
    """Return the title for fenced nodes.  It distinguishes the failure of a node from that of a resource on it."""
    first = case.first_failure
    if first in case.fencings or first.node not in fenced:
        return compose("Fencing of `<nodes>`", nodes=fenced)
    if first.operation and first.resources:
        return compose("Failure of `<names>` and fencing of `<nodes>`", names=first.resources, nodes=fenced)
    return compose("Failure and fencing of `<nodes>`", nodes=fenced)


def _list_sequence_kinds(case: IncidentContext, focus: Focus, node: str) -> list[str]:
    return [*dict.fromkeys(one.kind for one in index_sequences(case.store).select(node, focus.frame))]


def _name_subject(case: IncidentContext, focus: Focus) -> Prose:
    first = case.first_failure
    if first.operation and first.resources and first.node:
        return compose("Failure of `<names>` on `<node>`", names=first.resources, node=first.node)
    if first.code.startswith(load_graph().of_stack) and first.node:
        return compose("Cluster software on `<node>`", node=first.node)
    if any(entry.kind == "software-paused" and entry.node == first.node for entry in case.entries):
        return compose("Pause of `<node>`", node=first.node or "")
    if first.code.startswith(MEMBERSHIP_RULES):
        return ["Membership and quorum"]
    return ["Services and nodes" if focus.services or focus.bystanders else "Nodes"]
