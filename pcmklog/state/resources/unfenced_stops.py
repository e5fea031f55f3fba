"""Find the failed stops in status output that nothing recovers, because fencing is disabled."""

from collections.abc import Collection, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line
from pcmklog.parsers.cib.values import parse_bool
from pcmklog.state.config.properties import prove_fencing_disabled
from pcmklog.state.status.status_facts import Stated, group_by_snapshot
from pcmklog.store import Store

LISTED_PROPERTY = compile_lazily(r'[\s>]*(?:stonith|fencing)-enabled(?:: |=)"?(\w+)"?[\s\\]*')
NEAR_LINES = 500  # around status output, in which a paste may list the properties


def find_unfenced_stops(store: Store, proofs: Collection[int | Line]) -> Iterator[tuple[Stated, int | Line]]:
    """Yield those of these failed stops that the newest status still has, each with the line that disables fencing."""
    statuses = (facts for facts in reversed(group_by_snapshot(store)) if any(map(_is_of_resource, facts)))
    facts = next(statuses, [])
    for stop in (fact for fact in facts if fact.action == "stop" and fact.node and fact.proof in proofs):
        states = {fact.state for fact in facts if (fact.subject, fact.name) == ("resource", stop.name)}
        if not states or states & {"blocked", "failed"}:
            disabling = prove_fencing_disabled(store, stop.taken) or _find_listed_property(store, stop.proof)
            yield from ((stop, line) for line in disabling[:1])


def _is_of_resource(fact: Stated) -> bool:
    return fact.subject in ("resource", "operation")


def _find_listed_property(store: Store, near: Line) -> list[int | Line]:
    """Return the lines of a listing by pcs or crmsh that disable fencing; none if another one enables it."""
    first = max(1, near.line - NEAR_LINES)
    lines = enumerate(store.raw_lines(near.source, first, near.line + NEAR_LINES), first)
    values = {number: found[1] for number, text in lines if (found := LISTED_PROPERTY.fullmatch(text))}
    is_enabled = any(parse_bool(value, default=True) for value in values.values())
    return [] if is_enabled else [Line(near.source, number) for number in values]
