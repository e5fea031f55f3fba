"""A usual reading is not given where the same logs speak against it."""

from pathlib import Path

import pytest

from tests.support.consistency import list_contradictions
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, sample_report

pytestmark = pytest.mark.slow


def test_a_quiet_node_that_is_fenced_much_later_has_lost_no_race():
    report = sample_report(SAMPLES / "outages/fenced-back-after-boot.tar.xz")
    assert "both went down" not in str(report["postmortem"]["incidents"])
    assert not [*list_contradictions(report)]


def test_a_loss_of_quorum_that_leaves_a_service_down_is_not_planned():
    report = sample_report(SAMPLES / "outages/two-node-turned-off.tar.xz")
    assert report["postmortem"]["mood"] == "faulty"
    assert not [*list_contradictions(report)]


def test_an_idle_cluster_is_no_recovery_of_a_failed_resource():
    (incident,) = analyze_briefly([Path(__file__).with_name("barred_and_idle.txt")])["postmortem"]["incidents"]
    assert incident["state"] == []
