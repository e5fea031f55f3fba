"""A step can be followed as it is written, concerns the established cause, and repeats no other step."""

import pytest

from pcmklog.incidents.findings.tables import find_lesson
from pcmklog.model import AdviceStep, Finding
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.plan import AS_IN_PREVIOUS_STEP, Action, plan_actions
from tests.incidents.diagnosis.scenes import operate, ran, tell
from tests.support.diagnosis import line

CAUTION = "Caution: The following change can stop docs, which has already failed to stop on n1 and can do so again."


@pytest.mark.parametrize(
    ("code", "variant", "words", "is_given"),
    [
        ("ORD104", "by-hand", "also start Pacemaker", True),
        ("ORD104", "skipped-at-boot", "also start Pacemaker", False),
        ("ORD104", "both-skipped", "also start Pacemaker", False),
        ("ORD103", "too-early", "starts Pacemaker last", True),
        ("ORD103", "turned-away", "starts Pacemaker last", False),
    ],
)
def test_a_lesson_is_given_only_if_its_premise_holds(code, variant, words, is_given):
    assert (words in find_lesson(Finding("n1", "", code=code, variant=variant), "prevent")) == is_given


def plan(*texts):
    return plan_actions([Action(AdviceStep(text, effect="changes")) for text in texts], FinalState(Environment()))


def test_a_step_refers_to_the_caution_of_the_previous_step():
    first, second = plan(f"{CAUTION}\nSet the option.", f"{CAUTION}\nRemove the constraint.").actions
    assert first.step.text.startswith(CAUTION)
    assert second.step.text == f"{AS_IN_PREVIOUS_STEP}\nRemove the constraint."


def test_a_caution_is_repeated_if_another_step_comes_in_between():
    *_, last = plan(f"{CAUTION}\nSet the option.", "Edit the file.", f"{CAUTION}\nRemove the constraint.").actions
    assert last.step.text.startswith(CAUTION)


def test_a_caution_stays_in_a_plan_that_still_refers_to_it():
    whole = plan("Edit the file.", f"{CAUTION}\nSet the option.", f"{CAUTION}\nRemove the constraint.")
    assert whole.drop_told({whole.actions[1].step}) == whole


def test_a_move_before_a_full_disk_is_no_proven_cause_and_gets_no_step(tmp_path):
    errors = (line(at, f"widgetd[700]: error: export to /mnt/vault/outbox/{at} failed") for at in range(210, 300, 10))
    told = tell(
        tmp_path,
        *operate(100, "start", "ok"),
        ran(200, "mv /mnt/vault/outbox /mnt/vault/outbox-old"),
        *errors,
        *operate(900, "start", "error", "widgetd[700]: fatal: cannot write journal: No space left on device"),
    )
    assert "df -h" in told.steps
    assert "outbox-old" not in told.steps
