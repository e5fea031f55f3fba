"""Describe the harms of a failure for the judge: of an operation, a daemon, a link, or a node that stayed alone."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import cast

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COMMAND_EFFECT_S, LEAD_UP_S, OUTPUT_DELAY_S
from pcmklog.incidents.catalogue import explains, get_entry
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.reach import is_in_any
from pcmklog.incidents.causes.suspects.installation import find_execution_error
from pcmklog.incidents.causes.timeouts import find_configured_timeout
from pcmklog.incidents.claims.grades import is_symptom
from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.harm import Endpoint, Harm, Kind, SharedRun, Success
from pcmklog.incidents.failures.ranking import list_own_lines
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.incidents.failures.successes import (
    list_daemon_successes,
    list_joins,
    list_memberships,
    list_operation_successes,
)
from pcmklog.parsers import daemons
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import find_software, list_other_names
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.state.config.config_files import list_nodes, read_files
from pcmklog.state.divergence.attempts import was_asked_to_stop
from pcmklog.state.history.change import ANY
from pcmklog.state.history.changes import ChangeHistory, read_change_history
from pcmklog.state.host.collected.inventory import read_interfaces
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.host.network.bound_addresses import list_bound_addresses
from pcmklog.state.membership.links import LinkLoss, find_link_loss, find_link_return
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING, parse_int, read_runs
from pcmklog.store import Store

LINK_DROP_S = 10.0  # from a change of the network to the loss of a link, beside the token timeout
DEFAULT_OPERATION_TIMEOUT_S = 20.0  # Pacemaker's default
REJECTED_PACKETS = ("knet.decrypt_failed", "knet.digest_invalid", "totem.digest_invalid")
KNET_LINES = ("knet.link_down", "knet.link_up", "knet.mtu_reset", "totem.link_configured")
# Within which it shows that a daemon has ended, or stands still.
DAEMON_FAULT_NOTICED_S = {"run": COMMAND_EFFECT_S, "hang": 180.0}
QDEVICE_LOSSES = ("qdevice.connect_failed", "qdevice.echo_missed", "qdevice.disconnected")
COROSYNC_PORT, QNETD_PORT, REMOTE_PORT = 5405, "5403", "3121"
SIGNALLED = "Main process exited, code=killed"  # systemd: src/core/unit.c
NOT_LOADED = compile_lazily(r"status[ =]127\b|loading shared libraries")  # of ld.so
NEAR_PIDS = 100
COMM_CHARS = 15  # of the name by which pkill finds a process


def list_harms(failure: Failure) -> Iterator[Harm]:
    """Yield the harms of a failure; one finding may show several, or none that a change can lead to."""
    harms = _list_of_operation(failure) if failure.is_operation else _list_of_stack(failure)
    for harm in harms:
        good, coverage = harm.find_last_good(), find_coverage(failure.store)
        since = harm.alive or (good.at if good else harm.at)
        has_gap = any(coverage.list_gaps(node, since, harm.at) for node in harm.nodes)
        sandboxes = footprints.list_sandboxes(failure.store, failure.node, harm.needs, harm.errors)
        yield replace(harm, needs=[*harm.needs, *sandboxes, *footprints.list_error_needs(harm.errors)], has_gap=has_gap)


def describe_lost_connection(name: str, nodes: Sequence[str], span: tuple[float, float], traffic: Need) -> Harm:
    """Return that something lost its peer in a time range."""
    needs = [traffic, Need("interface", ANY)]
    alive = span[0] - LINK_DROP_S
    return Harm(kind="link", name=name, nodes=(*nodes,), at=span[1], alive=alive, needs=needs, is_confirmed=True)


def describe_lone_start(store: Store, node: str, at: float, peers: Sequence[str] = ()) -> Harm:
    """Return that the Corosync of a node came up and stayed alone, while that of its `peers` ran."""
    successes = [*list_memberships(store, node), *(Success(-inf, peer) for peer in peers)]
    return Harm(kind="start", name="Corosync", nodes=(node,), at=at, successes=successes)


# ---------------------------------------------------------------------- resources


def _list_of_operation(failure: Failure) -> Iterator[Harm]:
    store, name, at, result = failure.store, failure.name, failure.subject.until - OUTPUT_DELAY_S, failure.result
    kind: Kind = "stop" if failure.operation == "stop" else "run" if failure.operation == "monitor" else "start"
    successes = list_operation_successes(store, name, "stop" if kind == "stop" else "start")
    unexecuted = find_execution_error(failure)
    errors = [*filter(None, (*failure.errors, unexecuted.text if unexecuted else ""))]
    timed_out = failure.operation if result and result.timed_out else ""
    timeout = find_configured_timeout(failure.case, result, at) if result and kind == "run" else None
    wait_s = timeout.seconds if timeout else DEFAULT_OPERATION_TIMEOUT_S
    alive = (failure.last_good_monitor or failure.subject.began) - wait_s * bool(timed_out) if kind == "run" else None
    worked = max((one.at for one in successes if one.at < at), default=-inf)
    own = (one for one in find_failures(store) if strip_instance(one.rsc) == name)
    attempts = [one for one in own if one.ts is not None and worked < one.ts <= at + LEAD_UP_S]
    places = {one.node for one in attempts if one.task == "start"}  # a busy node alone may run into a timeout
    mounts = {one.resource: one for one in failure.mounts if one.resource != name}
    needs = [*(_list_running_needs(failure, at) if alive else ()), *failure.needs, *_list_own_names(failure)]
    needs += footprints.list_storage_needs([*needs, *footprints.list_error_needs(errors)], mounts.values())
    if failure.reason == "login refused":
        needs[:0] = (Need("login rules", file) for file in failure.subject.software.login_rules)
    if failure.reason and failure.resource:
        needs += footprints.list_limit_needs(failure.resource, errors[0])
    runs = (run for run in list_runs(store) if run.resource in mounts)
    yield Harm(
        kind=kind,
        name=name,
        nodes=(failure.node or "",),
        at=at,
        alive=alive,
        needs=needs,
        errors=[*errors, *_list_stop_requests(failure, alive, at)],
        successes=successes,
        starts=list_operation_successes(store, name, "start") if kind == "stop" else (),
        shared=[
            SharedRun(mounts[run.resource].directory, run.node, run.since or -inf, run.until or inf) for run in runs
        ],
        timed_out=timed_out,
        has_spoken=failure.has_spoken and bool(errors),
        is_confirmed=failure.has_spoken or len(places if timed_out else attempts) > 1,
    )
    if alive and failure.subject.software.provides != "address":
        yield from _list_connections(failure, (alive - wait_s * (not timed_out), at), is_timeout=bool(timed_out))


def _list_stop_requests(failure: Failure, alive: float | None, at: float) -> list[str]:
    """Return the lines with which a database began an orderly shutdown before its monitor failed; none is an error."""
    if alive is None or not failure.subject.software.is_database:
        return []
    lines = list_own_lines(failure.store, replace(failure.subject, began=alive))
    return [line.message for line in lines if line.ts + 1 <= at and explains(get_entry("stopped"), line.message)]


def _list_own_names(failure: Failure) -> Iterator[Need]:
    """Yield the resource with those that contain it, and the names of its processes; without a CIB, by its lines."""
    cib, subject = failure.cib, failure.subject
    parents = (name for name in cib.resources if failure.name in cib.units(name)) if cib else ()
    yield from (Need("resource", name) for name in (failure.name, *parents))
    agent = (subject.agent_name or _find_logged_agent(failure)).lower().removesuffix(".service")
    if not find_software(agent).is_infrastructure:
        names = {agent, *subject.programs, *subject.binaries} - {""}
        names |= set() if agent else {one.line.program.lower() for one in failure.lines if one.is_cause} - {"systemd"}
        yield from (Need("process", name) for name in sorted(names | list_other_names(names)))


def _find_logged_agent(failure: Failure) -> str:
    """Return the agent of a resource by the tag of its lines, such as `mysql(db)`."""
    lines = read_lines(failure.store, failure.node, failure.subject.since, failure.subject.until)
    return next((one.program.partition("(")[0] for one in lines if one.program.endswith(f"({failure.name})")), "")


def _list_running_needs(failure: Failure, at: float) -> Iterator[Need]:
    """Yield what only a running resource has: its pid files, its address, and the processes of its last start."""
    resource, history = failure.resource, read_change_history(failure.store)
    yield from footprints.list_runtime_needs(resource) if resource else ()
    kinds = {one.kind for one in (*history.undated, *history.list_between(at - LEAD_UP_S, at))}
    started = max(failure.list_starts(failure.node), default=-inf)
    is_wanted = started > -inf and kinds & {"killed", "frozen", "network-restarted", "network-reloaded", "link-down"}
    lines = (
        read_lines(failure.store, failure.node, started - COMMAND_EFFECT_S, started + OUTPUT_DELAY_S)
        if is_wanted
        else []
    )
    if resource and resource.software.provides == "address":
        address, wording = resource.provided, resource.software.wordings.get("added", "(?!)")
        added = (
            found[2]
            for line in lines
            if (found := compile_pattern(wording).search(line.message)) and found[1] == address
        )
        yield Need("address", address)
        yield Need("carrier", resource.parameters.text("nic") or next(added, ANY))
    else:
        names = {need.name for need in _list_own_names(failure) if need.part == "process"}
        pids = {str(line.pid) for line in lines if line.pid and line.program.lower() in names}
        pids |= _identify_killed(failure, history, _list_new_pids(lines)) if names else set()
        yield from (Need("pid", pid) for pid in sorted(pids))


def _list_new_pids(lines: Sequence[LogLine]) -> range:
    """Return the pids that were given out at about the time of some lines; the kernel counts them up."""
    last = max((line.pid for line in lines if line.pid), default=None)
    return range(0) if last is None else range(last - NEAR_PIDS, last + NEAR_PIDS)


def _identify_killed(failure: Failure, history: ChangeHistory, new_pids: range) -> set[str]:
    """Return the killed pids that its error names or that date from its start, or whose signal systemd saw."""
    since, unit = failure.subject.since, failure.subject.agent_name
    changes = (*history.undated, *history.list_between(since, failure.at))
    kills = [one for one in changes if (one.kind, one.node) == ("killed", failure.node) and one.target.isdecimal()]
    lines = read_lines(failure.store, failure.node, since, failure.at) if kills else []
    ends = [line.ts for line in lines if line.message.startswith(unit) and SIGNALLED in line.message]
    timely = {one.target for one in kills for at in ends if -1 <= at - one.ts <= OUTPUT_DELAY_S}
    timely |= {one.target for one in kills if is_in_any(one.target, failure.errors)}
    return timely or {one.target for one in kills if parse_int(one.target) in new_pids}


def _list_connections(failure: Failure, span: tuple[float, float], *, is_timeout: bool) -> Iterator[Harm]:
    """Yield the connection that a monitor could not make, or may have hung on."""
    resource, nodes = failure.resource, [failure.node or ""]
    errors = [*(telling.line.message for telling in failure.lines[:1]), failure.finding.quote]
    reasons = {reason.name: error for error in errors if (reason := classify_reason(error))}
    named = extract_arguments(reasons.get("timeout", ""))
    host, port = named.get("host", ""), named.get("port", "")
    is_sure = "timeout" in reasons and "refused" not in reasons["timeout"].lower()  # as a dead service does too
    if resource and resource.is_connection:
        text, is_sure, nodes = resource.parameters.text, True, [*nodes, failure.name]
        host, port = text("server", failure.name), text("port", REMOTE_PORT)
    elif resource and resource.is_fence_device:
        text, is_sure = resource.parameters.text, "timeout" in reasons or is_timeout
        host, port = text("ip") or text("ipaddr"), text("ipport")
    elif not (is_timeout or "timeout" in reasons) or ("path" in named and not port):
        return
    if not reasons or "timeout" in reasons:
        harm = describe_lost_connection(failure.name, nodes, span, Need("traffic", f"/{port}", host))
        yield replace(harm, is_confirmed=is_sure)


# ---------------------------------------------------------------------- daemons and links


def _list_of_stack(failure: Failure) -> Iterator[Harm]:
    store, finding = failure.store, failure.finding
    if loss := find_link_loss(store, finding.evidence):
        yield describe_link_loss(store, loss)
    if any(event.kind in QDEVICE_LOSSES for event in failure.events):
        yield from _list_quorum_device(failure)
    listed = [name.split() for name, codes in footprints.load_footprints()["harms"].items() if finding.code in codes]
    if failure.unit and (failure.is_failed_start or (is_symptom(finding) and not listed)):
        listed = [[failure.unit, "start" if failure.is_failed_start else "run"]]
    for unit, kind in listed:
        if kind == "join":
            yield from _list_lone_nodes(failure)
        elif failure.node and (kind != "stop" or was_asked_to_stop(store, failure.node, failure.at)):
            yield _describe_daemon(failure, failure.node, unit, cast("Kind", kind))


def describe_link_loss(store: Store, loss: LinkLoss) -> Harm:
    """Return that nodes stopped hearing each other; the network is not asked if a node stood still or shut down."""
    nodes, alive = tuple(dict.fromkeys((*loss.nodes, *loss.lost))), loss.ts - loss.delay_s - LINK_DROP_S
    needs = [need for node in loss.lost for need in _list_processes(store, node, "corosync", (alive, loss.ts))]
    endpoints = [] if loss.is_explained else [one for node in nodes for one in _list_endpoints(store, node)]
    needs += () if loss.is_explained else _list_link_needs(store, nodes)
    back = find_link_return(store, loss)
    return Harm(
        kind="link",
        name="Corosync",
        nodes=nodes,
        at=loss.ts,
        alive=alive,
        needs=needs,
        endpoints=endpoints,
        is_answered=store.has(*KNET_LINES),
        successes=[Success(back, node) for node in nodes if back],
        is_confirmed=loss.are_both_alive,
    )


def _list_endpoints(store: Store, node: str) -> Iterator[Endpoint]:
    """Yield the addresses to which Corosync was bound on a node, and those that a corosync.conf has for it."""
    entries = (one for file in read_files(store, "corosync.conf") for one in list_nodes(file))
    own = {one.address for one in list_bound_addresses(store, node) if not one.is_loopback}
    own |= {address for one in entries if one.name == node or own & {*one.addresses} for address in one.addresses}
    interfaces = {one.address: one.interface for one in read_interfaces(store, node)[1]}
    return (Endpoint(node, address, interfaces.get(address, "")) for address in sorted(own))


def _list_link_needs(store: Store, nodes: Sequence[str]) -> Iterator[Need]:
    bound = [one for node in nodes for one in list_bound_addresses(store, node)]
    addresses = {row.value for row in store.settings("corosync.conf") if row.path.endswith("_addr")}
    addresses |= {one.address for one in bound}
    for port in sorted({one.port for one in bound if one.port} or {COROSYNC_PORT}):
        yield Need("traffic", f"udp/{port}", " ".join(sorted(addresses)))
    yield from (Need("address", address) for address in sorted(addresses))
    listed = ([one for one in read_interfaces(store, node)[1] if one.address in addresses] for node in nodes)
    # A bond, a bridge or a VLAN needs further interfaces.
    names = {one.interface for own in listed for one in own}
    is_plain = bool(names) and all(re.fullmatch(r"e\w+", name) for name in names)
    yield from (Need("interface", name) for name in (*sorted(names), *(() if is_plain else (ANY,))))


def _list_quorum_device(failure: Failure) -> Iterator[Harm]:
    store = failure.store
    events = (one for one in store.events(*QDEVICE_LOSSES) if failure.case.incident.covers(one.ts))
    first = {one.node: one.ts for one in reversed([*events]) if one.node and one.ts}
    server = {row.path.rpartition(".")[2]: row.value for row in store.settings("corosync.conf", "quorum.device.net.%")}
    traffic = Need("traffic", f"tcp/{server.get('port', QNETD_PORT)}", server.get("host", ""))
    if first:
        span = min(first.values()) - COMMAND_EFFECT_S, max(first.values())
        yield replace(describe_lost_connection("the quorum device", sorted(first), span, traffic), is_on_each=True)


def _list_lone_nodes(failure: Failure) -> Iterator[Harm]:
    """Yield the start of each Corosync that had just come up, and joined nobody."""
    store = failure.store
    for node in (row.name for row in store.table("node")):
        run, joins = find_last_run(store, node, MESSAGING, failure.at + OUTPUT_DELAY_S), list_memberships(store, node)
        began = run.began if run and run.began and run.began >= failure.at - LEAD_UP_S else None
        if began and not any(began <= one.at <= max(failure.at, began + LINK_DROP_S) for one in joins):
            harm = _describe_daemon(failure, node, "corosync", "start")
            needs = [*harm.needs, *(Need("firewall", path) for path in footprints.load_footprints()["firewalls"])]
            rejected = [event.text for event in failure.events if event.kind in REJECTED_PACKETS]  # on either side
            yield replace(harm, at=began, successes=joins, needs=needs, errors=[*harm.errors, *rejected[:1]])


def _describe_daemon(failure: Failure, node: str, unit: str, kind: Kind) -> Harm:
    store, finding, at = failure.store, failure.finding, failure.at
    alive = at - DAEMON_FAULT_NOTICED_S[kind] if kind in DAEMON_FAULT_NOTICED_S else None
    needs = [*footprints.list_daemon_needs(store, unit, node)]
    is_own = bool(finding.daemon) and daemons.get_family(finding.daemon) == unit
    needs += _list_processes(store, node, finding.daemon if is_own else unit, (alive or at, at))
    needs += [Need("pid", str(finding.pid), finding.daemon)] if is_own and finding.pid else ()
    ends = (event.text for event in failure.events if alive and event.id == finding.evidence[0])  # of any level
    errors = [*filter(None, (*ends, *failure.errors, finding.quote))]
    if any(NOT_LOADED.search(event.text) for event in failure.events):
        needs += footprints.select_libraries(unit, (one.target for one in read_change_history(store).dated))
    return Harm(
        kind=kind,
        name=footprints.load_footprints()["daemon"][unit]["title"],
        nodes=(node,),
        at=at,
        alive=alive,
        needs=needs,
        errors=errors,
        successes=list_daemon_successes(store, unit, kind, failure.case.by_id.values())
        if kind in ("start", "stop")
        else (),
        starts=_list_good_starts(failure, node, unit, kind),
        has_spoken=bool(errors) and kind == "start",
        is_confirmed=bool(errors) and kind == "start",
    )


def _list_good_starts(failure: Failure, node: str, unit: str, kind: Kind) -> Sequence[Success]:
    """Return when a daemon came up well before it failed to stop, or Corosync joined before it ended."""
    if kind == "stop":
        return list_daemon_successes(failure.store, unit, "start", failure.case.by_id.values())
    joins = list_joins(failure.store, node) if (unit, kind) == ("corosync", "run") else ()
    return [one for one in joins if one.at < failure.at - LINK_DROP_S]


def _list_processes(store: Store, node: str, name: str, span: tuple[float, float]) -> Iterator[Need]:
    """Yield the names and pids of a daemon that ran in a time range."""
    yield from (Need("process", one, name) for one in dict.fromkeys((name, name[:COMM_CHARS])))
    for run in read_runs(store):
        is_over = run.how in ("stopped", "exited", "killed") and (run.ended or inf) < span[0]
        is_own = run.node == node and run.daemon in (name, f"{name}d")
        if is_own and run.pid and not is_over and run in (find_last_run(store, node, run.role, at) for at in span):
            yield Need("pid", str(run.pid), run.daemon)
