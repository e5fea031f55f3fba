"""A network link between cluster nodes failed.

## What it finds
A knet link that went down, a ring that Corosync 1.x or 2.x marked FAULTY, a network interface of Corosync that went
down, and a link without a usable packet size (MTU), while the node at the other end was running. Links that fail
because a node was shut down, died or was paused (MEM405) are not reported. Repeated failures of one link are one
finding, unless the cluster had recovered between them. `has no active links` without any other sign of trouble is only
a note: knet logs it at every startup. An interface that is down when Corosync starts and comes up later is reported as
a network that came too late.

## Why it matters
With a single link the node drops out of the cluster as soon as the token times out. With several links the cluster
continues, but the next failure may separate the nodes.

## What to do
1. [asks] Find out what took the link down, such as its interface, cable, switch port, a route or a firewall rule for
   its UDP port. Check which links are down:
   @show-links on=each
2. [asks] Check the affected network path between the nodes: interfaces, cables, switch ports, bonds,
   routes and packet filters:
   @show-interface-counters on=each
   @show-interface on=each
3. [changes: network] If the MTU is the problem, set the same one on all nodes and switches, and test it (1472 for an
   MTU of 1500):
   @test-mtu
4. [asks] Check firewall rules for its UDP port, and what was changed in the network at that time.
5. Never take the interface down with `ifdown` while Corosync runs. Put a ring marked FAULTY back in service:
   @reenable-ring
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf

from pcmklog.common.spans import split_runs
from pcmklog.common.times import is_after, keep_dated_events
from pcmklog.common.windows import BOOT_S, HOUR_S, MINUTE_S, ROUNDING_S, SAME_RESULT_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import coalesce
from pcmklog.detectors.status import facts_about, status_candidate, status_finding
from pcmklog.model import DatedEvent, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.rules.engine.events import name_entry, report_entry, select_entries
from pcmklog.rules.engine.titles import add_recovery
from pcmklog.rules.membership._link_titles import report_heartbeat_links, report_links
from pcmklog.state.disruptions import find_disruptions
from pcmklog.state.divergence.missed_starts import list_missed_starts
from pcmklog.state.membership.links import (
    LINKS_FALL_S,
    count_links_left,
    list_dead_links,
    list_links_left_down,
    name_other_end,
)
from pcmklog.state.nodes.run_index import find_run_at, group_runs
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.state.status.status_facts import Stated
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.links import has_logs_at
from pcmklog.words import clock, listing

Moment = list[DatedEvent]
"""The lines about links that went down together."""

LINK_RELAPSE_S = HOUR_S  # a link that fails again within this time has the same fault
LOST_REDUNDANCY_S = 30 * MINUTE_S  # a link that failed longer before the last one is an incident of its own
MAX_SEARCHED_MOMENTS = 50  # only the latest ones are searched for links that were down already
LOW_CONFIDENCE = 0.7
COROSYNC_ENDS = ("software-stopped", "start-failed", "node-left")
COROSYNC_RETURNS = ("software-started", "node-joined", "node-rejoined")
_index_interface_steps = index_by_time("""
select id, node, ts, kind from event where kind in ('corosync.started', 'totem.interface_down', 'totem.interface_up')
""")


@rule(
    "MEM404",
    "link-down",
    "warning",
    reads=(
        "knet.link_configured",
        "knet.link_up",
        "knet.link_down",
        "rrp.ring_faulty",
        "totem.interface_up",
        "heartbeat.link",
    ),
)
def link_down(store: Store) -> Iterator[Finding]:
    """Report failed network links; failures in close succession are one finding."""
    entries = {
        event: entry for entry in select_entries(store, "link-down", "interface-down") for event in entry.list_events()
    }
    # A line without a timestamp takes the virtual time of its entry.
    lines = keep_dated_events(
        event._replace(ts=coalesce(event.ts, entries[event.id].ts)) for event in store.known(entries).values()
    )
    # A fall is a line that reports a failed link.  If the peer may have died, the link itself need not be at fault.
    falls = sorted(
        (event for event in lines if not _may_peer_have_died(store, event)),
        key=lambda event: (event.ts, event.id),
    )
    findings = [
        *_report_corosync_links(store, [event for event in falls if event.kind != "heartbeat.link_dead"]),
        *report_heartbeat_links(store, [event for event in falls if event.kind == "heartbeat.link_dead"]),
    ]
    for first_fall, finding in findings:
        yield replace(finding, entry=name_entry(entries[first_fall.id]))
    yield from map(_report_unusable_links, select_entries(store, "mtu-unknown", "links-missing", with_routine=True))


def _may_peer_have_died(store: Store, fall: DatedEvent) -> bool:
    """Return whether the peer's logs cover a knet link's failure, but do not show that its Corosync survived it.

    MEM407 reports such a failure as the loss of the peer.
    """
    peer, ts = name_other_end(store, fall), fall.ts
    if fall.kind != "knet.link_down" or not has_logs_at(store, peer, ts):
        return False
    # If another link carries the traffic, the peer's Corosync has no reason to log anything afterwards.
    for dead in list_links_left_down(store):
        is_same_link = dead.link == fall.fields.get("link") and dead.nodes == frozenset({fall.node, peer})
        if is_same_link and dead.since <= ts:
            return False
    run = find_run_at(store, peer, MESSAGING, ts + ROUNDING_S)
    was_running_before = run is not None and coalesce(run.began, -inf) < ts - ROUNDING_S
    if not was_running_before:
        return True
    return all(coalesce(other.last, -inf) <= ts + ROUNDING_S for other in group_runs(store)[peer, MESSAGING])


def _report_corosync_links(store: Store, falls: Sequence[DatedEvent]) -> Iterator[tuple[DatedEvent, Finding]]:
    """Yield the first line and the finding of each series of failures."""
    moments = split_runs(falls, lambda last, fall: fall.ts - last.ts <= LINKS_FALL_S)
    last_link_failures = _date_last_link_failures(store, moments)
    for relapses in _group_relapses(store, moments):
        # If the cluster recovered from one failure, the next one begins another incident.
        for series in find_disruptions(store).split_repeats(relapses, lambda moment: moment[0].ts):
            events, count = [event for moment in series for event in moment], _count_failures(series)
            finding = _report_late_network(store, series) or add_recovery(
                store, report_links(store, series, count), events, is_repeated=count > 1
            )
            finding = _mark_left_down(store, finding, events)
            # The failure of a redundant link lasts until the last link fails too, so that both are one incident.
            if ends := [last_link_failures[event.id] for event in events if event.id in last_link_failures]:
                finding = replace(finding, until=max(*ends, finding.until or -inf))
            yield events[0], finding


def _identify_link(event: DatedEvent) -> tuple[str | None, str | None, str | None]:
    return event.node, event.fields.get("host"), event.fields.get("link")


def _group_relapses(store: Store, moments: Sequence[Moment]) -> list[list[Moment]]:
    """Group the moments in which the same links failed.  A reboot of the node that logs them ends a series."""
    groups: list[list[Moment]] = []
    for moment in moments:
        links = {*map(_identify_link, moment)}
        earlier = next((group for group in reversed(groups) if links & {*map(_identify_link, group[-1])}), None)
        if earlier and _is_relapse(store, earlier[-1][-1], moment[0]):
            earlier.append(moment)
        else:
            groups.append([moment])
    return groups


def _is_relapse(store: Store, previous: DatedEvent, fall: DatedEvent) -> bool:
    since, until = previous.ts, fall.ts
    boots = (boot.ts for boot in store.table("boot") if boot.node == fall.node and boot.ts is not None)
    return until - since <= LINK_RELAPSE_S and not any(since < ts < until for ts in boots)


def _count_failures(series: Sequence[Moment]) -> int:
    """Return how often the links failed.  knet logs each failure once, so two lines about one link are two failures."""
    knet_lines = (
        Counter(_identify_link(fall) for fall in moment if fall.kind == "knet.link_down") for moment in series
    )
    return sum(max(counts.values(), default=1) for counts in knet_lines)


def _date_last_link_failures(store: Store, moments: Sequence[Moment]) -> dict[int, float]:
    """Return when the last link between two nodes failed.  The keys are the events of their other links' failures."""
    if len({fall.fields.get("link") for moment in moments for fall in moment}) < 2:
        return {}
    return {
        dead.event: fall.ts
        for fall, *_ in moments[-MAX_SEARCHED_MOMENTS:]
        for dead in list_dead_links(store, fall)
        if fall.ts - dead.since <= LOST_REDUNDANCY_S
    }


def _mark_left_down(store: Store, finding: Finding, falls: Sequence[DatedEvent]) -> Finding:
    """Add to a finding which of its links stay down while another link carries the cluster."""
    ids = {fall.id for fall in falls}
    dead_links = [dead for dead in list_links_left_down(store) if dead.event in ids]
    if not dead_links:
        return finding
    state = f"link {listing(sorted({dead.link for dead in dead_links}))} is still down when the logs end"
    if any(count_links_left(store, dead.nodes) == 1 for dead in dead_links):
        state += ", so the redundancy is lost"
    return replace(finding, title=f"{finding.title.removesuffix('.')}, and {state}.", variant="left-down")


def _report_late_network(store: Store, series: Sequence[Moment]) -> Finding | None:
    """Return a finding if the only failure is an interface that came up after Corosync had started."""
    down = series[0][0]
    if len(series) > 1 or any(_identify_link(event) != _identify_link(down) for event in series[0]):
        return None
    ts = down.ts
    steps = _index_interface_steps(store).between([down.node or ""], ts - SAME_RESULT_S, ts + BOOT_S)
    for started, step, up in zip(steps, steps[1:], steps[2:], strict=False):
        if (started.kind, step.id, up.kind) == ("corosync.started", down.id, "totem.interface_up"):
            return Finding(
                down.node,
                f"Corosync started on {down.node} at {clock(started.ts)} before its network interface was up; "
                f"the interface came up at {clock(up.ts)}.",
                at=ts,
                until=up.ts,
                evidence=(down.id, up.id, started.id),
                daemon="corosync",
                variant="late-network",
            )
    return None


def _report_unusable_links(entry: Entry) -> Finding:
    """Return the finding for links that are up but carry nothing, or for peers that no link reaches."""
    node, time = entry.node or "a node", clock(entry.real_time)
    to = f" to {listing(entry.details.nodes)}" if entry.details.nodes else ""
    if entry.kind == "mtu-unknown":
        title = f"knet on {node} could not determine the packet size (MTU) for the link{to} at {time}."
    else:
        remark = ", which is normal if Corosync was starting" if entry.is_routine else ""
        title = f"All links{to} were down on {node} at {time}{remark}."
    return replace(
        report_entry(entry, title),
        node=None,  # the fault can be at either end
        nodes=(*entry.affected_nodes, *entry.details.nodes),
        severity="info" if entry.is_routine else None,
        variant="no-mtu" if entry.kind == "mtu-unknown" else "",
        confidence=LOW_CONFIDENCE,
    )


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report links and rings that were down or faulty, unless Corosync was not running at their other end."""
    for fact in facts_about(store, "link", "faulty", "down"):
        link = f"Link {fact.name}" if fact.name else "A link"
        to = f" to node {fact.node}" if fact.node else ""
        on = f" on {fact.host}" if fact.host else ""
        finding = status_finding(fact, None, f"{link}{to} was {fact.state}{on}")
        candidate = status_candidate(store, fact, finding, ("MEM407", "MEM402", "MEM408"))
        if _is_peer_stopped(store, fact):
            candidate = candidate._replace(suppressed="Corosync was not running on that node")
        yield candidate


def _is_peer_stopped(store: Store, fact: Stated) -> bool:
    """Return whether the logs show that Corosync had stopped, or had not started, at the other end of a link."""
    if any(start.node == fact.node for start in list_missed_starts(store)):
        return True
    changes = [
        entry
        for entry in select_entries(store, *COROSYNC_ENDS, *COROSYNC_RETURNS, with_routine=True)
        if entry.node == fact.node and entry.details.program in ("", "Corosync") and not is_after(entry.ts, fact.taken)
    ]
    return any(entry.kind in COROSYNC_ENDS for entry in changes[-1:])
