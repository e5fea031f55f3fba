"""Relate the actions on the replicas of a bundle to the configuration, which names only the bundle."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.placement.explain import Placement
from pcmklog.state.reactions.model import Reaction

ADDRESS = compile_lazily(r"-ip-[\da-fA-F._]+$")
"""The end of the name that Pacemaker gives to the address of a replica."""


def lift_reaction(placement: Placement, reaction: Reaction) -> Reaction:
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
