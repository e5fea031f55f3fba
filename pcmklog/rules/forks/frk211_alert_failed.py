"""An alert agent could not be executed, or failed.

## What it finds
The executor's `Could not send alert` and `Alert [PID] completed but exited with status N`. If the new process logged
`Unable to execute`, that line gives the name of the alert and the reason.

## Why it matters
The recipients may not have been notified of failures, moves or fencing. Pacemaker does not send an alert again.

## What to do
1. [changes] Run the agent of the alert (its `path` in the CIB) on <node> as the user hacluster, and correct what makes
   it fail or exceed its timeout.
"""

from collections import defaultdict
from collections.abc import Iterator

from pcmklog.common.times import measure_gap
from pcmklog.common.windows import SAME_RESULT_S
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store
from pcmklog.words import clock, listing, natural, times

VARIANTS = {"No such file": "missing", "Exec format error": "missing", "Permission denied": "not-executable"}


@rule("FRK211", "alert-failed", "warning", reads=("executor.alert_failed", "pacemakerd.started"))
def alert_failed(store: Store) -> Iterator[Finding]:
    """Report failed alerts, in one finding for each alert and reason."""
    results = [one for one in store.events("executor.alert_failed") if one.node]
    execs = {(one.node, str(one.pid)): one for one in store.events("executor.action_failed")} if results else {}
    groups: dict[tuple[str, str], list[Event]] = defaultdict(list)
    for result in results:
        own = execs.get((result.node, str(result.fields.get("pid", ""))))
        event = own if own and measure_gap(own.ts, result.ts) <= SAME_RESULT_S else result
        reason = event.fields.get("reason") or f"exit status {result.fields.get('rc')}"
        groups[event.fields.get("what", ""), reason].append(event)
    for (name, reason), events in groups.items():
        first, variant = events[0], next((one for words, one in VARIANTS.items() if words in reason), "")
        nodes = listing(sorted({one.node for one in events if one.node}, key=natural))
        path = _find_agent(store, name, first.ts)
        agent = f"The alert agent {path or name}" if path or name else "An alert agent"
        is_unexecuted = bool(name or variant)
        when = f" at {clock(first.ts)}" if first.ts else ""
        often = f" ({times(len(events))})" if len(events) > 1 else ""
        yield Finding(
            first.node,
            f"{agent} {'could not be executed' if is_unexecuted else 'failed'} on {nodes}{when}: {reason}{often}.",
            at=first.ts,
            severity="error" if is_unexecuted else "warning",
            evidence=tuple(one.id for one in events[:MAX_REPEATS]),
            variant=variant,
            extra={"path": path} if path else {},
        )


def _find_agent(store: Store, name: str, at: float | None) -> str:
    """Return the file of the alert with this name; without a name, that of the only alert."""
    saved = find_input(store, at) if at else None
    cib = load_cib(store, saved.source) if saved else None
    if cib is None:
        return ""
    alerts = (one for key, one in cib.elements.items() if one.tag == "alert" and name in ("", key))
    paths = {one.attributes.get("path", "") for one in alerts}
    return paths.pop() if len(paths) == 1 else ""
