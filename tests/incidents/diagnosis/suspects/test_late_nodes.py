"""Which unit kept Corosync from starting."""

import pytest

from pcmklog.incidents.causes.suspects.ordering.dependencies import select_holder
from pcmklog.model import Line
from pcmklog.state.host.boots.units import UnitChange


@pytest.mark.parametrize(("start", "is_blamed"), [(100.0, True), (60.0, False), (130.0, False), (5.0, False)])
def test_corosync_has_to_start_upon_the_end_of_the_unit(start, is_blamed):
    steps = [
        (0.0, "sync.service", "starting"),
        (100.0, "sync.service", "finished"),
        (start, "corosync.service", "starting"),
        (start + 1, "corosync.service", "started"),
    ]
    changes = [UnitChange(ts, "n3", unit, "", action, Line(1, 1)) for ts, unit, action in steps]
    assert bool(select_holder(sorted(changes, key=lambda one: one.ts), 20.0)) is is_blamed
