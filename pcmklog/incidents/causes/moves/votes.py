"""Why do the votes not add up?  Corosync waits for all nodes, expects a removed one, or is set to need too many."""

from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from math import inf

from pcmklog.common.times import is_before, unknown_first
from pcmklog.common.windows import COMMAND_EFFECT_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.citations import cite_activity
from pcmklog.incidents.causes.moves.vote_remedies import advise_pair, advise_removal, advise_setting
from pcmklog.incidents.causes.questions import Case, Link, WhoStopped, WhyNoTakeover
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, WaitsForAll, conclude
from pcmklog.model import DatedEvent
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.state.divergence.attempts import is_in_startup
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.membership.isolation import map_awaited_nodes
from pcmklog.state.membership.retired import RetiredNode
from pcmklog.state.nodes.away import Away
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.words import listing

MOVING_VOTES = ("last_man_standing", "allow_downscale")
"""Options with which the votes do not follow from the nodelist."""
QDEVICE = "corosync-qdevice"
COROSYNC_UNIT = ("corosync.service", "Corosync Cluster Engine")
CONNECT_FAILED = "qdevice.connect_failed"
DEVICE_SIGNS = ("quorum.device_registered", "quorum.device_awaited", CONNECT_FAILED)
CLIENT_RESTART_S = 10.0  # a client that was away for less may only have been restarting


def find_awaited_nodes(case: Case, _question: WhyNoTakeover) -> Link | None:
    """Return the nodes for which one still waits when the logs end, unless their own logs show that they run."""
    store = case.store
    evidence = {proof for finding in case.findings if finding.severity != "info" for proof in finding.evidence}
    waits = [event for event in store.events("quorum.waiting_for_all") if event.id in evidence and event.node]
    if not waits:
        return None
    first, node = waits[0], waits[0].node or ""
    if not (awaited := map_awaited_nodes(store, node, unknown_first(first.ts))):
        return None
    missing = [*awaited]
    values = {"node": missing[0], "missing": listing(missing), "waiting": node}
    is_seen = awaited[missing[0]]
    # After a split, a peer without logs may have fenced this node and run the services: the wait is then an effect.
    splits = (event for event in store.events("totem.token_lost", node=node) if event.id in evidence)
    is_effect = not is_seen and any(is_before(event.ts, first.ts) for event in splits)
    support = cite("logged", first.id, first.ts, node)
    fault = next((own for own in (case.by_id[case.incident.root], *case.findings) if own.node in awaited), None)
    if fault and fault.code.startswith(load_graph().of_startups) and is_in_startup(store, fault):
        return Link((WaitsForAll(role="worse", missing=tuple(missing), **support),))  # starting it again cannot help
    claim = WaitsForAll(role="worse" if is_effect else "cause", missing=tuple(missing), **support)
    entry = "start-awaited-node" if is_seen else "check-awaited-node"
    return Link((claim,), remedies=(make_remedy(entry, missing[0], values),))


def blame_retired_nodes(case: Case, retired: Sequence[RetiredNode], absent: Sequence[str]) -> Link:
    """Return that removed nodes still count; the real ones that are `absent` bring the quorum back."""
    claims: list[AnyClaim] = []
    for one in retired:
        support, is_removed = cite("inferred", one.line, None, one.name), one.removal is not None
        claims += [conclude("VoteOfRetiredNode", support, "cause", remaining=one.remaining, is_by_command=is_removed)]
        claims += [cite_activity(one.removal, "before", "inferred")] if one.removal else []
    starts = (make_remedy("start-real-node", node, {"node": node}) for node in absent)
    return Link(tuple(claims), remedies=(*starts, *advise_removal(case.store, retired)))


def blame_pair(case: Case, left: Sequence[Away]) -> Link | None:
    """Return that a cluster of two cannot spare a node; after a shutdown, only if a service stopped for that."""
    configs = read_corosync_configs(case.store)
    stopped = [one for one in left if one.how == "stopped"]
    if not configs or len(stopped) > 1 or (stopped and not case.incident.outages):
        return None
    if not all(map(_needs_both_votes, configs)) or not _may_change_votes(case):
        return None
    nodes = tuple(configs[0].names)
    support = cite("inferred", configs[0].locate_option("provider"))
    starts = (make_remedy("start-real-node", one.node, {"node": one.node}) for one in stopped if one.is_lasting)
    remedy = advise_pair(case.store, nodes, "allow-one-of-two")
    return Link((conclude("BothVotesNeeded", support, "cause", nodes=nodes),), remedies=(*starts, remedy))


def _needs_both_votes(config: CorosyncConfig) -> bool:
    """Return whether a file has two nodes, and nothing but the majority decides that neither has quorum alone."""
    if len(config.names) != 2 or not config.locate_option("provider") or not _has_fixed_votes(config):
        return False
    counts = (config.has_quorum([name]) for name in config.names)
    return all(count.is_quorate is False and count.expected == 2 and not count.setting for count in counts)


def _has_fixed_votes(config: CorosyncConfig) -> bool:
    return not config.has_device and not config.is_on(*MOVING_VOTES)


def blame_vote_setting(case: Case, left: Sequence[Away]) -> Link | None:
    """Return the setting without which the nodes that stayed could have kept the quorum, and their services."""
    configs = read_corosync_configs(case.store)
    if not configs or not case.incident.outages or any(one.how not in ("stopped", "lost") for one in left):
        return None
    gone = {one.node for one in left}
    config = next((config for config in configs if config.file.node not in gone), configs[0])
    if (claim := explain_votes(config, gone)) is None or not _may_change_votes(case):
        return None
    starts = (make_remedy("start-real-node", one.node, {"node": one.node}) for one in left if one.is_lasting)
    remedy = advise_setting(case.store, config, claim.get_value("setting"))
    return Link((claim,), remedies=(*starts, remedy))


def blame_quorum_device(case: Case, left: Sequence[Away], at: float) -> Link | None:
    """Return why the quorum device did not vote for a node that lost its quorum when others `left`."""
    store, gone = case.store, {one.node for one in left}
    config = next((config for config in read_corosync_configs(store) if config.has_device), None)
    if config is None or not gone:
        return None
    if 2 * len(gone) > len(config.nodes) and config.file.get("quorum.device.net.algorithm") != "lms":
        return None  # its vote would not have sufficed
    cited = store.known({proof for one in case.findings for proof in one.evidence if isinstance(proof, int)}).values()
    if any(one.kind.startswith("qdevice.") or one.fields.get("unit", "").startswith(QDEVICE) for one in cited):
        return None  # the incident is about the device already
    for node, states in sorted(group_intervals(store, "quorum").items()):
        if node in gone or not any(row.value == "no" and abs(row.since - at) <= COMMAND_EFFECT_S for row in states):
            continue
        changes = read_unit_changes(store, node, -inf, inf)
        run = find_last_run(store, node, MESSAGING, at)
        if run and run.began and not any(one.ts >= run.began - CLIENT_RESTART_S for one in changes):
            changes = []  # what systemd logged is of an earlier run
        signs = [one for one in store.dated_events(*DEVICE_SIGNS, node=node) if one.ts <= at]
        if claim := explain_missing_vote([one for one in changes if one.ts <= at], signs, at):
            is_back = any(one.ts > at and one.action == "started" and _is_device(one) for one in changes)
            why = claim.get_value("why")
            entry = "reach-qnetd" if why == "no server" else "keep-qdevice" if is_back else "start-qdevice"
            stops = (WhoStopped(node, claim.at or at, "before"),) if why == "stopped" else ()
            return Link((claim,), stops, (make_remedy(entry, "quorum device", {"node": node}),))
    return None


def explain_missing_vote(changes: Sequence[UnitChange], signs: Sequence[DatedEvent], at: float) -> Concluded | None:
    """Return why a node had no vote of the device, by its units and the `signs` of a running client up to a time.

    The unit of the client requires that of Corosync: it stops with it, but does not start with it.
    """
    own = next((one for one in reversed(changes) if _is_device(one)), None)
    starts = (one for one in reversed(changes) if one.action == "starting" and one.name in COROSYNC_UNIT)
    last = own or next(starts, None)
    if signs and (last is None or signs[-1].ts > last.ts):
        sign, ages = signs[-1], [at - one.ts for one in signs if one.kind == CONNECT_FAILED]
        # Otherwise one fault may have cut off both.
        is_older = any(COMMAND_EFFECT_S < age <= 3 * COMMAND_EFFECT_S for age in ages)
        is_failing = sign.kind == CONNECT_FAILED and ages[-1] <= COMMAND_EFFECT_S and is_older
        support = cite("inferred", sign.id, sign.ts, sign.node)
        return conclude("DeviceVoteMissing", support, "cause", why="no server") if is_failing else None
    if (
        last is None
        or last.ts > at - CLIENT_RESTART_S
        or (own and own.action not in ("stopped", "deactivated", "failed"))
    ):
        return None
    support = cite("inferred", last.proof, last.ts, last.node)
    return conclude("DeviceVoteMissing", support, "cause", why="stopped" if own else "not started")


def _is_device(change: UnitChange) -> bool:
    return change.name.lower().replace(" ", "-").startswith(QDEVICE)


def explain_votes(config: CorosyncConfig, gone: AbstractSet[str]) -> Concluded | None:
    """Return the setting of a file by which the votes do not suffice without some nodes."""
    names = {node.name for node in config.nodes}
    if not _has_fixed_votes(config) or not gone or len(names) != len(config.nodes) or not gone < names:
        return None
    count = config.has_quorum(names - gone)
    if count.is_quorate or count.setting is None or count.setting == "two_node":
        return None
    if count.setting == "auto_tie_breaker" and not count.favored:
        return None
    return conclude(
        "VotesFellShort",
        cite("inferred", count.line),
        "cause",
        votes=count.votes,
        expected=count.expected,
        setting=count.setting,
        favored=count.favored,
    )


def _may_change_votes(case: Case) -> bool:
    """Return whether the services need a quorum, and the stack is not Proxmox VE, which fences only by watchdog."""
    cib = case.load_cib(case.incident.began)
    is_proxmox = any(row.stack == "proxmox" for row in case.store.table("node"))
    return not (cib and cib.no_quorum_policy == "ignore") and not is_proxmox
