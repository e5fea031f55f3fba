"""Compare the reports on a trial of random faults with its record.

Prints each false or missing statement under its episode, and then the counts.  Times are UTC.
Exit status: 0 if the trials were scored, whatever the counts; 2 if one could not be.
"""

import argparse
import sys
from pathlib import Path

from tools.score.cases import ScoreError
from tools.score.trials.output import format_counts, format_judgement, format_result
from tools.score.trials.scoring import judge_trial
from tools.score.trials.tally import Judgement, count_results
from tools.score.trials.views import VIEWS


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options beside the folders."""
    parser.add_argument("--view", choices=VIEWS, default="whole", help="which bundles are analysed (default: whole)")
    parser.add_argument("--episodes", type=int, nargs="+", default=(), metavar="N", help="only these episodes")
    parser.add_argument(
        "--keep", type=Path, metavar="DIR", help="keep bundles and reports here; reports that are there are reused"
    )
    parser.add_argument("--results", type=Path, metavar="FILE", help="write the verdicts of each episode as JSON lines")
    parser.add_argument(
        "-v", "--verbose", action="count", default=0, help="also list what is counted apart; twice: what is right too"
    )


def run(options: argparse.Namespace) -> int:
    """Print the disagreements and counts of each trial, and the totals of several."""
    try:
        trials = [(folder.resolve().name, _print_trial(folder, options)) for folder in options.folders]
    except ScoreError as error:
        print(error, file=sys.stderr)
        return 2
    if options.results:
        options.results.write_text("".join(format_result(name, one) for name, own in trials for one in own), "utf-8")
    if len(options.folders) > 1:
        judgements = [one for _, own in trials for one in own]
        print(*format_counts(f"all, {options.view}", count_results(judgements)), sep="\n")
    return 0


def _print_trial(folder: Path, options: argparse.Namespace) -> list[Judgement]:
    judgements = []
    for judgement in judge_trial(folder, options.view, options.episodes, options.keep):
        judgements.append(judgement)
        for line in format_judgement(judgement, options.verbose):
            print(line, flush=True)
    print()
    print(*format_counts(f"{folder.resolve().name}, {options.view}", count_results(judgements)), "", sep="\n")
    return judgements
