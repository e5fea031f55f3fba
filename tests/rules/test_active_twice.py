"""RSC806 from the results of operations: what ends a run, and what may run twice."""

import pytest

from pcmklog.state.resources.occupancy import find_double_starts
from tests.support.cluster_logs import daemon, files, healthy, started
from tests.support.logs import loaded


def result(at, node, task, rsc):
    return daemon(at, "controld", f"Result of {task} operation for {rsc} on {node}: not running | rc=7 call=9", node)


@pytest.fixture(scope="module")
def twice(tmp_path_factory):
    """Start each resource on node1, then on node2, without a stop."""
    lines = [*healthy(), started(90, "node1", rsc="other")]
    for rsc in ("plain", "probed", "died", "probed_elsewhere", "pdu"):
        lines += [daemon(24, "schedulerd", f"Actions: Start      {rsc}     ( node1 )")]
        lines += [started(25, "node1", rsc=rsc), started(40, "node2", rsc=rsc)]
    lines += [result(39, "node1", "probe", "probed"), result(39, "node1", "monitor", "died")]
    lines += [result(39, "node2", "probe", "probed_elsewhere")]
    lines += [daemon(23, "fenced", "Added 'pdu' to device list (1 active device)")]
    found, _ = find_double_starts(loaded(tmp_path_factory.mktemp("twice"), files(lines)))
    return {one.resource for one in found}


def test_a_probe_or_monitor_that_finds_nothing_ends_the_run_on_its_own_node(twice):
    assert twice - {"pdu"} == {"plain", "probed_elsewhere"}


def test_a_fence_device_is_never_active_twice(twice):
    assert "pdu" not in twice
