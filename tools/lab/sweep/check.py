"""Check the node, step, object and end state of an analysis against the record of each episode of a sweep."""

import argparse
import re
import sys
import tarfile
import tempfile
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from tools.lab.machine import LabError
from tools.lab.sweep.catalogue import read_table
from tools.lab.sweep.draw import HEALTHY
from tools.lab.sweep.driver import read_truths
from tools.lab.sweep.stage import SERVICE
from tools.score.answers import SCREEN_LINES
from tools.score.cases import ScoreError
from tools.score.runner import Output, run_for_all_formats

Record = Mapping[str, Any]
Verdicts = dict[str, bool | None]  # None: the record or the bundle cannot decide it
WORDS = {True: "yes", False: "NO", None: "-"}


def build_object_pattern(truth: Record) -> re.Pattern[str]:
    """Return what names the broken thing: a file or unit without its folder and suffix, a setting or its path."""
    key, _, value = truth["object"].partition("=")
    names = [re.sub(r"\.(service|target|so[.\d]*)$", "", Path(key).name)]
    if re.search("[./]", value):
        names.append(value)
    if truth["group"] in {"folder", "volatile_folder", "disk", "noexec"}:  # the last part is often a daemon's name
        names = [key]
    return re.compile("|".join(rf"(?<!\w){re.escape(name)}(?!\w)" for name in names), re.IGNORECASE)


def is_in_bundles(pattern: re.Pattern[str], bundles: Sequence[Path]) -> bool:
    """Tell whether the text of any file has a pattern."""
    for bundle in bundles:
        with tarfile.open(bundle) as archive:
            for member in archive:
                file = archive.extractfile(member) if member.isfile() else None
                if file and pattern.search(file.read().decode(errors="replace")):
                    return True
    return False


def _read_first_screen(summary: str) -> str:
    """Return the start of a summary on one line, without the cluster's name and versions, which follow the title."""
    head, _, body = "\n".join(summary.splitlines()[:SCREEN_LINES]).partition("\n\n")
    title = head.partition(".\n")[0]
    return " ".join(f"{title} {body}".split())


def judge_output(truth: Record, output: Output, *, shows_object: bool = True) -> Verdicts:
    """Compare the analysis of a healthy or a harmful episode with its record."""
    postmortem = output.report["postmortem"]
    is_faulty, end = postmortem["mood"] == "faulty", judge_end(truth, output.report)
    if not truth["harm"]:
        return {"quiet": not is_faulty, "end": end}
    incident = next(iter(postmortem["incidents"]), None)
    headline = incident["title"]["text"] if incident else ""
    screen = _read_first_screen(output.screen)
    verdicts: Verdicts = {"alarm": is_faulty, "node": truth["node"] in headline, "step": None, "object": None}
    if truth["step"]:
        waterfall = incident and incident["waterfall"]
        marked = [fault["step"] for fault in waterfall["failing"]["faults"]] if waterfall else []
        pattern = read_table("steps")[truth["step"]]
        verdicts["step"] = any(re.search(pattern, text, re.IGNORECASE) for text in (headline, *marked[:1]))
    if shows_object:
        verdicts["object"] = bool(build_object_pattern(truth).search(screen))
    return verdicts | {"end": end}


def judge_end(truth: Record, report: Record) -> bool | None:
    """Tell whether the report has the service where it is, and the node out of the cluster only if it is."""
    end, node = truth["end"], truth["node"]
    if not end["nodes"]:  # the peer did not answer
        return None
    for service in report["services"]:
        if service["resource"] == SERVICE and service["nodes"] not in (None, end["service_on"]):
            return False
    is_out = end["nodes"].get(node) != "online" or len(end["daemons"]) <= 1
    are_well = [row["well"] for row in report["present"]["nodes"] if row["node"] == node]
    if truth["trigger"] == "stop" and is_out:  # as the operator asked
        return True
    if is_out:
        return False in are_well
    return None if truth["step"] == "start pacemaker" else all(are_well)  # online, though a daemon may be missing


def check_case(case: Path, truth: Record, reports: Path) -> Verdicts:
    """Analyse a case, unless `reports` has its analysis, and judge it."""
    bundles = [case / name for name in truth["bundles"]]
    try:
        output = run_for_all_formats(bundles, (), reports / case.name)
    except ScoreError as error:
        print(error, file=sys.stderr)
        return {"analysed": False}
    return judge_output(truth, output, shows_object=is_in_bundles(build_object_pattern(truth), bundles))


def choose_cases(folder: Path, names: Sequence[str], *, aside: bool) -> dict[Path, Record]:
    """Return the harmful and the healthy episodes of a folder, or those with these names."""
    truths = read_truths(folder)
    if unknown := set(names) - {case.name for case in truths}:
        raise LabError(f"{folder} has no episode {min(unknown)}.")
    if not aside and any(truth["is_aside"] for truth in truths.values()):
        raise LabError(f"{folder} is set aside for a trial at first sight; --aside uses it up.")
    if names:
        return {case: truth for case, truth in truths.items() if case.name in names}
    return {case: truth for case, truth in truths.items() if bool(truth["harm"]) != (truth["family"] == HEALTHY.family)}


def main(arguments: Sequence[str] | None = None) -> int:
    """Print the verdicts of each episode and the totals, and return 1 if a check fails."""
    parser = argparse.ArgumentParser(prog="python -m tools.lab.sweep.check", description=__doc__)
    parser.add_argument("folder", type=Path, help="open/ or aside/ of a sweep")
    parser.add_argument("episodes", nargs="*", help="the harmful and the healthy ones by default")
    parser.add_argument("--aside", action="store_true", help="allow episodes that are set aside")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep the reports and screens there, and reuse them")
    options = parser.parse_args(arguments)
    try:
        cases = choose_cases(options.folder, options.episodes, aside=options.aside)
    except LabError as error:
        parser.exit(2, f"{error}\n")
    if not cases:
        parser.exit(2, f"{options.folder} has no harmful or healthy episode.\n")
    passed: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as scratch:
        for case, truth in cases.items():
            verdicts = check_case(case, truth, options.keep or Path(scratch))
            passed[truth["family"]] += False not in verdicts.values()
            words = " ".join(f"{check}:{WORDS[verdict]:3}" for check, verdict in verdicts.items())
            print(f"{case.name} {truth['family']:8} {words:47} {truth['fault']}", flush=True)
    played = Counter(truth["family"] for truth in cases.values())
    print("Passed:", ", ".join(f"{family} {passed[family]} of {count}" for family, count in sorted(played.items())))
    return 0 if passed.total() == len(cases) else 1


if __name__ == "__main__":
    sys.exit(main())
