"""The condition of a node over time, which the timeline and the pictures share."""

import pytest

from pcmklog.state.nodes.conditions import track_node_views


def track(*states):
    return [
        (since, until, view.condition) for since, until, view in track_node_views(("a", *one) for one in states)["a"]
    ]


@pytest.mark.parametrize(
    ("values", "condition"),
    [
        ({"daemon.messaging": "running"}, "up"),
        ({"daemon.heartbeat": "running"}, "up"),
        ({"daemon.messaging": "running", "quorum": "no"}, "inquorate"),
        ({"quorum": "yes"}, "quorate"),
        ({"daemon.messaging": "failed", "quorum": "yes"}, "down"),
        ({"daemon.messaging": "unknown", "quorum": "unknown"}, "unknown"),
        ({"daemon.messaging": "running", "quorum": "yes", "fencing": "pending"}, "fencing"),
        ({"daemon.messaging": "killed", "fencing": "fenced"}, "fenced"),
    ],
)
def test_the_aspects_make_one_condition(values, condition):
    assert track(*((aspect, value, 0, 9) for aspect, value in values.items())) == [(0, 9, condition)]


def test_a_state_ends_even_if_none_follows_it():
    assert track(("quorum", "yes", 0, 3), ("quorum", "no", 5, 9)) == [
        (0, 3, "quorate"),
        (3, 5, "unknown"),
        (5, 9, "inquorate"),
    ]


def test_a_state_that_begins_with_the_last_line_is_kept():
    assert track(("daemon.messaging", "running", 0, 9), ("daemon.messaging", "stopped", 9, 9)) == [
        (0, 9, "up"),
        (9, 9, "down"),
    ]
