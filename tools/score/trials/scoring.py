"""Has the views of a trial analysed and checked."""

import json
import tempfile
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import Any

from tools.score.cases import ScoreError
from tools.score.runner import Output, Run, run_for_all_formats
from tools.score.trials.checks import run_checks
from tools.score.trials.comparison import Comparison
from tools.score.trials.tally import Counts, Judgement, count_results
from tools.score.trials.traces import File, read_files
from tools.score.trials.views import VIEWS, View

TRUTH_FILE = "truth.json"
NEEDED_KEYS = {"episodes", "states", "groups", "fencings", "clients", "until"}


def count_trial(
    folder: Path, view: str = "whole", episodes: Collection[int] = (), keep: Path | None = None, run: Run | None = None
) -> Counts:
    """Return the counts of a view of a trial; raise ScoreError if it cannot be scored."""
    return count_results([*judge_trial(folder, view, episodes, keep, run)])


def judge_trial(
    folder: Path, view: str, episodes: Collection[int], keep: Path | None, run: Run | None = None
) -> Iterator[Judgement]:
    """Yield the results of the episodes, or of all.  Reports that are in `keep` are not made again."""
    truth = load_trial(folder)
    if unknown := {*episodes} - {one["number"] for one in truth["episodes"]}:
        raise ScoreError(f"{folder} has no episode {min(unknown)}")
    with tempfile.TemporaryDirectory() as scratch:
        work = (keep or Path(scratch)) / folder.resolve().name
        try:
            work.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            raise ScoreError(f"cannot make {work}: {error.strerror}") from error
        for one in VIEWS[view](folder, truth, work, episodes):
            output = run_for_all_formats(one.paths, one.arguments, work / "reports" / one.name, run)
            judgements = judge_view(one, output, read_files(one.paths))
            yield from (own for own in judgements if not episodes or own.episode.number in episodes)


def judge_view(view: View, output: Output, files: Iterable[File]) -> list[Judgement]:
    """Return the results of each episode of a view, given what pcmklog wrote and the files that it read."""
    case = Comparison(view, output, files)
    results = run_checks(case)
    return [Judgement(view.name, one, [own for own in results if one.span.has(own.at)]) for one in case.episodes]


def load_trial(folder: Path) -> dict[str, Any]:
    """Read the record of a trial that has episodes and logs."""
    path = folder / TRUTH_FILE
    try:
        truth = json.loads(path.read_bytes())
    except OSError as error:
        raise ScoreError(f"cannot read {path}: {error.strerror}") from error
    except ValueError as error:
        raise ScoreError(f"{path} is not JSON: {error}") from error
    if not isinstance(truth, dict) or not truth.keys() >= NEEDED_KEYS:
        raise ScoreError(f"{path} is not the record of a trial")
    if not any(folder.glob("*-logs.tar.xz")):
        raise ScoreError(f"{folder} has no NAME-logs.tar.xz: the trial ended before its logs were collected")
    if not truth["episodes"]:
        raise ScoreError(f"{folder} has no episode: the trial ended before its first fault")
    return truth
