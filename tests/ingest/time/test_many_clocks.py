"""Clocks of clusters with many nodes, each of which logs every membership."""

from datetime import UTC, datetime, timedelta
from random import Random

import pytest

from pcmklog.analyze import examine
from pcmklog.ingest.time.sync.drift_fit import fit_drifts
from pcmklog.ingest.time.sync.sync_points import SyncPoint

NODES = [f"node{n}" for n in range(24)]
LATE = 0.003  # seconds by which a node logs a membership sooner or later
APART = 600.0
BEGUN = datetime(2026, 11, 22, 7, tzinfo=UTC)


def moments(seed, rates):
    """What each two nodes have in common: four memberships."""
    random, found = Random(seed), {}
    for n in range(4):
        at = {node: n * APART * (1 + rates.get(node, 0.0)) + random.gauss(0, LATE) for node in NODES}
        events = {node: n * len(NODES) + number for number, node in enumerate(NODES)}
        for node in NODES:
            for peer in NODES:
                if node != peer:
                    point = SyncPoint(at[node], at[node] - at[peer], events[node], events[peer], 0.0, "ring")
                    found.setdefault((node, peer), []).append(point)
    return found


@pytest.mark.parametrize("seed", range(6))
def test_what_many_nodes_log_of_few_memberships_makes_no_clock_drift(seed):
    assert fit_drifts(moments(seed, {}), NODES[0], two=False) == (NODES[0], {})


def test_a_clock_that_drifts_is_found_among_many():
    reference, lines = fit_drifts(moments(1, {"node7": 1e-3}), NODES[0], two=False)
    assert reference == NODES[0]
    assert {node for node, line in lines.items() if line.rate} == {"node7"}
    assert lines["node7"].rate == pytest.approx(1e-3, rel=0.02)


def test_many_nodes_are_aligned_by_what_each_says_of_the_others(tmp_path):
    """Each is compared with a few: all with all would be the cube of them."""
    ahead = {node: 10 * number for number, node in enumerate(NODES[:12])}
    for node, seconds in ahead.items():
        lines = [
            f"{BEGUN + timedelta(minutes=n, seconds=seconds):%b %d %H:%M:%S}.{n}{n}1 {node} pacemaker-controld [51] "
            f"(reap_crm_member)\tinfo: Purged 1 peer with id={n} and/or uname=gone{n} from the membership cache\n"
            for n in range(6)
        ]
        (tmp_path / f"{node}.log").write_text("".join(lines), "utf-8")
    known = examine([tmp_path], jobs=1).store.rows("select node, offset_s from clock order by node")
    offsets = {row.node: row.offset_s for row in known}
    assert {node: offsets[node] - offsets["node0"] for node in ahead} == pytest.approx(ahead, abs=0.05)
