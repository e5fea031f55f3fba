"""The views that take a bundle as it was collected."""

from collections.abc import Collection, Iterator
from datetime import UTC, datetime
from pathlib import Path

from tools.score.cases import list_bundles
from tools.score.trials.views.archives import find_logs
from tools.score.trials.views.view import LEAD_S, Truth, View, select_episodes, view_all_episodes


def list_whole(folder: Path, truth: Truth, _work: Path, _episodes: Collection[int]) -> Iterator[View]:
    """Yield the bundle of the end."""
    yield view_all_episodes("whole", list_collected_bundles(folder, truth), truth)


def list_collected_bundles(folder: Path, truth: Truth) -> list[Path]:
    """Return what the trial's collector made at the end, or the plain logs if the trial kept nothing else."""
    return list_bundles(folder, truth) if truth.get("bundle") else [find_logs(folder)]


def list_windows(folder: Path, truth: Truth, _work: Path, episodes: Collection[int]) -> Iterator[View]:
    """Yield the logs of the end with the time range of each episode."""
    for episode in select_episodes(truth, episodes):
        since, until = episode["began"]["at"], episode["ended"]
        last = until if episode is truth["episodes"][-1] else until - LEAD_S
        arguments = ["--since", _format_time(since - LEAD_S), "--until", _format_time(last)]
        yield View(f"window-{episode['number']}", [find_logs(folder)], arguments, truth, since, until, truth["until"])


def _format_time(at: float) -> str:
    return f"{datetime.fromtimestamp(at, UTC):%Y-%m-%d %H:%M:%S} +00:00"
