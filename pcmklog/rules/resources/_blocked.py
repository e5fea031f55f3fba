"""The findings of RSC810 that rest on the CIB: no place left for a service, or its death while it was unmanaged."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from math import ceil, inf
from typing import TYPE_CHECKING

from pcmklog.model import Finding, Line
from pcmklog.placement.history import find_input, load_placement
from pcmklog.rules.resources._outside import Death, list_deaths
from pcmklog.state.blocked import Blockage, was_lost
from pcmklog.state.failures import failures
from pcmklog.store import Store
from pcmklog.words import clock, listing

if TYPE_CHECKING:
    from pcmklog.placement.explain import Placement, Reason

NAMED = 4
MAX_ROOTS = 3  # in a title, and steps in the advice
MAX_PROOFS = 8
NOTICED_S = 300.0  # from the death of a service to a monitor that still runs
MAX_DEATHS = 20  # the latest; each may need a CIB of its own
PHRASES = {
    **dict.fromkeys(("ban", "rule", "anti-colocation"), "the constraint {subject}"),
    "target-role": "the disabled {subject}", "clone-max": "the instance limit of {subject}",
    "opt-in": "missing location constraints", "node-kind": "the kind of the nodes left",
    "utilization": "too little capacity", "health": "the health of {nodes}",
    "unmanaged": "maintenance or is-managed=false", "quorum": "missing quorum", "fencing": "missing fencing",
    "no-promotion-score": "the promotion score on {nodes}", "not-running": "no instance on {nodes}",
    "fail-count": "failures of {subject}", "hard-error": "failures of {subject}",
    "fatal-error": "failures of {subject}", "on-fail": "failures of {subject}",
    "standby": "the standby of {nodes}", "maintenance": "the maintenance of {subject}",
    "shutdown": "the shutdown of {nodes}", "pending": "the unfinished join of {nodes}",
    "offline": "the absence of {nodes}", "unclean": "the loss of {nodes}",
}  # fmt: skip
"""Completes "because of ..." for each kind of root reason, the most telling first."""
ORDER = {kind: rank for rank, kind in enumerate(PHRASES)}
SHOW_STATUS = "See the state of the cluster:\n   @show-status"
SEE_REASONS = "See all reasons, and who set them:\n   "
ENDED = """1. It runs again. To keep this from recurring, see what the reasons were and how they came about:
   @explain-past-placement"""


def rank_roots(blockage: Blockage) -> list[Reason]:
    """Return the root reasons, those that somebody can lift before the mere absence of a node."""
    return sorted(blockage.roots, key=lambda reason: ORDER.get(reason.kind, len(ORDER)))


def locate_reason(store: Store, blockage: Blockage, reason: Reason) -> Line:
    """Return the line of the CIB that states a reason, or else that of its node."""
    placement = load_placement(store, blockage.input.source)
    assert placement is not None
    lines = [placement.cib.line_of(name) for name in reason.ids]
    lines += [placement.status.nodes[reason.node].line] if reason.node else []
    return Line(blockage.input.source, next(filter(None, lines), 1))


def report_blockage(store: Store, blockage: Blockage) -> Finding | None:
    """Return the finding for a blockage; None for planned work, and where a failure has a finding already."""
    intent, has_ended = blockage.intent, blockage.until is not None
    if intent in ("planned", "failure") or (intent == "absence" and not blockage.is_present):
        return None
    names = blockage.resources
    lacking = {"be promoted": blockage.unpromoted, "run": [name for name in names if name not in blockage.unpromoted]}
    what = " and ".join(f"{_list_names(own)} could {verb} on no node" for verb, own in lacking.items() if own)
    when = f" at {clock(blockage.at)}" if blockage.at is not None else ""
    reasons = [*rank_roots(blockage), *(reason for reason in blockage.chain if reason.after)]
    proofs = dict.fromkeys(locate_reason(store, blockage, reason) for reason in reasons[:MAX_PROOFS])
    return Finding(
        None,
        f"{what}{when} because of {_name_roots(store, blockage)}.",
        at=blockage.at,
        until=blockage.until,
        evidence=tuple(proofs),
        advice=ENDED if has_ended else _write_advice(store, blockage),
        # Whoever took the nodes away, or has enabled the other resource again, may have known what that would stop.
        severity="warning" if intent == "absence" or (intent == "dragged" and has_ended) else None,
        extra={"resource": names[0], **_name_moment(blockage)},
        resources=names,
        variant="dragged-down" if intent == "dragged" else "blocked",
    )


def _list_names(names: Sequence[str]) -> str:
    return listing([*names[:NAMED], *([f"{len(names) - NAMED} more"] if len(names) > NAMED else [])])


def _name_moment(blockage: Blockage) -> dict[str, str]:
    """Return the time of a past blockage as `pcmklog why --at` takes it."""
    if blockage.is_present or blockage.input.ts is None:
        return {}
    return {"moment": datetime.fromtimestamp(ceil(blockage.input.ts), UTC).strftime("%Y-%m-%dT%H:%M:%SZ")}


def _name_roots(store: Store, blockage: Blockage) -> str:
    groups: dict[str, list[str]] = {}
    for reason in (reason for reason in rank_roots(blockage) if reason not in blockage.later):
        is_lost = reason.kind == "offline" and was_lost(store, reason.node or "", blockage.at)
        subject = "resources" if reason.subject == "rsc_defaults" else reason.subject or reason.node or reason.resource
        phrase = PHRASES.get("unclean" if is_lost else reason.kind, reason.kind).replace("{subject}", subject)
        groups.setdefault(phrase, []).append(reason.node or "")
    phrases = [phrase.replace("{nodes}", listing(sorted(nodes))) for phrase, nodes in groups.items()]
    return listing([*phrases[:MAX_ROOTS], *(["more"] if len(phrases) > MAX_ROOTS else [])])


def _write_advice(store: Store, blockage: Blockage) -> str:
    from pcmklog.placement.remedies import lift_step  # noqa: PLC0415 - most bundles have no blockage

    placement = load_placement(store, blockage.input.source)
    assert placement is not None
    steps = dict.fromkeys(filter(None, (lift_step(reason, placement.cib) for reason in rank_roots(blockage))))
    if not blockage.is_present:  # the reasons may be gone by now
        return _number([SHOW_STATUS, f"{SEE_REASONS}@explain-past-placement"])
    return _number([*[*steps][:MAX_ROOTS], f"{SEE_REASONS}@explain-placement"])


def _number(steps: Sequence[str]) -> str:
    return "\n".join(f"{number}. {step}" for number, step in enumerate(steps, 1))


def report_unmanaged_deaths(store: Store) -> Iterator[Finding]:
    """Yield the services whose unit failed while the cluster was told to leave them alone, and no monitor noticed."""
    if not store.has("unit.failed") or find_input(store) is None:
        return
    for death in [one for one in list_deaths(store) if not _was_noticed(store, one)][-MAX_DEATHS:]:
        used = find_input(store, death.ts)
        placement = load_placement(store, used.source) if used else None
        state = placement.resources.get(death.resource) if placement else None
        if not used or not placement or not state or death.node not in state.running_on:
            continue
        if state.is_managed and death.node not in state.held_on:
            continue
        holds = list_holds(placement, death.resource, death.node)
        lines = filter(None, (placement.cib.line_of(name) for reason in holds for name in reason.ids))
        yield Finding(
            death.node,
            f"{death.resource} died on {death.node} at {clock(death.ts)} while it was unmanaged, so the cluster did "
            f"not recover it: {death.text}.",
            at=death.ts,
            until=death.restarted,
            evidence=(death.event, *dict.fromkeys(Line(used.source, line) for line in lines)),
            severity=None if death.restarted is None else "warning",
            extra={"resource": death.resource, "unit": death.unit.removesuffix(".service")},
            resources=(death.resource,),
            variant="died-unmanaged",
        )


def list_holds(placement: Placement, resource: str, node: str | None) -> list[Reason]:
    """Return the settings by which the cluster leaves a resource on a node alone."""
    reasons = (one for one in placement.reasons(resource) if one.ids)
    return [one for one in reasons if one.kind == "unmanaged" or (one.kind, one.subject) == ("maintenance", node)]


def _was_noticed(store: Store, death: Death) -> bool:
    own = (one for one in failures(store) if (one.rsc.partition(":")[0], one.node) == (death.resource, death.node))
    return any(abs((one.ts or inf) - death.ts) <= NOTICED_S for one in own)
