"""The four rules of the gate hold for random end states, steps and screen widths."""

import random
import re

import pytest

from pcmklog.model import Finding
from pcmklog.parsers.software.facts import find_software
from pcmklog.report.postmortem.incident import write_plan
from pcmklog.report.text.summary import render
from pcmklog.rules.advice.environment import stack_environment
from pcmklog.rules.advice.plan import Action, guard_options, plan_actions
from pcmklog.rules.advice.guard import DATA_GUARD
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.table import Stage
from pcmklog.state.replication.copies import Copy, CopySet
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report

ENVIRONMENT = stack_environment("corosync").with_facts(companions="none")
NODES, FAILED_AT, SEEDS = ("n1", "a-node-with-a-long-name"), 100.0, range(300)
STANDINGS = ("primary", "promoted by hand", "told to promote", "former primary", "unknown", "behind", "secondary")
# The words in capitals let the tests tell the steps apart without the gate's own terms.
TEMPLATES = (
    "[reads] LOOK at <node>:\n@show-quorum",
    "[changes: harmless] NOTE it in the logbook of <node>.",
    "[changes] REPAIR the cable of <node> BY HAND.",
    "REPAIR <node> in a way that no mark declares.",
    "REPAIR the units of <node>:\n@reload-units",
    "[changes] REPAIR the file on <node> BY HAND. [then] CLEAN up:\n@clean-up-on-node",
    "REPAIR the mask on <node>:\n@unmask-unit unit=db\nCLEAN up:\n@clean-up-on-node",
    "[loses-data: outdated-copy] REPAIR BY HAND: REBUILD <node>. [then] CLEAN up:\n@clean-up",
    "Start all on <node>:\n@start-cluster",
    "Start only Pacemaker on <node>:\n@start-pacemaker",
    "CLEAN up everywhere:\n@clean-up",
)
ORDER = ("REPAIR", "Choose the copy", "systemctl start", "CLEAN", "--update false", "CHECK")
RISKY = re.compile("REPAIR|CLEAN|systemctl start|Choose the copy")


def make_action(template, node, **fields):
    steps = render_steps(f"1. {template}", ENVIRONMENT, {"node": node, "resource": "db"}.get, lambda: [DATA_GUARD])
    fault = Finding(node, "", at=FAILED_AT, resources=("db",), operation="start")
    return Action(find_first_safe_step(steps), (node,), fault=fault, **fields)


def draw_case(seed):
    dice = random.Random(seed)
    nodes = {node: dice.choice(("member", "member", "no pacemaker", "stopped", "down", "separated")) for node in NODES}
    software = find_software(dice.choice(("redis", "pgsql", "SAPHana", "mariadb", "drbd", "site-made")))
    copies = CopySet("db", software, [Copy(node, dice.choice(STANDINGS)) for node in NODES], {})
    members = [node for node in NODES if nodes[node] == "member"]
    state = FinalState(
        ENVIRONMENT,
        [copies] if copies.may_differ and dice.random() < 0.7 else [],
        nodes,
        {(name, node): dice.choice((50.0, 150.0)) for node in members for name in ("", "db")},
        is_running=bool(members),
        is_in_maintenance=dice.random() < 0.2,
    )
    drawn = dice.sample(TEMPLATES, dice.randint(1, 6))
    actions = [make_action(text, dice.choice(NODES), restores=dice.random() < 0.8) for text in drawn]
    actions.append(make_action("[reads] CHECK it:\n@show-status", "n1", stage=Stage.CHECK))
    dice.shuffle(actions)
    return state, actions


@pytest.fixture(scope="module")
def cases():
    return [(state, actions, plan_actions(actions, state)) for state, actions in map(draw_case, SEEDS)]


def list_texts(plan):
    return [action.step.text for action in plan.actions]


def test_one_block_comes_before_all_risky_steps_and_only_where_copies_may_differ(cases):
    for state, actions, plan in cases:
        options = guard_options([action.step for action in actions], state, actions[0].fault)
        for texts in (list_texts(plan), [step.text for step in options]):
            is_needed = bool(state.differing and RISKY.search(" ".join(texts)))
            assert sum("may differ" in text for text in texts) == is_needed
            if is_needed:
                hold, roles, backup = texts[:3]
                assert ("may differ" in hold, "role" in roles, backup.startswith("Back up")) == (True, True, True)
                assert "--update true" not in hold or any("--update false" in text for text in texts)
        if state.differing and RISKY.search(plan.next_step.text):
            assert plan.next_step.text.index("Back up") < RISKY.search(plan.next_step.text).start()


def test_steps_that_read_or_are_declared_harmless_need_no_block(cases):
    state = next(state for state, _, _ in cases if state.differing)
    assert len(plan_actions([make_action(text, "n1") for text in TEMPLATES[:2]], state).actions) == 2


def test_a_step_is_dropped_if_and_only_if_its_reason_has_passed(cases):
    for state, actions, plan in cases:
        given = " ".join(list_texts(plan))
        for action in actions:
            (node,), opening = action.nodes, action.step.text.splitlines()[0]
            if "REBUILD" in opening:
                assert (opening in given) == (state.started.get(("db", node), 0) < FAILED_AT)
            elif "Start all" in opening and "REBUILD" not in given:
                is_given = opening in given or f"Corosync is not running on {node}." in given  # the same start
                assert is_given == (state.started.get(("", node), 0) < FAILED_AT)
            elif "Start" not in opening:
                assert opening in given


def test_steps_come_in_an_order_that_works(cases):
    for state, _, plan in cases:
        for restores in (True, False):
            text = " ".join(action.step.text for action in plan.actions if action.restores is restores)
            ranks = [ORDER.index(word) for word in re.findall("|".join(ORDER), text)]
            assert ranks == sorted(ranks)
        running = {node for node in NODES if state.nodes[node] not in ("stopped", "down")}
        for action in plan.actions:
            assert not ("BY HAND" in action.step.text and "CLEAN" in action.step.text)
            if "systemctl start corosync pacemaker" in action.step.command_lines:
                running.add(action.nodes[0])
            assert "systemctl start pacemaker" not in action.step.command_lines or action.nodes[0] in running


def test_a_screen_has_the_first_steps_without_a_gap_and_all_of_a_block(cases):
    report, dice = sample_report(RULE_SAMPLES / "RSC819/good"), random.Random(1)
    for _, _, plan in cases:
        report["postmortem"]["incidents"][0] |= write_plan(plan) | {"suspects": []}
        screen = render(report, width=dice.randint(20, 200))
        flat = re.sub(r"[\s`\\]", "", screen)
        shown = [f"{n}." + re.sub(r"[\s`\\]", "", text) in flat for n, text in enumerate(list_texts(plan), 1)]
        assert shown[0]
        assert shown == sorted(shown, reverse=True)
        for action, is_shown in zip(plan.actions, shown, strict=True):
            assert is_shown or not (action.restores and re.search("Back up|CLEAN|--update false", action.step.text))


def test_the_advice_of_a_rule_does_not_end_the_hold_before_its_other_steps(cases):
    state = next(state for state, _, plan in cases if plan.select(Stage.RELEASE))
    templates = ("End it:\n@set-property property=maintenance-mode value=false", TEMPLATES[-1])
    actions = [make_action(template, "n1") for template in templates]
    text = " ".join(step.text for step in guard_options([action.step for action in actions], state, actions[0].fault))
    assert text.index("CLEAN") < text.index("--update false")


def test_a_node_is_to_be_powered_on_once_and_before_its_first_step():
    actions = [make_action(TEMPLATES[place], "n1", power_note="POWER on n1.") for place in (8, 6)]
    first, *others = list_texts(plan_actions(actions, FinalState(ENVIRONMENT, nodes={"n1": "down"})))
    assert first.startswith("POWER on n1. REPAIR")
    assert "POWER" not in "".join(others)
    copies = CopySet("db", find_software("pgsql"), [Copy("n1", "former primary"), Copy("n2", "behind")], {})
    plan = plan_actions(actions, FinalState(ENVIRONMENT, [copies], {"n1": "down"}))
    assert "".join(list_texts(plan)).lower().count("power on n1") == 1
