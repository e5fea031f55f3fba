"""Tell what the CIB says about an incident: why a service had no place, and who set that."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from pcmklog.incidents.diagnosis.ranking import find_agent_complaint
from pcmklog.incidents.diagnosis.statement import Statement
from pcmklog.incidents.diagnosis.subjects import LOOK_BACK_S
from pcmklog.incidents.diagnosis.triggers import REACTION_S, describe_change
from pcmklog.model import Finding
from pcmklog.rules.resources._blocked import find_attribute_change, locate_reason, rank_roots
from pcmklog.state.config.origins import find_origin
from pcmklog.state.resources.blocked import FAILED, NODE_GONE, Blockage, find_blockages
from pcmklog.state.resources.resource_units import find_unmanaged_deaths
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Reason

MAX_BLOCKAGES, MAX_ROOTS, MAX_LINKS = 2, 3, 2


def explain_placement(store: Store, findings: Sequence[Finding]) -> tuple[list[Statement], Finding | None]:
    """Return the statements on the findings of an incident, and the finding of a service that is blocked to the end."""
    pairs = [(one, blockage) for one in findings if (blockage := find_blockage(store, one))]
    pairs.sort(key=lambda pair: (not pair[1].is_present, pair[0].severity == "warning"))
    statements: list[Statement] = []
    for finding, blockage in pairs[:MAX_BLOCKAGES]:
        statements += _explain_blockage(store, blockage, is_sequel=bool(finding.caused_by))
    statements += (one for finding in findings for one in _explain_unmanaged_death(store, finding))
    statements += _find_closed_nodes(store, findings)
    present = (finding for finding, blockage in pairs if blockage.is_present and finding.severity != "warning")
    return list(dict.fromkeys(statements)), next(present, None)


def find_blockage(store: Store, finding: Finding) -> Blockage | None:
    """Return the blockage that a finding reports."""
    if finding.code != "RSC810" or finding.variant not in ("blocked", "dragged-down"):
        return None
    own = (one for one in find_blockages(store) if one.resources == finding.resources)
    return min(own, key=lambda one: abs((one.at or 0.0) - (finding.at or 0.0)), default=None)


def _explain_blockage(store: Store, blockage: Blockage, *, is_sequel: bool) -> Iterator[Statement]:
    """Yield the chain as causes, root first, and the changes that made its roots.

    That a node is gone is in the title, and is a cause only where there is no other.
    """
    roots = [reason for reason in rank_roots(blockage) if reason not in blockage.later]
    roots = ([reason for reason in roots if reason.kind not in NODE_GONE] or roots)[:MAX_ROOTS]
    links = [reason for reason in blockage.chain if reason.after][-MAX_LINKS:]
    for reason in (*roots, *links):
        text = re.sub(r"^(?:the|in) ", lambda found: found[0].capitalize(), _cite(reason))
        yield Statement("cause", "inferred", None, None, text, locate_reason(store, blockage, reason))
    for reason in roots:
        yield from _find_origins(store, reason.ids, blockage.at, blockage.at)
    if row := find_attribute_change(store, blockage):
        text = f"the node attribute {row.name} of {row.node} changed from {row.old} to {row.new}"
        is_trigger = not is_sequel and (blockage.at or 0.0) - row.ts <= REACTION_S
        yield Statement("trigger" if is_trigger else "before", "inferred", row.ts, None, text, row.id)
    for reason in [reason for reason in blockage.later if reason.kind not in NODE_GONE][:1]:
        text = f"a further reason came later: {_cite(reason)}"
        yield Statement("worse", "inferred", None, None, text, locate_reason(store, blockage, reason))
    for reason in [reason for reason in roots if reason.kind == "no-promotion-score"][:1]:
        yield from _quote_agent(store, blockage, reason)


def _explain_unmanaged_death(store: Store, finding: Finding) -> Iterator[Statement]:
    """Yield how a unit ended, the setting that kept the cluster from recovering it, and who made that."""
    deaths = find_unmanaged_deaths(store) if finding.variant == "died-unmanaged" else ()
    for death in (one for one in deaths if one.failed.id in finding.evidence):
        for event in store.known({proof for proof in finding.evidence[:1] if isinstance(proof, int)}).values():
            yield Statement("cause", "inferred", event.ts, event.node, f"systemd: {event.text}", event.id)
        for reason, line in death.holds[:1]:
            yield Statement("worse", "inferred", None, None, f"the cluster left it alone: {_cite(reason)}", line)
            yield from _find_origins(store, reason.ids, finding.at, None)


def _find_closed_nodes(store: Store, findings: Sequence[Finding]) -> Iterator[Statement]:
    """Yield what else kept a resource from the other nodes, where its failure took the last one."""
    failed = {
        (name.partition(":")[0], one.at) for one in findings if one.operation and one.at for name in one.resources
    }
    for blockage in (one for one in find_blockages(store) if one.intent == "failure") if failed else ():
        since, until = (blockage.at or 0.0) - LOOK_BACK_S, blockage.until or float("inf")
        if any(name in blockage.resources and since <= (at or 0.0) <= until for name, at in failed):
            barred = {reason.node for reason in blockage.roots if reason.kind in FAILED}
            others = [one for one in rank_roots(blockage) if one.node not in barred and one.kind not in NODE_GONE]
            for reason in others[:1] if barred and None not in barred else ():
                text = f"no other node could take over: {_cite(reason)}"
                yield Statement("worse", "inferred", None, None, text, locate_reason(store, blockage, reason))


def _cite(reason: Reason) -> str:
    """Return the text of a reason with the id of its element in the CIB."""
    is_named = not reason.ids or reason.ids[0] in reason.text or reason.kind in (*FAILED, "no-promotion-score")
    return reason.text if is_named else f"{reason.text} (id {reason.ids[0]})"


def _find_origins(store: Store, ids: Sequence[str], seen: float | None, began: float | None) -> Iterator[Statement]:
    """Yield the change that set one of the ids: as the trigger if the outage followed at once."""
    change = find_origin(store, ids, seen) if ids else None
    if change and change.by_hand:
        statement = describe_change(store, change, "inferred")
        yield (
            statement
            if began is not None and abs(began - change.ts) <= REACTION_S
            else statement._replace(role="before")
        )


def _quote_agent(store: Store, blockage: Blockage, reason: Reason) -> Iterator[Statement]:
    """Yield what the agent said on a node to which it gave no promotion score."""
    seen = blockage.at
    line = (
        find_agent_complaint(store, reason.resource, reason.node, seen - LOOK_BACK_S, seen + LOOK_BACK_S)
        if seen
        else None
    )
    if line:
        yield Statement("clue", "inferred", line.ts, line.node, f"{line.program}: {line.message}", line.proof)
