"""Offer what the host had in the way of a resource: its storage, or a unit that was still waiting."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import OUTPUT_DELAY_S
from pcmklog.incidents.catalogue import get_entry, make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import Ruling, Suspect
from pcmklog.incidents.claims.base import Role, cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.failures.obstacle import Obstacle
from pcmklog.incidents.failures.subjects import Subject, describe_subject, is_operation
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.facts import STORAGE, find_software
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.membership.links import OF_GUESTS
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib


NOT_ACTIVE = compile_lazily(r"\binactive\b|\bnot running\b")
STARTING_UNITS_S = 30.0  # after a result, in which the units that were starting may still fail


def list_host_obstacles(failure: Failure) -> Iterator[Suspect]:
    """Yield the obstacles of an operation; for a fault of the storage, those of the first operation that it hit."""
    subjects = [failure.subject]
    if failure.finding.code in get_entry("storage-early").harms:
        hit = [found for found in failure.case.findings if is_operation(found) and found.node == failure.node]
        subjects += filter(None, (describe_subject(failure.store, finding) for finding in hit[:1]))
    elif not failure.is_operation:
        return
    about = failure.finding if failure.is_operation else failure.node or ""
    lists = ([*list_obstacles(failure.store, failure.cib, subject, failure.errors)] for subject in subjects)
    for obstacle in next(filter(None, lists), ()):
        values = {"node": failure.node or "the node", **obstacle.values}
        support = cite("inferred", obstacle.proof, obstacle.at, failure.node)
        claim = Concluded(kind=obstacle.entry, values=tuple(values.items()), **support)
        fix = make_remedy(obstacle.fix or obstacle.entry, about, values)
        test = replace(fix, step=get_entry(obstacle.entry).test or fix.step, prevention="")
        yield Suspect(Ruling(choose_role(obstacle)), [claim], fix=[fix], test=[test])


def choose_role(obstacle: Obstacle) -> Role:
    """Return the role of an obstacle.  Two signs prove it, and one sign makes it a possible cause."""
    count = sum(obstacle.signs.values())
    if count > 1:
        return "cause"
    return "candidate" if count else "clue"


def list_obstacles(store: Store, cib: Cib | None, subject: Subject, errors: Sequence[str]) -> Iterator[Obstacle]:
    """Yield what kept an operation from succeeding, or took the storage of a node away."""
    if subject.is_operation and subject.finding.operation == "start":
        yield from _list_waits(store, cib, subject)
    if subject.is_operation and store.has("kernel.link_up", "kernel.link_down"):
        yield from _list_link_changes(store, subject)
    if store.has("block.*", "storage.lost", "iscsi.logged_in") or subject.software.provides in STORAGE:
        from pcmklog.incidents.failures.storage import StorageFailure  # noqa: PLC0415 - only with storage

        yield from StorageFailure(store, cib, subject, errors).list_obstacles()


def _list_link_changes(store: Store, subject: Subject) -> Iterator[Obstacle]:
    """Yield the last interface whose link went down or came back while an operation hung."""
    finding, until = subject.finding, subject.until - OUTPUT_DELAY_S
    own = (row for row in find_failures(store) if row.timed_out and not {*row.events}.isdisjoint(finding.evidence))
    if (result := next(own, None)) is None:
        return
    since = until - result.timeout_s if result.timeout_s else subject.since
    changes = store.events("kernel.link_up", "kernel.link_down", node=finding.node)
    during = [one for one in changes if one.ts and since <= one.ts <= until and one.fields.get("interface")]
    for event in [one for one in during if not one.fields["interface"].startswith(OF_GUESTS)][-1:]:
        state = "came back" if event.kind == "kernel.link_up" else "went down"
        values = {"interface": event.fields["interface"], "state": state, "operation": finding.operation}
        yield Obstacle("link-in-timeout", values, {"same time": True}, event.id, event.ts)


def _list_waits(store: Store, cib: Cib | None, subject: Subject) -> Iterator[Obstacle]:
    """Yield that Pacemaker took a unit for failed which systemd had not yet begun to start."""
    finding, judged = subject.finding, subject.until - OUTPUT_DELAY_S
    name = strip_instance(finding.resources[0])
    results = (row for row in find_failures(store) if not {*row.events}.isdisjoint(finding.evidence))
    is_unit = cib and name in cib.resources and cib.resources[name].agent.startswith(("systemd:", "service:"))
    if not is_unit or subject.since != subject.began or not any(NOT_ACTIVE.search(row.reason) for row in results):
        return
    from pcmklog.state.host.boots.starting_units import list_awaited_units  # noqa: PLC0415 - seldom needed

    unit = next(iter(map_units(store).get(name, ())), "")
    skipped = (event.text for event in store.events("unit.condition_failed", node=finding.node))
    changes = read_unit_changes(store, finding.node, subject.began, judged + STARTING_UNITS_S, with_mounts=True)
    if unit and not any(unit in text for text in skipped) and (awaited := list_awaited_units(changes, unit, judged)):
        values = {"resource": name, "unit": unit, "units": listing(change.name for change in awaited)}
        is_started = any(change.unit == unit and change.action == "starting" for change in changes)
        signs = {"fits": True, "followed": len(awaited) > 1, "confirmed": is_started}
        fix = "use-nfs-agent" if find_software(unit).provides == "nfs-server" else ""
        yield Obstacle("unit-still-waiting", values, signs, awaited[0].proof, awaited[0].ts, fix)
