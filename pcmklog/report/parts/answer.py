"""Write the short answer: "Question", "Cause", "Impact", "State at the end of the logs" and "Still at risk"."""

from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Table,
    TableRow,
    Text,
    end_sentence,
    join_texts,
    make_paragraphs,
    make_part,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import NotedParts
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.types import NOT_FOUND, STATE_HEADING, OutageLine
from pcmklog.report.notes import authored
from pcmklog.report.notes.restatements import omit_restatements, restates_any, restates_elsewhere
from pcmklog.report.parts.account import Account
from pcmklog.report.parts.comparisons import write_comparisons
from pcmklog.words import join_first

MAX_TIMES = 4  # in one cell
MIN_TABLE_ROWS = 3  # fewer outages are sentences
RANGE_REMARK = "A duration is given as a range if the logs do not show exactly when the service went down."
NOTHING_FAILED = compile_lazily(r"(?i)nothing (?:has )?failed\b")  # how an author's title or cause begins
NO_FENCING_READ = "The readable part of the logs shows no fencing."


def write_cause(account: Account) -> list[Block]:
    """Return the part "Cause" or "What happened" after the customer's question.

    Its last paragraph has what made the incident worse.
    """
    heading = choose_cause_heading(account)
    # The part "Comparisons" says this itself, but an excerpt or a status file has nothing to compare.
    is_silent_on_cause = not (account.is_established or account.is_overruled or write_comparisons(account))
    remark = plain(NOT_FOUND) if is_silent_on_cause and "narrative" in account.incident else []
    blocks = [*account.cause, *make_paragraphs(join_texts(*_list_factors(account), remark))]
    return [*write_question(account.writer, account.noted), *make_part(heading, blocks)]


def choose_cause_heading(account: Account) -> str:
    """Return "Cause" for a proven cause or an author's conclusion, unless the author says that nothing failed."""
    if account.is_overruled:
        return _choose_noted_heading(account.noted)
    return headings.CAUSE if account.is_established else headings.WHAT_HAPPENED


def _choose_noted_heading(noted: NotedParts) -> str:
    has_no_failure = any(NOTHING_FAILED.match(text) for text in (noted.get("title", ""), noted.get("cause", "")))
    return headings.WHAT_HAPPENED if has_no_failure else headings.CAUSE


def _list_factors(account: Account) -> list[Text]:
    factors = account.list_unless_overruled(account.narrative["factors"])
    # Next to a proven cause, a customer does not need the settings that decided how the cluster reacted.
    if account.writer.reader == "engineer" or not account.is_established:
        factors += account.list_unless_overruled(account.narrative["settings"])
    return factors


def write_question(writer: Writer, noted: NotedParts) -> list[Block]:
    """Return the part "Question"."""
    return make_part(headings.QUESTION, authored.choose_part(writer, noted, "question"))


def write_case_answer(writer: Writer) -> list[Block]:
    """Return the question and the cause that an author gives for several incidents together."""
    cause = authored.choose_part(writer, writer.noted, "cause")
    return [*write_question(writer, writer.noted), *make_part(_choose_noted_heading(writer.noted), cause)]


def write_impact(account: Account) -> list[Block]:
    """Return the part "Impact"."""
    writer, narrative = account.writer, account.narrative
    is_partly_read = facts.has_unread_logs(writer.report) and not _mentions_fencing(writer)
    consequences = account.omit_withdrawn(map(writer.resolve, narrative["consequences"]))
    text = join_texts(account.impact, plain(NO_FENCING_READ if is_partly_read else ""), *consequences)
    outages = [
        _drop_reason(line) if account.is_overruled or account.is_withdrawn(writer.resolve(line["reason"])) else line
        for line in narrative["outages"]
    ]
    table = write_outage_table(writer, outages) if len(outages) >= MIN_TABLE_ROWS else []
    return make_part(
        headings.IMPACT, authored.choose_part(writer, account.noted, "impact", [*make_paragraphs(text), *table])
    )


def _drop_reason(line: OutageLine) -> OutageLine:
    return {**line, "reason": []}


def _mentions_fencing(writer: Writer) -> bool:
    return bool(facts.get_rows(writer.report, "fencing")) or any(map(facts.is_fencing, writer.findings.values()))


def write_outage_table(writer: Writer, lines: Sequence[OutageLine]) -> list[Block]:
    """Return the table of outages."""
    rows = [
        TableRow(
            [
                writer.resolve(line["service"]),
                plain(join_first(line["times"], MAX_TIMES)),
                plain(line["duration"]),
                writer.resolve(line["reason"]),
            ]
        )
        for line in lines
    ]
    return make_outage_table(("Service", "Down at", "Duration", "Reason"), rows) if rows else []


def make_outage_table(heads: Sequence[str], rows: Sequence[TableRow]) -> list[Block]:
    """Return a table whose last column has reasons or causes, without that column if notes have removed all of them."""
    if not any(row.cells[-1] for row in rows):
        heads, rows = heads[:-1], [TableRow(row.cells[:-1]) for row in rows]
    return [Table(heads, rows, main_column=len(heads) - 1)]


def write_interruptions(writer: Writer, *further: Text) -> list[Block]:
    """Return the outages that belong to no incident as a paragraph with some `further` sentences, or as a table."""
    lines = writer.postmortem["narrative"]["interruptions"] if "narrative" in writer.postmortem else []
    restates = restates_elsewhere if writer.postmortem["incidents"] else restates_any
    lines = [
        _drop_reason(one) if restates(writer.resolve(one["reason"]), writer.edited_entries) else one for one in lines
    ]
    if len(lines) >= MIN_TABLE_ROWS or not all("sentence" in line for line in lines):
        return [*make_paragraphs(join_texts(*further)), *write_outage_table(writer, lines)]
    sentences = (writer.resolve(prose) for line in lines for prose in (line["sentence"], line["reason"]))
    return make_paragraphs(join_texts(*sentences, *further))


def explain_ranges(accounts: Sequence[Account]) -> Text:
    """Return why a duration is a range; nothing if none is."""
    has_range = any(own.narrative.get("has_range") and not own.has_noted_impact for own in accounts)
    return plain(RANGE_REMARK) if has_range else []


def describe_final_state(writer: Writer, accounts: Sequence[Account]) -> Text:
    """Return the state at the end of the logs, after all incidents."""
    if narrative := writer.postmortem.get("narrative"):
        return writer.resolve(narrative["final_state"])
    down = (end_sentence(writer.mark(entry["text"])) for entry in writer.postmortem["summary"])
    return join_texts(*(writer.resolve(account.narrative["final_state"]) for account in accounts[:1]), *down)


def write_final_state(writer: Writer, state: Text, *, is_brief: bool = False) -> list[Block]:
    """Return the part "State at the end of the logs".  The summary has that time in its header, and says "Now"."""
    blocks = authored.choose_part(writer, writer.noted, "state", make_paragraphs(state))
    return make_part(headings.NOW, blocks) if is_brief else _label_state(writer, blocks)


def write_noted_state(account: Account) -> list[Block]:
    """Return what an author says about the final state below the heading of one of several incidents."""
    return _label_state(account.writer, authored.choose_part(account.writer, account.noted, "state"))


def _label_state(writer: Writer, blocks: Sequence[Block]) -> list[Block]:
    end = (facts.get_section(writer.report, "bundle").get("span") or (None, None))[1]
    when = f" ({wording.format_short_time(writer.report, end)})" if end else ""
    return make_part(f"{STATE_HEADING}{when}", blocks)


def write_risks(writer: Writer, accounts: Sequence[Account], *, has_cluster: bool = True) -> list[Block]:
    """Return the part "Still at risk" for some incidents, and with `has_cluster` for the final state."""
    ours = (account for account in accounts if "risks" not in account.noted)
    sentences = [text for account in ours for text in account.list_unless_overruled(account.narrative["risks"])]
    if has_cluster and (narrative := writer.postmortem.get("narrative")):
        sentences += omit_restatements(map(writer.resolve, narrative["risks"]), writer.edited_entries)
    noted = (block for account in accounts for block in authored.choose_part(writer, account.noted, "risks"))
    blocks = authored.choose_part(
        writer, writer.noted if has_cluster else {}, "risks", make_paragraphs(join_texts(*sentences))
    )
    return make_part(headings.RISKS, [*noted, *blocks])


def write_attribution(account: Account) -> list[Block]:
    """Return the line that says who wrote the conclusion.  For a customer, it covers the whole document."""
    if account.writer.reader == "customer":
        return authored.write_byline(account.writer)
    return make_paragraphs(plain(account.incident.get("attribution", "")), tone="quiet")
