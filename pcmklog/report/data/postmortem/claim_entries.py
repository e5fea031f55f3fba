"""Turn the claims of an incident into the entries of the JSON report, in the words of the narrative."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import Conclusion, RuledOut, date_statement
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.claims.observed import CommandRun, Found, ProgramLogged
from pcmklog.incidents.comparisons.lead import ContentDiffers, FileWritten, Lead
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import SEVERITIES, Evidence
from pcmklog.report import wording
from pcmklog.report.data.postmortem.types import Entry, Incident, make_entry
from pcmklog.report.narrative import comparisons
from pcmklog.report.narrative.claims import word_claim
from pcmklog.report.narrative.clauses.claims import state_finding
from pcmklog.report.narrative.doubts import list_suspects, word_suspect
from pcmklog.report.narrative.failures import word_factor
from pcmklog.report.narrative.prose import capitalize, join_sentences, spell, unmarked
from pcmklog.report.narrative.types import Prose
from pcmklog.words import clock, format_iso

if TYPE_CHECKING:
    from pcmklog.incidents.comparisons.comparison import Comparison
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.model import Line
    from pcmklog.report.narrative.types import Prose

MAX_RELATED = 6
IN_PLACE_OF = {"quote": "this message", "command": "this command"}
NOT_PROVEN: Prose = ["The following is only a possible cause."]


def make_claim_entry(report: IncidentReport, claim: AnyClaim, prose: Prose, *, has_line: bool = False) -> Entry:
    """Return the entry for a claim with these words, and optionally with the line that shows it."""
    line = report.find_line(claim) if has_line else None
    node = line and (line.node or (claim.node if isinstance(claim, Found) else None))
    text, quote = _split_quotation(prose) if line and _is_quotation(claim, line) else (spell(prose), "")
    return make_entry(
        text,
        [line._asdict() | {"node": node}] if line else [],
        quote=wording.flatten_text(quote),
        at=format_iso(date_statement(claim)),
        finding=claim.finding.id if claim.finding else None,
        basis=claim.basis,
    )


def _is_quotation(claim: AnyClaim, line: Evidence) -> bool:
    if isinstance(claim, CommandRun):  # some commands are reconstructed from their effects
        return claim.quote in " ".join(line.text.split())
    return isinstance(claim, ProgramLogged)


def _split_quotation(prose: Prose) -> tuple[str, str]:
    """Return a sentence that introduces a message or a command, and that message or command."""
    for place, part in enumerate(prose):
        if not isinstance(part, str) and part["kind"] in IN_PLACE_OF:
            noun = IN_PLACE_OF[part["kind"]]
            before = (own.removesuffix("the command ") if isinstance(own, str) else own for own in prose[:place])
            introduction = spell(capitalize([*before, noun, *prose[place + 1 :]]))
            return f"{introduction.removesuffix('.')}:", part["text"]
    return spell(prose), ""


def write_claim(report: IncidentReport, claim: AnyClaim, *, has_line: bool = False) -> Entry:
    """Return the entry for a claim.  A finding is given by the title of its rule, which has the time."""
    prose = unmarked(state_finding(claim)) if isinstance(claim, Found) else word_claim(claim, report.find_line(claim))
    if claim.role == "candidate":
        prose = join_sentences([NOT_PROVEN, prose])
    return make_claim_entry(report, claim, prose, has_line=has_line)


def write_chain_entries(report: IncidentReport, claims: Sequence[AnyClaim]) -> Iterator[Entry]:
    """Yield an entry for each claim on a cause.  A line that shows both a command and its effect is given once."""
    diagnosis = report.diagnosis
    shows_root = report.prolonging is not None or not (diagnosis and diagnosis.select("cause"))
    commands = {claim.evidence for claim in claims if isinstance(claim, ACTS)}
    for claim in claims:
        is_quoted = isinstance(claim, Conclusion) and claim.evidence in commands
        yield write_claim(report, claim, has_line=not is_quoted and (shows_root or not isinstance(claim, Found)))


def write_triggers(report: IncidentReport) -> Iterator[Entry]:
    """Yield what set the incident off, or brought an earlier failure to light."""
    for claim in report.trigger:
        entry = write_claim(report, claim, has_line=True)
        yield entry | {"is_exposure": True} if claim in report.exposures else entry


def write_suspects(report: IncidentReport) -> Iterator[Entry]:
    """Yield the possible causes, each with the step that would decide."""
    for claim in list_suspects(report.select_graded("suspect")):
        entry = make_claim_entry(report, claim, word_suspect(claim, report.find_line(claim)), has_line=True)
        yield entry | {"test": next((step.text for own, step in report.tests if own == claim), "")}


def write_factors(report: IncidentReport) -> Iterator[Entry]:
    """Yield what made the incident worse."""
    for claim in report.worse:
        if isinstance(claim, Found):
            yield write_claim(report, claim)
        else:
            yield make_claim_entry(report, claim, word_factor(claim, report.find_line(claim)))


def write_dismissed(report: IncidentReport, claim: AnyClaim) -> Entry:
    """Return the entry for something that is not the cause.  A change cites its line."""
    return write_claim(report, claim, has_line=isinstance(claim, RuledOut)) | {"at": None}


def write_related(report: IncidentReport) -> list[Entry]:
    """Return the most severe of the other findings in order of time, and count the rest."""
    claims = sorted(report.related, key=lambda claim: -SEVERITIES.index(claim.finding.severity or "info"))
    entries = sorted((write_claim(report, claim) for claim in claims[:MAX_RELATED]), key=lambda own: own["at"] or "")
    if rest := claims[MAX_RELATED:]:
        entries.append(make_entry(f"The full report has {wording.format_count(len(rest), 'more finding')}."))
    return entries


# ---------------------------------------------------------------------- comparisons
# Repeat the comparisons of an incident as plain entries, for the keys `key_lines` and `changes_since`.


def add_comparison_entries(incident: Incident, report: IncidentReport, comparison: Comparison) -> None:
    """Add the quoted lines in order of time, and the changes with what precedes and follows that list."""

    def write(text: Prose, proof: int | Line | None, at: float | None, node: str | None = None) -> Entry:
        line = None if proof is None else report.read_line(proof)
        lines = [line._asdict() | {"node": node or line.node}] if line else []
        return make_entry(spell(text), lines, at=format_iso(at))

    def write_lead(text: Prose, lead: Lead) -> Entry:
        is_about_file = isinstance(lead.subject, FileWritten | ContentDiffers)  # its first line may be a key
        return write(text, None if is_about_file else lead.proof, lead.at)

    quoted = sorted((*(one.line for one in comparison.last_lines), *comparison.new_lines), key=lambda line: line.ts)
    incident["key_lines"] = [write([], line.proof, line.ts, line.node) for line in quoted]
    opening = [write(comparisons.describe_error(report, one), one.proof, one.at) for one in comparison.errors]
    if success := comparison.success:
        sentence = f"The last success was on {success.node} at {clock(success.at)}."
        opening.insert(0, write([sentence], success.proof, success.at))
    # The values in a file's line are masked by the place of that line, so a sentence must not repeat the line.
    closing = [write_lead(comparisons.name_difference(lead), lead) for lead in comparison.differences]
    if comparison.has_withheld_lines:
        closing.append(make_entry(comparisons.WITHHELD))
    changes = [write_lead(comparisons.describe_change(report, lead), lead) for lead in comparison.changes]
    incident["changes_since"] = {"opening": opening, "changes": changes, "closing": closing}
