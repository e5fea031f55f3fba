"""Keep systemd's lines about login sessions from becoming an event each, where a large log has thousands of them.

A monitoring job that logs in every few seconds makes them most of the events of a month.  They are counted by shape
like all routine.  As events they only tell that the node was up and how its clock went, and a few show that as well.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from pcmklog.ingest.scanner.headers import BSD, ISO, classify_timestamps
from pcmklog.lazy_regex import compile_lazily

SESSION = compile_lazily(
    r"Start(?:ed|ing) (?:session-\w+\.scope|Session \w+ of [Uu]ser)"
    r"|session-\w+\.scope: (?:Deactivated successfully|Succeeded|Consumed)"
)
MANY_LOGINS = 100  # lines in a block, up to which all become events
BESIDE_EVENT = 4  # lines that are kept on each side of another event
ROUTINE_KINDS = frozenset(
    {"unit.starting", "unit.started", "unit.finished", "unit.deactivated", "unit.consumed", "clock.synchronised"}
)
"""The kinds of events that only tell that something of the host went as it should."""
MANY_REPEATS = 16  # of such a line in a block, from which no logins are kept beside it
TIMESTAMP_BYTES = {BSD: (9, 15), ISO: (13, 19)}  # up to the hour, and up to the second


def is_login(program: str, message: str) -> bool:
    """Return whether systemd reports the start or the orderly end of a session."""
    return program == "systemd" and SESSION.match(message) is not None


def choose_logins(data: np.ndarray, starts: np.ndarray, logins: np.ndarray, events: Sequence[int]) -> np.ndarray:
    """Return those of the lines `logins` that become events; `events` are the block's other events that are no routine.

    They are those beside another event or an end of the block, a change of the hour, or a step back in time.
    """
    styles = classify_timestamps(data, starts[logins])
    if len(logins) <= MANY_LOGINS or styles[0] not in TIMESTAMP_BYTES or (styles != styles[0]).any():
        return logins
    hours, seconds = (_cut_timestamps(data, starts[logins], size) for size in TIMESTAMP_BYTES[styles[0]])
    steps = np.flatnonzero((hours[1:] != hours[:-1]) | (seconds[1:] < seconds[:-1]))
    places = np.concatenate(([0], logins.searchsorted(events), [len(logins)]))
    beside = (places[:, None] + np.arange(-BESIDE_EVENT, BESIDE_EVENT)).clip(0, len(logins) - 1)
    kept = np.zeros(len(logins), bool)
    kept[beside] = kept[steps] = kept[steps + 1] = True
    return np.asarray(logins[kept])


def _cut_timestamps(data: np.ndarray, starts: np.ndarray, size: int) -> np.ndarray:
    return np.ravel(data.take(starts[:, None] + np.arange(size), mode="clip").view(f"S{size}"))
