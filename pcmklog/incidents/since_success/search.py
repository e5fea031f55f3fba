"""Find the changes since the last success for one incident."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.footprints import list_mounts
from pcmklog.incidents.failures.subjects import describe_subject, is_operation
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.leads.collect import find_leads
from pcmklog.incidents.since_success import errors, needs
from pcmklog.incidents.since_success.candidates import list_candidates
from pcmklog.incidents.since_success.differences import link_differences, select_differences
from pcmklog.incidents.since_success.ranking import Linker, Scope, rank_changes
from pcmklog.incidents.since_success.success import FENCING, find_last_success, list_failures
from pcmklog.incidents.since_success.value import Failed, LastSuccess, Link, PackageChanged, RankedChange, SinceSuccess
from pcmklog.model import Finding
from pcmklog.parsers.cib.model import Cib
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.packages import HISTORY
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store

SLACK_S = 1.0  # by which a change may be logged after the failure that it caused


def find_since_success(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> SinceSuccess | None:
    """Return the changes since the failed operation, startup or join last succeeded; None if there is nothing to show."""
    failures = list_failures(report)
    if not failures:
        return None
    failed, nodes = failures[0], [one.node for one in failures]
    candidates = list_candidates(store, nodes, failed.at + SLACK_S)
    leads = find_leads(store, report.incident, findings, incidents)
    if leads is None:
        return None
    saved = find_input(store, failed.at) or find_input(store)
    cib = load_cib(store, saved.source) if saved else None

    logged = errors.list_errors(store, leads.focus.subjects)
    messages = [*_list_quotes(report), *(line.message for line in logged)]
    earlier = errors.list_earlier_errors(store, logged)
    collected = next(errors.list_collected_errors(store, nodes), None)
    messages += [collected.message] if collected else []
    links = [link for message in messages for link in needs.link_text("error", message)]
    links += (link for one in earlier for link in needs.link_text("earlier error", one.message, one.program))
    links += _list_standing_links(store, report, failed, cib, messages)
    hosts = [row.name for row in store.table("node")]
    differences = select_differences(leads.differs, Linker(links, hosts), report.read_line)

    successes = {one: find_last_success(store, one, findings) for one in failures}
    is_slow = any(map(errors.is_exhaustion, messages))
    scope = Scope(
        at=failed.at,
        bounds={one.node: success.at if success else -inf for one, success in successes.items()},
        cleared=frozenset(one.node for one, success in successes.items() if not is_slow and _clears(success, one)),
        shared_directories=[mount.directory for mount in list_mounts(cib)] if cib else (),
        involves_peers=failed.kind == "join" or failed.operation == FENCING,
        explained=frozenset(_list_other_failures(store, report, findings, incidents)),
        history=read_change_history(store),
    )
    changes, left_out = rank_changes(candidates, Linker([*links, *link_differences(differences)], hosts), scope)
    if not (changes or earlier or collected):
        return None
    return SinceSuccess(
        failed=failed,
        success=successes[failed],
        changes=tuple(changes),
        left_out=left_out,
        differences=tuple(differences),
        earlier_error=next(iter(earlier), None),
        collected_error=collected,
        nodes_without_package_log=_list_nodes_without_package_log(store, hosts, changes),
    )


def _list_standing_links(
    store: Store, report: IncidentReport, failed: Failed, cib: Cib | None, messages: Sequence[str]
) -> list[Link]:
    """Return the links to what the failed resource or daemon needs, and to the subsystems that the failure involves."""
    provided = (resource.software.provides for resource in needs.list_failed_resources(failed, cib))
    signs = [failed.kind, failed.operation, *provided, report.root.title, *messages]
    return [*needs.list_needs(store, failed, cib), *needs.link_subsystems(signs)]


def _list_quotes(report: IncidentReport) -> Iterator[str]:
    yield from (claim.quote for claim in report.cause if isinstance(claim, ProgramLogged))
    yield from (finding.quote for finding in report.findings if finding.quote and finding.severity != "info")


def _clears(success: LastSuccess | None, failed: Failed) -> bool:
    """Return whether a success shows that all earlier changes on the failed node were harmless."""
    if success is None or success.node != failed.node or failed.kind == "join":
        return False
    return success.operation == failed.operation


def _list_other_failures(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> Iterator[str]:
    """Yield the names of the agents and units that failed in other incidents."""
    roots = {incident.root for incident in incidents if incident.id != report.incident.id}
    own = {name for finding in report.findings for name in finding.resources}
    others = {one.resources: one for one in findings if one.id in roots and is_operation(one)}
    for finding in others.values():
        if own.isdisjoint(finding.resources) and (subject := describe_subject(store, finding)) and subject.agent_name:
            yield subject.agent_name


def _list_nodes_without_package_log(
    store: Store, nodes: Sequence[str], changes: Sequence[RankedChange]
) -> tuple[str, ...]:
    if not (changes and changes[0].is_linked and isinstance(changes[0].act, PackageChanged)):
        return ()
    logged = {source.node for source in store.find_sources(HISTORY) if source.lines}
    return tuple(node for node in nodes if node not in logged and node != changes[0].node)
