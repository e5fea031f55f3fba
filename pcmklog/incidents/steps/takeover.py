"""The step that protects the data of a former primary; it comes before any cleanup or start."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from math import inf
from typing import NamedTuple

from pcmklog.incidents.diagnosis.catalogue import get_step
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.primaries import find_second_primary
from pcmklog.state.replication.takeovers import find_rival, list_takeovers
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store


class Precaution(NamedTuple):
    """The template of the step for the copy of a `resource` on a `node`, which `is_newest` if nothing took over."""

    resource: str
    node: str
    step: str
    values: Mapping[str, str]
    is_newest: bool = False
    is_off: bool = False


def list_precautions(store: Store, report: IncidentReport) -> Iterator[Precaution]:
    """Yield one for each primary of an incident that has not run since it went down, and for a second primary."""
    for claim in report.takeovers:
        outage, is_last = claim.takeover.outage, claim.takeover == _find_last(store, claim.takeover.outage.resource)
        if claim.takeover.is_back or not is_last:
            continue
        if successor := claim.takeover.successor:
            yield from _protect_former(store, outage.resource, outage.source, successor)
        elif outage.ended is None and not outage.unseen_on and (rival := find_rival(store, outage)):
            last = _protect_last(store, outage.resource, rival.primary, rival.node)
            yield last._replace(step=f"{get_step('save-both-primaries')}\n{last.step}")
        elif outage.ended is None and not outage.unseen_on and (sign := claim.takeover.sign):
            yield _protect_last(store, outage.resource, outage.source, sign.node)
    for second in filter(None, (find_second_primary(store, one) for one in report.findings)):
        runs = (run for run in list_runs(store) if (run.resource, run.node) == second[:2])
        if not any(second.at < (run.since or -inf) and run.ending != "failed" for run in runs):
            yield from _protect_former(store, second.resource, second.node, second.primary)


def _find_last(store: Store, resource: str) -> object:
    return [one for one in list_takeovers(store) if one.outage.resource == resource][-1]


def _protect_former(store: Store, resource: str, node: str, primary: str) -> Iterator[Precaution]:
    if step := index_databases(store)[resource].software.replication.get("former_primary"):
        values, is_off = {**_list_values(store, resource, node), "primary": primary}, _is_off(store, node)
        yield Precaution(
            resource, node, f"{step} {get_step('former-primary-off')}" if is_off else step, values, is_off=is_off
        )


def _is_off(store: Store, node: str) -> bool:
    return (state := find_node_states(store).get(node)) is not None and state.state == "down"


def _protect_last(store: Store, resource: str, node: str, secondary: str) -> Precaution:
    own = index_databases(store)[resource].software.replication
    is_off = _is_off(store, node)
    step = get_step("last-primary-off" if is_off else "last-primary")
    values = {**_list_values(store, resource, node), "secondary": secondary}
    return Precaution(
        resource, node, "\n".join(filter(None, (step, own.get("last_primary")))), values, is_newest=True, is_off=is_off
    )


def _list_values(store: Store, resource: str, node: str) -> dict[str, str]:
    database, values = index_databases(store)[resource], {"resource": resource, "node": node}
    for name, form in database.software.arguments.items():
        with suppress(KeyError):
            values[name] = form.format_map({key: one.value for key, one in database.parameters.items()}).lower()
    return values
