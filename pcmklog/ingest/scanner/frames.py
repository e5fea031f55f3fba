"""Cut a block into compression frames, so that looking up one line does not unpack a megabyte."""

from collections.abc import Mapping

import numpy as np

from pcmklog.ingest.files.markers import PIECE_BYTES, Marker

FRAME_BYTES = 4 * PIECE_BYTES


def choose_cuts(ends: np.ndarray, markers: Mapping[int, int]) -> list[int]:
    """Return the numbers of the lines that begin a new frame, in a block whose lines end at `ends`.

    `markers` are those of its pieces: what is logged of a change of the configuration stays together.
    """
    found: list[int] = []
    place, size = FRAME_BYTES, int(ends[-1])
    while place < size - FRAME_BYTES // 2:
        piece = place // PIECE_BYTES
        if (markers.get(piece - 1, 0) | markers.get(piece, 0)) & Marker.EDIT:
            place += PIECE_BYTES
            continue
        line = int(np.searchsorted(ends, place)) + 1
        if line >= len(ends):
            break
        found.append(line)
        place = max(place, int(ends[line - 1])) // PIECE_BYTES * PIECE_BYTES + FRAME_BYTES
    return found


def combine_markers(markers: Mapping[int, int], begin: int, end: int) -> int:
    """Return the markers of the text from `begin` to `end`."""
    found = 0
    for piece in range(begin // PIECE_BYTES, (end - 1) // PIECE_BYTES + 1):
        found |= markers.get(piece, 0)
    return found
