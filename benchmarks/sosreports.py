"""python -m benchmarks.sosreports COMMIT FOLDER: what sosreports of a real size cost, at first and in later questions.

The inputs are made in FOLDER, as `full`, `tenth` and `bare`, unless they are there.  The two commands of each pair run
at the same time on one core.  It takes half an hour, most of it for the first analysis with COMMIT.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import sys
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from shlex import quote

from benchmarks.case import write_line
from benchmarks.make_sosreports import SAMPLE, Amounts, make_sosreports
from benchmarks.measure import Usage, run, run_on_one_core, show
from benchmarks.release import ROOT, checked_out

SCALES = {"full": 1.0, "tenth": 0.1}
FAILURE_TIME, RESOURCE = "2026-12-28 04:33:51", "edge-haproxy"


def read_answer(file: Path) -> list[object]:
    """Return the findings of a JSON report, its steps, and the statements of its diagnoses without their wording."""
    report = json.loads(file.read_text("utf-8"))
    findings = [(one["code"], one["node"], one["at"]) for one in report["findings"]]
    statements = (row for one in report["incidents"] for row in one["diagnosis"]["statements"])
    steps = [one["actions"] for one in report["postmortem"]["incidents"]]
    return [findings, steps, *(row | {"text": ""} for row in statements)]


def show_ratio(name: str, pair: Iterable[Usage]) -> None:
    ours, other = pair
    show(f"{name}: CPU x {ours.cpu / other.cpu:.2f}", ours)
    show("  against", other)


def build_parser(description: str | None) -> argparse.ArgumentParser:
    arguments = argparse.ArgumentParser(description=description)
    arguments.add_argument("commit")
    arguments.add_argument("folder", type=Path)
    return arguments


@contextmanager
def prepare_trees(wanted: argparse.Namespace) -> Iterator[tuple[str, Path, Path, Path]]:
    """Yield the commit, the folder of inputs, and copies of the package of now and then."""
    (bare := wanted.folder / "bare").mkdir(parents=True, exist_ok=True)
    for archive in SAMPLE.glob("sosreport-*.tar.xz"):
        shutil.copy(archive, bare)
    for name in ("PYTHONDONTWRITEBYTECODE", "PCMKLOG_NO_CACHE"):
        os.environ.pop(name, None)
    with tempfile.TemporaryDirectory() as folder:
        now, earlier = Path(folder, "now"), checked_out(wanted.commit, Path(folder, "earlier"))
        shutil.copytree(ROOT / "pcmklog", now / "pcmklog")  # an edit meanwhile would void the cache
        yield wanted.commit, wanted.folder.absolute(), now, earlier


def main() -> None:
    with prepare_trees(build_parser(__doc__).parse_args()) as (commit, inputs, now, earlier):
        for name, scale in SCALES.items():
            if not (inputs / name).exists():
                make_sosreports(inputs / name, Amounts().scale(scale))
        os.environ["XDG_CACHE_HOME"] = f"{now}/cache"

        def write_analysis(tree: Path, size: str, *options: str) -> str:
            output = ["--jobs", "1", "--output", str(tree / size)]
            return write_line(tree, ["analyze", str(inputs / size), *output, *options])

        run_on_one_core([write_analysis(tree, "bare") for tree in (now, earlier)])  # compiles the code
        apart = f"export XDG_CACHE_HOME={quote(str(earlier))}/cache; "  # else its entry would displace ours
        first, before, tenth = run_on_one_core(
            [write_analysis(now, "full"), apart + write_analysis(earlier, "full"), write_analysis(now, "tenth")]
        )
        show_ratio(f"first analysis, against {commit}", (first, before))
        show_ratio("against a tenth", (first, tenth))
        later = {
            "evidence": lambda size: write_line(now, ["evidence", str(inputs / size)]),
            "--around": lambda size: write_analysis(now, size, "--around", FAILURE_TIME),
            "why": lambda size: write_line(now, ["why", str(inputs / size), RESOURCE]),
        }
        answers = [read_answer(tree / "full/full.json") for tree in (now, earlier)]
        for name, write in later.items():
            show_ratio(f"{name}, against the bare sample", run_on_one_core([write("full"), write("bare")]))
        count = run(write_line(now, ["sql", str(inputs / "full"), "select count(*) from log"]))
        show_ratio("count(*), against the first analysis", (count, first))
    if answers[0] != answers[1]:
        sys.exit(f"The answer is not that of {commit}:\n{answers[0]}\n{answers[1]}")


if __name__ == "__main__":
    main()
