"""What a prompt gives away: leave the lines of applications out of it, and say what remains."""

from collections.abc import Collection, Iterator

from pcmklog.model import Line, Section
from pcmklog.query.evidence.text import LISTS
from pcmklog.query.evidence.types import EvidenceLists
from pcmklog.report.data.lines.applications import list_evidence, list_quoted_lines, name_application
from pcmklog.report.data.postmortem.types import LeadRow
from pcmklog.report.privacy.identity.replace import WordReplacer
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.store import Row, Store, once
from pcmklog.words import list_first

LEFT_OUT = (
    "The lines of applications, logged commands and what was done afterwards are withheld, unless pcmklog cites them."
    " So an empty list does not show that nothing happened."
)
MAX_NAMED = 20


def drop_application_lines(store: Store, found: EvidenceLists, report: Section) -> EvidenceLists:
    """Return the evidence without the lines of applications that the report does not cite; both have the true names.

    The sentences on later acts and on dismissed changes have no lines to judge them by, and are all left out.
    """
    cited = {(line["file"], line["line"]) for line in list_evidence(report)}

    def is_allowed(line: Section) -> bool:
        return (line["file"], line["line"]) in cited or name_application(store, line) is None

    reduced: EvidenceLists = {**found, "afterwards": [], "ruled_out": [], "no_link": []}
    reduced["limits"] = [*found["limits"], LEFT_OUT]
    for name in LISTS:
        rows = (row for row in found[name] if all(map(is_allowed, _read_source(store, row))))
        reduced[name] = [{**row, "lines": [*filter(is_allowed, row["lines"])]} for row in rows]
    return reduced


def list_applications(store: Store, found: EvidenceLists, sent: EvidenceLists, report: Section) -> list[str]:
    """Return the applications that the report's summary may quote, and those in as much of `found` as was `sent`."""
    lines = [*list_evidence(report), *list_quoted_lines(report["postmortem"])]
    for name in LISTS:
        for row in found[name][: len(sent[name])]:
            lines += (*_read_source(store, row), *row["lines"])
    names = sorted({writer for line in lines if (writer := name_application(store, line))})
    if sent["afterwards"] or sent["ruled_out"] or sent["no_link"]:
        names.append("logged commands")
    return names


def describe_applications(names: Collection[str], *, only_evidence: bool) -> Iterator[str]:
    """Yield a sentence on the applications that a prompt quotes, if there are any."""
    if not names:
        return
    listed = list_first([*names], MAX_NAMED)
    if only_evidence:
        yield f"The prompt still quotes what is cited as evidence from {listed}; that may hold names and other data."
    else:
        yield f"The prompt quotes {listed}; these lines may hold names and other data (see --no-application-lines)."


def describe_kept_names(redaction: Redaction, sent: str) -> Iterator[str]:
    """Yield sentences on the known names that a redacted text still has, and on its stand-ins with two meanings."""
    if kept := _select_present(redaction.kept, sent):
        yield f"Not replaced, because they are ordinary words of log lines: {', '.join(kept)}."
    if owners := _select_present(redaction.list_domain_owners(), sent):
        yield f"Replaced in their domains, but not elsewhere: {', '.join(owners)}."
    for standin in _select_present(redaction.ambiguous, sent):
        name = redaction.ambiguous[standin]
        yield f"The map's {standin} is also a word of this bundle; in the answer it is always read as {name}."


def _select_present(names: Collection[str], text: str) -> list[str]:
    low = text.lower()
    return [name for name in names if name.lower() in low and WordReplacer({name: ""}).text(text) != text]


def _read_source(store: Store, row: LeadRow) -> list[Section]:
    """Return the line that a row is about, if it has one."""
    file, _, number = (row["source"] or "").rpartition(":")
    if (source := _map_sources(store).get(file)) is None:
        return []
    return [line._asdict() for line in store.evidence(Line(source.id, int(number) - source.first_line + 1))]


@once
def _map_sources(store: Store) -> dict[str, Row]:
    return {source.path: source for source in store.sources}
