"""Write the answers for single lines, and list the known problems that a report names."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.incidents.claims.concluded import KnownProblem
from pcmklog.incidents.grouping.line_answers import LineAnswer
from pcmklog.incidents.grouping.open_lines import OpenLine
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.catalog.meanings import describe_kind
from pcmklog.model import Evidence, Finding
from pcmklog.report.data.postmortem.types import KnownProblemRow, LineEntry, make_entry
from pcmklog.report.log_excerpt.numbers import describe_numbers
from pcmklog.rules.advice.guard import write_plain_step
from pcmklog.rules.known.matching import Match
from pcmklog.rules.known.words import describe_match, describe_releases, describe_remedy
from pcmklog.store import Store
from pcmklog.words import list_first

MAX_PLACES = 8
MAX_PROBLEMS = 3  # that are named for one line
ORDER = ("known", "harmless", "unknown", "recognised", "finding", "incident")


class ExcerptAnalysis(NamedTuple):
    """What the earlier stages found in an excerpt."""

    findings: Sequence[Finding]
    reports: Sequence[IncidentReport]
    answers: Sequence[LineAnswer]
    open_lines: Sequence[OpenLine]


def write_line_entries(
    store: Store, answers: Sequence[LineAnswer], reports: Sequence[IncidentReport]
) -> Iterator[LineEntry]:
    """Yield an entry for each answer; lines with the same answer share one."""
    ids = {report.incident.id for report in reports}
    groups: dict[object, list[LineAnswer]] = {}
    for answer in sorted(answers, key=lambda one: ORDER.index(one.verdict)):
        key = answer.verdict, answer.owner, answer.reason, answer.kind, *(one.problem.id for one in answer.matches)
        groups.setdefault(key, []).append(answer)
    for first, *others in groups.values():
        proofs = [record.proof for one in (first, *others) for record in one.records]
        lines = sorted((line for found in store.evidences(proofs, most=1) for line in found), key=_locate)
        owner = f"incident {first.owner}" if len(ids) > 1 and first.owner in ids else "the incident"
        quoted = [] if first.owner else [line._asdict() for line in _select_quoted(lines, first)]
        is_open = first.verdict in ("unknown", "recognised")
        decoded = describe_numbers(line["text"] for line in quoted) if is_open else ""
        entry = make_entry(f"{_name_lines(lines)}: {describe_answer(first, owner)} {decoded}".rstrip(), quoted)
        yield {**entry, "verdict": first.verdict, "problems": [one.problem.id for one in first.matches]}


def _select_quoted(lines: Sequence[Evidence], answer: LineAnswer) -> Sequence[Evidence]:
    return lines[: MAX_PLACES if answer.verdict == "unknown" else 1]


def _locate(line: Evidence) -> tuple[str, int]:
    return line.file, line.line


def _name_lines(lines: Sequence[Evidence]) -> str:
    """Return `paste.txt:3, 5 and 8`: a file is named where its lines begin."""
    earlier = (None, *(one.file for one in lines))
    places = [f"{one.file}:" * (one.file != file) + str(one.line) for one, file in zip(lines, earlier, strict=False)]
    return list_first(places, MAX_PLACES)


def describe_answer(answer: LineAnswer, owner: str = "the incident") -> str:
    """Return an answer in the words that follow the place of its line."""
    problems = [one.problem for one in answer.matches]
    match answer.verdict:
        case "incident" | "finding":
            return f"part of {owner if answer.verdict == 'incident' else f'finding {answer.owner}'}."
        case "harmless" if problems:
            remedy = write_plain_step(problems[0].remedy, tuple)
            return f"harmless: {problems[0].title}. {problems[0].what} {remedy}".strip()
        case "harmless":
            return f"harmless: {answer.reason}."
        case "known":
            return _describe_problems(answer.matches[:MAX_PROBLEMS])
        case "recognised":
            return f"not shown to be part of a fault. {describe_kind(answer.kind)}".strip()
        case "unknown":
            return "not known to pcmklog."


def _describe_problems(matches: Sequence[Match]) -> str:
    lead = "a known problem" if matches[0].confirmation else "may be a known problem"
    if len(matches) > 1:
        return f"{lead}: {'; or '.join(f'{describe_match(one)} [{one.problem.id}]' for one in matches)}."
    problem = matches[0].problem
    remedy = describe_remedy(problem, is_confirmed=bool(matches[0].confirmation))
    parts = f"{lead}: {describe_match(matches[0])}.", problem.what, remedy, f"[{problem.id}]"
    return " ".join(filter(None, parts))


def list_known_problems(answers: Sequence[LineAnswer], reports: Sequence[IncidentReport]) -> list[KnownProblemRow]:
    """Return the problems that the incidents and the answers name, each once."""
    claims = (claim for report in reports for claim in (*report.cause, *report.nearby))
    matches = [claim.match for claim in claims if isinstance(claim, KnownProblem)]
    matches += (match for answer in answers for match in answer.matches[:MAX_PROBLEMS])
    rows: dict[str, KnownProblemRow] = {}
    for problem, *_ in matches:
        is_confirmed = any(one.confirmation for one in matches if one.problem is problem)
        rows[problem.id] = {
            "id": problem.id,
            "kind": problem.kind,
            "title": problem.title,
            "what": problem.what,
            "remedy": describe_remedy(problem, is_confirmed=is_confirmed),
            "releases": describe_releases(problem.releases) if problem.releases else None,
            "confirmed": is_confirmed,
            "sources": [*problem.sources],
        }
    return [*rows.values()]
