"""What a user sets once: the configuration file and variables, and the manual page that describes them."""

import json
import os
import re

import pytest

from tests.support.paths import ROOT

BAD = ROOT / "sample_logs/rules/ORD101/bad"


@pytest.fixture
def configured(run, tmp_path):
    """Runs a command with a configuration file and variables."""

    def configured(text, *words, **variables):
        folder = tmp_path / "settings"
        (folder / "pcmklog").mkdir(parents=True, exist_ok=True)
        (folder / "pcmklog/config.toml").write_text(text)
        own = {name: value for name, value in os.environ.items() if not name.startswith("PCMKLOG_")}
        own["PCMKLOG_NO_CACHE"] = "1"
        return run(*words, env=own | {"XDG_CONFIG_HOME": str(folder), "HOME": str(tmp_path)} | variables)

    return configured


@pytest.mark.slow
def test_the_command_line_counts_for_more_than_a_variable_and_that_for_more_than_the_file(configured):
    text = 'display-tz = "+01:00"\nquiet = true\n\n[analyze]\noutput = "-"\nformat = "json"\n'

    def zone(*words, **variables):
        return json.loads(configured(text, BAD, *words, **variables).stdout)["display_timezone"]

    assert zone() == "UTC+01:00"
    assert zone(PCMKLOG_DISPLAY_TZ="+02:00") == "UTC+02:00"
    assert zone(PCMKLOG_DISPLAY_TZ="+02:00", PCMKLOG_ANALYZE_DISPLAY_TZ="+03:00") == "UTC+03:00"
    assert zone("--display-tz", "+04:00", PCMKLOG_DISPLAY_TZ="+02:00") == "UTC+04:00"
    assert configured("", "lines", BAD, PCMKLOG_LINES_NODE="node2").stdout.count("node2") > 3


@pytest.mark.slow
def test_a_folder_of_the_user_can_be_named_from_his_home(configured, tmp_path):
    (tmp_path / "own").mkdir()
    assert "LIC001" not in configured('rules = "~/own"', "rules", "list").stdout
    (tmp_path / "own/licence.py").write_text(
        (ROOT / "sample_logs/stored/0.1.0/rules/lic001_licence_missing.py").read_text()
    )
    assert "LIC001" in configured('rules = "~/own"', "rules", "list").stdout
    assert "LIC001" in configured("", "rules", "list", PCMKLOG_RULES=str(tmp_path / "own")).stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "said"),
    [
        ('output = "x"', "output is not for all commands: write it below a line [analyze]"),
        ("[fleet]\nadd = 1", "[fleet.add] must be a table"),
        ("jobs = \n\n", "line 1"),
        ('jobs = "many"', "whole number (from "),
        ("[timeline]\nformat = 'pdf'", "config.toml)"),
    ],
)
def test_a_wrong_configuration_is_one_sentence_that_names_the_file(configured, text, said):
    done = configured(text, "timeline", BAD)
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
    assert "config.toml" in done.stderr
    assert said in done.stderr
    assert configured(text, "timeline", "--help").returncode == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "said"),
    [
        ('dispay-tz = "UTC"', "config.toml: `dispay-tz` is not a known key. The most similar key is `display-tz`."),
        ("[analyse]\njobs = 1", "`analyse` is not a known key. The most similar key is `analyze`."),
        ("[analyze]\noutptu = 1", "[analyze]: `outptu` is not a known key. The most similar key is `output`."),
        ("[fleet.ad]\njobs = 1", "config.toml, [fleet]: `ad` is not a known key."),
        ("analyze = 1", "config.toml: `analyze` is not a known key."),
    ],
)
def test_an_unknown_name_gets_a_warning_and_the_other_settings_apply(configured, text, said):
    done = configured(f"{text}\n[lines]\nnode = 'node2'", "lines", BAD)
    assert (done.returncode, done.stdout) == (0, configured("", "lines", BAD, "--node", "node2").stdout)
    [warning] = [line for line in done.stderr.splitlines() if line.startswith("pcmklog: warning: ")]
    assert said in warning


@pytest.mark.slow
@pytest.mark.parametrize("text", ["jobs = \n\n", 'jobs = "many"'])
def test_a_wrong_configuration_is_not_read_if_another_is_named(configured, text):
    assert configured(text, "timeline", BAD, PCMKLOG_CONFIG=os.devnull).returncode == 0


def test_a_wrong_variable_and_a_file_that_is_not_there_are_named(configured):
    assert "(from PCMKLOG_JOBS)" in configured("", "lines", BAD, PCMKLOG_JOBS="many").stderr
    assert "PCMKLOG_CONFIG" in configured("", "lines", BAD, PCMKLOG_CONFIG="nowhere.toml").stderr


@pytest.mark.slow
def test_the_manual_page_has_every_command_with_its_options(run):
    page = run("man").stdout
    read = page.replace("\\-", "-")
    for command in ("analyze", "timeline", "fleet add", "rules show"):
        shown = run(*command.split(), "--help").stdout
        section = read.split(f".SS pcmklog {command} ")[1].split(".SS")[0]
        for option in re.findall(r"^  (?:-\w, )?(--[\w-]+)", shown, re.MULTILINE):
            assert option in section
    requests = {line.split()[0] for line in page.splitlines() if line[:1] in ".'"}
    assert requests == {".TH", ".nh", ".ad", ".SH", ".SS", ".PP", ".TP", ".B", ".I", ".BI", ".BR"}
