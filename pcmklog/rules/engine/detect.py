"""Turn what the rules detect into findings.

    detect -> suppress -> merge -> limit -> attach repeated errors -> demote bystanders and planned work

The detectors of the rules run in this order: their functions, what they find in status output, their line entries,
in a paste `detect_last`, and the entries that only quote.  The engine knows no rule by its code and reads no title.
Every candidate that it drops is recorded.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace

from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.rows import group_rows
from pcmklog.detectors.status import status_facts
from pcmklog.ingest.files.excerpts import MAX_EXCERPT_LINES
from pcmklog.model import Event, Finding, Line, Note
from pcmklog.rule import Rule
from pcmklog.rules.engine.bystanders import demote_bystanders
from pcmklog.rules.engine.candidates import Candidate, Origin
from pcmklog.rules.engine.causes import is_fault, is_known_fault
from pcmklog.rules.engine.crash_dumps import date_by_crash_dump
from pcmklog.rules.engine.dropped import Dropped, Reason, save_dropped
from pcmklog.rules.engine.identities import add_identities
from pcmklog.rules.engine.limit import MAX_LISTED, MAX_OF_RULE, limit_findings
from pcmklog.rules.engine.lines import MAX_PASTE_LINES, InputSize, applies_to, classify_input, detect_lines
from pcmklog.rules.engine.merge import AcceptedFindings, attach_repeated_errors
from pcmklog.rules.engine.planned_work import demote_planned_work
from pcmklog.rules.engine.tables import LineEntry
from pcmklog.rules.engine.titles import date_other_days
from pcmklog.rules.known.lines import explain_harmless_lines
from pcmklog.state.host.logs.lines import map_copied_service_lines
from pcmklog.store import Store
from pcmklog.words import record_times

RULE = "rule "  # what notes about rules have in place of a path
MAX_TRIED_EVENTS = 2000  # in an input that is also searched as if it were an excerpt
TOO_LONG = (
    f"such a line is enough only in an excerpt of at most {MAX_EXCERPT_LINES} lines or, if it is a rare error, "
    f"in one file of at most {MAX_PASTE_LINES} lines without other faults"
)


def detect_findings(store: Store, checks: Sequence[Rule], step: Callable[[], None]) -> list[Finding]:
    """Return the findings of the rules; a rule that raises loses its own findings and leaves a note."""
    with record_times() as written:
        findings = _apply_rules(store, checks, step)
    return [date_other_days(finding, written) for finding in findings]


def _apply_rules(store: Store, checks: Sequence[Rule], step: Callable[[], None]) -> list[Finding]:
    run = _Run(store, checks)
    for check in checks:
        step()
        run.detect_by_function(check)
    run.detect_in_status()
    size = classify_input(store, has_fault=run.has_fault())
    run.detect_in_lines(size, only_quotes=False)
    # No other detector reports an error that was copied from a service's log into a longer input.
    if size is not InputSize.WHOLE_LOG or map_copied_service_lines(store):
        run.detect_last()
    run.detect_in_lines(size, only_quotes=True)
    findings = run.limit()
    with contain_errors(store, "the search for repeated errors"):
        findings = [*attach_repeated_errors(store, findings, run.line_entries)]
    with contain_errors(store, "the rating of unrelated errors"):
        findings = [*demote_bystanders(store, findings)]
    with contain_errors(store, "the rating of planned work"):
        findings = demote_planned_work(store, findings)
    if size is not InputSize.EXCERPT:
        with contain_errors(store, "the search of single lines"):
            run.record_long_input(findings)
    save_dropped(store, run.dropped)
    with contain_errors(store, "the identification of findings"):
        return add_identities(store, findings)
    return findings


class _Run:
    """The state of one run of the rules on a store."""

    def __init__(self, store: Store, checks: Sequence[Rule]) -> None:
        self.store = store
        self.rules = {check.code: check for check in checks}
        entries = (entry for check in checks for entry in check.table.lines)
        self.line_entries = sorted(entries, key=lambda entry: (entry.only_quotes, entry.priority))
        self.accepted = AcceptedFindings(store)
        self.dropped: list[Dropped] = []
        self.judged: set[int | Line] = set()  # the evidence of all candidates, accepted or not

    def has_fault(self) -> bool:
        return any(is_known_fault(candidate.finding) for candidate in self.accepted.candidates)

    def detect_by_function(self, check: Rule) -> None:
        """Accept what a rule's function finds: it has compared the lines itself."""
        with self._noting_failure(check.code):
            for finding in [*check.findings(self.store)]:
                if not self._is_harmless(finding, Origin.RULE):
                    self.accepted.add(Candidate(date_by_crash_dump(self.store, finding), Origin.RULE))

    def _is_harmless(self, finding: Finding, origin: Origin) -> bool:
        """Return whether all evidence of a fault in a paste is known to be harmless; record it if so."""
        problem = explain_harmless_lines(self.store, finding.evidence) if is_fault(finding) else None
        if problem:
            self.dropped.append(Dropped.of(finding, origin, Reason.SUPPRESSED, problem.title))
        return problem is not None

    def detect_in_status(self) -> None:
        """Add what status output shows and no finding from the logs reports."""
        candidates: list[Candidate] = []
        for check in self.rules.values() if status_facts(self.store) else ():
            with self._noting_failure(check.code):
                candidates += [_labelled(one, check) for one in check.status_candidates(self.store)]
        for candidate in sorted(candidates, key=lambda one: one.order):
            with self._noting_failure(candidate.finding.code):
                if self._survives(candidate):
                    self._accept(candidate)

    def detect_in_lines(self, size: InputSize, *, only_quotes: bool) -> None:
        """Add what single lines state, or the lines that are only quoted."""
        entries = [entry for entry in self.line_entries if entry.only_quotes is only_quotes]
        for candidate in self._line_candidates(entries, size):
            with self._noting_failure(candidate.finding.code):
                if self._survives(candidate):
                    self._accept(candidate)

    def detect_last(self) -> None:
        """Add what rules find among the lines of a paste for which no other detector has a meaning."""
        taken = self.judged | self.accepted.evidence
        for check in self.rules.values():
            with self._noting_failure(check.code):
                for candidate in check.detect_last(self.store, taken) if check.detect_last else ():
                    if self._survives(labelled := _labelled(candidate, check)):
                        self._accept(labelled)

    def _line_candidates(self, entries: Sequence[LineEntry], size: InputSize) -> Iterator[Candidate]:
        """Offer the events that are no evidence yet to each entry in turn: by priority, those that only quote last."""
        entries = [entry for entry in entries if applies_to(entry, size)]
        kinds = sorted({kind for entry in entries for kind in entry.pattern.kinds})
        by_kind: dict[str, list[tuple[int, Event]]] = {}
        for place, event in enumerate(self.store.events(*kinds) if self.store.has(*kinds) else ()):
            by_kind.setdefault(event.kind, []).append((place, event))
        for entry in entries:
            own = sorted(pair for kind in entry.pattern.kinds for pair in by_kind.get(kind, ()))
            if events := [event for _, event in own if event.id not in self.accepted.evidence]:
                with self._noting_failure(entry.code):
                    for candidate in detect_lines(self.store, entry, events, size):
                        yield _labelled(candidate, self.rules[entry.code])

    def _survives(self, candidate: Candidate) -> bool:
        """Return whether a candidate is neither suppressed nor a duplicate; record it otherwise."""
        finding, origin = candidate.finding, candidate.origin
        self.judged.update(finding.evidence)
        if candidate.suppressed:
            self.dropped.append(Dropped.of(finding, origin, Reason.SUPPRESSED, candidate.suppressed))
            return False
        if self._is_harmless(finding, origin):
            return False
        if original := self.accepted.find_original(candidate):
            detail = f"{original.code}{f' on {original.node}' if original.node else ''} covers it"
            self.dropped.append(Dropped.of(finding, origin, Reason.DUPLICATE, detail, original.code))
        return original is None

    def _accept(self, candidate: Candidate) -> None:
        finding = self.rules[candidate.finding.code].complete(self.store, candidate.finding)
        self.accepted.add(candidate._replace(finding=date_by_crash_dump(self.store, finding)))

    def limit(self) -> list[Finding]:
        """Return the accepted findings, with one summary in place of those beyond the limit."""
        by_code: dict[str, list[Candidate]] = group_rows(self.accepted.candidates, "finding.code")
        detail = f"only the latest {MAX_OF_RULE:,} of the rule, and {MAX_LISTED} of each node and resource, are listed"
        findings: list[Finding] = []
        for candidates in by_code.values():
            reported, left_out = limit_findings([candidate.finding for candidate in candidates])
            origins = {id(candidate.finding): candidate.origin for candidate in candidates}
            findings += reported
            self.dropped += [Dropped.of(finding, origins[id(finding)], Reason.LIMIT, detail) for finding in left_out]
        return findings

    def record_long_input(self, findings: Iterable[Finding]) -> None:
        """Record what an excerpt of the same lines would report too; where nothing else is wrong, leave a note."""
        if self.store.one("select 1 as one from event limit 1 offset ?", MAX_TRIED_EVENTS):
            detail = f"{TOO_LONG}; among more than {MAX_TRIED_EVENTS:,} events they are not counted"
            self.dropped.append(Dropped(None, str(Origin.LINE), None, None, str(Reason.LONG_INPUT), detail))
            return
        missed: list[Finding] = []
        for candidate in self._line_candidates(self.line_entries, InputSize.EXCERPT):
            if self._survives(candidate):
                self.accepted.add(candidate)
                missed.append(candidate.finding)
        self.dropped += [Dropped.of(finding, Origin.LINE, Reason.LONG_INPUT, TOO_LONG) for finding in missed]
        self.dropped = [*dict.fromkeys(self.dropped)]  # some entries have now run twice
        first = next(filter(is_known_fault, missed), None)
        if first is not None and not any(map(is_fault, findings)):
            proof = self.store.evidence(first.evidence[0])[0]
            text = f"{proof.file}:{proof.line} may state this fault, but {TOO_LONG}."
            self.store.add_notes([Note("", f"{RULE}{first.code}", text)])

    def _noting_failure(self, code: str) -> AbstractContextManager[None]:
        return contain_errors(self.store, f"{RULE}{code}")


def _labelled(candidate: Candidate, check: Rule) -> Candidate:
    """Give a candidate the code and the default severity of its rule, by which it is merged."""
    finding = check.check_fields(candidate.finding)
    default = "error" if finding.is_only_quoted and check.severity == "critical" else check.severity
    return candidate._replace(finding=replace(finding, code=check.code, severity=finding.severity or default))
