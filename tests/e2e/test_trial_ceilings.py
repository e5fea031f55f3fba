"""The reports on the recorded trials disagree with their records no more often than the ceilings allow.

The timelines of these trials do not disagree with their records at all.
"""

import tomllib
from pathlib import Path

import pytest

from tests.support.paths import SAMPLES
from tests.support.reports import copy_analysis
from tools.score.trials.scoring import count_trial, load_trial
from tools.score.trials.timeline.command import format_outcome, judge_timeline
from tools.score.trials.timeline.comparison import Subject
from tools.score.trials.verdicts import Verdict
from tools.score.trials.views.collected import list_collected_bundles

CEILINGS_FILE = Path(__file__).with_name("trials.toml")
CHECKS = tomllib.loads(CEILINGS_FILE.read_text("utf-8"))["check"]
TRIALS = SAMPLES / "trials"


def test_each_trial_is_small_and_has_a_ceiling():
    sizes = {trial.name: sum(file.stat().st_size for file in trial.iterdir()) for trial in TRIALS.iterdir()}
    assert {check["trial"] for check in CHECKS if check["view"] == "whole"} == {*sizes}
    assert max(sizes.values()) < 1_000_000


@pytest.mark.slow
@pytest.mark.needs("journalctl")
@pytest.mark.parametrize("check", CHECKS, ids=lambda check: f"{check['trial']}-{check['view']}")
def test_the_disagreements_only_fall(run, check, tmp_path):
    def run_alone(*words, env, **options):
        """The report and the timeline of the whole bundle come from the cache."""
        if check["view"] == "whole":
            env = {name: value for name, value in env.items() if name != "PCMKLOG_NO_CACHE"} | {"HOME": str(tmp_path)}
        return run(*words, "--jobs", 1, env=env, **options)

    folder = TRIALS / check["trial"]
    if check["view"] == "whole":
        copy_analysis(*list_collected_bundles(folder, load_trial(folder)), tmp_path)
    counts = count_trial(folder, check["view"], check.get("episodes", ()), run=run_alone)
    found = {"false": counts.false, "missing": counts.missing, "unnamed": counts.traced_causes - counts.right_causes}
    risen = {name: count for name, count in found.items() if count > check["ceiling"][name]}
    assert not risen, "`python -m tools.score trial` lists them"
    assert found == check["ceiling"], f"lower the ceiling in {CEILINGS_FILE.name}"
    if check["view"] == "whole":
        assert_timeline_agrees(judge_timeline(folder, run_alone))


def assert_timeline_agrees(outcomes):
    """Every logged event has its row, and every row happened.  Only the other commands may lack a row."""
    required = [outcome for outcome in outcomes if outcome.is_of_row or outcome.subject is not Subject.OTHER_COMMAND]
    assert [
        format_outcome(outcome) for outcome in required if outcome.verdict in (Verdict.FALSE, Verdict.MISSING)
    ] == []
    found = {outcome.subject for outcome in required if outcome.verdict is Verdict.RIGHT}
    assert found >= {Subject.BOOT, Subject.FENCING, Subject.CLUSTER_COMMAND, Subject.OUTAGE}
