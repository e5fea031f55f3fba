"""The token timeout that is in effect, and the time windows in seconds that the cluster's own timeouts decide.

The constants in `common/windows.py` cover the usual timeouts.  They are the lower bounds here, because the collected
configuration can be newer than the logs, and because a bundle can lack the configuration.  If the nodes' files differ,
the longest timeout counts.
"""

from collections.abc import Mapping

from pcmklog.common.windows import (
    ELECTION_S,
    FENCING_RESULT_S,
    JOIN_S,
    LOSS_DETECTION_S,
    SAME_LOSS_S,
    SAME_RESULT_S,
    STONITH_TIMEOUT_S,
)
from pcmklog.parsers.cib.values import list_property_names, parse_duration_ms
from pcmklog.parsers.options import get_option
from pcmklog.state.config.config_files import parse_number
from pcmklog.store import Row, Store, once
from pcmklog.words import version_key

CONSENSUS_PER_TOKEN = 1.2  # Corosync's default for `totem.consensus`, as a multiple of the token timeout
FENCER_ALLOWANCE = 1.2  # the fencer waits this multiple of a timeout for the node that runs the device
CONSENSUS_SETTINGS = (
    ("cmap", "runtime.config.totem.consensus"),
    ("corosync.conf", "totem.consensus"),
    ("cluster.conf", "totem.consensus"),
)


@once
def find_loss_detection_s(store: Store) -> float:
    """Return how long the peers can take to drop a silent node: the token timeout, and then the consensus timeout."""
    longest_ms = max((_find_token_and_consensus_ms(store, node.name) for node in store.table("node")), default=0.0)
    return max(LOSS_DETECTION_S, longest_ms / 1000 + SAME_LOSS_S)


@once
def find_fence_action_s(store: Store) -> float:
    """Return how long a fence device or a watchdog can take to act on a request."""
    timeouts = (_read_property_s(store, name) for name in ("fencing-timeout", "fencing-watchdog-timeout"))
    return max(STONITH_TIMEOUT_S, *timeouts)


def find_fencing_result_s(store: Store) -> float:
    """Return how long the result of a fencing operation can take."""
    return max(FENCING_RESULT_S, FENCER_ALLOWANCE * find_fence_action_s(store) + SAME_RESULT_S)


@once
def find_join_s(store: Store) -> float:
    """Return how long a starting node can take to join: the wait for an existing DC, and then an election."""
    return max(JOIN_S, _read_property_s(store, "dc-deadtime") + ELECTION_S)


def _find_token_and_consensus_ms(store: Store, node: str) -> float:
    token_ms = find_token_ms(store, node) or 0
    configured = (parse_number(store.setting(file, path, node)) for file, path in CONSENSUS_SETTINGS)
    return token_ms + next(filter(None, configured), CONSENSUS_PER_TOKEN * token_ms)


def _read_property_s(store: Store, name: str) -> float:
    """Return the longest value of a cluster property under its present or former name, or 0 if it has none."""
    rows = (row for known in list_property_names(name) for row in store.settings("cib.xml", f"property.{known}"))
    return max((parse_duration_ms(row.value or "") / 1000 for row in rows), default=0.0)


# Source of the token timeout: corosync, exec/totemconfig.c.
def find_token_ms(store: Store, node: str) -> int | None:
    """Return the timeout that a node runs with, or else the one that its configuration sets; None if it sets none."""
    if running := store.setting("cmap", "runtime.config.totem.token", node):
        return parse_number(running)
    for file in ("corosync.conf", "cluster.conf"):
        if token := store.setting(file, "totem.token", node):
            settings = {row.path: row for row in store.settings(file) if row.source == token.source}
            return compute_token_ms(store, settings) if parse_number(token) else None
    return None


def compute_token_ms(store: Store, settings: Mapping[str, Row]) -> int:
    """Return the timeout that follows from the settings of one file, given by their paths.

    Where the release is not known, the shorter default is assumed.
    """
    oldest = min((version_key(node.corosync) for node in store.table("node") if node.corosync), default=())
    token = parse_number(settings.get("totem.token")) or int(get_option("totem", "token").list_defaults(oldest)[0])
    coefficient = parse_number(settings.get("totem.token_coefficient"))
    if coefficient is None:
        coefficient = int(get_option("totem", "token_coefficient").default)
    nodes = len({path.split(".")[1] for path in settings if path.startswith("nodelist.node[")})
    # Corosync adds the coefficient for each node beyond the second.
    return token + max(0, nodes - 2) * coefficient
