"""An order that is too weak for a stop is named, and so is one that spreads a failure."""

import pytest

from pcmklog.incidents.causes.suspects.ordering.constraints import list_loose_ties
from tests.incidents.diagnosis.scenes import FRONT, SHOP, VOLUME, read_cib
from tests.support.documents import read_summary
from tests.support.paths import ROOT
from tests.support.reports import sample_report

TOGETHER = "".join(
    f'<rsc_colocation id="{name}-with" rsc="{name}" with-rsc="volume" score="INFINITY"/>' for name in ("front", "shop")
)


@pytest.mark.parametrize(
    ("order", "gaps"),
    [
        ('first="volume" then="shop" symmetrical="false"', ["one-way"]),
        ('first="volume" then="shop" kind="Optional"', ["optional"]),
        ('first="volume" then="front"', ["missing"]),
        ('first="volume" then="shop"', []),
        ('first="shop" then="volume"', []),
    ],
)
def test_only_a_tie_that_does_not_order_the_stops_is_loose(order, gaps):
    cib = read_cib(VOLUME + FRONT + SHOP, f'{TOGETHER}<rsc_order id="order" {order}/>')
    assert [tie.gap for tie in list_loose_ties(cib, "volume", ["front", "shop"])] == gaps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bundle", "claim", "step"),
    [
        ("shutdown/order_not_symmetrical/dms", "docs-then-archive has symmetrical=false", 'symmetrical="true"'),
        (
            "placement/exporter_in_group/orders",
            "only because it starts after metrics",
            "metrics to the end of the group orders",
        ),
    ],
)
def test_the_structure_is_named_and_changed(bundle, claim, step):
    screen = read_summary(sample_report(ROOT / f"sample_logs/lab/{bundle}-logs.tar.xz"))
    assert claim in screen
    assert step in screen
