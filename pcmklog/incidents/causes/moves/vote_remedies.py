"""Choose the change of corosync.conf that restores the votes, and that is safe with the cluster's fencing."""

from collections.abc import Iterator, Sequence

from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.rules.checks.fenceable import find_two_node_obstacle, has_positional_keys
from pcmklog.rules.checks.setup import Setup
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.state.membership.retired import RetiredNode, find_retired_nodes
from pcmklog.store import Store
from pcmklog.words import listing


def advise_pair(store: Store, nodes: Sequence[str], entry: str) -> Remedy:
    """Return an entry that sets two_node, or what takes its place where that is not safe."""
    return _find_alternative(Setup(store), nodes) or make_remedy(entry, "nodelist", {"remaining": listing(nodes)})


def advise_setting(store: Store, config: CorosyncConfig, setting: str) -> Remedy:
    """Return the remedy for a setting that cost the quorum."""
    nodes = [node.name for node in config.nodes]
    if setting == "auto_tie_breaker":
        is_pair = len(nodes) == 2
        return (
            advise_pair(store, nodes, "replace-tie-breaker")
            if is_pair
            else make_remedy("add-deciding-vote", "nodelist")
        )
    # With fewer votes and the same expected_votes, even all nodes together may lack quorum.
    names = dict.fromkeys([setting, "expected_votes"] if config.read_option("expected_votes") else [setting])
    return make_remedy("correct-votes", "nodelist", {"remaining": listing(nodes), "name": listing(names)})


def advise_removal(store: Store, retired: Sequence[RetiredNode]) -> Iterator[Remedy]:
    """Yield the removal of nodes from the nodelist, and what the remaining ones then need."""
    setup, config, remaining = Setup(store), retired[0].config, retired[0].remaining
    is_pair = len(remaining) == 2 and not config.has_device and not config.is_on("auto_tie_breaker")
    alternative = _find_alternative(setup, remaining) if is_pair else None
    sets_two_node = is_pair and alternative is None
    settings = ["remove expected_votes"] if config.read_option("expected_votes") else []
    if (config.read_option("device.votes") or 0) >= len(remaining) > 1:  # else the device would decide alone
        settings.append(f"lower the votes of the quorum device to {len(remaining) - 1}")
    if sets_two_node:
        condition = "" if setup.placement else "if a fence device works for each node "
        settings.append(f'{condition}add "two_node: 1" to its quorum section')
    values = {
        "retired": listing(node.name for node in retired),
        "remaining": listing(remaining),
        "settings": f"; also {listing(settings)}" if settings else "; they need the same file",
        "changes": "quorum.expected_votes=" + " quorum.two_node=1" * sets_two_node,
    }
    has_keys = setup.placement is not None and has_positional_keys(setup.cib)
    entry = "remove-retired-vote-offline" if has_keys else "remove-retired-vote"
    yield make_remedy(entry, "nodelist", values)
    if alternative:
        yield alternative


def advise_listed_node(store: Store, name: str) -> list[Remedy]:
    """Return the remedies for a removed node that corosync.conf still lists; none if no remaining file does."""
    configs = (config for config in read_corosync_configs(store) if config.file.node != name)
    config = next((config for config in configs if name in config.names), None)
    if config is None:
        return []
    gone = sorted({name, *find_retired_nodes(store)})
    remaining = tuple(node for node in config.names if node not in gone)
    retired = [RetiredNode(node, config, remaining, config.names.get(node), None) for node in gone]
    return [*advise_removal(store, retired)]


def _find_alternative(setup: Setup, nodes: Sequence[str]) -> Remedy | None:
    """Return what two nodes need if, with two_node, one of them could not fence the other and carry on."""
    if setup.placement is None:
        return None
    if (answer := find_two_node_obstacle(setup, nodes)) is None:
        return None
    entry = "add-vote-for-sbd" if answer.outcome == "reset" else "fence-before-votes"
    instead = " in the place of auto_tie_breaker" if setup.corosync.is_on("auto_tie_breaker") else ""
    return make_remedy(entry, "third vote", {"reason": answer.text, "instead": f"a third node{instead}"})
