"""Determine what the build of Corosync on a node requires, and which nodes encrypt their traffic.

The version number does not decide that.  The default build of Corosync 3.2 requires encryption and knet, but a
distribution can build it like 3.1.  Only the features that Corosync logs at startup tell these builds apart.
"""

from math import inf
from typing import NamedTuple

from pcmklog.common.times import keep_dated_events
from pcmklog.database.rows import group_rows
from pcmklog.model import DatedEvent, Event
from pcmklog.state.config.config_files import ConfigFile, read_files
from pcmklog.state.membership.isolation import find_isolation, find_last_membership
from pcmklog.state.membership.unreadable_packets import list_unencrypted_packets
from pcmklog.state.releases import compatibility
from pcmklog.state.releases.installed import list_releases
from pcmklog.store import Store, once

ENCRYPTION_SETTINGS = ("totem.secauth", "totem.crypto_cipher", "totem.crypto_hash")
LEGACY_TRANSPORTS = ("udp", "udpu")


class Encryption(NamedTuple):
    """The cipher and the hash that Corosync 3 uses."""

    cipher: str
    hash: str


NO_ENCRYPTION, DEFAULT_ENCRYPTION = Encryption("none", "none"), Encryption("aes256", "sha256")


class EncryptionSplit(NamedTuple):
    """A node whose build requires encryption, and that could not communicate with unencrypted nodes after a startup.

    `peers` is empty if only the received `packets` show that another node does not encrypt.
    """

    node: str
    startup: Event
    peers: tuple[str, ...]
    packets: tuple[Event, ...]
    has_joined_since: bool


def list_features(store: Store, node: str | None, at: float | None = None) -> list[str]:
    """Return the features of the Corosync that a node last started, up to a time; none if they were not logged."""
    features: list[str] = []
    for event in store.events("corosync.started", "corosync.features", node=node) if node else ():
        if at is not None and event.ts is not None and event.ts > at:
            break
        # A startup without the line of features may be that of another build, so it clears the list.
        features = event.fields.get("features", "").split()
    return features


def requires_encryption(store: Store, node: str | None, at: float | None = None) -> bool:
    """Return whether a node is known to have a build that cannot run without encryption."""
    return compatibility.is_encryption_required(list_features(store, node, at))


def read_encryption(store: Store, file: ConfigFile) -> Encryption:
    """Return the encryption that a corosync.conf selects with the last build of Corosync 3 on its node."""
    secauth = file.get("totem.secauth")
    is_on = secauth == "on" if secauth else requires_encryption(store, file.node)
    default = DEFAULT_ENCRYPTION if is_on else NO_ENCRYPTION
    return Encryption(file.get("totem.crypto_cipher", default.cipher), file.get("totem.crypto_hash", default.hash))


def find_file(store: Store, node: str | None) -> ConfigFile | None:
    """Return the corosync.conf of a node, if the bundle has it."""
    return next((file for file in read_files(store, "corosync.conf") if file.node == node), None)


def do_peers_encrypt(store: Store, node: str | None) -> bool:
    """Return whether the bundle has files of other nodes, and all of them select knet with encryption."""
    files = _list_peer_files(store, node)
    return bool(files) and all(_encrypts_with_knet(store, file) for file in files)


def can_peers_reload_encryption(store: Store, node: str | None) -> bool:
    """Return whether nothing in the bundle prevents the other nodes from enabling encryption with a reload."""
    if any(file.get("totem.transport") in LEGACY_TRANSPORTS for file in _list_peer_files(store, node)):
        return False
    releases = (known.release for known in list_releases(store, "corosync") if known.node != node)
    return all(map(compatibility.can_reload_encryption, releases))


@once
def list_encryption_splits(store: Store) -> list[EncryptionSplit]:
    """Return for each node the first startup with such a build after which it could not reach unencrypted nodes."""
    found = []
    startups = (event for event in store.dated_events("corosync.features") if event.node)
    for node, of_node in group_rows(startups, "node").items():
        ends = [*(event.ts for event in of_node[1:]), inf]
        splits = (_find_split(store, node, startup, end) for startup, end in zip(of_node, ends, strict=True))
        if split := next(filter(None, splits), None):
            found.append(split)
    return found


def _find_split(store: Store, node: str, startup: DatedEvent, next_startup: float) -> EncryptionSplit | None:
    """Return the split that followed one startup, if unencrypted packets or the node's isolation show it."""
    if not compatibility.is_encryption_required(startup.fields.get("features", "").split()):
        return None
    if _do_all_peers_require_encryption(store, node, startup.ts):
        return None  # unencrypted packets then come from a host outside the cluster
    received = keep_dated_events(event for event in list_unencrypted_packets(store) if event.node == node)
    packets = tuple(event for event in received if startup.ts <= event.ts < next_startup)
    peers = _list_unencrypted_peers(store, node, startup.ts)
    if not packets and not _is_isolated_from(store, node, peers, startup.ts):
        return None
    last_sign = packets[-1].ts if packets else startup.ts
    return EncryptionSplit(node, startup, peers, packets, find_last_membership(store, node, inf) > last_sign)


def _do_all_peers_require_encryption(store: Store, node: str, at: float) -> bool:
    peers = [row.name for row in store.table("node") if row.name != node]
    return bool(peers) and all(requires_encryption(store, peer, at) for peer in peers)


def _list_unencrypted_peers(store: Store, node: str, at: float) -> tuple[str, ...]:
    """Return the other nodes whose corosync.conf selects no encryption."""
    files = (file for file in _list_peer_files(store, node) if read_encryption(store, file) == NO_ENCRYPTION)
    # Before Corosync 3, a file without these settings meant that encryption was on.
    older = {known.node for known in list_releases(store, "corosync", at) if not compatibility.has_knet(known.release)}
    return tuple(sorted(file.node for file in files if file.node and file.node not in older))


def _is_isolated_from(store: Store, node: str, peers: tuple[str, ...], at: float) -> bool:
    isolation = find_isolation(store, node, at)
    return isolation is not None and not set(peers).isdisjoint(isolation.peers)


def _encrypts_with_knet(store: Store, file: ConfigFile) -> bool:
    return file.get("totem.transport", "knet") == "knet" and "none" not in read_encryption(store, file)


def _list_peer_files(store: Store, node: str | None) -> list[ConfigFile]:
    return [file for file in read_files(store, "corosync.conf") if file.node not in (None, node)]
