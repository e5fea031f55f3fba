"""A node could not join because its CRM feature set or CIB format is too old.

## What it finds
- `Local feature set ... is incompatible with DC's` or `We can only support up to CRM feature set ...` on the node
  that tried to join.
- `Rejecting join-... because feature set ... is incompatible with ours` on the DC.
- `Discarding update with feature set ... greater than our own` on a node with an older CIB manager.
- An executor, usually of a Pacemaker Remote node, that does not support the protocol of the cluster.

The finding names the node with the older feature set. If a tool pushed the CIB of a newer release, and its own node
refused it, the finding says that instead.

## Why it matters
The node runs no resources: its controller exits, and Pacemaker stays down there until it is started again. A node can
only join a DC whose feature set is not newer than its own.

## What to do
1. [interrupts: cluster-packages] Compare the releases, and upgrade <node> to the release of the others:
   @show-pacemaker-release
   @goal node-runs form=pacemaker
2. [changes] During an upgrade keep at least one node of the old release running until all are upgraded; after that an
   old node cannot join again.
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.spans import group_runs
from pcmklog.common.times import measure_gap
from pcmklog.common.windows import RETRY_GAP_S
from pcmklog.database.near import index_by_time
from pcmklog.model import SAYS_WHY, Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import describe_lines_period
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.releases.gates import RefusedChange, find_refused_change, list_kinds, select_gates
from pcmklog.store import Store
from pcmklog.words import clock, times

KINDS = list_kinds(select_gates("VER306", "feature_set"))
ECHOES = """
select id, node, ts from event
where kind in ('join.refused', 'child.fatal', 'pacemakerd.respawn_inhibited', 'daemon.respawn_inhibited',
  'child.respawn_inhibited')
"""
_echoes = index_by_time(ECHOES)


@rule("VER306", "feature-set-refused", "error", reads=(*KINDS, "dc.set", "join.refused", "executor.version_refused"))
def feature_set_refused(store: Store) -> Iterator[Finding]:
    """Report nodes that were refused for their CRM feature set, in one finding for each node and episode."""
    pushed = _find_pushed(store)
    own = [one for one in store.events(*KINDS) if one.id in pushed and pushed[one.id].origin == one.node]
    for node, attempts in split_episodes(store, own, RETRY_GAP_S):
        yield _report_push(node, attempts, pushed[attempts[0].id])
    refusals = (event for event in store.events(*KINDS) if event.id not in pushed)
    for group in group_runs(refusals, _subject, lambda last, event: measure_gap(last.ts, event.ts) <= RETRY_GAP_S):
        yield _finding(store, _subject(group[0]), group)
    for node, refused in split_episodes(store, store.events("executor.version_refused"), RETRY_GAP_S):
        yield _executor(node, refused)


def _find_pushed(store: Store) -> dict[int, RefusedChange]:
    """Return the discarded updates that came from a tool whose own node discarded them too, by their events."""
    discarded = store.events("feature_set.update_discarded")
    changes = [(event, change) for event in discarded if (change := find_refused_change(store, event.node, event.ts))]
    refusing = {event.node for event, change in changes if event.node == change.origin}
    return {event.id: change for event, change in changes if change.origin in refusing}


def _report_push(node: str, attempts: Sequence[Event], change: RefusedChange) -> Finding:
    first = attempts[0]
    again = f" ({times(len(attempts))})" if len(attempts) > 1 else ""
    return Finding(
        node,
        f"A CIB that {change.tool} pushed on {node} was refused at {clock(first.ts)}{again}.",
        at=first.ts,
        until=attempts[-1].ts if again else None,
        evidence=(*(event.id for event in attempts[:12]), change.event),
        extra={"pushed": first.fields.get("feature_set", ""), "supported": first.fields.get("own", "")},
        variant="pushed",
    )


def _executor(node: str, group: Sequence[Event]) -> Finding:
    """The executor turned its client down: on a remote node the cluster is too old for it."""
    first = group[0]
    return Finding(
        node,
        f"The executor on {node} refused the cluster's connection at {clock(first.ts)} because it requires API version "
        f"{first.fields.get('least', '')}, not {first.fields.get('version', '')}.",
        at=first.ts,
        until=group[-1].ts if len(group) > 1 else None,
        evidence=tuple(event.id for event in sorted(group, key=lambda event: event is not first)[:12]),
        extra={SAYS_WHY: ""},
        variant="remote-protocol",
    )


def _subject(event: Event) -> str | None:
    """The node with the older feature set: the one that speaks of itself, or the one that the DC turns down."""
    if event.kind == "join.feature_set_refused" or "node" in event.fields:
        return event.fields.get("node")
    return event.node


def _finding(store: Store, subject: str | None, group: Sequence[Event]) -> Finding:
    first, until = min(group, key=lambda event: event.kind == "feature_set.update_discarded"), group[-1].ts
    fields = first.fields
    own = fields.get("own", "")
    other = fields.get("feature_set") or fields.get("current") or ""
    if first.kind == "join.feature_set_refused" or "node" in fields:
        own, other = other, own
    count = sum(event.kind == first.kind for event in group)
    again = f" ({times(count)})" if count > 1 else ""
    if first.kind == "feature_set.update_discarded":
        period = describe_lines_period(store, [subject], first.ts, until)
        told = f"discarded CIB updates with feature set {other} {period}"
    elif first.kind == "feature_set.unsupported":
        told = f"did not support the CIB of the cluster ({other}) at {clock(first.ts)}"
    else:
        told = f"was refused by the cluster (feature set {other}) at {clock(first.ts)}"
    echoes = []
    if first.ts is not None:
        echoes = _echoes(store).between([subject or ""], first.ts - 0.5, (until or first.ts) + 3)[:6]
    return Finding(
        subject,
        f"{subject} (feature set {own}) {told}{again}.",
        at=first.ts,
        until=until if until != first.ts else None,
        evidence=(*(event.id for event in group[:12]), *(row.id for row in echoes)),
        nodes=tuple({event.node: None for event in group if event.node}),
        extra={"feature_set": other},
    )
