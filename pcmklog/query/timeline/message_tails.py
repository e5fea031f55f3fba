"""Find the lines of a block that may repeat one of some messages, by the last bytes of each message.

A message ends where its line ends, or where Pacemaker's detail begins.  To compare only these places is much faster
than to compile an automaton for hundreds of messages.
"""

from collections import defaultdict
from collections.abc import Iterable

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.blocks import cut_texts
from pcmklog.query.search.chunk_texts import LineBlock

SIZES = (32, 16, 8, 4, 1)  # in bytes; a message is compared by the longest tail that it has
WIDTH = SIZES[0]
NOT_ASCII = compile_lazily(r"[^\0-\x7f]")
MULTIPLIERS = np.array([0x9E3779B97F4A7C15, 0xC2B2AE3D27D4EB4F, 0x165667B19E3779F9, 1], np.uint64)
MASKS = {size: np.frombuffer((b"\xff" * size).rjust(WIDTH, b"\0"), np.uint64) for size in SIZES}


class MessageTails:
    """The hashes of the tails of some messages, as `messages.cut_message` returns them."""

    def __init__(self, messages: Iterable[str]) -> None:
        tails: dict[int, list[bytes]] = defaultdict(list)
        for message in {*messages}:
            if tail := NOT_ASCII.split(message[-WIDTH:])[-1].encode():  # other characters have several encodings
                tails[next(size for size in SIZES if size <= len(tail))].append(tail.rjust(WIDTH, b"\0"))
        self._hashes = {size: np.sort(_hash_tails(b"".join(some), size)) for size, some in tails.items()}

    def match_lines(self, block: LineBlock) -> np.ndarray:
        """Return for each line of a block whether it may have one of the messages."""
        _, line_ends = block.bounds
        data = np.frombuffer(bytes(WIDTH + 1) + block.text, np.uint8)
        ends = np.concatenate((line_ends, np.flatnonzero(data == ord("|")) - (WIDTH + len(" |"))))
        last_bytes = data[ends + WIDTH]
        may_match = (last_bytes <= ord(" ")) | (last_bytes > ord("~"))  # after a blank, the true end is further left
        tails = cut_texts(data, ends + 1, WIDTH).tobytes()
        for size, known in self._hashes.items():
            hashes = _hash_tails(tails, size)
            may_match |= known.take(np.searchsorted(known, hashes), mode="clip") == hashes
        is_match = np.zeros(len(line_ends), bool)
        is_match[np.searchsorted(line_ends, ends[may_match])] = True
        return is_match


def _hash_tails(tails: bytes, size: int) -> np.ndarray:
    """Return a hash of the last `size` bytes of each piece of `WIDTH` bytes."""
    return np.asarray((np.frombuffer(tails, np.uint64).reshape(-1, len(MULTIPLIERS)) & MASKS[size]) @ MULTIPLIERS)
