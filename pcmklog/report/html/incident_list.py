"""The list with which a page on several incidents opens."""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report import facts, wording
from pcmklog.report.document import overview
from pcmklog.report.document.account import Account
from pcmklog.report.document.model import Text, end_sentence, join_texts, make_paragraphs, plain
from pcmklog.report.document.parts import describe_final_state
from pcmklog.report.html.accounts import PageAccounts
from pcmklog.report.html.action_outline import outline_actions
from pcmklog.report.html.answers import Answer, make_answer
from pcmklog.report.html.document import format_text
from pcmklog.report.html.headline import OUTCOMES, Tag, find_outcome
from pcmklog.report.html.time_scale import TimeScale
from pcmklog.report.postmortem.types import NOTES

NO_CAUSE = "The root cause is not established."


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
    event, cause = _split_title(account)
    downtime = [] if account.has_noted_impact else account.writer.resolve(account.narrative["downtime"])
    texts = format_text(event), format_text(cause), format_text(downtime or plain(wording.UNKNOWN))
    if not began:
        return ListedIncident(account, wording.UNKNOWN, *texts, None, 0)
    left, right = (scale.place(wording.parse_epoch_ms(at) or 0) for at in (began, account.row.get("ended") or began))
    if find_outcome(account) == "down":
        right = 100
    when = wording.format_short_time(account.writer.report, began)
    return ListedIncident(account, when, *texts, round(left, 2), round(max(right - left, 0), 2))


def _split_title(account: Account) -> tuple[Text, Text]:
    """Return what happened, and the cause in few words."""
    writer, narrative = account.writer, account.narrative
    brief = narrative.get("brief")
    if not account.is_established:
        event, cause = account.title, plain(NO_CAUSE)
    elif account.is_overruled or account.incident["title"].get("basis") == NOTES or not brief:
        event, cause = account.title, overview.describe_cause_briefly(account)
    else:
        event, cause = writer.resolve(narrative["event"]), writer.resolve(brief["cause_heading"] or brief["cause"])
    cluster = account.incident["cluster"]
    return join_texts(plain(f"Cluster {cluster}:" if cluster else ""), event), end_sentence(cause)


def count_unresolved(document: PageAccounts) -> list[Tag]:
    """Return a badge for each outcome that needs attention, with the number of such incidents."""
    counts = Counter(map(find_outcome, document.accounts.values()))
    tags = ((counts[outcome], tag) for outcome, tag in OUTCOMES.items() if tag.css_class in ("fault", "caution"))
    return [tag._replace(label=f"{count} {tag.label.lower()}") for count, tag in tags if count]


def format_title(document: PageAccounts) -> Markup:
    """Return the headline of the list."""
    return format_text(overview.name_incidents(document.writer))


def list_answers(document: PageAccounts) -> list[Answer]:
    """Return the totals, the final state, and the most urgent incident."""
    writer, accounts = document.writer, [*document.accounts.values()]
    totals, state = overview.summarize_incidents(writer, accounts), describe_final_state(writer, accounts)
    return [
        make_answer("Impact", "of-totals", [], make_paragraphs(totals)),
        make_answer("Final state", "of-state", [], make_paragraphs(state)),
        _answer_urgent(accounts[0]),
    ]


def _answer_urgent(account: Account) -> Answer:
    """Return the title of an incident and, if it is not over, its key steps, which are worded for an engineer."""
    step = outline_actions(account)[1] if find_outcome(account) in ("down", "open", "partial") else []
    answer = make_answer("Most urgent incident", "of-urgent", account.title, [])
    if not step:
        return answer
    action = make_answer("", "", [], step)
    content = Markup("{}<div data-internal>{}</div>").format(answer.content, action.content)
    return answer._replace(content=content, weight=action.weight)


def format_interruptions(document: PageAccounts) -> Markup:
    """Return the table of the outages that belong to no incident."""
    return document.format_blocks(overview.write_interruption_table)


def count_unlisted(document: PageAccounts) -> int:
    """Return how many incidents have no account, because there are too many."""
    return len(facts.get_rows(document.writer.report, "incidents")) - len(document.accounts)
