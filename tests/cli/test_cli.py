"""What the command line promises, whatever the bundle."""

import json
import os
import re
import shutil
import subprocess
import sys
from itertools import chain

import pytest
import typer

import pcmklog
from pcmklog import cli
from pcmklog.analyze import analyze
from pcmklog.bundle.limits import Limits
from pcmklog.cli import list_command_names, load_commands
from tests.support.paths import ROOT

SAMPLES = ROOT / "sample_logs"
HEAVY = ("pandas", "plotly", "duckdb", "numpy", "pyparsing", "jinja2", "hyperscan", "PIL")
UNUSED = ("pandas", "plotly", "PIL", "libarchive", "numpy.ma", "jinja2", "pyparsing")
"""What no command needs that looks at a small bundle and writes no page."""
IN_PROCESS = f"""
import sys
from itertools import chain
from pcmklog.cli import main
try:
    main()
except SystemExit as end:
    heavy = {HEAVY!r} if "--help" in sys.argv else {UNUSED!r}
    print(end.code, *(name for name in heavy if name in sys.modules), file=sys.stderr)
"""

# It fails, and breaks a step without which the analysis cannot go on.
BROKEN_RULE = """'Fails.'
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine import detect


@rule("ZZZ999", "fails", "info")
def fails(store):
    detect.save_dropped = None
    yield Finding("node1", "It failed.", at="noon")
"""


def one_line(text):
    assert text.count("\n") == 1
    assert text.startswith("pcmklog: error: ")
    return text


@pytest.mark.quick
def test_help_lists_the_commands_in_the_groups_of_the_manual(run, root):
    done = run("--help")
    assert done.returncode == 0
    rows = [(line[:13].strip(), line[13:].split()[0]) for line in done.stdout.splitlines()[1:]]
    assert sorted(name for _, name in rows) == sorted(list_command_names())
    table = (root / "docs/use/usage.md").read_text("utf-8").split("\n## ")[1]
    table = table.replace("`pcmklog customer", "`pcmklog analyze customer")
    listed = re.findall(r"^### (.+)|^\| `pcmklog (\w+)", table, re.MULTILINE)
    assert [*filter(None, chain(*listed))] == [*filter(None, chain(*rows))]
    assert done.stderr == ""


def test_the_manual_and_the_help_name_the_limits(run):
    text = (ROOT / "docs/reference/limits.md").read_text("utf-8")
    files, unpacked = f"{Limits().members:,}", f"{Limits().unpacked >> 30} GiB"
    assert f"| `members` | {files} |" in text
    assert f"| `unpacked` | {unpacked} |" in text
    assert f"up to {files} files and {unpacked} unpacked" in " ".join(run("analyze", "--help").stdout.split())


@pytest.mark.slow
@pytest.mark.parametrize("name", list_command_names())
def test_help_all_lists_every_option_of_a_command(run, name):
    load_commands([name])
    command = typer.main.get_command(cli.app).commands[name]
    listed = run(name, "--help-all").stdout
    assert "Exit status" in listed or name in ("fleet", "man", "rules")
    assert {name for each in command.params for name in each.opts if name.startswith("--")} <= {
        *re.findall(r"--[\w-]+", listed)
    }


def test_every_command_that_reads_bundles_takes_what_is_known_of_them(run):
    page = run("man").stdout.replace("\\-", "-")
    for command in ("analyze", "timeline", "lines", "compare", "sql", "whois", "why", "transition", "redact", "export"):
        text = page.split(f".SS pcmklog {command} ")[1].split(".SS")[0]
        for word in ("--rules", "--messages", "--year", "--tz", "--offset", "--jobs", "--quiet", "--debug"):
            assert word in text


@pytest.mark.slow
def test_lines_are_shown_in_the_zone_that_is_given(run, tmp_path):
    log = tmp_path / "corosync.log"
    log.write_text("Jun  1 10:00:00 node1 pacemakerd[48]:   notice: Starting Pacemaker 1.1.24\n")
    done = run("lines", log, "--year", "2012", "--tz", "+02:00", "--jobs", "1")
    assert done.stdout.startswith("2012-06-01T10:00:00+02:00")


@pytest.mark.slow
@pytest.mark.parametrize("command", [("analyze", "-o", "-", "-f", "json"), ("lines",)], ids=lambda words: words[0])
def test_the_number_of_processes_changes_nothing(run, command):
    bundle = SAMPLES / "bundles/corosync3-healthy.tar.gz"
    one, three = (run(command[0], bundle, *command[1:], "--jobs", jobs) for jobs in (1, 3))
    assert one.stdout == three.stdout != ""
    assert run("lines", bundle, "--jobs", "-1").returncode == 2


@pytest.mark.slow
def test_the_page_is_opened_in_the_browser_of_the_user(run, tmp_path):
    browser, seen = tmp_path / "browser", tmp_path / "seen"
    browser.write_text(f'#!/bin/sh\necho "$1" > {seen}\n')
    browser.chmod(0o755)
    command = ("analyze", SAMPLES / "rules/ORD101/bad", "--output", tmp_path / "out", "--format", "json", "--open")
    done = run(*command, env=os.environ | {"BROWSER": f"{browser} %s"})
    assert done.returncode == 1
    assert done.stderr == ""
    assert seen.read_text().strip() == (tmp_path / "out/bad.html").as_uri()
    none = run(*command, env={"PATH": str(tmp_path), "HOME": str(tmp_path), "PYTHONPATH": str(SAMPLES.parent)})
    assert none.returncode == 1
    assert none.stderr == f"pcmklog: There is no browser to be found here: open {tmp_path / 'out/bad.html'} yourself.\n"
    assert run("analyze", SAMPLES / "rules/ORD101/bad", "--open", "--output", "-").returncode == 2


@pytest.mark.slow
def test_the_summary_fits_into_a_narrow_terminal_and_has_no_colour_in_a_pipe(run):
    done = run("analyze", SAMPLES / "rules/ORD101/bad", "--output", "-")
    assert max(map(len, done.stdout.splitlines())) <= 80
    assert "\x1b" not in done.stdout


def on_a_terminal(fork_server, *words, **more):
    """What a command prints on a terminal of 40 lines and 70 columns."""
    unset = ("NO_COLOR", "FORCE_COLOR", "COLUMNS", "PAGER", "LESS")
    environment = {name: value for name, value in os.environ.items() if name not in unset}
    return fork_server.run_on_terminal([*map(str, words)], size=(40, 70), env=environment | {"TERM": "xterm"} | more)


SUMMARY = ("analyze", SAMPLES / "rules/ORD101/bad", "--output", "-", "--quiet")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("wish", "more", "coloured"),
    [
        ([], {}, True),
        ([], {"NO_COLOR": "1"}, False),
        ([], {"TERM": "dumb"}, False),
        ([], {"TERM": "dumb", "FORCE_COLOR": "1"}, True),
        (["--color", "never"], {"FORCE_COLOR": "1"}, False),
        (["--color", "always"], {"NO_COLOR": "1"}, True),
    ],
)
def test_colour_is_for_terminals_that_want_it(fork_server, wish, more, coloured):
    said = on_a_terminal(fork_server, *SUMMARY, *wish, **more)
    assert ("\x1b[" in said) == coloured
    assert max(len(re.sub("\x1b\\[[0-9;]*m", "", line)) for line in said.splitlines()) in (68, 69, 70)


@pytest.mark.slow
def test_a_pipe_has_colours_only_when_they_are_asked_for(run):
    plain, coloured = run(*SUMMARY).stdout, run(*SUMMARY, "--color", "always").stdout
    assert "\x1b" not in plain
    # Colour marks the names instead of backticks, so the cells of a table wrap at other words.
    assert sorted(re.sub("\x1b\\[[0-9;]*m", "", coloured).split()) == sorted(plain.replace("`", "").split())


@pytest.mark.slow
def test_a_timeline_goes_through_the_pager_of_the_user(fork_server, run, tmp_path):
    pager = tmp_path / "pager"
    pager.write_text(f"#!/bin/sh\ncat > {tmp_path}/seen; echo paged with $1\n")
    pager.chmod(0o755)
    words = ("timeline", SAMPLES / "rules/ORD101/bad", "--raw", "--quiet", "--width", "100")
    assert on_a_terminal(fork_server, *words, PAGER=f"{pager} -S").strip() == "paged with -S"
    seen = (tmp_path / "seen").read_text("utf-8")
    assert "\x1b[" in seen
    assert re.sub("\x1b\\[[0-9;]*m", "", seen) == run(*words).stdout
    for without in ("cat", "no-such-pager", ""):
        assert on_a_terminal(fork_server, *words, PAGER=without).replace("\r\n", "\n") == seen


def test_help_imports_nothing_heavy():
    done = subprocess.run([sys.executable, "-c", IN_PROCESS, "--help"], capture_output=True, text=True, check=True)
    assert done.stderr.split() == ["0"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "files", "needed"),
    [
        (["lines"], "*/corosync.log", []),
        (["timeline"], "*/corosync.log", []),
        (["analyze", "--output", "-"], "*/corosync.log", []),
        (["analyze", "--output", "-"], "*", ["pyparsing"]),  # for corosync.conf
    ],
)
def test_a_command_imports_only_what_it_needs(command, files, needed):
    paths = sorted(map(str, (SAMPLES / "rules/MEM404" / "good").glob(files)))
    words = [sys.executable, "-c", IN_PROCESS, *command, *paths, "--quiet"]
    done = subprocess.run(words, capture_output=True, text=True, check=True)
    assert done.stderr.split() == ["0", *needed]


@pytest.mark.slow
def test_progress_is_told_from_the_first_byte_to_the_last_rule():
    read, done = [], []
    analyze(
        [SAMPLES / "rules/ORD101/bad"], progress=lambda *part: read.append(part), steps=lambda *part: done.append(part)
    )
    for told in (read, done):
        parts, totals = zip(*told, strict=True)
        assert list(parts) == sorted(parts)
        assert {parts[-1]} == {*totals}
    assert len(done) > 50


@pytest.mark.slow
def test_without_arguments_the_help_is_shown(run):
    done = run()
    assert (done.returncode, done.stdout, done.stderr) == (2, run("--help").stdout, "")


@pytest.mark.quick
def test_a_bundle_without_a_command_is_analysed(run, tmp_path):
    bundle = SAMPLES / "rules/ORD101/bad"
    meant = run("analyze", bundle, "--output", "-")
    assert meant.stdout
    for words in ((bundle, "--output", "-"), ("--output", "-", bundle)):
        done = run(*words)
        assert (done.returncode, done.stdout, done.stderr) == (meant.returncode, meant.stdout, "")
    (tmp_path / "logs").symlink_to(bundle)
    assert run("logs", "--output", "-", cwd=tmp_path, env=os.environ | {"PYTHONPATH": str(ROOT)}).returncode == 1
    assert "customer.tar.gz does not exist" in one_line(run("customer.tar.gz").stderr)
    assert "'timeline'" in one_line(run("timelin", bundle).stderr)


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    ["", *list_command_names(), "fleet add", "fleet forget", "fleet like", "fleet report", "rules list", "rules show"],
)
def test_the_help_of_a_command_fits_on_a_screen(run, command):
    lines = run(*command.split(), "--help", env=os.environ | {"COLUMNS": "80"}).stdout.splitlines()
    assert len(lines) <= (23 if command else 24)  # the next prompt wants a line
    assert max(map(len, lines)) <= 80
    assert not any(line.endswith("...") for line in lines[1:])  # nothing is cut


@pytest.mark.quick
def test_version_is_the_package_version(run):
    assert run("--version").stdout == f"pcmklog {pcmklog.__version__}\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    "arguments",
    [["nonsense"], ["analyze"], ["analyze", "--nonsense", "x"], ["analyze", "x", "--format", "pdf"], ["rules", "X"]],
    ids=" ".join,
)
def test_bad_usage_is_one_line_and_exit_2(run, arguments):
    done = run(*arguments)
    assert (done.returncode, done.stdout) == (2, "")
    one_line(done.stderr)


@pytest.mark.quick
def test_a_missing_file_is_one_line_and_exit_2(run, tmp_path):
    done = run("analyze", tmp_path / "nothing.tar.gz", "--output", tmp_path / "out")
    assert (done.returncode, done.stdout) == (2, "")
    assert "nothing.tar.gz" in one_line(done.stderr)
    assert not (tmp_path / "out").exists()


def test_standard_output_takes_one_format_only(run, tmp_path):
    done = run("analyze", tmp_path, "--output", "-", "--format", "json", "--format", "md")
    assert (done.returncode, done.stdout) == (2, "")
    one_line(done.stderr)


def test_a_database_that_is_there_is_not_overwritten(run, tmp_path):
    kept = tmp_path / "kept.duckdb"
    kept.write_bytes(b"mine")
    done = run("analyze", tmp_path, "--database", kept)
    assert done.returncode == 2
    assert str(kept) in one_line(done.stderr)
    assert kept.read_bytes() == b"mine"


@pytest.mark.quick
def test_every_rule_is_listed_and_has_a_page(run):
    listed = run("rules", "list")
    assert listed.returncode == 0
    codes = [line.split()[0] for line in listed.stdout.splitlines()]
    assert codes == sorted(set(codes))
    page = run("rules", "show", codes[0].lower())
    assert page.returncode == 0
    assert page.stdout.startswith(f"{codes[0]} ")
    assert "## What to do" in page.stdout


def test_an_unknown_rule_is_one_line_and_exit_2(run):
    done = run("rules", "show", "ORD999")
    assert (done.returncode, done.stdout) == (2, "")
    assert "ORD999" in one_line(done.stderr)


@pytest.mark.slow
def test_a_reader_that_has_seen_enough_is_no_error():
    reader, writer = os.pipe()
    os.close(reader)
    command = [sys.executable, "-m", "pcmklog", "rules", "list"]
    done = subprocess.run(command, stdout=writer, stderr=subprocess.PIPE, check=False)
    os.close(writer)
    assert (done.returncode, done.stderr) == (0, b"")


@pytest.mark.parametrize(
    ("name", "stem"),
    [
        ("pcmk-1.tar.bz2", "pcmk-1"),
        ("report.2016-05-04.tgz", "report.2016-05-04"),
        ("corosync.log", "corosync"),
        ("messages", "messages"),
        (".tar", ".tar"),
    ],
)
def test_reports_are_named_after_the_bundle(tmp_path, name, stem):
    from pcmklog.cli.commands.analyze import name_reports  # noqa: PLC0415 - the name alone, without an analysis

    assert name_reports(tmp_path / name) == stem


@pytest.mark.slow
def test_an_unexpected_error_is_a_sentence_and_with_debug_a_traceback(run, tmp_path):
    (tmp_path / "rules").mkdir()
    (tmp_path / "rules" / "fails.py").write_text(BROKEN_RULE)
    log = tmp_path / "corosync.log"
    log.write_text(
        "Jun 01 10:00:00 corosync [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service.\n"
    )
    command = ("analyze", log, "--rules", tmp_path / "rules", "--output", "-")
    plain, debug = run(*command), run(*command, "--debug")
    assert plain.returncode == 2
    warning, error = plain.stderr.splitlines(keepends=True)
    assert "rule ZZZ999" in warning
    assert "This is a bug in pcmklog" in one_line(error)
    assert debug.returncode != 0
    assert "Traceback" in debug.stderr


@pytest.mark.slow
def test_messages_of_the_user_are_read_and_a_wrong_one_is_told(run, tmp_path):
    (tmp_path / "own").mkdir()
    log = tmp_path / "corosync.log"
    log.write_text("Jun 01 10:00:00 corosync [MAIN  ] A peculiar thing: rust\n" * 3)
    file = tmp_path / "own" / "own.toml"
    file.write_text("[[message]]\nkind = 'thing.rusted'\ntemplate = 'A peculiar thing: <what>'\n")
    command = ("analyze", log, "--messages", tmp_path / "own", "--format", "json", "--output", "-")
    assert json.loads(run(*command).stdout)["bundle"]["classified"] == 3
    file.write_text(file.read_text() + "versions = '1.x'\n")
    wrong = run(*command)
    assert wrong.returncode == 2
    assert "own.toml, entry 1 (thing.rusted) is wrong" in one_line(wrong.stderr)
    missing = run(*command[:3], tmp_path / "none")
    assert missing.returncode == 2
    assert "does not exist" in one_line(missing.stderr)


def codes(done):
    return {finding["code"] for finding in json.loads(done.stdout)["findings"]}


@pytest.mark.slow
def test_rules_are_selected_and_ignored_by_code_and_family(run):
    sample = ("analyze", SAMPLES / "rules/ORD101/bad", "--format", "json", "--output", "-")
    everything = codes(run(*sample))
    assert "ORD101" in everything
    assert len({code[:3] for code in everything}) > 1
    assert codes(run(*sample, "--select", "ord1,QRM")) == {code for code in everything if code[:4] in ("ORD1", "QRM5")}
    assert codes(run(*sample, "--ignore", "ORD", "--ignore", "FRK204")) == {
        code for code in everything if code[:3] != "ORD" and code != "FRK204"
    }
    assert codes(run(*sample, "--select", "ORD101", "--ignore", "ORD101")) == set()


@pytest.mark.parametrize("option", ["--select", "--ignore"])
def test_a_code_that_no_rule_has_is_one_line_and_exit_2(run, option):
    done = run("analyze", SAMPLES / "rules/ORD101/bad", option, "ORD101,ORD9", "--output", "-")
    assert (done.returncode, done.stdout) == (2, "")
    assert "ORD9" in one_line(done.stderr)


@pytest.mark.slow
def test_a_folder_of_the_user_brings_a_message_and_the_rule_that_reads_it(run, tmp_path):
    """The example of the first release's manual."""
    shutil.copytree(SAMPLES / "stored/0.1.0/rules", tmp_path / "site")
    log = tmp_path / "messages"
    log.write_text(
        "Nov 22 10:00:00 node1 pacemakerd[48]:   notice: Starting Pacemaker 1.1.24\n"
        "Nov 22 10:00:05 node1 appserver[99]: licence for billing not found\n"
    )
    done = run("analyze", log, "--rules", tmp_path / "site", "--select", "LIC", "--format", "json", "--output", "-")
    (found,) = json.loads(done.stdout)["findings"]
    assert (found["code"], found["node"]) == ("LIC001", "node1")
    assert [evidence["line"] for evidence in found["evidence"]] == [2]
    assert "LIC001" in run("rules", "list", "--rules", tmp_path / "site").stdout


@pytest.mark.slow
@pytest.mark.parametrize("shell", ["bash", "zsh", "fish"])
def test_shells_complete_commands_and_their_options(run, shell):
    def completed(typed):
        words = {"_TYPER_COMPLETE_ARGS": typed, "_TYPER_COMPLETE_FISH_ACTION": "get-args"}
        if shell == "bash":
            words = {"COMP_WORDS": typed, "COMP_CWORD": str(typed.count(" "))}
        return run(env=os.environ | {"_PCMKLOG_COMPLETE": f"complete_{shell}"} | words).stdout

    assert "transition" in completed("pcmklog transi")
    assert "timeline" not in completed("pcmklog transi")
    for typed in ("pcmklog lines x.tar --disp", "pcmklog x.tar --disp", "pcmklog --output x x.tar --disp"):
        assert "--display-tz" in completed(typed)


def test_unique_lines_keep_the_repeats_of_one_log_and_drop_the_copies_in_another(run, tmp_path):
    message = "ash corosync[7]:   [TOTEM ] Retransmit List: 4f\n"
    (tmp_path / "messages").write_text(f"2026-06-08T14:00:00.25+00:00 {message}" * 2)
    (tmp_path / "journal.log").write_text(f"Jun  8 14:00:00 {message}Jun  8 14:00:01 {message}")
    assert run("lines", tmp_path, "--year", "2026").stdout.count("Retransmit") == 4
    assert run("lines", tmp_path, "--year", "2026", "--unique").stdout.count("Retransmit") == 3
