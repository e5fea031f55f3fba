"""The sections about one incident, which the summary and the post-mortem share."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from pcmklog.parsers import daemons
from pcmklog.report import facts, wording
from pcmklog.report.document.account import Account
from pcmklog.report.document.background import list_responses, write_withheld
from pcmklog.report.document.events import write_event_table
from pcmklog.report.document.model import (
    Block,
    Piece,
    Table,
    TableRow,
    Text,
    end_sentence,
    join_texts,
    list_texts,
    make_list,
    make_paragraphs,
    make_section,
    plain,
    spell_plainly,
)
from pcmklog.report.document.writer import Writer
from pcmklog.report.facts import Row
from pcmklog.report.narrative.types import OutageLine
from pcmklog.report.postmortem.types import NOTES, Entry, select_entries
from pcmklog.report.quotations import format_message
from pcmklog.words import NOBODY, join_first

MAX_TIMES = 4  # in one cell
MAX_NEARBY = 3
RANGE_REMARK = "A duration is given as a range if the logs do not show exactly when the service went down."
UNLINKED = (
    "The logs do not show whether this is related to the incident.",
    "The logs do not show whether these are related to the incident.",
)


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


def explain_ranges(accounts: Sequence[Account]) -> Text:
    """Return why a duration is a range; nothing if none is."""
    has_range = any(own.narrative.get("has_range") and not own.has_noted_impact for own in accounts)
    return plain(RANGE_REMARK) if has_range else []


def write_changes(account: Account) -> list[Block]:
    """Return the changes since the failed operation last worked."""
    changes, writer = account.narrative["changes"], account.writer
    if changes is None or (account.is_overruled and account.is_established):
        return []
    opening, closing = (make_paragraphs(writer.resolve(text)) for text in (changes["opening"], changes["closing"]))
    listed = list_texts(map(writer.resolve, changes["changes"]))
    return make_section("Changes since this last worked", [*opening, *listed, *closing])


def write_findings(
    account: Account, *, has_nearby: bool = True, has_rare_lines: bool = True, quoted: Sequence[Text] = ()
) -> list[Block]:
    """Return the sections that follow the root cause, without the evidence that was already `quoted`."""
    evidence = [fact for fact in account.list_evidence() if fact not in [*map(make_paragraphs, quoted)]]
    narrative = account.narrative
    is_rejected = account.is_overruled and not account.incident.get("automatic", {}).get("not_established")
    factors = [] if is_rejected else [*map(account.writer.resolve, narrative["factors"])]
    if narrative["began_with_failback"] and not factors and not is_rejected:
        factors += list_responses(account.writer, has_times=False)[:1]
    disputed = account.incident["ruled_out"] if account.writer.reader == "engineer" else ()
    rejected = [entry for entry in disputed if entry.get("basis") == NOTES]
    proof = make_section("Evidence", make_list(evidence))
    leads_first = account.writer.reader == "engineer" and not account.is_established
    changes = write_changes(account)
    changes_first = bool(narrative["leading_change"]) or not leads_first
    return [
        *(changes if changes_first else ()),
        *(() if leads_first else proof),
        *make_section("Possible causes", list_texts(account.list_unless_overruled(narrative["possible_causes"]))),
        *(() if changes_first else changes),
        *make_section("Ruled out", make_list(map(account.writer.write_entry, rejected))),
        *make_section("Contributing factors", list_texts(factors)),
        *(proof if leads_first else ()),
        *(write_nearby(account, has_rare_lines=has_rare_lines) if has_nearby else ()),
    ]


def write_nearby(account: Account, *, has_rare_lines: bool = True) -> list[Block]:
    """Return the faults and log messages of that time that have no known link to the incident."""
    writer, incident = account.writer, account.incident
    items = [writer.write_entry(entry) for entry in incident["nearby"] if entry["text"] or entry["quote"]]
    related, undated, unlinked = ([], [], []) if account.is_overruled else _sort_key_lines(account)
    items += (make_paragraphs(_write_key_line(writer, entry)) for entry in unlinked)
    items += map(make_paragraphs, _list_rare_lines(account) if has_rare_lines and not unlinked else ())
    listed = make_list(items)
    closing = make_paragraphs(plain(UNLINKED[len(items) > 1]))
    return [
        *make_section("Further messages on the failure", list_texts(_write_key_line(writer, one) for one in related)),
        *make_section("Nearby log messages", [*listed, *closing] if listed else ()),
        *make_section("Settings worth checking", list_texts(_write_key_line(writer, one) for one in undated)),
    ]


def _list_rare_lines(account: Account) -> Iterator[Text]:
    """Yield the unusual messages just before a failure whose cause is open, for an engineer."""
    writer = account.writer
    if writer.reader != "engineer" or account.is_established or account.is_overruled:
        return
    shown = _list_quotations(account)
    rows = (row for row in account.incident.get("leads", {}).get("new", ()) if row["kind"] == "line" and row["at"])
    for row in [row for row in rows if row["source"] not in shown][:MAX_NEARBY]:
        time = wording.format_short_time(writer.report, row["at"] or "")
        node = [*plain(" on "), Piece(row["node"], "name")] if row["node"] else []
        source = f" ({row['source']})" if row["source"] else ""
        yield [*plain(f"At {time}"), *node, *plain(": "), Piece(row["text"], "quote"), *plain(f"{source}.")]


def _sort_key_lines(account: Account) -> tuple[list[Entry], list[Entry], list[Entry]]:
    """Return the lines that no other section has: those on the failure, the undated settings, and all others.

    A customer gets only a few of the others.
    """
    shown = _list_quotations(account)
    entries = [entry for entry in select_entries(account.incident, "key_lines") if not _is_shown(entry, shown)]
    if account.narrative["changes"]:
        entries = [entry for entry in entries if not entry["text"] or entry["at"] is None]
    findings = (account.writer.findings.get(key, {}) for key in account.row.get("findings", ()))
    proofs = {format_message(line["text"]) for finding in findings for line in finding.get("evidence", ())}
    related = [
        one for one in entries if not one["text"] and any(_is_about_failure(own, proofs) for own in one["lines"])
    ]
    undated = [entry for entry in entries if entry["text"] and not entry["at"]]
    unlinked = [entry for entry in entries if entry not in (*related, *undated)]
    if account.writer.reader == "engineer":
        return related, undated, unlinked
    return [], [], [] if account.is_established else unlinked[-MAX_NEARBY:]


def _is_about_failure(line: Row, proofs: Container[str]) -> bool:
    """Return whether a line is evidence, or is how the cluster's own daemons report the failure."""
    message = format_message(line["text"])
    return message in proofs or daemons.get_role(message.partition(":")[0]) in (*facts.PACEMAKER, "messaging")


def _list_quotations(account: Account) -> set[str]:
    """Return the messages and the places of the lines that other sections have."""
    narrative = account.narrative
    changes = narrative["changes"]["changes"] if narrative["changes"] else []
    texts = (
        narrative["cause"],
        narrative["error"],
        narrative["chain"],
        *narrative["evidence"],
        *narrative["possible_causes"],
        *changes,
    )
    pieces = [piece for text in texts for piece in account.writer.resolve(text)]
    quoted = {piece.text.rstrip("…") for piece in pieces if piece.kind in ("quote", "command")}
    return quoted | {facts.format_location(piece.line) for piece in pieces if piece.line}


def _is_shown(entry: Entry, shown: set[str]) -> bool:
    if not entry["lines"]:
        return False
    line = entry["lines"][0]
    message = format_message(line["text"])
    return facts.format_location(line) in shown or any(len(quote) > 20 and quote in message for quote in shown)


def _write_key_line(writer: Writer, entry: Entry) -> Text:
    line = entry["lines"][0] if entry["lines"] else None
    if line and entry.get("needs_proof"):
        return writer.cite([*plain("Not all nodes have the line "), writer.quote_line(line)], entry["lines"])
    node = [Piece(line["node"], "name")] if line and line["node"] not in (None, NOBODY) else []
    time = plain(f"At {wording.format_short_time(writer.report, entry['at'])}") if entry["at"] else []
    if line and not entry["text"]:
        verb = plain("logged" if entry["at"] else "has the line")
        opening, event = time, join_texts(node or plain("the node"), verb, [writer.quote_line(line)])
    else:
        opening = join_texts(time, node, separator=" on ") if time else []
        event = writer.resolve(entry["clause"]) if "clause" in entry else writer.mark(entry["text"])
    return writer.cite(join_texts(opening, event, separator=", "), entry["lines"])


def write_timeline(account: Account, heading: str = "Timeline") -> list[Block]:
    """Return the timeline; nothing if no event has a time."""
    events = account.list_events()
    if not events:
        return []
    return make_section(heading, [write_event_table(account.writer, events, account.incident["date"])])


def write_other_events(writer: Writer) -> list[Block]:
    """Return the timeline of a bundle without an incident, or else the episodes of fencing outside the incidents."""
    events = writer.postmortem.get("other_events")
    if not events:
        return []
    heading = "Other fencing operations" if writer.postmortem["incidents"] else "Timeline"
    return make_section(heading, [write_event_table(writer, events, wording.find_single_date(writer.report) or "")])


def write_notes_on(account: Account) -> list[Block]:
    """Return what an author has recorded as done, and the author's remarks."""
    writer, incident = account.writer, account.incident
    done = make_list(map(writer.write_entry, incident.get("done", ())))
    remarks = (block for entry in incident.get("remarks", ()) for block in writer.write_entry(entry))
    withheld = write_withheld(writer, incident.get("withheld", ()))
    return [*make_section("Actions taken", done), *make_section("Remarks", remarks), *withheld]


def write_related(account: Account, entries: Sequence[Entry]) -> list[Block]:
    """Return the other findings of an incident, for an engineer."""
    writer = account.writer
    texts = (writer.refer(writer.mark(entry["text"]), entry["finding"]) for entry in entries)
    return make_section("Related events", list_texts(texts))


def write_checked_causes(account: Account) -> Iterator[Block]:
    """Yield the causes that were ruled out, and the changes without a link, for an engineer."""
    incident, writer = account.incident, account.writer
    ours = [entry for entry in incident["ruled_out"] if entry.get("basis") != NOTES]
    yield from make_section("Ruled out", make_list(map(writer.write_entry, ours)))
    yield from make_section("No link found", make_list(map(writer.write_entry, incident.get("no_link", ()))))


def list_small_incidents(accounts: Sequence[Account]) -> list[Block]:
    """Return one line for each small incident; those with the same title share it."""
    alike: dict[str, list[Account]] = {}
    for account in sorted(accounts, key=lambda own: own.incident["title"]["at"] or ""):
        alike.setdefault(spell_plainly(account.title), []).append(account)
    return list_texts(map(_describe_small, alike.values()))


def _describe_small(accounts: Sequence[Account]) -> Text:
    first, writer = accounts[0], accounts[0].writer
    times = [wording.format_short_time(writer.report, at) for own in accounts if (at := own.incident["title"]["at"])]
    remarks = [join_first(times, MAX_TIMES)] if times else []
    if writer.reader == "engineer":
        remarks.append(f"incident {join_first([own.incident['id'] for own in accounts], MAX_TIMES)}")
    sentence = end_sentence(join_texts(first.title, plain(f"({'; '.join(remarks)})" if remarks else "")))
    doubt = [] if first.is_established else plain("The cause is not established.")
    consequences = [] if accounts[1:] else map(writer.resolve, first.narrative["consequences"])
    return join_texts(sentence, doubt, *consequences)
