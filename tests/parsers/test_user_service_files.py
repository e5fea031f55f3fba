"""A user's service file is used as it was meant, or refused with the reason."""

import pytest

from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import PcmklogError
from pcmklog.parsers.software.declarations import find_declaration, list_misfits
from pcmklog.parsers.software.facts import find_software
from pcmklog.parsers.software.meanings import list_meanings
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


@pytest.mark.parametrize("pattern", [r"(\w+\s*)+ is gone", r"till (?P<name>(?:.* )*)is gone"])
def test_a_pattern_that_could_hang_still_matches_and_ends_on_other_lines(load, pattern):
    load(write_reason(pattern))
    software = find_software("tilld")
    assert [*list_meanings(software, "till number one is gone", is_of_agent=False)]
    assert not [*list_meanings(software, f"till {'word ' * 12}of it,is gone", is_of_agent=False)]


def test_a_search_that_does_not_finish_names_its_file(load, monkeypatch):
    load(write_reason(r"(\w+\s*)+ is gone"))
    monkeypatch.setattr("pcmklog.parsers.software.backtracking.MAX_SEARCH_S", 0.001)
    with pytest.raises(PcmklogError, match=r"site\.toml.*`pattern` does not finish"):
        next(list_meanings(find_software("tilld"), f"{'word' * 240}, is gone"))


def test_an_optional_parameter_is_not_missed(load):
    declaration = find_declaration("ocf:heartbeat:IPaddr2")
    assert [misfit.name for misfit in list_misfits(declaration, {})] == ["ip"]
    load('agents = ["IPaddr2"]\noptional = ["ip"]', "ipaddr2.toml")
    assert list_misfits(declaration, {}) == []


def test_a_wording_of_a_storage_agent_gives_an_error_its_class(load):
    assert classify_reason("drawer 7 stayed shut") is None
    load(AGENT + r"wordings = { no_device = 'drawer \d+ stayed shut' }")
    assert classify_reason("drawer 7 stayed shut").name == "missing device"
