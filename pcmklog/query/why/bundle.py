"""Answer from an analysed bundle: choose its CIB for a time, and add what the logs know."""

from collections.abc import Collection, Sequence
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.times import is_after
from pcmklog.ingest.identity.cluster_stores import list_clusters
from pcmklog.model import Finding, PcmklogError
from pcmklog.query.incident_names import choose_moment, date_incident, find_incident, means_incident, names_incident
from pcmklog.query.timeline.moments import resolve_moment
from pcmklog.query.why.carried import add_later_places, carry_forward, describe_places
from pcmklog.query.why.chains import Chains, Json, format_time
from pcmklog.query.why.incident import describe_incident, describe_last_incident
from pcmklog.query.why.past import explain_past
from pcmklog.query.why.present import explain_present, list_names, make_answer, refuse_name, resolve_name
from pcmklog.query.why.shown import NEEDS_CIB, NO_GROUPS, explain_shown, list_shown_names
from pcmklog.report.data.paths import list_cited_files, list_short_paths
from pcmklog.report.narrative.entries import write_report_rows
from pcmklog.state.cluster_state import find_state
from pcmklog.state.host.collected.unread import describe_incompleteness
from pcmklog.state.placement.explain import Placement
from pcmklog.state.placement.history import (
    CIB_FILE,
    Input,
    describe_omissions,
    describe_problem,
    find_input,
    list_inputs,
    load_placement,
)
from pcmklog.state.resources.tables import index_services
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import fold_repeats, is_about, select_period

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident

MAX_FINDINGS = 6
MAX_TRIED = 8  # CIBs, where the newest are damaged or lack the name
NO_CIB = (
    "The bundle has no CIB{when}, so constraints, meta attributes and node attributes are not known. Send the output "
    "of `cibadmin --query` and the files in /var/lib/pacemaker/pengine of the DC."
)

MAX_ROWS = 12


def ask_bundle(
    store: Store, findings: Sequence[Finding], name: str | None, at: str | None, incidents: Sequence[Incident] = ()
) -> Json:
    """Return the answer for a resource, a node or, without a name, the whole cluster; `at` is a time as typed."""
    if name and means_incident(store, incidents, name):
        name, at = None, choose_moment(name, at)
    ts, incident = _resolve_time(store, findings, incidents, at)
    answer = make_answer(None, store.zone.name)
    chosen, placement = _choose_input(store, ts, name, answer["notes"])
    answer["notes"] = [*dict.fromkeys([*answer["notes"], *describe_omissions(store, chosen)])]
    subject = answer["subject"] = _resolve_subject(store, placement, name, answer["notes"])
    units, node = _list_units(store, placement, subject), _find_node(store, placement, subject)
    if chosen and placement:
        _explain_cib(answer, store, chosen, placement, ts)
    elif not answer["notes"]:
        answer["notes"].append(_describe_missing_cib(store, ts))
    if not (placement and placement.cib.has_status):
        _explain_without_status(answer, store, units, ts)
    _add_history(answer, store, units, node, ts)
    answer["findings"] = _list_findings(store, findings, {subject, *units}, node, ts) if subject else []
    if incident:
        answer["incident"] = describe_incident(store, findings, incidents, incident)
    elif units or node or not subject:
        answer["incident"] = describe_last_incident(store, findings, units, node, ts)
    answer["unread"] = describe_incompleteness(store)
    return answer


def _resolve_subject(store: Store, placement: Placement | None, name: str | None, notes: Sequence[str]) -> str | None:
    """Return the resource or node that a name means.  `notes` say why a CIB could not be read."""
    known = _list_known_names(store, placement)
    subject = resolve_name(name, known) if name else None
    if subject is not None:
        return subject
    if placement is None and notes and (name or not known):
        raise PcmklogError(notes[0])  # the CIB that cannot be read may have the name
    if not name:
        return None
    refusal = refuse_name(name, known)
    if placement is None and store.has("snapshot"):
        raise PcmklogError(f"{refusal} {NO_GROUPS}")
    raise refusal


def _list_known_names(store: Store, placement: Placement | None) -> list[str]:
    """Return the resources and nodes of the CIB, the logs and the status output, each of them once."""
    known = [*(list_names(placement) if placement else ()), *_list_logged_nodes(store)]
    known += [each for row in store.table("service") for each in (row.resource, row.parent) if each]
    return [*dict.fromkeys((*known, *list_shown_names(store)))]


def _list_logged_nodes(store: Store) -> list[str]:
    """Return the nodes of the logs, including those that appear only as the target of a fencing operation."""
    fenced = [row.target for row in store.table("fencing") if row.target] if store.has("fencing") else []
    return [*(row.name for row in store.table("node")), *fenced]


def _list_units(store: Store, placement: Placement | None, subject: str | None) -> list[str]:
    """Return the primitive resources of the subject, according to the CIB or else to the logs."""
    if subject is None:
        return []
    if placement and (units := [*placement.cib.units(subject)]):
        return units
    return [row.resource for row in store.table("service") if subject in (row.resource, row.parent)]


def _find_node(store: Store, placement: Placement | None, subject: str | None) -> str | None:
    """Return the subject if it is a node."""
    is_logged = subject in _list_logged_nodes(store)
    return subject if is_logged or (placement and subject in placement.nodes) else None


def _describe_missing_cib(store: Store, ts: float | None) -> str:
    if ts and list_inputs(store):
        return NO_CIB.format(when=" of that time or before")
    return NO_CIB.format(when="") if store.has("event") else NEEDS_CIB


def _add_history(answer: Json, store: Store, units: Sequence[str], node: str | None, ts: float | None) -> None:
    """Add what happened to the subject up to the time of the answer."""
    subject = answer["subject"]
    explain_past(answer, store, units if subject else None, node, inf if ts is None else ts)
    if not list_clusters(store):
        _add_timeline(answer, store, {subject, *units} if subject else (), ts)


def _explain_cib(answer: Json, store: Store, chosen: Input, placement: Placement, ts: float | None) -> None:
    """Add the explanations from a CIB; the newest one of that time is carried forward by the logs after it."""
    answer["input"] = _describe_input(store, chosen)
    state = find_state(store, ts) if placement.cib.has_status and chosen == find_input(store, ts) else None
    carried, changed = carry_forward(store, chosen, placement, state) if state else (placement, [])
    last = find_input(store)
    newest = load_placement(store, last.source) if ts and last and last.has_status and last != chosen else None
    chains = Chains(carried, store, chosen.ts if chosen.is_exact else None, store.zone, newest)
    explain_present(answer, chains)
    answer |= chains.write_frame()
    if state and carried is not placement:
        add_later_places(answer, store, carried, {name: state.resources[name] for name in changed}, ts)
    if (subject := answer["subject"]) and subject not in list_names(placement):
        answer["notes"].append(f"This CIB does not have {subject}; only the logs name it.")
        if state and subject in state.resources:
            answer["explanations"] += describe_places(store, {subject: state.resources[subject]}, ts)
    newer = [each for each in list_inputs(store) if each.version[:2] > chosen.version[:2]]
    if newer and ts is None and chosen.is_exact and placement.cib.has_status:
        answer["notes"].append(f"The configuration was changed after this input: {newer[-1].path} is newer.")


def _explain_without_status(answer: Json, store: Store, units: Sequence[str], ts: float | None) -> None:
    """Add where the logs and status output have some resources; without a subject, those that run nowhere."""
    places = find_state(store, ts).resources
    names = [name for name, row in index_services(store).items() if row.nodes is not None]
    names = [name for name in names if (name in units if answer["subject"] else not places[name].nodes)]
    answer["explanations"] += describe_places(store, {name: places[name] for name in names}, ts)
    if ts is None:
        explain_shown(answer, store, units)


def _resolve_time(
    store: Store, findings: Sequence[Finding], incidents: Sequence[Incident], at: str | None
) -> tuple[float | None, Incident | None]:
    """Return the time of the answer, and the incident that `at` names: only its end has all that happened in it."""
    if not at:
        return None, None
    if not names_incident(at):
        return resolve_moment(store, findings, incidents, at), None
    incident = find_incident(incidents, at)
    return None if incident.began is None else date_incident(incident)[1], incident


def _choose_input(
    store: Store, ts: float | None, name: str | None, notes: list[str]
) -> tuple[Input | None, Placement | None]:
    """Return the CIB for a time; an older one if that is damaged, or that of another cluster if it has the name."""
    first = find_input(store, ts)
    others = [each for each in reversed(list_inputs(store)) if ts is None or (each.ts or inf) <= ts]
    others.sort(key=lambda each: not each.has_status)
    fallback: tuple[Input | None, Placement | None] = None, None
    for each in [*dict.fromkeys([first, *others])][:MAX_TRIED] if first else ():
        if each is None or (fallback[1] and each.kind != CIB_FILE):
            continue
        placement = load_placement(store, each.source)
        if placement is None:
            notes.append(f"{each.path}: {describe_problem(store, each.source)}")
        elif not name or resolve_name(name, list_names(placement)):
            return each, placement
        elif fallback[1] is None:
            fallback = each, placement
    return fallback


def _describe_input(store: Store, chosen: Input) -> Json:
    return {
        "file": chosen.path,
        "kind": chosen.kind,
        "node": chosen.node,
        "time": format_time(chosen.ts, store.zone) if chosen.is_exact else None,
        "has_status": chosen.has_status,
    }


def _list_findings(
    store: Store, findings: Sequence[Finding], names: set[str], node: str | None, ts: float | None
) -> list[Json]:
    """Return the last findings about a resource or node, with those that caused them."""
    own = [each for each in findings if names.intersection(each.resources) or (node and each.node == node)]
    own = [each for each in own if each.severity != "info" and (ts is None or not is_after(each.at, ts))][
        -MAX_FINDINGS:
    ]
    ids = {name for each in own for name in (each.id, *each.caused_by)}
    return [
        {"id": each.id, "code": each.code, "time": format_time(each.at, store.zone), "title": each.title}
        for each in findings
        if each.id in ids
    ]


def _add_timeline(answer: Json, store: Store, names: Collection[str], until: float | None) -> None:
    """Add the last events up to a time: of a node, of a service and its resources, or without names of the cluster."""
    entries = select_period(read_timeline(store), -inf, inf if until is None else until)
    rows = [*fold_repeats([entry for entry in entries if not entry.is_routine and _concerns(entry, names)])]
    answer["timeline"] = write_report_rows(store, rows[-MAX_ROWS:])
    answer["short_paths"] = [*list_short_paths(store.sources, list_cited_files(answer["timeline"]))]
    if len(rows) > MAX_ROWS:
        answer["notes"].append(
            f"The timeline has the last {MAX_ROWS} of {len(rows):,} events. To list all, run `pcmklog timeline`."
        )


def _concerns(entry: Entry, names: Collection[str]) -> bool:
    if not names or is_about(entry, names):
        return True
    words = " ".join((entry.details.command, *entry.details.changes)).replace(":", " ").replace("=", " ").split()
    return any(word in names for word in words)
