"""An outage belongs to the fault that prolonged it, and lasts only as long as the logs prove."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.report.text import full_text
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.resources.tables import list_outages
from tests.support.cluster_logs import CONF, PRIMARY, daemon, files, healthy, ring, started
from tests.support.logs import COROSYNC_START, COROSYNC_STOP, bundle, corosync, loaded, pacemaker_start, pacemaker_stop
from tests.support.paths import ROOT
from tests.support.reports import sample_report

TWO_NODES = CONF.replace(" node {\n  name: node3\n  nodeid: 3\n  ring0_addr: 192.0.2.3\n }\n", "")
CIB = """<cib epoch="5" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9"><configuration>
<crm_config/><nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
<resources><primitive id="vip" class="ocf" provider="site" type="widget"/></resources><constraints/>
</configuration></cib>
"""
REFUSAL = [
    COROSYNC_START[0],
    (0.1, "[MAIN  ] parse error in config: No multicast port specified"),
    (0.2, "[MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445."),
]


def stop_node(at, node):
    return [*pacemaker_stop(at, node), *corosync(at + 1, COROSYNC_STOP[1:], node)]


def calculate(at, number):
    inputs = f"/var/lib/pacemaker/pengine/pe-input-{number}.bz2"
    return daemon(at, "schedulerd", f"Calculated transition {number}, saving inputs in {inputs}")


def test_the_outage_of_a_reboot_belongs_to_the_failed_start_of_the_other_node(tmp_path):
    logs = [*healthy(), started(30, "node1"), *stop_node(60, "node2"), *ring(62, "node1", "d", ["node1"])]
    logs += corosync(120, REFUSAL, "node2", pid=41)
    logs += [*stop_node(600, "node1"), started(600.2, "node1", "stop")]
    logs += [*corosync(700, [*COROSYNC_START, (0.5, PRIMARY)], "node1", pid=42), *ring(700.4, "node1", "f", ["node1"])]
    logs += [*pacemaker_start(702), started(730, "node1")]
    [incident] = examine([bundle(tmp_path, files(logs, TWO_NODES))]).incidents
    assert [(outage.resource, round(outage.seconds)) for outage in incident.outages] == [("vip", 130)]


def test_the_outage_of_a_standby_belongs_to_the_failed_start_of_the_other_node(tmp_path):
    logs = [*healthy(), started(30, "node1"), *stop_node(60, "node2"), *ring(62, "node1", "d", ["node1"])]
    logs += corosync(120, REFUSAL, "node2", pid=41)
    logs += [daemon(600, "schedulerd", "node1 is in standby mode", level="info"), calculate(600.1, 8)]
    logs += [started(600.2, "node1", "stop"), calculate(612, 9), started(613, "node1")]
    [incident] = examine([bundle(tmp_path, files(logs, TWO_NODES))]).incidents
    assert [(outage.resource, round(outage.seconds)) for outage in incident.outages] == [("vip", 13)]


@pytest.mark.parametrize(("result", "shortest"), [("error | rc=1", 1), ("not running | rc=7", 21)])
def test_a_service_with_a_failed_check_may_have_run_until_the_fencing(tmp_path, result, shortest):
    said = [
        (100, "controld", f"Result of monitor operation for vip on node2: {result} call=10 key=vip_monitor_10000"),
        (119.9, "attrd", "Setting load[node2]: 0 -> 1"),
    ]
    fencing = [
        (100.1, "schedulerd", "Cluster node node2 will be fenced: vip failed there"),
        (100.2, "fenced", "Requesting peer fencing (reboot) targeting node2 | id=154d0bb0 state=querying"),
        (120, "fenced", "Operation 'reboot' targeting node2 by node1 for x.65@node1: OK (complete) | id=154d0bb0"),
    ]
    logs = [*healthy(), started(30, "node2"), *(daemon(*line, "node2") for line in said)]
    logs += [*(daemon(*line) for line in fencing), *ring(123, "node1", "d", ["node1"]), started(121, "node1")]
    [outage] = list_outages(loaded(tmp_path, files(logs, TWO_NODES) | {"node1/cib.xml": CIB}))
    assert round(outage.ended - outage.latest) == shortest


@pytest.mark.parametrize("is_split", [False, True])
def test_a_node_that_corosync_still_lists_is_not_separated(tmp_path, is_split):
    logs = [
        *healthy(),
        daemon(100, "schedulerd", "Cluster node node2 is unclean: peer is no longer part of the cluster"),
    ]
    logs += ring(100, "node2", "d", ["node2"]) if is_split else []
    logs += [daemon(300, "attrd", "Setting load[node1]: 0 -> 1")]
    logs += corosync(300, [(0, "[KNET  ] pmtud: Global data MTU changed to: 1397")], "node2")
    states = find_node_states(loaded(tmp_path, files(logs, TWO_NODES)))
    assert ("node2" in states and states["node2"].state == "separated") == is_split


def test_the_title_counts_all_daemons_that_were_killed():
    report = sample_report(ROOT / "sample_logs/bundles/plugin-v0-child-killed.tar.bz2")
    assert full_text.render(report).startswith("6 cluster daemons were killed on `node2`.")
