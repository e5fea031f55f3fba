"""Write the opening of the summary of a short input, which states only what the quoted lines show."""

from collections.abc import Sequence

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Listing,
    Text,
    end_sentence,
    join_texts,
    list_texts,
    make_paragraphs,
    make_part,
    make_section,
    plain,
    spell_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import find_line_account
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.types import NOT_FOUND
from pcmklog.report.parts import proof
from pcmklog.report.parts.account import Account
from pcmklog.report.parts.environment import PRODUCTS, describe_corrections, describe_period, open_with_cluster
from pcmklog.report.parts.events import write_event_table
from pcmklog.state.resources.tables import NO_SERVICES
from pcmklog.words import NODE_TIME, listing

FIRST_SCREEN_ROWS = 8
MIN_EVENTS = 2  # a single one would repeat the title


def write_header(writer: Writer) -> list[Block]:
    """Return the cluster and the versions that the input names, and the time zone if it is known."""
    report = writer.report
    products = []
    for product in PRODUCTS:
        versions = {facts.get_section(node, "versions").get(product) for node in facts.list_members(report)}
        if named := sorted(str(version) for version in versions if version):
            products.append(f"{facts.format_product_name(product)} {listing(named)}")
    subject = end_sentence(join_texts(open_with_cluster(report), plain(", ".join(products)), separator=", "))
    return make_paragraphs(join_texts(subject, plain(_describe_zone(report))), tone="quiet")


def _describe_zone(report: Report) -> str:
    """Return the zone of our own sentences; empty if the input has no time or names no zone."""
    zone = wording.get_zone_name()
    if zone == NODE_TIME.name or not describe_period(report):
        return ""
    sentence = f"Times are given in {zone}, except in quoted lines."
    zones = wording.format_other_zones(report)
    return f"{sentence} The nodes use {zones}." if zones else sentence


def write_time_remarks(writer: Writer) -> list[Block]:
    """Return the assumed year if our sentences can have dates, which they need only for events of several days."""
    postmortem = writer.postmortem
    has_events = bool(postmortem["incidents"] or postmortem["notes"] or postmortem.get("planned_work"))
    remarks = [postmortem["assumed"]] if has_events and not wording.find_single_date(writer.report) else []
    remarks.append(describe_corrections(writer))
    return make_paragraphs(writer.mark(" ".join(filter(None, remarks))), tone="quiet")


def write_failure(account: Account) -> list[Block]:
    """Return the cause if it is established and otherwise what failed, and then what such a fault leads to."""
    writer, narrative = account.writer, account.narrative
    factors = map(writer.resolve, (*narrative["factors"], *narrative["settings"]))
    blocks = make_paragraphs(_describe_failure(account), join_texts(*factors))
    consequences = join_texts(_describe_missing_starts(writer), *map(writer.resolve, narrative["consequences"]))
    return [
        *make_part(headings.CAUSE if account.is_established else headings.WHAT_HAPPENED, blocks),
        *make_part(headings.IMPACT, make_paragraphs(consequences)),
    ]


def _describe_failure(account: Account) -> Text:
    """Return the sentences of the part "Cause" that add to the title.  A line may show a cause that we do not know."""
    redundant = (NOT_FOUND, spell_plainly(end_sentence(account.title)))
    sentences = map(account.writer.resolve, account.narrative["cause_sentences"])
    return join_texts(*(sentence for sentence in sentences if spell_plainly(sentence) not in redundant))


def _describe_missing_starts(writer: Writer) -> Text:
    """Return which resources have no later start or promotion, unless the summary has the final state."""
    if shows_down_service(writer):
        return []
    sentences = []
    if stopped := [row["resource"] for row in facts.get_rows(writer.report, "services") if _has_no_later_start(row)]:
        sentences.append(f"pcmklog found no later start of {listing(stopped)} in these lines.")
    services = facts.get_rows(facts.get_section(writer.report, "present"), "services")
    if demoted := [row["service"] for row in services if row["state"] == "unpromoted"]:
        sentences.append(f"pcmklog found no later promotion of {listing(demoted)} in these lines.")
    return writer.mark(" ".join(sentences))


def _has_no_later_start(service: Row) -> bool:
    has_open_outage = any(outage["down"] and not outage["up"] for outage in service["outages"])
    runs_nowhere = service["nodes"] == [] and not service["may_run"]
    return has_open_outage and runs_nowhere and service["form"] not in NO_SERVICES


def shows_down_service(writer: Writer) -> bool:
    """Return whether a service is down at the end of an input that is long enough to show that."""
    services = facts.get_rows(facts.get_section(writer.report, "present"), "services")
    return not facts.is_excerpt(writer.report) and any(row["state"] in ("down", "unpromoted") for row in services)


def quote_key_line(writer: Writer) -> list[Block]:
    """Return the line that says most about the failure, unless it is among the first lines of the account."""
    account = find_line_account(writer.postmortem)
    rows = account["quoted"][FIRST_SCREEN_ROWS:] if account else []
    lines = [row["evidence"] for row in rows if row["is_gravest"]]
    return make_paragraphs(*(writer.cite([*plain("The key line is "), writer.quote_line(one)], [one]) for one in lines))


def write_timeline(account: Account) -> list[Block]:
    """Return the events that a line states, without those that are inferred or have an estimated time."""
    events = [event for event in account.list_events() if not (event["is_estimate"] or event.get("is_inferred"))]
    if len(events) < MIN_EVENTS:
        return []
    return make_section(headings.TIMELINE, [write_event_table(account.writer, events, account.incident["date"])])


def write_other_failures(accounts: Sequence[Account]) -> list[Block]:
    """Return each further incident with its title, and with its cause if that is established."""
    texts = []
    for account in accounts:
        title = end_sentence(join_texts(account.title, plain(f"(incident {account.incident['id']})")))
        texts.append(join_texts(title, _describe_failure(account) if account.is_established else _doubt(account)))
    return make_section(headings.OTHER_INCIDENTS, list_texts(texts))


def _doubt(account: Account) -> Text:
    """Return a caveat for an incident without a time, because incidents are grouped by their times."""
    return [] if account.row.get("began") else plain("It has no time, so it may be part of the first incident.")


def write_related(account: Account) -> list[Block]:
    """Return the other findings that are about a resource.  The account shows those of nodes line by line."""
    findings = account.writer.findings
    entries = [entry for entry in account.incident["related"] if findings.get(entry["finding"], {}).get("resources")]
    return proof.write_related(account, entries)


def write_other_evidence(account: Account) -> list[Block]:
    """Return the evidence from files that the account of the lines does not list, such as a configuration."""
    own = find_line_account(account.writer.postmortem)
    listed = {row["evidence"]["file"] for row in own["quoted"]} if own else set()
    lines = [line for line in account.list_evidence_lines() if (line.citation.line or {}).get("file") not in listed]
    return make_section(headings.EVIDENCE, [Listing(lines)] if lines else [])
