"""The reports on the recorded trials disagree with their records no more often than the ceilings allow."""

import tomllib
from pathlib import Path

import pytest

from tests.support.paths import SAMPLES
from tools.score.trials.scoring import count_trial

CEILINGS_FILE = Path(__file__).with_name("trials.toml")
CHECKS = tomllib.loads(CEILINGS_FILE.read_text("utf-8"))["check"]
TRIALS = SAMPLES / "trials"


def test_each_trial_is_small_and_has_a_ceiling():
    sizes = {trial.name: sum(file.stat().st_size for file in trial.iterdir()) for trial in TRIALS.iterdir()}
    assert {check["trial"] for check in CHECKS} == {*sizes}
    assert max(sizes.values()) < 1_000_000


@pytest.mark.slow
@pytest.mark.needs("journalctl")
@pytest.mark.parametrize("check", CHECKS, ids=lambda check: f"{check['trial']}-{check['view']}")
def test_the_disagreements_only_fall(run, check):
    def run_alone(*words, **options):
        return run(*words, "--jobs", 1, **options)

    counts = count_trial(TRIALS / check["trial"], check["view"], check.get("episodes", ()), run=run_alone)
    found = {"false": counts.false, "missing": counts.missing, "unnamed": counts.traced_causes - counts.right_causes}
    risen = {name: count for name, count in found.items() if count > check["ceiling"][name]}
    assert not risen, "`python -m tools.score trial` lists them"
    assert found == check["ceiling"], f"lower the ceiling in {CEILINGS_FILE.name}"
