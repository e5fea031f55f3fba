"""python -m tools.budget: write anew the counts that an analysis may exceed by less than a tenth.

They are those of `pcmklog analyze` with page and JSON, for a sample, for the same with 30 days of routine, for a
bundle with 17 incidents, and for two sosreports at a fiftieth of a real size.
"""

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path

from benchmarks.make_host_bundle import SAMPLE, make_bundle
from benchmarks.make_sosreports import Amounts, make_sosreports

ROOT = Path(__file__).parents[1]
BUDGET = ROOT / "tests/e2e/budget.json"
BUNDLES = {"sample": SAMPLE, "incidents": ROOT / "sample_logs/trials/trio/trio-logs.tar.xz"}
CASES = (*BUNDLES, "large", "sosreports")
LARGE_BYTES = 30_000_000  # more than is kept unpacked for quoting, so that another pass over the logs shows
SOSREPORT_SCALE = 0.02


def _make_input(case: str, folder: Path) -> Path:
    if case == "sosreports":
        return make_sosreports(folder / "bundle", Amounts().scale(SOSREPORT_SCALE))[0].parent
    return BUNDLES.get(case) or make_bundle(folder / "large.tar.gz", LARGE_BYTES)


def count_case(case: str, folder: Path) -> dict[str, int]:
    """Return the counts of a case, from a new process that sees none of the user's settings."""
    bundle = _make_input(case, folder)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PCMKLOG_")}
    environment["XDG_CONFIG_HOME"] = str(folder)
    arguments = ["analyze", str(bundle), "--jobs", "1", "--no-cache", "--quiet", "--output", str(folder / case)]
    output = subprocess.check_output([sys.executable, "-m", "tools.count_work", *arguments], cwd=ROOT, env=environment)  # noqa: S603 - our own
    counts: dict[str, int] = json.loads(output.splitlines()[-1])
    return counts


def list_deviations(counts: Mapping[str, int], budget: Mapping[str, int]) -> list[str]:
    """Name the counts that grew by a tenth, and those that halved: their budget guards nothing any more."""
    return [
        f"{name}: {counts[name]:,}, with a budget of {allowed:,}"
        for name, allowed in budget.items()
        if not 5 * allowed < 10 * counts[name] < 11 * allowed
    ]


def main() -> None:
    """Count all cases, and write the budget."""
    with tempfile.TemporaryDirectory() as folder:
        text = json.dumps({case: count_case(case, Path(folder)) for case in CASES}, indent=2)
    BUDGET.write_text(f"{text}\n", "utf-8")
    sys.stdout.write(f"{text}\n")


if __name__ == "__main__":
    main()
