"""Runs episodes side by side, each in a process of its own, and repeats an episode that was discarded."""

import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from tools.lab.machine import find_cgroup, read_stalled_seconds

ATTEMPTS = 2
LAUNCH_EVERY_S = 8  # so that the clusters do not boot together
BUSY_SHARE = 0.2  # no episode begins while the running ones wait for a CPU for more of their time


class Play(NamedTuple):
    """The process of one episode. An exit status other than 0 means that the episode is discarded."""

    name: str
    arguments: Sequence[str]  # of `python -m tools.lab`
    log: Path


def play_side_by_side(
    planned: Iterator[Play], prefix: str, jobs: int, minutes: float, busy_share: float = BUSY_SHARE
) -> int:
    """Run the episodes until the time is over, and return how many were discarded at every attempt.

    The names of their runs must begin with `prefix` and a dash.
    """
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    end = time.monotonic() + 60 * minutes
    running: dict[subprocess.Popen[bytes], Play] = {}
    failures: Counter[str] = Counter()
    again: list[Play] = []
    stalled = 0.0
    try:
        while time.monotonic() < end:
            for process in [process for process in running if process.poll() is not None]:
                ended = running.pop(process)
                print(ended.name, "is discarded" if process.returncode else "is recorded", flush=True)
                if process.returncode:
                    failures[ended.name] += 1
                    if failures[ended.name] < ATTEMPTS:
                        again.append(ended)
            has_room = not running or (len(running) < jobs and stalled < busy_share)
            if has_room and (play := again.pop() if again else next(planned, None)):
                running[_launch(play)] = play
            if not running:
                break
            stalled = _measure_stalls(prefix, LAUNCH_EVERY_S)
    finally:
        for process in running:
            process.terminate()
        for process in running:
            process.wait()
    return sum(count == ATTEMPTS for count in failures.values())


def _measure_stalls(prefix: str, seconds: float) -> float:
    """Wait, and return the mean share of that time in which the clusters got no CPU."""
    before = {group: read_stalled_seconds(group) for group in find_cgroup("").glob(f"{prefix}-*")}
    time.sleep(seconds)
    stalls = [max(0, read_stalled_seconds(group) - earlier) for group, earlier in before.items()]
    return sum(stalls) / max(1, len(stalls)) / seconds


def _launch(play: Play) -> subprocess.Popen[bytes]:
    command = ["setpriv", "--pdeathsig", "TERM", sys.executable, "-m", "tools.lab", *play.arguments]
    with play.log.open("a") as log:  # in a session of its own, a Ctrl-C interrupts it only once
        return subprocess.Popen(command, stdout=log, stderr=log, start_new_session=True)
