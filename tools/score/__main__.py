"""The command line: finds the cases, has them analysed and scored, and prints the figures."""

import argparse
import json
import os
import sys
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path

from tools.score import answers, campaigns, codes, evidence, misses, partial, plans, rounds
from tools.score.cases import ScoreError, find_cases, format_totals, list_bundles, load_truth
from tools.score.runner import run_for_output, run_for_report
from tools.score.trials import command as trial
from tools.score.trials.timeline import command as timeline


def score_answers(options: argparse.Namespace) -> int:
    """Print what each case fails, and the totals; or write that to misses.toml too."""
    if options.update_misses and len(options.folders) > 1:
        raise ScoreError("--update-misses takes one folder")
    cases = find_cases(options.folders, options.only)
    with ThreadPoolExecutor(options.jobs) as pool:
        checks, missed = zip(*pool.map(_judge_answers, cases), strict=True)
    names, totals = [case.name for case in cases], answers.merge_checks(checks)
    print(*map(answers.format_case, names, checks, strict=False), format_totals(totals), sep="\n")
    if options.update_misses:
        changes = misses.update_misses(options.folders[0], dict(zip(names, missed, strict=True)))
        print("\n".join(changes) or "No miss was added or removed.")
        return 0
    return 0 if answers.is_good_enough(totals, {goal: getattr(options, goal) for goal in answers.GOALS}) else 1


def score_codes(options: argparse.Namespace) -> int:
    """Print the figures of each case and their totals, as text or JSON."""
    cases = find_cases(options.folders, options.only)
    with ThreadPoolExecutor(options.jobs) as pool:
        results = [(case.name, *result) for case, result in zip(cases, pool.map(_judge_codes, cases), strict=True)]
    total = codes.sum_up([judgement for _, judgement, _ in results])
    if options.json:
        rows = [{"case": name, "seconds": seconds, **asdict(judgement)} for name, judgement, seconds in results]
        print(json.dumps({"rows": rows, "total": total}, indent=1))
    else:
        print(*(codes.format_case(*result) for result in results), total, sep="\n")
    return 0


def score_campaigns(options: argparse.Namespace) -> int:
    """Print the tests that are reported wrongly, and the totals."""
    judgements = []
    for case in find_cases(options.folders, truth_file=campaigns.TRUTH_FILE):
        truth = load_truth(case, campaigns.TRUTH_FILE)
        try:
            report = run_for_report(list_bundles(case, truth))
        except ScoreError as error:
            raise ScoreError(f"{case.name}: {error}") from error
        for number, test in enumerate(truth["tests"]):
            judgements.append(campaigns.judge(test, report))
            if problems := judgements[-1].problems:
                print(f"{case.name} {number:2} {test['name']:16} {'; '.join(problems)}")
    if not judgements:
        raise ScoreError("no case found")
    totals = campaigns.sum_up(judgements)
    print(format_totals(totals))
    return 0 if sum(totals["right"]) >= options.right * len(judgements) else 1


def score_evidence(options: argparse.Namespace) -> int:
    """Print the best place of a proof in each case, and the totals."""
    judgements = []
    for case in (case for case in find_cases(options.folders, options.only) if evidence.is_scored(load_truth(case))):
        judgements.append(evidence.judge_case(case, options.old))
        print(f"{case.name:44} {judgements[-1].place or 'missing'}", flush=True)
    print(evidence.format_totals(judgements))
    return 0


def print_rounds(options: argparse.Namespace) -> int:
    """Print the table of the blind rounds."""
    found = rounds.load_rounds(find_cases(options.folders))
    print(rounds.format_table(found) if found else "No case belongs to a blind round.")
    return 0


def _judge_answers(case: Path) -> tuple[answers.Checks, list[str]]:
    """Return the checks of a case and its misses."""
    truth = load_truth(case)
    output = run_for_output(list_bundles(case, truth))
    checks = answers.judge(truth, output, case.name)
    return checks, misses.list_misses(truth, output.report, checks)


def _judge_codes(case: Path) -> tuple[codes.Judgement, float]:
    """Return the judgement of a case and the seconds that it took."""
    truth, began = load_truth(case), time.monotonic()
    try:
        judgement = codes.judge(truth, run_for_report(list_bundles(case, truth)))
    except ScoreError as error:
        judgement = codes.judge_refusal(truth, str(error))
    return judgement, round(time.monotonic() - began, 2)


def build_parser() -> argparse.ArgumentParser:
    """Return the parser of the commands, whose help is the docstring of their modules."""
    parser = argparse.ArgumentParser(
        prog="python -m tools.score",
        description="Score pcmklog on labelled bundles. The variable PCMKLOG may name another pcmklog command.",
    )
    commands = parser.add_subparsers(required=True)

    def add_command(
        name: str,
        run: Callable[[argparse.Namespace], int],
        text: str | None,
        folder: str = "a case, or a folder of cases",
    ) -> argparse.ArgumentParser:
        command = commands.add_parser(
            name, help=(text or "").partition("\n")[0], description=text, formatter_class=argparse.RawTextHelpFormatter
        )
        command.add_argument("folders", nargs="+", type=Path, metavar="DIR", help=folder)
        command.set_defaults(run=run)
        return command

    of_answers = add_command("answers", score_answers, answers.__doc__)
    of_codes = add_command("codes", score_codes, codes.__doc__)
    of_campaigns = add_command("campaigns", score_campaigns, campaigns.__doc__)
    add_command("rounds", print_rounds, rounds.__doc__)
    partial.add_arguments(add_command("partial", partial.run, partial.__doc__))
    trial.add_arguments(add_command("trial", trial.run, trial.__doc__, "the folder of a trial"))
    timeline.add_arguments(add_command("timeline", timeline.run, timeline.__doc__, "the folder of a trial"))
    plans.add_arguments(add_command("plans", plans.run, plans.__doc__, "the folder of a trial"))
    of_evidence = add_command("evidence", score_evidence, evidence.__doc__)
    of_evidence.add_argument("--only", default="", metavar="TEXT", help="only the cases whose path has this text")
    of_evidence.add_argument("--old", type=int, metavar="SEED", help="make each case three weeks old first")
    for command in (of_answers, of_codes):
        command.add_argument("--only", default="", metavar="TEXT", help="only the cases whose path has this text")
        command.add_argument("--jobs", type=int, default=os.cpu_count(), help="cases analysed at a time")
    for goal in answers.GOALS:
        of_answers.add_argument(f"--{goal}", type=float, default=0, metavar="SHARE", help="the least, from 0 to 1")
    of_answers.add_argument("--update-misses", action="store_true", help="write DIR/misses.toml, and exit with 0")
    of_codes.add_argument("--json", action="store_true", help="print JSON")
    of_campaigns.add_argument("--right", type=float, default=0, metavar="SHARE", help="the least, from 0 to 1")
    return parser


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a command and return its exit status."""
    options = build_parser().parse_args(arguments)
    try:
        status: int = options.run(options)
    except ScoreError as error:
        print(error, file=sys.stderr)
        return 1
    return status


if __name__ == "__main__":
    sys.exit(main())
