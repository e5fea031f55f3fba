"""A finding names only what had a part in it, and its commands have their values."""

import pytest

from tests.support.shop import LOST, analyze_shop, controller, corosync, fence, start_shop


def list_titles(report, code):
    return [one["title"] for one in report["findings"] if one["code"] == code]


def test_the_winner_of_a_fence_race_was_not_being_fenced(tmp_path):
    request = controller(100, "n1", "Requesting fencing (reboot) of node n2")
    report = analyze_shop(
        tmp_path, request, *fence(100), controller(110, "n2", "State transition S_POLICY_ENGINE -> S_IDLE")
    )
    assert "n1 tried to fence n2 at 10:01:40, and was fenced by that node." in list_titles(report, "FEN601")
    assert "No: n1 was fenced first, and n2 ran on." in str(report["questions"])


def test_the_request_for_the_logs_of_a_node_has_the_times_of_the_bundle(tmp_path):
    report = analyze_shop(
        tmp_path, *(controller(at, "n1", "Node n2 state is now member") for at in range(20, 90)), nodes=("n1",)
    )
    (advice,) = (str(one["advice"]) for one in report["findings"] if one["code"] == "LOG001")
    assert "2026-11-02 09:55:00" in advice


@pytest.mark.parametrize("is_split", [True, False])
def test_the_survivor_of_a_split_may_be_the_node_without_a_network(tmp_path, is_split):
    alone = [
        corosync(322, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        corosync(322, "n1", "[TOTEM ] Failed to receive the leave message. failed: 2"),
        corosync(322, "n1", "[QUORUM] Members[1]: 1"),
    ]
    report = analyze_shop(tmp_path, *LOST, *(alone if is_split else ()), *start_shop(326, "n2"))
    impact = " ".join(one["text"] for one in report["postmortem"]["incidents"][0]["impact"])
    assert ("If it was n2, clients may not have reached" in impact) == is_split
