"""`pcmklog explain` says what a line reports, where it comes from, and who reads it."""

import re

import pytest

from pcmklog.cli import normalize_arguments
from pcmklog.common.packaged import table
from pcmklog.ingest.catalog.meanings import describe_kind, name_subject
from pcmklog.query.explain import explain_lines, format_explanation
from pcmklog.report.html import page as html
from tests.support.catalog import CATALOG
from tests.support.paths import ROOT
from tests.support.reports import sample_report

BUNDLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"

DETAIL = (
    "Nov 22 07:00:00.240 n1 pacemaker-based [80] (pcmk_cpg_dispatch) \terror: Connection to the CPG API failed: x (2)"
)
SYSLOG = (
    "Nov 22 10:00:00 n1 crmd[88]:   notice: tengine_stonith_notify: Peer n2 was terminated (reboot) by n1 for n1: "
    "OK (ref=1234) by client crmd.88"
)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "said"),
    [
        (DETAIL, ["pacemaker.messaging_lost", "lib/cluster/cpg.c", "pcmk_cpg_dispatch", "pacemaker 1.1.10-", "ORD101"]),
        (SYSLOG, ["fencing.succeeded", "crmd/te_utils.c", "function  tengine_stonith_notify", "FEN601"]),
        (
            "Forked child 2143 for process cib",
            ["pcmkd_subdaemons.c", "function  start_child", "1.0.0-1.0.13", "FRK205"],
        ),
    ],
    ids=["detail log", "syslog", "message alone"],
)
def test_a_line_is_explained(run, line, said):
    done = run("explain", line)
    assert (done.returncode, done.stderr) == (0, "")
    assert [word for word in said if word not in done.stdout] == []


@pytest.mark.slow
def test_lines_can_be_piped_in_and_stay_text(run):
    done = run("explain", input=f"{SYSLOG}\n\nhello \x1b[2Jworld\n")
    assert done.stdout.count("reports") == 1
    assert "hello \\x1b[2Jworld\n  not recognised" in done.stdout
    assert run("explain", "hello").returncode == 2


@pytest.mark.slow
def test_lines_say_on_request_where_they_come_from(run):
    told = run("lines", BUNDLE, "--around", "f1", "--within", "1s", "--source", "--quiet").stdout.splitlines()
    plain = run("lines", BUNDLE, "--around", "f1", "--within", "1s", "--quiet").stdout.splitlines()
    assert [line for line in told if not line.startswith("    ")] == plain
    lost = next(n for n, line in enumerate(told) if "Connection to the CPG API failed" in line)
    assert re.fullmatch(r"    pacemaker lib/cluster/cpg.c, pcmk_cpg_dispatch\b.*, releases 1.1.10-", told[lost + 1])


@pytest.mark.slow
def test_the_page_says_of_each_proof_where_it_comes_from():
    page = html.render(sample_report(BUNDLE))
    assert 'title="Logged by pacemaker 2.1.3 daemons/fenced/fenced_remote.c, finalize_op()"' in page


def test_a_message_gets_its_meaning_in_words():
    (found,) = explain_lines("Token has not been received in 2737 ms", CATALOG, [])
    assert format_explanation(found).splitlines()[1].startswith("  meaning   The token is overdue")


def test_a_message_is_known_behind_its_level_alone():
    (found,) = explain_lines("warning: Token has not been received in 2737 ms", CATALOG, [])
    assert found.template


def test_every_kind_has_a_subject_and_every_meaning_a_kind():
    kinds = {template.kind for template in CATALOG.templates}
    assert [kind for kind in kinds if not name_subject(kind, "its own words")] == ["log.unexplained"]
    written = table("pcmklog.ingest.catalog", "meanings.toml")["kinds"]
    assert {f"{subject}.{event}" for subject in written for event in written[subject]} <= kinds


def test_a_name_is_no_meaning_and_a_catch_all_has_no_subject():
    assert describe_kind("cib.digest_reported") == ""
    assert name_subject("heartbeat.script_run", "Running <script>") == ""
    assert name_subject("log.unexplained", "Could not <what>") == ""


def test_a_code_gets_the_page_of_its_rule(run):
    done = run("explain", "fen602")
    assert (done.returncode, done.stdout.split()[:2]) == (0, ["FEN602", "fencing-failed"])


@pytest.mark.parametrize(
    ("typed", "taken"),
    [
        ("help", "--help"),
        ("help rules show", "rules show --help"),
        ("rules", "rules list"),
        ("rules --rules mine", "rules list --rules mine"),
        ("rules FEN602", "rules show FEN602"),
        ("rules --help", "rules --help"),
    ],
)
def test_help_and_rules_need_no_further_word(typed, taken):
    assert normalize_arguments(typed.split(), ["rules"]) == taken.split()


@pytest.mark.parametrize(
    ("command", "words"),
    [
        ("bin/systemctl stop corosync", "stops Pacemaker first"),
        ("bin/systemctl restart nginx corosync.service", "stops Pacemaker first"),
        ("bin/systemctl start corosync pacemaker", "start the cluster"),
        ("sbin/shutdown -r now", "orderly shutdown"),
        ("sbin/pcs resource move web n2", "location constraint"),
        ("bin/systemctl stop corosync-qdevice", "not recognised"),
        ("sbin/shutdown -c", "not recognised"),
    ],
)
def test_a_command_in_a_line_of_sudo_is_explained(run, command, words):
    line = f"Mar  3 08:14:01 oak sudo[4410]: jana : PWD=/ ; USER=root ; COMMAND=/usr/{command}"
    assert words in " ".join(run("explain", line).stdout.split())


@pytest.mark.parametrize(
    ("line", "verdict"), [("Retransmit List: 1a 1b 1c", "Only if"), ("[TOTEM ] FAILED TO RECEIVE", "No.")]
)
def test_a_line_that_is_harmless_in_small_numbers_is_not_called_harmful(run, line, verdict):
    assert f"harmless  {verdict}" in run("explain", line).stdout
