"""The premise of a step holds in the final state, and no step waits for a later one."""

from dataclasses import replace

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import PcmklogError
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.guard import PREMISES
from pcmklog.rules.advice.hazard_steps import is_mere_lag, load_words
from pcmklog.rules.advice.plan import Stage, plan_actions
from pcmklog.rules.advice.premises import PREMISE_CHECKS
from pcmklog.state.hazards import Hazard
from pcmklog.state.replication.copies import Copy, CopySet
from pcmklog.state.resources.places import Place
from tests.support.plans import FAILED_AT, LOOK, NODES, REPAIR, WELL, make_action

RESUME = "[changes] RESUME the daemon on <node>. [premise: daemons-remain] List the daemons:\n@list-daemons"
WAY_BACK = "[reads] RETURN to <node>. [premise: can-take-service]\n@goal standby-ended"
AFTER_WORK = "@goal node-runs when='When the work is done' awaits=work"
N1_STOPPED = replace(WELL, nodes={**WELL.nodes, "n1": "stopped"})


def list_texts(actions, state):
    return [action.step.text for action in plan_actions(actions, state).actions]


def test_each_premise_has_a_check():
    assert PREMISE_CHECKS.keys() == {*PREMISES} >= load_words().premise.keys()
    with pytest.raises(PcmklogError, match="premise unheard-of"):
        make_action("[reads] Look. [premise: unheard-of]")


@pytest.mark.parametrize(
    ("state", "is_given"),
    [
        (WELL, True),
        (N1_STOPPED, True),  # Pacemaker may have outlived Corosync
        (replace(N1_STOPPED, without_daemons={"n1"}), False),
        (replace(WELL, started={("", "n1"): FAILED_AT - 1}), True),
        (replace(WELL, started={("", "n1"): FAILED_AT + 1}), False),
    ],
)
def test_a_step_for_daemons_that_have_exited_is_left_out_without_a_remark(state, is_given):
    texts = list_texts([make_action(RESUME)], state)
    assert [text.startswith("RESUME the daemon on n1. List") for text in texts] == ([True] if is_given else [])


def test_a_false_premise_withholds_its_step_and_those_that_depend_on_it_and_the_plan_says_so():
    actions = [make_action(WAY_BACK), make_action(REPAIR), make_action(LOOK), make_action(REPAIR, NODES[1])]
    notice, look, other_repair = list_texts(actions, N1_STOPPED)
    assert "return to n1 are withheld" in notice
    assert look.startswith("LOOK")
    assert other_repair.startswith(f"REPAIR {NODES[1]}")
    assert "withheld" not in " ".join(list_texts(actions, WELL))


def test_a_start_waits_for_planned_work_only_while_no_service_is_down():
    (patient,) = list_texts([make_action(AFTER_WORK)], N1_STOPPED)
    (urgent,) = list_texts([make_action(AFTER_WORK)], replace(N1_STOPPED, down_services=["shop"]))
    assert patient.startswith("When the work is done, start")
    assert urgent.startswith("Start the cluster on n1")
    assert "The outage of shop continues" in urgent


@pytest.mark.parametrize(
    ("place", "is_lag"), [(Place("running", NODES), True), (Place("unknown"), True), (Place("down"), False)]
)
def test_a_step_waits_for_replication_only_from_a_primary_that_runs(place, is_lag):
    copies = CopySet("db", find_software("pgsql"), [Copy("n1", "primary", 1.0), Copy(NODES[1], "behind", 2.0)], {})
    state = replace(WELL, find_places=lambda: {"db": place})
    assert is_mere_lag(Hazard("copies", resources=("db",), copies=copies), state) == is_lag


def test_the_start_that_brings_the_quorum_precedes_a_cleanup_that_needs_it():
    actions = [make_action("@goal failure-cleared"), make_action(AFTER_WORK, restores=False)]
    plan = plan_actions(actions, replace(N1_STOPPED, hazards=[Hazard("no-quorum", is_idle=True)]))
    assert [step.commands for step in plan.select(Stage.RUNBOOK)] == [("start-cluster",), ("clean-up",)]


def test_a_withheld_goal_follows_the_withheld_goal_whose_result_it_waits_for():
    actions = [make_action("@goal standby-ended", is_stopgap=True), make_action("@goal node-runs")]
    state = replace(N1_STOPPED, hazards=[Hazard("no-quorum", is_idle=True)], ahead={"n1"})
    text = " ".join(list_texts(actions, state))
    assert text.index("start the cluster on n1") < text.index("Wait until the cluster has quorum again")


@pytest.mark.parametrize(("place", "is_down"), [(Place("running", NODES[1:]), False), (Place("down"), True)])
def test_a_cleanup_promises_a_recovery_only_of_a_resource_that_is_not_running(place, is_down):
    (text,) = list_texts([make_action("@goal failure-cleared")], replace(WELL, find_places=lambda: {"db": place}))
    assert ("can recover db" in text) == is_down


def test_the_remedy_of_a_cause_does_not_replace_the_step_that_enables_cib_writes(tmp_path):
    full = "Could not write /var/lib/pacemaker/cib/cib.Xq2: No space left on device"
    texts = (f"error: {full}", "error: Disabling disk writes after write failure")
    (tmp_path / "messages").write_text("".join(f"Nov 22 10:00:00 ash pacemaker-based[40]: {text}\n" for text in texts))
    (incident,) = analyze([tmp_path])["postmortem"]["incidents"]
    assert sum("re-enable CIB writes" in step for step in incident["actions"]) == 1
