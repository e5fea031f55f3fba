"""What the generator of ordering faults draws, and how it reads an episode file. No lab runs here."""

import json
import subprocess
from dataclasses import asdict
from pathlib import Path

import pytest

from tools.lab.machine import LabError
from tools.lab.ordering import draw
from tools.lab.ordering.draw import APPLY, PROVIDERS, VICTIMS, draw_episode
from tools.lab.ordering.episode import HOLE, UNITS, load_episode, load_fixes
from tools.lab.ordering.play import describe_episode
from tools.lab.ordering.state import State

EXAMPLE = Path(draw.__file__).with_name("example.toml")
REQUIRED = 'unit = "a.service"\ncause = "It was late."\n'
WELL = State(
    is_booting=False, stopped_units=[], is_online=True, misplaced=[], failed_actions=[], fenced=[], passes_check=True
)


@pytest.fixture(scope="module")
def episodes():
    on_guests = [draw_episode(1, number, guests=True) for number in range(1, 5)]
    return [*(draw_episode(1, number) for number in range(1, 601)), *on_guests]


def test_an_episode_depends_only_on_its_seed_and_number(episodes):
    assert draw_episode(1, 7) == episodes[6]
    assert draw_episode(2, 7).files != episodes[6].files


def test_every_provider_victim_and_mechanism_is_drawn(episodes):
    assert {episode.provider for episode in episodes} == {entry.get("kind", name) for name, entry in PROVIDERS.items()}
    assert {episode.details["victim_variant"] for episode in episodes} == set(VICTIMS)
    assert {episode.mechanism for episode in episodes} == set(APPLY)
    assert sum(episode.healthy for episode in episodes[:85]) == 20


def test_only_the_placeholders_of_a_node_are_left(episodes):
    for episode in episodes:
        assert set(HOLE.findall(json.dumps(asdict(episode)))) <= {"node", "number"}
        assert not HOLE.search(json.dumps(describe_episode(episode)))


def test_every_script_is_valid_shell(episodes):
    scripts = {text for episode in episodes for text in episode.files.values() if text.startswith("#!")}
    done = subprocess.run(["sh", "-n"], input="\n".join(scripts), capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_only_guests_set_the_clock_or_map_a_device(episodes):
    for episode in episodes:
        text = "".join(episode.files.values())
        assert episode.guests == ("date -s" in text or "dmsetup" in text)


def test_decoys_are_distinct_and_wordings_often_hide_the_answer(episodes):
    for episode in episodes:
        assert len({episode.unit, *episode.decoys}) == len(episode.decoys) + 1 >= 3
    assert 0.1 < sum(not episode.details["clues"] for episode in episodes) / len(episodes) < 0.5


def test_a_healthy_episode_is_ordered_and_waits_for_an_early_provider(episodes):
    for episode in episodes:
        if episode.healthy:
            assert episode.details["ordered_by"] in episode.files
            is_early = episode.details["style"] in {"simple", "forking", "background"}
            assert is_early == (f"{UNITS}/{episode.unit}.d/wait.conf" in episode.files)
        elif episode.mechanism in {"unordered", "shutdown", "disabled"}:
            assert episode.details["ordered_by"] is None


def test_a_saved_draw_is_read_back_unchanged(episodes, tmp_path):
    (path := tmp_path / "draw.json").write_text(json.dumps(asdict(episodes[1])))
    assert load_episode(path) == episodes[1]


def test_the_example_is_an_episode_and_a_list_of_fixes():
    episode = load_episode(EXAMPLE)
    assert (episode.name, episode.resources[0].agent) == ("example", "systemd:nginx")
    assert load_fixes(EXAMPLE) == episode.fixes


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ('unit = "a.service"', "required key is missing: 'cause'"),
        (REQUIRED + "colour = 1", "`colour` is unknown"),
        (REQUIRED + 'trigger = "reboot"', "`trigger` must be of type list"),
        (REQUIRED + 'phase = "noon"', "`phase` must be one of"),
        (REQUIRED + 'files."/../x" = ""', "must be absolute"),
        (REQUIRED + 'resources = ["web"]', "each resource must be a table"),
        ("unit =", "is not a valid episode"),
    ],
)
def test_a_wrong_episode_file_is_refused(tmp_path, text, message):
    (path := tmp_path / "mine.toml").write_text(text)
    with pytest.raises(LabError, match=message):
        load_episode(path)


def test_a_node_that_was_fenced_and_came_back_counts_as_harmed():
    fenced = WELL._replace(fenced=["node2"])
    assert WELL.list_harm() == []
    assert fenced.is_complete
    assert fenced.list_harm() == ["fenced"]


def test_a_stopped_service_is_a_failure_only_after_the_boot():
    stopped = WELL._replace(stopped_units=["pacemaker"])
    assert stopped.has_failed
    assert not stopped._replace(is_booting=True).has_failed
