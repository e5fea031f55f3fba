"""What an open cause needs of the hosts, and which collector or command has it.

crm_report has neither the services' files nor accounts, sockets or firewalls.  sos and supportconfig cover one node,
cut long logs, and do not follow the parameters of a resource.
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.times import is_after
from pcmklog.incidents.causes.configuration import CONFIGURATION_FILE, has_configuration
from pcmklog.incidents.causes.ruled_out import lacks_logs
from pcmklog.incidents.claims.observed import CommandRun, Found, HostRecorded, NoPlace
from pcmklog.incidents.failures.errors import is_killed
from pcmklog.incidents.failures.reasons import DENIED
from pcmklog.incidents.failures.subjects import is_operation
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.data.missing_files import COLLECTOR_COMMANDS, MissingInput
from pcmklog.rules.advice.arguments import is_valid
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.state.host.boots.machine_history import read_journal_boots
from pcmklog.state.host.collected.accounts import read_account_ids
from pcmklog.state.host.collected.collection import map_collectors, map_omissions
from pcmklog.state.host.measurements.counters import SYSTEM_LOGS
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.questions.answers import CommandRequest
from pcmklog.state.resources.restarts import reports_fatal_error
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store
from pcmklog.words import listing

LOG_PLUGINS = frozenset({"logs", "pacemaker", "corosync"})  # of sos


def list_missing_host_data(store: Store, incidents: Sequence[IncidentReport]) -> list[MissingInput]:
    """Return the requests for the first incident that has any."""
    if is_excerpt(store):
        return []
    return next(filter(None, ([*_list_requests(store, incident)] for incident in incidents)), [])


def _list_requests(store: Store, incident: IncidentReport) -> Iterator[MissingInput]:
    if (diagnosis := incident.diagnosis) is None or incident.is_answered:
        return
    faults = filter(None, (*(remedy.failure for remedy in diagnosis.remedies), incident.prolonging))
    fault = next(filter(is_operation, faults), incident.root)
    # If the node has no logs at all, `missing_files.py` asks for them first.
    if not fault.node or not is_valid("node", fault.node) or lacks_logs(store, fault.node):
        return
    causes = [claim for claim in diagnosis.select("cause") if not isinstance(claim, Found | NoPlace)]
    is_severe = any(finding.severity in GRAVE for finding in incident.findings)
    has_known_act = any(isinstance(claim, CommandRun | HostRecorded) for claim in causes)
    if is_severe and not causes:
        if fault.at:
            yield from _ask_for_whole_logs(store, fault.node, fault.at)
        if _needs_service_data(incident, fault):
            yield from _ask_for_service(store, fault)
    elif diagnosis.reason in DENIED and is_operation(fault) and not has_known_act:
        yield from _ask_for_user_ids(store, fault)


def _needs_service_data(incident: IncidentReport, fault: Finding) -> bool:
    """Return whether a service's files could explain its failure: it was not killed, and did not log why it gave up."""
    last_lines = incident.comparison.last_lines if incident.comparison else ()
    has_said_why = any(last.is_new and reports_fatal_error(last.line.message) for last in last_lines)
    return is_operation(fault) and not (has_said_why or is_killed(fault.quote))


def _ask_for_whole_logs(store: Store, node: str, at: float) -> Iterator[MissingInput]:
    """Ask for the logs of the time of a fault that the node has, and that its collector left out."""
    files, plugins = map_omissions(store).get(node, ((), ()))
    if not LOG_PLUGINS.isdisjoint(plugins):
        request = CommandRequest("collect-slow-sosreport", on=node)
        yield MissingInput("host", f"a complete sosreport of {node}", "a plugin that collects logs timed out", request)
    elif any(row.first_ts is not None and row.first_ts > at for row in files):
        why = "the collector kept only the end of the logs, which starts after the fault"
        yield MissingInput("host", f"the complete logs of {node}", why, _request_collector(store, [node]))
    elif any(boot.node == node and boot.first <= at <= boot.last for boot in read_journal_boots(store)):
        logs = (row for row in store.sources if row.node == node and (row.format or "").startswith(SYSTEM_LOGS))
        if not any(row.first_ts is not None and row.first_ts <= at for row in logs):
            why = "the list of boots shows that the journal covers the time of the fault"
            yield MissingInput("host", f"the journal of {node}", why, CommandRequest("export-journal", on=node))


def _ask_for_service(store: Store, fault: Finding) -> Iterator[MissingInput]:
    """Ask for what compares a service that failed with the same one on a node where it ran."""
    if any(lacks_logs(store, row.name) for row in store.table("node")):  # these are asked for first
        return
    cib = load_latest_cib(store)
    resource = cib.resources.get(strip_instance(fault.resources[0])) if cib else None
    if resource is None or not has_configuration(resource):
        return
    nodes = [*dict.fromkeys([fault.node or "", *_list_hosts(store, fault)])][:2]
    if lacking := [node for node in nodes if node not in map_collectors(store)]:
        collector = _choose_collector(store, lacking[0]) or "sosreport (on SUSE: supportconfig -l)"
        what = f"a {collector} of {listing(lacking)}, which shows the services' files, open ports and firewall rules"
        why = f"the cause of the failure of {resource.id} was not found, and crm_report does not collect this data"
        yield MissingInput("host", what, why, _request_collector(store, lacking))
    values = (resource.parameters.text(name) for name in resource.parameters if CONFIGURATION_FILE.fullmatch(name))
    for path in (value for value in values if is_valid("files", value) and value.strip("/")):
        owners = {row.node for row in store.sources if path.strip("/") in row.path}
        if names := listing(node for node in nodes if node not in owners):
            why = f"this file configures {resource.id}, and the collection tools do not include it automatically"
            request = CommandRequest("collect-files", {"files": path}, names)
            yield MissingInput("host", f"a copy of {path} from {names}, with any passwords removed", why, request)


def _ask_for_user_ids(store: Store, fault: Finding) -> Iterator[MissingInput]:
    """Ask for the ids where access was denied to a service that has only run elsewhere."""
    hosts = _list_hosts(store, fault)
    nodes = [fault.node or "", hosts[0]] if hosts and fault.node not in hosts else []
    if names := listing(node for node in nodes if not read_account_ids(store, node, "user")):
        why = "a user whose ID differs between the nodes cannot access its files on shared storage"
        yield MissingInput("host", f"the user IDs on {names}", why, CommandRequest("collect-user-ids", on=names))


def _list_hosts(store: Store, fault: Finding) -> list[str]:
    """Return the nodes on which the resource of a fault has run, the last one first."""
    resource = strip_instance(fault.resources[0])
    runs = (run for run in reversed(list_runs(store)) if run.resource == resource)
    # The stop that follows a failed start also shows as a run, without a begin.
    return [*dict.fromkeys(run.node for run in runs if run.since or is_after(fault.at, run.first_seen))]


def _choose_collector(store: Store, node: str) -> str | None:
    """Return the collector that was used in this cluster, or else that of its distribution."""
    if used := map_collectors(store):
        return used.get(node) or min(used.values())
    packaging = detect_environment(store).facts.get("packaging")
    return packaging and ("supportconfig" if packaging == "zypper" else "sosreport")


def _request_collector(store: Store, nodes: Sequence[str]) -> CommandRequest:
    return CommandRequest(COLLECTOR_COMMANDS[_choose_collector(store, nodes[0]) or "sosreport"], on=listing(nodes))
