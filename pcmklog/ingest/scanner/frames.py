"""Cut a block into compression frames, so that looking up one line does not unpack a megabyte."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np

from pcmklog.ingest.files.signs import PIECE, Sign

FRAME = 4 * PIECE


def choose_cuts(ends: np.ndarray, signs: Mapping[int, int]) -> list[int]:
    """Return the numbers of the lines that begin a new frame, in a block whose lines end at `ends`.

    `signs` are those of its pieces: what is logged of a change of the configuration stays together.
    """
    found: list[int] = []
    place, size = FRAME, int(ends[-1])
    while place < size - FRAME // 2:
        piece = place // PIECE
        if (signs.get(piece - 1, 0) | signs.get(piece, 0)) & Sign.EDIT:
            place += PIECE
            continue
        line = int(np.searchsorted(ends, place)) + 1
        if line >= len(ends):
            break
        found.append(line)
        place = max(place, int(ends[line - 1])) // PIECE * PIECE + FRAME
    return found


def combine_signs(signs: Mapping[int, int], begin: int, end: int) -> int:
    """Return the signs of the text from `begin` to `end`."""
    found = 0
    for piece in range(begin // PIECE, (end - 1) // PIECE + 1):
        found |= signs.get(piece, 0)
    return found
