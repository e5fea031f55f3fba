"""Compress the accounts of very many incidents, so that each has its full view and the page stays small.

assets/story.js unpacks an account when the reader chooses its incident.
"""

from __future__ import annotations

import base64
import re
import zlib

MAX_PACKED_BYTES = 2_000_000
PACKED = re.compile(r' data-packed="[^"]*"')


class AccountPacker:
    """Packs accounts, the most urgent first, while there is room."""

    def __init__(self, room: int = MAX_PACKED_BYTES) -> None:
        self._room = room

    @property
    def has_room(self) -> bool:
        """Whether another account may be added."""
        return self._room > 0

    def pack(self, markup: str) -> str:
        """Return some HTML as the Base64 text of a zlib stream."""
        packed = base64.b64encode(zlib.compress(markup.encode("utf-8", "replace"))).decode()
        self._room -= len(packed)
        return packed


def measure_packed(page: str) -> int:
    """Return how many bytes of a page are packed accounts."""
    return sum(map(len, PACKED.findall(page)))
