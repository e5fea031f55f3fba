"""A command that edits the CIB names the running services that it can stop, move or restart, and no others."""

import re
from dataclasses import replace

import pytest

from pcmklog.parsers.cib.edits import EDITS
from pcmklog.pipeline import examine
from pcmklog.rules.advice.edit_cautions import Forecaster
from pcmklog.rules.advice.edits import MOVE_UNKNOWN, UNKNOWN_EDIT, Edit
from pcmklog.rules.advice.environment import Environment, detect_environment
from pcmklog.rules.advice.final_state import read_cib_state
from pcmklog.rules.advice.plan import Action, plan_actions
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.placement.edit_effects import predict_effects
from tests.rules.checks.bundles import corosync, write
from tests.state.placement.cibs import DOWN, ban, history, node, pairs, place, primitive, wrap

STICKY = f"<rsc_defaults>{pairs('defaults', 'resource-stickiness=100')}</rsc_defaults>"
SHOP = wrap("group", "shop", primitive("fs"), primitive("db"), primitive("web"))
SHOP_ON_A = node("a", *(history(name, "start") for name in ("fs", "db", "web"))) + node("b")
MONITOR = '<operations><op id="check" name="monitor" interval="10s" on-fail="block"/></operations>'


def prefer(name, host, score, constraint="wish"):
    return f'<rsc_location id="{constraint}" rsc="{name}" node="{host}" score="{score}"/>'


def advise(placement, reference, shell=None):
    environment = replace(Environment().with_facts(shell=shell), cluster=placement)
    return render_steps(f"1. Do it:\n{reference}", environment, {}.get)[-1]


def list_warnings(step):
    """Return the beginning of each caution that names a service."""
    return re.findall(r"Caution: ([^.:]+? may [^,.]+)", step.text)


# ---------------------------------------------------------------------- the table of commands

CLUSTER_TOOL = re.compile(
    r"(?<![\w/-])(pcs|crm|crm_\w+|cibadmin|attrd_updater|stonith_admin|booth)\s|/pacemaker/cib\b|/heartbeat/crm\b"
)
WRITING_OPTION = re.compile(
    r"(crm_\w+|cibadmin|attrd_updater)\s[^|]*--(update|delete|modify|create|replace|set-|clear|cleanup|refresh|ban|move)"
)
NO_EDIT = {
    "authenticate-node": "stores a token of pcsd",
    "clear-fencing-history": "changes only the memory of the fencer",
    "copy-corosync-conf": "writes corosync.conf",
    "extract-configuration": "writes a file",
    "force-check": "runs an agent outside the cluster",
    "force-start": "runs an agent outside the cluster",
    "force-stop": "runs an agent outside the cluster",
    "own-pacemaker-files": "changes the owner of files",
    "preview-end-of-maintenance": "edits a copy of the CIB",
    "reboot-node": "fences a node",
    "restart-resource": "undoes its own edit, and its runbook names what restarts",
    "restore-cluster-user": "changes the owner of files",
    "save-cib": "writes a file",
    "start-all-nodes": "starts daemons",
    "stop-all-nodes": "stops daemons",
    "unfence-node": "runs a fence agent",
}
"""The commands that use a tool of the cluster and change something, but leave the CIB as it is."""


def list_lines(command):
    return [line for spelling in (command.default, *command.variants) for line in spelling.run]


def test_every_command_that_can_edit_the_cib_declares_its_edits():
    undeclared = {
        name
        for name, command in load_commands().items()
        if command.default.effect != "reads"
        and any(map(CLUSTER_TOOL.search, list_lines(command)))
        and not (command.default.edits or command.default.unchecked_edits or command.default.keeps_placement)
    }
    assert undeclared == NO_EDIT.keys()


def test_no_command_that_writes_is_declared_as_reading():
    readers = (command for command in load_commands().values() if command.default.effect == "reads")
    assert [line for command in readers for line in list_lines(command) if WRITING_OPTION.search(line)] == []


def test_the_forecast_knows_every_declared_edit_and_no_spelling_has_other_edits():
    for name, command in load_commands().items():
        edits = (*command.default.edits, *command.default.unchecked_edits)
        assert {edit[0] for edit in edits} <= {*EDITS, UNKNOWN_EDIT}, name
        assert all((*variant.edits, *variant.unchecked_edits) == edits for variant in command.variants), name


# ---------------------------------------------------------------------- repairs


def test_a_start_that_takes_the_only_node_of_another_service_names_that_service():
    apart = '<rsc_colocation id="apart" rsc="reports" with-rsc="erp" score="-INFINITY"/>'
    status = node("a", state=DOWN) + node("b", history("reports", "start"))
    placement = place(primitive("erp") + primitive("reports"), apart + ban("erp", "b"), status, extra=STICKY)
    assert list_warnings(advise(placement, "@clear-ban resource=erp node=b")) == [
        "reports may be stopped and stay down"
    ]


def place_blocked(threshold):
    members = primitive("fs"), primitive("db", f"migration-threshold={threshold}", MONITOR)
    histories = history("fs", "start"), history("db", "start", "monitor/10000=7")
    status = node("a", *histories, transient="fail-count-db#monitor_10000=1") + node("b")
    return place(wrap("group", "shop", *members), "", status, extra=STICKY)


@pytest.mark.parametrize(("threshold", "expected"), [(1, ["fs may move or restart"]), (3, [])])
def test_unblocking_a_member_moves_its_group_only_at_the_migration_threshold(threshold, expected):
    step = advise(place_blocked(threshold), "@set-operation-option operation=check name=on-fail value=restart")
    assert list_warnings(step) == expected
    assert "Fix the cause of the failure of db first" in step.text


def test_a_repair_that_retries_a_failed_resource_follows_the_other_repairs():
    placement = place_blocked(1)
    unblock = advise(placement, "@set-operation-option operation=check name=on-fail value=restart")
    fix = advise(placement, "@reload-units")
    plan = plan_actions([Action(unblock), Action(fix)], read_cib_state(placement))
    assert [action.step.commands for action in plan.actions][:2] == [("reload-units",), ("set-operation-option",)]


def test_a_new_monitor_restarts_the_later_members_only_if_its_resource_is_dead():
    before = place(SHOP, "", SHOP_ON_A, extra=STICKY)
    monitored = SHOP.replace(primitive("db"), primitive("db", "", MONITOR.replace(' on-fail="block"', "")))
    after = place(monitored, "", SHOP_ON_A, extra=STICKY)
    hosts = {"fs": {"a"}, "web": {"a"}}
    dead = predict_effects(before, after, hosts)
    assert (dead.starts, dead.restarts, dead.interrupted) == ({"db"}, {"web"}, {"web"})
    assert predict_effects(before, after, hosts | {"db": {"a"}}).interrupted == set()


def test_a_new_parameter_restarts_its_resource_and_the_later_members():
    step = advise(place(SHOP, "", SHOP_ON_A, extra=STICKY), "@set-parameter resource=db name=port value=1")
    assert list_warnings(step) == ["db and web may restart"]


# ---------------------------------------------------------------------- removing a constraint


@pytest.mark.parametrize("shell", [None, "pcs", "crmsh"])
@pytest.mark.parametrize(
    ("constraint", "reference"),
    [
        (prefer("shop", "a", "INFINITY", "cli-prefer-shop"), "@clear-moves resource=shop"),
        (ban("shop", "b"), "@clear-moves resource=shop"),
        (ban("shop", "b"), "@clear-ban resource=shop node=b"),
        (ban("shop", "b"), "@remove-location constraint=cli-ban-shop-on-b"),
        ("", "@clear-moves resource=shop"),  # the move is newer than the CIB
    ],
)
@pytest.mark.parametrize(("score", "expected"), [(301, ["shop may move or restart"]), (300, [])])
def test_removing_a_constraint_moves_a_group_only_if_its_stickiness_is_outweighed(
    shell, constraint, reference, score, expected
):
    placement = place(SHOP, constraint + prefer("shop", "b", score), SHOP_ON_A, extra=STICKY)
    assert list_warnings(advise(placement, reference, shell)) == expected


def test_without_a_cib_clearing_a_move_has_a_general_caution(tmp_path):
    store = examine(write(tmp_path, {"corosync.conf": corosync("a b")}), select=["LOG"]).store
    (step,) = render_steps("1. Do it:\n@clear-moves resource=shop", detect_environment(store), {}.get)
    assert MOVE_UNKNOWN in step.text


def test_a_move_that_is_already_pending_is_not_blamed_on_an_unrelated_edit():
    placement = place(SHOP, prefer("shop", "b", 500), SHOP_ON_A, extra=STICKY)
    assert list_warnings(advise(placement, "@set-fencing-timeout seconds=90")) == []


@pytest.mark.parametrize(("defaults", "expected"), [(STICKY, []), ("", ["shop may move or restart"])])
def test_an_unrelated_start_can_move_only_a_service_without_stickiness(defaults, expected):
    placement = place(SHOP + primitive("old", "target-role=Stopped"), "", SHOP_ON_A, extra=defaults)
    assert list_warnings(advise(placement, "@enable-resource resource=old")) == expected


def test_an_edit_that_cannot_be_applied_says_so():
    step = advise(place(SHOP, "", SHOP_ON_A, extra=STICKY), "@activate-ticket ticket=site")
    assert "shop may move or restart, because the effect of this change could not be predicted" in step.text


def test_a_very_long_group_is_forecast_without_recursion():
    names = [f"r{number}" for number in range(1500)]
    status = node("a", *(history(name, "start") for name in names)) + node("b")
    placement = place(wrap("group", "long", *map(primitive, names)), "", status, extra=STICKY)
    effects = Forecaster(read_cib_state(placement)).predict((Edit("set-attribute", ("a", "standby", "on")),))
    assert effects.moves == {*names}
