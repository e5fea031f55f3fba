"""Put the state of DRBD's replication into findings, and into values for the tables of RSC809 and RSC812."""

from collections.abc import Collection
from math import ceil

from pcmklog.model import Finding
from pcmklog.rules.engine.tables import find_table
from pcmklog.state.replication.config import Resource, read_resources
from pcmklog.state.replication.divergences import Divergence, has_third_copy, list_divergences, list_moved
from pcmklog.state.replication.gaps import RESOLVED, SPLIT, list_gaps
from pcmklog.store import Store
from pcmklog.words import clock, told_on

PEER = "the peer"
MAX_KIB = 9999
MAX_ERRORS = 6  # of the attempts to connect, as evidence


def report_stale_copies(store: Store) -> list[Finding]:
    """Return a finding for each promotion of a stale copy."""
    return [_report_divergence(store, one) for one in list_divergences(store)]


def list_told_events(store: Store) -> set[int]:
    """Return the events that those findings account for."""
    return {line.event.id for one in list_divergences(store) for gap in one.gaps for line in gap.lines}


def describe_gap(store: Store, events: Collection[int], at: float | None) -> dict[str, str]:
    """Return the values for the last gap that one of these events began; of two nodes, the primary tells it."""
    gaps = list_gaps(store)
    gap = next((one for one in reversed(gaps) if one.first.event.id in events), None)
    if gap is None:
        return {}
    is_primary = gap.primary_since is not None
    peers = (one for one in gaps if (one.node, one.first.resource) == (gap.peer, gap.first.resource))
    if not is_primary and any(one.primary_since and (one.covers(gap.began) or gap.covers(one.began)) for one in peers):
        return {}
    with told_on(at):
        values = _describe_span(gap.began, gap.ended) | {"peer": gap.peer or PEER}
    if is_primary and not has_third_copy(store, gap):
        values["writer"] = gap.node
    return values | ({"last primary": values["peer"]} if gap.was_peer_primary else {})


def _describe_span(began: float, ended: float | None) -> dict[str, str]:
    return {"off since": clock(began)} if ended is None else {"off from": clock(began), "off until": clock(ended)}


def _report_divergence(store: Store, found: Divergence) -> Finding:
    gap, split = found.gaps[0], found.find_line(*SPLIT, RESOLVED)
    name, at = gap.first.resource, found.promoted or (split or gap.first).ts
    with told_on(at):
        values = _describe_divergence(found)
    when = f" at {clock(at)}" if found.promoted else ""
    outcome = f"; DRBD found a split brain at {clock(split.ts)}" if split else ""
    lines = (
        *(one.find_line(*SPLIT) for one in found.gaps),
        *(line for one in found.gaps for line in (one.error, one.first)),
        found.ahead.find_line("drbd.generation_started") if found.ahead else None,
        found.find_line(RESOLVED),
        *[line for one in found.gaps for line in one.lines if line.event.kind == "drbd.connection_failed"][:MAX_ERRORS],
    )
    unresolved = "stale-copy-detected" if found.find_line(*SPLIT) else "stale-copy"
    texts = find_table("RSC809").variants["resolved" if found.ended else unresolved]
    return Finding(
        None,
        f"{found.stale or 'The peer'} was promoted with a stale copy of DRBD resource {name}{when}{outcome}.",
        at=at,
        evidence=(*([] if found.proof is None else [found.proof]), *(line.event.id for line in lines if line)),
        nodes=tuple(filter(None, (found.stale, found.writer))),
        severity="error" if found.ended else None,
        confidence=0.9 if split or len(found.gaps) > 1 else 0.7,
        explanation=texts["why"],
        advice=texts["advice"],
        extra=values,
        resources=tuple(dict.fromkeys((name, *(row.resource for row in list_moved(store, found))))),
        variant="stale-copy-unfenced" if read_resources(store).get(name, Resource()).lacks_fencing else "stale-copy",
    )


def _describe_divergence(found: Divergence) -> dict[str, str]:
    gap = found.gaps[0]
    values = {
        "resource": gap.first.resource,
        "writer": found.writer or PEER,
        "stale": found.stale or PEER,
        "writing": _describe_writing(found),
        "parting": "lost its replication link" if gap.is_broken else "was disconnected",
        "lacking": "" if found.ended else found.stale or PEER,
        "discarded": found.find_discarded(),
    }
    return _describe_span(gap.began, found.ended) | {name: value for name, value in values.items() if value}


def _describe_writing(found: Divergence) -> str:
    """Return when the first primary could write alone, and how much it changed."""
    ahead = found.ahead
    since = clock((ahead.primary_since if ahead else None) or found.gaps[0].began)
    roles = [line for line in ahead.lines if "role" in line.changes] if ahead else []
    is_over = bool(roles) and roles[-1].get_new("role") == "Secondary"
    span = f"from {since} to {clock(roles[-1].ts)}" if is_over else f"after {since}"
    if not (kib := found.missing_kib):
        return span
    size = f"{kib} KiB" if kib <= MAX_KIB else f"{ceil(kib / 1024):,} MiB"
    return f"{span} ({size} out of sync)"
