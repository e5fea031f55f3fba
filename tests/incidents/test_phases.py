"""The time of a start is no stop, and that of another resource is no restart."""

import pytest

from tests.support.shop import LOST, analyze_shop, controller, fence, result, stop


def start(at, node, rsc, seconds=1, rc=0):
    asked = controller(at, node, f"Requesting local execution of start operation for {rsc} on {node}")
    return [asked, result(at + seconds, node, "start", rsc, rc)]


def measure_parts(folder, *lines):
    return dict(part.values() for part in analyze_shop(folder, *lines)["impact"][0]["parts"])


@pytest.mark.parametrize(("seconds", "name"), [(60, "operation"), (1, "unexplained")])
def test_only_a_start_that_directly_precedes_was_waited_for(tmp_path, seconds, name):
    starts = [*start(325, "n2", "lock", seconds - 0.1), *start(385, "n2", "db"), *start(387, "n2", "vip")]
    assert measure_parts(tmp_path, *LOST, *starts)[name] == pytest.approx(61, abs=0.2)


def test_a_stop_after_a_failed_start_is_part_of_the_restart(tmp_path):
    tried = [result(100, "n1", "monitor", "vip", 7), *stop(101, "n1", "vip"), *start(103, "n1", "vip", 60, rc=1)]
    moved = [*stop(164, "n1", "vip"), *stop(166, "n1", "db"), *start(168, "n2", "db"), *start(170, "n2", "vip")]
    parts = measure_parts(tmp_path, *tried, *moved)
    assert (parts["stop"], parts["restart"]) == (2, 69)


def change_state(at, old, new):
    return controller(at, "n2", f"State transition S_{old} -> S_{new}")


@pytest.mark.slow
def test_each_wait_has_its_times_its_subject_and_its_line(tmp_path):
    election = [change_state(322, "NOT_DC", "ELECTION"), change_state(332, "ELECTION", "INTEGRATION")]
    delay = 332, "n2", "pacemaker-fenced[61]:  notice: Delaying 'reboot' action targeting n1 using pdu for 10s"
    starts = [*start(350, "n2", "index", 100), *start(450, "n2", "db"), *start(451, "n2", "vip")]
    report = analyze_shop(tmp_path, *LOST[:-2], *election, delay, *fence(332, 18), *starts)
    waits = report["impact"][0]["waits"][1:5]
    assert [(wait["name"], wait["subject"], wait["until"][14:19]) for wait in waits] == [
        ("election", None, "05:32"),
        ("delay", "n1", "05:42"),
        ("fencing", "n1", "05:50"),
        ("operation", "index", "07:30"),
    ]
    assert all(wait["evidence"] for wait in waits)
    assert "index" in report["postmortem"]["incidents"][0]["impact"][1]["text"]
