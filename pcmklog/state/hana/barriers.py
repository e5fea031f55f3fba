"""What keeps Pacemaker from promoting a secondary whose attributes are in order, by the CIB and by status output."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.model import Line
from pcmklog.parsers.cib.values import PROMOTED
from pcmklog.state.attributes.witnesses import CIB
from pcmklog.state.hana.attributes import guess_sid, is_database
from pcmklog.state.hana.own_view import OwnView, list_own_views
from pcmklog.state.hana.takeover import Secondary, list_synced_secondaries
from pcmklog.state.placement.history import SCHEDULER_INPUT, Input, explain_cib, find_input, load_placement
from pcmklog.state.status.status_facts import Stated, group_by_snapshot
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

Kind = Literal["unmanaged", "barred", "maybe-barred"]
SAME_STATE_S = 60.0  # in which a collector runs its status commands
AWAY = {"standby": "in standby", "offline": "offline", "unclean": "unclean", "pending": "pending"}


class Barrier(NamedTuple):
    """Why the database is not promoted on `node`, or with None anywhere.

    One that is not `is_current` stands in an older output than the attributes, and may be gone.
    """

    reason: Kind
    node: str | None
    text: str
    proofs: tuple[int | Line, ...]
    tool: str
    is_current: bool = True


def list_ready_secondaries(store: Store) -> list[Secondary]:
    """Return the secondaries that are in sync, and against which neither Pacemaker nor HANA itself shows anything."""
    free = (secondary for secondary, barrier in judge_secondaries(store) if barrier is None)
    return [secondary for secondary in free if not find_contradiction(store, secondary)]


def find_contradiction(store: Store, secondary: Secondary) -> OwnView | None:
    """Return what HANA itself says against the attributes; a host of a scale-out site may be a spare one."""
    alone = [site.hosts[0] for site in (secondary.site, secondary.primary) if len(site.hosts) == 1]
    views = (view for view in list_own_views(store) if secondary.sid in (view.sid, ""))
    return next((view for view in views if view.node in alone or view.fault != "host-down"), None)


@once
def judge_secondaries(store: Store) -> list[tuple[Secondary, Barrier | None]]:
    """Return each secondary that is in sync, with what bars it."""
    return [(secondary, _find_barrier(store, secondary)) for secondary in list_synced_secondaries(store)]


def _find_barrier(store: Store, secondary: Secondary) -> Barrier | None:
    source = find_input(store)
    placement = load_placement(store, source.source) if source else None
    barriers = [*_ask_status(store, secondary)]
    if source and placement:
        if source.kind != SCHEDULER_INPUT:  # it has the scores that status output omits
            barriers = [barrier for barrier in barriers if barrier.reason != "maybe-barred"]
        barriers[:0] = _ask_placement(store, secondary, source, placement)
    for site in (secondary.site, secondary.primary):
        for held in site.find("maintenance", "true", "on"):
            barriers.append(
                Barrier("unmanaged", None, f"{held.owner} is in maintenance", (held.proof,), secondary.tool)
            )
    # Only the host with the score can be promoted; the workers of a scale-out site are not.
    own = (barrier for barrier in barriers if barrier.node in (None, secondary.candidate))
    return min(own, key=lambda barrier: (not barrier.is_current, barrier.reason == "maybe-barred"), default=None)


def _is_own(store: Store, secondary: Secondary, resource: str, sid: str = "") -> bool:
    """Return whether a resource controls the database of this system."""
    is_same = not secondary.sid or (sid.lower() or guess_sid(resource)) in (secondary.sid, "")
    return is_same and is_database(store, resource)


def _is_current(secondary: Secondary, ts: float | None) -> bool:
    return ts is None or secondary.ts is None or secondary.ts - ts <= SAME_STATE_S


def _ask_placement(store: Store, secondary: Secondary, source: Input, placement: Placement) -> Iterator[Barrier]:
    cib = placement.cib
    if cib.has_status and not source.has_status:  # an empty status would mean that no node is there
        placement = explain_cib(replace(cib, has_status=False, has_quorum=True))
    is_current = source.kind != SCHEDULER_INPUT or _is_current(secondary, source.ts)

    def make_barrier(kind: Kind, text: str, ids: Sequence[str]) -> Barrier:
        proofs = tuple(Line(source.source, line) for line in map(cib.line_of, ids) if line)
        return Barrier(kind, None, text, proofs, CIB, is_current)

    for node in (*secondary.site.hosts, *secondary.primary.hosts):
        if node in placement.nodes and placement.nodes[node].is_in_maintenance:
            yield make_barrier("unmanaged", f"{node} is in maintenance", cib.nodes[node].attributes.ids("maintenance"))
    for name, state in placement.resources.items():
        if state.is_promotable and _is_own(store, secondary, name, cib.resources[name].parameters.text("SID")):
            for reason in placement.chain(name, PROMOTED, secondary.candidate):
                if not reason.after and reason.kind != "no-promotion-score":  # the attributes have the newest score
                    yield make_barrier("unmanaged" if reason.kind == "unmanaged" else "barred", reason.text, reason.ids)


def _ask_status(store: Store, secondary: Secondary) -> Iterator[Barrier]:
    """Yield what the newest outputs show; commands differ in what they print, so those of one time all count."""
    last = {(facts[0].proof.source, facts[0].tool): facts for facts in group_by_snapshot(store) if facts[0].tool != CIB}
    whole = (facts[0].taken for facts in last.values() if any(fact.subject == "resource" for fact in facts))
    newest = max(filter(None, whole), default=-inf)
    for facts in (facts for facts in last.values() if (facts[0].taken or inf) >= newest - SAME_STATE_S):
        for fact in facts:
            judged = _judge_node(fact, secondary) or (_is_own(store, secondary, fact.name) and _judge_resource(fact))
            if judged:
                yield Barrier(*judged, (fact.proof,), fact.tool, _is_current(secondary, fact.taken))


def _judge_node(fact: Stated, secondary: Secondary) -> tuple[Kind, str | None, str] | None:
    if (fact.subject, fact.name) == ("warning", "maintenance mode"):
        return "unmanaged", None, "the cluster is in maintenance mode"
    if fact.subject != "node" or fact.name not in (*secondary.site.hosts, *secondary.primary.hosts):
        return None
    if fact.state == "maintenance":
        return "unmanaged", None, f"{fact.name} is in maintenance"
    return ("barred", fact.name, f"{fact.name} is {AWAY[fact.state]}") if fact.state in AWAY else None


def _judge_resource(fact: Stated) -> tuple[Kind, str | None, str] | None:
    is_resource = fact.subject in ("resource", "clone")
    if is_resource and (fact.state == "unmanaged" or "maintenance" in fact.said):
        return "unmanaged", None, f"{fact.name} is {'in maintenance' if 'maintenance' in fact.said else 'unmanaged'}"
    if fact.subject == "ban":
        kind: Kind = "barred" if fact.state == "mandatory" else "maybe-barred"
        return kind, fact.node, f"the constraint {fact.action} keeps {fact.name} from being promoted on {fact.node}"
    if (fact.subject, fact.state) == ("failures", "too many") and fact.node:
        return "barred", fact.node, f"{fact.name} has reached its migration-threshold on {fact.node}"
    if fact.subject == "instance" or (is_resource and fact.node and fact.state in ("failed", "blocked")):
        return "barred", fact.node, f"{fact.name} is {fact.state if is_resource else 'stopped'} on {fact.node}"
    return ("barred", None, f"{fact.name} is disabled") if is_resource and fact.state == "disabled" else None
