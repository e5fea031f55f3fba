"""The chart in the customer's post-mortem.  It has no tooltips, because the author must see all that is sent.

This module renders the ordinary chart, parses its markup, and gives a key to each part that the author can remove: the
caption, the labels of each row, and what the chart says about the cause that pcmklog found ("our cause").  A mark is a
number in the chart that refers to a row of the timeline.  If the author removes that row, the mark disappears too.
"""

from collections.abc import Container
from html.parser import HTMLParser
from xml.etree.ElementTree import Element, TreeBuilder, tostring

from markupsafe import Markup

from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.marks import number_events
from pcmklog.report.editing.units import JOINT, Figure
from pcmklog.report.html.chart import render_chart
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.notes.apply import reject_cause
from pcmklog.report.notes.timeline_edits import locate_event
from pcmklog.report.parts.account import Account, list_accounts

CAUSE = f"{JOINT}Cause"  # the end of the key whose removal selects the chart without our cause
KEPT_ATTRIBUTES = ("class", "style")


class _TreeReader(HTMLParser):
    """Reads the markup of chart.py, which closes all its elements."""

    def __init__(self) -> None:
        super().__init__()
        self.builder = TreeBuilder()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.builder.start(tag, {name: value or "" for name, value in attrs})

    def handle_endtag(self, tag: str) -> None:
        self.builder.end(tag)

    def handle_data(self, data: str) -> None:
        self.builder.data(data)


def format_editable_chart(key: str, figure: Figure) -> Markup:
    """Return a chart with the keys of its parts, and in a template the same chart without our cause."""
    chart = _serialize(_draw(key, figure, figure.account))
    if figure.account.is_overruled:
        return chart
    rejected = _serialize(_draw(key, figure, _reject(figure.account)))
    return chart + Markup('<template data-without="{}">{}</template>').format(key + CAUSE, rejected)


def format_final_chart(
    key: str, figure: Figure, shown: Container[str], removed: Container[str]
) -> tuple[Markup, dict[str, int]]:
    """Return a chart without its `removed` parts, and the numbers of its marks by the keys of their `shown` rows."""
    is_rejected = key + CAUSE in removed and not figure.account.is_overruled
    chart = _draw(key, figure, _reject(figure.account) if is_rejected else figure.account)
    marked = {element.get("data-row") for element in chart.iter()}
    rows = (row for row in figure.row_keys if row in marked and row in shown)
    numbers = {row: number for number, row in enumerate(rows, 1)}
    for parent in [*chart.iter()]:
        for element in [*parent]:
            part, row = element.attrib.pop("data-key", ""), element.attrib.pop("data-row", None)
            if part in removed or (row is not None and row not in numbers):
                parent.remove(element)
            elif row:
                element.text = str(numbers[row])
    return _serialize(chart), numbers


def _reject(account: Account) -> Account:
    """Return the account of the same incident as it reads after an author has rejected our cause."""
    name = account.incident["id"]
    writer = Writer(reject_cause(account.writer.report, name), "customer", repeats_date=False)
    return next(rejected for rejected in list_accounts(writer) if rejected.incident["id"] == name)


def _identify(event: EventLine) -> tuple[str, str, str]:
    return event["at"], locate_event(event), str(event["text"])


def _draw(key: str, figure: Figure, account: Account) -> Element:
    """Return the chart of an account, which is that of the figure or its version without our cause."""
    events = account.list_events()
    # Without our cause, the timeline can have other rows, so the keys are looked up by the events' content.
    keys_by_event = dict(zip(map(_identify, figure.account.list_events()), figure.row_keys, strict=False))
    numbered = zip(number_events(events), events, strict=True)
    keys_by_mark = {str(number): keys_by_event.get(_identify(event), "") for number, event in numbered}
    reader = _TreeReader()
    reader.feed(render_chart(account.writer, account.incident["chart"] or figure.chart, events, key=""))
    chart = reader.builder.close()
    _adapt(chart, key, keys_by_mark, "")
    return chart


def _adapt(element: Element, key: str, keys_by_mark: dict[str, str], row_name: str) -> None:
    """Remove the tooltips and buttons from an element and its descendants, and add the keys of the removable parts.

    `row_name` is the node and the name of the enclosing chart row, such as `node1 web`.
    """
    classes = element.get("class", "").split()
    if "chart-lane" in classes:
        row_name = element.get("data-node", "")
    elif "chart-row" in classes:
        titles = (inner.get("title", "") for inner in element.iter() if "chart-name" in inner.get("class", ""))
        name = next(titles, "")
        row_name = " ".join(dict.fromkeys(filter(None, (row_name, name.partition(",")[0]))))
    element.attrib = {name: value for name, value in element.items() if name in KEPT_ATTRIBUTES}
    if "chart-mark" in classes:
        element.set("data-row", keys_by_mark.get(element.text or "", ""))
    elif "chart-label" in classes:
        element.set("data-key", f"{key}{JOINT}Labels of {row_name}".strip())
    elif "chart-title" in classes:
        element.set("data-key", f"{key}{JOINT}Caption")
    elif "chart-scroll" in classes:
        element.attrib |= {"tabindex": "0", "role": "group", "aria-label": "Chart"}
    for child in [*element]:
        # The label of a mark repeats a row of the timeline, which the author may reword.
        if child.tag == "button" or "is-of-mark" in child.get("class", "").split():
            element.remove(child)
        else:
            _adapt(child, key, keys_by_mark, row_name)


def _serialize(chart: Element) -> Markup:
    return Markup(tostring(chart, encoding="unicode", method="html"))  # noqa: S704 - `tostring` escapes all texts
