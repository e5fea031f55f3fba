"""The guide for AI agents is a valid skill, and its commands work and print little."""

import json
import re
import shlex

import pytest

from pcmklog.query.evidence.text import BRIEF_SIZE, SMALLEST
from tests.support.paths import ROOT, SAMPLES

FILE = ROOT / "pcmklog/skills/pcmklog/SKILL.md"
GUIDE = FILE.read_text("utf-8")
COMMANDS = re.findall(r"(?m)^    pcmklog (.+)", GUIDE)
BUNDLE = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
CITATION = "px-south/journal.log:161"
CAUSE = "A forgotten mask kept the proxy from starting."
VALUES = {
    "<file>:<line>": CITATION,
    "<regex>": "squid",
    "<resource>": "proxy-squid",
    "<time>": "08:29",
    "<the zone that the post-mortem uses>": "UTC-07:00",
    "<exact words of that line>": "systemctl mask squid",
    '<the answers and the explanation, or "Not established." and what you suspect>': CAUSE,
    "<step that removes the cause>": "Unmask the unit.",
}


def fill_in(text):
    return re.sub("|".join(map(re.escape, VALUES)), lambda found: VALUES[found[0]], text)


@pytest.fixture(scope="module")
def database(run, tmp_path_factory):
    folder = tmp_path_factory.mktemp("agent")
    assert run("analyze", BUNDLE, "--database", "case.db", "--format", "text", cwd=folder).returncode == 1
    return folder / "case.db"


def test_the_guide_has_the_front_matter_of_a_skill_and_is_short():
    before, front, _ = GUIDE.split("---\n", 2)
    fields = dict(line.split(": ") for line in front.splitlines())
    assert (before, fields.keys(), fields["name"]) == ("", {"name", "description"}, FILE.parent.name)
    assert 0 < len(fields["description"]) <= 1024
    assert len(GUIDE.encode()) <= 5000


def test_explain_prints_the_guide_unchanged(run):
    done = run("explain", "agents")
    assert (done.returncode, done.stdout) == (0, GUIDE)


@pytest.mark.slow
@pytest.mark.parametrize("command", [command for command in COMMANDS if "analyze" not in command])
def test_a_command_of_the_guide_works_and_prints_little(run, database, command):
    done = run(*(database if word == "<bundle>" else word for word in shlex.split(fill_in(command))))
    assert done.returncode == 0
    assert re.fullmatch(
        r"pcmklog: The selected time range is .* UTC-07:00\.\n" if "<time>" in command else "", done.stderr
    )
    assert "squid" in done.stdout
    assert "15:2" not in done.stdout  # the nodes' time is 08:2x
    assert len(done.stdout.encode()) <= BRIEF_SIZE


@pytest.mark.slow
@pytest.mark.parametrize("is_true", [True, False])
def test_the_notes_of_the_guide_give_a_checked_report(run, database, tmp_path, is_true):
    notes = fill_in(re.search(r"(?s)```markdown\n(.*?)```", GUIDE)[1])
    (tmp_path / "notes.md").write_text(notes if is_true else notes.replace("mask squid", "mask nginx"))
    done = run(*(database if word == "<bundle>" else word for word in COMMANDS[-1].split()), cwd=tmp_path)
    (report,) = (tmp_path / "reports").iterdir()
    assert done.returncode == 1
    assert (CITATION not in done.stderr) == is_true
    assert not is_true or CAUSE in report.read_text("utf-8")


@pytest.mark.slow
def test_the_brief_evidence_cites_a_quoted_line_once(run, database):
    text = run("evidence", database, "--brief").stdout
    assert text.partition("# Timeline")[0].count(CITATION) == 1
    assert "systemctl unmask squid" in text


@pytest.mark.slow
def test_the_size_that_a_cut_summary_suggests_shows_all_sections(run, database):
    cut = run("evidence", database, "--brief", "--size", SMALLEST).stdout
    assert len(cut.encode()) <= SMALLEST
    assert "Omitted sections: Evidence." in cut
    whole = run("evidence", database, "--brief", "--size", re.search(r"--size (\d+)", cut)[1]).stdout
    assert "systemctl unmask squid" in whole
    assert "\nEvidence\n" in whole
    assert not re.search(r"--size \d", whole)


@pytest.mark.slow
def test_the_recommended_actions_are_the_last_section_to_be_omitted(run):
    bundle = next(SAMPLES.glob("lab/*/old_primary_locked/*.tar*"))
    summary = run("evidence", bundle, "--brief", "--size", "7000").stdout
    assert "\nWhat to do\n" in summary
    assert "Omitted sections: " in summary


def test_brief_lines_have_each_message_once_and_can_be_cited(run, database):
    search = "lines", database, "--grep", "Result of start operation for proxy-squid on px-south"
    day, line = run(*search, "--brief").stdout.splitlines()
    assert len(run(*search, "--unique").stdout.splitlines()) > 1
    assert re.fullmatch(r"\d{4}-\d\d-\d\d \(UTC-07:00\)", day)
    _, citation, message = line.split(" ", 2)
    assert message.startswith("pacemaker-controld: ")
    assert "Result of start operation for proxy-squid" in run("show", database, citation).stdout


@pytest.mark.slow
def test_the_command_that_caused_a_failure_is_no_action_after_it(run):
    bundle = next(SAMPLES.glob("lab/*/database_shut_down_by_hand/*.tar*"))
    before, _, after = run("evidence", bundle).stdout.partition("# Actions after the failure")
    assert "mariadb-admin shutdown" in before
    assert "mariadb-admin shutdown" not in after


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), ("--redact",)])
def test_an_open_cause_comes_with_the_timeline_and_the_log_before_the_failure(run, tmp_path, options):
    bundle = next(SAMPLES.glob("lab/*/database_vanishes/*.tar*"))
    text = run("evidence", bundle, "--brief", *options, cwd=tmp_path).stdout
    timeline = text.partition("# Timeline (all ")[2].partition("\n# ")[0]
    log = text.partition("# The last log lines")[2]
    assert "failed" in timeline
    assert "journalctl --vacuum-time=30d" not in text.partition("# The last log lines")[0]
    assert "runuser: pam_unix(runuser-l:session): session closed" in log
    assert "pacemaker-" not in log
    assert ("my1" in text) == (not options)


@pytest.mark.slow
def test_a_time_range_has_its_timeline_and_the_earlier_commands_on_the_cluster(run, database):
    day = re.search(r"Evidence for i1, from (\S+)", run("evidence", database, "--no-summary").stdout)[1]
    text = run("evidence", database, "--brief", "--since", f"{day} 08:28:50").stdout
    timeline, _, commands = text.partition("# Timeline")[2].partition("# Other commands and changes on the cluster")
    assert "proxy-squid" in timeline
    assert ("systemctl mask squid" in timeline, "systemctl mask squid" in commands) == (False, True)


@pytest.mark.slow
def test_brief_lines_say_that_there_are_more(run, database):
    _, *lines, advice = run("lines", database, "--brief").stdout.splitlines()
    assert (len(lines), "`--limit 20`" in advice) == (20, True)
    assert run("lines", database, "--brief", "--format", "json").returncode == 2


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), ("--redact",)])
def test_the_lists_of_the_brief_evidence_have_short_paths(run, tmp_path, options):
    bundle = next(SAMPLES.glob("lab/*/panic_without_console/*.tar*"))
    lists = run("evidence", bundle, "--brief", *options, cwd=tmp_path).stdout.partition("\nEvidence for ")[2]
    assert "system.journal:" in lists
    assert "/var/log/" not in lists


@pytest.mark.slow
def test_a_limit_keeps_the_first_lines_and_says_when_there_are_more(run, database):
    search = "lines", database, "--grep", "mask", "--unique"
    every = run(*search).stdout.splitlines()
    *first, advice = run(*search, "--limit", 1).stdout.splitlines()
    assert first == every[:1]
    assert every[1].split()[0] in advice
    assert run(*search, "--limit", len(every)).stdout.splitlines() == every
    table = run(*search, "--limit", 1, "--format", "json")
    *_, advice_in_utc = run(*search, "--limit", 1, "--display-tz", "utc").stdout.splitlines()
    assert (len(json.loads(table.stdout)["lines"]), table.stderr.strip()) == (1, advice_in_utc)


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), ("--redact",)])
def test_show_accepts_a_short_path(run, database, tmp_path, options):
    search = "lines", database, "--grep", "systemctl mask", "--format", "json", "--short-paths", *options
    line = json.loads(run(*search, cwd=tmp_path).stdout)["lines"][0]
    assert line["file"] == f"{line['node']}/journal.log"
    assert (line["node"] == "px-south") == (not options)
    assert "mask squid" in run("show", database, f"{line['file']}:{line['line']}", *options, cwd=tmp_path).stdout


@pytest.mark.parametrize("words", ["lines --limit 0", "lines --limit 5 --count 1min", "evidence --brief --format json"])
def test_options_that_make_no_sense_are_refused(run, words):
    done = run(*words.split(), BUNDLE)
    assert (done.returncode, done.stdout) == (2, "")
