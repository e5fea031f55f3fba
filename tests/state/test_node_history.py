"""Whether a node is back, on plain values."""

from math import inf

import pytest

from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.nodes.absences import Absence
from pcmklog.state.nodes.history import ControllerSpan, Logged, NodeHistory, NodeStatus
from pcmklog.state.nodes.returns import Returns, Sign
from pcmklog.state.sequences.coverage import Coverage
from pcmklog.state.sequences.gaps import Gap

WHOLE = Coverage({"a": ((0, 900),)})
WITH_GAP = Coverage({"a": ((0, 150), (400, 900))}, {"a": (Gap(150, 400),)})
STOPPED = [ControllerSpan(0, 100, is_running=True), ControllerSpan(100, 900, is_running=False)]


@pytest.mark.parametrize(("silent_since", "back"), [(99, 130), (115, 98)], ids=["cut short", "ran on"])
def test_a_boot_before_the_result_of_a_fencing_counts_if_the_node_ran_on(silent_since, back):
    returns = Returns([Sign(98, 1, "boot"), Sign(130, 2, "boot", silent_since=silent_since)])
    assert returns.find_after_fencing(asked=90, fenced=100).ts == back
    assert returns.find_boot(50, inf, fenced=100).ts == back


def test_a_boot_counts_from_its_beginning():
    returns = Returns([Sign(160, 1, "boot", took=60)])
    assert (returns.find_boot(50, 110).event, returns.find_boot(50, 90)) == (1, None)


def test_a_lost_node_is_back_for_the_peer_that_has_it_again():
    returns = Returns([Sign(100, 4, "joined", "b"), Sign(120, 6, "corosync"), Sign(130, 7, "joined", "c")])
    assert (returns.find_join("b", 100, 5), returns.find_join("c", 100, 5).ts) == (None, 130)


def test_pacemaker_shows_a_join_of_which_the_line_of_corosync_is_missing():
    returns = Returns([Sign(100.5, 6, "reported", "b"), Sign(130, 7, "reported", "b")])
    assert returns.find_join("b", 100, 5).ts == 130


@pytest.mark.parametrize(
    "witness",
    [
        {"returns": Returns([Sign(200, 7, "corosync")])},
        {"returns": Returns([Sign(200, 7, "joined", "b")])},
        {"work": [Logged(200, 7)]},
        {"last_lines": [Logged(200, 7)]},
    ],
)
def test_each_witness_shows_that_a_node_is_back(witness):
    assert NodeHistory("a", **witness).is_back(100, 300) == Fact.yes(7)


@pytest.mark.parametrize(
    ("coverage", "fact", "status"), [(WHOLE, Fact.no(), "offline"), (WITH_GAP, UNKNOWN, "unknown")]
)
def test_silence_proves_something_only_where_the_logs_cover_it(coverage, fact, status):
    history = NodeHistory("a", controller=STOPPED, coverage=coverage)
    assert history.is_back(100, 500) == history.is_pacemaker_back(100) == fact
    assert history.find_status(500).status == status


@pytest.mark.parametrize(("taken", "status"), [(50, "offline"), (300, "online")])
def test_status_output_counts_unless_a_later_change_is_logged(taken, status):
    history = NodeHistory("a", absences=[(100, Absence("a", "lost", 100, 100, 110, None, None))])
    assert history.find_status(500, NodeStatus("online", taken)).status == status
