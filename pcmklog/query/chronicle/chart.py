"""Select the chart of the timeline for a time range and some nodes."""

from math import inf

from pcmklog.query.examined import Examined
from pcmklog.query.timeline.entries import resolve_nodes_and_range, take_incident_as_time
from pcmklog.report.chart.bundle.build import build_bundle_chart
from pcmklog.report.chart.types import Chart
from pcmklog.timeline import Wanted
from pcmklog.timeline.phases.model import Frame
from pcmklog.words import shown_in


def select_chart(done: Examined, wanted: Wanted) -> Chart | None:
    """Return the wanted chart, unmasked; raise PcmklogError for an invalid time range or an unknown node."""
    wanted = take_incident_as_time(done.store, done.incidents, wanted)
    nodes, since, until = resolve_nodes_and_range(done.store, done.findings, wanted, done.incidents)
    within = Frame(since if wanted.since or wanted.around else -inf, until if wanted.until or wanted.around else inf)
    with shown_in(done.store.zone):
        stores = [part.store for part in done.parts] or [done.store]
        return build_bundle_chart(stores, within, nodes if wanted.nodes else ())
