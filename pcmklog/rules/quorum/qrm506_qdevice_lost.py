"""The quorum device or quorum disk was lost.

## What it finds
- corosync-qdevice that does not reach its server (`Connect timeout`, `Server didn't send echo reply message on
  time`), that the server refuses, or that lost its connection to Corosync.
- `lost contact with quorum device`; qdiskd that failed, hung or was evicted; the death of either daemon.

A device that ends with a clean shutdown of its node is not reported. It is an error if the device is still missing
when the log ends, if its last start failed, or if status output shows that it is not connected or gives no vote.
The flags of `corosync-quorumtool` show a daemon that is not registered (NR), does not report (NA) or casts no vote
(NV), and a device with 0 votes.

## Why it matters
Services continue as long as the nodes have quorum without the device; if another node fails, they may lose quorum and
stop.

## What to do
1. [asks] Check whether <node> is connected to the device, and whether its vote counts:
   @show-qdevice
   @show-quorum
2. [asks] Check whether the node is connected (TCP port 5403, certificates):
   @show-qnetd
3. [reads] With qdiskd, check the paths to the disk; the token timeout must be longer than twice `interval` times `tko`:
   @show-paths
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.near import TimeIndex
from pcmklog.detectors.status import FIRST, facts_about, status_candidate, status_finding
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.episodes import group_episodes
from pcmklog.state.membership.device_votes import MissingVote, list_missing_votes
from pcmklog.state.membership.member_losses import PlannedStops
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.standing import measure_extent
from pcmklog.store import Store, once
from pcmklog.words import clock, listing, times

EPISODE = 120.0
ORDERED = 10.0  # seconds from the shutdown of Corosync to the last words of the device
CLIENT = compile_lazily(r"^::ffff:|:\d+$")  # what stands around an address of IPv4
EVICTED = "qdisk.evicted"
TIMED_OUT = "qdevice.client_timed_out"
MEMBERS = "select 1 from event where role = 'messaging' limit 1"
DEVICES = ("corosync-qdevice", "qdiskd")
UNIT = compile_lazily(r"(?i)corosync.qdevice")
LOST = (
    "qdevice.echo_missed", "qdevice.connect_failed", "qdevice.disconnected", "qdevice.algorithm_failed",
    "quorum.device_lost", "qdisk.failed", "qdisk.evicted", "qdisk.hung", "qdisk.rebooting", "qdisk.score_low",
    "qdevice.votequorum_failed", "qdevice.server_error", "qdevice.heuristics_failed", "qdevice.configuration_wrong",
)  # fmt: skip


@rule(
    "QRM506",
    "qdevice-lost",
    "warning",
    reads=(*LOST, TIMED_OUT, "quorum.device_awaited", "quorum.device_registered", "qdisk.started"),
)
def qdevice_lost(store: Store) -> Iterator[Finding]:
    """Report the loss of the quorum device or disk; a node's lines within two minutes are one finding."""
    known = map_node_ids(store)
    stops = PlannedStops(store, known)
    yield from _evicted(store, known)
    yield from _silent(store)
    said = store.events(*(kind for kind in LOST if kind != EVICTED), "unit.main_exited")
    lost = (event for event in said if _lost(stops, event) and not _stopped(store, event))
    errors = TimeIndex(
        event for event in store.events("qdevice.failed", "qdisk.heuristic_failed") if event.daemon in DEVICES
    )
    for node, group in group_episodes(lost, EPISODE):
        device = "quorum disk" if group[0].kind.startswith("qdisk") else "quorum device"
        repeats = sum(event.text == group[0].text for event in group)  # the others are attempts to connect again
        count = f" ({times(repeats)})" if repeats > 1 else ""
        at = group[0].ts or 0.0
        why = (group[0].kind in ("unit.main_exited", "qdisk.score_low") and errors.first(node, at - 5, at)) or group[0]
        extent = measure_extent(store, node, (event.ts for event in group))
        what = f"{'lacked' if extent.is_standing else 'lost'} its {device} {extent.describe(group[0].ts, group[-1].ts)}"
        failed = _find_failed_start(store, group[-1])
        if failed and group[0].kind == "unit.main_exited" and not extent.is_standing:
            what = f"could not start its {device} {extent.describe(group[0].ts, group[-1].ts)}"
        yield Finding(
            node,
            f"{node} {what}{count}: {why.text.split(' | ')[0].rstrip('.')}.",
            severity="error" if extent.at_end or failed else None,
            at=group[0].ts,
            until=group[-1].ts if len(group) > 1 else None,
            evidence=tuple(dict.fromkeys(event.id for event in (why, *group[:20], failed) if event)),
            variant=_name_variant(group[-1]),
            extra={"arbiter": device},
        )


def _find_failed_start(store: Store, last: Event) -> Event | None:
    """Return the failed start of corosync-qdevice at a node's last complaint, unless a later one succeeded.

    The unit also fails where it is enabled and no device is configured, which costs no vote.
    """
    starts = [event for event in _list_starts(store) if event.node == last.node]
    if not starts or starts[-1].kind == "unit.started" or abs((starts[-1].ts or 0.0) - (last.ts or 0.0)) > EPISODE:
        return None
    is_unused = any("quorum.device.model" in event.text for event in store.events("qdevice.failed", node=last.node))
    return None if is_unused else starts[-1]


@once
def _list_starts(store: Store) -> list[Event]:
    return [event for event in store.events("unit.started", "unit.start_failed") if UNIT.search(event.text)]


def detect_status(store: Store) -> Iterator[Candidate]:
    """Yield the members that lack the device's vote, by what their flags mean."""
    is_cut_off = any(
        fact.reason.startswith(("Connect", "Disconnected")) for fact in facts_about(store, "quorum device")
    )
    for missing in list_missing_votes(store):
        first, names = missing.members[0], listing(one.node or "" for one in missing.members)
        why = "unconnected" if missing.why == "voteless" and is_cut_off else missing.why
        finding = status_finding(first, first.node, f"the quorum device gave no vote to {names}", severity="error")
        proofs = (one.proof for one in (*missing.members, missing.device) if one)
        extra = {"members": names, "flags": first.said, "risk": _describe_risk(missing)}
        finding = replace(finding, variant=f"qdevice-{why}", evidence=tuple(proofs), extra=extra)
        yield status_candidate(store, first, finding, stage=FIRST)


def _describe_risk(missing: MissingVote) -> str:
    if not missing.vital:
        return ""
    return (
        f". The loss of {'any one node' if missing.is_everyone_vital else ' or '.join(missing.vital)} would now "
        "cause a loss of quorum"
    )


def _name_variant(last: Event) -> str:
    """Return which end of the connection is missing, by a node's last complaint; nothing if it does not say."""
    if last.kind == "unit.main_exited" and last.fields.get("unit", "").startswith("corosync-qdevice"):
        return "qdevice-ended"
    return "qnetd-unreachable" if last.kind == "qdevice.connect_failed" else ""


def _silent(store: Store) -> Iterator[Finding]:
    """Nodes that the server of the quorum device no longer heard, where no log of a member says why."""
    said = store.events(TIMED_OUT)
    if not said or store.one(MEMBERS) is not None:
        return
    for server, group in group_episodes(said, EPISODE):
        clients = listing(dict.fromkeys(CLIENT.sub("", event.fields.get("client", "")) for event in group))
        yield Finding(
            None,
            f"The quorum device server {server} timed out waiting for {clients} at {clock(group[0].ts)}.",
            at=group[0].ts,
            evidence=tuple(event.id for event in group[:20]),
        )


def _evicted(store: Store, known: Mapping[str, str]) -> Iterator[Finding]:
    """Nodes that no longer wrote to the quorum disk, as qdiskd of another node saw it."""
    told = (
        event._replace(node=known.get(event.fields["nodeid"], f"node {event.fields['nodeid']}"), fields={"by": by})
        for event in store.events(EVICTED)
        if (by := event.node) and event.fields.get("nodeid")
    )
    for node, group in group_episodes(told, EPISODE):
        by = group[0].fields["by"]
        yield Finding(
            node,
            f"{node} stopped updating the quorum disk, so {by} evicted it at {clock(group[0].ts)}.",
            at=group[0].ts,
            until=group[-1].ts if group[-1].ts != group[0].ts else None,
            evidence=tuple(event.id for event in group[:20]),
            nodes=(node, by),
            variant="evicted",
        )


def _lost(stops: PlannedStops, event: Event) -> bool:
    """Whether a line reports a loss, and not a consequence of the shutdown of the node."""
    if event.kind == "qdevice.algorithm_failed" and event.daemon == "corosync-qnetd":  # the device itself says so
        return False
    if event.kind == "unit.main_exited" and not event.fields.get("unit", "").startswith(DEVICES):
        return False
    if event.kind == "unit.main_exited" and event.fields.get("status", "").partition("/")[0] == "0":
        return False
    return not stops.was_stopping(event.node or "", event.ts or 0.0, before=ORDERED)


@once
def _unit_stops(store: Store) -> TimeIndex:
    return TimeIndex.with_undated(e for e in store.events("unit.stopping") if "Corosync Cluster" in e.text)


def _stopped(store: Store, event: Event) -> bool:
    """Whether systemd was stopping Corosync, whose own lines may be missing.

    It stops the device's daemon earlier, together with Pacemaker, and that ends the worker of the heuristics.
    """
    if event.ts is None:
        return False
    if event.kind == "qdevice.heuristics_failed" and find_shutdown(store, event.node or "", event.ts + 1, slack_s=1):
        return True
    return _unit_stops(store).has(event.node or "", event.ts - ORDERED, event.ts)
