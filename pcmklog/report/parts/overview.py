"""Open a document on several incidents: their totals, and a table in order of time."""

from collections import Counter
from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import facts, wording
from pcmklog.report.blocks.code_blocks import extract_opening
from pcmklog.report.blocks.model import (
    Block,
    Piece,
    Table,
    TableRow,
    Text,
    end_sentence,
    join_texts,
    make_paragraphs,
    make_section,
    plain,
    read_text,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.narrative.types import NOT_ESTABLISHED, InterruptionRow
from pcmklog.report.notes import authored
from pcmklog.report.parts.account import Account
from pcmklog.report.parts.answer import make_outage_table, write_outage_table
from pcmklog.report.parts.environment import name_cluster
from pcmklog.words import join_in_order, natural, times

MAX_SINGLE_ROWS = 40  # of more incidents, those with the same cause share a row
MAX_LABELS = 8
SENTENCE_END = compile_lazily(r"(?<=[.!?])\s+(?=[A-Z`])")


def sort_by_time(accounts: Sequence[Account]) -> list[Account]:
    """Return incidents in order of time; those without a time come last."""
    return sorted(accounts, key=lambda account: (not account.row.get("began"), account.row.get("began") or ""))


def put_concluded_first(accounts: Sequence[Account]) -> list[Account]:
    """Return the incidents that an author has explained, then the others with notes, and then the rest."""
    return sorted(accounts, key=lambda account: (not account.is_concluded, not account.has_notes))


def label_incidents(accounts: Sequence[Account]) -> dict[str, str]:
    """Return what a list of steps calls each incident, by its ID."""
    return {account.incident["id"]: f"incident {account.incident['id']}" for account in sort_by_time(accounts)}


def name_incidents(writer: Writer) -> Text:
    """Return the title of a document on several incidents."""
    count = plain(f"{len(facts.get_rows(writer.report, 'incidents')):,} incidents")
    return join_texts(count, name_cluster(writer.report), separator=" in ")


def name_postmortem(writer: Writer) -> Text:
    """Return the same with the kind of the document."""
    label = "Post-mortem: " if writer.reader == "customer" else "Analysis: "
    return [*plain(label), *name_incidents(writer)]


def name_most_urgent(account: Account) -> Text:
    """Return the result of a summary of several incidents."""
    return join_texts(name_incidents(account.writer), end_sentence(account.title), separator=". The most urgent: ")


def name_section(account: Account) -> Text:
    """Return the heading of one of several incidents."""
    return [*plain(f"Incident {account.incident['id']}: "), *account.title]


def introduce_most_urgent(account: Account, count: int | None = None) -> list[Block]:
    """Return which incident the short answer is about.  `count` is the number of all incidents."""
    name = account.incident["id"]
    if account.has_notes:
        return make_paragraphs(plain(f"This is incident {name}."))
    if count is None:
        return make_paragraphs(plain(f"This is {name}, the most urgent incident."))
    return make_paragraphs(plain(f"This is incident {name}, the most urgent of {count:,}."))


def name_outage_list(writer: Writer) -> Text:
    """Return the title of the list of outages."""
    return join_texts(plain("Outages"), name_cluster(writer.report), separator=" in ")


def summarize_incidents(writer: Writer, accounts: Sequence[Account], *, is_complete: bool = False) -> Text:
    """Return how many incidents there were, for how long each service was down, and which nodes were fenced."""
    rows = facts.get_rows(writer.report, "incidents")
    began = sorted(wording.format_timestamp(row["began"])[:19] for row in rows if row.get("began"))
    period = f" that began {_describe_period(began[0], began[-1])} {wording.get_zone_name()}" if began else ""
    narrative = writer.postmortem.get("narrative")
    totals = writer.resolve(narrative["totals"]) if narrative else []
    if is_complete and narrative and "all_totals" in narrative:
        totals = writer.resolve(narrative["all_totals"])
    opening = plain(f"The logs show {wording.format_count(len(rows), 'incident')}{period}.")
    fencings = _describe_fencings(accounts)
    planned = writer.resolve(narrative.get("interruption_totals", [])) if narrative else []
    return join_texts(opening, totals, *fencings, planned)


def _describe_period(first: str, last: str) -> str:
    (day, time), (last_day, last_time) = first.split(), last.split()
    if day != last_day:
        return f"between {first} and {last}"
    return f"on {day} at {time}" if time == last_time else f"on {day} between {time} and {last_time}"


def _describe_fencings(accounts: Sequence[Account]) -> Iterator[Text]:
    counts = Counter(node for account in accounts for node in account.narrative["fenced"])
    for node in sorted(counts, key=natural):
        yield [Piece("Node "), Piece(node, "name"), Piece(f" was fenced {times(counts[node])}.")]


def count_causes(accounts: Sequence[Account]) -> Text:
    """Return for which incidents the root cause is established."""
    unknown = [account.incident["id"] for account in sort_by_time(accounts) if not account.is_established]
    known = len(accounts) - len(unknown)
    if len(accounts) == 1 or authored.explains_case(accounts[0].writer):
        return []
    if not unknown:
        return plain(f"The root cause is established for {'both' if known == 2 else 'all'} incidents.")
    if not known:
        return plain("The cause was not found for any of the incidents.")
    others = f"incident{'s' if unknown[1:] else ''} {join_in_order(unknown)}"
    others = others if len(unknown) <= MAX_LABELS else f"the other {len(unknown)}"
    which = f"{known} incidents"
    if known == 1:
        which = f"incident {next(own.incident['id'] for own in accounts if own.is_established)}"
    return plain(f"The root cause is established for {which}, but not for {others}.")


def write_incident_table(writer: Writer, accounts: Sequence[Account]) -> list[Block]:
    """Return the table of incidents and other outages in order of time, and how many incidents it lacks."""
    groups = [[account] for account in sort_by_time(accounts)]
    if len(groups) > MAX_SINGLE_ROWS:
        groups = _group_repeats(writer, sort_by_time(accounts))
    heads = ("ID", f"Time ({wording.get_zone_name()})", "Service down", "Node fenced", "Root cause")
    dated = [(group[0].row.get("began") or "", _write_row(writer, group)) for group in groups]
    for row in _get_interruptions(writer):
        label, when, downtime, reason = _write_interruption(writer, row)
        dated.append((row["at"], TableRow([label, when, downtime, [], reason])))
    rows = [row for _, row in sorted(dated, key=lambda pair: (not pair[0], pair[0]))]
    missing = len(facts.get_rows(writer.report, "incidents")) - len(accounts)
    rest = f"The JSON report has {wording.format_count(missing, 'more incident')}." if missing else ""
    return [*make_outage_table(heads, rows), *make_paragraphs(plain(rest))]


def list_incidents_briefly(writer: Writer, accounts: Sequence[Account]) -> list[Block]:
    """Return the titles of the most urgent incidents in order of time, and say that the first of `accounts` follows."""
    rows = []
    for account in sort_by_time(accounts):
        began = account.row.get("began")
        when = wording.format_short_time(writer.report, began) if began else ""
        title = end_sentence(account.title)
        if cluster := account.incident["cluster"]:
            title = [Piece("Cluster "), Piece(cluster, "name"), Piece(": "), *title]
        rows.append(TableRow([plain(account.incident["id"]), plain(when), title]))
    count = len(facts.get_rows(writer.report, "incidents"))
    heading = f"{count:,} incidents" if count == len(rows) else f"The {len(rows)} most urgent of {count:,} incidents"
    table = Table(("ID", "Time", "Incident"), rows, main_column=2, is_obvious=True)
    choice = f"The details below are for {accounts[0].incident['id']}. To select another, add `--incident <id>`."
    return [*make_section(heading, [table]), *make_paragraphs(writer.read_markup(choice))]


def write_interruption_table(writer: Writer) -> list[Block]:
    """Return a table of only the outages that belong to no incident, for a list of incidents that has other columns."""
    rows = [TableRow(_write_interruption(writer, row)) for row in _get_interruptions(writer)]
    if not rows:
        return write_folded_interruptions(writer)
    return make_outage_table(("Outside the incidents", "Time", "Service down", "Reason"), rows)


def write_folded_interruptions(writer: Writer) -> list[Block]:
    """Return the outages that belong to no incident, if they are too many to have a row each."""
    narrative = writer.postmortem.get("narrative")
    if not narrative or _get_interruptions(writer):
        return []
    return write_outage_table(writer, narrative["interruptions"])


def write_other_interruptions(writer: Writer) -> list[Block]:
    """Return the same as a section."""
    return make_section("Other interruptions", write_folded_interruptions(writer))


def _get_interruptions(writer: Writer) -> list[InterruptionRow]:
    narrative = writer.postmortem.get("narrative")
    return narrative.get("interruption_rows", []) if narrative else []


def _write_interruption(writer: Writer, row: InterruptionRow) -> list[Text]:
    when = wording.format_short_time(writer.report, row["at"])
    label = "planned" if row["is_planned"] else "other"
    return [plain(label), plain(when), writer.resolve(row["downtime"]), writer.resolve(row["reason"])]


def _group_repeats(writer: Writer, accounts: Sequence[Account]) -> list[list[Account]]:
    first_ids = {key: row["ids"][0] for row in writer.postmortem["overview"] for key in row["ids"]}
    groups: dict[object, list[Account]] = {}
    for account in accounts:
        key = account.incident["id"]
        groups.setdefault(
            key if account.has_notes else (first_ids.get(key, key), *account.narrative["fenced"]), []
        ).append(account)
    return [*groups.values()]


def _write_row(writer: Writer, group: Sequence[Account]) -> TableRow:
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
    return TableRow([plain(first.incident["id"]), plain(when), downtime or plain("none"), fenced, cause])


def describe_cause_briefly(account: Account) -> Text:
    """Return the root cause for a table; if it is not established, the first failure after words that say so."""
    text = account.writer.resolve(account.narrative["cause"])
    if account.is_overruled:
        cause = extract_opening(account.noted["cause"])
        if not (cause or account.is_concluded):  # the author explains all incidents together
            return []
        title = account.noted.get("title") if account.is_established else ""
        text = end_sentence(read_text(SENTENCE_END.split(extract_opening(title or cause))[0]))
    elif account.is_withdrawn(text):
        text = account.plain_cause if account.is_established else []
    elif account.is_established and (heading := account.narrative["brief"]["cause_heading"]):
        text = end_sentence(account.writer.resolve(heading))
    # A cause in notes counts as not established only if it begins by saying so.
    if account.is_established or (account.is_overruled and text):
        return text
    return join_texts(plain(NOT_ESTABLISHED), text)
