"""The list with which a page on several incidents opens."""

from collections import Counter
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Text, end_sentence, join_texts, plain
from pcmklog.report.html.accounts import PageAccounts
from pcmklog.report.html.action_outline import outline_actions
from pcmklog.report.html.document import format_blocks, format_text
from pcmklog.report.html.headline import OUTCOMES, Tag, find_outcome
from pcmklog.report.html.time_scale import TimeScale
from pcmklog.report.narrative.types import NOT_FOUND
from pcmklog.report.parts import overview
from pcmklog.report.parts.account import Account


class ListedIncident(NamedTuple):
    """A row of the list.  `left` and `width` place the incident on the whole time, in percent."""

    account: Account
    when: str
    event: Markup
    cause: Markup
    downtime: Markup
    left: float | None
    width: float


class Neighbours(NamedTuple):
    """The incidents before and after an incident, in order of time."""

    earlier: Account | None
    later: Account | None


def find_neighbours(document: PageAccounts) -> dict[str, Neighbours]:
    """Return the neighbours of each incident by its id."""
    ordered = overview.sort_by_time([*document.accounts.values()])
    padded = [None, *ordered, None]
    return {one.incident["id"]: Neighbours(padded[at], padded[at + 2]) for at, one in enumerate(ordered)}


def list_incidents(document: PageAccounts, scale: TimeScale) -> list[ListedIncident]:
    """Return the rows in order of time."""
    return [_write_row(account, scale) for account in overview.sort_by_time([*document.accounts.values()])]


def _write_row(account: Account, scale: TimeScale) -> ListedIncident:
    began = account.row.get("began")
    event, cause = map(format_text, _split_title(account))
    downtime = [] if account.has_noted_impact else account.writer.resolve(account.narrative["downtime"])
    texts = event, cause, format_text(downtime or plain(wording.UNKNOWN))
    if not began:
        return ListedIncident(account, wording.UNKNOWN, *texts, None, 0)
    left, right = (scale.place(wording.require_epoch_ms(at)) for at in (began, account.row.get("ended") or began))
    if find_outcome(account) == "down":
        right = 100
    when = wording.format_short_time(account.writer.report, began)
    return ListedIncident(account, when, *texts, round(left, 2), round(max(right - left, 0), 2))


def _split_title(account: Account) -> tuple[Text, Text]:
    """Return what happened, and the cause in few words."""
    has_noted_title = account.is_overruled or "title" in account.noted
    if account.is_established and not has_noted_title:
        event = account.writer.resolve(account.narrative["event"])
    else:
        event = account.title
    cause = overview.describe_cause_briefly(account) if account.is_established else plain(NOT_FOUND)
    cluster = account.incident["cluster"]
    return join_texts(plain(f"Cluster {cluster}:" if cluster else ""), event), end_sentence(cause)


def count_unresolved(document: PageAccounts) -> list[Tag]:
    """Return a badge for each outcome that needs attention, with the number of such incidents."""
    counts = Counter(map(find_outcome, document.accounts.values()))
    tags = ((counts[outcome], tag) for outcome, tag in OUTCOMES.items() if tag.css_class in ("fault", "caution"))
    return [tag._replace(label=f"{count} {tag.label.lower()}") for count, tag in tags if count]


def format_urgent_steps(account: Account) -> Markup:
    """Return the key steps of an incident if it is not over.  They are worded for an engineer."""
    is_over = find_outcome(account) not in ("down", "open", "partial")
    return Markup("") if is_over else format_blocks(outline_actions(account)[1])


def format_interruptions(document: PageAccounts) -> Markup:
    """Return the table of the outages that belong to no incident."""
    return document.format_blocks(overview.write_interruption_table)


def count_unlisted(document: PageAccounts) -> int:
    """Return how many incidents have no account, because there are too many."""
    return len(facts.get_rows(document.writer.report, "incidents")) - len(document.accounts)
