"""The top of an incident in the page: its badges and its headline."""

from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.blocks.model import Piece, spell_plainly
from pcmklog.report.html.document import format_text
from pcmklog.report.narrative.types import Outcome
from pcmklog.report.parts.account import Account

CHECK_MARK = Markup('<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d="m3 8.5 3.2 3.2L13 4.5"/></svg>')


class Tag(NamedTuple):
    """The words of a badge, and the class of its colour."""

    label: str
    css_class: str


OUTCOMES: dict[Outcome, Tag] = {
    "down": Tag("Still down", "fault"),
    "open": Tag("Not resolved", "fault"),
    "partial": Tag("Not fully recovered", "caution"),
    "ended": Tag("Outage ended", ""),
    "recovered": Tag("Recovered", "well"),
    "unknown": Tag("Recovery unknown", "caution"),
}
MOODS = {"healthy": Tag("No incident", "well"), "warned": Tag("Warning", "caution"), "faulty": Tag("Fault", "fault")}


def find_outcome(account: Account) -> Outcome:
    """Return whether an incident is over."""
    return account.narrative["brief"]["outcome"]


def format_tag(tag: Tag) -> Markup:
    """Return a badge."""
    icon = CHECK_MARK if tag.css_class == "well" else ""
    return Markup('<span class="tag {}">{}{}</span>').format(tag.css_class, icon, tag.label)


def format_outcome(account: Account) -> Markup:
    """Return the badge that says whether an incident is over."""
    return format_tag(OUTCOMES[find_outcome(account)])


def format_headline(account: Account) -> Markup:
    """Return the title of an incident.  What happened to the service or node is emphasised."""
    title, event = account.title, account.writer.resolve(account.narrative["event"])
    last = len(event) - 1
    is_plain = last == 1 or bool(account.narrative["downtime"] or account.narrative["fenced"])
    has_predicate = last > 0 and event[last].kind == "text" and event[last - 1].kind == "name"
    begins_with_event = has_predicate and [*title[:last]] == [*event[:last]] and len(title) > last
    if not (is_plain and begins_with_event and spell_plainly(title[last : last + 1]).startswith(event[last].text)):
        return format_text(title)
    rest = [Piece(title[last].text.removeprefix(event[last].text)), *title[last + 1 :]]
    return Markup("{}<em>{}</em>{}").format(*map(format_text, (title[:last], event[last:], rest)))


def locate_headline(account: Account) -> str:
    """Return the place of the line on which the log opens; nothing if the incident cites none."""
    title = account.incident["title"]
    marked = (entry["source"] for entry in account.incident["timeline"] if entry["number"] == title["mark"])
    finding = account.writer.findings.get(title["finding"] or account.row.get("headline"), {})
    cited = map(facts.format_location, finding.get("evidence", ()))
    return next(filter(None, (*marked, *cited)), "")
