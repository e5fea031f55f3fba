"""Whether a service ran, and who could have seen it, on plain values."""

from math import inf

import pytest

from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.nodes.absences import Absence
from pcmklog.state.resources.cib_records import StatusDiffs
from pcmklog.state.resources.operations import ResourceOperation, Sighting
from pcmklog.state.resources.places import Place, ServiceHistory
from pcmklog.state.resources.tables import Outage, Run
from pcmklog.state.resources.witnesses import Sight, select_unreported
from pcmklog.state.sequences.coverage import Coverage

RUNS = {"db": [Run("db", "started", "a", 10, 90, "failed", 1, 2, 10)]}
DOWN = Outage(**dict.fromkeys(Outage._fields))._replace(
    role="started", began=90, earliest=80, latest=100, began_event=2
)
ONLY_A = Coverage({"a": ((0, 500),)})


def make_start(at):
    return ResourceOperation(**dict.fromkeys(ResourceOperation._fields))._replace(ts=at, task="start")


@pytest.mark.parametrize(
    ("at", "fact"), [(5, UNKNOWN), (50, Fact.yes(1)), (85, UNKNOWN), (95, UNKNOWN), (inf, Fact.no(2))]
)
def test_a_service_ran_or_was_down_only_where_the_logs_show_it(at, fact):
    assert ServiceHistory(RUNS, {"db": [DOWN]}).is_running("db", at) == fact


def test_beside_a_node_without_logs_only_a_status_decides():
    outages = {"db": [DOWN._replace(unseen_on="b")]}
    assert ServiceHistory(RUNS, outages).is_running("db").is_unknown
    assert ServiceHistory(RUNS, outages, ends={"db": Place("running", ("b",))}).is_running("db").is_yes


@pytest.mark.parametrize(
    ("known", "unseen"),
    [
        ({}, ["b"]),
        ({"absences": {"b": [Absence("b", "fenced", 50, 50, 60, None, None)]}}, []),
        ({"absences": {"b": [Absence("b", "fenced", 50, 50, 60, None, 150)]}}, ["b"]),
        ({"watches": (("a", 0, inf),)}, []),
        ({"watches": (("a", 0, inf),), "absences": {"a": [Absence("a", "shutdown", 200, *[None] * 4)]}}, ["b"]),
        ({"watches": (("a", 0, 110),)}, ["b"]),
    ],
)
def test_a_node_without_logs_works_unseen_unless_it_is_away_or_watched(known, unseen):
    assert Sight(("a", "b"), ONLY_A, **known).list_unseen(100, 200) == unseen


def test_a_result_explains_one_late_report():
    assert select_unreported([make_start(10)], [make_start(22), make_start(50)]) == [make_start(50)]


def test_an_entry_that_is_logged_again_is_no_new_start():
    entry = (
        'operation_key="db_start_0" transition-magic="0:0;1:2:0:f" on_node="b" last-rc-change="100" exec-time="2000"'
    )
    diffs = StatusDiffs({})
    for at in (300.0, 400.0):
        diffs.add_line(at, "a", f"++   <lrm_rsc_op {entry}/>")
    assert (diffs.results, diffs.sightings) == ([], [Sighting(102, "b", "db")])


def test_the_result_of_a_node_with_the_id_of_another_is_its_own():
    diffs = StatusDiffs({"1": "a"})
    diffs.add_line(
        1.0, "b", '++ <lrm_rsc_op operation_key="db_monitor_0" transition-magic="-1:193;3:0:7:e" on_node="b"/>'
    )
    diffs.add_line(2.0, "b", "+  /cib/status/node_state[@id='1']/lrm_rsc_op[@id='db']:  @transition-magic=0:7;3:0:7:e")
    assert [(row.node, row.result) for row in diffs.results] == [("b", "not running")]
