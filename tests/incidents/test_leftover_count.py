"""What a repaired fault has left behind is the reason of a later outage, and its steps are told once."""

from dataclasses import replace

import pytest

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import CommandRun, NoPlace
from pcmklog.incidents.explain import explain_incidents
from pcmklog.model import AdviceStep
from pcmklog.report.narrative.clauses.causes import name_cause
from pcmklog.report.narrative.main_cause import name_main_cause
from pcmklog.rules.advice.plan import Action, Plan, Stage
from pcmklog.state.placement.reasons import Reason
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once


@pytest.mark.slow
def test_the_headline_names_the_fail_count_if_its_cause_was_repaired_before():
    examined = examine_once(*SAMPLES.glob("lab/service_start/unit_left_masked/*.tar.*"))
    report = explain_incidents(examined.store, examined.incidents, examined.findings)[0]
    count = NoPlace(role="cause", reason=Reason("fail-count", "web", "n1", (), "barred"), **cite("logged", 1))
    for offset, is_named in ((-10, True), (10, False)):
        repair = CommandRun(user="ops", quote="unmask", **cite("logged", 1, report.incident.began + offset))
        cause = replace(report.main_cause, repair=repair)
        clause = name_main_cause(replace(report, main_cause=cause, cause=(count, cause)))
        assert name_cause(cause) in clause
        assert ("fail count of web" in clause) == is_named


@pytest.mark.slow
def test_the_headline_names_both_of_two_nodes_in_standby_mode():
    examined = examine_once(*SAMPLES.glob("lab/service_start/unit_left_masked/*.tar.*"))
    report = explain_incidents(examined.store, examined.incidents, examined.findings)[0]
    first, second = (
        NoPlace(role=role, reason=Reason("standby", "web", node, (), f"{node} is in standby mode"), **cite("logged", 1))
        for role, node in (("cause", "n1"), ("trigger", "n2"))
    )
    clause = name_main_cause(replace(report, main_cause=first, cause=(first,), trigger=(second,)))
    assert clause == "n1 is in standby mode and n2 was then put in standby mode too"


def plan_cleanup(text, node, stage=Stage.RUNBOOK):
    return Plan([Action(AdviceStep(text, ("clean-up",), changes=(("cleanup", "node", node),)), stage=stage)])


def test_a_plan_covers_the_same_runbook_on_the_same_node_in_other_words():
    first = plan_cleanup("Clear it.", "n1")
    assert first.covers(plan_cleanup("The cause is gone. Clear it.", "n1"))
    assert not first.covers(plan_cleanup("Clear it.", "n2"))
    assert not first.covers(plan_cleanup("Replace the disk, and clear it.", "n1", Stage.REPAIR))
    assert not first.covers(Plan())
