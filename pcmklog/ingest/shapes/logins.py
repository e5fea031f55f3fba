"""Keep systemd's lines about login sessions from becoming an event each, where a large log has thousands of them.

A monitoring job that logs in every few seconds makes them most of the events of a month.  They are counted by shape
like all routine.  As events they only tell that the node was up and how its clock went, and a few show that as well.
The same holds for the manager of a user, which logs a small boot and shutdown of its own at each login, and for any
other success that recurs as often in a block in which nothing else happened.
"""

from collections.abc import Sequence

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.blocks import cut_texts
from pcmklog.ingest.scanner.headers import BSD, ISO, classify_timestamps, find_timestamp_ends

SESSION = compile_lazily(
    r"Start(?:ed|ing) (?:session-\w+\.scope|Session \w+ of [Uu]ser)"
    r"|session-\w+\.scope: (?:Deactivated successfully|Succeeded|Consumed)"
)
STEP = compile_lazily(
    r"(?:Start(?:ed|ing)|Stopp(?:ed|ing)|Finished|Reached target|Startup finished) "
    r"(?i:(?!.*(?:cluster|corosync|pacemaker|sbd)))"
)
OF_STACK = compile_lazily(rb"(?i)cluster|corosync|pacemaker|sbd")
MANAGER = b"systemd["
MANY_LOGINS = 100  # lines in a block, up to which all become events
BESIDE_EVENT = 4  # lines that are kept on each side of another event
ROUTINE_KINDS = frozenset(
    {"unit.starting", "unit.started", "unit.finished", "unit.deactivated", "unit.consumed", "clock.synchronised"}
)
"""The kinds of events that only tell that something of the host went as it should."""
STEP_KINDS = ROUTINE_KINDS | {"unit.stopping", "unit.stopped", "systemd.reload_requested"}
MANY_REPEATS = 16  # of a line of these kinds in a block, from which no logins are kept beside it
TIMESTAMP_BYTES = {BSD: (9, 15), ISO: (13, 19)}  # up to the hour, and up to the second


def is_login(program: str, message: str) -> bool:
    """Return whether systemd reports the start or the orderly end of a session."""
    return program == "systemd" and SESSION.match(message) is not None


def is_step(program: str, message: str) -> bool:
    """Return whether systemd reports an orderly step, which belongs to a login if the manager of a user took it."""
    return program == "systemd" and STEP.match(message) is not None


def find_user_managers(data: np.ndarray, starts: np.ndarray, host_bytes: np.ndarray) -> np.ndarray:
    """Return for each line whether its timestamp and a host of so many bytes are followed by a systemd but pid 1."""
    programs = find_timestamp_ends(data, starts, classify_timestamps(data, starts)) + host_bytes + 2
    names, pids = cut_texts(data, programs, len(MANAGER)), cut_texts(data, programs + len(MANAGER), 2)
    return np.asarray((names == MANAGER) & (pids >= b"1") & (pids < b":") & (pids != b"1]"))


def choose_logins(data: np.ndarray, starts: np.ndarray, logins: np.ndarray, events: Sequence[int]) -> np.ndarray:
    """Return those of the lines `logins` that become events; `events` are the block's other events that are no routine.

    They are those beside another event or an end of the block, a change of the hour, or a step back in time.
    """
    styles = classify_timestamps(data, starts[logins])
    if len(logins) <= MANY_LOGINS or styles[0] not in TIMESTAMP_BYTES or (styles != styles[0]).any():
        return logins
    hours, seconds = (cut_texts(data, starts[logins], size) for size in TIMESTAMP_BYTES[styles[0]])
    steps = np.flatnonzero((hours[1:] != hours[:-1]) | (seconds[1:] < seconds[:-1]))
    places = np.concatenate(([0], logins.searchsorted(events), [len(logins)]))
    beside = (places[:, None] + np.arange(-BESIDE_EVENT, BESIDE_EVENT)).clip(0, len(logins) - 1)
    kept = np.zeros(len(logins), bool)
    kept[beside] = kept[steps] = kept[steps + 1] = True
    return np.asarray(logins[kept])
