"""Which of the four lists bears on an incident whose cause is still open?  Any change, difference, line or trap may.

One that an entry of the catalogue recognises has a tie by the harm that it leads to, and that entry's words and steps.
Any other is told in general words, and has two ties only if it wrote the very file that an error names.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf
from typing import Any

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Support, cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import ConfigurationChanged, Found, HostRecorded, ProgramLogged
from pcmklog.incidents.diagnosis.catalogue import Remedy, explains, get_entry, list_patterned, make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.judge import Suspect, Ties
from pcmklog.incidents.diagnosis.questions import SLACK_S, Case
from pcmklog.incidents.failures.footprints import list_absolute_paths
from pcmklog.incidents.failures.line_ties import is_of_cluster
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import AFTER_S
from pcmklog.incidents.leads import lead as kinds
from pcmklog.incidents.leads.collect import Leads
from pcmklog.incidents.leads.lead import Lead
from pcmklog.incidents.leads.wording import describe_subject
from pcmklog.lazy_regex import compile_lazily
from pcmklog.model import GRAVE, Line
from pcmklog.rules.checks.run import run_checks
from pcmklog.rules.checks.setup import Setup
from pcmklog.rules.engine.causes import is_seldom_root, load_graph
from pcmklog.state.config.changes import Change
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.nodes.units import identify_unit
from pcmklog.state.resources.tables import list_runs

MAX_SUSPECTS = 3
FOLLOWED_S = 10.0  # from a lead to the first symptom
TYPING_S = 15.0  # between a command of the trigger and its change of the CIB
LEAST_SCORE = 4.0  # of a lead in general words
UNIT_COMMAND = compile_lazily(r"\bsystemctl(?: -\S+)* [a-z-]+(?: -\S+)* ([\w@.-]+)")
UNIT_STEPS = ("Starting ", "Started ", "Stopping ", "Stopped ")  # the list "changed" has those that count
DIFFERENCES = (kinds.LinesDiffer, kinds.ContentDiffers)
TESTS = {"network": "test-network", "storage": "test-storage"}  # by the topic of a lead


class OpenCase:
    """An incident with the `failure` whose cause is sought, if it has one, and what its chains have said."""

    def __init__(self, case: Case, leads: Leads | None, failure: Failure | None, claims: Sequence[AnyClaim]) -> None:
        self.case, self.leads, self.failure, self._claims = case, leads, failure, claims
        self.has_suspect = any(claim.role == "candidate" for claim in claims)
        self.finding = failure.finding if failure else case.by_id[case.incident.root]
        self.errors = [*filter(None, failure.errors if failure else (self.finding.quote,))]
        self.at = failure.at if failure and failure.name else leads.focus.onset if leads else self.finding.at
        self.nodes = {failure.node} if failure and failure.name else {*case.incident.nodes, None}

    def fits(self, entry: Mapping[str, Any]) -> bool:
        """Return whether an error or a finding is of a kind that the cause of an entry leads to."""
        has_harm = any(finding.code in entry.get("harms", ()) for finding in self.case.findings)
        return has_harm or any(explains(entry, error) for error in self.errors)

    def may_have_led(self, lead: Lead) -> bool:
        """Return whether a lead lies between the last good start and the failure, on its node, and is not told yet."""
        if lead.is_routine or (lead.at or -inf) > (self.at or inf) + SLACK_S:
            return False
        is_of_cib = isinstance(lead.subject, Change) or changes_cluster(_get_text(lead))
        if not is_of_cib and lead.node is not None and self.nodes.isdisjoint((lead.node, *lead.other_nodes)):
            return False
        starts = self.failure.list_starts(None if is_of_cib else self.failure.node) if self.failure else ()
        elsewhere = [at for node in lead.other_nodes for at in self.failure.list_starts(node)] if self.failure else []
        if isinstance(lead.subject, Change):  # what it has added or changed may have run since
            elsewhere += (run.since or -inf for run in list_runs(self.case.store) if run.resource in lead.subject.ids)
        latest = lead.at or (lead.subject.latest if isinstance(lead.subject, HostChange) else inf)
        return not self._is_told(lead, is_of_cib=is_of_cib) and latest > max((*starts, *elsewhere), default=-inf)

    def _is_told(self, lead: Lead, *, is_of_cib: bool) -> bool:
        """Return whether a claim has a line of a lead, its file or package, or the command behind its change."""
        names = {getattr(lead.subject, key, None) for key in ("path", "name")} - {None}
        return any(
            not {lead.proof, *lead.lines}.isdisjoint(claim.evidence)
            or not names.isdisjoint(getattr(claim, key, "") for key in ("path", "package"))
            or (is_of_cib and claim.role == "trigger" and abs((claim.at or 0.0) - (lead.at or inf)) <= TYPING_S)
            for claim in self._claims
        )

    def has_worked_without(self, lead: Lead) -> bool:
        """Return whether a lead is of one node, and what failed has worked on another, or on that node before it."""
        if isinstance(subject := lead.subject, DIFFERENCES) and self.failure and (peer := self.failure.good_peer):
            has_no_copy = isinstance(subject, kinds.ContentDiffers) and peer in subject.lacking
            return has_no_copy or (isinstance(subject, kinds.LinesDiffer) and subject.is_file)
        if lead.at is None or lead.other_nodes or self.failure is None:
            return False
        startups = (
            row for row in self.case.store.table("sequence") if (row.node, row.outcome) == (lead.node, "complete")
        )
        return (
            bool(self.failure.good_peer) if self.failure.name else any((row.ended or inf) < lead.at for row in startups)
        )

    def has_followed(self, lead: Lead) -> bool:
        """Return whether the failure came within seconds of a lead, or at the next monitor."""
        began = self.failure.last_good_monitor if self.failure else None
        moments = (
            (moment for moment in self.leads.focus.moments if abs(moment.at - (self.at or 0.0)) <= AFTER_S)
            if self.leads
            else ()
        )
        return (lead.at or -inf) >= min([began or inf, *(moment.began - FOLLOWED_S for moment in moments)])


def list_lead_suspects(case: OpenCase) -> list[Suspect]:
    """Return the traps and leads that the catalogue recognises, and then the best others."""
    entries = {name: entry for name, entry in list_patterned().items() if case.fits(entry)}
    leads = (*case.leads.changed, *case.leads.new, *case.leads.differs) if case.leads else ()
    open_leads = [lead for lead in leads if case.may_have_led(lead)]
    known = [
        *_list_later_findings(case.case),
        *_list_traps(case, entries),
        *filter(None, (_recognise(case, open_leads, *pair) for pair in entries.items())),
    ]
    told = {proof for suspect in known for claim in suspect.claims for proof in claim.evidence}
    others = ((lead, _suspect_lead(case, lead)) for lead in open_leads if lead.proof not in told)
    ranked = sorted(((lead, suspect) for lead, suspect in others if suspect), key=lambda pair: _rank(case, *pair))
    bursts = {
        (lead.node, lead.sort, round(lead.at or place)): suspect
        for place, (lead, suspect) in reversed([*enumerate(ranked)])
    }
    return [*known, *(suspect for _, suspect in ranked if suspect in bursts.values())][:MAX_SUSPECTS]


def has_own_error(leads: Iterable[Lead], node: str | None) -> bool:
    """Return whether what failed logged a rare error on a node; the cluster and systemd only report its failure."""
    rare = (lead for lead in leads if lead.node == node and not lead.is_routine)
    own = (lead for lead in rare if any(relation.kind == "failed" for relation in lead.relations))
    errors = (new.line for lead in own if isinstance(new := lead.subject, kinds.NewLine) and new.is_trouble)
    return any(line.program != "systemd" and not is_of_cluster(line) for line in errors)


def _rank(case: OpenCase, lead: Lead, suspect: Suspect) -> tuple[int, float]:
    """Sort by the ties, of which the time counts beside another one too, and then by the score."""
    has_both = bool(lead.relations) and case.has_followed(lead)
    return -sum(suspect.ties) - has_both + (not lead.relations), -lead.score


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
        user = subject.user or "somebody"
        return ConfigurationChanged(user=user, tool=subject.tool, edits=subject.edits, **support)
    return HostRecorded(text=describe_subject(subject), tool=getattr(subject, "tool", ""), **support)


def _list_later_findings(case: Case) -> Iterator[Suspect]:
    """Yield what status output shows only after a first fault, if that is a usual cause of it."""
    root = case.by_id[case.incident.root]
    usual = (
        {edge.cause for edge in load_graph().edges.get(root.code, ())}
        if is_seldom_root(root) and not root.caused_by
        else ()
    )
    shown = (finding for finding in case.findings if all(isinstance(proof, Line) for proof in finding.evidence))
    for finding in [finding for finding in shown if finding.code in usual and finding.severity in GRAVE][:1]:
        support = cite("same time", next(iter(finding.evidence), None), finding.at, finding.node)
        yield Suspect(Ties(fits=True), [Found(finding=finding, **support)])


# ---------------------------------------------------------------------- with an entry


def _list_traps(case: OpenCase, entries: Mapping[str, Mapping[str, Any]]) -> Iterator[Suspect]:
    """Yield the traps of that time; one that names resources or nodes is needed only if it names what failed."""
    wanted = {entry["check"]: name for name, entry in entries.items() if "check" in entry}
    results = run_checks(Setup(case.case.store, at=case.at), only=wanted) if wanted else ()
    for name, trap in ((wanted[result.name], trap) for result in results for trap in result.traps[:1]):
        is_needed = not {*trap.ids}.isdisjoint((*case.finding.resources, case.finding.node))
        support = cite("inferred", next(iter(trap.proofs), None))
        yield _suspect_entry(case, name, Ties(fits=True, needed=is_needed), dict(trap.values), support)


def _recognise(case: OpenCase, leads: Iterable[Lead], name: str, entry: Mapping[str, Any]) -> Suspect | None:
    """Return the best lead that has the pattern of an entry, in its own line or in one below it."""
    for lead in leads if "pattern" in entry else ():
        if entry.get("of_failed") and all(relation.kind != "failed" for relation in lead.relations):
            continue
        if entry.get("in_file") and not isinstance(lead.subject, DIFFERENCES):
            continue
        texts = [(None, _get_text(lead)), *_read_lines_below(case, lead).items()]
        if "unless" in entry and any(re.search(entry["unless"], text) for _, text in texts):
            continue
        for line, found in ((line, re.search(entry["pattern"], text)) for line, text in texts):
            if found is None:
                continue
            has_peer = not entry.get("of_failed") and case.has_worked_without(lead)
            is_named = any(relation.kind == "error" for relation in lead.relations)
            ties = Ties(fits=True, named=is_named, followed=case.has_followed(lead), peer=has_peer)
            if line and isinstance(lead.subject, DIFFERENCES):
                values = {"path": _get_text(lead), **found.groupdict("")}
                return _suspect_entry(case, name, ties, values, cite("inferred", line, None, case.finding.node))
            source = _cite_lead(lead)
            support = cite("inferred", next(iter(source.evidence), None), lead.at, lead.node)
            return _suspect_entry(case, name, ties, found.groupdict(""), support, source)
    return None


def _read_lines_below(case: OpenCase, lead: Lead) -> dict[Line, str]:
    """Return the lines that a lead quotes; of files that differ, only those of a node that failed."""
    quoted = zip(lead.lines, case.case.store.evidences(lead.lines, most=1), strict=True)
    is_of_peers = isinstance(lead.subject, DIFFERENCES)
    return {at: line.text for at, lines in quoted for line in lines if not is_of_peers or line.node in case.nodes}


def _suspect_entry(
    case: OpenCase, name: str, ties: Ties, found: Mapping[str, str], support: Support, *sources: AnyClaim
) -> Suspect:
    node = support["node"] or case.finding.node or "the node"
    values = {"node": node, "resource": next(iter(case.finding.resources), "the service"), **found}
    claim, fix = Concluded(kind=name, values=tuple(values.items()), **support), make_remedy(name, case.finding, values)
    test = replace(fix, about=name, step=get_entry(name).get("test", ""), prevention="", failure=None, is_proven=False)
    return Suspect(ties, [claim], fix=[fix], test=[test], proofs=sources)


# ---------------------------------------------------------------------- in general words


def _suspect_lead(case: OpenCase, lead: Lead) -> Suspect | None:
    """Return a lead that no entry knows, if it has a tie.  The time alone is none, but shows it if nothing else is."""
    subject, relations = lead.subject, {relation.kind: relation.name for relation in lead.relations}
    if _is_symptom(lead) or lead.score < LEAST_SCORE:
        return None
    reason = classify_reason(case.errors[0]) if case.failure and case.failure.reason else None
    if isinstance(subject, HostChange) and subject.is_session:
        was_open = (subject.until or inf) >= (case.at or inf) - FOLLOWED_S
        return Suspect(Ties(), [_cite_lead(lead)], [_choose_test(case, lead)]) if was_open and not reason else None
    is_command = isinstance(subject, Activity) and subject.kind in ("command", "package")
    if is_command or isinstance(subject, HostChange | Change | kinds.FileWritten):  # the history has these
        return None
    if "error" in relations:
        ties = Ties(named=True)
    elif reason and reason.brought_about_by and reason.brought_about_by.search(_get_text(lead)) and lead.at:
        ties = Ties(fits=True)
    elif relations.keys() & {"failed", "topic"} or ("needed" in relations and case.failure and case.failure.name):
        worked = max(case.failure.list_starts(None), default=inf) if case.failure else inf
        ties = Ties(needed=not (reason and (lead.at or inf) < worked))  # beside a reason, only since it worked
    else:
        is_wanted = not (reason or case.has_suspect or isinstance(subject, kinds.NewLine))
        is_near = is_wanted and lead.times == 1 and case.has_followed(lead)
        return Suspect(Ties(), [_cite_lead(lead)], [_choose_test(case, lead)]) if is_near else None
    return Suspect(ties, [_cite_lead(lead)], [_choose_test(case, lead)]) if any(ties) else None


def _is_symptom(lead: Lead) -> bool:
    """Return whether a lead is a reaction of the cluster, or what the failed service itself went through."""
    is_own = any(relation.kind in ("failed", "needed") for relation in lead.relations)
    match subject := lead.subject:
        case kinds.NewLine():
            unit = subject.line.message.partition(":")[0] if subject.line.program == "systemd" else ""
            is_step = subject.line.message.startswith(UNIT_STEPS) or is_of_cluster(subject.line) or identify_unit(unit)
            return is_own or bool(is_step) or not (subject.is_trouble or lead.times == 1)
        case kinds.UnitsChanged():  # one with lines is tied only by the commands that these quote
            is_own |= any(map(identify_unit, subject.names))
            return subject.action != "left stopped" and ((is_own and not lead.lines) or subject.action == "stopping")
        case _:
            return isinstance(subject, kinds.LastLine)


def _choose_test(case: OpenCase, lead: Lead) -> Remedy:
    """Return the command or file that would decide."""
    subject, text = lead.subject, _get_text(lead)
    topics = (
        TESTS[relation.name] for relation in lead.relations if relation.kind == "topic" and relation.name in TESTS
    )
    paths = [
        path for path in list_absolute_paths([text]) if "bin/" not in path and not isinstance(subject, kinds.NewLine)
    ]
    units = subject.names if isinstance(subject, kinds.UnitsChanged) else UNIT_COMMAND.findall(text)
    if isinstance(subject, HostChange) and subject.is_session:
        entry = "test-session"
    else:
        entry = "test-path" if paths else "test-unit" if units else next(topics, "test-lines" if lead.at else "")
    values = {"path": "".join(paths[-1:]), "unit": "".join(units[:1]), "node": lead.node or case.finding.node or ""}
    return make_remedy(entry or "test-change", f"lead {lead.proof}", values | {"finding": case.finding.id})
