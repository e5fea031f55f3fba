"""Why do the votes not add up?  Corosync waits to see all nodes once, expects a removed one, or needs both of two."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import BothVotesNeeded, VoteOfRetiredNode, WaitsForAll
from pcmklog.incidents.diagnosis.citations import cite_activity
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyNoTakeover
from pcmklog.incidents.diagnosis.remedies import make_remedy
from pcmklog.state.config.config_files import read_files
from pcmklog.state.membership.retired import RetiredNode, find_retired_nodes, list_node_names
from pcmklog.state.nodes.away import Away
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.releases.installed import find_remote_nodes
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.words import listing

PLAIN_QUORUM = ("quorum.provider", "quorum.expected_votes", "quorum.wait_for_all")


def find_awaited_nodes(case: Case, _question: WhyNoTakeover) -> Link | None:
    """Return the nodes for which one still waits when the logs end, unless their own logs show that they run."""
    store = case.store
    evidence = {proof for finding in case.findings if finding.severity != "info" for proof in finding.evidence}
    waits = [event for event in store.events("quorum.waiting_for_all") if event.id in evidence and event.node]
    if not waits:
        return None
    first, node = waits[0], waits[0].node or ""
    states = [row for row in group_intervals(store, "quorum")[node] if row.since >= (first.ts or 0.0)]
    views = [row for row in group_intervals(store, "members")[node] if row.value not in ("none", "unknown")]
    running = {run.node for run in read_runs(store) if run.role == MESSAGING and run.how == "running"}
    seen = views[-1].value.replace(",", " ").split() if views else [node]
    without_vote = {*find_remote_nodes(store), *find_retired_nodes(store)}
    missing = [row.name for row in store.table("node") if row.name not in seen and row.name not in without_vote]
    if not missing or node not in running or running.intersection(missing) or any(row.value == "yes" for row in states):
        return None
    claim = WaitsForAll(role="cause", missing=tuple(missing), **cite("logged", first.id, first.ts, node))
    values = {"node": missing[0], "missing": listing(missing), "waiting": node}
    return Link((claim,), remedies=(make_remedy("start-awaited-node", missing[0], values),))


def blame_retired_nodes(retired: Sequence[RetiredNode], absent: Sequence[str]) -> Link:
    """Return that removed nodes still count; the real ones that are `absent` bring the quorum back."""
    claims: list[AnyClaim] = []
    for one in retired:
        claims.append(
            VoteOfRetiredNode(
                role="cause",
                remaining=one.remaining,
                is_by_command=one.removal is not None,
                **cite("inferred", one.line, None, one.name),
            )
        )
        claims += [cite_activity(one.removal, "before", "inferred")] if one.removal else []
    file, remaining = retired[0].file, retired[0].remaining
    has_tie_breaker = any(path.startswith(("quorum.device.", "quorum.auto_tie_breaker")) for path in file.values)
    settings = ['put "two_node: 1" into its section quorum'] if len(remaining) == 2 and not has_tie_breaker else []
    settings += ["remove expected_votes"] if file.get("quorum.expected_votes") else []
    values = {
        "retired": listing(one.name for one in retired),
        "remaining": listing(remaining),
        "settings": f"; also {listing(settings)}" if settings else "; they need the same file",
    }
    starts = (make_remedy("start-real-node", node, {"node": node}) for node in absent)
    return Link(tuple(claims), remedies=(*starts, make_remedy("remove-retired-vote", "nodelist", values)))


def blame_pair(case: Case, left: Sequence[Away]) -> Link | None:
    """Return that a cluster of two cannot spare a node; after a shutdown, only if a service stopped for that."""
    files = read_files(case.store, "corosync.conf")
    stopped = [one for one in left if one.how == "stopped"]
    if not files or len(stopped) > 1 or (stopped and not case.incident.outages):
        return None
    cib = case.load_cib(case.incident.began)
    if (cib and cib.no_quorum_policy == "ignore") or any(row.stack == "proxmox" for row in case.store.table("node")):
        return None  # the services need no quorum; or there is only fencing by watchdog, for which two_node is unsafe
    for file in files:
        settings = {path for path in file.values if path.startswith("quorum.") and file.get(path) != "0"}
        is_plain = settings <= set(PLAIN_QUORUM) and file.get("quorum.expected_votes", "2") == "2"
        is_weighted = any(path.endswith(".quorum_votes") and file.get(path) != "1" for path in file.values)
        if not settings or not is_plain or is_weighted or len([*list_node_names(file)]) != 2:
            return None
    nodes = tuple(name for name, _ in list_node_names(files[0]))
    support = cite("inferred", next(files[0].locate("quorum.provider"), None))
    starts = (make_remedy("start-real-node", one.node, {"node": one.node}) for one in stopped if one.is_lasting)
    remedy = make_remedy("allow-one-of-two", "nodelist", {"remaining": listing(nodes)})
    return Link((BothVotesNeeded(role="cause", nodes=nodes, **support),), remedies=(*starts, remedy))
