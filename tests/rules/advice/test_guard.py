"""A step that can lose data needs a sign of the damage, and begins with its check."""

from fnmatch import filter as select

import pytest

from pcmklog.incidents.failures.reasons import list_reason_names
from pcmklog.model import PcmklogError
from pcmklog.rule import rules
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.guard import list_marks, load_damages
from pcmklog.rules.advice.render import parse_reference, render_advice, render_steps
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.known.table import list_problems
from pcmklog.rules.known.words import describe_remedy
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

DISCARD = "1. [loses-data: split-brain] Overwrite the other copy:\n   @discard-drbd-changes"


def render(template, *signs, **values):
    (step,) = render_steps(template, Environment(), {"node": "n1", **values}.get, lambda: signs)
    return step


def test_logged_damage_gives_the_check_and_then_the_step():
    step = render(DISCARD, "event:drbd.split_brain")
    assert (step.commands, step.effect) == (("show-drbd", "discard-drbd-changes"), "loses-data")


@pytest.mark.parametrize("signs", [(), ("event:drbd.connection", "event:drbd.role")])
def test_inferred_damage_gives_the_check_alone(signs):
    step = render(DISCARD, *signs)
    assert (step.commands, step.effect) == (("show-drbd",), "reads")
    assert "Overwrite" not in step.text


def test_what_stands_before_the_mark_is_kept():
    step = render("1. [interrupts] Reboot it. [loses-data] Format the disk. Then mount it.")
    assert step.text.startswith("Reboot it. Check whether")
    assert "Format" not in step.text
    assert "mount" not in step.text


def test_a_step_without_a_mark_stays_as_its_author_wrote_it():
    assert render("1. Overwrite it:\n   @discard-drbd-changes").commands == ("discard-drbd-changes",)


def test_a_value_or_a_command_is_never_a_mark():
    step = render("1. [reads] It said <quote>; try `grep [reads] x`.", quote="[loses-data] oops")
    assert (step.text, step.effect) == ("It said [loses-data] oops; try `grep [reads] x`.", "reads")


def test_an_unknown_damage_is_refused_in_a_sentence():
    with pytest.raises(PcmklogError, match="names the damage fire"):
        render("1. [loses-data: fire] Run.")


def test_a_manual_page_has_all_steps_and_no_marks():
    assert "--discard-my-data" in render_advice(DISCARD, Environment())
    assert [rule.code for rule in rules() if any(list_marks(rule.page))] == []


def test_checks_only_read_and_errors_have_a_known_class():
    classes = [f"error:{name}" for name in list_reason_names()]
    for name, damage in load_damages().items():
        commands = (load_commands()[parse_reference(line).name] for line in damage.get("check", ()))
        assert all(command.default.effect == "reads" for command in commands), name
        assert all(select(classes, sign) for sign in damage["signs"] if sign.startswith("error:")), name


def test_a_known_problem_loses_data_only_when_confirmed_and_after_its_check():
    risky = [one for one in list_problems() if "[loses-data" in one.remedy]
    assert risky
    for problem in risky:
        dangerous = problem.remedy.rpartition("known-problem] ")[2]
        confirmed = describe_remedy(problem, is_confirmed=True)
        assert problem.check, problem.id
        assert confirmed.startswith(problem.check.partition("<")[0])
        assert dangerous in confirmed
        assert dangerous not in describe_remedy(problem, is_confirmed=False)


@pytest.mark.parametrize("sample", ["bad-disk", "bad-connection"])
def test_only_a_guide_has_a_disk_filled_from_its_peer(sample):
    findings = sample_report(SAMPLES / "rules/RSC812" / sample)["findings"]
    advice = "\n".join(finding["advice"] for finding in findings)
    assert "`pcmklog explain replace-drbd-disk`" in advice
    assert "drbdadm invalidate" not in advice
