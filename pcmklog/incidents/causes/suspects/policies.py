"""Why was a failed service not recovered?  A setting told the cluster to leave it alone, or to keep it stopped."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING

from pcmklog.common.windows import LEFT_DOWN_S, NOTABLE_WAIT_S, SAME_MOMENT_S
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.judging.rulings import NOTED, PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, WhoSet
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.model import Line
from pcmklog.state.config.origins import find_origin
from pcmklog.state.config.properties import find_maintenance
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.resources.blocked import find_blockage
from pcmklog.store import Row

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib
    from pcmklog.state.placement.explain import Reason

IN_MAINTENANCE = "ended-in-maintenance"
MAX_OUTAGES, MAX_HOLDS = 4, 2


def list_holds(case: Case) -> Iterable[Suspect]:
    """Return the settings for which a failed service stayed down; its failure is then only the trigger."""
    reported = {name for one in case.findings if find_blockage(case.store, one) for name in one.resources}
    failed = {name for one in case.findings if one.operation for name in one.resources}
    rows = [row for row in case.incident.outages if row.cause == "failed" or row.resource in failed]
    rows = [row for row in rows if row.resource not in reported and not row.is_removed]
    waited = [row for row in rows if (row.ended or inf) - (row.noticed or row.latest) >= LEFT_DOWN_S]
    found = {ids: suspect for row in waited[:MAX_OUTAGES] for ids, suspect in _explain_outage(case, row)}
    return [*found.values()][:MAX_HOLDS] or [*_list_past_maintenance(case, rows)][:1]


def _list_past_maintenance(case: Case, outages: Iterable[Row]) -> Iterator[Suspect]:
    """Yield the maintenance mode in which a service ended, and whose end let the cluster recover it."""
    for row in (row for row in outages if row.ended and row.ended - row.began >= NOTABLE_WAIT_S):
        mode = find_maintenance(case.store, row.began)
        if mode and mode == find_maintenance(case.store, row.began + NOTABLE_WAIT_S) != find_maintenance(
            case.store, row.ended
        ):
            support = cite("inferred", mode.proof, mode.ts)
            claim = Concluded(kind=IN_MAINTENANCE, values=(("resource", row.resource),), **support)
            origin = WhoSet(("cib-bootstrap-options-maintenance-mode",), row.began, None)
            yield Suspect(PROVEN, [claim], [make_remedy(IN_MAINTENANCE, row.resource)], questions=[origin])


def list_unfenced_stops(case: Case) -> Iterator[Suspect]:
    """Yield that fencing is disabled, where only status output shows the failed stop that blocks a resource."""
    proofs = {proof for one in case.findings if one.operation == "stop" for proof in one.evidence}
    if not proofs or not all(isinstance(proof, Line) for proof in proofs):
        return
    from pcmklog.state.resources.unfenced_stops import find_unfenced_stops  # noqa: PLC0415 - only for a failed stop

    for stop, setting in [*find_unfenced_stops(case.store, proofs)][:MAX_HOLDS]:
        values = {"resource": stop.name, "node": stop.node or ""}
        claim = Concluded(kind="unfenced-stop", values=tuple(values.items()), **cite("inferred", setting))
        steps = [
            make_remedy(entry, f"{entry} {stop.name}", values) for entry in ("unfenced-stop", "fence-failed-stops")
        ]
        yield Suspect(PROVEN, [claim], steps)


def _explain_outage(case: Case, outage: Row) -> Iterator[tuple[tuple[str, ...], Suspect]]:
    """Yield each hold in the CIB in which the cluster waited, with the ids of its setting."""
    from pcmklog.state.placement import holds  # noqa: PLC0415 - only a long outage needs it

    store, failed = case.store, outage.noticed or outage.latest
    used = find_input(store, None if outage.ended is None else (failed + outage.ended) / 2)
    placement = (
        load_placement(store, used.source) if used and (used.ts or inf) >= outage.began - SAME_MOMENT_S else None
    )
    if used is None or placement is None or outage.resource not in placement.resources:
        return
    for reason in holds.list_holds(placement, outage.resource):
        origin = find_origin(store, reason.ids, used.ts)
        if reason.kind in holds.SETTINGS and origin and origin.ts > failed:  # somebody's reaction to the failure
            continue
        line = placement.cib.line_of(reason.ids[0]) if reason.ids else 0
        support = cite("inferred", Line(used.source, line or placement.cib.resources[outage.resource].line))
        if reason.kind in (holds.FAILED_STOP, holds.THRESHOLD):  # there the failure itself has to be understood
            yield (
                (reason.kind,),
                Suspect(NOTED, [NoPlace(role="worse", reason=reason, effect="no recovery", **support)]),
            )
        else:
            claim, remedy = NoPlace(reason=reason, **support), _lift_hold(case, placement.cib, reason)
            ruling, origin_of = PROVEN, WhoSet(reason.ids, failed, None)
            yield reason.ids, Suspect(ruling, [claim], [remedy] if remedy else (), questions=[origin_of])


def _lift_hold(case: Case, then: Cib, reason: Reason) -> Remedy | None:
    """Return the step that takes a setting back, unless the newest CIB no longer has it."""
    from pcmklog.state.placement import holds, remedies  # noqa: PLC0415 - only a long outage needs them

    newest, about = case.load_cib() or then, f"{reason.kind} of {reason.resource}"
    old, new = (cib.elements.get(reason.ids[0]) if reason.ids else None for cib in (then, newest))
    if old and not (new and new.attributes == old.attributes):
        return None
    values = {"resource": reason.resource}
    if reason.kind != holds.POLICY:
        step = remedies.lift_step(reason, newest)
        return Remedy(about, step, values, follows=reason.resource) if step else None
    entry = "restart-on-failure" if reason.subject == reason.ids[0] else "remove-failure-policy"
    remedy = make_remedy(entry, about, values | {"operation": reason.ids[0], "element": reason.ids[0]})
    return replace(remedy, follows=reason.resource)
