"""Plays episodes side by side until a folder has enough of them."""

import fcntl
import json
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from tools.lab.machine import LabError, find_cgroup, read_stalled_seconds
from tools.lab.sweep.catalogue import FAMILIES, Fault
from tools.lab.sweep.draw import HEALTHY, Episode, draw_episode, load_episode, save_episode

ATTEMPTS = 2
LAUNCH_EVERY_S = 8  # so that the clusters do not boot together
BUSY_SHARE = 0.2  # no episode begins while the running ones wait for a CPU for more of their time


class Sweep(NamedTuple):
    """What is to be played."""

    seed: int
    is_aside: bool
    folder: Path
    faults: Sequence[Fault]
    variants: Sequence[str]
    episodes: int
    harmful: int | None = None

    def get_draw(self, episode: Episode) -> Path:
        """Return the file with the draw of an episode. Its log lies beside it."""
        return self.folder / ".lab" / f"{episode.name}.json"


def read_truths(folder: Path) -> dict[Path, dict[str, Any]]:
    """Return the record of each finished case."""
    truths = {}
    for path in sorted(folder.glob("*/truth.json")):
        try:
            truths[path.parent] = truth = json.loads(path.read_text())
        except ValueError:
            truth = None
        if not isinstance(truth, dict) or "is_aside" not in truth:
            raise LabError(f"{path} is no record of a sweep.")
    return truths


def count_episodes(folder: Path) -> Counter[str]:
    """Count the recorded episodes by result, and the harmful ones by kind."""
    counts: Counter[str] = Counter()
    for truth in read_truths(folder).values():
        if truth["family"] == HEALTHY.family:
            counts["healthy but harmed" if truth["harm"] else "healthy"] += 1
        elif truth["harm"]:
            counts.update(["harmful", truth["family"]])
            counts["without a good start"] += truth["good_start"] != "all"
        else:
            counts["harmless"] += 1
    return counts


def is_enough(counts: Mapping[str, int], harmful: int) -> bool:
    """Tell whether there are so many harmful episodes, and a fair share of each kind."""
    wanted = {"harmful": harmful, "without a good start": harmful // 5, "healthy": harmful // 10}
    wanted |= dict.fromkeys(FAMILIES, harmful // 8)
    return all(counts.get(kind, 0) >= least for kind, least in wanted.items())


def plan_episodes(sweep: Sweep) -> Iterator[Episode]:
    """Yield the episodes that were drawn and not recorded, and then new ones. No fault comes twice."""
    drawn = [load_episode(path) for path in sorted(sweep.folder.glob(".lab/*.json"))]
    yield from (episode for episode in drawn if not (sweep.folder / episode.name / "truth.json").exists())
    used = {episode.fault.name for episode in drawn}
    for number in range(max((episode.number for episode in drawn), default=0) + 1, sweep.episodes + 1):
        if sweep.harmful and is_enough(count_episodes(sweep.folder), sweep.harmful):
            return
        left = [fault for fault in sweep.faults if fault == HEALTHY or fault.name not in used]
        episode = draw_episode(sweep.seed, number, left, sweep.variants, aside=sweep.is_aside)
        if episode is None:
            return
        used.add(episode.fault.name)
        save_episode(episode, sweep.get_draw(episode))
        yield episode


def check_seed(out: Path, seed: int) -> None:
    """Refuse a second seed in one folder: it would play faults that the first has set aside."""
    for path in out.glob("*/.lab/*.json"):
        if (earlier := load_episode(path).seed) != seed:
            raise LabError(f"{out} has episodes of the seed {earlier}; take that seed, or another folder.")


def play_sweep(sweep: Sweep, jobs: int, minutes: float) -> int:
    """Play until the goal or the time is reached, and return in how many episodes the lab has failed."""
    (sweep.folder / ".lab").mkdir(parents=True, exist_ok=True)
    with (sweep.folder / ".lab/lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"Another sweep is writing to {sweep.folder}.") from None
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        return _play_episodes(sweep, jobs, time.monotonic() + 60 * minutes)


def _play_episodes(sweep: Sweep, jobs: int, end: float) -> int:
    planned = plan_episodes(sweep)
    running: dict[subprocess.Popen[bytes], Episode] = {}
    failures: Counter[str] = Counter()
    again: list[Episode] = []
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
            has_room = not running or (len(running) < jobs and stalled < BUSY_SHARE)
            if has_room and (episode := again.pop() if again else next(planned, None)):
                running[_launch_episode(sweep, episode)] = episode
            if not running:
                break
            stalled = _measure_stalls(LAUNCH_EVERY_S)
    finally:
        for process in running:
            process.terminate()
        for process in running:
            process.wait()
    return sum(count == ATTEMPTS for count in failures.values())


def _measure_stalls(seconds: float) -> float:
    """Wait, and return the mean share of that time in which the clusters of sweeps got no CPU."""
    before = {group: read_stalled_seconds(group) for group in find_cgroup("").glob("sweep-*")}
    time.sleep(seconds)
    stalls = [max(0, read_stalled_seconds(group) - earlier) for group, earlier in before.items()]
    return sum(stalls) / max(1, len(stalls)) / seconds


def _launch_episode(sweep: Sweep, episode: Episode) -> subprocess.Popen[bytes]:
    draw = sweep.get_draw(episode)
    command = ["setpriv", "--pdeathsig", "TERM", sys.executable, "-m", "tools.lab", "sweep", str(sweep.seed)]
    with draw.with_suffix(".log").open("a") as log:  # in a session of its own, a Ctrl-C interrupts it only once
        return subprocess.Popen([*command, "--draw", str(draw)], stdout=log, stderr=log, start_new_session=True)
