"""Find the rules of a zone that no file names, where the logs reach over one of its changes.

The nodes show the change by two offsets from UTC, each at a time when the zone has it: in timestamps, or beside
seconds since 1970.  Without these, a step of the timestamps by just that hour, at just that time, is taken for it.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import tzinfo
from typing import NamedTuple

from pcmklog.ingest.time.line_offsets import STAMPED
from pcmklog.ingest.time.zone_rules import MIN_WINTER_FALL_S, OffsetChange, get_offset, list_changes
from pcmklog.store import Store

MIN_AGREEING_SHARE = 0.9  # of the proofs have to agree with a zone that is known by name
MAX_QUIET_S = 960.0  # around a skipped hour; an idle DC logs every 15 minutes
WRITTEN = f"""
select node, zone, [min(local_time - zone), max(local_time - zone)] as ends from ({STAMPED})
where zone is not null group by node, zone, (local_time - zone) // 86400 order by all
"""  # noqa: S608 - constants
# What the timestamps of each node do at each change.
STEPS = f"""
with change as (select unnest(?::double[]) as shown, unnest(?::double[]) as set_to),
line as (
  select node, local_time, lag(local_time) over (partition by source, node order by line) as above
  from ({STAMPED}) where zone is null
)
select node, shown, set_to,
  bool_or(local_time >= shown and local_time < set_to) as is_refuted,
  coalesce(case when set_to < shown
    then bool_or(above - local_time > {MIN_WINTER_FALL_S} and above < shown and local_time >= set_to)
    else min(local_time) filter (local_time >= set_to) - max(local_time) filter (local_time < shown)
      <= set_to - shown + {MAX_QUIET_S}
  end, false) as is_shown
from line join change on abs(local_time - shown) <= 7200 group by node, shown, set_to order by all
"""  # noqa: S608 - constants

Sighting = tuple[float, float]
"""Seconds since 1970, and the offset from UTC that a node had then."""


class FoundRules(NamedTuple):
    """The zone that stands for the rules of a node; `is_assumed` if only a step of the timestamps shows them."""

    name: str
    is_assumed: bool


def find_rules(
    store: Store,
    zones: Mapping[str, tzinfo],
    offsets: Mapping[str, float | None],
    proofs: Mapping[str, Sequence[Sighting]],
    span: tuple[float, float],
) -> dict[str, FoundRules]:
    """Return which of some zones each node follows, of the nodes whose logs show a change.

    `offsets` has the one offset that is known of each node, if any, and `proofs` what seconds since 1970 prove of them.
    """
    changes = {name: found for name, rules in zones.items() if (found := [*list_changes(rules, *span)])}
    possible = {
        name: nodes
        for name, own in changes.items()
        if (nodes := [node for node, by in offsets.items() if by is None or any(by in one[1:] for one in own)])
    }
    if not possible:
        return {}
    written: dict[str, list[Sighting]] = {}
    for row in store.rows(WRITTEN):
        written.setdefault(row.node, []).extend((at, row.zone) for at in row.ends)
    asked = sorted({(change.local_time, change.set_to) for name in possible for change in changes[name]})
    steps = {(row.node, row.shown, row.set_to): row for row in store.rows(STEPS, *map(list, zip(*asked, strict=True)))}

    def list_steps(nodes: Iterable[str], change: OffsetChange) -> list[tuple[bool, bool]]:
        rows = (steps.get((node, change.local_time, change.set_to)) for node in nodes)
        return [(row.is_shown, row.is_refuted) for row in rows if row]

    proved: dict[str, FoundRules] = {}
    assumed: dict[str, FoundRules] = {}
    for name, nodes in possible.items():
        seen = {
            node: own
            for node in nodes
            if (own := _list_agreeing_offsets(zones[name], proofs.get(node, ()), written.get(node, ()))) is not None
        }
        if len({by for own in seen.values() for by in own}) > 1:
            proved = {node: FoundRules(name, is_assumed=False) for node, own in seen.items() if own} | proved
            continue
        for change in changes[name]:
            shown = list_steps(seen, change)
            if any(is_shown for is_shown, _ in shown) and not any(is_refuted for _, is_refuted in shown):
                assumed = dict.fromkeys(seen, FoundRules(name, is_assumed=True)) | assumed
    return assumed | proved


def _list_agreeing_offsets(rules: tzinfo, proofs: Sequence[Sighting], written: Sequence[Sighting]) -> set[float] | None:
    """Return the offsets that a node had when the zone had them; None if the node is not in that zone.

    A timestamp in UTC refutes no zone unless it is all that is known: some programs write UTC on any machine.
    """
    by_proofs, by_stamps = ([by for at, by in some if get_offset(rules, at) == by] for some in (proofs, written))
    has_local = bool(proofs) or any(by for _, by in written)
    is_refuted = any(get_offset(rules, at) != by for at, by in written if by or not has_local)
    return None if is_refuted or len(by_proofs) < MIN_AGREEING_SHARE * len(proofs) else {*by_proofs, *by_stamps}
