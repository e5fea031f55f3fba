"""What is known about a node: its stack, releases and addresses."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from dataclasses import dataclass, field
from operator import attrgetter

from pcmklog.database.rows import sort_rows
from pcmklog.model import DatedEvent, Event
from pcmklog.state.sequences import stack_detection
from pcmklog.state.sequences.daemon_run import MESSAGING, DaemonRun
from pcmklog.state.sequences.stack_detection import (
    ConfiguredStack,
    StackMarkers,
    identify_component,
    read_configured_stack,
)
from pcmklog.state.status.status_facts import map_shown_releases, map_shown_stacks
from pcmklog.store import Store

PROFILE_KINDS = (
    "feature_set.incompatible", "dc.set", "totem.interface_up", "totem.link_configured", "knet.link_configured",
    "plugin.local_nodeid",
)  # fmt: skip
"""Kinds that say something of releases and addresses; the attribute `#feature-set` does so too."""


@dataclass
class NodeProfile:
    """The row of the table `node`, and the stack of each run of the messaging layer."""

    name: str
    configured: ConfiguredStack
    stack: str | None = None
    plugin_ver: int | None = None
    corosync: str | None = None
    cman: str | None = None
    pacemaker: str | None = None
    feature_set: str | None = None
    nodeid: str | None = None
    addresses: list[str] = field(default_factory=list)
    first_ts: float | None = None
    last_ts: float | None = None
    has_logs: bool = False
    stacks: dict[int, str | None] = field(default_factory=dict)

    def build_row(self) -> dict[str, object]:
        """Return the columns of the table `node`."""
        return {
            "name": self.name,
            "nodeid": self.nodeid,
            "addresses": self.addresses,
            "stack": self.stack,
            "configured": self.configured.stack,
            "plugin_ver": self.plugin_ver,
            "corosync": self.corosync,
            "cman": self.cman,
            "pacemaker": self.pacemaker,
            "feature_set": self.feature_set,
            "first_ts": self.first_ts,
            "last_ts": self.last_ts,
            "has_logs": self.has_logs,
        }


def build_profile(
    store: Store, node: str, runs: Sequence[DaemonRun], events: Sequence[DatedEvent], undated: Sequence[Event] = ()
) -> NodeProfile:
    """Collect what events and configuration say about a node; `undated` are events without timestamps."""
    known = NodeProfile(node, read_configured_stack(store, node))
    _detect_stacks(known, runs, events, undated)
    if known.stack is None and (shown := map_shown_stacks(store).get(node)):
        known.stack = StackMarkers(detected=shown).detect_stack(known.configured)
    _find_releases(known, store, node, events)
    _find_identity(known, store, node, events)
    if events:
        known.first_ts, known.last_ts, known.has_logs = events[0].ts, events[-1].ts, True
    return known


def _detect_stacks(
    known: NodeProfile, runs: Sequence[DaemonRun], events: Sequence[DatedEvent], undated: Sequence[Event]
) -> None:
    """Detect the stack of each run of the messaging layer, and that of the whole log."""
    messaging = [run for run in runs if run.role == MESSAGING]
    per_run = {run.id: StackMarkers() for run in messaging}
    overall_signs = StackMarkers()
    for event in undated:
        for signs in (overall_signs, *per_run.values()):
            signs.add_event(event)
    markers, by_component = (
        [event for event in events if event.kind in stack_detection.STACK_KINDS],
        _group_by_component(events),
    )
    for event in (*markers, *(own_events[0] for own_events in by_component)):
        overall_signs.add_event(event)
    for run in messaging:
        for own_events in by_component:
            for event in _select_during(run, own_events)[:1]:
                per_run[run.id].add_event(event)
        for event in _select_during(run, markers):
            per_run[run.id].add_event(event)
    overall = overall_signs.detect_stack(known.configured)
    for run in messaging:
        own = per_run[run.id].detect_stack(known.configured)
        # Proxmox VE need not log anything while its Corosync runs.
        known.stacks[run.id] = overall if (own, overall) == ("corosync", "proxmox") else own or overall
    lasting = [run for run in messaging if run.how not in ("refused", "failed")] or messaging
    known.stack = (known.stacks[lasting[-1].id] if lasting else None) or overall
    if known.stack in ("plugin-v0", "plugin-v1"):
        known.plugin_ver = int(known.stack[-1])


def _group_by_component(events: Sequence[DatedEvent]) -> list[list[DatedEvent]]:
    """Group events by the component of a stack that logged them."""
    groups: dict[str, list[DatedEvent]] = {}
    for event in events:
        if component := identify_component(event):
            groups.setdefault(component, []).append(event)
    return [*groups.values()]


def _select_during(run: DaemonRun, events: Sequence[DatedEvent]) -> Sequence[DatedEvent]:
    """Return the events, which are in order of time, that were logged in a run or within a second of it."""
    low = 0 if run.began is None else bisect_left(events, run.began - 1, key=attrgetter("ts"))
    return events[low : None if run.ended is None else bisect_right(events, run.ended + 1, key=attrgetter("ts"))]


def _find_releases(known: NodeProfile, store: Store, node: str, events: Sequence[Event]) -> None:
    releases = {row.product: row.exact for row in store.table("release") if row.node == node}
    known.corosync, known.pacemaker, known.cman = (releases.get(name) for name in ("corosync", "pacemaker", "cman"))
    known.pacemaker = known.pacemaker or map_shown_releases(store).get(node)
    for event in events:
        if event.kind == "feature_set.incompatible":
            known.feature_set = event.fields.get("own") or known.feature_set
        elif event.kind == "attrd.set" and event.fields.get("name") == "#feature-set":
            if event.fields.get("node") == node:
                known.feature_set = event.fields.get("new") or known.feature_set
        elif event.kind == "dc.set" and event.fields.get("node") == node:
            known.feature_set = event.fields.get("feature_set") or known.feature_set
    if known.feature_set is None and (head := store.setting("cib.xml", "cib.crm_feature_set", node)):
        known.feature_set = head.value


def _find_identity(known: NodeProfile, store: Store, node: str, events: Sequence[Event]) -> None:
    addresses: dict[str, None] = {}
    for event in events:
        if event.kind in ("totem.interface_up", "totem.link_configured", "knet.link_configured"):
            value = event.fields.get("address") or event.fields.get("ip")
            if value:
                addresses[value] = None
        elif event.kind == "plugin.local_nodeid":
            known.nodeid = event.fields.get("nodeid")
    listed = sort_rows(store.settings("corosync.conf", "nodelist.node[%"), "source", "line", "path")
    if own := next((row for row in listed if row.value == node and row.path.endswith("].name")), None):
        base = own.path.removesuffix("name")
        for more in (row for row in listed if row.path.startswith(base)):
            if more.path.endswith(".nodeid"):
                known.nodeid = known.nodeid or more.value
            elif "ring" in more.path and more.path.endswith("_addr"):
                addresses[more.value] = None
    known.addresses = list(addresses)
