"""Commands take an incident, a moment and `--help-all` in the same way."""

import csv
import json

import pytest
import typer

from pcmklog import analyze, cli
from pcmklog.cli.options import FilterOptions, TimeRangeOptions
from pcmklog.cli.settings import map_long_options
from pcmklog.cli.words import parse_arguments
from pcmklog.incidents.incident import Incident
from pcmklog.model import PcmklogError
from pcmklog.query.timeline.time_parser import TimeContext, parse_time
from pcmklog.timeline import Wanted
from tests.support.diagnosis import line, start
from tests.support.paths import SAMPLES

MASKED = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
COMMANDS = [
    ["analyze", "--output", "-"], ["ask", "--dry-run", "--real-names"], ["evidence"], ["lines"], ["notes"],
    ["sequences"], ["show", "config"], ["timeline"], ["timeline", "--story"], ["transition"], ["whois"], ["why"],
]  # fmt: skip


def walk_commands(command=None, path=()):
    if command is None:
        cli.load_commands(cli.list_command_names())
        command = typer.main.get_command(cli.app)
    yield path, command
    for name, below in getattr(command, "commands", {}).items():
        yield from walk_commands(below, (*path, name))


@pytest.fixture(scope="module")
def database(tmp_path_factory):
    path = tmp_path_factory.mktemp("names") / "case.db"
    analyze.examine([SAMPLES / "ordering/late-database.tar.xz"], database=path, jobs=1).store.close()
    return path


@pytest.mark.slow
def test_every_command_and_subcommand_has_help_all(capsys):
    commands = dict(walk_commands())
    for path, command in commands.items():
        words = cli.normalize_arguments([*path, "--help-all"], cli.list_command_names())
        assert commands[()].main(words, "pcmklog", standalone_mode=False) == 0
        listed = capsys.readouterr().out
        assert [name for name in map_long_options(command) if f"--{name}" not in listed] == []


def test_a_command_that_takes_a_moment_takes_both_spellings_and_an_incident():
    for path, command in walk_commands():
        options = map_long_options(command)
        assert options.get("at") is options.get("around"), path
        assert "at" not in options or "incident" in options, path


@pytest.mark.parametrize(
    ("text", "seconds"), [("i2", 500), ("I2", 500), ("1 min before i2", 440), ("incident f7", 500)]
)
def test_the_time_of_an_incident_is_its_beginning(text, seconds):
    incident = Incident("i2", "error", 500, 600, ("f7",), "f7", "f7", ())
    assert parse_time(text, TimeContext(0, 1000, {}, incidents=[incident])) == seconds


@pytest.mark.parametrize(
    ("words", "options"), [(["f1"], FilterOptions(incident="i1")), (["i1"], TimeRangeOptions(around="10:00"))]
)
def test_an_incident_beside_another_moment_is_refused(tmp_path, words, options):
    with pytest.raises(PcmklogError, match="one time or incident"):
        parse_arguments([tmp_path, *words], options)


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
@pytest.mark.usefixtures("read_once")
def test_an_incident_is_named_alike(run, command):
    name, *options = command
    bare, unknown = (run(name, MASKED, *options, *words) for words in (["i1"], ["--incident", "i9"]))
    assert bare.stdout
    assert unknown.returncode == 2
    assert unknown.stderr == "pcmklog: error: There is no incident i9: the bundle has only i1.\n"


@pytest.mark.slow
def test_the_answers_are_about_the_incident(database):
    assert analyze.why([database], at="i1")["incident"]["id"] == "i1"
    lines = [*analyze.lines([database], Wanted(about=["i1"], within="0s"))]
    assert lines == [*analyze.lines([database], Wanted(around="incident 1", within="0s"))]
    assert 13 < lines[-1].ts - lines[0].ts < 16  # as long as the outage
    assert 0 < len(analyze.transitions([database], "api i1")) < len(analyze.transitions([database], "api"))


@pytest.mark.slow
@pytest.mark.parametrize("word", ["i1", "i8042"])
def test_a_node_or_a_word_of_the_logs_is_not_taken_for_an_incident(tmp_path, word):
    (tmp_path / "messages").write_text("".join([line(1, "kernel: i8042: none"), *start(9, "ok")]).replace("n2", "i1"))
    assert [*analyze.lines([tmp_path], Wanted(about=[word]))]


@pytest.mark.slow
def test_lines_are_searched_alike_in_each_format(run, database):
    search = ["lines", database, "--grep", "MARIA|redis", "--grep", "start", "--exclude", "Starting", "--node", "app2"]
    rows = json.loads(run(*search, "--format", "json").stdout)["lines"]
    assert rows
    assert all("start" in row["text"].lower() and "Starting" not in row["text"] for row in rows)
    assert len(run(*search).stdout.splitlines()) == len(rows)
    table = csv.DictReader(run(*search, "--format", "csv").stdout.splitlines())
    assert [row["text"] for row in table] == [row["text"] for row in rows]
    counts = json.loads(run(*search, "--count", "1min", "--format", "json").stdout)["counts"]
    assert sum(row["count"] for row in counts) == len(rows)


@pytest.mark.slow
def test_sequences_takes_a_node_as_an_option(run, database):
    entries = json.loads(run("sequences", database, "--node", "app2", "--format", "json").stdout)["sequences"]
    assert {entry["node"] for entry in entries} == {"app2"}


@pytest.mark.slow
def test_the_configuration_is_that_of_the_time_and_is_redacted(run, database):
    shown = run("show", database, "config", "api", "--around", "f1", "--redact", "--format", "json").stdout
    assert (json.loads(shown)["version"], analyze.show([database], "config").version) == ("0.7", "0.8")
    assert "prefers node 'node" in shown
    assert "app2" not in shown
