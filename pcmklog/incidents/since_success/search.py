"""Find the changes since the last success for one incident."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.failures.footprints import list_mounts
from pcmklog.incidents.failures.subjects import is_operation
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.leads.collect import find_leads
from pcmklog.incidents.since_success import errors, needs, surroundings
from pcmklog.incidents.since_success.candidates import Candidate, list_candidates
from pcmklog.incidents.since_success.differences import link_differences, select_differences
from pcmklog.incidents.since_success.ranking import Linker, Scope, rank_changes
from pcmklog.incidents.since_success.subsystems import link_subsystems
from pcmklog.incidents.since_success.success import (
    FENCING,
    PLACEMENT,
    find_last_success,
    list_failures,
    list_placement_reasons,
    states_mechanism,
)
from pcmklog.incidents.since_success.value import Failed, LastSuccess, Link, PackageChanged, RankedChange, SinceSuccess
from pcmklog.model import Finding
from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.actions.packages import HISTORY
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store

MAX_OTHER_FAILURES = 4
SLACK_S = 1.0  # by which a change may be logged after the failure that it caused


def find_since_success(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident]
) -> SinceSuccess | None:
    """Return the changes since what failed last succeeded; None if there is nothing to show."""
    failures = list_failures(store, report)
    if not failures:
        return None
    failed, nodes = failures[0], [one.node for one in failures]
    candidates = list_candidates(store, nodes, failed.at + SLACK_S)
    if failed.operation == PLACEMENT:
        return _find_for_placement(store, report, failed, candidates, findings)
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
    links = [link for message in messages for link in needs.link_error(message)]
    links += (link for one in earlier for link in needs.link_text("earlier error", one.message, one.program))
    links = needs.merge_links(links, _list_standing_links(store, failed, cib, [report.root.title, *messages]))
    links += surroundings.resolve_symlinks([*links], (effect for one in candidates for effect in one.effects))
    hosts = [row.name for row in store.table("node")]
    differences = select_differences(leads.differs, Linker(links, hosts), report.read_line)

    successes = {one: find_last_success(store, one, findings) for one in failures}
    is_slow = any(map(errors.shows_late, messages))
    cleared = frozenset(one.node for one, success in successes.items() if _clears(store, success, one))
    scope = Scope(
        at=failed.at,
        bounds={one.node: success.at if success else -inf for one, success in successes.items()},
        cleared=frozenset() if is_slow else cleared,
        shared_directories=[mount.directory for mount in list_mounts(cib)] if cib else (),
        involves_peers=failed.kind == "join" or failed.operation == FENCING,
        other_failures=Linker(_link_other_failures(store, report, findings, incidents, cib), hosts),
        history=read_change_history(store),
        lists_unlinked=_lists_unlinked(report, failed),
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


def _find_for_placement(
    store: Store, report: IncidentReport, failed: Failed, candidates: Sequence[Candidate], findings: Sequence[Finding]
) -> SinceSuccess | None:
    """Return the changes that concern the reason why a resource could not run, unless the report already cites them."""
    reasons = list_placement_reasons(report)
    attributes = (name for reason in reasons for name in reason.attributes)
    linker = Linker([*needs.link_placement(reasons), *link_subsystems(attributes)])
    cited = [claim.at for claim in report.list_reasons() if isinstance(claim, ACTS) and claim.at]
    uncited = (one for one in candidates if all(abs((one.change.at or 0.0) - at) > SLACK_S for at in cited))
    success = find_last_success(store, failed, findings)
    bounds = {failed.node: success.at if success else -inf}
    scope = Scope(at=failed.at, bounds=bounds, involves_peers=True, lists_unlinked=False)
    changes, _ = rank_changes(uncited, linker, scope)
    return SinceSuccess(failed=failed, success=success, changes=tuple(changes)) if changes else None


def _list_standing_links(store: Store, failed: Failed, cib: Cib | None, messages: Sequence[str]) -> list[Link]:
    """Return the links to what the failed resource or daemon needs, and to the subsystems that the failure involves."""
    provided = (resource.software.provides for resource in needs.list_failed_resources(failed, cib))
    signs = [failed.kind, failed.operation, *provided, *messages]
    return [*needs.list_needs(store, failed, cib), *link_subsystems(signs)]


def _list_quotes(report: IncidentReport) -> Iterator[str]:
    yield from (claim.quote for claim in report.cause if isinstance(claim, ProgramLogged))
    yield from (finding.quote for finding in report.findings if finding.quote and finding.severity != "info")


def _lists_unlinked(report: IncidentReport, failed: Failed) -> bool:
    """Return whether a change that is merely recent can add anything to the stated cause."""
    if not report.select_graded("cause"):
        return True
    is_shown = failed.kind == "startup" or any(map(is_operation, report.findings))
    return is_shown and not states_mechanism(report)


def _clears(store: Store, success: LastSuccess | None, failed: Failed) -> bool:
    """Return whether a success shows that all earlier changes on the failed node were harmless.

    A boot since then may have loaded or undone one of them.
    """
    if success is None or success.node != failed.node or failed.kind == "join":
        return False
    has_booted = bool(list_boot_spans(store, failed.node, success.at, failed.at))
    return success.operation == failed.operation and not has_booted


def _link_other_failures(
    store: Store, report: IncidentReport, findings: Sequence[Finding], incidents: Sequence[Incident], cib: Cib | None
) -> Iterator[Link]:
    """Yield the objects of the operations that failed in other incidents."""
    roots = {incident.root for incident in incidents if incident.id != report.incident.id}
    own = {name for finding in report.findings for name in finding.resources}
    others = {one.resources: one for one in findings if one.id in roots and is_operation(one)}
    for finding in [one for one in others.values() if own.isdisjoint(one.resources)][:MAX_OTHER_FAILURES]:
        name = strip_instance(finding.resources[0])
        failed = Failed("operation", name, finding.operation, finding.node or "", finding.at or 0.0)
        yield from _list_standing_links(store, failed, cib, [finding.quote])


def _list_nodes_without_package_log(
    store: Store, nodes: Sequence[str], changes: Sequence[RankedChange]
) -> tuple[str, ...]:
    if not (changes and changes[0].is_linked and isinstance(changes[0].act, PackageChanged)):
        return ()
    logged = {source.node for source in store.find_sources(HISTORY) if source.lines}
    return tuple(node for node in nodes if node not in logged and node != changes[0].node)
