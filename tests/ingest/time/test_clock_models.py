"""Beyond its sync points, a clock drifts no further than they show."""

import pytest

from pcmklog.ingest.time.sync.clock_models import PiecewiseDrift

DAY = 86400.0


@pytest.mark.parametrize("at", [-DAY, 11 * DAY])
def test_the_jitter_of_two_close_sync_points_is_no_rate(at):
    clock = PiecewiseDrift([(0.0, 0.02), (7.0, 0.0), (10 * DAY, 0.0), (10 * DAY + 7, 0.02)])
    assert abs(clock.compute_offset(at)) < 0.05


def test_a_steady_drift_goes_on():
    assert PiecewiseDrift([(0.0, 0.0), (900.0, 0.9), (1000.0, 1.0)]).compute_offset(1500.0) == pytest.approx(1.5)


def test_a_slew_that_has_ended_is_not_repeated():
    assert PiecewiseDrift([(0.0, 5.0), (900.0, 0.0), (1000.0, 0.0)]).compute_offset(1500.0) == 0.0
