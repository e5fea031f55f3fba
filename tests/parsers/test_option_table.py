"""The table of options is well-formed, and agrees with the installed Pacemaker."""

import re
import subprocess
from typing import get_args
from xml.etree import ElementTree as ET

import pytest

from pcmklog.parsers.cib.values import OLD_PROPERTY_NAMES
from pcmklog.parsers.options import SCOPES, ValueType, find_options, get_option, load_options
from pcmklog.words import version_key
from tests.support.requirements import find_tool

MAX_WORDS = 24
PARSED_AS = {"boolean": bool, "number": int, "score": int, "duration": int, "milliseconds": int}
NOT_AS_IN_METADATA = {
    "dc-version",  # the metadata has placeholders for what the cluster writes
    "cluster-infrastructure",
    "cluster-name",
    "concurrent-fencing",  # chosen by the distribution
    "pcmk_host_check",  # depends on the device
    "pcmk_monitor_timeout",  # the code takes the timeout of the operation
}


@pytest.mark.parametrize("scope", SCOPES)
def test_each_entry_is_well_formed(scope):
    options = load_options(scope).values()
    names = [name.lower() for one in options for name in (one.name, *one.aliases)]
    assert len(names) == len(set(names)) > 0
    for one in options:
        assert one.type in get_args(ValueType), one.name
        assert re.fullmatch(r"[A-Z](?:(?!\. ).)+\.", one.what), one.name
        assert len(one.what.split()) <= MAX_WORDS, one.name
        assert all(re.fullmatch(r"\d+(\.\d+){1,2}", at) for at in filter(None, (one.since, one.until, *one.before)))
        assert all(choice.islower() and text.endswith(".") for choice, text in one.values.items()), one.name
        assert one.values or one.type != "choice", one.name
        for default in map(one.parse_value, filter(None, one.list_defaults())):
            assert isinstance(default, PARSED_AS.get(one.type, str)), one.name
            assert not one.values or default in one.values, one.name


def test_the_default_is_that_of_the_release():
    deadtime = get_option("cluster", "dc-deadtime")
    releases = [(1, 0, 4), (1, 0, 5), (1, 1, 5), (1, 1, 6), ()]
    assert [*map(deadtime.get_default, releases)] == ["10s", "60s", "60s", "20s", None]
    assert deadtime.list_defaults((1, 1), (2, 1, 5)) == ["60s", "20s"]
    assert deadtime.describe_default() == "20s; 60s before 1.1.6; 10s before 1.0.5"
    assert get_option("totem", "token").get_default((3, 1)) == "3000"


def test_spellings_of_a_time_are_equal_and_a_negative_time_is_not_zero():
    timeout = get_option("cluster", "stonith-watchdog-timeout")
    assert {timeout.parse_value(text) for text in ("60", "1min", "PT1M", "60000ms")} == {60_000}
    assert timeout.parse_value("-1") != timeout.parse_value("0")


def test_the_parser_of_the_cib_renames_what_the_table_has_as_aliases():
    renamed = {new: one.name for one in load_options("cluster").values() for new in one.aliases}
    assert {new: old for new, old in renamed.items() if not re.search("^crmd-|_", new)} == OLD_PROPERTY_NAMES


@pytest.mark.parametrize(
    ("daemon", "scope"),
    [
        pytest.param(daemon, scope, marks=pytest.mark.needs(daemon, "pacemakerd"))
        for daemon, scope in (
            ("pacemaker-schedulerd", "cluster"),
            ("pacemaker-controld", "cluster"),
            ("pacemaker-fenced", "device"),
        )
    ],
)
def test_the_installed_pacemaker_has_the_same_options_and_defaults(daemon, scope):
    release = version_key(subprocess.check_output([find_tool("pacemakerd"), "--version"], text=True).split()[1])
    metadata = ET.fromstring(subprocess.check_output([find_tool(daemon), "metadata"]))  # noqa: S314 - of Pacemaker
    defaults = {one.get("name"): one.find("content").get("default", "") for one in metadata.iter("parameter")}
    options = {name: option for name in defaults for option in find_options(name) if option.scope == scope}
    assert defaults
    assert options.keys() == defaults.keys()
    assert {
        name: defaults[name]
        for name, one in options.items()
        if name not in NOT_AS_IN_METADATA
        and one.parse_value(defaults[name]) != one.parse_value(one.get_default(release))
    } == {}
