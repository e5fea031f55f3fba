"""Determine what the build of Corosync on a node requires, and which nodes encrypt their traffic.

The version number does not decide that.  The default build of Corosync 3.2 requires encryption and knet, but a
distribution can build it like 3.1.  Only the features that Corosync logs at startup tell these builds apart.
"""

from math import inf
from typing import NamedTuple

from pcmklog.model import Event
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
    releases = (one.release for one in list_releases(store, "corosync") if one.node != node)
    return all(map(compatibility.can_reload_encryption, releases))


@once
def list_encryption_splits(store: Store) -> list[EncryptionSplit]:
    """Return for each node the first startup with such a build after which it could not reach unencrypted nodes."""
    startups: dict[str, list[Event]] = {}
    for event in store.events("corosync.features"):
        if event.node:
            startups.setdefault(event.node, []).append(event)
    found = []
    for node, own in startups.items():
        ends = [*(event.ts or inf for event in own[1:]), inf]
        splits = (_find_split(store, node, startup, end) for startup, end in zip(own, ends, strict=True))
        if split := next(filter(None, splits), None):
            found.append(split)
    return found


def _find_split(store: Store, node: str, startup: Event, end: float) -> EncryptionSplit | None:
    began = startup.ts
    if began is None or not compatibility.is_encryption_required(startup.fields.get("features", "").split()):
        return None
    others = [row.name for row in store.table("node") if row.name != node]
    if others and all(requires_encryption(store, other, began) for other in others):
        return None  # unencrypted packets then come from a host outside the cluster
    received = (event for event in list_unencrypted_packets(store) if event.node == node)
    packets = tuple(event for event in received if event.ts is not None and began <= event.ts < end)
    files = (file for file in _list_peer_files(store, node) if read_encryption(store, file) == NO_ENCRYPTION)
    # Before Corosync 3, a file without these settings meant that encryption was on.
    older = {one.node for one in list_releases(store, "corosync", began) if not compatibility.has_knet(one.release)}
    peers = tuple(sorted(file.node for file in files if file.node and file.node not in older))
    if not packets:
        isolation = find_isolation(store, node, began)
        if isolation is None or not {*peers} & {*isolation.peers}:
            return None
    last = (packets[-1].ts or began) if packets else began
    return EncryptionSplit(node, startup, peers, packets, find_last_membership(store, node, inf) > last)


def _encrypts_with_knet(store: Store, file: ConfigFile) -> bool:
    return file.get("totem.transport", "knet") == "knet" and "none" not in read_encryption(store, file)


def _list_peer_files(store: Store, node: str | None) -> list[ConfigFile]:
    return [file for file in read_files(store, "corosync.conf") if file.node not in (None, node)]
