"""Whether a line is routine: yes, no, or unknown where the log is too short to tell."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.logs.routine import Routine
from pcmklog.state.host.logs.shapes import ShapeHistory

DAY = 86400


def make_history(first, last, lines, quiet_days=0):
    return ShapeHistory("ash", "app", 1, "error", lines, lines, quiet_days, lines, first, last, Line(1, 1), Line(1, 9))


@pytest.mark.parametrize(("logged", "days", "answer"), [(10, 3, "yes"), (10, 2, "no"), (2, 2, "unknown")])
def test_a_daily_line_came_on_three_quiet_days(logged, days, answer):
    assert Routine(since=0, until=logged * DAY).is_daily(days).answer == answer


@pytest.mark.parametrize(("lines", "answer"), [(500, "no"), (4, "yes")], ids=["hourly", "weekly"])
def test_a_line_that_began_long_after_its_log_is_not_daily(lines, answer):
    assert Routine(since=0, until=28 * DAY).is_daily(4, make_history(6 * DAY, 27 * DAY, lines, 4)).answer == answer


@pytest.mark.parametrize(
    ("until", "history", "answer"),
    [
        (600, make_history(30, 570, 10), "yes"),
        (600, make_history(500, 590, 10), "no"),
        (600, make_history(1, 5, 10), "no"),
        (20, make_history(1, 19, 10), "unknown"),
    ],
)
def test_a_steady_line_has_come_since_its_log_began(until, history, answer):
    assert Routine(since=0, until=until).is_steady(history).answer == answer


@pytest.mark.parametrize(
    ("times", "faults", "answer"),
    [
        ([0, 60, 120], [], "yes"),
        ([0, 60, 120], [70], "yes"),
        ([9000, 9060, 9120], [70], "yes"),
        ([0, 60], [], "no"),
        ([0, 1, 2, 3, 4], [], "no"),
        ([65, 125, 185], [70], "no"),
        ([90, 150, 210], [70], "no"),
    ],
)
def test_routine_recurs_and_did_not_begin_with_a_fault(times, faults, answer):
    assert Routine(since=0, until=9999, faults=faults).is_recurring(times).answer == answer


@pytest.mark.parametrize(
    ("boots", "answer"),
    [([(0, 30)], "yes"), ([(900, 930)], "unknown"), ([(800, 830), (900, 930)], "yes"), ([], "unknown")],
)
def test_an_error_of_a_boot_is_routine_if_it_came_twice_or_no_fault_followed(boots, answer):
    assert Routine(faults=[1000]).is_usual_at_boot(boots).answer == answer


def test_good_runs_tell_only_of_the_programs_that_logged_in_them():
    routine = Routine(good={"ready"}, programs={"app"})
    assert routine.is_in_good_runs("ready", "app").is_yes
    assert routine.is_in_good_runs("no disk", "app").is_no
    assert routine.is_in_good_runs("no disk", "backup").is_unknown


@pytest.mark.parametrize(("quiet", "answer"), [({"tick"}, "yes"), ({"tock"}, "no"), ((), "unknown")])
def test_a_line_is_new_only_if_the_quiet_time_has_lines(quiet, answer):
    assert Routine(quiet=quiet).is_in_quiet_times("tick").answer == answer


@pytest.mark.parametrize(("lines", "nodes", "answer"), [(4, 1, "yes"), (2, 2, "yes"), (3, 1, "no")])
def test_a_common_line_came_often_or_on_several_nodes(lines, nodes, answer):
    assert Routine(since=0, until=600).is_common(lines, nodes).answer == answer


def test_without_the_reach_of_the_log_nothing_is_denied():
    assert Routine().is_daily(0).is_unknown
    assert Routine().is_recurring([0]).is_unknown
    assert Routine().is_common(1, 1).is_unknown
