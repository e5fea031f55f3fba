"""A step follows from its case: it is given once, after its repair, and only with a reason that holds."""

from dataclasses import replace

import pytest

from pcmklog.incidents.diagnosis.timeouts import Timeout, advise_timeout
from pcmklog.model import Finding
from pcmklog.parsers.software.facts import find_software
from pcmklog.report.narrative.parts.actions import _list_postponed
from pcmklog.rules.advice.plan import plan_actions
from pcmklog.state.hazards import Hazard
from pcmklog.state.placement.consequences import find_harm_if_managed
from pcmklog.state.replication.copies import Copy, CopySet
from tests.state.placement.cibs import history, node, place, primitive
from tests.support.plans import WELL, make_action


def write_plan(templates, state):
    return "\n".join(action.step.text for action in plan_actions(map(make_action, templates), state).actions)


@pytest.mark.parametrize(("cleanups", "is_mentioned"), [({"db": 3600.0}, True), ({"web": 3600.0}, False)])
def test_a_cleanup_says_when_an_earlier_one_did_not_help(cleanups, is_mentioned):
    plan = write_plan(["@goal failure-cleared resource=db"], replace(WELL, vain_cleanups=cleanups))
    assert ("A cleanup alone did not help at 01:00:00" in plan) == is_mentioned


@pytest.mark.parametrize(("standing", "is_given"), [("primary", True), ("former primary", False)])
def test_a_step_for_the_primary_needs_one(standing, is_given):
    copies = CopySet("db", find_software("pgsql"), [Copy("n1", standing, 1.0), Copy("n2", "behind", 2.0)], {})
    state = replace(WELL, hazards=[Hazard("copies", resources=("db",), copies=copies)])
    assert ("LOOK" in write_plan(["[reads] LOOK at the primary. [premise: has-primary]"], state)) == is_given


@pytest.mark.parametrize(("result", "harm"), [(7, None), (1, ("failed", ["db"]))])
def test_only_a_resource_that_is_dead_anyway_can_be_managed_after_a_failure(result, harm):
    operations = history("db", "start", f"monitor/10000={result}")
    placement = place(primitive("db", "is-managed=false"), "", node("a", operations) + node("b"))
    assert find_harm_if_managed(placement, "db") == harm


@pytest.mark.parametrize(
    ("first", "later", "postponed"),
    [
        (["look", "clear"], ["repair", "clear"], {("i1", "clear")}),
        (["repair", "clear"], ["repair", "clear"], set()),
        (["start", "clear"], ["repair", "start"], set()),
        (["warning"], ["repair", "warning"], set()),
    ],
)
def test_a_shared_last_step_waits_for_the_repair_of_a_later_incident(first, later, postponed):
    incidents = [{"id": "i1", "actions": first, "precautions": ["warning"]}, {"id": "i2", "actions": later}]
    assert _list_postponed(incidents) == postponed


@pytest.mark.parametrize(
    ("element", "may_add", "command"),
    [
        ("db-stop", True, "set-operation-timeout"),
        ("", True, "add-operation-timeout"),
        ("", False, "set-operation-timeout"),
    ],
)
def test_a_step_for_a_timeout_has_a_command_and_a_value(element, may_add, command):
    failure = Finding("n1", "", resources=("db",))
    remedy = advise_timeout("check-progress", failure, "stop", Timeout(60, element), may_add=may_add)
    assert (remedy.commands, remedy.values["seconds"]) == ({command}, "60")
