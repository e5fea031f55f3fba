"""The parts of an account in the order of reading.  The post-mortem, the summary and the page all have these."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Table,
    TableRow,
    Text,
    end_sentence,
    join_texts,
    list_texts,
    make_list,
    make_paragraphs,
    make_part,
    make_section,
    plain,
    spell_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.narrative.keys.types import NOTES, Entry, NotedParts
from pcmklog.report.narrative.parts.account import Account, apply_wording
from pcmklog.report.narrative.parts.background import list_responses
from pcmklog.report.narrative.parts.events import write_event_table
from pcmklog.report.narrative.types import STATE_HEADING, EventLine, OutageLine
from pcmklog.report.notes import authored
from pcmklog.report.notes.withdrawal import omit_restatements, restates_any, restates_elsewhere
from pcmklog.words import join_first

QUESTION, CAUSE, WHAT_HAPPENED, IMPACT, RISKS = "Question", "Cause", "What happened", "Impact", "Still at risk"
TIMELINE, EVIDENCE, NOT_ESTABLISHED, OTHER_INCIDENTS = "Timeline", "Evidence", "Not established", "Other incidents"

MAX_TIMES = 4  # in one cell
MIN_TABLE_ROWS = 3  # fewer outages are sentences
RANGE_REMARK = "A duration is given as a range if the logs do not show exactly when the service went down."
NO_FENCING_READ = "The readable part of the logs shows no fencing."
UNPROVEN = ("This may be the cause, but it is not proven:", "These may be causes, but none of them is proven:")
BOOT_MARKER = "-- Boot "  # journalctl inserts this line, which is not a message
UNLINKED = "It is not known whether the following is related to the incident:"


def write_cause(account: Account, *, quotes_proof: bool = False) -> list[Block]:
    """Return the part "Cause" after the customer's question.  Its last paragraph has what made the incident worse.

    `quotes_proof` is for a terminal, where the evidence is far below the first screen.
    """
    writer, narrative = account.writer, account.narrative
    factors = account.list_unless_overruled(narrative["factors"])
    # Next to an established cause, a customer needs the settings only if they explain why the service moved.
    if writer.reader == "engineer" or narrative["began_with_failback"] or not account.is_established:
        factors += account.list_unless_overruled(narrative.get("settings", []))
    if narrative["began_with_failback"] and not (factors or account.is_overruled):
        factors += account.omit_withdrawn(list_responses(writer, has_times=False)[:1])
    proof = _quote_proof(account) if quotes_proof else []
    blocks = [*account.cause, *make_paragraphs(join_texts(proof, *factors))]
    return [*write_question(writer, account.noted), *make_part(CAUSE, blocks)]


def _quote_proof(account: Account) -> Text:
    """Return the line that shows our cause or the first failure, unless the part quotes a message or a command."""
    narrative, brief = account.narrative, account.narrative.get("brief")
    spans = (part for sentence in narrative["cause_sentences"] for part in sentence if not isinstance(part, str))
    if (
        account.is_overruled
        or not brief
        or not brief["line"]
        or any(span["kind"] in ("quote", "command") for span in spans)
    ):
        return []
    lines = (part["line"] for text in narrative["evidence"] for part in text if not isinstance(part, str))
    line = next((own for own in lines if facts.format_location(own) == facts.format_location(brief["line"])), None)
    if line is None or not line["at"] or line["text"].startswith(BOOT_MARKER):
        return []
    return account.writer.cite([*plain("The log says "), account.writer.quote_line(line)], [line])


def write_question(writer: Writer, noted: NotedParts) -> list[Block]:
    """Return the part "Question"."""
    return make_part(QUESTION, authored.choose_part(writer, noted, "question"))


def write_case_answer(writer: Writer) -> list[Block]:
    """Return the question and the cause that an author gives for several incidents together."""
    cause = authored.choose_part(writer, writer.noted, "cause")
    return [*write_question(writer, writer.noted), *make_part(CAUSE, cause)]


def write_impact(account: Account) -> list[Block]:
    """Return the part "Impact"."""
    writer, narrative = account.writer, account.narrative
    is_partly_read = facts.has_unread_logs(writer.report) and not _mentions_fencing(writer)
    consequences = account.omit_withdrawn(map(writer.resolve, narrative["consequences"]))
    text = join_texts(account.impact, plain(NO_FENCING_READ if is_partly_read else ""), *consequences)
    outages = [
        _drop_reason(line) if account.is_withdrawn(writer.resolve(line["reason"])) else line
        for line in narrative["outages"]
    ]
    table = write_outage_table(writer, outages) if len(outages) >= MIN_TABLE_ROWS else []
    return make_part(IMPACT, authored.choose_part(writer, account.noted, "impact", [*make_paragraphs(text), *table]))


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
    return [Table(("Service", "Down at", "Duration", "Reason"), rows, main_column=3)] if rows else []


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


def write_final_state(writer: Writer, state: Text) -> list[Block]:
    """Return the part "State at the end of the logs"."""
    return _label_state(writer, authored.choose_part(writer, writer.noted, "state", make_paragraphs(state)))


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
    return make_part(RISKS, [*noted, *blocks])


def write_timeline(account: Account) -> list[Block]:
    """Return the timeline; nothing if no event has a time."""
    events = account.list_events()
    if not events:
        return []
    return make_section(TIMELINE, [write_event_table(account.writer, events, account.incident["date"])])


def write_other_events(writer: Writer) -> list[Block]:
    """Return the timeline of a bundle without an incident, or else the episodes of fencing outside the incidents."""
    events = writer.postmortem.get("other_events", [])
    if writer.postmortem["incidents"]:
        return _write_events(writer, "Other fencing operations", events)
    return _write_events(writer, TIMELINE, [*events, *writer.noted.get("events", ())])


def _write_events(writer: Writer, heading: str, events: Sequence[EventLine]) -> list[Block]:
    if not events:
        return []
    worded = sorted(map(apply_wording, events), key=lambda event: event["at"]) if writer.noted else events
    return make_section(heading, [write_event_table(writer, worded, wording.find_single_date(writer.report) or "")])


def write_case_proof(writer: Writer) -> list[Block]:
    """Return the timeline and the evidence that an author gives for several incidents together."""
    return [*_write_events(writer, TIMELINE, writer.noted.get("events", ())), *write_case_evidence(writer)]


def write_case_evidence(writer: Writer) -> list[Block]:
    """Return the part "Evidence" of notes that are not about a single incident."""
    return make_section(EVIDENCE, authored.write_citations(writer, writer.noted.get("evidence", ())))


def write_evidence(account: Account) -> list[Block]:
    """Return the part "Evidence": our lines, and then an author's citations."""
    blocks = authored.write_citations(account.writer, account.list_citations(), account.list_evidence_lines())
    return make_section(EVIDENCE, blocks)


def write_doubts(account: Account, *further: Block) -> list[Block]:
    """Return the part "Not established", which ends with some `further` blocks on what the bundle lacks."""
    writer, narrative = account.writer, account.narrative
    suspects = account.list_unless_overruled(narrative["possible_causes"])
    blocks = [*make_paragraphs(plain(UNPROVEN[len(suspects) > 1])), *list_texts(suspects)] if suspects else []
    if nearby := make_list(writer.write_entry(entry) for entry in account.list_nearby_faults()):
        blocks += [*make_paragraphs(plain(UNLINKED)), *nearby]
    blocks += make_paragraphs(join_texts(*account.list_unless_overruled(narrative["doubts"])))
    is_settled = account.is_concluded and account.is_established and not writer.is_by_model
    blocks += () if is_settled else further
    return make_section(NOT_ESTABLISHED, authored.choose_part(writer, account.noted, "doubts", blocks))


def write_case_doubts(writer: Writer, *ours: Block) -> list[Block]:
    """Return the part "Not established" of a report with several incidents, or with none."""
    return make_section(NOT_ESTABLISHED, authored.choose_part(writer, writer.noted, "doubts", ours))


def write_notes_on(account: Account) -> list[Block]:
    """Return what an author has recorded as done, and the author's remarks."""
    return authored.write_remarks(account.writer, account.incident)


def write_attribution(account: Account) -> list[Block]:
    """Return the line that says who wrote the conclusion.  For a customer, it covers the whole document."""
    if account.writer.reader == "customer":
        return authored.write_byline(account.writer)
    return make_paragraphs(plain(account.incident.get("attribution", "")), tone="quiet")


def write_related(account: Account, entries: Sequence[Entry]) -> list[Block]:
    """Return the other findings of an incident, for an engineer."""
    writer = account.writer
    texts = (writer.refer(writer.mark(entry["text"]), entry["finding"]) for entry in entries)
    return make_section("Related events", list_texts(texts))


def write_ruled_out(account: Account, *, has_ours: bool = True) -> list[Block]:
    """Return the causes that an author has rejected, and with `has_ours` those that pcmklog has ruled out."""
    if account.writer.reader == "customer":
        return []
    entries = (entry for entry in account.incident["ruled_out"] if has_ours or entry.get("basis") == NOTES)
    return make_section("Ruled out", make_list(map(account.writer.write_entry, entries)))


def write_other_incidents(main: Account, small: Sequence[Account]) -> list[Block]:
    """Return the small incidents and the outages outside all incidents.  Those with the same title share a line."""
    alike: dict[str, list[Account]] = {}
    for account in sorted(small, key=lambda own: own.incident["title"]["at"] or ""):
        is_removed = account.noted.get("title") == "" and account.writer.reader == "customer"
        if not is_removed:
            alike.setdefault(spell_plainly(account.title), []).append(account)
    interruptions = [] if main.has_noted_impact else write_interruptions(main.writer)
    return make_section(OTHER_INCIDENTS, [*interruptions, *make_paragraphs(*map(_describe_small, alike.values()))])


def _describe_small(accounts: Sequence[Account]) -> Text:
    first, writer = accounts[0], accounts[0].writer
    times = [wording.format_short_time(writer.report, at) for own in accounts if (at := own.row.get("began"))]
    remarks = [join_first(times, MAX_TIMES)] if times else []
    if writer.reader == "engineer":
        remarks.append(f"incident {join_first([own.incident['id'] for own in accounts], MAX_TIMES)}")
    sentence = end_sentence(join_texts(first.title, plain(f"({'; '.join(remarks)})" if remarks else "")))
    if "title" in first.noted:
        return sentence
    doubt = [] if first.is_established else plain("Its cause was not found.")
    return join_texts(sentence, doubt, *([] if accounts[1:] else _list_lasting_effects(first)))


def _list_lasting_effects(account: Account) -> Iterator[Text]:
    yield from account.omit_withdrawn(map(account.writer.resolve, account.narrative["consequences"]))
    if account.is_established and "risks" not in account.writer.noted:
        yield from account.list_unless_overruled(account.narrative["risks"])
