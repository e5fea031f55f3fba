"""Search only some lines of a block: most of a large system log repeats a few dozen lines that no template has."""

from __future__ import annotations

import numpy as np

from pcmklog.ingest.files.blocks import BLOCK_BYTES
from pcmklog.ingest.scanner.matcher import NO_HITS, Hits, Matcher
from pcmklog.lazy_regex import compile_lazily

PROBES, PROBE_BYTES = 32, 160
CLUSTER_WORD = compile_lazily(rb"pacemaker|corosync|crmd|pengine|lrmd|cib|attrd|stonith")


def is_mostly_of_host(block: bytes) -> bool:
    """Return whether a block is large, and few of its lines seem to be the cluster's; this only affects the speed."""
    if len(block) < BLOCK_BYTES // 2:
        return False
    places = range(0, len(block), len(block) // PROBES)
    return sum(CLUSTER_WORD.search(block, at, at + PROBE_BYTES) is not None for at in places) * 4 < PROBES


def search_lines(matcher: Matcher, block: bytes, starts: np.ndarray, ends: np.ndarray) -> Hits:
    """Return the hits in the lines that stand at `starts` to `ends`, with their offsets in the block."""
    if not len(starts):
        return NO_HITS
    stops = ends + 1
    is_apart = starts[1:] != stops[:-1]
    starts, stops = starts[np.append(True, is_apart)], stops[np.append(is_apart, True)]
    text = b"".join([block[start:stop] for start, stop in zip(starts.tolist(), stops.tolist(), strict=True)])
    literals, offsets = matcher.find_hits(text)
    joined_stops = np.cumsum(stops - starts)
    return literals, offsets + (stops - joined_stops)[joined_stops.searchsorted(offsets)]
