"""Why do the votes not add up?  Corosync waits for all nodes, expects a removed one, or is set to need too many."""

from __future__ import annotations

from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from functools import partial

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.base import Support, cite
from pcmklog.incidents.claims.concluded import BothVotesNeeded, VoteOfRetiredNode, VotesFellShort, WaitsForAll
from pcmklog.incidents.diagnosis.citations import cite_activity
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyNoTakeover
from pcmklog.incidents.diagnosis.remedies import make_remedy
from pcmklog.state.config.config_files import ConfigFile, list_nodes, read_files
from pcmklog.state.config.token_timeout import parse_number
from pcmklog.state.membership.retired import RetiredNode, find_retired_nodes, list_node_names
from pcmklog.state.nodes.away import Away
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.releases.installed import find_remote_nodes
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.words import listing

PLAIN_QUORUM = ("quorum.provider", "quorum.expected_votes", "quorum.wait_for_all")
MOVING_VOTES = ("quorum.device.", "quorum.last_man_standing", "quorum.allow_downscale", "quorum.votes")
"""Settings with which the votes do not follow from the nodelist."""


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
    if not _may_change_votes(case):
        return None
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


def blame_vote_setting(case: Case, left: Sequence[Away]) -> Link | None:
    """Return the setting without which the nodes that stayed could have kept the quorum, and their services."""
    files = read_files(case.store, "corosync.conf")
    if not files or not case.incident.outages or any(one.how not in ("stopped", "lost") for one in left):
        return None
    gone = {one.node for one in left}
    file = next((one for one in files if one.node not in gone), files[0])
    if (claim := explain_votes(file, gone)) is None or not _may_change_votes(case):
        return None
    nodes = [one.name for one in list_nodes(file)]
    entry = "replace-tie-breaker" if len(nodes) == 2 else "add-deciding-vote"
    entry = entry if claim.setting == "auto_tie_breaker" else "correct-votes"
    starts = (make_remedy("start-real-node", one.node, {"node": one.node}) for one in left if one.is_lasting)
    remedy = make_remedy(entry, "nodelist", {"remaining": listing(nodes), "name": claim.setting})
    return Link((claim,), remedies=(*starts, remedy))


def explain_votes(file: ConfigFile, gone: AbstractSet[str]) -> VotesFellShort | None:
    """Return the setting of a file by which the votes do not suffice without some nodes.  Source: votequorum(5)."""
    entries = list_nodes(file)
    ids = {one.name: int(one.nodeid) for one in entries if one.nodeid.isdecimal()}
    is_moving = any(path.startswith(MOVING_VOTES) and file.get(path) != "0" for path in file.values)
    if is_moving or not gone or len(ids) != len(entries) or not gone < ids.keys():
        return None
    paths = {path.removesuffix("nodeid"): file.get(path) for path in file.values if path.endswith("].nodeid")}
    weights = {int(number): f"{section}quorum_votes" for section, number in paths.items() if number.isdecimal()}
    stated = {name: parse_number(file.values.get(weights.get(number, ""))) for name, number in ids.items()}
    votes = {name: 1 if count is None else count for name, count in stated.items()}
    total, stayed = sum(votes.values()), sum(count for name, count in votes.items() if name not in gone)
    expected = max(total, parse_number(file.values.get("quorum.expected_votes")) or 0)
    if 2 * stayed > expected:
        return None
    shortfall = partial(VotesFellShort, role="cause", votes=stayed, expected=expected)

    def locate(path: str) -> Support:
        return cite("inferred", next(file.locate(path), None))

    if 2 * stayed == expected and file.get("quorum.auto_tie_breaker") == "1":
        choice = file.get("quorum.auto_tie_breaker_node", "lowest")
        winner = str({"lowest": min(ids.values()), "highest": max(ids.values())}.get(choice, choice))
        favored = next((name for name in gone if str(ids[name]) == winner), "")
        support = locate("quorum.auto_tie_breaker")
        return shortfall(setting="auto_tie_breaker", favored=favored, **support) if favored else None
    if 2 * stayed > total:
        return shortfall(setting="expected_votes", **locate("quorum.expected_votes"))
    heaviest = max(sorted(gone), key=votes.__getitem__)
    if expected == total and votes[heaviest] > 1 and 2 * len(gone) < len(ids):
        return shortfall(setting="quorum_votes", favored=heaviest, **locate(weights[ids[heaviest]]))
    return None


def _may_change_votes(case: Case) -> bool:
    """Return whether the services need a quorum, and the stack is not Proxmox VE, which fences only by watchdog."""
    cib = case.load_cib(case.incident.began)
    is_proxmox = any(row.stack == "proxmox" for row in case.store.table("node"))
    return not (cib and cib.no_quorum_policy == "ignore") and not is_proxmox
