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

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import are_near
from pcmklog.detectors.status import FIRST, facts_about, status_candidate, status_finding
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.state.membership.device_votes import MissingVote, list_missing_votes
from pcmklog.state.standing import measure_extent
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.quorum_device import LOSS_KINDS, RECONNECT_GAP_S
from pcmklog.words import listing, times

UNIT = compile_lazily(r"(?i)corosync.qdevice")


@rule(
    "QRM506",
    "qdevice-lost",
    "warning",
    reads=(
        *LOSS_KINDS,
        "qdisk.evicted",
        "qdevice.client_timed_out",
        "quorum.device_awaited",
        "quorum.device_registered",
        "qdisk.started",
    ),
)
def qdevice_lost(store: Store) -> Iterator[Finding]:
    """Report the loss of the quorum device or disk; a node's lines within two minutes are one finding."""
    for entry in select_entries(store, "device-lost"):
        yield _report_loss(store, entry)


def _report_loss(store: Store, entry: Entry) -> Finding:
    details, known = entry.details, store.known(entry.list_events())
    events = [known[number] for number in entry.list_events()]
    extent = measure_extent(store, entry.node or "", (event.ts for event in events))
    failed_start = _find_failed_start(store, events[-1])
    if extent.is_standing:
        verb = "lacked"
    else:
        verb = "could not start" if failed_start and events[0].kind == "unit.main_exited" else "lost"
    when = extent.describe(entry.ts, entry.until)
    again = f" ({times(details.occurrences)})" if details.occurrences and details.occurrences > 1 else ""
    finding = report_entry(entry, f"{entry.node} {verb} its {details.device} {when}{again}: {details.reason}.")
    return replace(
        finding,
        evidence=(*entry.support, *finding.evidence, *([failed_start.id] if failed_start else [])),
        severity="error" if extent.at_end or failed_start else None,
        variant=_name_variant(events[-1]),
        extra={"arbiter": details.device},
    )


def _find_failed_start(store: Store, last: Event) -> Event | None:
    """Return the failed start of corosync-qdevice at a node's last complaint, unless a later start succeeded."""
    start = _map_last_starts(store).get(last.node)
    if start is None or start.kind == "unit.started" or not are_near(start.ts, last.ts, RECONNECT_GAP_S):
        return None
    # The unit also fails if it is enabled although no device is configured, which costs no vote.
    is_unused = any("quorum.device.model" in event.text for event in store.events("qdevice.failed", node=last.node))
    return None if is_unused else start


@once
def _map_last_starts(store: Store) -> dict[str | None, Event]:
    return {event.node: event for event in store.events("unit.started", "unit.start_failed") if UNIT.search(event.text)}


def _name_variant(last: Event) -> str:
    """Return which end of the connection is missing, by a node's last complaint; nothing if it does not say."""
    if last.kind == "unit.main_exited" and last.fields.get("unit", "").startswith("corosync-qdevice"):
        return "qdevice-ended"
    return "qnetd-unreachable" if last.kind == "qdevice.connect_failed" else ""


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
