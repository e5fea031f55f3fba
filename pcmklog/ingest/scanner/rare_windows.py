"""Find where a literal is least like the text in which it is searched.

Hyperscan sieves a text by the pairs of letters in the last eight bytes of each literal.  Thousands of literals that end
like `operation` or `resource` let most of a log through; cut behind their rarest eight bytes they take half the time.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

WINDOW_BYTES = 8
HASH_BITS = 20  # of the hash by which windows are counted
HASH_MULTIPLIER = np.uint64(0x9E3779B97F4A7C15)
SEEN_WINDOW_WEIGHT = (
    10.0  # how much more a window weighs that the sample has than one of its pairs: it costs a call of Python
)


def cut_after_rarest_window(literals: Sequence[bytes], sample: bytes) -> list[bytes]:
    """Cut each literal after the eight bytes of it that are rarest in the sample.

    >>> cut_after_rarest_window([b"Quizzing the resource", b"Stop"], b"Starting the resource")
    [b'Quizzing', b'Stop']
    """
    (pairs, windows), (own_pairs, own_windows) = _hash_windows(sample), _hash_windows(b"".join(literals))
    alike = np.log1p(np.bincount(pairs, minlength=1 << 16)[own_pairs])
    met = np.log1p(np.bincount(windows, minlength=1 << HASH_BITS)[own_windows])
    shared = np.log(np.bincount(own_windows)[own_windows])  # `Ignoring` will be met, even if the sample lacks it
    costs = np.convolve(alike, np.ones(WINDOW_BYTES - 1))[WINDOW_BYTES - 2 :] + SEEN_WINDOW_WEIGHT * (met + shared)
    found, begin = [], 0
    for literal in literals:
        places = max(len(literal) - WINDOW_BYTES, 0) + 1
        found.append(literal[: int(costs[begin : begin + places].argmin()) + WINDOW_BYTES])
        begin += len(literal)
    return found


def _hash_windows(text: bytes) -> tuple[np.ndarray, np.ndarray]:
    """Return the pair and the window that begin at each place of a text, as numbers."""
    words = np.ndarray(len(text) + 1, "<u8", text + bytes(WINDOW_BYTES), strides=(1,)).copy()
    return (words & np.uint64(0xFFFF)).astype(int), (words * HASH_MULTIPLIER >> np.uint64(64 - HASH_BITS)).astype(int)
