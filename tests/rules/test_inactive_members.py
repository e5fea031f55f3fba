"""A member that status output shows as inactive gets the goal for its state, and no other."""

import pytest

from pcmklog import pipeline

STATUS = """Stack: corosync
Current DC: ash (version 2.1.6-9.el9) - partition with quorum
Last updated: Mon Jun  8 14:00:00 2026

Node elm: standby
Node fir: maintenance
Online: [ ash ]
OFFLINE: [ oak ]
"""


@pytest.mark.slow
def test_each_state_has_its_own_goal(tmp_path):
    (tmp_path / "status.txt").write_text(STATUS)
    findings = pipeline.examine([tmp_path], jobs=1).findings
    goals = [goal for finding in findings if finding.code == "MEM414" for step in finding.steps for goal in step.goals]
    assert sorted((goal.node, goal.name, goal.form) for goal in goals) == [
        ("elm", "standby-ended", "default"),
        ("fir", "maintenance-ended", "node"),
        ("oak", "node-runs", "default"),
    ]
