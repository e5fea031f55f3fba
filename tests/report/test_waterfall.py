"""The waterfall of an incident: which incidents have one, its steps, the broken order, and its table."""

import json

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.logs import COROSYNC_START, COROSYNC_STOP, bundle, corosync, pacemaker_start, pacemaker_stop, text
from tests.support.step_tables import read_rows

CONTROLLER = "pacemaker-controld[65]: notice: "
REFUSED = "cannot reach the broker: connect to 127.0.0.1 port 5672 failed: Connection refused"


def reboot(at, *, is_ordered):
    """The syslog of a reboot in which systemd stops the broker after the resource `app`, or before it."""
    stop = 5 if is_ordered else 0.2
    lines = [
        (0, "systemd-logind[8]: System is rebooting."),
        (stop, "systemd[1]: Stopping Message broker..."),
        (stop + 0.1, "broker[50]: closed the listener on 127.0.0.1:5672"),
        (stop + 0.29, "systemd[1]: broker.service: Deactivated successfully."),
        (stop + 0.3, "systemd[1]: Stopped Message broker."),
        (1, f"{CONTROLLER}Requesting local execution of stop operation for app on node1"),
        (2, f"{CONTROLLER}Result of stop operation for app on node1: {'ok' if is_ordered else f'error ({REFUSED})'}"),
    ]
    lines += [] if is_ordered else [(1.5, f"worker(app)[99]: ERROR: {REFUSED}")]
    return [(at + offset, f"node1 {line}") for offset, line in lines]


def analyze_reboots(folder):
    good = reboot(100, is_ordered=True)
    boot = [(200, "node1 kernel: Linux version 6.1.0 (gcc) #1 SMP")]
    stops = [(at + (at > 100.2) * 3, line) for at, line in pacemaker_stop(100.1)]
    files = {
        "node1/messages": text(good + boot + reboot(600, is_ordered=False)),
        "node1/corosync.log": text(
            corosync(0, COROSYNC_START) + corosync(104, COROSYNC_STOP) + corosync(210, COROSYNC_START, pid=41)
        ),
        "node1/pacemaker.log": text(pacemaker_start(2) + stops + pacemaker_start(212) + pacemaker_stop(600.1)[:1]),
    }
    return analyze([bundle(folder, files)])


@pytest.fixture(scope="module")
def report(tmp_path_factory):
    return analyze_reboots(tmp_path_factory.mktemp("reboots"))


def get_waterfall(report):
    return report["postmortem"]["incidents"][0]["waterfall"]


def list_own_steps(sequence):
    return [(step["step"], step["failed"]) for step in sequence["steps"] if step["step"].startswith("stop of")]


def test_a_needed_unit_and_its_resource_are_steps_of_the_failing_and_of_the_last_good_shutdown(report):
    waterfall = get_waterfall(report)
    assert waterfall["broken"] == [{"first": "stop of app", "then": "stop of broker.service"}]
    assert list_own_steps(waterfall["failing"]) == [("stop of broker.service", False), ("stop of app", True)]
    assert list_own_steps(waterfall["good"]) == [("stop of app", False), ("stop of broker.service", False)]


def test_the_table_marks_the_broken_order(report):
    rows = read_rows(report["postmortem"]["incidents"][0]["step_table"])
    assert rows["> Stop of broker.service"] == ["+5 s", "✗ +0 s, too early"]
    assert rows["Stop of app ended"] == ["+2 s", "✗ +2 s, failed"]


def test_the_page_shows_the_names_in_the_table_as_text(report):
    page = render(json.loads(json.dumps(report).replace("broker.service", "<i>a")), "html")
    assert "Stop of <code>&lt;i&gt;a</code>" in page
    assert "<i>a" not in page


def test_a_failure_after_the_node_has_joined_has_no_waterfall(tmp_path):
    files = {
        "node1/corosync.log": text(corosync(0, COROSYNC_START)),
        "node1/pacemaker.log": text(pacemaker_start(2)),
        "node1/messages": text([(60, f"node1 {CONTROLLER}Result of start operation for app on node1: error")]),
    }
    assert get_waterfall(analyze([bundle(tmp_path, files)])) is None
