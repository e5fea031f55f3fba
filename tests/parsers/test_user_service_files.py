"""A user's service file is used as it was meant, or refused with the reason."""

import re
from types import SimpleNamespace

import pytest

from pcmklog.incidents.catalogue import explains, get_entry
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.model import PcmklogError
from pcmklog.parsers.software.declarations import find_declaration, list_misfits
from pcmklog.parsers.software.facts import find_software, is_known_attribute
from pcmklog.parsers.software.meanings import list_meanings
from pcmklog.parsers.user_patterns import compile_pattern, join_patterns
from pcmklog.pipeline import load_messages, load_rules
from pcmklog.query.key_options import list_message_folders
from pcmklog.rules.engine.patterns import EventPattern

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


def test_a_file_of_no_known_kind_gets_a_warning_with_its_keys(load, caplog):
    load('unit = ["tilld"]')
    [warning] = caplog.messages
    assert all(part in warning for part in ("site.toml", "`unit`", "`agents`, `units` or `names`"))
    assert find_software("tilld").name != "site"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (write_reason("*a"), "`pattern` is not a regular expression"),
        (f"{AGENT}fencing = {{ kind = 3 }}", "`kind` must be a string"),
        (f"{AGENT}{SIGN}attribute = '[a'\nlines = ['b']", "either `attribute` or `lines`"),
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


@pytest.mark.parametrize(
    ("text", "key", "left"),
    [
        (f"{SIGN}attribute = '*-copy'\n{SIGN}attribute = 'b'", "attribute", [{"shows": "behind", "attribute": "b"}]),
        (f"{SIGN}attribute = 'a'\nvalue = '*'", "value", []),
        ("[replication]\nby_hand = '*tillctl promote*'", "by_hand", []),
        ('fencing = { kind = "network", does = "shuts the switch port" }', "kind", []),
    ],
)
def test_what_0_6_0_accepted_costs_only_its_entry(load, caplog, text, key, left):
    for _ in range(2):
        load(f"{AGENT}{text}\n[[reason]]\npattern = 'jam'\ncause = 'it jams'")
    software = find_software("tilld")
    assert (software.fencing, software.replication.get("by_hand")) == ({}, None)
    assert software.replication.get("sign", []) == left
    assert next(list_meanings(software, "jam")).entry["cause"] == "it jams"
    (warning,) = caplog.messages
    assert re.search(rf"site\.toml.*`{key}`", warning)


def test_signs_that_are_valid_alone_are_valid_together(load):
    load(f"{AGENT}{SIGN}attribute = 'a'\n{SIGN}attribute = '(?i)b'")
    assert compile_pattern(join_patterns(["a", "(?i)b"])).fullmatch("B")


SLOW, LINE = r"(a|aa)+ is gone", f"{'a' * 200}, is gone"


@pytest.mark.parametrize(
    ("text", "search"),
    [
        (write_reason(SLOW), lambda: [*list_meanings(find_software("tilld"), LINE, is_of_agent=False)]),
        (f"{AGENT}attributes = ['{SLOW}']", lambda: is_known_attribute(LINE)),
        (f"{AGENT}wordings = {{ no_device = '{SLOW}' }}", lambda: classify_reason(LINE)),
        (
            f"[cause.a]\npattern = 'a'\nerror = '{SLOW}'\ntext = 'a'\nstep = '[reads] Look.'",
            lambda: explains(get_entry("user a"), LINE),
        ),
        (
            f"code = 'RSC803'\n[[line]]\nkinds = ['log.unexplained']\ntext = '{SLOW}'\ntitle = 'Gone.'",
            lambda: EventPattern(frozenset("k"), SLOW).match(SimpleNamespace(kind="k", daemon="", text=LINE)),
        ),
    ],
    ids=["reason", "attribute", "wording", "cause", "rule"],
)
def test_a_search_that_does_not_finish_names_its_file_and_is_not_repeated(load, monkeypatch, text, search):
    load(text)
    monkeypatch.setattr("pcmklog.parsers.user_patterns.PATTERN_TIMEOUT_S", 0.01)
    with pytest.raises(PcmklogError, match=r"site\.toml.*` does not finish"):
        search()
    assert not search()


@pytest.mark.parametrize(("pattern", "line"), [("till{e}", "till{e}"), (r"a{2}\{s}[{]", "aa{s}{"), ("ÄRGER", "ärger")])
def test_a_limited_pattern_means_what_it_means_to_re(load, pattern, line):
    load(write_reason(pattern))
    software = find_software("tilld")
    assert next(list_meanings(software, line)).matched == line
    assert not [*list_meanings(software, "till aa", is_of_agent=False)]


def test_an_optional_parameter_is_not_missed(load):
    declaration = find_declaration("ocf:heartbeat:IPaddr2")
    assert [misfit.name for misfit in list_misfits(declaration, {})] == ["ip"]
    load('agents = ["IPaddr2"]\noptional = ["ip"]', "ipaddr2.toml")
    assert list_misfits(declaration, {}) == []


def test_a_wording_of_a_storage_agent_gives_an_error_its_class(load):
    assert classify_reason("drawer 7 stayed shut") is None
    load(AGENT + r"wordings = { no_device = 'drawer \d+ stayed shut' }")
    assert classify_reason("drawer 7 stayed shut").name == "missing device"
