"""Open a document on several incidents: their totals, and a table in order of time."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.document.account import Account
from pcmklog.report.document.environment import name_cluster
from pcmklog.report.document.model import (
    Block,
    Paragraph,
    Piece,
    Table,
    TableRow,
    Text,
    join_texts,
    make_paragraphs,
    plain,
    spell_plainly,
)
from pcmklog.report.document.writer import Writer
from pcmklog.words import join_in_order, natural, times

MAX_SINGLE_ROWS = 40  # of more incidents, those with the same cause share a row
MAX_LABELS = 8


def sort_by_time(accounts: Sequence[Account]) -> list[Account]:
    """Return incidents in order of time; those without a time come last."""
    return sorted(accounts, key=lambda account: (not account.row.get("began"), account.row.get("began") or ""))


def number_incidents(writer: Writer, accounts: Sequence[Account]) -> dict[str, str]:
    """Return what each incident is called: its id for an engineer, and else its number in order of time."""
    ids = [account.incident["id"] for account in sort_by_time(accounts)]
    return {key: key if writer.reader == "engineer" else str(number) for number, key in enumerate(ids, 1)}


def name_incidents(writer: Writer) -> Text:
    """Return the title of a document on several incidents."""
    count = plain(f"{len(facts.get_rows(writer.report, 'incidents')):,} incidents")
    return join_texts(count, name_cluster(writer.report), separator=" in ")


def summarize_incidents(writer: Writer, accounts: Sequence[Account]) -> Text:
    """Return how many incidents there were, for how long each service was down, and which nodes were fenced."""
    rows = facts.get_rows(writer.report, "incidents")
    began = sorted(wording.format_timestamp(row["began"])[:19] for row in rows if row.get("began"))
    period = f" that began {_describe_period(began[0], began[-1])} {wording.get_zone_name()}" if began else ""
    narrative = writer.postmortem.get("narrative")
    totals = writer.resolve(narrative["totals"]) if narrative else []
    opening = plain(f"The logs show {len(rows):,} incidents{period}.")
    return join_texts(opening, totals, *_describe_fencings(accounts, is_all=len(rows) == len(accounts)))


def _describe_period(first: str, last: str) -> str:
    (day, time), (last_day, last_time) = first.split(), last.split()
    if day != last_day:
        return f"between {first} and {last}"
    return f"on {day} at {time}" if time == last_time else f"on {day} between {time} and {last_time}"


def _describe_fencings(accounts: Sequence[Account], *, is_all: bool) -> Iterator[Text]:
    counts = Counter(node for account in accounts for node in account.narrative["fenced"])
    for node in sorted(counts, key=natural):
        yield [Piece("Node "), Piece(node, "name"), Piece(f" was fenced {times(counts[node])}.")]
    report = accounts[0].writer.report
    has_fencing = facts.get_rows(report, "fencing") or any(map(facts.is_fencing, facts.get_rows(report, "findings")))
    if is_all and not (counts or has_fencing or facts.is_excerpt(report) or facts.has_no_logs(report)):
        yield plain("The cluster did not fence any node.")


def count_causes(accounts: Sequence[Account], labels: Mapping[str, str]) -> Text:
    """Return for which incidents the root cause is established."""
    unknown = [labels[account.incident["id"]] for account in sort_by_time(accounts) if not account.is_established]
    known = len(accounts) - len(unknown)
    if not unknown:
        return plain(f"The root cause is established for {'both' if known == 2 else 'all'} incidents.")
    if not known:
        return plain("The root cause is not established for any of the incidents.")
    others = f"incident{'s' if unknown[1:] else ''} {join_in_order(unknown)}"
    others = others if len(unknown) <= MAX_LABELS else f"the other {len(unknown)}"
    which = f"{known} incidents"
    if known == 1:
        which = f"incident {next(labels[own.incident['id']] for own in accounts if own.is_established)}"
    return plain(f"The root cause is established for {which}, but not for {others}.")


def write_incident_table(writer: Writer, accounts: Sequence[Account], labels: Mapping[str, str]) -> list[Block]:
    """Return the table of incidents, and how many it lacks."""
    groups = [[account] for account in sort_by_time(accounts)]
    if len(groups) > MAX_SINGLE_ROWS:
        groups = _group_repeats(writer, sort_by_time(accounts))
    heads = (
        "No." if writer.reader == "customer" else "Id",
        f"Time ({wording.get_zone_name()})",
        "Service down",
        "Node fenced",
        "Root cause",
    )
    rows = [_write_row(writer, group, labels) for group in groups]
    missing = len(facts.get_rows(writer.report, "incidents")) - len(accounts)
    rest = f"The JSON report has {wording.format_count(missing, 'more incident')}." if missing else ""
    return [Table(heads, rows, main_column=4), *make_paragraphs(plain(rest))]


def _group_repeats(writer: Writer, accounts: Sequence[Account]) -> list[list[Account]]:
    first_ids = {key: row["ids"][0] for row in writer.postmortem["overview"] for key in row["ids"]}
    groups: dict[object, list[Account]] = {}
    for account in accounts:
        key = account.incident["id"]
        groups.setdefault(
            key if account.has_notes else (first_ids.get(key, key), *account.narrative["fenced"]), []
        ).append(account)
    return [*groups.values()]


def _write_row(writer: Writer, group: Sequence[Account], labels: Mapping[str, str]) -> TableRow:
    first, last = group[0], group[-1]
    began = [wording.format_short_time(writer.report, at) for own in (first, last) if (at := own.row.get("began"))]
    when = " to ".join(dict.fromkeys(began))
    downtime = writer.resolve(first.narrative["downtime"])
    if group[1:]:
        when += f" ({times(len(group))})"
        downtime = join_texts(downtime, plain("the first time")) if downtime else []
    fenced = join_texts(*([Piece(node, "name")] for node in dict.fromkeys(first.narrative["fenced"])), separator=", ")
    cause = describe_cause_briefly(first)
    if cluster := first.incident["cluster"]:
        cause = [Piece("Cluster "), Piece(cluster, "name"), Piece(": "), *cause]
    return TableRow([plain(labels[first.incident["id"]]), plain(when), downtime or plain("none"), fenced, cause])


def describe_cause_briefly(account: Account, *, has_error: bool = True) -> Text:
    """Return the first paragraph of the root cause; if that is not established, with words that say so."""
    text = next((block.text for block in account.cause if isinstance(block, Paragraph)), [])
    if not (has_error or account.is_overruled):
        text = account.writer.resolve(account.narrative["cause"])
    is_said = spell_plainly(text).startswith("Not established")
    return text if account.is_established or is_said else join_texts(plain("Not established."), text)
