"""A runbook has one specific caution for what it interrupts, and none that the input shows to be unfounded."""

from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.cautions import Cautions
from pcmklog.rules.advice.edits import MAY_UNFENCE, UNFENCING_UNKNOWN
from pcmklog.rules.advice.environment import detect_environment, stack_environment
from pcmklog.rules.advice.final_state import read_cib_state, read_final_state
from pcmklog.rules.advice.guard import load_cautions
from pcmklog.rules.advice.interruptions import forecast_runbook, list_untried
from pcmklog.rules.advice.render import render_steps
from pcmklog.state.hazards import Hazard
from pcmklog.state.resources.places import Place
from pcmklog.words import fill_placeholders
from tests.state.placement.cibs import DOWN, history, node, place, primitive, wrap
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.reports import sample_report
from tools.lab.runbooks.judge import list_announced

DB, WEB = primitive("db", "resource-stickiness=100"), primitive("web", "resource-stickiness=100")
START_B, CLEAR_DB = Goal("node-runs", ("b",)), Goal("failure-cleared", values=(("resource", "db"),))
PREFERS_B = '<rsc_location id="l" rsc="db" node="b" score="{}"/>'
TOGETHER = '<rsc_colocation id="c" rsc="web" with-rsc="db" score="{}"/>'
ORDERED = '<rsc_order id="o" first="db" then="web"/>'
RULE = (
    '<rsc_location id="r" rsc="db"><rule id="r1" score="-INFINITY">'
    '<expression id="e" attribute="{}" operation="not_defined"/></rule></rsc_location>'
)


def make_state(constraints="", resources=DB + WEB, **more):
    """Return a cluster whose node a runs db and web, while b is offline."""
    status = node("a", history("db", "start"), history("web", "start")) + node("b", state=DOWN)
    return replace(read_cib_state(place(resources, constraints, status, **more)), unseen=())


def word(section, key, **values):
    return fill_placeholders(load_cautions()[section][key], values).removesuffix(".")


def write(goal, state, cautions=None):
    return [sentence.removesuffix(".") for sentence in (cautions or Cautions()).write(goal, state)]


@pytest.mark.parametrize(
    ("constraints", "moves", "restarts"),
    [
        (PREFERS_B.format(99), {}, set()),
        (PREFERS_B.format(100), {"db": {"b"}}, set()),
        (PREFERS_B.format(150) + TOGETHER.format("INFINITY"), {}, set()),
        (PREFERS_B.format(500) + TOGETHER.format("INFINITY"), {"db": {"b"}, "web": {"b"}}, set()),
        (PREFERS_B.format(500) + ORDERED, {"db": {"b"}}, {"web"}),
        (TOGETHER.format(-5000), {"web": {"b"}}, set()),
    ],
)
def test_the_forecast_has_each_service_with_its_target(constraints, moves, restarts):
    forecast = forecast_runbook(START_B, make_state(constraints))
    assert (forecast.moves, forecast.restarts) == (moves, restarts)


@pytest.mark.parametrize(("started", "key"), [({}, "moves"), ({("db", "b"): 1.0}, "moves-back")])
def test_a_move_is_one_sentence_that_the_lab_can_read(started, key):
    sentences = write(START_B, replace(make_state(PREFERS_B.format(500)), started=started))
    assert sentences == [word("interruption", key, names="db", nodes="b")]
    assert list_announced(f"{sentences[0]}:", "moves") == {"db"}


@pytest.mark.parametrize(
    ("goal", "more", "change"),
    [
        (START_B, {"b": "standby=on"}, {}),
        (START_B, {}, {"hazards": [Hazard("maintenance")]}),
        (START_B, {}, {"find_places": lambda: {"db": Place("stopped")}}),
        (CLEAR_DB, {}, {}),
    ],
    ids=["the node is in standby", "maintenance mode", "the service has stopped", "the node stays offline"],
)
def test_no_move_is_announced_that_cannot_happen(goal, more, change):
    assert write(goal, replace(make_state(PREFERS_B.format(500), **more), **change)) == []


def test_the_end_of_standby_mode_announces_the_move():
    state = make_state(PREFERS_B.format(500), b="standby=on")
    assert forecast_runbook(Goal("standby-ended", ("b",)), state).moves == {"db": {"b"}}


@pytest.mark.parametrize(
    ("arguments", "unmodelled"),
    [
        ({"constraints": ORDERED + TOGETHER.format("INFINITY") + RULE.format("#uname")}, []),
        ({"constraints": RULE.format("pingd")}, ["location-rules"]),
        ({"constraints": TOGETHER.format(200)}, ["optional-colocations"]),
        ({"properties": "placement-strategy=balanced"}, ["utilization"]),
        ({"properties": "node-health-strategy=progressive"}, ["node-health"]),
        ({"resources": wrap("clone", "dbs", DB, meta="clone-max=1") + WEB}, ["clone-options"]),
    ],
)
def test_a_construct_that_the_forecast_does_not_model_is_reported_once_in_a_plan(arguments, unmodelled):
    state, cautions = make_state(**arguments), Cautions()
    assert [*forecast_runbook(START_B, state).unmodelled] == unmodelled
    assert len(write(START_B, state, cautions)) == len(unmodelled)
    assert write(Goal("standby-ended", ("b",)), state, cautions) == []


def test_a_construct_of_an_unrelated_service_does_not_concern_a_cleanup():
    goal = Goal("failure-cleared", values=(("resource", "web"),))
    assert write(goal, make_state(RULE.format("pingd"))) == []


@pytest.mark.parametrize(
    ("failed", "may_fence", "key"), [("db", True, "fences"), ("db", False, "blocks"), ("web", True, "")]
)
def test_a_failed_stop_is_mentioned_only_for_a_resource_that_had_one(failed, may_fence, key):
    state = make_state(PREFERS_B.format(500))
    state = replace(state, failed_stops={failed}, environment=replace(state.environment, may_fence=may_fence))
    assert write(START_B, state)[1:] == ([word("failed-stop", key, names="db")] if key else [])


@pytest.mark.parametrize(("agent", "names"), [("Dummy", []), ("Filesystem", ["db"])])
def test_the_first_start_of_a_dummy_resource_takes_nothing(agent, names):
    resources = primitive("db", agent=f'class="ocf" provider="heartbeat" type="{agent}"') + WEB
    assert [*list_untried(CLEAR_DB, replace(make_state(resources=resources), untried={"db"}))] == names


@pytest.mark.parametrize("goal", [Goal("failure-cleared", values=(("resource", "fence"),)), Goal("fencing-retried")])
@pytest.mark.parametrize(
    ("versions", "unfencers", "key"),
    [
        (((1, 1, 16), (1, 1, 16)), {"fence"}, "probe"),
        (((1, 1, 7), (3, 0, 0)), {"fence"}, "probe-if-old"),
        (((1, 1, 18), (1, 1, 18)), {"fence"}, ""),
        (((1, 1, 16), (1, 1, 16)), set(), ""),
    ],
)
def test_the_cleanup_of_a_fence_device_unfences_only_in_old_versions(goal, versions, unfencers, key):
    environment = replace(stack_environment("corosync"), releases={"pacemaker": versions})
    state = replace(make_state(), environment=environment, unfencers=unfencers)
    assert write(goal, state) == ([word("unfencing", key, names="db and web")] if key else [])


@pytest.mark.parametrize("may_fence", [True, False])
def test_a_restart_asks_for_working_fencing_unless_fencing_is_disabled(may_fence):
    environment = replace(stack_environment("corosync"), may_fence=may_fence)
    (step,) = render_steps("1. Restart it:\n@restart-pacemaker", environment, {}.get)
    assert ("fencing works" in step.text) == may_fence


@pytest.mark.slow
@pytest.mark.parametrize(
    ("agent", "cautions"),
    [("stonith:fence_scsi", [MAY_UNFENCE]), ("stonith:fence_apc", []), ("ocf::heartbeat:Dummy", [UNFENCING_UNKNOWN])],
)
def test_without_a_cib_the_status_decides_on_unfencing(tmp_path, agent, cautions):
    status = tmp_path / "status.txt"
    status.write_text(
        "Stack: corosync\nCurrent DC: a (version 1.1.23) - partition with quorum\n\nOnline: [ a b ]\n\n"
        f"Full list of resources:\n\n device\t({agent}):\tStarted a\n"
    )
    (step,) = render_steps("1. Do it:\n@randomize-fence-delay", detect_environment(examine([status]).store), {}.get)
    assert [caution for caution in (MAY_UNFENCE, UNFENCING_UNKNOWN) if caution in step.text] == cautions


@pytest.mark.slow
def test_the_final_state_has_the_resources_that_failed_to_stop():
    done = examine([RULE_SAMPLES / "RSC801/bad"], select=["RSC801"])
    assert read_final_state(done.store).failed_stops == {finding.resources[0] for finding in done.findings} != set()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "command", "caution"),
    [
        ("ordered-bundles", "systemctl start", word("interruption", "restarts", names="frontend-bundle")),
        ("kept-apart", "systemctl start", word("interruption", "moves", names="erp", nodes="node2")),
        ("attrd-gone-with-ping", "systemctl kill", word("interruption", "resets", names="web", attributes="pingd")),
        ("old-scsi-cleanup", "--cleanup", word("unfencing", "probe", names="web")),
    ],
)
def test_a_runbook_that_interrupts_a_service_says_so_before_its_command(sample, command, caution):
    incident = sample_report(SAMPLES / "hazards" / f"{sample}.tar.xz")["postmortem"]["incidents"][0]
    (step,) = (step for step in incident["actions"] if command in step)
    assert caution in step.partition(command)[0]
    assert step.count("Caution:") == 1
