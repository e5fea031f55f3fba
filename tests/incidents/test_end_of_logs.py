"""What a report says about the end of an incident agrees with the last lines of the logs."""

from pcmklog.incidents.findings.tables import get_time_of_effect
from pcmklog.pipeline import examine, explain
from tests.support.consistency import require_consistent
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, examine_once
from tests.support.time_invariants import list_times_after_logs

ROUTINE = "chronyd[8]: Selected source 192.0.2.1"
PLUGIN = "corosync[36]:   [pcmk  ] notice: pcmk_shutdown:"
QUORUM = "corosync[90]:   [QUORUM]"


def write_log(folder, lines, until):
    """Write one file with some lines, each a second, a node and a text, and with routine lines up to a second."""
    routine = [(at, "node1", ROUTINE) for at in (*range(0, until, 2), until)]
    ordered = sorted([*routine, *lines], key=lambda line: line[0])
    text = "".join(
        f"2026-03-02T10:{at // 60:02}:{at % 60:02}.000000+00:00 {node} {said}\n" for at, node, said in ordered
    )
    return bundle(folder, {"messages": text})


def test_a_shared_file_covers_each_host_and_the_recovery_has_its_logged_time(tmp_path):
    lines = [
        (0, "node1", f"{QUORUM} Members[2]: 1 2"),
        (0, "node2", f"{QUORUM} Members[2]: 1 2"),
        (300, "node1", f"{QUORUM} This node is within the non-primary component and will NOT provide any services."),
        (300, "node1", f"{QUORUM} Members[1]: 1"),
        (400, "node1", f"{QUORUM} This node is within the primary component and will provide service."),
        (400, "node1", f"{QUORUM} Members[2]: 1 2"),
    ]
    report = require_consistent(analyze_briefly([write_log(tmp_path, lines, 403)], jobs=1))
    assert [node["span"] for node in report["nodes"]] == [report["bundle"]["span"]] * 2
    assert report["incidents"][0]["recovered"] == "2026-03-02T10:06:40.000Z"

    report["incidents"][0]["recovered"] = "2026-03-02T10:07:10.000Z"
    assert len([*list_times_after_logs(report)]) == 1


def test_a_stalled_shutdown_ends_when_it_is_complete(tmp_path):
    texts = [
        (10, "corosync[36]:   [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service."),
        (10, "corosync[36]:   [pcmk  ] info: spawn_child: Forked child 46 for process crmd"),
        (100, "corosync[36]:   [SERV  ] Unloading all Corosync service engines."),
        (100, f"{PLUGIN} Shuting down Pacemaker"),
        *((at, f"{PLUGIN} Still waiting for crmd (pid=46, seq=6) to terminate...") for at in (130, 160, 190)),
        (200, f"{PLUGIN} Shutdown complete"),
        (200, "corosync[36]:   [MAIN  ] Corosync Cluster Engine exiting with status 0 at main.c:187."),
    ]
    report = analyze_briefly([write_log(tmp_path, [(at, "node1", text) for at, text in texts], 200)], jobs=1)
    stall = next(finding for finding in report["findings"] if finding["code"] == "ORD108")
    incident = next(incident for incident in report["incidents"] if stall["id"] in incident["findings"])
    assert stall["title"].endswith("The shutdown was complete at 10:03:20.")
    assert (incident["open"], incident["recovered"]) == (False, "2026-03-02T10:03:20.000Z")


def test_a_shutdown_stalls_when_its_stop_times_out():
    findings = {finding.code: finding for finding in examine_once(SAMPLES / "lab/shutdown/slow_squid_stop").findings}
    assert findings["ORD108"].at < findings["RSC801"].at - 10
    assert abs(get_time_of_effect(findings["ORD108"]) - findings["RSC801"].at) < 1


def list_end_states(folder, until):
    lines = [(0, "node1", f"{QUORUM} Members[2]: 1 2")]
    for pid, at in enumerate(range(100, 250, 30), 500):
        texts = (
            f"warning: pacemaker-controld[{pid}] terminated with signal 9 (Killed)",
            "notice: Respawning pacemaker-controld subdaemon after unexpected exit",
            f"info: Forked child {pid + 1} for process pacemaker-controld",
        )
        lines += [(at, "node1", f"pacemakerd[99]:  {text}") for text in texts]
    done = explain(examine([write_log(folder, lines, until)], jobs=1))
    return [(state.name, state.state.state) for state in done.reports[0].state]


def test_a_node_is_broken_while_its_controller_is_still_being_killed(tmp_path):
    assert list_end_states(tmp_path / "short", 245) == [("node1", "broken pacemaker")]
    assert list_end_states(tmp_path / "long", 400) == []
