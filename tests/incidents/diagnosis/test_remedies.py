"""Every remedy gives a step, whose commands take no hostile value."""

import re
import tomllib
from pathlib import Path

import pytest

from pcmklog.incidents import catalogue
from pcmklog.incidents.catalogue import load_catalogue, make_remedy
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.render import render_steps

ENTRIES = [name for name, entry in load_catalogue().items() if entry.step]
HOSTILE = "/x'\"; evil $(evil) `evil`"


def render(entry, value):
    remedy = make_remedy(entry, "shop", {"any": value})
    return find_first_safe_step(render_steps(f"1. {remedy.step}", Environment(), lambda _: remedy.values["any"])).text


@pytest.mark.parametrize("entry", ENTRIES)
def test_a_hostile_value_is_text_in_the_sentence_and_stays_out_of_commands(entry):
    text = render(entry, HOSTILE)
    commands = re.findall(r"`([^`]*)`", text)
    assert not any("evil" in command for command in commands)
    assert not re.search(r"<[a-z ]+>", re.sub(r"`[^`]*`", "", text))


def test_no_two_tables_have_an_entry_of_the_same_name():
    tables = [tomllib.loads(file.read_text()) for file in Path(catalogue.__file__).parent.glob("*.toml")]
    assert sum(map(len, tables)) == len(load_catalogue()) + len(catalogue.PHRASE_MAPS)
