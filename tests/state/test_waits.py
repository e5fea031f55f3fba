"""The time of an outage goes to what was waited for, and to nothing that merely happened meanwhile."""

from itertools import pairwise
from random import Random

import pytest

from pcmklog.state.resources.activities import Activities, Wait
from pcmklog.state.resources.tables import Outage
from pcmklog.state.resources.waits import select_main_waits, split_outage, sum_by_kind

OUTAGE = Outage(**dict.fromkeys(Outage._fields))._replace(
    resource="web", cause="failed", source="n1", target="n1", is_end_seen=True, seconds=105,
    began=100, noticed=107, stopped=202, requested=202, ended=205,
)  # fmt: skip
OWN = [Wait("operation", 199, 202, "web", "stop"), Wait("operation", 202, 205, "web", "start")]


@pytest.mark.parametrize(
    ("meanwhile", "kind", "is_main"),
    [
        ([Wait("operation", 90, 199, "index", "start")], "operation", True),
        ([Wait("operation", 90, 150, "a", "start"), Wait("operation", 150, 199, "b", "start")], "operation", False),
        ([Wait("operation", 90, 180, "index", "start")], "unexplained", False),
        ([Wait("operation", 90, 300, "index", "start")], "unexplained", False),
        ([Wait("fencing", 108, 199, "n3")], "fencing", True),
        ([Wait("delay", 107, 199), Wait("idle", 50, 199)], "delay", True),
        ([Wait("idle", 108, 199)], "idle", False),
        ([], "unexplained", False),
    ],
)
def test_the_time_before_a_stop_is_no_stop(meanwhile, kind, is_main):
    waits = split_outage(OUTAGE, Activities([*OWN, *meanwhile]))
    assert sum_by_kind(waits) == {"detection": 7, kind: 92, "stop": 3, "restart": 3}
    assert bool(select_main_waits(OUTAGE, waits)) == is_main


@pytest.mark.parametrize("fenced", [105, 122])
def test_the_token_timeout_after_a_fast_fence_device_is_no_wait_for_fencing(fenced):
    outage = OUTAGE._replace(
        cause="node lost", noticed=None, stopped=None, fenced=fenced, requested=122, ended=123, seconds=23
    )
    waits = split_outage(outage, Activities([Wait("fencing", 100, 122, "n1"), Wait("detection", 105, 122, "n1")]))
    assert sum_by_kind(waits) == {"fencing": 5, "detection": 17, "restart": 1}
    assert not select_main_waits(outage, waits)


def test_the_waits_fill_the_outage_without_overlap():
    draw = Random(1)
    for _ in range(200):
        kinds = draw.choices(["operation", "operation", "fencing", "election", "delay", "idle"], k=12)
        begins = draw.choices(range(80, 220), k=12)
        meanwhile = [
            Wait(kind, at, at + draw.choice([0, 1, 5, 40]), draw.choice(["web", "n1", "db"]))
            for kind, at in zip(kinds, begins, strict=True)
        ]
        outage = OUTAGE._replace(stopped=draw.randint(107, 200), fenced=draw.choice([None, 160]))
        waits = split_outage(outage, Activities(meanwhile))
        assert (waits[0].began, waits[-1].ended) == (100, 205)
        assert all(first.began < first.ended == then.began for first, then in pairwise(waits))
