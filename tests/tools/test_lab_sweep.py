"""What the sweep draws, what counts as harm, and how an analysis is checked. No lab runs here."""

import json
import subprocess
from collections import Counter

import pytest

from tools.lab.__main__ import build_parser
from tools.lab.machine import LabError, read_stalled_seconds
from tools.lab.sweep import check, driver, play
from tools.lab.sweep.catalogue import FAMILIES, FOLDER, VARIANTS, list_faults, read_table
from tools.lab.sweep.draw import list_pool
from tools.lab.sweep.state import DAEMONS, State, find_failed_step, list_harm
from tools.score.runner import Output

WELL = State(
    units={"corosync": "active", "pacemaker": "active"},
    daemons=DAEMONS,
    is_member=True,
    nodes={"web1": "online", "web2": "online"},
    service_on=["web2"],
    is_served=True,
    failed_actions=[],
    fenced=[],
)
OUT = WELL._replace(nodes={"web1": "online", "web2": "offline"}, service_on=["web1"])
STOPPED = OUT._replace(units={"corosync": "inactive", "pacemaker": "inactive"}, daemons=[], is_member=False)
TRUTH = {
    "is_aside": False,
    "family": "other",
    "group": "file",
    "node": "web2",
    "object": "/etc/corosync/authkey",
    "trigger": "boot",
    "step": "start corosync",
    "harm": ["not as asked"],
    "end": STOPPED._asdict(),
}


def plan(folder, episodes):
    (folder / ".lab").mkdir(parents=True, exist_ok=True)
    faults = list_pool(1, aside=True)
    sweep = driver.Sweep(1, is_aside=True, folder=folder, faults=faults, variants=[*VARIANTS], episodes=episodes)
    return [*driver.plan_episodes(sweep)]


def record(case, **fields):
    case.mkdir()
    (case / "truth.json").write_text(json.dumps(TRUTH | fields))


def build_output(*, headline="Corosync failed on web2", line="no authkey", mood="faulty", well=False, host="web1"):
    report = {
        "postmortem": {"mood": mood, "incidents": [{"title": {"text": headline}, "waterfall": None}]},
        "present": {"nodes": [{"node": "web2", "well": well}]},
        "services": [{"resource": "site-web", "nodes": [host]}],
    }
    return Output(report, f"{headline.rstrip('.')}.\nCorosync and Pacemaker\n\n{line}", "")


def test_each_fault_has_a_name_of_its_own_and_a_command_that_bash_reads():
    faults = list_faults()
    assert len({fault.name for fault in faults}) == len(faults)
    assert {fault.family for fault in faults} == {*FAMILIES}
    script = (FOLDER / "faults.sh").read_text() + "\n".join(fault.command for fault in faults)
    subprocess.run(["bash", "-n"], input=script, text=True, check=True)


def test_a_seed_sets_a_fifth_aside():
    kept, played = ({fault.name for fault in list_pool(1, aside=aside)} for aside in (True, False))
    assert not kept & played
    assert len(played) / len(kept) == pytest.approx(4, rel=0.2)
    assert kept != {fault.name for fault in list_pool(2, aside=True)}


def test_a_draw_is_balanced_and_can_be_played(tmp_path):
    episodes = plan(tmp_path, 52)
    assert Counter(episode.fault.family for episode in episodes) == {**dict.fromkeys(FAMILIES, 12), "healthy": 4}
    assert len({episode.fault.name for episode in episodes}) == 49
    assert sum(episode.fault.group.startswith("signal") for episode in episodes) <= 5
    assert {episode.fault.family for episode in episodes if episode.good_start != "all"} >= {*FAMILIES}
    for episode in episodes:
        variant = VARIANTS[episode.variant]
        assert episode.fault.suite in {None, variant.suite}
        assert not (variant.is_cold and episode.trigger == "stop")


def test_a_resumed_sweep_plays_what_an_unbroken_one_would_have(tmp_path):
    first, *_ = plan(tmp_path / "broken", 3)
    record(tmp_path / "broken" / first.name)
    assert json.dumps(plan(tmp_path / "broken", 9)) == json.dumps(plan(tmp_path / "whole", 9)[1:])


def test_a_folder_takes_no_second_seed(tmp_path):
    plan(tmp_path / "aside", 1)
    driver.check_seed(tmp_path, 1)
    with pytest.raises(LabError):
        driver.check_seed(tmp_path, 2)


def test_a_trial_needs_its_share_of_each_kind():
    counts = {"harmful": 50, "healthy": 5, "without a good start": 10, **dict.fromkeys(FAMILIES, 6)}
    assert driver.is_enough(counts, 50)
    assert not any(driver.is_enough(counts | {kind: count - 1}, 50) for kind, count in counts.items())


@pytest.mark.parametrize("words", ["--jobs 0", "--only ordre", "--skip /", "--only order --variants older_node"])
def test_bad_options_are_refused(words):
    options = build_parser().parse_args(["sweep", "1", "--list", *words.split()])
    with pytest.raises(LabError):
        options.handle(options)


@pytest.mark.parametrize(
    ("trigger", "states", "step"),
    [
        ("boot", [STOPPED, WELL], None),
        ("boot", [STOPPED], "start corosync"),
        ("start", [STOPPED._replace(has_given_up=True)], "start pacemaker"),
        ("start", [OUT._replace(is_member=False)], "form membership"),
        ("start", [OUT._replace(daemons=DAEMONS[:-1])], "start pacemaker"),
        ("start", [OUT, WELL._replace(fenced=["web2"])], "join"),
        ("start", [WELL._replace(failed_actions=["fence-pdu_start_0 on web2"])], "start resources"),
        ("stop", [WELL, STOPPED], None),
        ("stop", [WELL], "stop resources"),
        ("stop", [OUT], "stop pacemaker"),
    ],
)
def test_harm_and_its_step_follow_from_the_states(trigger, states, step):
    assert find_failed_step(states, trigger) == step
    assert bool(list_harm(states[-1], trigger)) == (step in read_table("steps"))


def test_a_start_that_has_not_plainly_failed_gets_more_time():
    failed = STOPPED._replace(units={"corosync": "failed", "pacemaker": "inactive"})
    for_failed, for_joining, for_silent = (play.choose_patience(state, "boot") for state in (failed, OUT, STOPPED))
    assert for_failed < for_joining < for_silent


def test_only_time_without_any_cpu_is_stalled(tmp_path):
    assert read_stalled_seconds(tmp_path) == 0
    (tmp_path / "cpu.pressure").write_text("some avg10=1.00 total=9000000\nfull avg10=0.50 total=2500000\n")
    assert read_stalled_seconds(tmp_path) == 2.5


@pytest.mark.parametrize(
    ("change", "failed"),
    [
        ({}, []),
        ({"mood": "healthy"}, ["alarm"]),
        ({"headline": "Corosync failed on web1"}, ["node"]),
        ({"headline": "Pacemaker failed on web2"}, ["step"]),
        ({"line": "\n" * 30 + "no authkey"}, ["object"]),
        ({"well": True}, ["end"]),
        ({"host": "web2"}, ["end"]),
    ],
)
def test_each_wrong_statement_fails_its_check(change, failed):
    assert [name for name, passed in check.judge_output(TRUTH, build_output(**change)).items() if not passed] == failed


def test_a_healthy_episode_must_get_no_error():
    truth = TRUTH | {"harm": [], "step": None, "end": WELL._asdict()}
    assert check.judge_output(truth, build_output(well=True, host="web2")) == {"quiet": False, "end": True}


def test_set_aside_episodes_are_not_analysed_by_mistake(tmp_path):
    record(tmp_path / "a001", is_aside=True)
    with pytest.raises(LabError):
        check.choose_cases(tmp_path, (), aside=False)
    assert check.choose_cases(tmp_path, (), aside=True)
