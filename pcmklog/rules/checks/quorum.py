"""Whether some nodes of the CIB have quorum without the others."""

from collections.abc import Collection

from pcmklog.rules.checks.setup import Setup, UndecidedError


def keeps_quorum(setup: Setup, left: Collection[str]) -> bool | None:
    """Return whether the nodes that are left have quorum; None without the votequorum settings that say so."""
    try:
        config = setup.corosync
    except UndecidedError:
        return None
    if not config.file.get("quorum.provider"):
        return None
    members = [name if config.find_node(name) else setup.cib.nodes[name].id for name in left]
    is_voting = not (config.has_device and any(fault.kind == "quorum device" for fault in setup.faults))
    return config.has_quorum(members, size=len(setup.cluster_nodes), has_device_vote=is_voting).is_quorate


def is_two_node(setup: Setup) -> bool:
    """Return whether corosync.conf sets two_node."""
    return setup.corosync.is_on("two_node")
