"""The command: has the partial bundles of cases analysed, and prints their differences and the totals."""

import argparse
import json
import tempfile
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from tools.score.cases import Json, ScoreError, find_cases, list_bundles
from tools.score.partial.comparison import Comparison, Difference
from tools.score.partial.contradictions import list_differences
from tools.score.partial.cutting import write_part
from tools.score.partial.lab_case import load_labels, plan_parts
from tools.score.runner import run_for_report


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options of the command.  The parser has `folders` already, as that of each scorer does."""
    parser.add_argument("--only", default="", metavar="TEXT", help="only the cases whose path has this text")
    parser.add_argument("--part", default="", metavar="PREFIX", help="only the partial bundles whose name begins so")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="leave the bundles and their reports in DIR/CASE/")
    parser.add_argument("--reuse", action="store_true", help="compare the reports that --keep has left")


def run(options: argparse.Namespace) -> int:
    """Print the differences of each partial bundle and the totals; return 1 if one is contradicted."""
    if options.reuse and not options.keep:
        raise ScoreError("--reuse needs --keep")
    results = {}
    for case in map(Path.resolve, find_cases(options.folders, options.only)):
        try:
            for name, differences in _judge_case(case, options):
                results[case.name, name] = differences
                for one in differences:
                    print("!" if one.is_contradiction else "?", case.name, name, f"{one.kind}: {one.text}", flush=True)
        except ScoreError as error:
            raise ScoreError(f"{case.name}: {error}") from error
    if not results:
        raise ScoreError(f"no partial bundle has a name that begins with {options.part}")
    print(format_totals(results))
    return int(any(one.is_contradiction for differences in results.values() for one in differences))


def format_totals(results: Mapping[tuple[str, str], Sequence[Difference]]) -> str:
    """Return how many bundles, given by case and name, are contradicted, and how many have each kind of difference."""
    wrong = [case for (case, _), differences in results.items() if any(one.is_contradiction for one in differences)]
    kinds = Counter(
        key for some in results.values() for key in sorted({(one.kind, one.is_contradiction) for one in some})
    )
    sure = ", ".join(f"{kind} {count}" for (kind, is_sure), count in kinds.most_common() if is_sure)
    unsure = ", ".join(f"{kind} {count}" for (kind, is_sure), count in kinds.most_common() if not is_sure)
    return (
        f"contradicted {len(wrong)}/{len(results)} partial bundles"
        f" in {len(set(wrong))}/{len({case for case, _ in results})} cases ({sure or '-'}); to read: {unsure or '-'}"
    )


def _judge_case(case: Path, options: argparse.Namespace) -> Iterator[tuple[str, list[Difference]]]:
    with tempfile.TemporaryDirectory() as scratch:
        work, labels = (options.keep or Path(scratch)) / case.name, load_labels(case)
        work.mkdir(parents=True, exist_ok=True)
        whole = _load_report(list_bundles(case, labels), work / "whole.json", reuse=options.reuse)
        bundle, parts = plan_parts(case, labels, whole, work)
        for part in (one for one in parts if one.name.startswith(options.part)):
            folder = write_part(bundle, part, work / part.name)
            try:
                report = _load_report([folder], work / f"{part.name}.json", reuse=options.reuse)
            except ScoreError as error:
                yield part.name, [Difference("refused", str(error))]
            else:
                yield part.name, list_differences(Comparison(whole, report, labels, folder))


def _load_report(bundles: Sequence[Path], saved: Path, *, reuse: bool) -> Json:
    if not (reuse and saved.exists()):
        saved.write_text(json.dumps(run_for_report(bundles)), "utf-8")
    report: Json = json.loads(saved.read_text("utf-8"))
    return report
