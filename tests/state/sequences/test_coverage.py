"""Silence proves something only where the logs cover the time."""

from math import inf

import pytest

from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.sequences.coverage import Coverage, find_coverage
from pcmklog.state.sequences.gaps import Gap, Work, find_silences
from tests.support.cluster_logs import daemon, files, healthy
from tests.support.logs import corosync, loaded

LINES = [100.0, 200.0, 900.0]
CONFIRMED = "Transition 4 action 7 (vip_start_0 on node2) confirmed: ok | rc=0 call-id=12"


def work(at):
    return Work(at, "operation", "node1", 7)


@pytest.mark.parametrize(("at", "began", "until"), [(50, -inf, 100), (500, 200, 900), (950, 900, inf)])
def test_work_without_a_line_shows_a_gap(at, began, until):
    assert find_silences(LINES, [work(at), work(at + 1)]) == [Gap(began, until, (work(at), work(at + 1)))]


def test_a_node_that_is_quiet_or_logs_its_work_has_no_gap():
    assert find_silences(LINES, []) == find_silences(LINES, [work(98), work(200), work(903)]) == []


def test_the_error_of_the_clocks_makes_no_gap():
    assert find_silences(LINES, [work(220)], error_s=20) == []


def test_the_last_seconds_before_a_reset_are_no_gap_but_the_return_after_it_is():
    assert find_silences(LINES, [work(220)], crashes=[230]) == []
    assert find_silences(LINES, [work(220), work(300)], crashes=[230]) == [Gap(200, 900, (work(300),))]


@pytest.mark.parametrize(
    ("node", "since", "until", "fact"),
    [
        ("a", 100, 200, Fact.yes()),
        ("a", 150, 300, Fact.no(7)),
        ("a", 150, 950, Fact.no(7)),
        ("a", 950, 1100, UNKNOWN),
        ("b", 100, 200, Fact.no()),
    ],
)
def test_a_time_range_is_logged_only_as_a_whole(node, since, until, fact):
    coverage = Coverage({"a": ((100, 200), (900, 1000))}, {"a": (Gap(200, 900, (work(500),)),)})
    assert coverage.is_logged(node, since, until) == fact


def make_logs(*lines, node="node2", resumes=True):
    """Two nodes, of which one logs nothing from 10:01:40 to 10:10:00 but these lines."""
    times = [*range(30, 101), *([600] if resumes else [])]
    own = [daemon(at, "based", "Some chatter", node, "info") for at in times]
    own += [daemon(25, "fenced", "Node node1 state is now member", node)]
    own += [daemon(25, "attrd", "Node node1 state is now member", node)]
    return files([*healthy(), *own, *lines])


def list_gaps(folder, logs, node="node2"):
    gaps = find_coverage(loaded(folder, logs)).list_gaps(node)
    return [(round(gap.until - gap.began), *(one.kind for one in gap.witnesses)) for gap in gaps]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "name", "said"),
    [
        ("operation", "controld", CONFIRMED),
        ("fencing", "fenced", "Operation 'reboot' targeting node3 by node2 for x.65@node1: OK (complete)"),
        ("shutdown", "controld", "Creating shutdown request for node2 (state=S_IDLE)"),
        ("attribute", "attrd", "Setting pingd[node2]: 1000 -> 0 | from node2"),
    ],
)
def test_a_peer_shows_a_gap_between_the_nearest_lines(tmp_path, kind, name, said):
    assert list_gaps(tmp_path, make_logs(daemon(300, name, said))) == [(500, kind)]


def test_a_return_shows_a_gap(tmp_path):
    states = (daemon(at, "fenced", f"Node node2 state is now {to}") for at, to in ((200, "lost"), (300, "member")))
    assert list_gaps(tmp_path, make_logs(*states)) == [(500, "join")]


def test_a_request_shows_a_gap_of_the_dc(tmp_path):
    asked = daemon(300, "controld", "Requesting local execution of start operation for vip on node2", "node2")
    assert list_gaps(tmp_path, make_logs(asked, node="node1"), "node1") == [(500, "request")]


def test_the_log_of_corosync_is_not_expected_to_have_an_operation(tmp_path):
    later = corosync(600, [(0, "[KNET  ] pmtud: Global data MTU changed to: 1397")], "node2")
    assert list_gaps(tmp_path, make_logs(daemon(300, "controld", CONFIRMED), *later, resumes=False)) == []


@pytest.mark.parametrize(("expected", "gaps"), [("member", []), ("down", [(500, "operation")])])
def test_only_a_reset_loses_the_last_lines(tmp_path, expected, gaps):
    said = {
        110: f"Node node2[2] - expected state is now {expected}",
        120: CONFIRMED,
        130: "Node node2 state is now lost",
    }
    assert list_gaps(tmp_path, make_logs(*(daemon(at, "controld", text) for at, text in said.items()))) == gaps
