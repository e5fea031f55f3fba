"""What a view of a trial is, and which episodes it takes."""

from collections.abc import Collection
from pathlib import Path
from typing import Any, NamedTuple

from tools.score.cases import Json

Truth = dict[str, Any]

LEAD_S = 12  # the incident of a lost node begins at its last line, in the quiet before the episode


class View(NamedTuple):
    """What to analyse, and what to compare the report with."""

    name: str
    paths: list[Path]
    arguments: list[str]
    truth: Truth
    since: float  # from here
    until: float  # to here the report is judged
    end: float  # where the logs end
    is_partial: bool = False  # only false statements count


def select_episodes(truth: Truth, numbers: Collection[int]) -> list[Json]:
    """Return the episodes with these numbers, or all if there is no number."""
    return [episode for episode in truth["episodes"] if not numbers or episode["number"] in numbers]


def view_all_episodes(name: str, paths: list[Path], truth: Truth) -> View:
    """Return a view that is judged from the first episode to the end of the trial."""
    end = truth["until"]
    return View(name, paths, [], truth, min((one["began"]["at"] for one in truth["episodes"]), default=end), end, end)
