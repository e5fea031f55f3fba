"""Answer "is this harmless?" for each warning and error of an excerpt, and for the open errors of a longer log."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.claims.concluded import KnownProblem, is_divergence
from pcmklog.incidents.failures.fatal_errors import list_fatal_errors, list_later_errors
from pcmklog.incidents.findings.aftermath import find_aftermath
from pcmklog.incidents.grouping.open_lines import OpenLine
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.cluster_talk import reports_trouble
from pcmklog.ingest.files.excerpts import is_excerpt, list_records
from pcmklog.model import Event, Finding, Line
from pcmklog.parsers.resource_names import parse_operation_key, strip_instance
from pcmklog.rules.engine.patterns import ERROR_LEVELS, UNRECOGNISED
from pcmklog.rules.engine.suppress import explain_harmless
from pcmklog.rules.known.lines import convert_event, match_lines, match_short_input, read_short_input, resolve_proof
from pcmklog.rules.known.matching import Match, Proof, Record, is_harmless
from pcmklog.store import Store

Verdict = Literal["incident", "finding", "harmless", "known", "recognised", "unknown"]
"""It is part of an incident, or of a finding outside any; it is harmless; known problems fit it; the catalogue has its
wording, but nothing ties it to a fault; nothing is known about it."""
ALARMING = (*ERROR_LEVELS, "warning")
MARKED = compile_lazily(r"(?<![\w'(/-])(?:(?i:emerg|alert|crit|critical|fatal|error|warning|warn)[:\]>]|ERROR |WARN )")
"""How a line that is no event says that it is a warning or an error."""
NUMBER = compile_lazily(r"0x[0-9a-fA-F]+|\d+")
ANSWER_MARGIN_S = 60.0  # around an incident, in which a line belongs to the incident


class LineAnswer(NamedTuple):
    """The answer for lines that differ only in numbers.

    `owner` is the id of their incident or finding, `reason` why they are harmless, and `kind` that of their event.
    """

    records: tuple[Record, ...]
    verdict: Verdict = "unknown"
    owner: str = ""
    reason: str = ""
    kind: str = ""
    matches: tuple[Match, ...] = ()


def answer_lines(
    store: Store, findings: Sequence[Finding], reports: Sequence[IncidentReport], open_lines: Sequence[OpenLine]
) -> list[LineAnswer]:
    """Return the answers in the order of the lines; outside an excerpt only those that a known problem gives."""
    if is_excerpt(store):
        known = {record for match in match_short_input(store) for record in match.records}
        is_bare = not (findings or store.table("snapshot")) and all(row.role == "text" for row in store.sources)
        records = [
            one
            for one in read_short_input(store)
            if _is_alarming(one)
            or (is_bare and reports_trouble(one.text))
            or (one in known and (one.may_report_trouble or not reports))
        ]
    else:
        records = [*map(convert_event, store.known([one.event for one in open_lines]).values())]
        records = [one for one in records if _has_news(match_lines(store, [one.proof]), has_incidents=bool(reports))]
        diverged = [(own.root.node, own.incident) for own in reports if is_divergence(own.main_cause)]
        records = [one for one in records if not any(one.node == node and its.covers(one.ts) for node, its in diverged)]
    if not records:
        return []
    events = dict[Proof, Event](store.known([one.proof for one in records if isinstance(one.proof, int)]).items())
    groups: dict[object, list[Record]] = {}
    for record in records:
        text = events[record.proof].text if isinstance(record.proof, int) else record.text
        groups.setdefault((record.program, NUMBER.sub("#", text)), []).append(record)
    judge = _Judge(store, findings, reports)
    return [judge.answer(tuple(own), events.get(own[0].proof)) for own in groups.values()]


def _has_news(matches: Sequence[Match], *, has_incidents: bool) -> bool:
    """Return whether the problems of an open error are worth naming; beside an incident a wrong setup is a guess."""
    return any(one.confirmation or one.problem.kind != "setup" or not has_incidents for one in matches)


def _is_alarming(record: Record) -> bool:
    return record.level in ALARMING if record.level else MARKED.search(record.text) is not None


def _map_long_records(store: Store) -> dict[Proof, list[Proof]]:
    """Return, for each line of an oops or of the output of one operation, all lines of that."""
    long = (one for one in list_records(store) if one.kind != "line")
    parts = ([resolve_proof(store, Line(one.source, at)) for at in range(one.first, one.last + 1)] for one in long)
    return {proof: own for own in parts for proof in own}


class _Judge:
    """Knows which lines the incidents and findings of one cluster rest on."""

    def __init__(self, store: Store, findings: Sequence[Finding], reports: Sequence[IncidentReport]) -> None:
        self.store, self.reports = store, reports
        faults = (one for one in findings if one.severity != "info" and not one.is_only_quoted)
        self.findings = {proof: one.id for one in faults for proof in one.evidence}
        self.incidents: dict[Proof, str] = {}
        siblings = _map_long_records(store)
        for report in reversed(reports):
            proofs = (part for proof in self._list_proofs(report) for part in (proof, *siblings.get(proof, ())))
            self.incidents |= dict.fromkeys(proofs, report.incident.id)

    def _list_proofs(self, report: IncidentReport) -> Iterator[Proof]:
        for claim in (*report.trigger, *report.cause, *report.nearby, *report.worse):
            yield from (one.proof for one in claim.match.records) if isinstance(claim, KnownProblem) else ()
            yield from (resolve_proof(self.store, proof) for proof in claim.evidence)
        yield from (proof for finding in report.findings for proof in finding.evidence)
        errors = (*list_fatal_errors(self.store, report.root), *list_later_errors(self.store, report.root))
        yield from (resolve_proof(self.store, line.proof) for line in errors)
        yield from find_aftermath(self.store, report.findings)

    def answer(self, records: tuple[Record, ...], event: Event | None) -> LineAnswer:
        """Return the answer for lines that say the same; `event` is the first of them."""
        if owner := next(filter(None, (self.incidents.get(one.proof) for one in records)), ""):
            return LineAnswer(records, "incident", owner)
        matches = tuple(match_lines(self.store, [records[0].proof]))
        is_recognised = event is not None and event.kind != UNRECOGNISED
        if event and is_recognised and not is_harmless(matches) and (owner := self._find_incident(event)):
            return LineAnswer(records, "incident", owner)
        owner = next(filter(None, (self.findings.get(one.proof) for one in records)), "")
        if matches and not (owner and is_harmless(matches)):
            return LineAnswer(records, "harmless" if is_harmless(matches) else "known", matches=matches)
        if owner:
            return LineAnswer(records, "finding", owner)
        if event and (reason := explain_harmless(self.store, event)):
            return LineAnswer(records, "harmless", reason=reason)
        return LineAnswer(records, "recognised", kind=event.kind) if event and is_recognised else LineAnswer(records)

    def _find_incident(self, event: Event) -> str:
        """Return the incident of whose time a line is, if that has evidence of its kind or it names what was hit."""
        for report in self.reports:
            since, until = (
                (report.incident.began or -inf) - ANSWER_MARGIN_S,
                (report.incident.ended or inf) + ANSWER_MARGIN_S,
            )
            numbers = [proof for one in report.findings for proof in one.evidence if isinstance(proof, int)]
            kinds = {one.kind for one in self.store.known(numbers).values()}
            if (event.ts is None or since <= event.ts <= until) and (event.kind in kinds or _is_about(event, report)):
                return report.incident.id
        return ""


def _is_about(event: Event, report: IncidentReport) -> bool:
    """Return whether a line names a resource of an incident or, without a resource, one of its nodes."""
    named = {*map(strip_instance, event.fields.values()), parse_operation_key(event.fields.get("op_key", ""))[0]}
    resources = {strip_instance(name) for one in report.findings for name in one.resources}
    return not named.isdisjoint(resources if event.fields.keys() & {"rsc", "op_key"} else report.incident.nodes)
