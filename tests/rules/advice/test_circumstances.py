"""Advice mentions fencing, unfencing, sbd, an outage or an unreachable peer only where the input leaves it possible."""

import re
from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.cautions import Cautions
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS
from pcmklog.rules.advice.environment import Environment, stack_environment
from pcmklog.rules.advice.final_state import FinalState, read_cib_state, read_final_state
from pcmklog.rules.advice.guard import write_plain_step
from pcmklog.rules.advice.plan import Action, plan_actions
from pcmklog.rules.advice.recovery import Recovery
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.runbook import load_guides, load_runbooks
from pcmklog.state.hazards import Hazard
from tests.rules.checks import bundles
from tests.rules.checks import cibs as checked
from tests.state.placement.cibs import DOWN, FENCE, cib, node, place, primitive
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, sample_report

NO_DEVICE = cib("", fence="")
BOTH = dict.fromkeys("ab", NO_DEVICE)
STARTED = "corosync[36]:   [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service."
CMAN = "corosync[36]:   [CMAN  ] CMAN 3.1.8 (built Jan  1 2013 10:00:00) started"
NO_STONITH = "pengine[41]:    error: Resource start-up disabled since no STONITH resources have been defined"
CLUSTER_CONF = """<cluster name="c" config_version="1"><cman {cman}/>
<clusternodes><clusternode name="a" nodeid="1"/><clusternode name="b" nodeid="2"/></clusternodes>
<fencedevices><fencedevice name="d" agent="{agent}"/></fencedevices></cluster>"""


def write_bundle(folder, cibs, *messages, agent=None, cman=""):
    for name in "ab":
        (folder / name).mkdir()
        (folder / name / "messages").write_text("".join(f"Nov 22 07:34:17 {name} {text}\n" for text in messages))
        if name in cibs:
            (folder / name / "cib.xml").write_text(cibs[name])
        if agent:
            (folder / name / "cluster.conf").write_text(CLUSTER_CONF.format(agent=agent, cman=cman))
    return folder


def read_state(bundle):
    return read_final_state(examine([bundle], jobs=1, select=["VER308"]).store)


def render(template, environment):
    return " ".join(step.text for step in render_steps(f"1. {template}", environment, {"node": "a"}.get))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cibs", "messages", "agent", "can_fence"),
    [
        (BOTH, [CMAN], "fence_pcmk", False),
        (BOTH, [CMAN], "fence_apc", True),
        (BOTH, [CMAN], None, True),
        (dict.fromkeys("ab", cib("", fence=FENCE)), [CMAN], "fence_pcmk", True),
        ({"a": NO_DEVICE}, [NO_STONITH], None, False),
    ],
    ids=["a redirection", "a device of CMAN", "no cluster.conf", "a device in the CIB", "the scheduler has none"],
)
def test_guides_warn_of_fencing_only_with_a_device(tmp_path, cibs, messages, agent, can_fence):
    state = read_state(write_bundle(tmp_path, cibs, STARTED, *messages, agent=agent))
    assert state.can_fence == can_fence
    for guide in ("unify-stacks", "correct-node-name"):
        assert ("reset" in render(f"[goal: {guide}] all is well.", state.environment)) == can_fence


def test_no_outline_warns_of_fencing_that_is_disabled():
    texts = [render(f"[goal: {guide}] all is well.", Environment(may_fence=False)) for guide in load_guides()]
    assert [text for text in texts if re.search(r"(?<!-)fenc|reset", text)] == []


@pytest.mark.parametrize("name", ["node-runs", "node-restarted", "pacemaker-restarted"])
def test_no_announcement_warns_of_fencing_without_a_device(name):
    state = FinalState(nodes=dict.fromkeys("abc", "stopped"), hazards=[Hazard("no-quorum")])
    goal = Goal(name, ("a", "b"))
    assert "fence" in " ".join(Cautions().write(goal, state))
    assert "fence" not in " ".join(Cautions().write(goal, replace(state, lacks_fence_device=True)))


def test_a_passage_depends_on_its_circumstance_and_stays_in_a_manual():
    template = "[changes] Edit it.[if-fencing] A.[else] B.[end][if-sbd] C.[end]"
    assert render(template, Environment()) == write_plain_step(template, None) == "Edit it. A. C."
    assert render(template, Environment(may_fence=False)) == "Edit it. B. C."
    assert render(template, stack_environment("cman")) == "Edit it. A."


@pytest.mark.parametrize(("agent_type", "matters"), [("Dummy", False), ("IPaddr2", True)])
def test_passages_follow_the_resources_of_a_cib(agent_type, matters):
    placement = place(primitive("r", agent=f'class="ocf" provider="heartbeat" type="{agent_type}"'))
    text = render("[changes] Edit it.[if-unfencing] A.[end][if-services] B.[end]", Environment(cluster=placement))
    assert text == "Edit it." + " B." * matters


def test_a_node_that_never_had_quorum_has_no_outage_to_fear():
    state = FinalState(nodes={"a": "separated", "b": "member"}, hazards=[Hazard("partition", ("a",), is_idle=True)])
    assert not state.are_idle(["a"])
    assert replace(state, waiting={"a"}).are_idle(["a"])
    assert not replace(state, waiting={"a"}).are_idle(["b"])


def test_only_a_node_that_may_have_run_a_service_can_hold_a_second_copy():
    state = FinalState(Environment(may_fence=False), hazards=[Hazard("unfenced", ("a", "b"))], unused={"a"})
    assert [*ANNOUNCEMENTS["second-copies"](Goal("node-runs", ("a", "b")), state)] == ["b"]


def test_a_lone_start_is_not_feared_for_a_node_that_last_reached_its_peers():
    placement = place("", "", node("a") + node("b", state=DOWN), properties="no-quorum-policy=ignore")
    state, goal = replace(read_cib_state(placement), find_connected=lambda: {"b"}), Goal("node-runs", ("b",))
    assert "lone-start" in load_runbooks()[goal.name].announces
    assert not ANNOUNCEMENTS["lone-start"](goal, state)
    for doubt in ({"dropped": {"b"}}, {"unsettled": {"totem.transport"}}, {"find_connected": set}):
        assert ANNOUNCEMENTS["lone-start"](goal, replace(state, **doubt))


@pytest.mark.slow
def test_the_plan_for_mixed_plugin_versions_waits_repairs_and_starts():
    incident = sample_report(SAMPLES / "bundles/plugin-v0-with-v1.tar.bz2")["postmortem"]["incidents"][0]
    restoring = " ".join(incident["now"])
    places = [restoring.index(text) for text in ("ps -eo", "`ver: 1`", "service corosync start")]
    assert places == sorted(places)
    assert "firewall" not in restoring
    assert "chkconfig pacemaker on" in " ".join(incident["fix"])


@pytest.mark.slow
def test_wrong_expected_votes_on_cman_get_its_commands(tmp_path):
    bundle = write_bundle(tmp_path, BOTH, STARTED, CMAN, agent="fence_pcmk", cman='expected_votes="4"')
    (advice,) = (one["advice"] for one in analyze_briefly([bundle], select=["QRM504"])["findings"])
    for needed in ("config_version", "cman_tool version -r", "cman_tool expected -e 2"):
        assert needed in advice


@pytest.mark.slow
def test_a_resource_whose_monitor_failed_has_run(tmp_path):
    results = (
        "Result of start operation for ip on a: ok",
        "Result of monitor operation for db on a: not running",
        "Transition 2 action 15 (db_monitor_10000 on a): expected 'ok' but got 'not running'",
        "Result of stop operation for db on a: ok",
        "Result of start operation for db on a: error",
        "Result of stop operation for db on a: ok",
        "Result of probe operation for new on a: not running",
        "Result of start operation for new on a: error",
        "Result of stop operation for new on a: ok",
    )
    lines = (f"Nov 22 07:34:1{n} a pacemaker-controld[7]:  notice: {text}\n" for n, text in enumerate(results))
    (tmp_path / "messages").write_text("".join(lines))
    states = {"ip": "Started a", "db": "Stopped", "new": "Stopped"}
    listed = "".join(f" {name}\t(ocf::heartbeat:anything):\t{state}\n" for name, state in states.items())
    header = "Stack: corosync\nCurrent DC: a (version 2.0.5) - partition with quorum\n\nOnline: [ a ]\n\n"
    (tmp_path / "crm_mon.txt").write_text(f"{header}Full list of resources:\n\n{listed}")
    assert read_state(tmp_path).untried == {"new"}


@pytest.mark.slow
def test_a_withheld_reload_identifies_the_link_that_is_down():
    state = read_state(SAMPLES / "hazards/last-link-removed.tar.xz")
    reason = Recovery(state).rule_on(Goal("corosync-reloaded")).reason
    assert re.search(r"link 0 .*lx-app02", reason)


@pytest.mark.slow
def test_a_runbook_does_not_repeat_the_delay_that_its_repair_asks_for(tmp_path):
    device = checked.primitive("ipmi", "stonith:fence_ipmilan", {"pcmk_host_list": "a b"})
    xml = checked.cib(device, status=checked.online("a") + checked.online("b"))
    paths = bundles.write(tmp_path, {"cib.xml": xml, "corosync.conf": bundles.corosync("a b")})
    state = replace(read_final_state(examine(paths, select=["LOG"]).store), unseen=(), unconfirmed=())
    template = "1. [changes] Set two_node.\n@goal corosync-reloaded sets=quorum.two_node=1"
    plan = plan_actions(map(Action, render_steps(template, state.environment, {}.get)), state)
    text = " ".join(action.step.text for action in plan.actions)
    assert "corosync-cfgtool -R" in text
    assert text.count("pcmk_delay_max") == 1
