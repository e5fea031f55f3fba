"""An order that the diagnosis advises for a promotable clone is about its promotion."""

import pytest

from tests.incidents.diagnosis.scenes import FRONT, SHOP, VOLUME, operate, tell
from tests.rules.checks.cibs import primitive
from tests.support.promotable import WITH_PROMOTED, colocate

pytestmark = pytest.mark.slow

UNREACHED = "widgetd[700]: cannot connect to 192.0.2.50:7000: No route to host"
LATE_ADDRESS = (*operate(2000, "start", "error", UNREACHED), *operate(2020, "start", "ok", resource="front"))
REPLICATED = f'<master id="shops">{SHOP}</master>{FRONT}'
FOLLOWS = colocate("front", "shops", WITH_PROMOTED)


def test_the_address_of_the_primary_is_ordered_after_the_promotion(tmp_path):
    told = tell(tmp_path, *LATE_ADDRESS, resources=REPLICATED, constraints=FOLLOWS)
    assert 'first="shops" first-action="promote" then="front"' in told.steps
    assert not any("front" in cause for cause in told.said("cause"))


def test_that_order_is_not_to_be_reversed(tmp_path):
    order = '<rsc_order id="o" first="shops" first-action="promote" then="front" then-action="start"/>'
    assert "front" not in tell(tmp_path, *LATE_ADDRESS, resources=REPLICATED, constraints=FOLLOWS + order).steps


def test_a_file_system_on_a_promoted_disk_stops_before_the_demotion(tmp_path):
    resources = f'<master id="disks">{primitive("disk", "ocf:linbit:drbd")}</master>{VOLUME}'
    lines = (
        *operate(100, "start", "ok", resource="disk"),
        *operate(110, "start", "ok", resource="volume"),
        *operate(2000, "stop", "error", resource="disk"),
    )
    told = tell(tmp_path, *lines, resources=resources, constraints=colocate("volume", "disks", WITH_PROMOTED))
    assert 'first="disks" first-action="promote" then="volume"' in told.steps
