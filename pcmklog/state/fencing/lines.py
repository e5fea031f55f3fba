"""Normalise the lines about fencing, so that they have the same fields whichever daemon wrote them."""

from collections.abc import Collection, Iterator
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, get_first_field
from pcmklog.model import Event
from pcmklog.state.membership.members import map_node_ids
from pcmklog.store import Store

_Targeted = tuple[Event, str, str | None]  # with its target, and a reason
HARMLESS = ("on", "monitor", "status", "list", "metadata")
WITH_ID = ("fencing.initiated", "fencing.succeeded", "fencing.failed", "fencing.result")
WORKED = compile_lazily(r"(?i:ok|done|complete)\b")
OPERATION = compile_lazily(r"(?:^|=)([0-9a-f]{8})(?:-|$)")
OF_CLIENT = compile_lazily(r"[^@]*@.*\.([0-9a-f]{8})$")


class FencingLine(NamedTuple):
    """A line about the fencing of `target`; `operation` is the fencer's id, or empty."""

    id: int
    ts: float | None
    node: str | None
    daemon: str
    kind: str
    text: str
    target: str
    operation: str
    action: str | None
    reason: str | None
    rc: str | None
    result: str | None
    origin: str | None
    client: str | None
    device: str | None

    @property
    def order(self) -> tuple[float, int]:
        """The key that sorts lines by time; those without one come first."""
        return -inf if self.ts is None else self.ts, self.id


def read_fencing_lines(store: Store, results: Collection[str]) -> list[FencingLine]:
    """Return the lines about fencing in order of time.

    Where no event of the kinds `results` tells how the fencing of a node ended, what its device returned does, and what
    Proxmox HA did next.
    """
    events = [*_list_fencer_events(store), *_list_dlm_events(store)]
    ended = {target for event, target, _ in events if event.kind in results}
    events = [
        (event if target in ended else _take_as_result(store, event), target, why) for event, target, why in events
    ]
    for event in store.events("ha.service_recovered", "ha.recovery_failed"):
        if (target := get_first_field(event, "source")) not in ended:
            events.append((event._replace(kind="fenced.succeeded", fields={}), target, None))
    rows = [
        row for one in events if (row := _normalize(*one)).action not in HARMLESS and "unfenc" not in row.text.lower()
    ]
    return sorted(rows, key=lambda row: row.order)


def _list_fencer_events(store: Store) -> Iterator[_Targeted]:
    """Yield the events of fencers; a node without a device may use its watchdog, which is no failure."""
    watchdogs = TimeIndex(
        event._replace(node=get_first_field(event, "target")) for event in store.events("fencing.self")
    )
    names = map_node_ids(store)
    for event in store.events("fencing.*", "fenced.*"):
        target, ts = get_first_field(event, "target"), coalesce(event.ts, inf)
        target = target if target in names.values() else names.get(target, target)  # DLM asks by the id
        if target is not None and not (event.kind == "fencing.no_device" and watchdogs.has(target, ts, ts + 5)):
            by_hand = event.kind == "fenced.needs_operator"
            yield event, target, "an operator has to reset it by hand" if by_hand else get_first_field(event, "reason")


def _list_dlm_events(store: Store) -> Iterator[_Targeted]:
    """Yield the events of dlm_controld, which knows nodes by id and logs the exit status of its agent."""
    known = map_node_ids(store)
    # Pacemaker, which is then asked for it, names the node.
    named = store.has("dlm.fence_requested") and any(
        get_first_field(event, "target") for event in store.events("fencing.*")
    )
    for event in store.events("dlm.fence_requested", "dlm.fence_result", "dlm.fence_no_actor"):
        nodeid, status = get_first_field(event, "nodeid"), get_first_field(event, "status")
        target = known.get(nodeid, f"node {nodeid}")
        if event.kind == "dlm.fence_no_actor":
            yield event._replace(kind="fenced.failed"), target, "DLM found no node that may fence it"
        elif event.kind == "dlm.fence_result":
            kind = "fenced.succeeded" if status == "0" else "fenced.failed"
            yield event._replace(kind=kind), target, status and f"the fence agent of DLM ended with status {status}"
        elif nodeid in known or not named:
            yield event._replace(kind="fenced.fencing"), target, None


def _take_as_result(store: Store, event: Event) -> Event:
    """Take what a device returned as the result, unless its agent logged more about it (FEN608)."""
    returned = event.kind in ("fencing.device_result", "fencing.device_failed")
    if not returned or get_first_field(event, "action") not in ("reboot", "off", "poweroff"):
        return event
    if event.kind == "fencing.device_result" and get_first_field(event, "rc") == "0":
        fields = {**event.fields, "device": event.node or ""}  # of a success, this field names the node that did it
        return event._replace(kind="fencing.succeeded", fields=fields)
    return event if store.has("fencing.agent_said", "fencing.agent_failed") else event._replace(kind="fencing.failed")


def _normalize(event: Event, target: str, reason: str | None) -> FencingLine:
    kind, field = event.kind, event.fields.get
    assumed = kind == "fencing.self" and "assumed complete" in event.text
    worked = assumed or (kind == "fencing.failed" and WORKED.match(reason or ""))
    device = None if event.daemon == "dlm_controld" else field("device")
    operation = OPERATION.search(get_first_field(event, "id", "more") or "") or OF_CLIENT.match(field("client") or "")
    return FencingLine(
        id=event.id, ts=event.ts, node=event.node, text=event.text, target=target, reason=reason, daemon=event.daemon,
        kind="fencing.succeeded" if worked else kind,
        action=field("action"), rc=field("rc"), result=field("result"), origin=field("origin"),
        device=field("agent") if kind == "fenced.agent_result" else device,
        client=get_first_field(event, "client", "origin"),
        operation=operation[1] if operation and kind in WITH_ID else "",
    )  # fmt: skip
