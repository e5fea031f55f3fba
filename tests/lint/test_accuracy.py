"""The table of accuracy agrees with the committed results of the trials, and the README with the table."""

import json
import re
from collections import Counter

import pytest

from pcmklog import __version__
from tests.support.paths import ROOT

LINES = (ROOT / "docs/reference/accuracy.md").read_text("utf-8").splitlines()
CELLS = [[cell.strip("* ").lower() for cell in line.split("|")[1:-1]] for line in LINES if line.startswith("| ")]
ROWS = {cells[0]: dict(zip(CELLS[0], cells, strict=True)) for cells in CELLS[2:] if len(cells) == len(CELLS[0])}
TRIALS = {"faults": "random faults of known kinds"}


@pytest.mark.parametrize(("name", "subject"), TRIALS.items())
def test_the_rows_of_trials_have_their_results(name, subject):
    episodes = [*map(json.loads, (ROOT / f"benchmarks/accuracy/{name}.jsonl").read_text("utf-8").splitlines())]
    total = sum((Counter(one["verdicts"]) for one in episodes), Counter())
    traced = sum(total[f"cause: {verdict}"] for verdict in ("right", "only suspected", "missing"))
    is_false = [any(key.endswith(": false") for key in one["verdicts"]) for one in episodes]
    whole = sum(
        not (false or "outage: missing" in one["verdicts"]) for false, one in zip(is_false, episodes, strict=True)
    )
    expected = {
        f"cause of {subject}": [traced, total["cause: right"], total["blame: false"]],
        f"all statements and outages are correct for {subject}": [len(episodes), whole, sum(is_false)],
    }
    for measure, figures in expected.items():
        assert [int(ROWS[measure][column]) for column in ("cases", "right", "wrong")] == figures
    assert {one["release"] for one in episodes} == {__version__}
    seeds = {re.sub(r"\D", "", one["trial"]) for one in episodes}
    assert {*re.findall(r"\d{4,}", ROWS[f"cause of {subject}"]["method"])} == seeds


@pytest.mark.parametrize(
    "subject",
    [
        "a failed startup or shutdown",
        "caused an ordering fault",
        "cause of random faults",
        "a logged event",
        "from public issues",
        "post-mortem can be sent",
    ],
)
def test_the_readme_has_the_figure_of_the_table(subject):
    (row,) = (row for measure, row in ROWS.items() if subject in measure)
    assert f"{row['right']} of {row['cases']}" in (ROOT / "README.md").read_text("utf-8")
