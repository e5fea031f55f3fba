"""Select the packets that Corosync discarded because of their key or encryption.

Corosync 2.4 also logs an invalid digest for each packet that it has just rejected because of its format, such as a
packet of Corosync 3.  Such a line says nothing about the key.
"""

from pcmklog.model import Event
from pcmklog.store import Store, once

KINDS = ("knet.decrypt_failed", "knet.digest_invalid", "totem.digest_invalid", "totem.crypto_differs")
IS_NOT_OF_OTHER_VERSION = """not exists (
  from event other, (values (0), (1)) as slack(seconds)
  where other.kind = 'totem.version_differs' and other.node is not distinct from event.node
    and floor(other.ts) + slack.seconds is not distinct from floor(event.ts)
)"""
"""An SQL condition on the table `event`."""
IS_UNENCRYPTED = """(
  kind = 'knet.packet_invalid' or (kind = 'knet.decrypt_failed' and try_cast(fields->>'size' as integer) <= 40)
)"""
"""An SQL condition for a packet that is too short to contain the checksum or the encryption that its receiver uses."""


@once
def list_unreadable_packets(store: Store) -> list[Event]:
    """Return the lines about such packets in order of time."""
    if not store.has(*KINDS):
        return []
    return list(store.events_where(f"kind in {KINDS} and {IS_NOT_OF_OTHER_VERSION}"))


@once
def list_unencrypted_packets(store: Store) -> list[Event]:
    """Return the lines in which a node that uses encryption discards a packet without it, in order of time."""
    if not store.has("knet.packet_invalid", "knet.decrypt_failed"):
        return []
    return list(store.events_where(IS_UNENCRYPTED))


@once
def list_packets_of_other_key(store: Store) -> list[Event]:
    """Return the lines about unreadable packets that can be due to the key, which an unencrypted packet cannot."""
    unencrypted = {event.id for event in list_unencrypted_packets(store)}
    return [event for event in list_unreadable_packets(store) if event.id not in unencrypted]
