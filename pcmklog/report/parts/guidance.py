"""Guide the reader: what a document omits, where to look next, and the closing line of a summary."""

from collections.abc import Sequence

from pcmklog.report import wording
from pcmklog.report.blocks.model import (
    Block,
    Text,
    make_paragraphs,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.parts.account import Account
from pcmklog.words import join_first

IF_FAILED_ANYWAY = "If a service failed anyway, run `pcmklog evidence`."
EVERY_EVENT = "For every event, run `pcmklog timeline`."
MORE_COMPARISONS = "For more comparisons, run `pcmklog evidence`."
REST_OF_ANALYSIS = "The HTML report has the rest of this analysis."
REST_OF_DETAILS = "The HTML and the JSON report have all of it; `pcmklog rules show CODE` explains a finding."
MAX_FINDINGS = 6
FIND_CAUSE = (
    "To list all changes and unusual log messages, run `pcmklog evidence`. `pcmklog ask` consults a language model."
)
ONE_INCIDENT = "To see one incident with its evidence and timeline, add `--incident <id>`."


def repeat_result(result: Text) -> list[Block]:
    """Return the last line of a summary."""
    return make_paragraphs([*plain("Result: "), *result], tone="strong")


def write_hints(writer: Writer, accounts: Sequence[Account], *, details: bool) -> list[Block]:
    """Return the ids by which other commands know the incident, and where to look next."""
    first, hints = accounts[0], []
    keys = [key for key in first.row.get("findings", ()) if key in writer.findings]
    if findings := [f"{key} ({writer.findings[key].get('code')})" for key in keys]:
        noun = "the findings" if findings[1:] else "finding"
        hints.append(f"Incident {first.incident['id']} consists of {noun} {join_first(findings, MAX_FINDINGS)}.")
    if accounts[1:]:
        hints.append(ONE_INCIDENT)
    if not (first.is_established or details or "case_notes" in writer.report or "paste" in writer.postmortem):
        hints.append(FIND_CAUSE)
    return make_paragraphs(writer.read_markup(" ".join(hints)), tone="quiet")


def refer_to_commands(writer: Writer, accounts: Sequence[Account]) -> list[Block]:
    """Return the last line of the summary, which says where to find what the summary omits."""
    if "case_notes" in writer.report or (accounts and accounts[0].is_established):
        return write_hint(writer, EVERY_EVENT)
    return write_hint(writer, f"{EVERY_EVENT} {MORE_COMPARISONS if accounts else IF_FAILED_ANYWAY}")


def write_hint(writer: Writer, hint: str) -> list[Block]:
    """Return one of the sentences above as a remark."""
    return make_paragraphs(writer.read_markup(hint), tone="quiet")


def count_omitted_incidents(count: int) -> list[Block]:
    """Return how many incidents have no section of their own; nothing if all have one."""
    if count <= 0:
        return []
    omitted = wording.format_count(count, "further incident")
    return make_paragraphs(plain(f"This document omits the details of {omitted}."))


def count_omitted(count: int, noun: str) -> list[Block]:
    """Return how many items a list omits; nothing if it is complete."""
    if count <= 0:
        return []
    return make_paragraphs(plain(f"… and {wording.format_count(count, f'more {noun}')}."), tone="quiet")
