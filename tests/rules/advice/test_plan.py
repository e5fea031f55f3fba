"""What a plan promises, for random end states and steps, and for single cases."""

import random
import re
from dataclasses import replace
from itertools import groupby

import pytest

from pcmklog.model import Goal
from pcmklog.report.data.postmortem.incident import write_plan
from pcmklog.report.text.full_text import render
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS, CHECKS
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.hazard_steps import load_words, write_warning
from pcmklog.rules.advice.plan import Stage, plan_actions, plan_options
from pcmklog.rules.advice.runbook import load_runbooks
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.hazards import KINDS, Hazard
from tests.support.paths import RULE_SAMPLES
from tests.support.plans import (
    ENVIRONMENT,
    FAILED_AT,
    LOOK,
    NODES,
    NOTE,
    REPAIR,
    WELL,
    list_stages,
    make_action,
    make_hazard,
)
from tests.support.reports import sample_report

RUNBOOKS = load_runbooks()
GOALS = [f"@goal {name}" for name in RUNBOOKS]
TEMPLATES = (LOOK, NOTE, REPAIR, *GOALS, *(f"[changes] REPAIR {n} on <node>.\n{goal}" for n, goal in enumerate(GOALS)))


def draw_case(seed):
    dice = random.Random(seed)
    nodes = {node: dice.choice(("member", "member", "no pacemaker", "stopped", "down", "separated")) for node in NODES}
    software = dice.choice(("redis", "pgsql", "SAPHana", "mariadb", "drbd", "site-made"))
    hazards = [make_hazard(kind, software) for kind in KINDS if dice.random() < 0.12]
    drawn = dice.sample(TEMPLATES, dice.randint(1, 5))
    actions = [make_action(text, dice.choice(NODES), restores=dice.random() < 0.8) for text in drawn]
    return FinalState(ENVIRONMENT, nodes, hazards, dice.sample(KINDS, dice.choice((0, 0, 2)))), actions


@pytest.fixture(scope="module")
def cases():
    return [(state, actions, plan_actions(actions, state)) for state, actions in map(draw_case, range(400))]


def list_runbooks(plan):
    return [name for name, _ in groupby(own.origin[0] for own in plan.actions if own.stage == Stage.RUNBOOK)]


def test_a_runbook_names_only_known_checks_hazards_and_runbooks():
    for book in RUNBOOKS.values():
        assert {*book.conditions, *book.instead, *book.admits.values()} <= CHECKS.keys()
        assert {*book.conditions} <= load_words().unmet.keys()
        assert {*book.announces} <= ANNOUNCEMENTS.keys() & load_words().announcement.keys()
        assert {*book.ends} <= {*book.admits} <= {*KINDS} >= {*book.reach}
        assert {*book.follows, *book.instead.values()} <= RUNBOOKS.keys()
    assert {*KINDS} == load_words().hazard.keys()


@pytest.mark.slow
def test_only_a_runbook_recovers(cases):
    steps = (action.step for *_, plan in cases for action in plan.actions if action.stage != Stage.RUNBOOK)
    assert not any(load_commands()[name].default.recovers for step in steps for name in step.commands)


def test_no_runbook_is_given_under_a_hazard_that_it_can_reach_and_does_not_admit(cases):
    assert any(state.hazards and list_runbooks(plan) for state, _, plan in cases)
    for state, _, plan in cases:
        kinds = {hazard.kind for hazard in state.hazards}
        for book in map(RUNBOOKS.get, list_runbooks(plan)):
            assert all(kind in book.admits or book.reach.get(kind) == "never" for kind in kinds)
            assert not book.stops or all(book.reach.get(kind) == "never" for kind in state.unseen)
            kinds -= {*book.ends}


def test_runbooks_are_joined_only_as_they_were_played(cases):
    joined = [names for *_, plan in cases if (names := list_runbooks(plan))[1:]]
    assert joined
    assert all(len(names) == 2 and names[0] in RUNBOOKS[names[1]].follows for names in joined)


def test_each_repair_is_given_and_comes_before_its_runbook(cases):
    for _, actions, plan in cases:
        texts = [action.step.text for action in plan.actions]
        for step in (action.step for action in actions if action.step.text):
            earlier = plan.actions[: [text.endswith(step.text) for text in texts].index(True)]
            assert not any(own.origin == (goal.name,) and own.step.commands and goal.node in own.nodes
                           for own in earlier for goal in step.goals)  # fmt: skip


def test_copies_are_backed_up_before_any_repair_in_each_view(cases):
    for state, actions, plan in (case for case in cases if case[0].select("copies")):
        options = plan_options([action.step for action in actions], state, actions[0].fault)
        for text in (*(" ".join(a.step.text for a in own.actions) for own in (plan, options)),):
            assert "REPAIR" not in text or text.index("Back up") < text.index("REPAIR")
        assert not plan.actions or "REPAIR" not in plan.next_step.text or "Back up" in plan.next_step.text


@pytest.mark.slow
def test_a_screen_has_the_first_steps_without_a_gap_and_all_that_recover(cases):
    report, dice = sample_report(RULE_SAMPLES / "RSC819/good"), random.Random(1)
    for plan in (plan for *_, plan in cases[:150] if plan.actions):
        report["postmortem"]["incidents"][0] |= write_plan(plan) | {"suspects": []}
        flat = re.sub(r"[\s`\\]", "", render(report, width=dice.randint(20, 200)))
        shown = [f"{n}." + re.sub(r"[\s`\\]", "", own.step.text) in flat for n, own in enumerate(plan.actions, 1)]
        assert shown[0]
        assert shown == sorted(shown, reverse=True)
        for action, is_shown in zip(plan.actions, shown, strict=True):
            assert is_shown or not action.restores or action.stage in (Stage.REPAIR, Stage.FOLLOW_UP)


def test_steps_that_read_or_are_declared_harmless_need_no_warning():
    state = replace(WELL, hazards=[*map(make_hazard, KINDS)])
    assert list_stages(plan_actions(map(make_action, (LOOK, NOTE)), state)) == [Stage.REPAIR] * 2


def test_sbd_withholds_a_restart_but_no_cleanup_and_the_repair_comes_first():
    state = replace(WELL, hazards=[Hazard("sbd")])
    restart, cleanup = (make_action(f"{REPAIR}\n@goal {name}") for name in ("pacemaker-restarted", "failure-cleared"))
    assert list_stages(plan_actions([restart], state)) == [Stage.REPAIR, Stage.GOAL, Stage.GOAL]
    assert list_stages(plan_actions([cleanup], state)) == [Stage.REPAIR, Stage.RUNBOOK]


def test_without_the_facts_a_cleanup_names_the_hazard_and_a_stop_is_withheld():
    state = replace(WELL, unseen=KINDS)
    (cleanup,) = plan_actions([make_action("@goal failure-cleared")], state).select(Stage.RUNBOOK)
    assert load_words().hazard["copies"].clause in cleanup.text
    assert list_stages(plan_actions([make_action("@goal pacemaker-restarted")], state)) == [Stage.GOAL]


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("own", ["Mend it. [then] Restart:\n@restart-cluster", "Run:\n   `my-failover`", "Reboot it."])
def test_the_step_of_a_user_is_shown_behind_each_hazard(own, kind):
    action = make_action(own)
    plan = plan_actions([action], replace(WELL, hazards=[make_hazard(kind)]))
    assert (plan.actions[0].stage, plan.select(Stage.REPAIR)) == (Stage.HAZARD, [action.step])
    assert "[then]" not in action.step.text


@pytest.mark.parametrize(("started", "is_given"), [(FAILED_AT - 1, True), (FAILED_AT + 1, False)])
@pytest.mark.parametrize("template", ["@goal node-runs", "[loses-data: outdated-copy] Replace the copy."])
def test_a_step_is_dropped_if_its_reason_has_passed(template, started, is_given):
    state = replace(WELL, started={("", "n1"): started, ("db", "n1"): started})
    assert bool(plan_actions([make_action(template)], state).actions) == is_given


@pytest.mark.parametrize(
    ("goal", "standing", "command"),
    [
        ("node-runs form=pacemaker", "stopped", "start-cluster"),
        ("node-runs", "no pacemaker", "start-pacemaker"),
        ("node-runs", "broken pacemaker", "restart-pacemaker"),
        ("node-restarted", "booted", "start-cluster"),
    ],
)
def test_the_state_of_a_node_chooses_the_way_back(goal, standing, command):
    plan = plan_actions([make_action(f"@goal {goal}")], replace(WELL, nodes={**WELL.nodes, "n1": standing}))
    assert [step.commands for step in plan.select(Stage.RUNBOOK)] == [(command,)]


def test_a_node_is_powered_on_after_the_repairs_elsewhere_and_before_its_own():
    actions = [make_action(f"{REPAIR}\n@goal node-runs"), make_action(REPAIR, NODES[1])]
    plan = plan_actions(actions, replace(WELL, nodes={**WELL.nodes, "n1": "down"}))
    assert [(action.nodes[0], action.step.commands) for action in plan.actions] == [
        (NODES[1], ("unmask-unit",)), ("n1", ()), ("n1", ("unmask-unit",)), ("n1", ("start-cluster",)),
    ]  # fmt: skip


def test_a_goal_takes_its_values_from_the_reference_and_the_finding():
    step = make_action("@goal failure-cleared form=node node='a and b'").step
    assert (step.text, step.goals) == ("", (Goal("failure-cleared", ("a", "b"), "node", (("resource", "db"),)),))


@pytest.mark.parametrize("is_split", [True, False])
def test_copies_are_not_said_to_reconnect_after_a_detected_split_brain(is_split):
    hazard = make_hazard("copies", "drbd")
    warning, *_ = write_warning(hazard._replace(copies=hazard.copies._replace(is_split=is_split)), WELL)
    assert ("has detected a split brain" in warning.text) == is_split
    assert ("the copies reconnect" in warning.text) != is_split
