"""A user's service file is used as it was meant, or refused with the reason."""

import pytest

from pcmklog.model import PcmklogError
from pcmklog.parsers.software.facts import find_software
from pcmklog.pipeline import load_messages, load_rules
from pcmklog.query.key_options import list_message_folders

AGENT = 'agents = ["tilld"]\n'
SIGN = "[[replication.sign]]\nshows = 'behind'\n"


@pytest.fixture
def load(tmp_path):
    def load_file(text, name="site.toml"):
        (tmp_path / name).write_text(text, "utf-8")
        load_rules([tmp_path])
        load_messages(list_message_folders({"rules": [tmp_path]}))

    yield load_file
    load_rules()


def write_reason(pattern):
    return f"{AGENT}[[reason]]\nmeans = 'symptom'\npattern = '{pattern}'\n"


@pytest.mark.parametrize(
    ("text", "agent"),
    [
        ('units = ["tilld.service"]', "systemd:tilld"),
        ('units = ["TillD"]', "systemd:TillD"),
        ('units = ["tilld@.service"]', "systemd:tilld@2"),
        ('names = ["TillD"]', "tilld"),
        ('agents = ["ocf:acme:tilld"]', "ocf:acme:tilld"),
        ('agents = ["ocf::acme:tilld"]', "tilld"),
        (f"\ufeff{AGENT}", "tilld"),
        (f'{AGENT}fencing = {{ kind = "power" }}', "tilld"),
    ],
)
def test_a_file_is_used_however_it_spells_its_names(load, text, agent):
    load(text)
    assert find_software(agent).name == "site"


def test_the_ending_may_be_in_capitals(load):
    load(AGENT, "site.TOML")
    assert find_software("tilld").name == "site"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (f"{AGENT}{SIGN}attribute = '[a'", "`attribute` is not a regular expression"),
        (f"{AGENT}{SIGN}attribute = 'a'\nvalue = '*'", "`value` is not a regular expression"),
        (f"{AGENT}{SIGN}attribute = 'a'\n{SIGN}attribute = '(?i)b'", "`attribute` is not a regular expression"),
        (f"{AGENT}[replication]\nby_hand = 'a)'", "`by_hand` is not a regular expression"),
        (write_reason(r"(\w+\s*)+ is gone"), "`pattern` would not finish"),
        (write_reason(r"till (?P<name>(?:.* )*)is gone"), "`pattern` would not finish"),
        ('unit = ["tilld"]', "`agents`, `units` or `names`"),
        (f'{AGENT}fencing = {{ kind = "disk" }}', "`kind` must be one of power, storage"),
    ],
)
def test_a_file_that_cannot_work_is_refused_by_name(load, text, message):
    with pytest.raises(PcmklogError, match=r"site\.toml") as refusal:
        load(text)
    assert message in str(refusal.value)


@pytest.mark.parametrize(
    "pattern",
    [
        r"(?:\S+ )+is gone",
        r"(\d+\.?)+ is gone",
        r"(/\S+)+ is gone",
        r"lost (\w+ ?)+",
        r"(\w+ ?)++ is gone",
        r"[(](a)\1+ b",
    ],
)
def test_a_repetition_that_ends_is_accepted(load, pattern):
    load(write_reason(pattern))
    assert find_software("tilld").name == "site"
