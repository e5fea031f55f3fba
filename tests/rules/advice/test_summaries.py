"""The summary of a step has its instructions and conditions, and never hides that the step has a caution."""

import pytest

from pcmklog.rules.advice.guard import choose_passages, continue_sentence
from pcmklog.rules.advice.hazard_steps import render_template
from pcmklog.rules.advice.next_step import HAS_CAUTION, prefix_step, summarize_step
from tests.support.paths import RULE_SAMPLES
from tests.support.plans import ENVIRONMENT
from tests.support.reports import sample_report

LONG_CHECK = "[reads] " + "Read the log of the service. " * 10


def render(template):
    (step,) = render_template(template, ENVIRONMENT, {"node": "n1", "path": "/srv"})
    return step


@pytest.mark.parametrize(
    ("template", "summary"),
    [
        ("[reads] Check the path:\n@show-path", "Check the path. Check with `namei -l /srv`."),
        ("[reads] Check the disk. Run this command on n2:\n`lsblk`", "Check the disk. Check with `lsblk` on n2."),
        (f"[reads] Check the disk. Run this command on n2:\n`ls {'/srv' * 20}`", "Check the disk. Do this on n2."),
        ("[changes] Open the directory:\n@open-shared-memory", "Open the directory."),
        (f"[changes] Open the directory:\n@open-shared-memory\n{LONG_CHECK}", "Open the directory."),
        ("[changes] Open it:\n@open-shared-memory\n[reads] Then look again.", "Open it. Then look again."),
    ],
)
def test_a_summary_quotes_only_commands_that_read(template, summary):
    assert summarize_step(render(template)) == summary


def test_the_first_change_is_kept_however_long_the_check_before_it():
    assert summarize_step(render(f"{LONG_CHECK}\n@show-path\n[changes] Repair the path.")).endswith("Repair the path.")


def test_a_condition_before_the_instruction_is_kept():
    step = prefix_step("Wait until n1 is off.", render("[changes] Open the directory:\n@open-shared-memory"))
    assert summarize_step(step) == "Wait until n1 is off. Open the directory."


def test_an_omitted_caution_is_announced():
    step = render("[interrupts] Stop the cluster on <node>:\n@stop-cluster")
    assert "Caution:" in step.text
    assert summarize_step(step) == f"Stop the cluster on n1. {HAS_CAUTION}"


@pytest.mark.parametrize(("has_services", "words"), [(True, "make sure. Power it on."), (False, "power it on.")])
def test_a_condition_continues_a_step_that_begins_with_a_passage(has_services, words):
    step = continue_sentence("If it is off,", "[changes] [if-services]Make sure. [end]Power it on.")
    assert choose_passages(step, lambda _: has_services) == f"[changes] If it is off, {words}"


@pytest.mark.slow
def test_a_conditional_runbook_is_printed_without_the_marks_of_its_passages():
    first, *_ = sample_report(RULE_SAMPLES / "SYS964/bad")["postmortem"]["incidents"][0]["actions"]
    assert "If the node is meant to run, make sure that no unit" in first
    assert "Power on node2 if necessary. The logs do not show" in first
    assert "[" not in first
