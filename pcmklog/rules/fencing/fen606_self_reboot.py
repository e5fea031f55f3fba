"""Pacemaker or Heartbeat rebooted its own node.

## What it finds
pacemakerd, another daemon or Heartbeat that rebooted or panicked its own machine: `Rebooting system because of ...`,
`Panicking the system directly`, `Signaling sbd to panic`. With `PCMK_fail_fast=yes` this happens as soon as one
daemon dies.

## Why it matters
The machine went down without stopping its resources, and its log may lack the last seconds. No other node fenced it:
the cause is on this node.

## What to do
1. [asks] Find out which daemon failed on <node> just before (FRK203, FRK204).
2. [asks] Check whether `PCMK_fail_fast` is set. With working fencing it is not needed; without it Pacemaker restarts
   the failed daemon instead:
   @show-fail-fast
"""

from collections.abc import Iterator

from pcmklog.model import SAYS_WHY, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.disruptions import split_episodes
from pcmklog.store import Store
from pcmklog.words import clock

EPISODE = 60.0
MILD = "Shutting down instead"


@rule(
    "FEN606",
    "self-reboot",
    "critical",
    reads=("pacemakerd.panicked", "pacemakerd.started", "plugin.started", "heartbeat.started"),
)
def self_reboot(store: Store) -> Iterator[Finding]:
    """Report each reboot of a node by its own Pacemaker or Heartbeat."""
    for node, group in split_episodes(
        store, store.events("pacemakerd.panicked", "pacemakerd.panic_failed", "heartbeat.rebooting"), EPISODE
    ):
        if all(event.kind == "pacemakerd.panic_failed" or event.text.startswith(MILD) for event in group):
            continue
        because = next(
            (
                f" because {e.fields['child']} had failed and PCMK_fail_fast is set"
                for e in group
                if e.fields.get("child")
            ),
            "",
        )
        who = "Heartbeat" if group[0].kind.startswith("heartbeat") else "Pacemaker"
        if any("STOP failure" in event.text for event in group):
            because = " because a resource could not be stopped"
        yield Finding(
            node,
            f"{who} on {node} rebooted the node at {clock(group[0].ts)}{because}.",
            extra={SAYS_WHY: ""} if because else {},
            at=group[0].ts,
            evidence=tuple(event.id for event in group[:MAX_REPEATS]),
        )
