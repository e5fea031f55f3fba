"""Find the settings that decided an action of the scheduler: with them changed, the model no longer expects it.

The scheduler's input and its planned actions are given.  `benchmarks/reactions.py` tests the answers with crm_simulate.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cib.edits import apply_edits
from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.state.placement.explain import Placement, explain
from pcmklog.state.placement.operations import Failure
from pcmklog.state.reactions import barriers
from pcmklog.state.reactions.barriers import Barriers, change_option, change_policy
from pcmklog.state.reactions.model import Constraint, Decision, Edit, Factor, OptionValue, Reaction
from pcmklog.state.reactions.pulls import Pulls
from pcmklog.state.reactions.settings import CibSettings

MAX_ROUNDS = 4  # in which a reason may show that another one had hidden
MAX_TRIED_ELEMENTS = 60_000
"""Each edit that is tried reads the CIB again; for one input, they may have so many elements in all."""
PERMITTING_PROPERTIES = ("shutdown-lock-limit", "no-quorum-policy", "startup-fencing")
PERMITTING_META = ("failure-timeout", "allow-unhealthy-nodes", "requires", "migration-threshold")
"""Options that can open a node which their default would close."""
HEALTH = ("node-health-red", "node-health-yellow", "node-health-base")

ADDRESS = compile_lazily(r"-ip-[\da-fA-F._]+$")
"""The end of the name that Pacemaker gives to the address of a replica."""


class PlanJudge:
    """Answers for the actions that the scheduler `planned` from one input, which is the file `source`."""

    def __init__(self, placement: Placement, planned: Sequence[Reaction], source: int | None = None) -> None:
        self.placement, self.settings = placement, CibSettings(placement.cib, source)
        self.pulls = Pulls(placement, self.settings, [_lift_reaction(placement, each) for each in planned])
        self._fenced = {reaction.node for reaction in planned if reaction.kind == "fence"}
        self._tried: dict[tuple[Edit, ...], Placement | None] = {(): placement}
        self._edits_left = MAX_TRIED_ELEMENTS // sum(1 for _ in placement.cib.root.walk())

    def decide(self, reaction: Reaction) -> Decision | None:
        """Return the decision on a planned action, or on `stay-down`; None if no setting is known to decide it."""
        reaction = _lift_reaction(self.placement, reaction)
        if reaction.kind == "fence":
            answers = self._list_for_fencing(reaction) if reaction.node in self.placement.nodes else ()
        elif reaction.resource in self.placement.resources:
            answers = self._list_for_resource(reaction)
        else:
            answers = self._list_for_orphan(reaction)
        for entry, factors in answers:
            if factors:
                settings = dict.fromkeys(setting for factor in factors for setting in factor.settings)
                is_tied = any(isinstance(each, Constraint) and each.scope != "location" for each in settings)
                name = "stop-tied" if entry == "stop" and is_tied else entry
                return Decision(reaction, name, (*settings,), _list_edits(factors))
        return None

    def _try_factors(self, factors: Iterable[Factor]) -> Placement | None:
        """Return the placement without some factors; None if the CIB is too large to try more."""
        edits = _list_edits(factors)
        if edits not in self._tried:
            self._edits_left -= len(edits)
            cib = apply_edits(self.placement.cib, edits) if self._edits_left >= 0 else None
            self._tried[edits] = explain(cib) if cib else None
        return self._tried[edits]

    def _select_if(self, factors: list[Factor], holds: Callable[[Placement], bool]) -> list[Factor]:
        """Return the factors if something holds without them."""
        changed = self._try_factors(factors) if factors else None
        return factors if changed and holds(changed) else []

    def _list_for_fencing(self, reaction: Reaction) -> Iterator[tuple[str, list[Factor]]]:
        node = reaction.node

        def is_clean(changed: Placement) -> bool:
            return not (changed.nodes[node].unclean_because or changed.nodes[node].is_guest_lost)

        if is_clean(self.placement):
            yield "fence", barriers.list_deadman_factors(self.placement, self.settings, node)
            return
        for factors in barriers.list_fencing_factors(self.placement, self.settings, node):
            yield "fence", self._select_if(factors, is_clean)
        if self.placement.nodes[node].kind != "guest":
            yield "fence-lost", change_option(self.settings.read_property("stonith-enabled"), "false")

    def _ignore_failures(self, failures: Sequence[Failure]) -> list[Factor]:
        """Return the on-fail of each failure; none if one is of a probe, or of a resource that Pacemaker made."""
        factors = [change_policy(self.settings, failure, "ignore") for failure in failures]
        has_probe = any((each.entry.action, each.entry.interval_ms) == ("monitor", 0) for each in failures)
        return [factor for own in factors for factor in own] if all(factors) and not has_probe else []

    def _list_for_orphan(self, reaction: Reaction) -> Iterator[tuple[str, list[Factor]]]:
        node = self.placement.nodes.get(reaction.node)
        is_orphan = reaction.resource not in (*self.placement.cib.resources, *self.placement.cib.implicit)
        if reaction.kind == "stop" and is_orphan and node and node.is_online and not node.unclean_because:
            yield "stop-orphan", change_option(self.settings.read_property("stop-orphan-resources"), "false")

    def _list_for_resource(self, reaction: Reaction) -> Iterator[tuple[str, list[Factor]]]:
        kind, resource, node = reaction.kind, reaction.resource, reaction.node
        if kind in ("start", "promote", "redefine"):
            yield "start", self._find_permission(reaction) if kind == "start" else []
            return
        if node in self._fenced and node in self.placement.nodes:
            causes = (own for entry, own in self._list_for_fencing(reaction) if entry == "fence")
            yield "leave-fenced", next(filter(None, causes), [])
        role = PROMOTED if kind == "demote" else STARTED
        state = self.placement.resources[resource]
        is_barred = bool(Barriers(self.placement, self.settings).list_reasons(resource, node, role))
        if kind in ("stop", "stay-down") and not Barriers(self.placement, self.settings).list_reasons(resource, None):
            yield "no-takeover", self._open_other_node(resource, node) if is_barred or kind != "stop" else []
        if is_barred:
            barring = self._open_node(resource, node, role)
            drawing = self.pulls.list_strong_preferences(reaction) if barring and kind == "move" else []
            yield kind, [*barring, *(each for each in drawing if each.edit not in _list_edits(barring))]
            yield from self._list_for_leaving_node(reaction)
        elif len(state.running_on) > 1 and not self.placement.cib.resources[resource].is_cloned:
            yield "second-copy", change_option(self.settings.read_meta(resource, "multiple-active"), "block")
        elif kind != "stay-down":
            yield from self._list_for_open_node(reaction)

    def _list_for_leaving_node(self, reaction: Reaction) -> Iterator[tuple[str, list[Factor]]]:
        host = self.placement.nodes.get(reaction.node)
        is_single = not self.placement.cib.resources[reaction.resource].is_cloned
        if reaction.kind == "move" and host and host.is_shutting_down and not host.unclean_because and is_single:
            lock = change_option(self.settings.read_property("shutdown-lock"), "true")
            yield "move-at-shutdown", self._select_if(lock, lambda changed: changed.is_blocked(reaction.resource))

    def _list_for_open_node(self, reaction: Reaction) -> Iterator[tuple[str, list[Factor]]]:
        """Yield the answers for a resource that may stay where it is."""
        kind, resource, node = reaction.kind, reaction.resource, reaction.node
        state = self.placement.resources[resource]
        failures = [each for each in state.failures if each.node == node and node in state.failed_on]
        if failures and kind in ("recover", "demote"):
            if kind == "recover":
                yield "recover-in-place", self._find_threshold(resource, node)
            yield kind, self._ignore_failures(failures)
        elif kind == "move" and {node, reaction.target} <= self.placement.nodes.keys():
            yield "move-allowed", self._find_permission(reaction)
            yield "move-by-score", self.pulls.list_attractions(reaction)
        elif kind not in ("recover", "move"):
            yield kind, self.pulls.list_limits(reaction) if kind != "restart" else []
            if kind == "demote":
                yield kind, self.pulls.list_promotion_ties(reaction)
                return
            yield kind, self.pulls.list_orders(resource, node)
            if kind == "stop":
                yield kind, self.pulls.list_evictions(reaction)
                yield "no-restart", self.pulls.list_unmet_orders(resource)

    def _open_node(self, resource: str, node: str | None, role: str = STARTED) -> list[Factor]:
        """Return the factors without which a resource may be on a node; none if no setting would let it."""
        found: list[Factor] = []
        placement: Placement | None = self.placement
        for _ in range(MAX_ROUNDS + 1):
            if placement is None:
                break
            settings = CibSettings(placement.cib, self.settings.source)
            more = Barriers(placement, settings).list_factors(resource, node, role)
            if more == []:
                return found
            if more is None or {*_list_edits(more)} <= {*_list_edits(found)}:
                break
            found += more
            placement = self._try_factors(found)
        return []

    def _open_other_node(self, resource: str, node: str) -> list[Factor]:
        """Return the fewest factors without which another node could take over; a standby is nobody's surprise."""
        if self.placement.cib.resources[resource].is_cloned:
            return []
        if not self.placement.is_blocked(resource):
            return self.pulls.list_lacks(resource)
        others = (name for name, state in self.placement.nodes.items() if name != node and state.is_online)
        ways = [factors for name in others if (factors := self._open_node(resource, name))]
        return min(ways, key=lambda way: (any(each.settings[0].scope == "node" for each in way), len(way)), default=[])

    def _find_threshold(self, resource: str, node: str) -> list[Factor]:
        """Return the migration-threshold that keeps a failed resource on its node, if another node could have it."""

        def can_leave(changed: Placement) -> bool:
            return bool(nodes := changed.open_nodes(resource)) and node not in nodes

        if self.placement.cib.resources[resource].is_cloned:
            return []
        threshold = self.settings.read_meta(resource, "migration-threshold")
        failures = self.placement.resources[resource].failures
        is_start = any((each.node, each.entry.action) == (node, "start") for each in failures)
        fatal = self.settings.read_property("start-failure-is-fatal") if is_start else None
        if fatal and fatal.is_default:  # the fail count is about to become INFINITY, and the next plan moves it
            return []
        return self._select_if(change_option(threshold, "1", fatal), can_leave)

    def _find_permission(self, reaction: Reaction) -> list[Factor]:
        """Return an option with whose default a resource could not have gone to its target."""
        resource, target = reaction.resource, reaction.target

        def is_closed(changed: Placement) -> bool:
            was_clean = (name for name, state in self.placement.nodes.items() if not state.unclean_because)
            return target not in changed.open_nodes(resource) or any(
                changed.nodes[n].unclean_because for n in was_clean
            )

        properties = map(self.settings.read_property, (*PERMITTING_PROPERTIES, *HEALTH))
        metas = (self.settings.read_meta(resource, name) for name in PERMITTING_META)
        for setting in (*metas, *properties) if target in self.placement.open_nodes(resource) else ():
            is_tried = setting is not None and self._may_permit(setting, reaction)
            reset = change_option(setting, setting.default or "") if setting and is_tried else []
            if factors := self._select_if(reset, is_closed):
                return factors
        return []

    def _may_permit(self, setting: OptionValue, reaction: Reaction) -> bool:
        """Return whether an option is worth a trial: most clusters have some of these, and few plans need them."""
        cib, nodes = self.placement.cib, self.placement.nodes.values()
        match "" if setting.is_default else setting.name:
            case "failure-timeout" | "migration-threshold":
                attributes = cib.nodes[reaction.target].attributes
                return any(name.startswith(f"fail-count-{reaction.resource}") for name in attributes)
            case "no-quorum-policy":
                return not cib.has_quorum
            case "startup-fencing" | "requires":
                return not cib.has_quorum or any(state.unclean_because or not state.is_online for state in nodes)
            case "":
                return False
        return True


def _list_edits(factors: Iterable[Factor]) -> tuple[Edit, ...]:
    return tuple(dict.fromkeys(factor.edit for factor in factors))


def _lift_reaction(placement: Placement, reaction: Reaction) -> Reaction:
    """Return an action on a part of a bundle as one on the bundle, between its hosts; any other as it is."""
    cib = placement.cib
    units = cib.units(reaction.resource) or cib.units(ADDRESS.sub("", reaction.resource))
    bundle = cib.resources.get(units[0]) if units else None
    if bundle is None or bundle.kind != "bundle":
        return reaction
    node, target = (_find_host(placement, name) for name in (reaction.node, reaction.target))
    return reaction._replace(resource=bundle.id, node=node, target=target)


def _find_host(placement: Placement, node: str) -> str:
    connection = placement.cib.implicit.get(node)
    instances = placement.status.instances.get(connection.container, ()) if connection and connection.parent else ()
    return next((instance.node for instance in instances if instance.is_active), node)
