"""The tables and cards of the tabs Cluster, Nodes and Services, from the page's key `tabs`."""

from collections.abc import Sequence
from typing import NamedTuple, cast

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.tabs.types import EventSelection, NodeTab, OutageTabRow, Tabs
from pcmklog.report.data.types import Report
from pcmklog.report.html.document import format_text
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.parts.events import EVENT_COLUMN, write_event_table

MAX_CARDS = 48
MAX_OUTAGES = 500  # rows of one tab


class EventRow(NamedTuple):
    """An entry of the timeline with its sentence."""

    entry: EventLine
    text: Markup


def get_tabs(report: Report) -> Tabs:
    """Return the content of the tabs, which is empty if the report was made without the keys of the page."""
    nothing: EventSelection = {"rows": [], "left_out": 0}
    empty: Tabs = {"events": [], "fencing": nothing, "membership": nothing, "nodes": [], "services": []}
    return cast("Tabs", report.get("tabs") or empty)


def has_cluster_tab(report: Report) -> bool:
    """Return whether the tab Cluster has anything to show."""
    tabs = get_tabs(report)
    has_entries = bool(tabs["fencing"]["rows"] or tabs["membership"]["rows"] or list_outages(report))
    return has_entries or any(facts.get_rows(report, key) for key in ("questions", "invariants", "memberships"))


def write_rows(writer: Writer, selection: EventSelection) -> list[EventRow]:
    """Return the rows of a table, in the words of `pcmklog timeline`."""
    events = get_tabs(writer.report)["events"]
    shown = [events[number] for number in selection["rows"]]
    rows = write_event_table(writer, shown, "", marks_gaps=False).rows
    return [EventRow(entry, format_text(row.cells[EVENT_COLUMN])) for entry, row in zip(shown, rows, strict=True)]


def count_events(report: Report, selection: EventSelection) -> int:
    """Return the number of events in a selection, including the repeats."""
    events = get_tabs(report)["events"]
    return selection["left_out"] + sum(events[number]["count"] for number in selection["rows"])


def list_outages(report: Report) -> list[OutageTabRow]:
    """Return the outages of all services in order of time."""
    outages = (outage for service in get_tabs(report)["services"] for outage in service["outages"])
    return sorted(outages, key=lambda outage: outage["down"])


def select_cards(nodes: Sequence[NodeTab]) -> list[NodeTab]:
    """Return the nodes that get a card.  If there are too many, those that are online give way."""
    by_urgency = sorted(range(len(nodes)), key=lambda place: (nodes[place]["mood"] == "ok", not nodes[place]["losses"]))
    return [nodes[place] for place in sorted(by_urgency[:MAX_CARDS])]
