"""A healthy start and stop of every stack and release that our lab has: nothing is wrong, and nothing is reported."""

import pytest

from tests.support.paths import ROOT
from tests.support.reports import sample_report

HEALTHY = sorted((ROOT / "sample_logs/healthy").iterdir())
GRAVE = {"critical", "error", "warning"}
# What the configuration of these clusters is, whether or not anything goes wrong: the plugin with `ver: 0`, and
# `two_node` without fencing.
CONFIGURED = {"VER301", "FRK206", "QRM503"}


@pytest.mark.slow
@pytest.mark.parametrize("bundle", HEALTHY, ids=lambda path: path.name.split(".tar")[0])
def test_a_healthy_start_and_stop_is_silent(bundle):
    report = sample_report(bundle)
    grave = [finding for finding in report["findings"] if finding["severity"] in GRAVE]
    assert [finding["title"] for finding in grave if finding["code"] not in CONFIGURED] == []
    assert len(report["nodes"]) > 1
    assert {sequence["kind"] for sequence in report["sequences"]} == {"startup", "shutdown"}
