"""The views before each repair, rebuilt from the logs of the end and the sizes that they had then."""

import os
import shutil
from collections.abc import Collection, Iterator
from pathlib import Path

from tools.score.cases import Json
from tools.score.trials.views.archives import list_plain_files, unpack_logs, unpack_moment
from tools.score.trials.views.view import Truth, View, select_episodes

FIRST_BOOT: Json = {"at": 0, "sizes": {}}
NOTICE_S = 2  # so long after a node's last line may the record show that it is off


def list_asked(folder: Path, truth: Truth, work: Path, episodes: Collection[int]) -> Iterator[View]:
    """Yield the bundle as it was before each repair."""
    for episode in _select_asked(truth, episodes):
        yield _view_episode(_rebuild(folder, work, "asked", episode, FIRST_BOOT, episode["asked"]), truth, episode)


def list_alone(folder: Path, truth: Truth, work: Path, episodes: Collection[int]) -> Iterator[View]:
    """Yield the bundle as it was before each repair, with logs that begin with the episode."""
    for episode in _select_asked(truth, episodes):
        yield _view_episode(
            _rebuild(folder, work, "alone", episode, episode["began"], episode["asked"]), truth, episode
        )


def cut_out_episode(folder: Path, truth: Truth, work: Path, number: int) -> Path:
    """Write the bundle of one episode with its repair, up to the next episode, and return its folder."""
    episode, following = select_episodes(truth, (number, number + 1))
    return _rebuild(folder, work, "cut", episode, episode["began"], following["began"])


def _select_asked(truth: Truth, episodes: Collection[int]) -> list[Json]:
    """Return the chosen episodes, except one that was interrupted before its repair."""
    return [episode for episode in select_episodes(truth, episodes) if episode.get("asked")]


def _rebuild(folder: Path, work: Path, kind: str, episode: Json, first: Json, last: Json) -> Path:
    """Write what the nodes wrote from the moment `first` to the `last`, and return its folder."""
    source, target = unpack_logs(folder, work), work / f"{kind}-{episode['number']}"
    shutil.rmtree(target, ignore_errors=True)
    shutil.copytree(unpack_moment(folder, work, episode["number"]), target, symlinks=True)
    for name in list_plain_files(source):
        old, new = source / name, target / name
        written = old.lstat().st_mtime
        is_input = old.match("pengine/*.bz2") and first["at"] <= written <= last["at"]
        if (name in last["sizes"] or is_input) and not old.is_symlink():
            new.parent.mkdir(parents=True, exist_ok=True)
            new.unlink(missing_ok=True)
            new.write_bytes(old.read_bytes()[first["sizes"].get(name, 0) : last["sizes"].get(name)])
            os.utime(new, (min(written, last["at"]),) * 2)
    return target


def _view_episode(bundle: Path, truth: Truth, episode: Json) -> View:
    end = episode["asked"]["at"]
    states = [state for state in truth["states"] if state["at"] <= end]
    if states and not any(states[-1]["nodes"].values()):  # with all nodes off, the logs end earlier
        end = states[-1]["at"] - NOTICE_S
    return View(bundle.name, [bundle], [], truth, episode["began"]["at"], end, end)
