"""The results of operations are found under the names that the scheduler and the executor give a resource."""

import pytest

from pcmklog.analyze import examine
from pcmklog.model import Finding
from pcmklog.report.transitions import FAILED, OK, list_plans
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.state.resources.operations import Results
from pcmklog.state.resources.transitions import list_transitions
from tests.support.diagnosis import line
from tests.support.paths import SAMPLES

SCHEDULER, CONTROLLER = "pacemaker-schedulerd[9]:  notice: ", "pacemaker-controld[117]:  notice: "


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    """Planned starts: two of anonymous clones, one of them refused, and two of a unique clone, one with a result."""
    said = [
        *(f"{SCHEDULER}Actions: Start      {name}    ( n2 )" for name in ("db:0", "web:0", "ip:0", "ip:1")),
        f"{SCHEDULER}Calculated transition 7, saving inputs in /p/pe-input-7.bz2",
        f"{CONTROLLER}Result of start operation for db on n2: ok",
        f"{CONTROLLER}Result of start operation for ip:1 on n2: ok",
        f"{CONTROLLER}Transition 7 action 4 (web_start_0 on n2): expected 'ok' but got 'error'",
        f"{CONTROLLER}Transition 7 action 5 (guest_migrate_to_0 on n2): expected 'ok' but got 'error'",
    ]
    path = tmp_path_factory.mktemp("clones") / "messages"
    path.write_text("".join(line(second, text) for second, text in enumerate(said)))
    return examine([path]).store


def test_a_planned_instance_has_the_result_of_its_clone_but_not_that_of_another_instance(store):
    (plan,) = list_transitions(store)
    outcomes = [Results(store).find_outcome(move, move.ts + 60) for move in plan.moves]
    assert [row and row.name for row in outcomes] == ["db", None, None, "ip:1"]


def test_a_transition_shows_what_came_of_the_instances_of_a_clone(store):
    (plan,) = list_plans(store)
    assert [step.outcome for step in plan.actions] == [OK, FAILED, "", OK]


def test_advice_names_the_resource_of_a_migration(store):
    *_, migration = store.events("resource.unexpected_result")
    finding = Finding("n2", "", evidence=(migration.id,))
    assert Arguments(EvidenceEvents(store, [finding]), finding).get("resource") == "guest"


def test_a_remote_node_was_lost_before_the_monitor_that_timed_out_began():
    """The monitor runs every 10 s, as only the detail of its result says, and timed out after 15 s."""
    (outage,) = (row for row in examine([SAMPLES / "rules/MEM413/bad"]).store.table("outage") if row.source == "edge1")
    assert (outage.noticed - outage.earliest, outage.noticed - outage.latest) == pytest.approx((25, 15))
