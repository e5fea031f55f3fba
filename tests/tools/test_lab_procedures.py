"""What a seed draws for the trials of planned work, and what counts as harm. No lab runs here."""

import subprocess
from random import Random
from types import SimpleNamespace

import pytest

from tools.lab.client import Outage
from tools.lab.machine import LabError
from tools.lab.procedures import harm
from tools.lab.procedures.desk import CONF, TOOLS, Desk
from tools.lab.procedures.draw import draw_batch
from tools.lab.procedures.manual import PROCEDURES
from tools.lab.procedures.steps import Procedure, Step, list_deviations
from tools.lab.setup import build_corosync_conf

STATUS = """<pacemaker-result><summary><current_dc with_quorum="true"/></summary>
<nodes><node name="a" online="true" standby="{standby}"/></nodes>
<resources><group><resource id="web">{host}</resource></group></resources></pacemaker-result>"""


def draw(seed):
    episodes = [series.draw_episode(card) for series in draw_batch(seed, 40, 8) for card in series.cards]
    return [(one.card, one.desk.tool, one.procedure, one.deviation) for one in episodes]


def test_a_seed_always_draws_the_same():
    assert draw(1) == draw(1) != draw(2)


@pytest.mark.parametrize("seed", range(6))
def test_forty_episodes_have_every_procedure_and_tool_and_their_shares(seed):
    cards, tools, _, deviations = zip(*draw(seed), strict=True)
    assert len({card.name for card in cards}) == 40
    assert {card.procedure for card in cards} == set(PROCEDURES)
    assert set(tools) == set(TOOLS)
    assert deviations.count(None) == 18
    assert sum(card.is_logged for card in cards) == 20
    assert sum(card.is_logged and card.is_right for card in cards) == 9


@pytest.mark.parametrize("name", PROCEDURES)
def test_each_tool_can_go_wrong_and_each_edit_of_corosync_conf_changes_it(name):
    series = next(one for one in draw_batch(0, 1, 4, [name]) if one.cards)
    members = [SimpleNamespace(name=node, number=number) for number, node in enumerate(series.plan.nodes, 11)]
    for tool in TOOLS:
        drawn = [PROCEDURES[name].write(Desk(series.plan, series.spare, Random(seed), tool)) for seed in range(20)]
        assert any(list_deviations(one.steps) for one in drawn)
        text = build_corosync_conf(series.build_setup(), members)
        for step in (*drawn[0].before, *drawn[0].steps):
            if f"vi {CONF}" in step.commands:
                before, text = text, subprocess.check_output(["sed", "-Ez", step.keys], input=text, text=True)
                assert text != before
                assert text.count("{") == text.count("}")


def test_a_step_is_dropped_swapped_or_taken_on_one_node():
    edit, reload = Step("edit", ["a", "b"], ["vi"]).allow(swap=1).allow_alone(), Step("reload", ["a"], ["reload"])
    dropped, swapped, partial = list_deviations([edit, reload])
    assert dropped.steps == [reload]
    assert (swapped.steps, swapped.text) == ([reload, edit], '"reload" came before "edit".')
    assert [step.on for step in partial.steps] == [["a"], ["a"]]


@pytest.mark.parametrize("arguments", [(0, 4), (4, 0), (4, 4, (), 2), (4, 1, ["remove_node"])])
def test_what_cannot_be_drawn_is_refused(arguments):
    with pytest.raises(LabError):
        draw_batch(0, *arguments)


@pytest.mark.parametrize(
    ("status", "kinds"),
    [
        (STATUS.format(standby="false", host='<node name="a"/>'), []),
        (STATUS.format(standby="true", host=""), ["unfinished", "resource"]),
        ("", ["node"]),
    ],
)
def test_the_end_is_judged_by_the_view_of_each_member(status, kinds):
    end = {"a": {"view": harm.parse_status(status)}, "removed": None}
    assert [kind for kind, _ in harm.judge_end(end, ["a"])] == kinds


def test_only_what_the_procedure_does_not_bring_is_harm():
    measured = [Outage("web", 0, 9)], ["b"], []
    assert not [*harm.judge_course(Procedure([], "moves", fences="b"), *measured)]
    assert [kind for kind, _ in harm.judge_course(Procedure([]), *measured)] == ["outage", "fencing"]
