"""Plays episodes side by side until a folder has enough of them."""

import fcntl
import json
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from tools.lab.machine import LabError
from tools.lab.parallel import Play, play_side_by_side
from tools.lab.sweep.catalogue import FAMILIES, Fault
from tools.lab.sweep.draw import HEALTHY, Episode, draw_episode, load_episode, save_episode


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
        return play_side_by_side(_list_plays(sweep), "sweep", jobs, minutes)


def _list_plays(sweep: Sweep) -> Iterator[Play]:
    for episode in plan_episodes(sweep):
        draw = sweep.get_draw(episode)
        yield Play(episode.name, ["sweep", str(sweep.seed), "--draw", str(draw)], draw.with_suffix(".log"))
