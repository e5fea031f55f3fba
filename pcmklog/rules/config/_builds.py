"""Report the failures of a Corosync build that requires encryption and knet, for CFG701 and CFG704.

Corosync can be compiled to refuse unencrypted traffic.  A node with such a build either rejects a corosync.conf that
works on the other nodes, or starts with encryption and then cannot communicate with them (an "encryption split").
"""

from dataclasses import replace

from pcmklog.model import Event, Finding
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.releases import builds
from pcmklog.store import Store
from pcmklog.words import clock, listing

VARIANT = "build"  # the gates of compatibility.toml apply only to findings of this variant
MAX_CITED_PACKETS = 6


def blame_build(store: Store, finding: Finding, error: Event) -> Finding:
    """Return a failed start with the advice for the node's build, if the requirements of that build explain it."""
    node = error.node
    file = builds.find_file(store, node)
    if error.fields.get("expected") == "knet":
        if file and file.get("totem.transport", "knet") not in (*builds.LEGACY_TRANSPORTS, "knet"):
            return finding  # no build accepts a misspelled transport
        advice = _choose_advice(store, node, can_reload=False)
    elif "compiled to require enabled encryption" in error.text or _lacks_key_for_default(store, error):
        advice = _choose_advice(store, node, can_reload=builds.can_peers_reload_encryption(store, node))
    else:
        return finding
    return replace(finding, variant=VARIANT, advice=advice)


def is_still_separated(store: Store, node: str | None) -> bool:
    """Return whether Corosync now starts on a node, but still cannot join because the other nodes do not encrypt."""
    return any(split.node == node and not split.has_joined_since for split in builds.list_encryption_splits(store))


def report_split(store: Store, split: builds.EncryptionSplit) -> Finding:
    """Return the finding for a node that encrypts its traffic while other nodes do not."""
    node, startup = split.node, split.startup
    peers = listing(split.peers)
    if split.has_joined_since:
        advice = get_advice("CFG704", "joined-with-encryption")
    elif builds.can_peers_reload_encryption(store, node):
        advice = get_advice("CFG701", "enable-encryption")
    else:
        advice = get_advice("CFG701", "switch-to-knet")
    return Finding(
        node,
        f"Corosync on {node} started at {clock(startup.ts)} with a build that requires encryption, but encryption "
        f"was off on {peers or 'another node'}.",
        at=startup.ts,
        until=split.packets[-1].ts if split.packets else None,
        evidence=(startup.id, *(packet.id for packet in split.packets[:MAX_CITED_PACKETS])),
        nodes=(node, *split.peers),
        severity="critical",
        variant=VARIANT,
        advice=advice,
        extra={"peers": peers},
    )


def _lacks_key_for_default(store: Store, error: Event) -> bool:
    """Return whether a key is missing that the node may need only because of its build."""
    is_missing = error.kind == "corosync.key_unreadable" and "No such file" in error.text
    if not is_missing or builds.do_peers_encrypt(store, error.node):
        return False
    file = builds.find_file(store, error.node)
    if file and any(map(file.get, builds.ENCRYPTION_SETTINGS)):
        return False  # with this file, every build needs the key
    if builds.requires_encryption(store, error.node, error.ts):
        return True
    # `corosync -t` does not log the build's features, so a later startup has to show them.  This file does not
    # enable encryption, so only such a build can have needed the key.
    return file is not None and builds.requires_encryption(store, error.node)


def _choose_advice(store: Store, node: str | None, *, can_reload: bool) -> str:
    if builds.do_peers_encrypt(store, node):
        return get_advice("CFG701", "peers-encrypt")
    return get_advice("CFG701", "enable-encryption" if can_reload else "switch-to-knet")
