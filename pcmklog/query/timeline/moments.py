"""Resolve the one time that a question about the cluster's state or configuration is asked for."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from pcmklog.model import Finding, PcmklogError
from pcmklog.query.timeline.entries import SPAN
from pcmklog.query.timeline.time_parser import TimeContext, format_time, parse_time
from pcmklog.query.timeline.zone_hint import describe_other_zone, explain_typed_times
from pcmklog.state.placement.history import list_inputs
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.incidents.incident import Incident


def resolve_moment(store: Store, findings: Sequence[Finding], incidents: Sequence[Incident], text: str) -> float:
    """Return the time that was typed; raise PcmklogError if it is none, or lies before the bundle."""
    times = [each.ts for each in list_inputs(store) if each.ts and each.is_exact]
    times += [ts for row in store.rows(SPAN) for ts in (row.first, row.last) if ts]
    times += [incident.began for incident in incidents if incident.began]
    if not times:
        raise PcmklogError("Nothing in the bundle has a time, so --at cannot be used.")
    known = TimeContext(min(times), max(times), {each.id: each.at for each in findings}, store.zone, incidents)
    ts = parse_time(text, known)
    if ts < int(known.first):
        begin = f"{format_time(known.first, store.zone)} {store.zone.name}"
        raise PcmklogError(f"The bundle begins later, at {begin}. {describe_other_zone(store, known, [text])}".rstrip())
    explain_typed_times(store, known, [text], ts)
    return ts
