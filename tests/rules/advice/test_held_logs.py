"""No step sends the reader to a log that the bundle has."""

import re
import tomllib

import pytest

from pcmklog.model import PcmklogError
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import LOSES_DATA, list_marks
from pcmklog.rules.advice.next_step import prefix_step
from pcmklog.rules.advice.render import render_steps, split_template
from pcmklog.rules.advice.table import LOGS, load_commands
from tests.support.advice import SOURCES, list_strings, templates

SENDS_TO_LOG = re.compile(
    r"(?i)(?<!the )\b(?:read|look|see|check|find out)\b(?:(?![.;] ).)*?"
    r"(?:(?<!can )(?<!may )(?<!not )(?<!and )(?<!or )\blogs?\b"
    r"|\bwhat [^,.]* (?:logged|printed|reported|wrote)\b)"
)
OTHER_LOGS = re.compile(
    r"BMC|hypervisor|management board|(?:audit|change|redo|binary|relay|device's own|access) log|log service|tc\.log|"
    r"another log|which logs exist|logs so much|last log line|logs nothing|/var/log|folder logs|that log has expired|"
    r"the logs in it|whether it got the request|log of the container|on the primary|primary's log|both servers|"
    r"logs on all nodes|sapstartsrv\.log|split brain in the kernel log"
)
"""Logs that no mark stands for (of other machines or of all boots), and sentences that only mention a log."""


def render(template, *held):
    environment = Environment(has_log=lambda log, _nodes: log in held)
    return next(iter(render_steps(f"1. {template}", environment, {"node": "n1"}.get)), None)


def list_all_steps():
    tables = (path for path in SOURCES if path.suffix == ".toml" and path.name != "guides.toml")
    texts = {*templates(), *(text for path in tables for text in list_strings(tomllib.loads(path.read_text("utf-8"))))}
    return sorted({step for text in texts for step in split_template(text) if any(list_marks(step)) or "\n@" in step})


@pytest.mark.slow
def test_all_advice_declares_the_logs_that_it_reads_and_keeps_its_repairs():
    wrong = []
    for template in list_all_steps():
        whole, left = render(template), render(template, *LOGS)
        if whole and (whole.changes or whole.goals):
            assert (left.changes, left.goals) == (whole.changes, whole.goals), template
        if left is None or f"[{LOSES_DATA}" in template:  # the check before such a step stays
            continue
        assert not any(load_commands()[name].default.log for name in left.commands if name), template
        sentences = re.split(r"(?<=\.) ", " ".join(re.sub(r"`[^`]*`", ".", left.text).split()))
        wrong += (text for text in sentences if SENDS_TO_LOG.search(text) and not OTHER_LOGS.search(text))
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
