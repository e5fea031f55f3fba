"""A plan leads on to a running cluster: it does not wait for its own result, and it says how an edit takes effect."""

from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.conditions import CHECKS
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.hazard_steps import write_condition
from pcmklog.rules.advice.recovery import Recovery
from pcmklog.state.hazards import Hazard
from tests.rules.advice.test_plan import WELL
from tests.rules.checks.bundles import corosync, write

TOO_MANY_VOTES = {
    "cluster.conf": '<cluster name="c" config_version="1"><cman expected_votes="4"/><clusternodes>'
    '<clusternode name="a" nodeid="1"/><clusternode name="b" nodeid="2"/></clusternodes></cluster>',
    "corosync.conf": corosync("a b", quorum="expected_votes: 4"),
}
NO_QUORUM = Hazard("no-quorum", is_idle=True)


@pytest.mark.parametrize("file", TOO_MANY_VOTES)
def test_a_reload_that_brings_the_quorum_is_judged_by_the_corrected_file(tmp_path, file):
    configs = read_final_state(examine(write(tmp_path, {file: TOO_MANY_VOTES[file]}), select=["LOG"]).store).configs
    state = replace(WELL, nodes={"a": "member", "b": "member"}, configs=configs, hazards=[NO_QUORUM])
    goal = Goal("corosync-reloaded", values=(("edits", "quorum.expected_votes"),))
    ruling = Recovery(state).rule_on(goal)
    assert (ruling.steps, ruling.hazards, ruling.reason) == ((), [NO_QUORUM], "")
    assert write_condition(NO_QUORUM, goal, state).startswith("all nodes are members or")

    keeps_quorum = CHECKS["files-keep-quorum"]
    assert not keeps_quorum(goal._replace(values=(("edits", "totem.token"),)), state)
    assert not keeps_quorum(goal, replace(state, nodes={"a": "member", "b": "down"}))
    assert not keeps_quorum(goal, replace(state, hazards=[]))
