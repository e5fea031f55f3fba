"""Find where a literal is least like the text in which it is searched.

Hyperscan sieves a text by the pairs of letters in the last eight bytes of each literal.  Thousands of literals that end
like `operation` or `resource` let most of a log through; cut behind their rarest eight bytes they take half the time.
A pair that many literals have in the same place lets no more through than if one had it, so they share its cost.
"""

from collections.abc import Sequence
from itertools import accumulate, pairwise

import numpy as np

WINDOW_BYTES = 8
HASH_BITS = 20  # of the hash by which windows are counted
HASH_MULTIPLIER = np.uint64(0x9E3779B97F4A7C15)
PAIRS = 1 << 16
BUCKETS = 5  # about so many of hyperscan's eight sieves hold the long literals; only those of one share a pair
ROUNDS = 6  # in which each literal chooses anew, by what the others chose


def cut_after_rarest_window(literals: Sequence[bytes], sample: bytes) -> list[bytes]:
    """Cut each literal after the eight bytes of it that are rarest in the sample.

    >>> cut_after_rarest_window([b"Quizzing the resource", b"Stop"], b"Starting the resource")
    [b'Quizzing', b'Stop']
    """
    (pairs, windows), (own_pairs, own_windows) = _hash_windows(sample), _hash_windows(b"".join(literals))
    frequency = np.bincount(pairs, minlength=PAIRS)[own_pairs] + 1
    pair_costs = np.sqrt(frequency / frequency.mean())  # damped, because a log only resembles the sample
    met = np.log1p(np.bincount(windows, minlength=1 << HASH_BITS)[own_windows])
    shared = np.log(np.bincount(own_windows)[own_windows])  # `Ignoring` will be met, even if the sample lacks it
    bounds = [0, *accumulate(map(len, literals))]
    choices = [slice(begin, max(begin, end - WINDOW_BYTES) + 1) for begin, end in pairwise(bounds)]
    chosen = np.empty(0, int)
    for _ in range(ROUNDS):
        costs = met + shared
        for place in range(WINDOW_BYTES - 1):
            users = np.bincount(own_pairs.take(chosen + place, mode="clip"), minlength=PAIRS)[own_pairs]
            costs += np.roll(pair_costs / (1 + users / BUCKETS), -place)
        chosen = np.array([choice.start + costs[choice].argmin() for choice in choices], int)
    return [literal[: begin + WINDOW_BYTES] for literal, begin in zip(literals, chosen - bounds[:-1], strict=True)]


def _hash_windows(text: bytes) -> tuple[np.ndarray, np.ndarray]:
    """Return the pair and the window that begin at each place of a text, as numbers."""
    words = np.ndarray(len(text) + 1, "<u8", text + bytes(WINDOW_BYTES), strides=(1,)).copy()
    return (words & np.uint64(0xFFFF)).astype(int), (words * HASH_MULTIPLIER >> np.uint64(64 - HASH_BITS)).astype(int)
