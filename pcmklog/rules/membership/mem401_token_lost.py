"""The token timed out, and the nodes had to form a new membership.

## What it finds
`A processor failed, forming new configuration` (OpenAIS: `The token was lost`): no token arrived within the timeout.
Lines of several nodes, and timeouts within seconds of each other, are one finding. `Token has not been received in`
alone is only a delay. A lost member is named only if the log shows the new membership.

## Why it matters
No resource is started or moved until the new membership has formed. A member that does not come back in time is
fenced, and its resources are recovered on another node.

## What to do
1. [asks] Find out why the token timed out. Look for a crash, a paused host or a network failure:
   @show-links on=each
   @show-interface-counters on=each
2. [changes] If all members came back and the hosts were only busy, raise `totem.token` in corosync.conf on all nodes
   above the length of the pause. If `consensus` or `SBD_DELAY_START` is set, increase that value too.
   @goal corosync-reloaded edits=totem.token when='If you have raised the timeout'
3. [changes] If there is only one knet link, add a second link on separate hardware.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.windows import LAST_MOMENTS_S, MEMBERSHIP_LINES_S, ROUNDING_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.rules.engine.tables import get_advice
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry
from pcmklog.words import clock, listing, times

# Only the plugin, and the versions of Corosync that list who joined and left, say that no node left.
_index_complete_memberships = index_by_time("""
select id, node, ts from event
where (kind = 'totem.membership_formed' and contains(text, 'formed. Members') and coalesce(fields->>'left', '') = '')
  or (kind = 'plugin.membership_stable' and fields->>'left' = '0')
""")
_index_late_tokens = index_by_time("select id, node, ts from event where kind = 'totem.token_late'")


@rule("MEM401", "token-lost", "error", reads=("totem.membership_formed", "totem.token_lost"))
def token_lost(store: Store) -> Iterator[Finding]:
    """Report the timeouts of Corosync's token."""
    for entry in select_entries(store, "token-lost", with_routine=True):
        nodes, last = entry.details.nodes, entry.until or entry.ts
        has_lost_member = entry.is_routine  # the timeline marks a timeout as routine if it led to the loss of a node
        is_harmless = not has_lost_member and bool(
            _index_complete_memberships(store).between(nodes, entry.ts, last + MEMBERSHIP_LINES_S)
        )
        is_spread = last - entry.ts > ROUNDING_S
        finding = report_entry(entry, _write_title(entry, is_harmless=is_harmless, is_spread=is_spread))
        warnings = _index_late_tokens(store).between(nodes, entry.ts - LAST_MOMENTS_S, last)
        yield replace(
            finding,
            node=None,  # the node that misses the token is rarely the faulty one
            until=finding.until if is_spread else None,
            evidence=(*finding.evidence, *(row.id for row in warnings)),
            severity="warning" if is_harmless else None,
            advice=get_advice("MEM401", "known-node") if entry.details.peer else "",
            extra={"lost node": entry.details.peer} if entry.details.peer else {},
        )


def _write_title(entry: Entry, *, is_harmless: bool, is_spread: bool) -> str:
    details = entry.details
    timeout = f" ({details.seconds * 1000:.0f} ms)" if details.seconds else ""
    where = f" on {listing(details.nodes)}" if details.nodes else ""
    at = ", first at" if is_harmless and is_spread else " at"  # a node that was paused logs the timeout afterwards
    again = f", {times(details.occurrences)}" if details.occurrences and details.occurrences > 1 else ""
    outcome = ", but no node dropped out of the cluster" if is_harmless else ""
    return f"The Corosync token timed out{timeout}{where}{at} {clock(entry.real_time)}{again}{outcome}."
