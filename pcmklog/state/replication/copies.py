"""Which copies of replicated data may differ when the logs end, and what is known of each."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import TYPE_CHECKING, Literal, NamedTuple

from pcmklog.common.windows import DATABASE_MONITOR_S
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.parsers.software.declarations import fill_arguments
from pcmklog.parsers.software.facts import Software, find_software
from pcmklog.state.hana.attributes import is_database
from pcmklog.state.hana.takeover import list_lapses
from pcmklog.state.membership.retired import find_retired_nodes
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.placement.history import find_input, load_latest_cib, load_placement
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.lags import SECONDARY_SETTLING_S, list_behind, list_lags
from pcmklog.state.replication.primaries import list_manual_promotions
from pcmklog.state.replication.signs import index_signs
from pcmklog.state.replication.takeovers import list_takeovers
from pcmklog.state.resources.places import Place, find_places, read_service_history
from pcmklog.state.resources.tables import Run, index_services
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.observations import list_observations
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource
    from pcmklog.state.placement.explain import Placement

Standing = Literal["primary", "promoted by hand", "told to promote", "former primary", "unknown", "behind", "secondary"]
"""`told to promote` is a logged command without a sign of its effect.  An `unknown` copy is down, and may have been the
primary."""
WRITERS = ("primary", "promoted by hand", "told to promote")
HANA_STANDINGS: Mapping[str, Standing] = {
    "unregistered": "former primary", "waits": "former primary", "two-primaries": "promoted by hand",
    "not-in-sync": "behind", "stale-hook": "behind", "hook-differs": "behind",
}  # fmt: skip


class Copy(NamedTuple):
    """The copy on a node, and `since` when it has had its standing."""

    node: str
    standing: Standing
    since: float | None = None


class CopySet(NamedTuple):
    """The copies of the data of one resource; `arguments` fill the steps in the file of its `software`."""

    resource: str
    software: Software
    copies: Sequence[Copy]
    arguments: Mapping[str, str]
    is_split: bool = False  # the copies have met again, and the software has refused to connect them

    @property
    def writers(self) -> list[Copy]:
        """The copies that may take writes now, that of the cluster first."""
        return [copy for standing in WRITERS for copy in self.copies if copy.standing == standing]

    @property
    def rivals(self) -> list[Copy]:
        """The copies that may have writes which the first writer lacks, the latest first."""
        former = [copy for copy in self.copies if copy.standing in ("former primary", "unknown")]
        return [*self.writers[1:], *sorted(former, key=lambda copy: -coalesce(copy.since, -inf))]

    @property
    def may_differ(self) -> bool:
        """Whether a start, a promotion or a demotion can discard writes."""
        return bool(self.rivals) or any(copy.standing == "behind" for copy in self.copies)

    @property
    def is_only_behind(self) -> bool:
        """Whether the same primary has run since before each secondary fell behind, so that no copy has diverged."""
        if self.rivals or [copy.standing for copy in self.writers] != ["primary"]:
            return False
        promoted = coalesce(self.writers[0].since, -inf)
        return all(promoted <= coalesce(copy.since, -inf) for copy in self.copies if copy.standing == "behind")


@once
def list_differing_copies(store: Store) -> list[CopySet]:
    """Return the resources whose copies may differ at the end of the bundle."""
    found = [
        CopySet(name, software, _list_copies(store, name, software), _fill(software, index_databases(store).get(name)))
        for name, software in _list_promotable(store)
        if _has_data(software)
    ]
    if not any(copies.software.provides == "hana" for copies in found):
        found += _list_hana_systems(store)
    return [copies for copies in (*found, *_list_drbd_resources(store)) if copies.may_differ]


def list_differing_in_cib(placement: Placement) -> list[CopySet]:
    """Return the same for a CIB without logs."""
    resources = (placement.cib.resources[name] for name, state in placement.resources.items() if state.is_promotable)
    found = (
        CopySet(rsc.id, rsc.software, [*_read_cib(placement, rsc.id)], _fill(rsc.software, rsc))
        for rsc in resources
        if rsc.kind == "primitive" and rsc.meta.number("promoted-max", 1) == 1 and _has_data(rsc.software)
    )
    return [copies for copies in found if copies.may_differ]


def list_replicated(cib: Cib) -> list[str]:
    """Return the resources that keep a copy of their data on each node."""
    promotable = (rsc for rsc in cib.resources.values() if rsc.kind == "primitive" and rsc.is_promotable)
    return [rsc.id for rsc in promotable if rsc.agent_type != "Stateful"]


def _has_data(software: Software) -> bool:
    """Return whether the roles of a promotable resource tell how its data stand; DRBD has its own account of that."""
    return software.provides != "drbd" and bool(software.replication or not software.name)


def _fill(software: Software, resource: Resource | None) -> dict[str, str]:
    return fill_arguments(software, resource) if resource else {}


def _list_promotable(store: Store) -> Iterator[tuple[str, Software]]:
    """Yield the resources with one primary; without a CIB, all that the logs or status output show in a role."""
    if load_latest_cib(store):
        yield from ((name, resource.software) for name, resource in index_databases(store).items())
        return
    names = [name for name, row in index_services(store).items() if row.form == "promotable"]
    for observation in list_observations(store):
        shown = observation.resources.items()
        names += (name for name, own in shown if any(each.is_promoted or each.is_unpromoted for each in own))
    yield from ((name, guess_software(store, name)) for name in dict.fromkeys(names))


def guess_software(store: Store, resource: str) -> Software:
    """Return the file for a resource without a CIB: by its agent in status output, or else by its name."""
    shown = (fact.action for fact in list_status_facts(store) if (fact.subject, fact.name) == ("resource", resource))
    if agent := next(filter(None, shown), None):
        return find_software(agent)
    if is_database(store, resource):
        return find_software("hana")
    return find_software("drbd" if "drbd" in resource.lower() else "")


def _list_copies(store: Store, name: str, software: Software) -> list[Copy]:
    """Return a copy for each node; of several witnesses, the later one here knows better."""
    place = find_places(store).get(name, Place("unknown"))
    if place.state == "removed":
        return []
    newest = find_input(store)
    placement = load_placement(store, newest.source) if newest else None
    witnessed = (
        *(Copy(node, "unknown") for node in (*_list_failed_nodes(store, name), *_list_replaced_nodes(store, name))),
        *(copy for copy in (_read_cib(placement, name) if placement else ()) if copy.standing == "unknown"),
        *(Copy(node, "secondary" if place.promoted else "unknown") for node in place.nodes),
        *(Copy(node, "primary") for node in place.promoted),
        *_follow_runs(store, name, place),
    )
    copies = {copy.node: copy for copy in witnessed}
    stated = (*_list_behind(store, name), *(_list_hana_copies(store) if software.provides == "hana" else ()))
    for copy in stated:
        if copy.node not in copies or copies[copy.node].standing in ("secondary", "unknown", "behind"):
            copies[copy.node] = copy
    copies |= {copy.node: copy for copy in _list_promoted_by_hand(store, name, place)}
    if not place.nodes and _was_stopped_in_order(store, name, [*copies.values()]):
        return []
    return [copy for node, copy in sorted(copies.items()) if node not in find_retired_nodes(store)]


def _read_cib(placement: Placement, name: str) -> Iterator[Copy]:
    """Yield the copies by the status in a CIB, which does not tell what role a lost one had."""
    if (state := placement.resources.get(name)) is None or not placement.cib.has_status:
        return
    well = [node for node in state.running_on if node not in state.failed_on]
    lost = {failure.node for failure in state.failures}.union(state.failed_on)
    lost |= placement.status.fail_counts.get(name, {}).keys() - {*well}
    if len(well) == 1 and not lost:
        lost = {node for node, own in placement.nodes.items() if own.kind == "cluster" and not own.is_online}
    for node in sorted({*well, *lost}):
        is_known = node in well and state.promoted_on
        yield Copy(node, ("primary" if node in state.promoted_on else "secondary") if is_known else "unknown")


def _list_failed_nodes(store: Store, name: str) -> Iterator[str]:
    """Yield the nodes on which a start failed, or status output lists a failure."""
    starts = (row for row in read_witnesses(store).operations if (row.resource, row.task) == (name, "start"))
    yield from (row.node for row in starts if row.result and not row.ok)
    shown = (fact for fact in list_status_facts(store) if (fact.subject, fact.name) == ("operation", name))
    yield from (fact.node for fact in shown if fact.node)


def _list_replaced_nodes(store: Store, name: str) -> Iterator[str]:
    """Yield the nodes that are out since before the first logged promotion, which may have replaced them."""
    reigns = [run for run in read_service_history(store).runs.get(name, ()) if run.role == "promoted"]
    first = min((coalesce(run.since, -inf) for run in reigns), default=-inf)
    for node, state in find_node_states(store).items():
        is_out = state.absence is not None and state.absence.rejoined is None and state.absence.left <= first
        if is_out and node not in find_remote_nodes(store):
            yield node


def _follow_runs(store: Store, name: str, place: Place) -> Iterator[Copy]:
    """Yield the standing that the logged roles leave each node in."""
    runs = read_service_history(store).runs.get(name, ())
    reigns = [run for run in runs if run.role == "promoted"]
    for node, own in group_rows(runs, "node").items():
        last = next((run for run in reversed(own) if run.role == "promoted"), None)
        if node in place.promoted:
            yield Copy(node, "primary", last.since if last and last.until is None else None)
        elif last and not (_has_followed(store, last, own, reigns) or (last.until is None and place.promoted)):
            yield Copy(node, "former primary", last.until)
        elif last and last.until is None and node not in place.nodes:
            yield Copy(node, "former primary")
        elif reigns:
            yield Copy(node, "secondary")


def _has_followed(store: Store, reign: Run, own: Sequence[Run], reigns: Sequence[Run]) -> bool:
    """Return whether a former primary has run beside a later one, and nothing says that it never caught up."""
    ended = coalesce(reign.until, inf)
    last_run = next((run for run in reversed(own) if run.role == "started"), None)
    later = next((run for run in reigns if run.node != reign.node and coalesce(run.until, inf) > ended), None)
    if last_run is None or later is None:
        return False
    since = max(ended, later.first_seen)
    if last_run.first_seen <= ended:  # it was only demoted, perhaps on the way to a stop
        since += DATABASE_MONITOR_S
    state = find_node_states(store).get(reign.node)
    is_apart = state is not None and state.state == "separated" and last_run.until is None
    signs = [sign for sign in index_signs(store).get(reign.resource, ()) if sign.node == reign.node]
    lasting = (first.ts for first, end in list_behind(signs) if end == inf)
    is_stuck = next(lasting, inf) < max(since, last_run.first_seen) + SECONDARY_SETTLING_S
    return coalesce(last_run.until, inf) > since and not (is_apart or is_stuck)


def _list_behind(store: Store, name: str) -> Iterator[Copy]:
    """Yield the secondaries that do not follow the primary, or did not when the last one was lost."""
    end = coalesce(find_coverage(store).find_end(), inf)
    for lag in (lag for lag in list_lags(store) if lag.resource == name and lag.until is None):
        if not lag.is_restart or end - lag.since > SECONDARY_SETTLING_S:
            yield Copy(lag.node, "behind", lag.since)
    for takeover in list_takeovers(store):
        is_open = takeover.outage.resource == name and takeover.outage.ended is None
        if is_open and takeover.sign and takeover.sign.shows == "behind":
            yield Copy(takeover.sign.node, "behind", takeover.sign.ts)


def _list_promoted_by_hand(store: Store, name: str, place: Place) -> Iterator[Copy]:
    """Yield the copies that became primary without the cluster, which has not started or adopted them since."""
    history = read_service_history(store)
    taken = [row for task in ("start", "promote") for row in history.list_successes(name, task)]
    for found in (found for found in list_manual_promotions(store) if found.resource == name):
        if place.promoted == (found.node,) or any(row.node == found.node and row.ts > found.at for row in taken):
            continue
        runs = [run for run in history.runs.get(name, ()) if run.node == found.node]
        if any(run.role == "promoted" and run.until and run.until > found.at for run in runs):
            continue  # the cluster has seen that role end
        if ends := [run.until for run in runs if run.until and run.until > found.at]:
            yield Copy(found.node, "former primary" if found.is_seen else "unknown", min(ends))
        else:
            yield Copy(found.node, "promoted by hand" if found.is_seen else "told to promote", found.at)


def _was_stopped_in_order(store: Store, name: str, copies: Sequence[Copy]) -> bool:
    """Return whether the cluster stopped the only primary with its secondaries, while all nodes were in touch."""
    last = {run.node: run for run in read_service_history(store).runs.get(name, ()) if run.role == "started"}
    standings = [copy.standing for copy in copies if copy.standing != "secondary"]
    is_split = any(state.state == "separated" for state in find_node_states(store).values())
    is_clean = all(run.ending == "stopped" for run in last.values()) and not any(_list_failed_nodes(store, name))
    return standings == ["former primary"] and len(last) > 1 and is_clean and not is_split


def _list_hana_copies(store: Store, sid: str | None = None) -> Iterator[Copy]:
    for lapse in (lapse for lapse in list_lapses(store) if not lapse.is_over and sid in (None, lapse.sid)):
        obstacle = lapse.obstacle
        if standing := HANA_STANDINGS.get(obstacle.reason):
            is_dated = lapse.is_begin_seen and standing == "behind"
            yield Copy(obstacle.node or "the secondary site", standing, lapse.since if is_dated else None)
            yield from [Copy(obstacle.primary, "primary")] if obstacle.primary and sid is not None else ()


def _list_hana_systems(store: Store) -> Iterator[CopySet]:
    """Yield the systems of which the bundle has only the attributes."""
    for sid in dict.fromkeys(lapse.sid for lapse in list_lapses(store)):
        copies = [*dict.fromkeys(_list_hana_copies(store, sid))]
        arguments = {"sidadm": f"{sid}adm"} if sid else {}
        yield CopySet(f"SAP HANA {sid.upper()}".strip(), find_software("hana"), copies, arguments)


def _list_drbd_resources(store: Store) -> Iterator[CopySet]:
    """Yield those with a stale promotion, or a peer that is cut off; after a mere crash DRBD knows what to copy."""
    if not store.has("drbd.connection"):
        return
    from pcmklog.state.replication import divergences, gaps  # noqa: PLC0415 - only DRBD needs them

    found: dict[str, list[Copy]] = {}
    refused: set[str] = set()
    away = {node for node, state in find_node_states(store).items() if state.state not in ("member", "separated")}
    for gap in (gap for gap in gaps.list_gaps(store) if gap.ended is None):
        peer = gap.peer or "its peer"
        if gap.find_line(*gaps.SPLIT):
            found[gap.first.resource] = [Copy(gap.node, "unknown"), Copy(peer, "unknown")]
            refused.add(gap.first.resource)
        elif gap.was_primary and gap.is_broken and gap.peer and gap.peer not in away:
            writer = Copy(gap.node, "former primary" if gap.node in away else "primary")
            found.setdefault(gap.first.resource, [writer, Copy(peer, "behind", gap.began)])
    for split in (split for split in divergences.list_divergences(store) if split.ended is None):
        kept, stale = split.writer or "its peer", split.stale or "its peer"
        promoted = {node for place in find_places(store).values() for node in place.promoted}
        if promoted == {kept}:  # the cluster never gave it up
            found[split.gaps[0].first.resource] = [
                Copy(kept, "primary"),
                Copy(stale, "promoted by hand", split.promoted),
            ]
        else:
            found[split.gaps[0].first.resource] = [
                Copy(kept, "former primary"),
                Copy(stale, "primary", split.promoted),
            ]
    for name, own in found.items():
        yield CopySet(name, find_software("drbd"), own, {"drbd resource": name}, is_split=name in refused)
