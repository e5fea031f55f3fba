"""Compare the printed timeline of a trial with its record, in both directions.

Prints each recorded event that has no row and each row that did not happen, and then the counts.  Times are UTC.
Exit status: 0 if the trials were scored, whatever the counts; 1 if one could not be.
"""

import argparse
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from tools.score.runner import Run, run_for_timeline
from tools.score.trials.output import MAX_DETAIL, SHOWN
from tools.score.trials.scoring import load_trial
from tools.score.trials.timeline import commands, hosts, outages
from tools.score.trials.timeline.comparison import Outcome, Subject, TimelineComparison
from tools.score.trials.times import format_clock
from tools.score.trials.verdicts import Verdict
from tools.score.trials.views.collected import list_collected_bundles

CHECKS = (
    hosts.check_boots,
    hosts.check_shutdowns,
    hosts.check_power_losses,
    hosts.check_fencings,
    commands.check_commands,
    outages.check_outages,
)
COLUMNS = {
    "with a row": (False, Verdict.RIGHT),
    "missing": (False, Verdict.MISSING),
    "not logged": (False, Verdict.NO_TRACE),
    "true rows": (True, Verdict.RIGHT),
    "false rows": (True, Verdict.FALSE),
    "undecided": (True, Verdict.UNDECIDED),
}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options that follow the directories."""
    parser.add_argument(
        "-v", "--verbose", action="count", default=0, help="also list what is counted separately; twice: list all"
    )


def run(options: argparse.Namespace) -> int:
    """Print the disagreements of each trial, and the counts of all trials by kind."""
    shown = SHOWN[min(options.verbose, len(SHOWN) - 1)]
    outcomes = []
    for folder in options.folders:
        for outcome in judge_timeline(folder):
            outcomes.append(outcome)
            is_optional = outcome.subject is Subject.OTHER_COMMAND and not outcome.is_of_row
            if outcome.verdict in shown and (options.verbose or not is_optional):
                print(f"{folder.resolve().name}: {format_outcome(outcome)}", flush=True)
    print("", *format_table(outcomes), sep="\n")
    return 0


def judge_timeline(folder: Path, run_pcmklog: Run | None = None) -> list[Outcome]:
    """Print the timeline of a trial's bundle and judge it; raise ScoreError if that is not possible."""
    truth = load_trial(folder)
    bundles = list_collected_bundles(folder, truth)
    return compare_timeline(TimelineComparison(truth, run_for_timeline(bundles, run_pcmklog), bundles))


def compare_timeline(case: TimelineComparison) -> list[Outcome]:
    """Return the verdicts on all recorded events and on all rows about such events, in order of time."""
    return sorted((outcome for check in CHECKS for outcome in check(case)), key=lambda outcome: outcome.at)


def format_outcome(outcome: Outcome) -> str:
    """Return one line for a verdict."""
    detail = "".join(char if char.isprintable() else " " for char in outcome.detail[:MAX_DETAIL])
    time = "" if outcome.is_of_row else f"{format_clock(outcome.at)} "
    return f"{outcome.verdict} [{outcome.subject}] {time}{detail}"


def format_table(outcomes: Sequence[Outcome]) -> Iterator[str]:
    """Yield the counts by kind, and the share of the logged events that have their row."""
    counts = Counter((outcome.subject, outcome.is_of_row, outcome.verdict) for outcome in outcomes)
    yield f"{'':16}" + "".join(f"{heading:>12}" for heading in COLUMNS)
    for subject in Subject:
        yield f"{subject:16}" + "".join(f"{counts[subject, *column]:12}" for column in COLUMNS.values())
    required = [subject for subject in Subject if subject is not Subject.OTHER_COMMAND]
    found = sum(counts[subject, False, Verdict.RIGHT] for subject in required)
    logged = found + sum(counts[subject, False, Verdict.MISSING] for subject in required)
    false = sum(counts[subject, True, Verdict.FALSE] for subject in Subject)
    yield f"Logged events with a row, without the other commands: {found} of {logged}. False rows: {false}."
