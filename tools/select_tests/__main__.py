"""Choose the tests of CI from a measurement, and write tests/ci_selection.toml.  `make select-tests` does both."""

import argparse
import io
import json
import math
import sys
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from contextlib import redirect_stdout
from pathlib import Path

import pytest

from tests.support.ci_selection import SELECTION_FILE, drop_parameters, is_outside_ci, is_required, load_selection
from tools.select_tests.choice import choose_tests
from tools.select_tests.records import ROOT, Measurement, read_records

SECONDS = 2080
"""The measured time of the selection on one core.  `.ci/run` has two cores, which also install and lint."""
MIN_COVERED_SHARE = 0.95
HEADER = """\
# `make select-tests` writes the table below.  See "CI" in docs/contribute/testing.md.

# CI fails if its tests run more analyses than this.
max_analyses = {max_analyses}

# The test functions and single cases that only `make test-all` runs.
[omitted]
"""


class Collector:
    """The pytest plugin that keeps the tests that CI can run."""

    def __init__(self) -> None:
        self.items: list[pytest.Item] = []

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        """Keep the tests."""
        self.items = [item for item in session.items if not is_outside_ci(item)]


def list_omitted(tests: Iterable[str], omitted: Collection[str]) -> dict[str, list[str]]:
    """Return the entries for each file.  A function stands for its cases if all of them are omitted."""
    running_functions = {drop_parameters(test) for test in tests if test not in omitted}
    entries = defaultdict(set)
    for test in omitted:
        function = drop_parameters(test)
        file, _, name = (test if function in running_functions else function).partition("::")
        entries[file].add(name)
    return {file: sorted(names) for file, names in sorted(entries.items())}


def format_selection(max_analyses: int, omitted: dict[str, list[str]]) -> str:
    """Return the text of the selection file."""
    lines = []
    for file, names in omitted.items():
        lines += [f"{json.dumps(file)} = [", *(f"    {json.dumps(name)}," for name in names), "]"]
    return HEADER.format(max_analyses=max_analyses) + "".join(f"{line}\n" for line in lines)


def main(arguments: Sequence[str] | None = None) -> int:
    """Write the selection, unless it covers too few lines."""
    parser = argparse.ArgumentParser(prog="python -m tools.select_tests", description=__doc__)
    parser.add_argument("folder", type=Path, metavar="DIR", help="the directory that `--measure-into` named")
    parser.add_argument("--seconds", type=float, default=SECONDS, help="the time of the tests; default: %(default)s")
    options = parser.parse_args(arguments)
    measurement = Measurement(read_records(options.folder))
    if not measurement.tests:
        parser.exit(2, f"{options.folder} has no measurement.\n")
    collector = Collector()
    with redirect_stdout(io.StringIO()) as output:
        status = pytest.main(["--collect-only", str(ROOT / "tests")], [collector])
    if status != pytest.ExitCode.OK:
        parser.exit(2, f"{output.getvalue()}pytest could not collect the tests.\n")

    tests = {item.nodeid for item in collector.items}
    measured = tests & measurement.tests.keys()
    required = {item.nodeid for item in collector.items if is_required(item)} & measured
    choice = choose_tests(measurement, sorted(required), measured - required, options.seconds)
    share = choice.lines.bit_count() / measurement.count_lines()
    sys.stdout.write(
        f"The selection has {len(choice.tests)} of {len(measurement.tests)} measured tests.\n"
        f"It takes {choice.seconds:.0f} of {math.fsum(measurement.seconds.values()):.0f} seconds.\n"
        f"It covers {choice.lines.bit_count()} of {measurement.count_lines()} lines ({share:.1%}).\n"
    )
    if share < MIN_COVERED_SHARE:
        parser.exit(1, f"The selection was not written, because it must cover {MIN_COVERED_SHARE:.0%} of the lines.\n")
    omitted = list_omitted(tests, measured - choice.tests)
    (ROOT / SELECTION_FILE).write_text(format_selection(load_selection(ROOT).max_analyses, omitted), "utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
