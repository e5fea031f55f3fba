"""A step does not warn of fencing or of an outage that the input rules out, and still warns where it may happen."""

from dataclasses import replace

import pytest

from pcmklog.model import AdviceStep, Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.cautions import Cautions
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import read_cib_state, read_final_state
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.advice.recovery import Recovery
from pcmklog.rules.advice.render import render_steps
from pcmklog.state.hazards import Hazard
from tests.state.placement.cibs import DOWN, FENCE, cib, history, node, place, primitive

START_B = Goal("node-runs", ("b",))
STOPPED = dict.fromkeys("abc", "stopped")
NO_DEVICE = cib("", fence="")
TEMPLATE = '<template id="t" class="stonith" type="fence_xvm"/><primitive id="fence" template="t"/>'
STARTED = "corosync[36]:   [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service."
EXITED = "corosync[36]:   [MAIN  ] Corosync Cluster Engine exiting with status 0 at main.c:186."
DEVICE_ADDED = "stonith-ng[40]:   notice: Added 'fence' to the device list (1 active devices)"


def read_state(folder, cibs, *messages):
    """Return the final state of nodes a and b, which have these CIBs and have logged these messages."""
    for name in "ab":
        (folder / name).mkdir()
        (folder / name / "messages").write_text("".join(f"Nov 22 07:34:17 {name} {text}\n" for text in messages))
        if name in cibs:
            (folder / name / "cib.xml").write_text(cibs[name])
    return read_final_state(examine([folder], jobs=1, select=["VER308"]).store)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cibs", "messages", "is_announced"),
    [
        ({"a": NO_DEVICE, "b": NO_DEVICE}, [], False),
        ({"a": NO_DEVICE}, [], True),
        ({"a": NO_DEVICE, "b": cib("", fence=FENCE, epoch=4)}, [], True),
        (dict.fromkeys("ab", cib("", fence="", properties="have-watchdog=true")), [], True),
        (dict.fromkeys("ab", cib("", fence=TEMPLATE)), [], True),
        ({"a": NO_DEVICE, "b": NO_DEVICE}, [DEVICE_ADDED], True),
    ],
    ids=["no device", "a CIB is missing", "a device in one CIB", "a watchdog", "a template", "a device in the log"],
)
def test_a_late_node_can_be_fenced_unless_no_node_has_a_fence_device(tmp_path, cibs, messages, is_announced):
    state = replace(read_state(tmp_path, cibs, STARTED, *messages), nodes=STOPPED)
    assert bool(ANNOUNCEMENTS["late-fencing"](Goal("node-runs", (*STOPPED,)), state)) == is_announced


def make_lone_start(**changes):
    """Return a cluster that ignores quorum, and whose node b is offline."""
    placement = place("", "", node("a") + node("b", state=DOWN), properties="no-quorum-policy=ignore")
    return replace(read_cib_state(placement), unseen=(), **changes)


@pytest.mark.parametrize(
    ("changes", "mentions_fencing"),
    [
        ({}, True),
        ({"environment": Environment(may_fence=False)}, False),
        ({"lacks_fence_device": True}, False),
        ({"lacks_fence_device": True, "hazards": [Hazard("unfenced", ("b",))]}, True),
    ],
)
def test_a_lone_start_always_has_a_warning_but_mentions_only_possible_fencing(changes, mentions_fencing):
    state = make_lone_start(**changes)
    caution = next(Cautions().write(START_B, state))
    objection = Recovery(replace(state, dropped={"b"})).rule_on(START_B).reason
    assert "firewall" in caution
    assert objection
    assert ("fence" in caution, "fence" in objection) == (mentions_fencing, mentions_fencing)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("messages", "target", "warns_of_outage"),
    [([STARTED, EXITED], "a", False), ([STARTED], "a", True), ([STARTED, EXITED], "c", True), ([EXITED], None, True)],
)
def test_a_reinstallation_warns_of_an_outage_unless_the_node_is_stopped(tmp_path, messages, target, warns_of_outage):
    environment = read_state(tmp_path, {}, *messages).environment
    for packaging in ("rpm", "deb", "zypper"):
        known = environment.with_facts(packaging=packaging)
        (step,) = render_steps("1. Reinstall it:\n@reinstall-pacemaker", known, {"node": target}.get)
        assert ("outage" in step.text) == warns_of_outage
        assert ("Caution:" in step.text) == (warns_of_outage or packaging != "rpm")  # the version can still change


@pytest.mark.parametrize(("host", "warns_of_stop"), [("a", False), ("b", True)])
def test_the_restart_of_a_broken_pacemaker_warns_of_a_stop_only_if_the_node_has_a_resource(host, warns_of_stop):
    nodes = "".join(node(name, history("web", "start") if name == host else "") for name in "ab")
    state = read_cib_state(place(primitive("web"), "", nodes))
    state = replace(state, unseen=(), nodes={"a": "member", "b": "broken pacemaker"})
    step = AdviceStep("", goals=(Goal("pacemaker-restarted", ("b",)),))
    (restart,) = plan_actions([Action(step, ("b",))], state).select(Stage.RUNBOOK)
    assert ("stops all resources" in restart.text) == warns_of_stop
