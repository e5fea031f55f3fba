"""Failures that were declared from outside, resources and properties that were deleted, and remote nodes' logs."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.html import page as html
from tests.support.cluster_logs import daemon, files, healthy, started
from tests.support.logs import bundle, corosync, pacemaker_stop

RESOURCES = "/cib/configuration/resources"


def report(folder, logs):
    return analyze([bundle(folder, files(healthy() + logs))], jobs=1, page=False)


def faults(found, family="RSC"):
    return [one for one in found["findings"] if one["code"].startswith(family)]


def diff(at, epoch, *edits):
    lines = [f"Diff: --- 0.{epoch - 1}.0 2", f"Diff: +++ 0.{epoch}.0 (null)", *edits]
    return [daemon(at + n / 1000, "based", text, level="info") for n, text in enumerate(lines)]


def failed(at, node="node1", task="monitor", result="not running", by="node1"):
    return daemon(at, "controld", f"Result of {task} operation for vip on {node}: {result}", by)


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    [
        failed(100, task="asyncmon", result="Error occurred (Simulated failure)"),
        daemon(100, "schedulerd", "Processing failed op asyncmon for vip on node1: unknown error (1)"),
        daemon(100, "controld", "LRM operation vip_asyncmon_0 (call=0, rc=1, cib-update=9, confirmed=false) "
               "unknown error"),
        daemon(100, "attrd", "Setting fail-count-vip#asyncmon_0[node1]: (unset) -> 1"),
    ],
    ids=["3.0", "scheduler of 1.1", "controller of 1.1", "fail count"],
)  # fmt: skip
def test_a_failure_that_was_declared_from_outside_is_told_as_such(tmp_path, line):
    found = report(tmp_path, [started(30, "node1"), line])
    (fault,) = faults(found)
    assert (fault["code"], fault["node"]) == ("RSC803", "node1")
    assert "vip was declared failed on node1 from outside the cluster" in fault["title"]
    assert "crm_resource --fail" in fault["explanation"]
    assert "gave this reason" not in str(found["questions"])


def test_a_declared_failure_in_status_output_is_no_failed_start(tmp_path):
    (tmp_path / "status.txt").write_text(
        "Cluster Summary:\n  * Stack: corosync\n  * Last updated: Sat Dec 26 01:54:20 2026\n\n"
        "Failed Resource Actions:\n  * vip_asyncmon_0 on node1 'error' (1): call=59, status='complete', "
        "exitreason='Simulated failure', last-rc-change='Sat Dec 26 01:54:12 2026', queued=0ms, exec=0ms\n"
    )
    (fault,) = faults(analyze([tmp_path], jobs=1, page=False))
    assert fault["code"] == "RSC803"
    assert "was declared failed" in fault["title"]


@pytest.mark.slow
def test_the_recovery_of_a_declared_failure_is_its_outage(tmp_path):
    logs = [started(30, "node1"), failed(100, task="asyncmon", result="Error occurred (Simulated failure)")]
    logs += [daemon(101, "controld", "Requesting local execution of stop operation for vip on node1")]
    found = report(tmp_path, [*logs, started(102, "node1", "stop"), started(105, "node1")])
    assert "vip was down for 4 seconds" in found["impact"][0]["text"]


RECOVERED = [started(30, "node1"), failed(100), started(100.2, "node1", "stop"), started(101, "node1")]
DELETIONS = {
    "diff": diff(103, 5, f"-- {RESOURCES}/primitive[@id='vip']"),
    "3.0": [daemon(103, "schedulerd", "Removed resource vip is active on node1 and will be stopped when possible")],
    "2.1": [daemon(103, "schedulerd", "Detected active orphan vip running on node1", level="warning")],
}


@pytest.mark.slow
@pytest.mark.parametrize("deletion", DELETIONS.values(), ids=DELETIONS)
@pytest.mark.parametrize("later", [[started(700, "node2")], []], ids=["created again", "gone"])
def test_a_deleted_resource_is_not_unavailable(tmp_path, deletion, later):
    found = report(tmp_path, [*RECOVERED, *deletion, started(103.1, "node1", "stop"), *later])
    (outage,) = found["impact"]
    assert "then ran on node1" in outage["text"]


@pytest.mark.slow
def test_the_page_does_not_list_a_deleted_resource_as_unavailable(tmp_path):
    logs = [started(30, "node1"), *DELETIONS["diff"], started(103.1, "node1", "stop")]
    page = html.render(analyze([bundle(tmp_path, files(healthy() + logs))], jobs=1))
    table = page.partition('id="services"')[2].partition("</table>")[0]
    assert "in incidents" not in table
    assert "Removed from the configuration" in table


@pytest.mark.slow
def test_the_outage_of_a_failed_resource_ends_with_its_deletion(tmp_path):
    logs = [*RECOVERED[:3], *diff(200, 5, f"-- {RESOURCES}/primitive[@id='vip']"), started(900, "node2")]
    sentence = report(tmp_path, logs)["impact"][0]["text"]
    assert "10:03:20" in sentence
    assert sentence.endswith("The service was then removed from the configuration.")


def test_a_resource_that_was_put_into_a_group_was_not_deleted(tmp_path):
    edits = [f"-- {RESOURCES}/primitive[@id='vip']", f'++ {RESOURCES}:  <group id="g"/>', '++    <primitive id="vip"/>']
    logs = [*RECOVERED[:3], *diff(200, 5, *edits), started(900, "node2")]
    assert "then ran on node2" in report(tmp_path, logs)["impact"][0]["text"]


@pytest.mark.slow
def test_a_resource_that_fails_to_start_when_it_is_created_again_is_down(tmp_path):
    logs = [started(30, "node1"), *DELETIONS["diff"], started(103.1, "node1", "stop")]
    found = report(tmp_path, [*logs, failed(700, task="start", result="error")])
    assert "vip went down at 10:11:40" in found["impact"][0]["text"]


@pytest.mark.slow
@pytest.mark.parametrize(("is_deleted", "severity"), [(False, "info"), (True, "critical")])
def test_maintenance_mode_ends_when_its_property_is_deleted(tmp_path, is_deleted, severity):
    changes = ["m doing create maintenance-mode=true", "deletion of nvpair[@id='m']"][: 1 + is_deleted]
    logs = [
        daemon(50 + n, "controld", f"Transition 3 aborted by {what}: Configuration change")
        for n, what in enumerate(changes)
    ]
    logs += [*pacemaker_stop(100), daemon(100.2, "controld", "1 resource was active at shutdown", level="error")]
    assert [(one["code"], one["severity"]) for one in faults(report(tmp_path, logs))] == [("RSC807", severity)]


@pytest.mark.slow
def test_a_link_is_up_again_when_knet_uses_it_again(tmp_path):
    lines = [
        (10, "[KNET  ] rx: host: 2 link: 0 is up"),
        (100, "[KNET  ] link: host: 2 link: 0 is down"),
        (145, "[KNET  ] link: Resetting MTU for link 0 because host 2 joined"),
        (216, "[KNET  ] rx: host: 2 link: 0 is up"),
    ]
    logs = corosync(0, lines) + corosync(300, [(0, "[KNET  ] pmtud: Global data MTU changed to: 1397")], "node2")
    (link,) = faults(report(tmp_path, logs), "MEM404")
    assert link["title"].endswith("it was up again at 10:02:25.")


@pytest.mark.slow
@pytest.mark.parametrize(("others", "is_lacking"), [((), False), (("far2",), True)], ids=["one", "two at once"])
def test_the_logs_of_a_remote_node_are_those_of_the_host_that_accepted_it(tmp_path, others, is_lacking):
    logs = [daemon(40, "remoted", "Remote client connection accepted", "node2"), failed(100, "far1")]
    for name in ("far1", *others):
        logs += [daemon(40.2, "controld", f"Announcing Pacemaker Remote node {name}", level="info")]
    assert any("far1" in one["what"] for one in report(tmp_path, logs)["lacks"]) == is_lacking
