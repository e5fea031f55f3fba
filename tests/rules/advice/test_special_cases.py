"""The runbooks for special cases are given where they were tested, and withheld after one more circumstance."""

from contextlib import closing
from copy import copy
from dataclasses import replace
from functools import cache

import pytest

from pcmklog.model import Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.rules.advice.recovery import Recovery
from pcmklog.state.hazards import Hazard
from pcmklog.state.procedures.unloaded_settings import UNKNOWN_SETTING
from pcmklog.state.replication.copies import Copy
from pcmklog.state.resources.places import Place
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

RESTORE = Goal("node-restarted", ("gamma",), values=(("restored", "file"), ("source", "alpha")))
START_NODE3, START_BETA = Goal("node-runs", ("node3",)), Goal("node-runs", ("beta",))
CLEAR_DATABASE = Goal("failure-cleared", values=(("resource", "ledger-db"),))


def find_sample(name):
    return RULE_SAMPLES.parent / "hazards" / f"{name}.tar.xz"


@cache
def read_state(name):
    """Return the final state of a sample, without the parts that need an open store."""
    with closing(examine([find_sample(name)], jobs=1).store) as store:
        state = read_final_state(store)
        places, work = dict(state.find_places()), dict(state.find_manual_work())
    state = replace(state, find_manual_work=lambda: work, is_fence_device=lambda _resource: False)
    environment = replace(state.environment, forecast=None, has_log=None, cluster=None)
    return replace(state, environment=environment, find_environment=None, list_strays=tuple, find_places=lambda: places)


def list_commands(goal, state):
    ruling = Recovery(state).rule_on(goal)
    return [name for step in (*ruling.checks, *ruling.steps) for name in step.commands]


def read_steps(name):
    postmortem = sample_report(find_sample(name))["postmortem"]
    parts = *postmortem["incidents"], *postmortem.get("planned_work", ())
    return "\n".join(step for part in parts for step in part["actions"])


@pytest.mark.parametrize(
    ("name", "commands"),
    [
        ("duplicate-node-id", ["scp -p", "systemctl stop", "cib.old", "systemctl start"]),
        ("gfs2-crash", ["dlm_tool ls", "Power on node3 if necessary", "systemctl start"]),
        ("pgsql-primary-fenced", ["pg_is_in_recovery", "pg_basebackup", "mv -T", "`rm ", "systemctl start", "cleanup"]),
        ("pgsql-start-refused", ["pg_is_in_recovery", "pg_basebackup", "mv -T", "`rm ", "cleanup"]),
    ],
)
def test_the_plan_leads_to_a_running_node(name, commands):
    steps = read_steps(name)
    positions = [steps.index(command) for command in commands]
    assert positions == sorted(positions)
    assert "Wait until" not in steps


@pytest.mark.parametrize(
    ("name", "goal", "change"),
    [
        ("duplicate-node-id", RESTORE, {"unloaded": {"alpha": {UNKNOWN_SETTING}}}),
        ("duplicate-node-id", RESTORE, {"configs": ()}),
        ("duplicate-node-id", RESTORE, {"hazards": [Hazard("partition", ("gamma",))], "waiting": ()}),
        ("duplicate-node-id", RESTORE, {"hazards": [Hazard("partition", ("beta", "gamma"), is_idle=True)]}),
        ("gfs2-crash", START_NODE3, {"fenced": ()}),
        ("gfs2-crash", START_NODE3, {"unfencers": {"scsi"}}),
        ("gfs2-crash", START_NODE3, {"ahead": {"node3"}}),
        ("gfs2-crash", START_NODE3, {"find_places": lambda: {"dlm": Place("stopped")}}),
        ("gfs2-crash", START_NODE3, {"nodes": {"node1": "member", "node2": "member", "node3": "no corosync"}}),
        ("pgsql-primary-fenced", START_BETA, {"fenced": ()}),
        ("pgsql-primary-fenced", START_BETA, {"placement": None}),
        ("pgsql-primary-fenced", START_BETA, {"nodes": {"alpha": "no pacemaker", "beta": "down"}}),
        ("pgsql-primary-fenced", START_BETA, {"unfencers": {"scsi"}}),
        ("pgsql-start-refused", CLEAR_DATABASE, {"unfencers": {"scsi"}}),
    ],
)
def test_one_more_circumstance_withholds_a_special_case(name, goal, change):
    assert list_commands(goal, read_state(name))
    assert list_commands(goal, replace(read_state(name), **change)) == []


@pytest.mark.parametrize("kind", ["unfenced", "maintenance"])
@pytest.mark.parametrize(
    ("name", "goal"),
    [("duplicate-node-id", RESTORE), ("gfs2-crash", START_NODE3), ("pgsql-primary-fenced", START_BETA)],
)
def test_a_further_hazard_withholds_a_special_case(name, goal, kind):
    state = read_state(name)
    assert list_commands(goal, replace(state, hazards=[*state.hazards, Hazard(kind, goal.nodes)])) == []


@pytest.mark.parametrize("values", [(), (("restored", "key"),), (("restored", "file"), ("source", "gamma"))])
def test_a_node_is_not_restarted_with_a_file_that_the_others_do_not_use(values):
    assert list_commands(RESTORE._replace(values=values), read_state("duplicate-node-id")) == []


@pytest.mark.parametrize(
    ("alpha", "beta"),
    [("promoted by hand", "former primary"), ("former primary", "former primary"), ("primary", "unknown")],
)
def test_a_database_is_rebuilt_only_from_the_primary_that_replaced_it(alpha, beta):
    state = read_state("pgsql-primary-fenced")
    (hazard,) = state.hazards
    copies = hazard.copies._replace(copies=[Copy("alpha", alpha), Copy("beta", beta)])
    assert list_commands(START_BETA, replace(state, hazards=[hazard._replace(copies=copies)])) == []


@pytest.mark.parametrize("name", ["last-link-removed", "old-crypto"])
def test_an_unknown_edit_is_not_reloaded(name):
    assert "cfgtool -R" not in read_steps(name)
    assert list_commands(Goal("corosync-reloaded", values=(("edits", "totem.token"),)), read_state(name)) == []


@pytest.mark.parametrize(
    ("edits", "unloaded", "is_given"),
    [
        ("totem.token", (), True),
        ("", ("totem.token", "logging.debug"), True),
        ("", (), False),
        ("totem.token", ("totem.crypto_cipher",), False),
        ("", ("nodelist.node[0].ring1_addr",), False),
    ],
)
def test_corosync_is_reloaded_only_for_changes_that_were_tested(edits, unloaded, is_given):
    state = replace(read_state("last-link-removed"), unloaded={"lx-app01": unloaded})
    assert bool(list_commands(Goal("corosync-reloaded", values=(("edits", edits),)), state)) == is_given


@pytest.mark.parametrize(("name", "goal"), [("gfs2-crash", START_NODE3), ("pgsql-primary-fenced", START_BETA)])
@pytest.mark.parametrize("agent", ["stonith:fence_scsi", "stonith:fence_brocade"])
def test_storage_fencing_withholds_a_special_case_even_without_unfencing(name, goal, agent):
    state = read_state(name)
    cib = state.placement.cib
    devices = {key: replace(own, agent=agent) for key, own in cib.resources.items() if own.is_fence_device}
    placement = copy(state.placement)
    placement.cib = replace(cib, resources={**cib.resources, **devices})
    assert list_commands(goal, replace(state, placement=placement)) == []
