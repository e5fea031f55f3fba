"""The timeline of an incident as HTML.  Its numbers are those of the marks in the chart."""

from __future__ import annotations

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.chart.marks import is_fault_event, number_events
from pcmklog.report.document.account import Account
from pcmklog.report.document.model import TableRow
from pcmklog.report.document.sections import write_event_table
from pcmklog.report.html.chart import get_node_colours
from pcmklog.report.html.document import format_text
from pcmklog.report.html.prose import format_line_link
from pcmklog.report.narrative.types import EventLine

ROW = Markup(
    '<li class="{classes}"><span class="place">{mark}</span><time datetime="{at}">{when}</time>'
    '<span class="on {colour}">{node}</span><p>{text}</p><span class="from">{source}</span></li>\n'
)


def render_timeline(account: Account) -> Markup:
    """Return the events of an incident in order of time."""
    events = account.list_events()
    rows = write_event_table(account.writer, events, account.incident["date"]).rows
    items = (_format_event(account, *one) for one in zip(events, rows, number_events(events), strict=True))
    return Markup('<ol class="events">\n{}</ol>\n').format(Markup("").join(items))


def _format_event(account: Account, event: EventLine, row: TableRow, number: int | None) -> Markup:
    when, node, text, source = map(format_text, row.cells)
    fault = "fault" if is_fault_event(event) else ""
    link = format_line_link(facts.format_location(event["line"]) if event["line"] else None, event["at"])
    colour = get_node_colours(account.writer).get(event["node"] or "")
    return ROW.format(
        classes=" ".join(filter(None, (fault, "is-cause" if event["is_cause"] else ""))),
        mark=Markup('<a class="mark {}"{}>{}</a>').format(fault, link, number) if number else "",
        at=event["at"],
        when=when,
        colour=f"n{colour}" if colour else "",
        node=node,
        text=text,
        source=source,
    )
