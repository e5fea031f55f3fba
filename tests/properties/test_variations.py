"""What is found does not depend on names, dates, rotation, copies or other programs; less log accuses no more."""

from itertools import cycle
from operator import itemgetter

import pytest

from tests.properties.trial import list_differences
from tests.properties.variations import CUTS, VARIATIONS
from tests.support.paths import ROOT
from tests.support.selection import pick_distinct

pytestmark = pytest.mark.slow

DEMO = ROOT / "sample_logs/bundles/corosync3-missing-certificate.tar.xz"
OTHERS = sorted(set(DEMO.parent.glob("*.tar.*")) - {DEMO})
NAMES = (*VARIATIONS, *CUTS)
TURNS = [*zip(cycle(OTHERS), (name for name in NAMES for _ in range(2)))]
# The demo has a cause to lose, so it gets every variation; the other samples take turns.
TRIALS = [*((DEMO, name) for name in NAMES), *pick_distinct(TURNS, itemgetter(1))]


@pytest.mark.parametrize(("bundle", "variation"), TRIALS, ids=lambda value: getattr(value, "name", value))
def test_a_variation_changes_no_finding_and_no_cause(bundle, variation):
    assert list_differences(bundle, variation) == []


def test_a_change_of_what_happened_is_noticed(monkeypatch):
    def drop_second_node(files, _report, _random):
        return {name: data for name, data in files.items() if "/web2/" not in name}, {}

    monkeypatch.setitem(VARIATIONS, "node dropped", drop_second_node)
    assert any(text.startswith("lost: RSC802 because of") for text in list_differences(DEMO, "node dropped"))
