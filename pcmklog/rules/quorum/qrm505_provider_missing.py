"""Corosync ran without the quorum provider that Pacemaker needs.

## What it finds
`Corosync quorum is not configured`, or a quorum provider that could not be loaded. With the plugin of Corosync 1.x
none is needed: it counts the votes itself.

## Why it matters
The node runs no resources: Pacemaker's controller gets no quorum information, and exits or hangs after every restart.

## What to do
1. [changes] Add `provider: corosync_votequorum` to the `quorum` section of corosync.conf on <node>, as on the others.
   @goal node-restarted
2. [changes] `Couldn't load quorum provider` means a misspelt name or a missing package. Corosync 1.x needs the plugin
   (`service { name: pacemaker }`) or CMAN instead.
"""

from collections.abc import Iterator

from pcmklog.model import Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.store import Store
from pcmklog.words import clock, times

QUORUM = """
select source, min(line) as line from setting
where file = 'corosync.conf' and node = ? and path like 'quorum.%'
group by source
"""
NO_VOTES = "nodelist or quorum.expected_votes"  # also if the nodelist has no entry for this node
ECHOES = "select id from event where node = ? and kind = 'corosync.failed' and ts between ? and ?::double + 2 limit 4"


@rule(
    "QRM505",
    "provider-missing",
    "error",
    reads=("quorum.not_configured", "quorum.provider_failed", "quorum.provider", "corosync.engine_failed"),
)
def provider_missing(store: Store) -> Iterator[Finding]:
    """Report each node whose controller or Corosync logged that the quorum provider is missing."""
    groups: dict[str, list[Event]] = {}
    for event in store.events("quorum.not_configured", "quorum.provider_failed", "corosync.engine_failed"):
        if event.node is not None and (event.kind != "corosync.engine_failed" or "quorum" in event.fields["name"]):
            groups.setdefault(event.node, []).append(event)
    for node, events in groups.items():
        count = f" ({times(len(events))})" if len(events) > 1 and len({event.kind for event in events}) == 1 else ""
        yield Finding(
            node,
            f"{_what(events)} on {node} at {clock(events[0].ts)}{count}{_why(events)}.",
            at=events[0].ts,
            until=events[-1].ts if len(events) > 1 else None,
            evidence=(
                *(event.id for event in events[:20]),
                *(row.id for row in store.rows(ECHOES, node, events[0].ts, events[-1].ts)),
                *(Line(row.source, row.line) for row in store.rows(QUORUM, node)),
            ),
            variant=_choose_variant(events),
        )


def _choose_variant(events: list[Event]) -> str:
    """Return the variant for a provider that is configured but failed to load; empty if none is configured."""
    if any(NO_VOTES in event.text for event in events):
        return "no-votes"
    return "not-loaded" if any(event.kind == "quorum.provider_failed" for event in events) else ""


def _what(events: list[Event]) -> str:
    kinds = {event.kind: event for event in events}
    if "quorum.provider_failed" in kinds:
        return f"The quorum provider {kinds['quorum.provider_failed'].fields.get('provider')} could not be loaded"
    if "corosync.engine_failed" in kinds:
        return "The quorum service could not be loaded"
    return "No quorum provider was configured"


def _why(events: list[Event]) -> str:
    reason = next((event.fields["reason"] for event in events if event.fields.get("reason")), "")
    return f": {reason.rstrip('!. ')}" if reason else ""
