"""Compress the accounts of very many incidents, so that each has its full view and the page stays small.

assets/story.js unpacks an account when the reader chooses its incident.
"""

import base64
import zlib

MAX_PLAIN = 24  # accounts that need no script
MAX_PLAIN_BYTES, MAX_PACKED_BYTES = 1_500_000, 2_000_000


class AccountPacker:
    """Takes the accounts, the most urgent first: as plain HTML at first, and then packed while there is room."""

    def __init__(self, room: int = MAX_PACKED_BYTES) -> None:
        self._room = room
        self._plain_count = self._plain_bytes = self._packed_bytes = 0

    @property
    def has_plain_room(self) -> bool:
        """Whether another account may be plain HTML."""
        return self._plain_count < MAX_PLAIN and self._plain_bytes < MAX_PLAIN_BYTES

    @property
    def has_room(self) -> bool:
        """Whether another account may be packed."""
        return self._packed_bytes < self._room

    @property
    def used_bytes(self) -> int:
        """The size of all accounts in the page."""
        return self._plain_bytes + self._packed_bytes

    def keep(self, markup: str) -> str:
        """Return some HTML as it is, and count it."""
        self._plain_count += 1
        self._plain_bytes += len(markup.encode("utf-8", "replace"))
        return markup

    def pack(self, markup: str) -> str:
        """Return some HTML as the Base64 text of a zlib stream."""
        packed = base64.b64encode(zlib.compress(markup.encode("utf-8", "replace"))).decode()
        self._packed_bytes += len(packed)
        return packed
