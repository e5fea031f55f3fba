"""Each runbook is what the lab has played, and the judge of those plays can fail."""

from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.runbook import load_runbooks
from pcmklog.state.hazards import Hazard
from tools.lab.runbooks.faults import load_faults
from tools.lab.runbooks.judge import Outcome, Typed, list_objections
from tools.lab.runbooks.record import FAILED, RECORDS, describe_runbook, list_unplayed, merge_records, read_record
from tools.lab.runbooks.scenes import load_scenes
from tools.steps import list_powered

BOOK = {"commands": {"default": 1}, "follows": {"first": 1}}
GOOD = Outcome(typed=[Typed("beta", "systemctl start pacemaker")], acknowledged=200)
RESTART = Typed("beta", "systemctl restart pacemaker", has_caution=True)


def announce(kind, names):
    return load_words().announcement[kind].replace("<names>", names)


@pytest.mark.parametrize("goal", load_runbooks())
def test_a_runbook_is_as_it_was_played(goal):
    assert read_record(goal).get("runbook") == describe_runbook(goal), f"python -m tools.lab runbooks {goal}"


@pytest.mark.parametrize("goal", load_runbooks())
def test_each_form_hazard_and_join_has_passed(goal):
    plays = read_record(goal)["plays"]
    assert [*list_unplayed(goal, plays.values())] == []
    assert {title: play["objections"] for title, play in plays.items() if play["verdict"] == FAILED} == {}
    assert plays.keys() == {scene.title for scene in load_scenes([goal])}


def test_records_and_scenes_name_only_what_exists():
    assert {file.stem for file in RECORDS.iterdir()} == load_runbooks().keys()
    assert {goal.name for scene in load_scenes() for goal in scene.list_goals()} == load_runbooks().keys()
    assert {fault.split()[0] for scene in load_scenes() for fault in scene.faults} == load_faults().keys()


@pytest.mark.parametrize("change", [{"verdict": "failed"}, {"verdict": "withheld"}, {"after": "cib-saved"}])
def test_only_a_passed_play_of_the_same_kind_counts(change):
    book, plays = load_runbooks()["node-runs"], read_record("node-runs")["plays"].values()
    unplayed = [*list_unplayed("node-runs", [play | change for play in plays])]
    assert len(unplayed) == len([*book.form, *book.admits, *book.follows, book.power])


@pytest.mark.parametrize(
    ("change", "kept"),
    [
        ({}, ["a", "b"]),
        ({"releases": 2}, ["b"]),
        ({"runbook": BOOK | {"stops": True}}, ["b"]),
        ({"runbook": BOOK | {"commands": {"default": 2}}}, ["b"]),
        ({"runbook": BOOK | {"follows": {"first": 2}}}, ["b"]),
        ({"runbook": {"commands": {"default": 1, "new": 2}, "follows": {"first": 1, "new": 2}}}, ["a", "b"]),
    ],
)
def test_older_plays_stay_only_with_the_same_runbook_and_releases(change, kept):
    play = {"form": "default", "after": "first"}
    old = {"releases": 1, "runbook": BOOK, "plays": {"a": play, "removed": play}}
    assert [*merge_records(old, old | change | {"plays": {"b": {}}}, ["a", "b"])["plays"]] == kept


@pytest.mark.parametrize(
    "change",
    [
        {},
        {"fenced": ["gamma"], "text": announce("startup-fencing", "beta and gamma")},
        {"fenced": ["beta"], "stopped": {"orders": ["beta"]}, "text": announce("fencing", "beta")},
        {"stopped": {"cache": ["alpha"]}, "text": announce("moves", "cache-group, mail and web")},
        {"stopped": {"orders": ["alpha", "beta"]}, "text": announce("second-copies", "beta")},
        {"stopped": {"orders": ["beta"]}, "typed": [RESTART]},
    ],
)
def test_the_judge_accepts_what_was_announced(change):
    assert [*list_objections(replace(GOOD, **change))] == []


@pytest.mark.parametrize(
    "change",
    [
        {"typed": [RESTART._replace(has_failed=True)]},
        {"unreached": ["node-runs"]},
        {"silent": ["orders"]},
        {"doubled": ["orders"]},
        {"is_at_rest": False},
        {"lost": 1},
        {"lost": None},
        {"acknowledged": 0},
        {"fenced": ["beta"], "typed": [RESTART], "text": "If a stop fails, beta can be fenced."},
        {"fenced": ["gamma"], "text": "Start gamma. " + announce("fencing", "beta")},
        {"stopped": {"orders": ["beta"]}},
        {"stopped": {"orders": []}},
        {"stopped": {"cache": ["alpha"]}, "text": announce("moves", "orders-group")},
        {"stopped": {"cache": ["alpha"]}, "typed": [RESTART]},
        {"stopped": {"orders": ["alpha", "beta"]}, "typed": [RESTART]},
    ],
)
def test_the_judge_objects_to_each_harm(change):
    assert len([*list_objections(replace(GOOD, **change))]) == 1


@pytest.mark.parametrize(
    ("states", "late"),
    [
        ("member down down", "bc"),
        ("stopped stopped stopped", "abc"),
        ("member stopped stopped", ""),
        ("member member down", ""),
        ("stopped stopped", ""),
    ],
)
def test_a_start_of_several_nodes_announces_that_a_late_one_can_be_fenced(states, late):
    nodes = dict(zip("abc", states.split(), strict=False))
    state = FinalState(nodes=nodes, hazards=[Hazard("unfenced", (node,)) for node in nodes if nodes[node] == "down"])
    goal = Goal("node-runs", tuple(node for node in nodes if nodes[node] != "member"))
    assert "".join(ANNOUNCEMENTS["late-fencing"](goal, state)) == late


def test_the_reader_powers_on_only_the_nodes_that_the_sentence_names():
    step = load_runbooks()["node-runs"].power.replace("<node>", "n1 and n10") + "\nStart the cluster on n2:"
    assert list_powered(step, ["n1", "n2", "n10"]) == ["n1", "n10"]
