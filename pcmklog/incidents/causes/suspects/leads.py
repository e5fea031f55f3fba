"""Find the causes that an entry of the catalogue recognises by a pattern or by a configuration check.

Users can add such entries. An entry applies only if the failure is of the kind that its cause leads to. A change or
a log line that no entry recognises is never a suspect.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from math import inf

from pcmklog.common.times import are_near
from pcmklog.common.windows import CIB_COMMAND_S, OUTPUT_DELAY_S
from pcmklog.incidents.catalogue import explains, get_entry, list_patterned, make_remedy
from pcmklog.incidents.causes.citations import cite_update
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.judge import Condition, judge_condition
from pcmklog.incidents.causes.judging.reach import Strength
from pcmklog.incidents.causes.judging.rulings import Ruling, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Support, cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.grades import is_dated_by_edit, is_meaning_of_line
from pcmklog.incidents.claims.observed import HostRecorded, Observed, ProgramLogged
from pcmklog.incidents.comparisons import lead as kinds
from pcmklog.incidents.comparisons.collect import Leads
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.failures.harm import Harm, Success
from pcmklog.incidents.failures.line_ties import is_of_cluster
from pcmklog.model import Line
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.report.narrative.clauses.leads import describe_subject
from pcmklog.rules.checks.run import run_checks
from pcmklog.rules.checks.setup import Setup
from pcmklog.rules.engine.cause_entry import CauseEntry
from pcmklog.state.config.changes import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.commands.logged import changes_cluster

MAX_SUSPECTS = 3
FOLLOWED_S = 10.0  # from a lead to the first symptom
DIFFERENCES = (kinds.LinesDiffer, kinds.ContentDiffers)


class OpenCase:
    """An incident with the `failure` whose cause is sought, if it has one, and what its chains have said."""

    def __init__(self, case: Case, leads: Leads | None, failure: Failure | None, claims: Sequence[AnyClaim]) -> None:
        self.case, self.leads, self.failure, self._claims = case, leads, failure, claims
        self.finding = failure.finding if failure else case.by_id[case.incident.root]
        self.errors = [*filter(None, failure.errors if failure else (self.finding.quote,))]
        self.at = failure.at if failure and failure.name else leads.focus.onset if leads else self.finding.at
        self.nodes = {failure.node} if failure and failure.name else {*case.incident.nodes, None}
        edits = filter(is_dated_by_edit, case.by_id.values())
        self._later_lines = {line for edit in edits if (edit.at or -inf) > (self.at or inf) for line in edit.evidence}

    def fits(self, entry: CauseEntry) -> bool:
        """Return whether an error or a finding is of a kind that the cause of an entry leads to."""
        has_harm = any(finding.code in entry.harms for finding in self.case.findings)
        return has_harm or any(explains(entry, error) for error in self.errors)

    @cached_property
    def harm(self) -> Harm:
        """The failure of a resource or a daemon; else that of the cluster, whose successes are its startups."""
        at, moments = self.at or inf, self.leads.focus.moments if self.leads else ()
        began = min(
            (moment.began - FOLLOWED_S for moment in moments if abs(moment.at - at) <= OUTPUT_DELAY_S), default=at
        )
        if self.failure and self.failure.name:
            return replace(self.failure.outline, alive=min(began, self.failure.last_good_monitor or inf))
        rows = (row for row in self.case.store.table("sequence") if (row.kind, row.outcome) == ("startup", "complete"))
        worked = [Success(row.ended, row.node) for row in rows if row.ended and row.node == self.finding.node]
        return Harm(kind="start", name="The cluster", nodes=(), at=at, alive=began, successes=worked)

    def judge_lead(self, lead: Lead, *, has_control: bool) -> Ruling:
        """Return the judge's ruling on a lead; one that does not set a node apart `has_control` by no peer."""
        subject, nodes = lead.subject, [lead.node, *lead.other_nodes]
        if isinstance(subject, DIFFERENCES):
            peer = self.failure.good_peer if self.failure else None
            is_own = peer in subject.lacking if isinstance(subject, kinds.ContentDiffers) else subject.is_file
            nodes = [self.finding.node] if is_own else []
        elif lead.at is None or lead.node is None or isinstance(subject, Change) or not has_control:
            nodes = []
        is_named = any(relation.kind == "error" for relation in lead.relations)
        return judge_condition(Condition(Strength.FITS, nodes, lead.at, is_named=is_named), self.harm)

    def may_have_led(self, lead: Lead) -> bool:
        """Return whether a lead is rare, concerns the failed node, and is not yet part of a conclusion."""
        if not self._later_lines.isdisjoint((lead.proof, *lead.lines)):
            return False
        is_of_cib = isinstance(lead.subject, Change) or changes_cluster(_get_text(lead))
        is_there = is_of_cib or lead.node is None or not self.nodes.isdisjoint((lead.node, *lead.other_nodes))
        claims = (one for one in self._claims if not _only_quotes(one))
        return is_there and not lead.is_routine and not self._is_told(lead, claims, is_of_cib=is_of_cib)

    @staticmethod
    def _is_told(lead: Lead, claims: Iterable[AnyClaim], *, is_of_cib: bool) -> bool:
        """Return whether a claim has a line of a lead, its file or package, or the command behind its change."""
        names = {getattr(lead.subject, key, None) for key in ("path", "name")} - {None}
        return any(
            not {lead.proof, *lead.lines}.isdisjoint(claim.evidence)
            or not names.isdisjoint(_list_paths_and_packages(claim))
            or (is_of_cib and claim.role == "trigger" and are_near(claim.at, lead.at, CIB_COMMAND_S))
            for claim in claims
        )


def list_lead_suspects(case: OpenCase) -> list[Suspect]:
    """Return the configuration risks and the leads that an entry of the catalogue recognises."""
    entries = {name: entry for name, entry in list_patterned().items() if case.fits(entry)}
    leads = (*case.leads.changed, *case.leads.new, *case.leads.differs) if case.leads else ()
    unexplained = [lead for lead in leads if case.may_have_led(lead)]
    recognised = filter(None, (_recognise(case, unexplained, name, entry) for name, entry in entries.items()))
    return [*_list_traps(case, entries), *recognised][:MAX_SUSPECTS]


def _list_paths_and_packages(claim: AnyClaim) -> list[str]:
    fields = vars(claim)
    if isinstance(claim, Observed) or (isinstance(claim, Concluded) and claim.is_derived):
        fields = dict(claim.values)
    return [fields.get(key, "") for key in ("path", "package")]


def _only_quotes(claim: AnyClaim) -> bool:
    return isinstance(claim, ProgramLogged) or is_meaning_of_line(claim)


def has_own_error(leads: Iterable[Lead], node: str | None) -> bool:
    """Return whether what failed logged a rare error on a node; the cluster and systemd only report its failure."""
    rare = (lead for lead in leads if lead.node == node and not lead.is_routine)
    own = (lead for lead in rare if any(relation.kind == "failed" for relation in lead.relations))
    errors = (new.line for lead in own if isinstance(new := lead.subject, kinds.NewLine) and new.is_trouble)
    return any(line.program != "systemd" and not is_of_cluster(line) for line in errors)


def _get_text(lead: Lead) -> str:
    """Return what was logged or typed, or else the name of what a lead is about."""
    match subject := lead.subject:
        case kinds.NewLine() | kinds.StoppedLine() | kinds.LastLine():
            return f"{subject.line.program}: {subject.line.message}"
        case Activity():
            return subject.subject
        case kinds.UnitsChanged():
            return f"{subject.action} {' '.join(subject.names)}"
        case HostChange():
            return subject.command or subject.equivalent or " ".join(subject.targets)
        case _:
            return str(getattr(subject, "path", "") or getattr(subject, "name", ""))


def _cite_lead(lead: Lead) -> AnyClaim:
    support = cite(
        "inferred" if lead.relations else "same time", lead.proof or next(iter(lead.lines), None), lead.at, lead.node
    )
    if isinstance(subject := lead.subject, kinds.NewLine):
        return ProgramLogged(program=subject.line.program, quote=subject.line.message, **support)
    if isinstance(subject, Change):
        return cite_update(subject, None, support)
    return HostRecorded(text=describe_subject(subject), tool=getattr(subject, "tool", ""), **support)


def _list_traps(case: OpenCase, entries: Mapping[str, CauseEntry]) -> Iterator[Suspect]:
    """Yield the traps of that time; one that names resources or nodes is needed only if it names what failed."""
    wanted = {entry.check: name for name, entry in entries.items() if entry.check}
    results = run_checks(Setup(case.case.store, at=case.at), only=wanted) if wanted else ()
    for name, trap in ((wanted[result.name], trap) for result in results for trap in result.traps[:1]):
        is_needed = not {*trap.ids}.isdisjoint((*case.finding.resources, case.finding.node))
        support = cite("inferred", next(iter(trap.proofs), None))
        ruling = judge_condition(Condition(Strength.FITS, is_named=is_needed), case.harm)
        yield _suspect_entry(case, name, ruling, dict(trap.values), support)


def _recognise(case: OpenCase, leads: Iterable[Lead], name: str, entry: CauseEntry) -> Suspect | None:
    """Return the best lead that has the pattern of an entry, in its own line or in one below it."""
    for lead in leads if entry.pattern else ():
        if entry.of_failed and all(relation.kind != "failed" for relation in lead.relations):
            continue
        if entry.in_file and not isinstance(lead.subject, DIFFERENCES):
            continue
        texts = [(None, _get_text(lead)), *_read_lines_below(case, lead).items()]
        if entry.unless and any(re.search(entry.unless, text) for _, text in texts):
            continue
        for line, found in ((line, compile_pattern(entry.pattern).search(text)) for line, text in texts):
            if found is None:
                continue
            ruling = case.judge_lead(lead, has_control=not entry.of_failed)
            if ruling.role is None:
                break
            if line and isinstance(lead.subject, DIFFERENCES):
                values = {"path": _get_text(lead), **found.groupdict("")}
                return _suspect_entry(case, name, ruling, values, cite("inferred", line, None, case.finding.node))
            source = _cite_lead(lead)
            support = cite("inferred", next(iter(source.evidence), None), lead.at, lead.node)
            return _suspect_entry(case, name, ruling, found.groupdict(""), support, source)
    return None


def _read_lines_below(case: OpenCase, lead: Lead) -> dict[Line, str]:
    """Return the lines that a lead quotes; of files that differ, only those of a node that failed."""
    quoted = zip(lead.lines, case.case.store.evidences(lead.lines, most=1), strict=True)
    is_of_peers = isinstance(lead.subject, DIFFERENCES)
    return {at: line.text for at, lines in quoted for line in lines if not is_of_peers or line.node in case.nodes}


def _suspect_entry(
    case: OpenCase, name: str, ruling: Ruling, found: Mapping[str, str], support: Support, *sources: AnyClaim
) -> Suspect:
    node = support["node"] or case.finding.node or "the node"
    values = {"node": node, "resource": next(iter(case.finding.resources), "the service"), **found}
    claim, fix = Concluded(kind=name, values=tuple(values.items()), **support), make_remedy(name, case.finding, values)
    test = replace(fix, about=name, step=get_entry(name).test, prevention="", failure=None, is_proven=False)
    return Suspect(ruling, [claim], fix=[fix], test=[test], proofs=sources)
