"""A plain command line is read as typer reads it, and any other is left to typer."""

import subprocess
import sys

import pytest
import typer
from typer.core import TyperCommand

from pcmklog.cli import list_command_names, load_commands, settings
from pcmklog.cli.app import app
from pcmklog.cli.plain_arguments import parse_plain_arguments


@pytest.fixture(scope="module")
def group():
    load_commands(list_command_names())
    known = typer.main.get_command(app)
    settings.bind_environment_variables(known)
    return known


def list_commands(group):
    for command in group.commands.values():
        yield from list_commands(command) if hasattr(command, "commands") else [command]


def parse(command, words, **options):
    return parse_plain_arguments(command, typer.Context(command, **options), words)


def as_lists(values):
    return {name: [*value] if isinstance(value, tuple) else value for name, value in values.items()}


def test_every_option_gets_the_value_that_typer_gives_it(group):
    compared = 0
    for command in list_commands(group):
        for name in (name for option in command.params for name in option.opts):
            for value in ("json", "-", "0", "050", "-2h"):
                words = ["bundle", name, value, "other", name, value]
                if (values := parse(command, words)) is not None:
                    context = typer.Context(command)
                    TyperCommand.parse_args(command, context, [*words])
                    assert as_lists(values) == as_lists(context.params), (command.name, words)
                    compared += 1
    assert compared > 500


@pytest.mark.parametrize("rest", ["--help", "--nothing", "--jobs", "--jobs -1", "-j x", "-qj1", "-f doc", "-- -x"])
def test_what_is_wrong_or_unusual_is_left_to_typer(group, rest):
    assert parse(group.commands["analyze"], ["bundle", *rest.split()]) is None


def test_settings_are_left_to_typer(group, monkeypatch):
    assert parse(group.commands["analyze"], ["bundle"], default_map={"jobs": 2}) is None
    monkeypatch.setenv("PCMKLOG_JOBS", "2")
    assert parse(group.commands["analyze"], ["bundle"]) is None


def test_a_plain_command_line_needs_no_pydantic():
    command = [sys.executable, "-X", "importtime", "-m", "pcmklog", "analyze", "--jobs", "1", "--format", "json"]
    printed = subprocess.run(command, capture_output=True, text=True, check=False).stderr
    assert "No bundle was named" in printed
    assert "pydantic" not in printed
