"""Write the part "Other incidents": the small incidents, and the outages that belong to no incident."""

from collections.abc import Iterator, Sequence

from pcmklog.report import wording
from pcmklog.report.blocks.model import (
    Block,
    Text,
    end_sentence,
    join_texts,
    make_paragraphs,
    make_part,
    make_section,
    plain,
    spell_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.narrative import headings
from pcmklog.report.parts.account import Account
from pcmklog.report.parts.answer import MAX_TIMES, write_interruptions
from pcmklog.words import join_first

OTHER_INTERRUPTIONS = "Other interruptions"


def write_other_incidents(main: Account, small: Sequence[Account]) -> list[Block]:
    """Return the small incidents and the outages outside all incidents.  Those with the same title share a line."""
    alike: dict[str, list[Account]] = {}
    for account in sorted(small, key=lambda own: own.incident["title"]["at"] or ""):
        is_removed = account.noted.get("title") == "" and account.writer.reader == "customer"
        if not is_removed:
            alike.setdefault(spell_plainly(account.title), []).append(account)
    interruptions = [] if main.has_noted_impact else write_interruptions(main.writer)
    return make_section(
        headings.OTHER_INCIDENTS, [*interruptions, *make_paragraphs(*map(_describe_small, alike.values()))]
    )


def summarize_interruptions(writer: Writer) -> list[Block]:
    """Return the part "Other interruptions" of the summary.  Only a single interruption is given with its reason."""
    narrative = writer.postmortem.get("narrative")
    if not narrative:
        return []
    lines = narrative["interruptions"]
    if len(lines) == 1 and "sentence" in lines[0]:
        return make_part(OTHER_INTERRUPTIONS, write_interruptions(writer))
    return make_part(OTHER_INTERRUPTIONS, make_paragraphs(writer.resolve(narrative["interruptions_summary"])))


def _describe_small(accounts: Sequence[Account]) -> Text:
    first, writer = accounts[0], accounts[0].writer
    times = [wording.format_short_time(writer.report, at) for own in accounts if (at := own.row.get("began"))]
    remarks = [join_first(times, MAX_TIMES)] if times else []
    if writer.reader == "engineer":
        remarks.append(f"incident {join_first([own.incident['id'] for own in accounts], MAX_TIMES)}")
    sentence = end_sentence(join_texts(first.title, plain(f"({'; '.join(remarks)})" if remarks else "")))
    if "title" in first.noted:
        return sentence
    doubt = [] if first.is_established or first.is_overruled else plain("Its cause was not found.")
    return join_texts(sentence, doubt, *([] if accounts[1:] else _list_lasting_effects(first)))


def _list_lasting_effects(account: Account) -> Iterator[Text]:
    yield from account.omit_withdrawn(map(account.writer.resolve, account.narrative["consequences"]))
    if account.is_established and "risks" not in account.writer.noted:
        yield from account.list_unless_overruled(account.narrative["risks"])


def name_by_time(account: Account) -> str:
    """Return what the steps of a post-mortem call a small incident."""
    at = account.row.get("began")
    return f"the incident at {wording.format_short_time(account.writer.report, at)}" if at else "the other incident"


def name_by_id(account: Account) -> str:
    """Return what the steps of a summary call it."""
    return f"incident {account.incident['id']}"
