"""Offer a boot as the cause: it started a service before the cluster, or a remote node after the cluster."""

from collections.abc import Iterator

from pcmklog.common.windows import COMMAND_EFFECT_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.causes.questions import WhoRanUnit
from pcmklog.incidents.causes.suspects.ordering.dependencies import list_enforced_dependencies
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded, conclude
from pcmklog.state.host.boots.remote_boots import find_remote_boot
from pcmklog.state.host.boots.unit_states import list_enabling_lines
from pcmklog.state.resources.outside.second_copies import find_boot_copy
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.words import clock

OF_SETUP = ("not installed", "not configured", "invalid parameter", "insufficient privileges")
"""Results that a probe gives whether or not the service runs."""


def list_boot_copies(failure: Failure) -> Iterator[Suspect]:
    """Yield the start at boot of the copy on which a probe failed."""
    store, node = failure.store, failure.node
    if failure.operation != "probe" or not node:
        return
    if any(result in event.text.lower() for event in failure.events for result in OF_SETUP):
        return
    if (copy := find_boot_copy(store, failure.name, node, failure.at)) is None:
        yield from _list_unlogged_copy(failure, node)
        return
    values = {"node": node, "resource": failure.name, "unit": copy.unit, "time": clock(copy.ts)}
    is_second = any(
        event.fields.get("rsc") == failure.name
        and event.ts
        and -ROUNDING_S <= event.ts - failure.at <= COMMAND_EFFECT_S
        for event in store.events("resource.active_twice")
    )
    kind = "probed-second-copy" if is_second else "probed-boot-copy"
    claim = Concluded(kind=kind, values=tuple(values.items()), **cite("inferred", copy.proof, copy.ts, node))
    claims = [claim, *_list_enabling_package(failure, f"{copy.unit}.service")]
    yield Suspect(PROVEN, claims, [make_remedy("probed-boot-copy", failure.finding, values)])
    yield from list_enforced_dependencies((failure.case, WhoRanUnit(copy.unit, node, copy.ts)))


def _list_enabling_package(failure: Failure, unit: str) -> Iterator[Concluded]:
    """Yield that a package enabled a unit on the node of a failure, and on which other nodes it did the same."""
    lines = dict(list_enabling_lines(failure.store, unit))
    if failure.node in lines:
        support = cite("logged", lines[failure.node], None, failure.node)
        yield conclude("enabled-by-package", support, unit=unit, nodes=sorted(lines))


def _list_unlogged_copy(failure: Failure, node: str) -> Iterator[Suspect]:
    """Yield the cause of another probe with the same error, for a probe from before the logs."""
    store, own = failure.store, failure.finding
    if not own.quote or find_coverage(store).is_logged(node, failure.at - ROUNDING_S, failure.at).is_yes:
        return
    for other in failure.case.by_id.values():
        is_alike = (other.operation, other.resources, other.quote) == (own.operation, own.resources, own.quote)
        if is_alike and other.node and other.at and (copy := find_boot_copy(store, failure.name, other.node, other.at)):
            values = {"node": node, "peer": other.node, "unit": copy.unit}
            claim = Concluded(kind="unlogged-boot-copy", values=tuple(values.items()), **cite("inferred", copy.proof))
            yield Suspect(POSSIBLE, [claim], [make_remedy("unlogged-boot-copy", own, values)])
            return


def list_late_remote_nodes(failure: Failure) -> Iterator[Suspect]:
    """Yield the boot of a remote node whose connection failed to start, and that nothing retries the connection."""
    resource, node = failure.resource, failure.name
    if failure.operation != "start" or not (resource and resource.is_connection):
        return
    if (boot := find_remote_boot(failure.store, node, failure.subject.began, failure.at)) is None:
        return
    values = {"node": node, "resource": node, "time": clock(boot.ts)}
    kind, support = f"remote-{boot.state}", cite("inferred", boot.event, min(boot.ts, failure.at), node)
    claims = [Concluded(kind=kind, values=tuple(values.items()), **support)]
    remedies = [make_remedy(kind, node, values)]
    if not (resource.parameters.seconds("reconnect_interval") or resource.meta.seconds("failure-timeout")):
        claims.append(Concluded(kind="remote-not-retried", values=tuple(values.items()), **support))
        remedies.append(make_remedy("remote-not-retried", f"connection of {node}", values))
    yield Suspect(PROVEN, claims, remedies)
