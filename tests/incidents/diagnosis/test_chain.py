"""An outage has two chains, their ends give the steps, and every view has the same ones."""

import re

import pytest

from pcmklog.analyze import why
from pcmklog.incidents.causes import chain
from pcmklog.incidents.causes.moves.fencing.waits import measure_wait
from pcmklog.incidents.causes.questions import WhyFenced
from pcmklog.report.text import full_text
from pcmklog.state.fencing.requests import FencingRow
from tests.support.diagnosis import BOUND, line, report_of, said, start
from tests.support.documents import cut_section, read_narrative

CONTROLLER = "pacemaker-controld[117]:  notice: "
FAILED_MONITOR = f"{CONTROLLER}Result of monitor operation for shop on n2: not running"
LOST = (
    line(1990, "corosync[5]:   [TOTEM ] A new membership (2.9) was formed. Members left: 1"),
    line(1990, "corosync[5]:   [TOTEM ] Failed to receive the leave message. failed: 1"),
    line(1990, f"{CONTROLLER}Node n1 state is now lost"),
    line(1995, "pacemaker-fenced[9]:  notice: Operation 'reboot' targeting n1 by n2 for pacemaker-controld.117@n2: OK"),
)


def texts(incident, part):
    return " ".join(f"{entry['text']} {entry['quote']}" for entry in incident[part])


@pytest.mark.slow
def test_the_loss_of_a_node_is_only_the_trigger_of_a_start_that_fails_elsewhere(tmp_path):
    (incident,) = report_of(tmp_path, *LOST, *start(2000, "error", BOUND))["postmortem"]["incidents"]
    assert "n1" in texts(incident, "trigger")
    assert "Address already in use" in texts(incident, "cause")
    assert [entry["finding"] for entry in incident["cause"]] == [None]


@pytest.mark.slow
def test_a_failed_monitor_heads_its_failed_restart_and_is_not_its_cause(tmp_path):
    report = report_of(tmp_path, *start(100, "ok"), line(1995, FAILED_MONITOR), *start(2000, "error"))
    (incident,) = report["postmortem"]["incidents"]
    assert "shop failed on n2" in incident["failure"][0]["text"]
    assert "could not be started" in texts(incident, "worse")
    assert texts(incident, "cause").startswith("No reason was found in the logs of n2")


@pytest.mark.slow
def test_the_step_is_for_now_while_the_service_is_down_and_a_fix_once_it_runs_there_again(tmp_path):
    (down := tmp_path / "a").mkdir()
    (back := tmp_path / "b").mkdir()
    (open_,) = report_of(down, *start(2000, "error", BOUND))["postmortem"]["incidents"]
    (over,) = report_of(back, *start(2000, "error", BOUND), *start(2100, "ok"))["postmortem"]["incidents"]
    assert (len(open_["now"]), open_["fix"]) == (2, [])  # the repair by hand, and the cleanup
    assert (over["now"], len(over["fix"])) == ([], 1)
    assert over["actions"] == over["fix"]


def test_commands_are_those_of_the_shell_that_people_used(tmp_path):
    typed = line(100, "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/sbin/pcs resource enable wiki")
    report = report_of(tmp_path, typed, *start(2000, "error", BOUND))
    assert "`pcs resource cleanup shop`" in report["postmortem"]["incidents"][0]["now"][-1]


@pytest.mark.slow
def test_summary_why_and_the_sentences_of_watch_have_the_same_cause(tmp_path):
    report = report_of(tmp_path, *LOST, *start(2000, "error", BOUND))
    (incident,), answer = report["postmortem"]["incidents"], why([tmp_path], "shop")["incident"]
    for part in ("trigger", "cause"):
        assert texts(answer, part) == texts(incident, part) != ""
    assert answer["now"] == incident["now"]
    brief = report["incidents"][0]["brief"]
    assert brief[1] == f"Cause: {read_narrative(report, 'cause_sentences')}"
    assert incident["cause"][0]["quote"] in brief[1]
    assert "dropped out of the cluster because" not in brief[1]  # the error of n2 explains only the failed start


def test_an_error_that_gives_its_reason_needs_no_grounds(tmp_path):
    (incident,) = report_of(tmp_path, *start(2000, "error", BOUND))["postmortem"]["incidents"]
    assert incident["grounds"] == []


@pytest.mark.slow
def test_every_incident_on_the_screen_has_its_cause_and_its_step(tmp_path):
    lines = []
    for number in range(8):
        failed = start(300 + 300 * number, "error", BOUND.replace("8443", f"84{number}0"))
        lines += (one.replace("shop", f"shop{number}") for one in (*failed, *start(320 + 300 * number, "ok")))
    screen = full_text.render(report_of(tmp_path, *(one.replace("widgetd[700]:", "shop[7]:") for one in lines)))
    rows = re.findall(r"i\d \S+ (shop\d) .*? already in use", cut_section(screen, "All incidents"))
    assert rows == [f"shop{number}" for number in range(8)]
    ports = re.findall(r"sport = :(\d+)", cut_section(screen, "What to do"))
    assert sorted(ports) == [f"84{number}0" for number in range(8)]


@pytest.mark.usefixtures("allow_internal_errors")
def test_a_move_that_fails_leaves_a_note_and_the_other_links(tmp_path, monkeypatch):
    def break_down(_case, _question):
        raise KeyError("x")

    monkeypatch.setitem(chain.MOVES, WhyFenced, (break_down,))
    report = report_of(tmp_path, *start(2000, "error", BOUND))
    assert said(report, "cause")
    assert [note["text"] for note in report["unread"]] == ["It failed: KeyError: 'x'"]


def attempt(tried, outcome):
    empty = dict.fromkeys(FencingRow._fields)
    return FencingRow(**empty | {"target": "n1", "tried": tried, "ended": tried + 5, "outcome": outcome})


@pytest.mark.parametrize(
    ("attempts", "wait"),
    [
        ([attempt(100, "failed"), attempt(160, "succeeded")], (100, 65)),
        ([attempt(100, "failed"), attempt(110, "failed")], (100, None)),
        ([attempt(100, "failed"), attempt(106, "succeeded")], None),
        ([attempt(100, "succeeded")], None),
    ],
    ids=["long", "to-the-end", "short", "no-failure"],
)
def test_a_failed_fencing_is_the_cause_only_if_the_recovery_waited_long(attempts, wait):
    found = measure_wait(attempts)
    assert (found and (found[0].tried, found[1])) == wait


def test_a_failure_with_a_reason_keeps_the_cause_and_its_failed_restart_has_a_step_too(tmp_path):
    crashed = line(1993, "widgetd[600]: ERROR: accept: Too many open files")
    lines = *start(100, "ok"), crashed, line(1995, FAILED_MONITOR), *start(2000, "error", BOUND)
    report = report_of(tmp_path, *lines)
    assert "Too many open files" in said(report, "cause")[0]
    assert "Address already in use" in said(report, "worse")[0]
    assert report["postmortem"]["incidents"][0]["now"][-2].startswith("Free port 8443")
