"""The entries about nodes whose own cluster software resets them."""

from collections.abc import Iterator

from pcmklog.common.windows import BURST_GAP_S
from pcmklog.model import Event
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.episodes import group_episodes
from pcmklog.store import Store
from pcmklog.timeline.entry import Details, Entry

MAX_PROOFS = 8
RESETTERS = {
    "sbd.rebooting": "sbd",
    "sbd.reset_requested": "sbd",
    "sbd.parent_dead": "sbd",
    "sbd.message_received": "sbd",
    "qdisk.rebooting": "qdiskd",
    "ocfs.reset": "OCFS2",
}
ANNOUNCEMENTS = ("fencing.own_required", "fencing.self", "ocfs.heartbeat_failed")
SBD_RESETS = ("reset", "off", "crashdump")  # the commands in a node's slot that end the node


def list_self_resets(store: Store) -> Iterator[Entry]:
    """Yield one entry for all messages about each reset."""
    yield from _list_panics(store)
    for node, events in group_episodes(_list_signs_of_self_fencing(store), BURST_GAP_S):
        first, proofs = events[0], tuple(event.id for event in events[:MAX_PROOFS])
        if first.ts is None:
            continue
        if first.kind in RESETTERS:
            yield Entry(first.ts, "self-reset", node, proofs, Details(program=RESETTERS[first.kind]))
        else:
            yield Entry(first.ts, "self-reset-due", node, proofs)


def _list_signs_of_self_fencing(store: Store) -> Iterator[Event]:
    for event in store.events(*RESETTERS, *ANNOUNCEMENTS):
        if event.kind == "fencing.self":  # A peer logs it, and has only been waiting until it says this.
            if event.text.startswith("Self-fencing"):
                yield event._replace(node=event.fields.get("target"))
        elif event.kind != "sbd.message_received" or event.fields.get("command", "").lower().startswith(SBD_RESETS):
            yield event


def _list_panics(store: Store) -> Iterator[Entry]:
    """Yield the resets by Pacemaker and Heartbeat."""
    messages = store.events("pacemakerd.panicked", "pacemakerd.panic_failed", "heartbeat.rebooting")
    for node, events in split_episodes(store, messages, BURST_GAP_S):
        first = events[0]
        if first.ts is None or not any(map(_announces_reset, events)):
            continue
        entry = Entry(first.ts, "self-reset", node, tuple(event.id for event in events[:MAX_PROOFS]))
        if failed := next(filter(None, (event.fields.get("child") for event in events)), None):
            yield entry._replace(kind="fail-fast", details=Details(program=failed))
        else:
            program = "Heartbeat" if first.kind == "heartbeat.rebooting" else "Pacemaker"
            operation = "stop" if any("STOP failure" in event.text for event in events) else ""
            yield entry._replace(details=Details(program=program, operation=operation))


def _announces_reset(event: Event) -> bool:
    return event.kind != "pacemakerd.panic_failed" and not event.text.startswith("Shutting down instead")
