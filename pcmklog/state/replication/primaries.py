"""The copies of a database that became primary without the cluster."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S, SLOW_OPERATION_S
from pcmklog.model import Finding, Line
from pcmklog.parsers.user_patterns import compile_pattern
from pcmklog.state.host.commands.logged import read_commands
from pcmklog.state.placement.history import find_input, load_placement
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.signs import index_signs
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

VARIANT = "two-primaries"  # of the findings


class SecondPrimary(NamedTuple):
    """From `at` on the copy on `node` took writes beside that on `primary`; `quote` is empty if a monitor found it."""

    resource: str
    node: str
    primary: str
    at: float
    proof: int | Line
    quote: str = ""


class ManualPromotion(NamedTuple):
    """A promotion that the cluster did not ask for; unless it `is_seen`, only its command is logged."""

    resource: str
    node: str
    at: float
    proof: int | Line
    is_seen: bool = True


@once
def list_manual_promotions(store: Store) -> list[ManualPromotion]:
    """Return them in order of time, whether or not another primary ran, and also in maintenance."""
    found: list[ManualPromotion] = []
    for name, database in index_databases(store).items():
        runs = [run for run in list_runs(store) if run.resource == name]
        last: dict[str, ManualPromotion] = {}
        for new in sorted(_list_promotion_signs(store, database, runs), key=lambda sign: sign.at):
            earlier = [run for run in runs if run.since is None or run.since < new.at]
            reigns = (run for run in earlier if (run.node, run.role) == (new.node, "promoted"))
            if not earlier or any(run.until is None or new.at <= run.until for run in reigns):
                continue
            if (old := last.get(new.node)) and new.at - old.at <= SLOW_OPERATION_S:
                if new.is_seen and not old.is_seen and not _was_requested(store, new):
                    found[found.index(old)] = last[new.node] = new
            elif not (_was_requested(store, new) or _is_starting(store, new)):
                found.append(new)
                last[new.node] = new
    return sorted(found, key=lambda promotion: promotion.at)


def _list_promotion_signs(store: Store, database: Resource, runs: Sequence[Run]) -> Iterator[ManualPromotion]:
    """Yield the lines and attributes that show a primary, and the commands that make one."""
    signs = [sign for sign in index_signs(store)[database.id] if sign.shows == "primary"]
    for sign in (sign for sign in signs if not sign.is_late):
        roles = [run.role for run in runs if run.node == sign.node and run.first_seen < sign.ts]
        if not (sign.is_stated and roles[-1:] == ["promoted"]):  # a lost primary keeps its attributes
            yield ManualPromotion(database.id, sign.node, sign.ts, sign.proof)
    pattern = database.software.replication.get("by_hand")
    for command in read_commands(store) if pattern else ():
        if command.node and compile_pattern(str(pattern)).search(command.text):
            is_listed = any(sign.is_late and sign.node == command.node and sign.ts > command.ts for sign in signs)
            yield ManualPromotion(database.id, command.node, command.ts, command.proof, is_listed)


def _is_starting(store: Store, promotion: ManualPromotion) -> bool:
    """Return whether the cluster was starting that copy; an agent may start it as a primary, and demote it at once."""
    own = (row for row in read_witnesses(store).operations if (row.resource, row.node) == promotion[:2])
    return [row.result for row in own if row.task == "start" and row.ts <= promotion.at][-1:] == [None]


@once
def list_second_primaries(store: Store) -> list[SecondPrimary]:
    """Return each such time once.  In maintenance the cluster does not see whether its primary was stopped first."""
    found: list[SecondPrimary] = []
    for one in sorted(_list_candidates(store), key=lambda one: one.at):
        is_known = any(other[:2] == one[:2] and one.at - other.at <= SLOW_OPERATION_S for other in found)
        if not (is_known or _was_requested(store, one)) and _is_managed(store, one):
            found.append(one)
    return found


def find_second_primary(store: Store, finding: Finding) -> SecondPrimary | None:
    """Return the one that a finding reports."""
    own = list_second_primaries(store) if finding.variant == VARIANT else ()
    return next((one for one in own if one.proof in finding.evidence), None)


def _list_candidates(store: Store) -> Iterator[SecondPrimary]:
    for name, signs in index_signs(store).items():
        own = [run for run in list_runs(store) if run.resource == name]
        runs = [run for run in own if run.role == "promoted"]
        shown = (one for one in signs if one.shows == "primary" and not one.is_late)
        managed = (one for one in shown if any(run.node == one.node and run.covers(one.ts) for run in own))
        times = [(one.node, one.ts, one.proof, one.quote) for one in managed]
        times += ((run.node, run.first_seen, run.since_event, "") for run in runs if run.since_event)
        for node, at, proof, quote in times:
            others = (
                run for run in runs if run.node != node and run.first_seen < at and run.covers(at + SAME_MOMENT_S)
            )
            yield from (SecondPrimary(name, node, run.node, at, proof, quote) for run in others)


def _was_requested(store: Store, one: SecondPrimary | ManualPromotion) -> bool:
    """Return whether the cluster's last word on that copy was to promote it."""
    own = (row for row in read_witnesses(store).operations if (row.resource, row.node) == one[:2])
    tasks = [
        row.task
        for row in own
        if row.ts <= one.at + SAME_MOMENT_S and row.task in ("start", "promote", "demote", "stop")
    ]
    return tasks[-1:] == ["promote"]


def _is_managed(store: Store, one: SecondPrimary) -> bool:
    used = find_input(store, one.at) or find_input(store)
    placement = load_placement(store, used.source) if used else None
    return bool(placement and one.resource in placement.resources and placement.resources[one.resource].is_managed)
