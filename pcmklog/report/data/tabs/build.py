"""Build the page's key `tabs` for all clusters of a bundle."""

from collections.abc import Mapping, Sequence
from math import inf

from pcmklog.incidents.impact.stops import find_stops
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.report.data.services import MAX_SERVICES
from pcmklog.report.data.tabs.events import is_of_fencing, is_of_membership, list_events, make_selection, write_rows
from pcmklog.report.data.tabs.nodes import list_node_tabs
from pcmklog.report.data.tabs.services import list_service_tabs
from pcmklog.report.data.tabs.types import Tabs
from pcmklog.store import Store
from pcmklog.words import natural


def build_tabs(stores: Mapping[str | None, Store], reports: Sequence[IncidentReport], window: Window | None) -> Tabs:
    """Return the tabs for a time range.  `stores` has the tables of each cluster, under None if there is only one."""
    since, until = (window.since, window.until) if window else (-inf, inf)
    events = list_events([*stores.values()], since, until)
    tabs: Tabs = {
        "events": write_rows([*stores.values()], events),
        "fencing": make_selection(event for event in events if is_of_fencing(event.entry)),
        "membership": make_selection(event for event in events if is_of_membership(event.entry)),
        "nodes": [],
        "services": [],
    }
    for cluster, store in stores.items():
        own_events = [event for event in events if event.store is store]
        own_reports = [report for report in reports if report.cluster == cluster]
        tabs["nodes"] += list_node_tabs(store, own_events, own_reports)
        tabs["services"] += list_service_tabs(find_stops(store, reports, window), own_events, own_reports, cluster)
    tabs["services"].sort(
        key=lambda service: (not service["is_down"], not service["has_fault"], natural(service["name"]))
    )
    del tabs["services"][MAX_SERVICES:]
    return tabs
