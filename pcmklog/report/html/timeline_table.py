"""A timeline as HTML.  Its numbers are those of the marks in the chart."""

from collections.abc import Sequence

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.blocks.model import TableRow, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.marks import is_fault_event, number_events
from pcmklog.report.data.postmortem.timeline import count_left_out
from pcmklog.report.html.chart import get_node_colours
from pcmklog.report.html.document import format_text
from pcmklog.report.html.prose import format_line_link
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.parts.account import apply_wording
from pcmklog.report.parts.events import write_event_table
from pcmklog.report.wording import escape_controls, format_count

TABLE = Markup(
    '<div class="event-list"><table class="events"><thead><tr><th scope="col" class="event-mark">Mark</th>{}</tr>'
    "</thead><tbody>\n{}</tbody></table></div>\n"
)
ROW = Markup(
    '<tr class="{classes}"><td class="event-mark">{mark}</td><td class="event-time">{time}</td>'
    '<td class="event-node">{node}</td><td class="event-text">{text}</td><td class="event-source">{source}</td></tr>\n'
)
NO_EVENTS = Markup('<p class="no-events">The input does not show when the events happened.</p>\n')
LEFT_OUT = Markup(
    '<p class="meta">The table omits {} between its rows.'
    " The command <code>pcmklog timeline</code> lists all events.</p>\n"
)
FLAGS = ("is_cause", "is_fault", "is_milestone", "is_noted")


def list_case_events(writer: Writer) -> list[EventLine]:
    """Return the timeline of a report without an incident.  A list of incidents has only an author's entries."""
    ours = [] if writer.postmortem["incidents"] else writer.postmortem.get("other_events", [])
    return sorted(map(apply_wording, (*ours, *writer.noted.get("events", ()))), key=lambda event: event["at"])


def render_timeline(writer: Writer, events: Sequence[EventLine], date: str) -> Markup:
    """Return some events as a table.  A time on `date` needs no date."""
    table = write_event_table(writer, events, date, marks_gaps=False)
    rows = [_format_row(writer, *row) for row in zip(events, table.rows, number_events(events), strict=True)]
    heads = (Markup('<th scope="col">{}</th>').format(head) for head in table.heads)
    return TABLE.format(Markup("").join(heads), Markup("").join(rows)) + _format_remark(events, has_rows=bool(rows))


def _format_remark(events: Sequence[EventLine], *, has_rows: bool) -> Markup:
    """Return what the table lacks."""
    if left_out := count_left_out(events):
        return LEFT_OUT.format(format_count(left_out, "event"))
    return Markup("") if has_rows else NO_EVENTS


def _format_row(writer: Writer, event: EventLine, row: TableRow, number: int | None) -> Markup:
    when, node, text, source = row.cells
    words = Markup('<span class="event-words">{}</span>').format(format_text(text))
    colour = get_node_colours(writer).get(event["node"] or "", 0)
    return ROW.format(
        classes=" ".join(flag.replace("_", "-") for flag in FLAGS if event.get(flag)),
        mark=_format_mark(event, number) if number else "",
        time=_format_time(event, spell_plainly(when)),
        node=Markup('<code class="node n{}">{}</code>').format(colour, escape_controls(spell_plainly(node)))
        if node
        else "",
        text=words,
        source=format_text(source),
    )


def _format_mark(event: EventLine, number: int) -> Markup:
    link = format_line_link(facts.format_location(event["line"]) if event["line"] else None, event["at"])
    return Markup('<a class="mark{}"{}>{}</a>').format(" fault" * is_fault_event(event), link, number)


def _format_time(event: EventLine, when: str) -> Markup:
    hedge, space, time = when.partition(" ") if event["is_estimate"] else ("", "", when)
    return Markup('{}{}<time datetime="{}">{}</time>').format(hedge, space, event["at"], time)
