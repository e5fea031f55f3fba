"""The trigger follows the chain that Pacemaker logs, and what made an outage worse is told apart from its cause."""

import pytest

from tests.support.diagnosis import line, report_of, said, start

CONTROLLER, SCHEDULER = "pacemaker-controld[117]:  notice: ", "pacemaker-schedulerd[116]:  notice: "
INPUT = "/var/lib/pacemaker/pengine/pe-input-2.bz2"


def ran(second, command, node="n1"):
    return line(second, f"sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/sbin/{command}", node)


def plan(second, number, *actions):
    """What the scheduler logs of one transition."""
    calculated = f"Calculated transition {number}, saving inputs in {INPUT}"
    return [line(second, f"{SCHEDULER}{text}") for text in (*actions, calculated)]


def ended(second, number, incomplete=0, result="Complete"):
    counts = f"Complete=4, Pending=0, Fired=0, Skipped=0, Incomplete={incomplete}"
    return line(second, f"{CONTROLLER}Transition {number} ({counts}, Source={INPUT}): {result}")


MOVE = "Actions: Move       shop     ( n1 -> n2 )"


def triggers(report):
    statements = report["incidents"][0]["diagnosis"]["statements"]
    return [(one["basis"], one["text"]) for one in statements if one["role"] == "trigger"]


@pytest.mark.slow
def test_the_command_that_names_a_node_of_the_plan_is_the_trigger(tmp_path):
    lines = ran(1990, "crm node standby n1"), ran(1991, "crm status"), *plan(1992, 3, MOVE), *start(2000, "error")
    assert triggers(report_of(tmp_path, *lines)) == [("inferred", "ops ran: crm node standby n1")]


def test_a_command_about_something_else_is_no_trigger_however_near(tmp_path):
    lines = ran(1991, "crm resource stop wiki"), *plan(1992, 3, MOVE), *start(2000, "error")
    assert triggers(report_of(tmp_path, *lines)) == []


@pytest.mark.slow
def test_the_chain_leads_back_through_an_interrupted_transition(tmp_path):
    first = ran(1800, "crm node standby n1"), *plan(1801, 3, MOVE), ended(1990, 3, 2, "Stopped")
    again = ran(1991, "crm resource refresh shop"), *plan(1992, 4, "Actions: Start      shop     ( n2 )")
    assert said(report_of(tmp_path, *first, *again, *start(2000, "error")), "trigger") == [
        "ops ran: crm node standby n1"
    ]


@pytest.mark.slow
def test_a_plan_that_was_carried_out_long_before_explains_nothing(tmp_path):
    lines = ran(1000, "crm node standby n1"), *plan(1001, 3, MOVE), ended(1010, 3), *start(2000, "error")
    assert triggers(report_of(tmp_path, *lines)) == []


@pytest.mark.slow
def test_a_shutdown_is_the_trigger_and_its_command_is_preferred(tmp_path):
    lines = *plan(1992, 3, "Scheduling shutdown of node n1", MOVE), *start(2000, "error")
    (plain := tmp_path / "a").mkdir()
    (typed := tmp_path / "b").mkdir()
    assert triggers(report_of(plain, *lines)) == [("logged", "Pacemaker was asked to shut down on n1")]
    assert triggers(report_of(typed, ran(1990, "reboot"), *lines)) == [("inferred", "ops ran: reboot")]


@pytest.mark.slow
def test_a_kill_is_the_cause_only_for_the_process_that_it_names(tmp_path):
    died = line(2000, "pacemakerd[100]:  warning: pacemaker-attrd[115] terminated with signal 9 (Killed)")
    (own := tmp_path / "a").mkdir()
    (other := tmp_path / "b").mkdir()
    assert said(report_of(own, ran(1999, "kill -9 115", "n2"), died), "cause")[1:] == ["ops ran: kill -9 115"]
    assert said(report_of(other, ran(1999, "kill -9 4711", "n2"), died), "cause") == []


@pytest.mark.slow
def test_a_stop_that_times_out_is_counted_with_the_time_it_cost(tmp_path):
    asked = line(2000, f"{CONTROLLER}Requesting local execution of stop operation for shop on n2")
    result = line(2090, "pacemaker-controld[117]:  error: Result of stop operation for shop on n2: Timed Out after 90s")
    (text,) = said(report_of(tmp_path, asked, result), "worse")
    assert text == "the stop of shop timed out after 90 s"


@pytest.mark.slow
def test_failed_fencing_attempts_are_counted_with_the_time_they_cost(tmp_path):
    def attempt(second, result):
        fencer = "pacemaker-fenced[113]:  notice: "
        return [
            line(second, f"{CONTROLLER}Requesting fencing (reboot) targeting node n1"),
            line(second + 9, f"{fencer}Operation 'reboot' targeting n1 by n2 for pacemaker-controld.117@n2: {result}"),
        ]

    failed = "Error occurred (complete)"
    report = report_of(tmp_path, *attempt(2000, failed), *attempt(2010, failed), *attempt(2020, "OK (complete)"))
    assert said(report, "worse") == ["2 attempts to fence n1 failed, which delayed the recovery by 20 s"]
