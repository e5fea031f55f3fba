"""The help, the manual page and the suggestions lead a new user to the right command and option."""

import re
import shlex
from itertools import chain

import pytest
import typer

from pcmklog import cli
from pcmklog.cli.brief import GROUPS


@pytest.fixture
def sections(run):
    parts = re.split(r"(?m)^\.SH (.+)\n", run("man").stdout.replace("\\-", "-"))
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def test_the_manual_page_has_no_empty_section(sections):
    assert {"DESCRIPTION", "EXAMPLES", "EXIT STATUS"} <= {name for name, text in sections.items() if text.strip()}


def test_the_manual_page_lists_the_commands_in_the_order_of_the_help(sections):
    listed = re.findall(r"(?m)^\.SS pcmklog (\w+)", sections["COMMANDS"])
    assert [*dict.fromkeys(listed)] == [*chain(*GROUPS.values())]


def test_the_examples_of_the_manual_page_are_valid_commands(sections):
    names = cli.list_command_names()
    cli.load_commands(names)
    commands = typer.main.get_command(cli.app).commands
    examples = re.findall(r"(?m)^\.B pcmklog (.+)", sections["EXAMPLES"])
    assert examples
    for example in examples:
        name, *words = cli.normalize_arguments(shlex.split(example), names)
        assert commands[name].make_context(name, words).args == []


def test_the_short_help_of_analyze_has_the_options_that_the_summary_recommends(run):
    listed = re.findall(r"(?m)^  (?:-\w, )?(--[\w-]+)", run("analyze", "--help").stdout)
    assert {"--incident", "--display-tz"} <= {*listed}


def test_the_formats_of_a_time_are_in_the_full_help_and_the_manual_page(run, sections):
    assert "Dec 26 15:29:40" in " ".join(run("timeline", "--help-all").stdout.split())
    assert "Dec 26 15:29:40" in sections["COMMANDS"]


@pytest.mark.parametrize(
    ("words", "suggested"),
    [
        ("analyze a.tar --timezone UTC", {"--display-tz", "--tz"}),
        ("lines a.tar --time-zone=UTC", {"--display-tz", "--tz"}),
        ("watch --timezone UTC", {"--display-tz"}),
        ("cache --timezone UTC", set()),
    ],
)
def test_a_time_zone_option_leads_to_those_that_the_command_has(run, words, suggested):
    done = run(*words.split())
    assert done.returncode == 2
    assert {*re.findall(r"--(?:display-)?tz", done.stderr)} == suggested


@pytest.mark.parametrize(
    ("word", "command"), [("report", "pcmklog BUNDLE"), ("postmortem", "pcmklog BUNDLE --format postmortem")]
)
def test_a_command_with_the_same_purpose_is_preferred_to_a_similar_spelling(run, word, command):
    error = run(word, "a.tar").stderr
    assert f"`{command}`" in error
    assert "export" not in error
