"""An episode of a recorded trial is told the same alone and among the others, and each outage is told once."""

from collections import Counter

import pytest

from pcmklog.pipeline import examine
from pcmklog.state.planned import list_interrupted
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once
from tests.support.selection import list_optional
from tools.score.trials.scoring import load_trial
from tools.score.trials.views.rebuilt import cut_out_episode
from tools.score.trials.views.view import LEAD_S

pytestmark = [pytest.mark.slow, pytest.mark.needs("journalctl")]

TRIO = SAMPLES / "trials" / "trio"


@pytest.fixture(scope="module")
def whole():
    return examine_once(TRIO / "trio-logs.tar.xz")


@pytest.fixture(scope="module")
def work(tmp_path_factory):
    return tmp_path_factory.mktemp("trio")


def describe_incidents(done, since, until):
    """Return what does not rest on lines from before the episode, as the start of an outage does."""
    by_id = {one.id: one for one in done.findings}
    return sorted(
        (
            by_id[one.headline].code,
            sorted((row.resource, row.source, row.target, round(row.ended)) for row in one.outages),
            {node: round(at) for node, at in one.returned.items()},
            round(one.recovered or 0),
        )
        for one in done.incidents
        if since <= (one.began or 0) + LEAD_S < until
    )


# Alone, 4 does not show what the paused node ran, 12 recovers 5 s sooner, and a time of 18 rounds to another second.
@pytest.mark.parametrize("number", [1, 3, 9, 14, 17, *list_optional(2, 5, 6, 7, 8, 10, 11, 13, 15, 16, 19)])
def test_an_episode_is_told_the_same_alone(whole, work, number):
    truth = load_trial(TRIO)
    span = [episode["began"]["at"] for episode in truth["episodes"][number - 1 : number + 1]]
    alone = examine([cut_out_episode(TRIO, truth, work, number)], jobs=1)
    assert describe_incidents(alone, *span) == describe_incidents(whole, *span)


def test_an_outage_has_one_incident_at_most_and_one_by_a_fault_has_one(whole):
    owners = Counter(row for one in whole.incidents for row in one.outages)
    assert max(owners.values()) == 1
    assert all(row in owners for row in list_interrupted(whole.store) if row.cause != "stopped")


def test_an_incident_has_nothing_from_after_its_recovery(whole):
    for one in (one for one in whole.incidents if one.outages):
        assert max([*(row.began for row in one.outages), *one.returned.values()]) <= one.recovered
