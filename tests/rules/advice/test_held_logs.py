"""No step sends the reader to a log that the bundle has."""

import re
import tomllib

import pytest

from pcmklog.incidents.explain import explain_incidents
from pcmklog.model import Finding, PcmklogError
from pcmklog.report import render as render_report
from pcmklog.report.data.advice import READ_PROOF, write_advice_left
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import LOSES_DATA, list_marks
from pcmklog.rules.advice.next_step import prefix_step
from pcmklog.rules.advice.render import render_steps, split_template
from pcmklog.rules.advice.table import LOGS, load_commands
from tests.support.advice import SOURCES, list_strings, templates
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, sample_report

HUNG = SAMPLES / "daemons/corosync-hung.tar.xz"
SENDS_TO_LOG = re.compile(
    r"(?i)(?<!the )\b(?:read|look|see|check|find out|search|grep|inspect|examine|review|consult|compare)\b"
    r"(?:(?![.;] ).)*?"
    r"(?:(?<!can )(?<!may )(?<!not )(?<!and )(?<!or )\b(?:logs?|syslog|journal|dmesg|traces?|last lines)\b"
    r"|\bwhat [^,.]* (?:logged|printed|reported|wrote)\b)"
)
NEVER_COLLECTED = re.compile(r"BMC|hypervisor|(?:Cloud's audit|change|device's own) log")
NO_SEARCH = re.compile(
    r"(?:redo|binary|relay) log|tc\.log|that log has expired|log service|which logs exist|logs so much|"
    r"last log (?:line|message)|/var/log/rabbitmq|directory logs|the logs in it|send the |does not reach back|"
    r"the log describes as|kept syslog and Pacemaker from starting"
)
"""The data of a database, and sentences that only mention a log."""
OF_OTHER_LOG = re.compile(r"\[(?:reads|asks): other\] [^\[@]*?(?=[.:]\s*(?:[\[@]|$))")
READS_LOG = re.compile(r"\b(?:journalctl|dmesg|ausearch)\b|\b(?:z?grep|tail|less|cat)\b.*/var/log")


def render(template, *held):
    environment = Environment(has_log=lambda log, _nodes: log in held)
    return next(iter(render_steps(f"1. {template}", environment, {"node": "n1"}.get)), None)


def list_all_steps():
    tables = (path for path in SOURCES if path.suffix == ".toml" and path.name != "guides.toml")
    texts = {*templates(), *(text for path in tables for text in list_strings(tomllib.loads(path.read_text("utf-8"))))}
    marked = {step for text in texts for step in split_template(text) if any(list_marks(step)) or "\n@" in step}
    return sorted(marked | {step for text in templates() for step in split_template(text) if step})


def test_each_command_that_reads_a_log_names_it():
    unnamed = (command for command in load_commands().values() if not command.default.log)
    spellings = ((command.name, own) for command in unnamed for own in (command.default, *command.variants))
    reading = {name for name, spelling in spellings if any(map(READS_LOG.search, spelling.run))}
    # These collect a log, analyse it, or search all its weeks.
    assert reading == {"collect-report", "export-journal", "list-denials", "search-all-kernel-logs", "show-hana-hook"}


@pytest.mark.slow
def test_all_advice_declares_the_logs_that_it_reads_and_keeps_its_repairs():
    wrong = []
    for template in list_all_steps():
        whole, left = render(template), render(OF_OTHER_LOG.sub("[reads] Ask", template), *LOGS)
        if whole and (whole.changes or whole.goals):
            assert (left.changes, left.goals) == (whole.changes, whole.goals), template
        if left is None or f"[{LOSES_DATA}" in template:  # the check before such a step stays
            continue
        assert not any(load_commands()[name].default.log for name in left.commands if name), template
        sentences = re.split(r"(?<=\.) ", " ".join(re.sub(r"`[^`]*`", ".", left.text).split()))
        searches = filter(SENDS_TO_LOG.search, sentences)
        wrong += (text for text in searches if not (NEVER_COLLECTED.search(text) or NO_SEARCH.search(text)))
        wrong += filter(READS_LOG.search, re.findall(r"(?m)^ *`(.*)`$", template))
    assert not wrong, "\n".join(wrong)


@pytest.mark.parametrize(
    ("template", "words", "commands"),
    [
        ("[reads] ASK. [reads] SEARCH:\n@read-log", ["ASK"], ()),
        ("[reads: system] SEARCH. [reads] ASK:\n@show-quorum", ["ASK"], ("show-quorum",)),
        ("[reads: service] SEARCH. [reads] ASK.", ["SEARCH", "ASK"], ()),
        ("[reads] ASK:\n@show-quorum\n@read-log", ["ASK"], ("show-quorum",)),
        ("[reads] SEARCH:\n@read-log\n@read-kernel-log", ["SEARCH"], ("read-kernel-log",)),
        ("[reads] SEARCH:\n@read-log\n@list-boots\n[changes] MEND.", ["MEND"], ()),
        ("[changes] MEND:\n@read-log", ["MEND"], ()),
        ("MEND:\n@read-log", ["MEND"], ()),
        ("[reads] MEND:\n@read-log\n@unmask-unit", ["MEND"], ("unmask-unit",)),
    ],
)
def test_only_the_search_is_left_out(template, words, commands):
    step = render(template, "system")
    assert (re.findall("ASK|SEARCH|MEND", step.text), step.commands) == (words, commands)
    assert not step.text.endswith(":")


def test_a_mere_search_leaves_only_its_goal():
    assert render("[reads] Look:\n@read-log", "system") is None
    step = render("[reads] Look:\n@read-log\n@goal node-runs", "system")
    assert (step.text, len(step.goals)) == ("", 1)


def test_the_step_of_a_rule_can_be_fitted_to_the_bundle_later():
    search, other = render_steps("1. [reads] Look:\n@read-log\n2. [reads] Ask:\n@show-quorum", Environment())
    assert render(prefix_step("Mend it.", search).template, "system").text == "Mend it."
    assert prefix_step("Mend it.", other).template == ""


def test_an_unknown_log_is_refused_in_a_sentence():
    with pytest.raises(PcmklogError, match="names the log diary"):
        render("[reads: diary] Look.")


@pytest.mark.slow
def test_an_incident_without_a_diagnosis_searches_no_log_of_the_bundle():
    examined = examine_once(*SAMPLES.glob("lab/service_start/unit_left_masked/*.tar.*"))
    reports = explain_incidents(examined.store, examined.incidents, examined.findings, max_diagnosed=0)
    steps = [step for report in reports for step in report.actions]
    assert steps
    assert "read-log" not in [name for step in steps for name in step.commands]


@pytest.mark.slow
def test_the_views_of_a_finding_search_no_log_of_the_bundle(run):
    report = sample_report(HUNG)
    (fencing,) = (row for row in report["findings"] if row["code"] == "FEN601")
    search = re.search(r"`([^`]*(?:journalctl|grep)[^`]*)`", fencing["advice"])[1]
    assert search not in fencing["advice_left"]
    assert search not in render_report(report, "md")
    assert search not in run("whois", HUNG, fencing["id"]).stdout


@pytest.mark.slow
def test_what_is_left_of_an_advice_does_not_open_with_a_danger():
    store = examine_once(HUNG).store
    steps = render_steps("1. [reads: agent] Look.\n2. Danger: force it.", Environment())
    failure = Finding("pop1", "db failed.", operation="monitor", quote="no seat left", steps=steps)
    assert write_advice_left(store, failure) == f"1. {READ_PROOF.text}\n2. Danger: force it."
