"""On random clusters, the services that an edit of the CIB names are those that Pacemaker's scheduler interrupts."""

import pytest

from tests.support.random_repairs import REPAIRS, compare_repair

pytestmark = [pytest.mark.slow, pytest.mark.needs("crm_simulate", "cibadmin", "crm_attribute", "crm_resource")]
SEEDS = range(3)
MAX_FALSE_SHARE = 0.15


@pytest.mark.parametrize("fault", REPAIRS)
def test_every_interrupted_resource_is_named(fault):
    for seed in SEEDS:
        result = compare_repair(seed, fault)
        assert result.interrupted <= result.named, (seed, result.text)


def test_few_resources_are_named_without_need():
    """Without stickiness, the load of the nodes breaks ties, and the forecast names every possible move."""
    results = [compare_repair(seed, fault) for seed in SEEDS for fault in REPAIRS]
    decided = [result for result in results if result.is_sticky and "could not be predicted" not in result.text]
    named = sum(len(result.named) for result in decided)
    false = sum(len(result.named - result.interrupted) for result in decided)
    assert named >= len(REPAIRS)
    assert false <= MAX_FALSE_SHARE * named
