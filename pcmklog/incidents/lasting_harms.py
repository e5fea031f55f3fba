"""What still keeps a cluster from being whole when the logs end, whichever rule found the incident."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.resources.outside.strays import list_strays
from pcmklog.store import Store, once
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement, Reason

STOP_STRAY = "<unit> was started on <node> outside the cluster, which runs <resource> elsewhere. Stop it:\n@stop-stray"
BARRED = "Failures bar <resource> from <barred>. Once their cause is gone, clear them:\n"
CLEAN_UP, CLEAN_UP_ON_NODE, CLEAR_MOVES = "@clean-up", "@clean-up-on-node", "@clear-moves"
FAILED = ("fail-count", "hard-error", "fatal-error")
SWITCHED_OFF = ("standby", "maintenance", "unmanaged", "target-role", "stop-all")
"""Kinds of reasons: those that a cleanup lifts, and those that somebody has set for a while."""
SLACK_S = 2.0  # between a scheduler input and the line about its transition


class Harm(NamedTuple):
    """The template of the step that undoes a harm; the commands of one of the `equivalents` undo it too."""

    step: str
    values: Mapping[str, str]
    equivalents: tuple[str, ...] = ()


def list_stray_copies(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield the copies of the incident's services that run outside the cluster."""
    return (Harm(STOP_STRAY, stray._asdict()) for stray in list_strays(store, _list_resources(report)))


def list_barriers(store: Store, report: IncidentReport) -> Iterator[Harm]:
    """Yield what keeps the incident's services from a node in the last CIB: settings first, then failures."""
    resources = _list_resources(report)
    if not resources or (placement := _load_last_placement(store)) is None:
        return
    known = [name for name in resources if name in placement.resources]
    roots = [reason for name in known for reason in placement.reasons(name) if not reason.after]
    yield from _list_settings(placement, roots)
    over = (
        inf if report.incident.recovered is None else report.incident.recovered + SLACK_S
    )  # later ones are not its own
    for name in (name for name in known if not placement.cib.resources[name].is_fence_device):
        failures = [one for one in roots if one.resource == name and one.kind in FAILED and (one.at or 0.0) <= over]
        # The failures of a node that has left are forgotten when it joins.
        nodes = [node for node, state in placement.nodes.items() if state.is_online and not state.is_shutting_down]
        if barred := [node for node in nodes if any(one.node in (node, None) for one in failures)]:
            values = {"resource": name, "node": barred[0], "barred": listing(barred)}
            yield Harm(BARRED + (CLEAN_UP if barred[1:] else CLEAN_UP_ON_NODE), values, (CLEAN_UP,))


def _list_settings(placement: Placement, roots: Sequence[Reason]) -> Iterator[Harm]:
    """Yield standby, maintenance, disabled resources and the bans of moves; other constraints are the design."""
    from pcmklog.state.placement.remedies import lift_step  # noqa: PLC0415 - only a bundle with a CIB needs it

    bans = {one.id: one.resource for one in placement.cib.locations if one.id.startswith("cli-ban-")}
    for reason in {one.identity: one for one in roots if one.ids}.values():
        is_ban = reason.kind == "ban" and reason.subject in bans
        if (is_ban or reason.kind in SWITCHED_OFF) and (step := lift_step(reason, placement.cib)):
            values = {"reason": reason.text, "resource": bans.get(reason.subject, reason.resource)}
            yield Harm(f"<reason>. {step}", values, (CLEAR_MOVES,) if is_ban else ())


def _list_resources(report: IncidentReport) -> list[str]:
    """Return the resources that were down or failed."""
    failed = (name for one in report.findings if one.severity != "info" for name in one.resources)
    return [*dict.fromkeys(map(strip_instance, (*(row.resource for row in report.incident.outages), *failed)))]


@once
def _load_last_placement(store: Store) -> Placement | None:
    """Return the placement in the newest CIB with a status, unless the scheduler has seen a later state."""
    newest = find_input(store)
    if newest is None or newest.ts is None or not newest.has_status:
        return None
    is_outdated = any((event.ts or 0.0) > newest.ts + SLACK_S for event in store.events("transition.calculated"))
    return None if is_outdated else load_placement(store, newest.source)
