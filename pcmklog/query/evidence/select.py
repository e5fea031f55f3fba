"""Choose what `pcmklog evidence` is about, and write its four lists."""

from collections.abc import Iterator, Sequence
from difflib import get_close_matches
from hashlib import sha256
from itertools import groupby
from math import inf
from operator import itemgetter
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.incidents.comparisons.collect import FOR_EVIDENCE, Leads, read_lead_lines
from pcmklog.incidents.comparisons.compare import add_diagnosis
from pcmklog.incidents.comparisons.focus import Focus, focus_on_incident, focus_on_span
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.kept_results import hash_context, load_or_compute
from pcmklog.model import SEVERITIES, Finding, PcmklogError
from pcmklog.query.evidence.types import EvidenceLists, ListName
from pcmklog.query.examined import Examined
from pcmklog.query.incident_names import choose_moment, find_incident, get_wanted_incident, names_incident
from pcmklog.query.timeline import resolve_time_range
from pcmklog.report.data.leads import write_lead_rows
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.report.narrative.clauses.leads import describe_limit
from pcmklog.report.notes.anchors import write_heading
from pcmklog.state.config.changes import read_changes
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.host.collected.unread import describe_incompleteness
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import changes_cluster
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.timeline import Wanted
from pcmklog.words import clock, format_iso, join_first, listing, natural, told_on

if TYPE_CHECKING:
    from pcmklog.incidents.incident_report import IncidentReport
    from pcmklog.store import Store

FINAL_FOCUS_S = 60.0  # before the end of the logs, which is the focus where nothing was found
LEADS_AFTER_INCIDENT_S = 600.0  # after an incident, in which its leads are still searched for
RESTORING = ("clears_failures", "reboots", "starts_or_stops_unit", "fences")  # kinds of commands
MAX_NAMED = 5


class Choice(NamedTuple):
    """What the evidence is about; `done` has only the findings that its summary tells."""

    about: str
    done: Examined
    incident: Incident | None = None
    span: tuple[float, float] | None = None


def choose_subject(done: Examined, name: str | None, wanted: Wanted | None) -> Choice:
    """Return the named incident or finding, the time range, or else the most urgent thing in the bundle."""
    if wanted_incident := get_wanted_incident(wanted):
        name, wanted = choose_moment(name, wanted_incident), None
    if wanted and (wanted.since or wanted.until or wanted.around):
        if name:
            raise PcmklogError(f"Name either {name} or a time, not both.")
        span = resolve_time_range(done.store, done.findings, wanted, done.incidents, of_all_lines=True)
        return Choice("span", done.keep_span(*span), span=span)
    key = find_incident(done.incidents, name).id if name and names_incident(name) else (name or "").lower()
    if incident := next((one for one in done.incidents if key in ("", one.id, *one.findings)), None):
        return Choice(incident.id, done.keep_incident(incident), incident)
    named = [finding for finding in done.findings if finding.id == key or not (key or finding.severity == "info")]
    if named:
        finding = max(named, key=lambda one: (SEVERITIES.index(one.severity or "info"), one.at is not None))
        return Choice(finding.id, done, _make_incident(finding))
    if name:
        raise PcmklogError(_describe_unknown(done, name))
    return Choice("end", done)


def write_evidence(done: Examined, choice: Choice) -> EvidenceLists:
    """Return the lists without a summary, in the bound time zone; `done` has all findings.

    The cache keeps them for the next run that asks about the same, beside the same findings and incidents.
    """
    store, told = done.store, [finding.id for finding in choice.done.findings]
    context = choice.about, choice.span, told, store.zone.name, hash_context(done.incidents, done.findings)
    name = f"evidence {sha256(repr(context).encode()).hexdigest()}"

    def rank() -> EvidenceLists:
        found = _rank_evidence(done, choice)
        found["unread"] = describe_incompleteness(store)
        return found

    return load_or_compute(store, name, rank)


def _rank_evidence(done: Examined, choice: Choice) -> EvidenceLists:
    ids = choice.incident.findings if choice.incident else ()
    store, findings = done.find_cluster(ids[0]) if ids else (done.store, done.findings)
    own = [finding for finding in findings if finding.id in ids]
    known = {finding.id for finding in findings}
    focus = _make_focus(store, choice, findings, [one for one in done.incidents if one.root in known])
    found = _make_empty_lists(done, choice, own, focus)
    reports = (choice.done.reports or ()) if own else ()
    if focus and (report := find_report(choice)):
        focus = add_diagnosis(store, focus, report)
    leads = Leads(store, focus or focus_on_span(0.0, 0.0, (), own), FOR_EVIDENCE, findings)
    states = [state for report in reports for state in report.state]
    stands = leads.list_stands([finding for finding in findings if finding.id not in ids], states)
    lists: dict[ListName, list[Lead]] = {
        "changed": leads.changed,
        "differs": leads.differs,
        "new": leads.new,
        "stands": stands,
    }
    with told_on(focus.onset if focus else None):
        for name, ranked in lists.items():
            found[name] = write_lead_rows(ranked, read_lead_lines(store, ranked))
        found["ruled_out"], found["no_link"] = _describe_dismissed(reports)
        found["afterwards"] = (
            [*_list_afterwards(store, choice.incident, own, done.incidents)] if choice.incident else []
        )
    found["limits"] = [*map(describe_limit, leads.limits)]
    return found


def find_report(choice: Choice) -> IncidentReport | None:
    """Return the report on the chosen incident; None for a time range, or for a finding outside all incidents."""
    return next((report for report in choice.done.reports or () if report.incident.id == choice.about), None)


def _make_empty_lists(done: Examined, choice: Choice, own: Sequence[Finding], focus: Focus | None) -> EvidenceLists:
    """Return the answer with its subject and time range, and with lists that are still empty."""
    return {
        "about": choice.about,
        "heading": _write_heading(own, choice.incident) if choice.incident else "",
        "at": None if focus is None else format_iso(choice.span[0] if choice.span else focus.onset),
        "until": None if focus is None else format_iso(focus.until),
        "zone": done.store.zone.name,
        "question": "",
        "summary": "",
        "unread": "",
        "other_incidents": [incident.id for incident in done.incidents if incident.id != choice.about],
        "changed": [], "differs": [], "new": [], "stands": [], "ruled_out": [], "no_link": [], "afterwards": [],
        "left_out": {}, "limits": [],
    }  # fmt: skip


def _describe_dismissed(reports: Sequence[IncidentReport]) -> tuple[list[str], list[str]]:
    """Return the sentences about what the diagnoses ruled out, and about what they could not link to the failure."""
    diagnoses = [report.diagnosis for report in reports if report.diagnosis]
    ruled_out = [describe_claim(claim) for diagnosis in diagnoses for claim in diagnosis.refuted]
    no_link = [describe_claim(claim) for diagnosis in diagnoses for claim in diagnosis.no_link]
    return ruled_out, no_link


def _list_afterwards(
    store: Store, incident: Incident, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> Iterator[str]:
    """Yield the rare commands that changed something after the failure, and the changes of the CIB without one."""
    if incident.began is None:
        return
    since = _date_failure(incident.began, findings)
    ended = incident.recovered or incident.ended or since
    later = (max(one.began - COMMAND_EFFECT_S, ended) for one in incidents if one.began and one.began > ended)
    until = inf if incident.is_open else min([ended + LEADS_AFTER_INCIDENT_S, *later])
    changing = {one.activity for one in read_change_history(store).list_between(since, until) if one.kind != "ran"}
    typed = read_typed_commands(store, since, until, None)[::-1]
    acts = [
        (one.ts, one.node, one.text)
        for one in typed
        if one in changing or changes_cluster(one.subject) or is_command_of_kind(one.subject, *RESTORING)
    ]
    edits = (one for one in read_changes(store) if one.by_hand and not one.command and since < one.ts <= until)
    acts += ((one.ts, one.node, f"the configuration was changed: {join_first(one.edits, 2, '; ')}") for one in edits)
    for text, own in groupby(sorted(acts, key=itemgetter(0)), itemgetter(2)):
        times, nodes, _ = zip(*own, strict=True)
        yield f"{clock(times[0])} {listing(dict.fromkeys(filter(None, nodes)))} {text}"


def _date_failure(began: float, findings: Sequence[Finding]) -> float:
    """Return the time of the first failure.  An incident can begin earlier, with the command that caused it."""
    failures = (finding.at for finding in findings if finding.at is not None and finding.severity != "info")
    return max(began, min(failures, default=began))


def _write_heading(findings: Sequence[Finding], incident: Incident) -> str:
    main = next(finding for finding in findings if finding.id == incident.headline)
    return write_heading({"id": main.id, "code": main.code, "node": main.node, "at": format_iso(main.at)})


def _make_focus(
    store: Store, choice: Choice, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> Focus | None:
    if choice.span:
        return focus_on_span(*choice.span, incidents)
    if choice.incident and (focus := focus_on_incident(store, choice.incident, findings, incidents)):
        return focus
    end = find_coverage(store).find_end()
    own = [finding for finding in findings if choice.incident and finding.id in choice.incident.findings]
    return None if end is None else focus_on_span(end - FINAL_FOCUS_S, end, incidents, own)


def _make_incident(finding: Finding) -> Incident:
    nodes = tuple(dict.fromkeys(filter(None, (finding.node, *finding.nodes))))
    severity, name = finding.severity or "info", finding.id
    return Incident(name, severity, finding.at, finding.until or finding.at, (name,), name, name, nodes)


def _describe_unknown(done: Examined, name: str) -> str:
    known = [*(incident.id for incident in done.incidents), *(finding.id for finding in done.findings)]
    if not known:
        return f"There is no incident or finding {name}: the bundle has none, but `--around TIME` works without."
    alike = [one for one in sorted(known, key=natural) if one[0] == name[:1].lower()][-MAX_NAMED:]
    nearest = alike or get_close_matches(name, known, MAX_NAMED) or known[:MAX_NAMED]
    return f"There is no incident or finding {name}: the nearest {'are' if nearest[1:] else 'is'} {listing(nearest)}."
