"""A node discarded the messages of another member for a long time.

## What it finds
`Discarding ... message from` repeatedly for the same sender although both nodes are members, or messages that cannot
be read (`Invalid message`, `Nodeid mismatch`). A single discarded message while a node joins or leaves is normal:
in an excerpt it is information.

## Why it matters
The cluster does not learn what happens on that node: changes of the configuration, results of operations, joins and
fencing requests are lost.

## What to do
1. [reads] Compare the versions and stacks of the two nodes (VER302, VER304, VER305), and look for a node that was
   renamed (CFG711):
   @show-pacemaker-release
   @show-corosync-release
2. [goal: work-on-node] both nodes have joined again, with the same version and the same way of starting Pacemaker.
"""

from collections.abc import Iterator

from pcmklog.model import DatedEvent, Finding
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock

MANY = 3  # fewer discarded messages are just a passing state
LASTING_DISCARD_S = 20.0  # from which discarded messages are not just a passing state


UNREADABLE = ("Invalid message", "Nodeid mismatch", "CPG message")


@rule("MEM412", "peer-messages-discarded", "error", reads=("cib.message_discarded", "cpg.message_invalid", "dc.set"))
def peer_messages_discarded(store: Store) -> Iterator[Finding]:
    """Report messages that a node discarded, in one finding for each receiver and sender."""
    groups: dict[tuple[str, str], list[DatedEvent]] = {}
    for event in store.dated_events("cib.message_discarded", "cpg.message_invalid"):
        sender = _sender(event)
        if event.node is not None and sender:
            groups.setdefault((event.node, sender), []).append(event)
    for (receiver, sender), events in groups.items():
        first, last = events[0].ts, events[-1].ts
        if len(events) < MANY or last - first < LASTING_DISCARD_S:
            continue
        reason = events[0].fields.get("reason", "")
        yield Finding(
            None,
            f"{receiver} discarded {len(events)} messages sent by {sender} from {clock(first)} to {clock(last)}"
            f"{f' ({reason})' if reason else ''}.",
            at=first,
            until=last,
            evidence=tuple(event.id for event in events[:20]),
            nodes=(receiver, sender),
            extra={"receiver": receiver, "sender": sender},
        )


def _sender(event: DatedEvent) -> str:
    """Whose message was thrown away; of an unreadable one as far as it can be told."""
    if event.kind == "cib.message_discarded":
        return event.fields.get("node", "")
    if not event.text.startswith(UNREADABLE):
        return ""
    nodeid = event.fields.get("nodeid")
    return f"node {nodeid}" if nodeid else event.fields.get("sender", "another node").partition(":")[0]
