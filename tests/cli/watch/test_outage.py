"""In an outage, `watch` reports each fencing and lost node, and says what it leaves out."""

import json
import os
import subprocess
import sys
from datetime import datetime

import pytest

from pcmklog.cli.watch import schedule
from pcmklog.cli.watch.analysis import DetectedIncident, DetectedLoss, FindingSignature
from pcmklog.cli.watch.history import IncidentHistory
from pcmklog.cli.watch.losses import LossRecord, LossStage, NodeLoss
from pcmklog.cli.watch.recent import Urgency

ANALYSIS_S = 2.7
FENCED = "pacemaker-fenced[9]:  notice: Operation 'reboot' targeting {} by n1 for pacemaker-controld.117@n1: OK"


def line(second, text):
    return f"2026-11-22T10:{second // 60:02}:{second % 60:02}+00:00 n1 {text}\n"


def fence(second, node="n2"):
    asked = f"pacemaker-controld[117]:  notice: Requesting fencing (reboot) of node {node}"
    return line(second - 2, asked) + line(second, FENCED.format(node))


def lose(second):
    totem = "corosync[60]:   [TOTEM ] "
    return "".join([
        line(second - 4, f"{totem}A processor failed, forming new configuration."),
        line(second, f"{totem}A new membership (1.{second}) was formed. Members left: 2"),
        line(second, f"{totem}Failed to receive the leave message. failed: 2"),
        line(second, "pacemaker-controld[117]:  notice: Node n2 state is now lost | nodeid=2 previous=member"),
        line(second + 40, f"{totem}A new membership (1.{second + 40}) was formed. Members joined: 2"),
    ])  # fmt: skip


@pytest.fixture
def watch(run, tmp_path):
    """Return the events that a watch reports of a log; all watches of a test share their state."""

    def list_events(log):
        done = run("watch", "-", "-f", "json", "--display-tz", "utc", "--state", tmp_path / "state.json", input=log)
        assert done.returncode == 0, done.stderr
        return [event for event in map(json.loads, done.stdout.splitlines()) if event["event"] != "resolved"]

    return list_events


@pytest.mark.slow
@pytest.mark.parametrize("episode", [fence, lose, lambda second: lose(second - 3) + fence(second)])
def test_each_loss_is_reported_once_whether_in_one_incident_or_in_several(watch, episode):
    minutes = (1, 3, 5, 15, 25, 35, 45)
    logs = ["".join(sorted(episode(60 * minute).splitlines(keepends=True))) for minute in minutes]
    events = watch("".join(logs[:2])) + watch("".join(logs))
    cited = [datetime.fromisoformat(event["log"][0]["text"].split()[0]) for event in events]
    assert sorted(round(at.minute + at.second / 60) for at in cited) == [*minutes], events
    assert all("n2" in event["title"] for event in events)


@pytest.mark.slow
def test_the_result_of_a_fencing_is_reported_after_its_beginning(watch):
    log = fence(60) + fence(65, "n3")
    assert len(watch(log.splitlines(keepends=True)[0])) == 1
    assert [event["title"].partition(" (")[0] for event in watch(log)] == ["n2 was fenced", "n3 was fenced"]


def test_an_incident_is_not_reported_again_because_its_title_has_changed(tmp_path):
    def detect(title):
        mark = FindingSignature("FEN601", ("n2",), 100.0, 3, "n2 was fenced at 10:01:40.")
        loss = DetectedLoss(NodeLoss(100.0, 101.0, LossStage.FENCED, "n2"), {"title": mark.title}, title == mark.title)
        details = {"severity": "critical", "began": "100", "title": title}
        return [DetectedIncident(details, (mark,), lasts=True, due=0.0, losses=(loss,))]

    earlier = IncidentHistory(tmp_path / "state.json")
    assert len(earlier.enter(detect("n2 was fenced at 10:01:40."))) == 1
    earlier.save(200.0)
    assert IncidentHistory(tmp_path / "state.json").enter(detect("web is down because n2 crashed.")) == []


@pytest.mark.slow
def test_an_analysis_does_not_add_to_the_niceness_of_the_unit():
    code = "import os; from pcmklog.cli.watch import analysis; print(*analysis.run_analysis(lambda: [os.nice(0)]))"
    environment = os.environ | {"OPENBLAS_NUM_THREADS": "1"}
    shown = subprocess.check_output(["nice", "-n", "3", sys.executable, "-c", code], env=environment)
    assert int(shown) == min(19, max(10, os.nice(0) + 3))


def test_a_fencing_whose_time_moves_is_known_and_one_soon_after_it_is_new():
    first, moved, second = (NodeLoss(at, at + 1, LossStage.FENCED, "n2") for at in (100, 90, 115))
    record = LossRecord()
    assert record.enter([first]) == {first}
    assert record.enter([moved, second]) == {second}
    assert record.enter([second]) == record.enter([first, second]) == set()


def simulate_outage(seconds, fencing_every):
    """Return the CPU seconds, the delays of the fencings and the warnings, with a fault in each second."""
    warnings, delays, waiting, spent = [], [], [], 0.0
    plan = schedule.AnalysisSchedule(5.0, 0, warnings.append)
    for now in range(seconds + 900):
        if now < seconds:
            plan.add_lines(Urgency.MATTERS, now)
            if now % fencing_every == 0:
                plan.add_lines(Urgency.NODE_LOSS, now)
                waiting.append(now)
        if budget := plan.choose_budget(now):
            budget.credit -= ANALYSIS_S
            spent += ANALYSIS_S
            plan.clear_lines()
            delays += [now - at for at in waiting]
            waiting.clear()
    assert not waiting
    return spent, delays, warnings


def test_a_flood_of_faults_is_a_warning_and_delays_no_fencing():
    _, delays, warnings = simulate_outage(7200, fencing_every=150)
    assert max(delays) <= 15
    assert warnings == [schedule.BEHIND, schedule.CAUGHT_UP]


@pytest.mark.parametrize("fencing_every", [1, 60])
def test_a_fencing_loop_stays_within_both_budgets(fencing_every):
    spent, delays, warnings = simulate_outage(7200, fencing_every)
    assert spent <= 2 * (60 + 0.02 * 7200 + 2 * ANALYSIS_S)
    assert max(delays) <= 150
    assert warnings[-2:] == [schedule.BEHIND_WITH_LOSSES, schedule.CAUGHT_UP]
    assert len(warnings) <= 3


def test_the_delay_that_a_restart_makes_up_for_is_that_of_the_oldest_fault():
    plan = schedule.AnalysisSchedule(5.0, 0, pytest.fail)
    for now, urgency in ((0, Urgency.ROUTINE), (100, Urgency.MATTERS), (200, Urgency.NODE_LOSS)):
        plan.add_lines(urgency, now)
    assert plan.measure_delay(300) == 200
    plan.clear_lines()
    assert plan.measure_delay(300) == 0


def test_a_result_that_is_awaited_does_not_wait_for_further_lines():
    plan = schedule.AnalysisSchedule(5.0, 0, pytest.fail)
    plan.add_lines(Urgency.NODE_LOSS, 10)
    assert not plan.choose_budget(11)
    plan.awaits_result = True
    assert plan.choose_budget(11)


def test_the_loss_before_a_reported_fencing_is_no_news_when_the_lines_of_the_fencing_are_gone():
    record = LossRecord([NodeLoss(100, 102, LossStage.FENCED, "n2")])
    before, after = (NodeLoss(at, at, LossStage.LOST, "n2") for at in (95, 130))
    assert record.enter([before, after]) == {after}


def test_two_reported_incidents_that_become_one_are_no_update():
    def detect(severity, *times):
        marks = tuple(FindingSignature("RSC802", ("n2",), at, 2, "") for at in times)
        return DetectedIncident({"severity": severity, "began": str(times[0])}, marks, lasts=False, due=0.0)

    history = IncidentHistory()
    assert len(history.enter([detect("critical", 100), detect("error", 300)])) == 2
    assert history.enter([detect("critical", 100, 300)]) == []


def test_an_incident_with_several_fencings_is_resolved_under_the_title_of_the_last():
    losses = tuple(
        DetectedLoss(NodeLoss(at, at, LossStage.FENCED, node), {"title": node}, is_headline=node == "n2")
        for at, node in ((100, "n2"), (200, "n3"))
    )
    details = {"severity": "critical", "began": "100", "title": "n2"}
    marks = (FindingSignature("FEN601", ("n2",), 100, 3, ""),)
    seen, history = DetectedIncident(details, marks, lasts=True, due=0.0, losses=losses), IncidentHistory()
    events = history.enter([seen]) + history.enter([seen._replace(lasts=False)])
    assert [f"{event.what} {event.details['title']}" for event in events] == ["new n2", "update n3", "resolved n3"]
