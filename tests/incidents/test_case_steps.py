"""A step follows from its case: it is given once, after its repair, and only with a reason that holds."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from pcmklog.incidents.causes.timeouts import Timeout, advise_timeout
from pcmklog.incidents.steps.choice import is_inquiry
from pcmklog.incidents.steps.done import is_supplied
from pcmklog.model import Finding, Goal
from pcmklog.parsers.software.facts import find_software
from pcmklog.report.parts.actions import _list_postponed
from pcmklog.rules.advice.conditions import CHECKS
from pcmklog.rules.advice.plan import plan_actions
from pcmklog.state.config.config_files import NodeEntry
from pcmklog.state.hazards import Hazard
from pcmklog.state.history.change import Change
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


@pytest.mark.parametrize(
    ("template", "code", "is_over", "is_dropped"),
    [
        ("[asks] Find out why <node> stopped responding:\n@list-boots", "ORD109", False, True),
        ("[asks] Inspect the unit:\n@show-status", "RSC803", True, True),
        ("[reads] Check the unit:\n@show-status", "RSC803", True, False),
        ("[reads] Note the time. [asks] Check the unit.", "RSC803", True, False),
        ("[asks] Check the unit. [changes] Repair it.", "RSC803", True, False),
        ("[asks] Check what the controller is waiting for:\n@show-status", "MEM408", False, False),
        ("[asks] Look in the log:\n@read-log", "ORD109", True, False),
        ("[asks] Check whether data is missing.", "RSC809", True, False),
        ("[reads] Make sure that no resource runs on two nodes.", "FEN604", True, False),
    ],
)
def test_a_step_does_not_merely_investigate_a_past_event(template, code, is_over, is_dropped):
    assert is_inquiry(make_action(template).step, Finding("n1", "", code=code), is_over=is_over) == is_dropped


@pytest.mark.parametrize(("host", "at", "is_done"), [("n1", 20.0, True), ("n1", 5.0, False), ("n2", 20.0, False)])
def test_a_missing_file_that_was_written_after_the_failure_is_not_restored(host, at, is_done):
    written = Change("written", "/etc/db.conf", host, SimpleNamespace(ts=at))
    assert is_supplied([written], "/etc/db.conf", [Finding("n1", "", at=10.0)]) == is_done


@pytest.mark.parametrize(("address", "may_start"), [("10.0.0.2", False), ("10.0.0.9", True)])
def test_a_node_is_not_started_while_a_resource_holds_its_address(address, may_start):
    resource = (
        '<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i">'
        f'<nvpair id="i-ip" name="ip" value="{address}"/></instance_attributes></primitive>'
    )
    state = replace(
        WELL,
        nodes={"a": "member", "b": "down"},
        placement=place(resource, "", node("a") + node("b")),
        configs=[SimpleNamespace(nodes=[NodeEntry("b", "2", ("10.0.0.2",), (), "", 1)])],
        find_places=lambda: {"ip": SimpleNamespace(state="running", nodes=("a",))},
    )
    assert CHECKS["has-own-address"](Goal("node-runs", ("b",)), state) == may_start


def test_the_removal_of_an_absent_node_does_not_wait_for_the_quorum_that_it_restores():
    goal = Goal("corosync-reloaded", values=(("edits", "retired-node"),))
    assert CHECKS["files-keep-quorum"](goal, replace(WELL, hazards=[Hazard("no-quorum")]))
