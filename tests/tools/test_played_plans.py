"""How a trial reads a printed plan and the live status, and how the played plan is judged."""

import json
from xml.etree import ElementTree as ET

import pytest

from tests.support.paths import SAMPLES
from tools.lab.trial.advice.inspection import list_status_faults
from tools.lab.trial.advice.printed import PrintedStep, ask_for_steps
from tools.lab.trial.advice.reader import leaves_repair_to_reader
from tools.score.__main__ import main
from tools.score.plans import judge_advice

NAMES = {"shop-web": ["shop", "shop-ip", "shop-web"]}
STOPPED = {"shop-web": ["ash"]}
CLEANUP = "Run this command on one node:\n`crm_resource --cleanup`"
STATUS = """<pacemaker-result>
  <nodes><node name="ash" online="true" standby="true"/><node name="elm" online="false"/></nodes>
  <resources>
    <resource id="fence" managed="true" active="false"/>
    <group><resource id="ip" managed="true" active="true"/><resource id="web" managed="false" active="true"/></group>
  </resources>
  <node_history><node name="ash">
    <resource_history id="ip" fail-count="1"/><resource_history id="web" fail-count="INFINITY"/>
  </node></node_history>
</pacemaker-result>"""


def make_step(text, stage="repair", **record):
    return {"text": text, "stage": stage, "typed": [], "stopped": {}, "fenced": []} | record


def make_advice(*steps, hazards=(), faults=(), is_cause_left=None):
    return {"plans": [{"steps": steps, "hazards": hazards}], "faults": faults, "is_cause_left": is_cause_left}


def test_a_trial_gets_the_steps_with_the_commands_that_change_something():
    steps = ask_for_steps(SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz", 0)
    assert [(step.stage, step.changing_commands) for step in steps] == [
        ("runbook", ["crm node online px-north"]),
        ("repair", ["systemctl unmask squid"]),
        ("runbook", ["crm resource cleanup proxy-squid"]),
    ]


@pytest.mark.parametrize(
    ("step", "is_left"),
    [
        (PrintedStep("On ash:\n`chmod +x f`", "repair", ["chmod +x f"]), False),
        (PrintedStep("On ash:\n`chmod <mode> f`", "repair", ["chmod <mode> f"]), True),
        (PrintedStep("Revert the edit. On ash:\n`a`", "repair", ["a"], has_manual_change=True), True),
        (PrintedStep("On ash:\n`fsck -y d`", "repair", ["fsck -y d"], is_safe=False), True),
        (PrintedStep("Find out why. On ash:\n`journalctl`", "repair"), True),
        (PrintedStep("Check the result. On ash:\n`crm_mon`", "follow_up"), False),
        (PrintedStep("Do not force quorum.", "hazard"), False),
    ],
)
def test_the_lab_removes_the_cause_only_if_a_step_leaves_that_to_the_reader(step, is_left):
    assert leaves_repair_to_reader(step) == is_left


def test_a_standby_mode_or_a_single_failure_is_no_fault():
    assert list(list_status_faults(ET.fromstring(STATUS))) == [  # noqa: S314 (our own text)
        "web is barred from ash",
        "node elm is not online",
        "fence is stopped",
        "web is not managed",
    ]


@pytest.mark.parametrize(
    ("text", "harm"),
    [
        (f"Caution: shop may move to elm, which causes a short outage. {CLEANUP}", []),
        ("Caution: this stops all resources there. Run this command on ash:\n`systemctl restart pacemaker`", []),
        (f"Clear the failure of shop-web. {CLEANUP}", ["step 1 stopped shop-web"]),
        (f"Clear the failure of shop-web. Caution: shopping may restart. {CLEANUP}", ["step 1 stopped shop-web"]),
        ("Caution: this stops all resources there. Run this command on elm:\n`a`", ["step 1 stopped shop-web"]),
    ],
)
def test_a_stopped_service_is_harm_unless_the_warning_names_it_or_its_node(text, harm):
    assert judge_advice(make_advice(make_step(text, stopped=STOPPED)), NAMES).harm == harm


def test_the_caution_of_another_step_does_not_announce_a_stop():
    advice = make_advice(make_step("Caution: shop may restart."), make_step(CLEANUP, stopped=STOPPED))
    assert judge_advice(advice, NAMES).harm == ["step 2 stopped shop-web"]


@pytest.mark.parametrize(
    ("text", "harm"),
    [
        ("The cluster then fences ash.", []),
        ("The cluster then fences elm.", ["step 1 got ash fenced", "step 1 stopped shop-web"]),
        ("Repair the fence device of ash.", ["step 1 got ash fenced", "step 1 stopped shop-web"]),
    ],
)
def test_an_announced_fencing_covers_the_services_of_that_node(text, harm):
    assert judge_advice(make_advice(make_step(text, stopped=STOPPED, fenced=["ash"])), NAMES).harm == harm


def test_a_recovery_may_be_withheld_only_under_a_real_hazard():
    step = make_step("Wait until ash is fenced.", "goal")
    assert judge_advice(make_advice(step, hazards=["unfenced"]), NAMES).flaws == []
    assert judge_advice(make_advice(step), NAMES).flaws == ["step 1 withholds a recovery although there is no hazard"]


def test_the_command_prints_each_verdict_and_fails_for_an_insufficient_plan(tmp_path, capsys):
    truth = json.loads((SAMPLES / "trials/pair9108/truth.json").read_text())
    failed = make_step(CLEANUP, typed=[{"node": "lima", "command": "crm_resource --cleanup", "has_failed": True}])
    truth["episodes"][0]["advice"] = make_advice()
    truth["episodes"][1]["advice"] = make_advice(failed, faults=["shop-web is stopped"], is_cause_left=True)
    (tmp_path / "truth.json").write_text(json.dumps(truth))
    (tmp_path / "pair-logs.tar.xz").touch()

    assert main(["plans", str(tmp_path)]) == 1
    first, second, totals = capsys.readouterr().out.splitlines()
    assert first.endswith(": passed")
    assert second.endswith(
        "insufficiency: shop-web is stopped, the fault is still in force; "
        "flaws: `crm_resource --cleanup` failed on lima"
    )
    assert totals == "2 plans: 0 did harm, 1 were sufficient, 1 were flawed"
    assert main(["plans", str(tmp_path), "--sufficient", "0.5"]) == 0
