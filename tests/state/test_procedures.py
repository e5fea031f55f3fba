"""Steps are joined to the most specific procedure that fits, and the tables agree with each other."""

from math import inf

import pytest

from pcmklog.incidents.causes.suspects.missteps import leads_to
from pcmklog.model import Finding
from pcmklog.pipeline import load_rules
from pcmklog.report.narrative.clauses.planned_work import name_work
from pcmklog.rules.engine.planned_work import list_normal_codes
from pcmklog.state.config.config_files import read_files
from pcmklog.state.procedures.deviations import CHECKS
from pcmklog.state.procedures.model import Misstep, WorkStep, load_procedures, load_step_kinds
from pcmklog.state.procedures.witnesses.corosync_files import compare_versions
from pcmklog.state.procedures.work import recognise_work
from tests.support.logs import loaded

DAY = 86400


def step(ts, kind, node="", until=None, **fields):
    return WorkStep(ts, kind, 1, node, until=until, **fields)


def upgrade(ts, node):
    return [step(ts, "stop", node, ts + 60), step(ts + 60, "upgrade", node, old="2.1.5", new="3.0.0")]


def recognise(*steps):
    return [work.procedure.name for work in recognise_work(steps)]


ALL_STOPPED = [step(10, "stop", "a", 70), step(11, "stop", "b", 71), step(11, "all-stopped", until=70)]


def test_the_three_ways_to_upgrade_are_told_apart():
    together = [*upgrade(10, "a"), *upgrade(11, "b"), ALL_STOPPED[-1]]
    assert recognise(*upgrade(10, "a"), *upgrade(3600, "b")) == ["rolling-upgrade"]
    assert recognise(*together) == ["shutdown-upgrade"]
    assert recognise(*together, step(0, "maintenance", until=100)) == ["reattach-upgrade"]


@pytest.mark.parametrize(
    ("mark", "name"),
    [
        (step(70, "stack", "a", old="the plugin with ver: 0", new="CMAN"), "move from the plugin with ver: 0 to CMAN"),
        (step(70, "sbd-enabled"), "introduction of sbd"),
        (step(30, "token", old="3000", new="9000"), "change of the token timeout from 3000 to 9000"),
    ],
)
def test_a_stop_of_all_nodes_belongs_to_what_it_was_for(mark, name):
    assert [*map(name_work, recognise_work([*ALL_STOPPED, mark]))] == [name]


def test_the_same_procedure_a_week_later_is_other_work():
    steps = (step(ts, "standby", "a", ts + 60) for ts in (0, 120, 7 * DAY))
    assert [len(work.steps) for work in recognise_work(steps)] == [2, 1]


def test_the_stop_of_a_removed_node_is_no_part_of_later_work():
    removal, key = recognise_work([step(0, "stop", "c", inf), step(30, "node-removed", "c"), step(90, "key")])
    assert (len(removal.steps), len(key.steps)) == (2, 1)


def test_a_last_shutdown_is_no_restart():
    assert recognise(*(own._replace(until=inf) for own in ALL_STOPPED)) == ["stop-all"]


@pytest.mark.parametrize(
    ("code", "node", "at", "is_blamed"),
    [
        ("FEN601", "b", 101, True),
        ("SYS953", "b", 101, False),
        ("FEN601", "a", 101, False),
        ("FEN601", "b", 90, False),
        ("FEN601", "b", DAY, False),
    ],
)
def test_a_deviation_is_blamed_only_for_its_kind_of_fault_its_node_and_its_time(code, node, at, is_blamed):
    misstep = Misstep("maintenance-ended-early", 100, 1, {}, about=("b",))
    assert leads_to(misstep, Finding(node, "", at=at, code=code), 100, at) is is_blamed


def test_procedures_name_only_steps_checks_and_codes_that_exist():
    codes = {rule.code for rule in load_rules()}
    for procedure in load_procedures():
        parts = "marks", "within", "before", "during", "brings", "after", "needs", "lasting"
        assert {kind for part in parts for kind in getattr(procedure, part)} <= load_step_kinds().keys()
        assert {*list_normal_codes(procedure)} <= codes
    assert {check for procedure in load_procedures() for check in procedure.checks} == CHECKS.keys()


def test_a_maintenance_after_a_stop_is_other_work():
    stop = step(0, "stop", "a", DAY)
    assert recognise(stop, step(30, "maintenance", until=90)) == ["restart-node", "maintenance"]


def test_two_nodes_with_one_id_are_no_removal(tmp_path):
    def write_nodes(*ids):
        nodes = (f"node {{\n name: n{at}\n nodeid: {own}\n}}\n" for at, own in enumerate(ids))
        return f"totem {{\n version: 2\n}}\nnodelist {{\n{''.join(nodes)}}}\n"

    store = loaded(tmp_path, {"n0/corosync.conf": write_nodes(1, 2, 3), "n1/corosync.conf": write_nodes(1, 3, 3)})
    old, new = read_files(store, "corosync.conf")
    assert "node-removed" not in {own.kind for own in compare_versions(old, new, 0.0)}
