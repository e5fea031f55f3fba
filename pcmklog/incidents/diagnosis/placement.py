"""Tell what the CIB says about an incident: why a service had no place, and who set that."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.incidents.claims import AnyClaim, AttributeChanged, NoPlace, ProgramLogged, Role, cite
from pcmklog.incidents.diagnosis.ranking import find_agent_complaint
from pcmklog.incidents.diagnosis.subjects import LOOK_BACK_S
from pcmklog.incidents.diagnosis.triggers import REACTION_S, cite_change
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.resources._blocked import find_attribute_change, locate_reason, rank_roots
from pcmklog.state.config.origins import find_origin
from pcmklog.state.resources.blocked import FAILED, NODE_GONE, Blockage, find_blockages
from pcmklog.state.resources.resource_units import find_unmanaged_deaths
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Reason

MAX_BLOCKAGES, MAX_ROOTS, MAX_LINKS = 2, 3, 2


def explain_placement(store: Store, findings: Sequence[Finding]) -> tuple[list[AnyClaim], Finding | None]:
    """Return the claims about the findings of an incident, and the finding of a service that is blocked to the end."""
    pairs = [(one, blockage) for one in findings if (blockage := find_blockage(store, one))]
    pairs.sort(key=lambda pair: (not pair[1].is_present, pair[0].severity == "warning"))
    claims: list[AnyClaim] = []
    for finding, blockage in pairs[:MAX_BLOCKAGES]:
        claims += _explain_blockage(store, blockage, is_sequel=bool(finding.caused_by))
    claims += (one for finding in findings for one in _explain_unmanaged_death(store, finding))
    claims += _find_closed_nodes(store, findings)
    present = (finding for finding, blockage in pairs if blockage.is_present and finding.severity != "warning")
    return list(dict.fromkeys(claims)), next(present, None)


def find_blockage(store: Store, finding: Finding) -> Blockage | None:
    """Return the blockage that a finding reports."""
    if finding.code != "RSC810" or finding.variant not in ("blocked", "dragged-down"):
        return None
    own = (one for one in find_blockages(store) if one.resources == finding.resources)
    return min(own, key=lambda one: abs((one.at or 0.0) - (finding.at or 0.0)), default=None)


def _explain_blockage(store: Store, blockage: Blockage, *, is_sequel: bool) -> Iterator[AnyClaim]:
    """Yield the chain as causes, root first, and the changes that made its roots.

    That a node is gone is in the title, and is a cause only where there is no other.
    """
    roots = [reason for reason in rank_roots(blockage) if reason not in blockage.later]
    roots = ([reason for reason in roots if reason.kind not in NODE_GONE] or roots)[:MAX_ROOTS]
    links = [reason for reason in blockage.chain if reason.after][-MAX_LINKS:]
    for reason in (*roots, *links):
        yield NoPlace(role="cause", reason=reason, **cite("inferred", locate_reason(store, blockage, reason)))
    for reason in roots:
        yield from _find_origins(store, reason.ids, blockage.at, blockage.at)
    if row := find_attribute_change(store, blockage):
        role: Role = "trigger" if not is_sequel and (blockage.at or 0.0) - row.ts <= REACTION_S else "before"
        support = cite("inferred", row.id, row.ts)
        yield AttributeChanged(role=role, name=row.name, owner=row.node, old=row.old, new=row.new, **support)
    for reason in [reason for reason in blockage.later if reason.kind not in NODE_GONE][:1]:
        support = cite("inferred", locate_reason(store, blockage, reason))
        yield NoPlace(role="worse", reason=reason, effect="blocked later", **support)
    for reason in [reason for reason in roots if reason.kind == "no-promotion-score"][:1]:
        yield from _quote_agent(store, blockage, reason)


def _explain_unmanaged_death(store: Store, finding: Finding) -> Iterator[AnyClaim]:
    """Yield how a unit ended, the setting that kept the cluster from recovering it, and who made that."""
    deaths = find_unmanaged_deaths(store) if finding.variant == "died-unmanaged" else ()
    for death in (one for one in deaths if one.failed.id in finding.evidence):
        for event in store.known({proof for proof in finding.evidence[:1] if isinstance(proof, int)}).values():
            support = cite("inferred", event.id, event.ts, event.node)
            yield ProgramLogged(role="cause", program="systemd", quote=event.text, **support)
        for reason, line in death.holds[:1]:
            yield NoPlace(role="worse", reason=reason, effect="no recovery", **cite("inferred", line))
            yield from _find_origins(store, reason.ids, finding.at, None)


def _find_closed_nodes(store: Store, findings: Sequence[Finding]) -> Iterator[AnyClaim]:
    """Yield what else kept a resource from the other nodes, where its failure took the last one."""
    failed = {(strip_instance(name), one.at) for one in findings if one.operation and one.at for name in one.resources}
    for blockage in (one for one in find_blockages(store) if one.intent == "failure") if failed else ():
        since, until = (blockage.at or 0.0) - LOOK_BACK_S, blockage.until or float("inf")
        if any(name in blockage.resources and since <= (at or 0.0) <= until for name, at in failed):
            barred = {reason.node for reason in blockage.roots if reason.kind in FAILED}
            others = [one for one in rank_roots(blockage) if one.node not in barred and one.kind not in NODE_GONE]
            for reason in others[:1] if barred and None not in barred else ():
                support = cite("inferred", locate_reason(store, blockage, reason))
                yield NoPlace(role="worse", reason=reason, effect="no failover", **support)


def _find_origins(store: Store, ids: Sequence[str], seen: float | None, began: float | None) -> Iterator[AnyClaim]:
    """Yield the change that set one of the ids: as the trigger if the outage followed at once."""
    change = find_origin(store, ids, seen) if ids else None
    if change and change.by_hand:
        claim = cite_change(store, change, "inferred")
        yield claim if began is not None and abs(began - change.ts) <= REACTION_S else replace(claim, role="before")


def _quote_agent(store: Store, blockage: Blockage, reason: Reason) -> Iterator[AnyClaim]:
    """Yield what the agent said on a node to which it gave no promotion score."""
    seen = blockage.at
    line = (
        find_agent_complaint(store, reason.resource, reason.node, seen - LOOK_BACK_S, seen + LOOK_BACK_S)
        if seen
        else None
    )
    if line:
        support = cite("inferred", line.proof, line.ts, line.node)
        yield ProgramLogged(role="clue", program=line.program, quote=line.message, **support)
