"""A timeline as HTML.  Its numbers are those of the marks in the chart.

The table also has the entries that notes hide, and our words for those that notes reword, so that assets/events.js
can restore them.
"""

from collections.abc import Sequence

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.blocks.model import TableRow, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.marks import is_fault_event, number_events
from pcmklog.report.html.chart import get_node_colours
from pcmklog.report.html.document import format_text
from pcmklog.report.html.prose import format_line_link
from pcmklog.report.narrative.keys.timeline import count_left_out
from pcmklog.report.narrative.parts.account import apply_wording
from pcmklog.report.narrative.parts.events import write_event_table, write_own_words
from pcmklog.report.narrative.parts.timeline_rows import KeyedEvent, select_shown_rows
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.notes.restatements import trace_entry
from pcmklog.report.notes.timeline_edits import list_event_keys, locate_event
from pcmklog.report.wording import escape_controls, format_count

TABLE = Markup(
    '<div class="event-list"><table class="events"><thead><tr><th scope="col" class="event-mark">Mark</th>{}</tr>'
    "</thead><tbody>\n{}</tbody></table></div>\n"
)
ROW = Markup(
    '<tr {attributes}><td class="event-mark">{mark}</td><td class="event-time">{time}</td>'
    '<td class="event-node">{node}</td><td class="event-text">{text}</td><td class="event-source">{source}</td></tr>\n'
)
NO_EVENTS = Markup('<p class="no-events" data-internal>The input does not show when the events happened.</p>\n')
LEFT_OUT = Markup(
    '<p class="meta">The table omits {} between its rows.'
    "<span data-internal> The command <code>pcmklog timeline</code> lists all events.</span></p>\n"
)
FLAGS = ("is_cause", "is_fault", "is_milestone", "is_noted", "is_hidden")


def list_case_events(writer: Writer) -> list[KeyedEvent]:
    """Return the timeline of a report without an incident.  A list of incidents has only an author's entries."""
    postmortem = writer.postmortem
    ours: Sequence[EventLine] = []
    if not postmortem["incidents"] and "timeline" not in writer.noted.get("removed_parts", ()):
        ours = postmortem.get("automatic", postmortem).get("other_events", [])
    added = (
        KeyedEvent(locate_event(event) if event["text"] else "", event) for event in writer.noted.get("events", ())
    )
    shown = select_shown_rows([*map(KeyedEvent, list_event_keys(ours), ours, strict=False)])
    return sorted((*shown, *added), key=lambda row: row.event["at"])


def render_timeline(writer: Writer, keyed_events: Sequence[KeyedEvent], date: str) -> Markup:
    """Return some events as a table.  A time on `date` needs no date."""
    events = [apply_wording(keyed.event) for keyed in keyed_events if not keyed.event.get("is_hidden")]
    table = write_event_table(writer, events, date, marks_gaps=False)
    shown = zip(table.rows, number_events(events), strict=True)
    rows = []
    for keyed in keyed_events:
        if keyed.event.get("is_hidden"):
            row, number = write_event_table(writer, [apply_wording(keyed.event)], date).rows[0], None
        else:
            row, number = next(shown)
        rows.append(_format_row(writer, keyed, row, number))
    heads = (Markup('<th scope="col">{}</th>').format(head) for head in table.heads)
    return TABLE.format(Markup("").join(heads), Markup("").join(rows)) + _format_remark(events, has_rows=bool(rows))


def _format_remark(events: Sequence[EventLine], *, has_rows: bool) -> Markup:
    """Return what the table lacks.  A row for that would get in the way of an author's entries."""
    if left_out := count_left_out(events):
        return LEFT_OUT.format(format_count(left_out, "event"))
    return Markup("") if has_rows else NO_EVENTS


def _format_row(writer: Writer, keyed: KeyedEvent, row: TableRow, number: int | None) -> Markup:
    event = keyed.event
    when, node, text, source = row.cells
    words = Markup('<span class="event-words">{}</span>').format(format_text(text))
    if keyed.key and "noted_text" in event:
        original = format_text(write_own_words(writer, event))
        words += Markup('<span class="event-original" hidden data-internal>{}</span>').format(original)
    colour = get_node_colours(writer).get(event["node"] or "", 0)
    return ROW.format(
        attributes=_format_attributes(keyed),
        mark=_format_mark(event, number) if number else "",
        time=_format_time(event, spell_plainly(when)),
        node=Markup('<code class="node n{}">{}</code>').format(colour, escape_controls(spell_plainly(node)))
        if node
        else "",
        text=words,
        source=format_text(source),
    )


def _format_attributes(keyed: KeyedEvent) -> Markup:
    event = keyed.event
    values = {
        "class": " ".join(flag.replace("_", "-") for flag in FLAGS if event.get(flag)),
        "data-key": keyed.key,
        "data-noted": event.get("noted_text"),
        "data-phrases": None if event.get("is_noted") else ",".join(trace_entry(event).phrases),
    }
    return Markup(" ").join(
        Markup('{}="{}"').format(name, escape_controls(value)) for name, value in values.items() if value
    )


def _format_mark(event: EventLine, number: int) -> Markup:
    link = format_line_link(facts.format_location(event["line"]) if event["line"] else None, event["at"])
    return Markup('<a class="mark{}"{}>{}</a>').format(" fault" * is_fault_event(event), link, number)


def _format_time(event: EventLine, when: str) -> Markup:
    hedge, space, time = when.partition(" ") if event["is_estimate"] else ("", "", when)
    return Markup('{}{}<time datetime="{}">{}</time>').format(hedge, space, event["at"], time)
