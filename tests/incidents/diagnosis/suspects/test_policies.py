"""A failed service that stays down is followed to the setting that keeps the cluster from recovering it."""

import pytest

from pcmklog.parsers.cib.document import parse_cib
from pcmklog.rules.advice.final_state import read_cib_state
from pcmklog.rules.advice.hazard_steps import render_template
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.state.placement.explain import explain
from pcmklog.state.placement.holds import list_holds
from pcmklog.state.placement.remedies import lift_step
from tests.rules.checks.cibs import ban, cib, history, online, primitive
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

DEFAULTS = (
    '<op_defaults><meta_attributes id="d"><nvpair id="d-on-fail" name="on-fail" value="block"/></meta_attributes>'
    "</op_defaults>"
)
DEVICE = primitive("pdu", "stonith:fence_apc")
FAILED_MONITOR = history("db", "monitor", 1).replace('interval="0"', 'interval="10000"')


def place(on_fail="", meta=None, defaults="", past=FAILED_MONITOR, constraints="", properties=None, **attributes):
    option = f' on-fail="{on_fail}"' * bool(on_fail)
    resource = primitive("db", meta=meta, ops=f'<op id="db-mon" name="monitor" interval="10s"{option}/>')
    text = cib(resource + DEVICE, constraints, properties, status=online("a", past, **attributes) + online("b"))
    return explain(parse_cib(text.replace("</configuration>", f"{defaults}</configuration>").encode()))


@pytest.mark.parametrize(
    ("given", "text"),
    [
        ({"on_fail": "block"}, "monitor operation of db has on-fail=block"),
        ({"on_fail": "stop"}, "on-fail=stop, so the cluster stops db"),
        ({"on_fail": "standby", "constraints": ban("db", "b")}, "put a in standby"),
        ({"on_fail": "fence", "properties": {"stonith-enabled": "false"}}, "on-fail=fence and fencing is disabled"),
        ({"defaults": DEFAULTS}, "on-fail=block from op_defaults"),
        ({"meta": {"is-managed": "false"}}, "db has is-managed=false"),
        ({"properties": {"maintenance-mode": "true"}}, "maintenance-mode is true"),
        ({"past": history("db", "stop", 1), "properties": {"stonith-enabled": "false"}}, "the failed stop of db"),
        (
            {"meta": {"migration-threshold": "1"}, "constraints": ban("db", "b"), "fail-count-db": "1"},
            "migration-threshold=1",
        ),
    ],
)
def test_the_setting_that_holds_a_failed_resource_is_named(given, text):
    (reason,) = list_holds(place(**given), "db")
    assert text in reason.text


@pytest.mark.parametrize("given", [{}, {"on_fail": "standby"}, {"on_fail": "block", "past": history("db")}])
def test_nothing_holds_a_resource_that_runs_or_can_be_recovered(given):
    assert not [*list_holds(place(**given), "db")]


@pytest.mark.parametrize("is_leaving", [True, False])
def test_managing_a_resource_again_waits_for_the_node_that_left_it_running(is_leaving):
    placement = place(meta={"is-managed": "false"}, past=history("db"), shutdown=str(int(is_leaving)))
    reason = next(one for one in placement.reasons("db") if one.kind == "unmanaged")
    state = read_cib_state(placement)
    plan = plan_actions(map(Action, render_template(lift_step(reason, placement.cib), state.environment, {})), state)
    assert bool(plan.select(Stage.RUNBOOK)) is not is_leaving


def analyze_case(name):
    return sample_report(next((SAMPLES / "lab" / name).glob("*.tar.*")))


@pytest.mark.slow
def test_the_policy_is_the_cause_and_a_change_near_in_time_is_not():
    report = analyze_case("placement/on_fail_block")
    summary = " ".join(report["incidents"][0]["sentences"])
    assert "on-fail=block` on maria-1. The monitor operation of shop-db has on-fail=block" in summary
    assert "after its configuration was changed by" not in report["incidents"][0]["brief"][-1]
    *_, repair, cleanup = report["postmortem"]["incidents"][0]["now"]
    assert 'on-fail="restart"' in repair
    assert "resource cleanup shop-db" in cleanup


@pytest.mark.slow
def test_a_stop_that_systemd_cut_short_is_no_fencing_and_has_its_drop_in():
    report = analyze_case("shutdown/unit_stop_timeout")
    assert report["impact"][0]["parts_text"] == "Stop 29 s, fencing 2.3 s, restart 1.9 s."
    assert any("TimeoutStopSec=15 in /etc/systemd/" in one["title"] for one in report["findings"])
