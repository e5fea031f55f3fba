"""What the customer is asked to send: each thing once, one command a line, with the node to run it on."""

import os
import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import facts
from pcmklog.report.data.collecting import expand_requests
from pcmklog.report.data.missing_files import list_missing_inputs
from pcmklog.report.data.result import WITHOUT_LOGS
from pcmklog.state.questions.answers import LogRequest, request_logs
from tests.support.cluster_logs import CONF
from tests.support.logs import COROSYNC_START, corosync, loaded, text
from tests.support.reports import analyze_briefly

AT = 1793613600.0  # 2026-11-02 10:00:00 UTC


def open_questions(*commands):
    answers = [
        {"question": f"Question {n}?", "verdict": "unknown", "text": "Not in this log.", "collect": command}
        for n, command in enumerate(commands, 1)
    ]
    return [{"kind": "node", "node": "node2", "title": "node2 was lost at 10:00:00", "answers": answers}]


def test_logs_that_answer_several_questions_are_asked_for_once(tmp_path):
    store = loaded(tmp_path, {"node1/corosync.log": text(corosync(0, COROSYNC_START))})
    asked = open_questions(request_logs("<DC>", AT), request_logs("<other nodes>", AT), request_logs("node2", AT))
    asked += open_questions(request_logs("<DC>", AT + 2))
    (row,) = list_missing_inputs(store, [], asked)
    assert row["what"] == "the logs of all nodes from Nov 2 09:50:00 to 10:05:00"
    assert re.fullmatch(r"node2 was lost at 10:00:00[^?]* Question 1\? Question 2\?", row["why"])
    assert expand_requests(store, [row], [], ["node1", "node2"])["collect_steps"] == [
        {
            "on": "any node",
            "commands": [
                'crm_report --from "<year>-11-02 09:50:00" --to "<year>-11-02 10:05:00" --nodes "node1 node2"'
            ],
        }
    ]


@pytest.mark.parametrize(
    ("names", "asked"), [(("node1", "$(reboot)", "`reboot`"), "node1"), (('a";reboot;"',), "<nodes>")]
)
def test_a_name_from_a_log_runs_nothing_in_a_command(tmp_path, names, asked):
    store = loaded(tmp_path, {"node1/corosync.log": text(corosync(0, COROSYNC_START))})
    assert expand_requests(store, [{"collect": LogRequest(names)}], [], [])["collect"].endswith(f'--nodes "{asked}"')


def test_each_command_has_a_line_and_the_node_where_the_failure_was(tmp_path):
    (tmp_path / "log").write_text(
        "".join(
            f"Nov 22 10:{minute}:05 a pacemaker-controld[2]: notice: Result of start operation for {name} on a: error\n"
            for minute, name in ((10, "db"), (30, "db"), (50, "web"))
        )
    )
    report = analyze([tmp_path / "log"])
    (commands,) = (step["commands"] for step in report["collect_steps"] if step["on"] == "a")
    assert [re.search(r"'(\w+)_start", command)[1] for command in commands] == ["db", "web"]
    assert not re.search(";|--force", report["collect"])


def collected(tmp_path, **logs):
    """What a report asks for whose nodes logged a loss of node3, each as its own clock showed it."""
    for name, stamp in logs.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "messages").write_text(
            f"{stamp} {name} corosync[100]:   [TOTEM ] A new membership (192.0.2.1:20) was formed. Members left: 3\n"
            f"{stamp} {name} corosync[100]:   [TOTEM ] Failed to receive the leave message. failed: 3\n"
            f"{stamp} {name} pacemaker-controld[200]:  notice: Node node3 state is now lost\n"
        )
    return analyze_briefly([tmp_path])["collect"]


def test_crm_report_is_given_the_times_that_the_clocks_of_the_nodes_show(tmp_path):
    command = collected(tmp_path, node1="2026-11-02T10:00:00+05:30", node2="2026-11-02T10:00:00+05:30")
    assert command.startswith('crm_report --from "2026-11-02 09:50:00" --to "2026-11-02 10:')


def test_where_the_clocks_differ_the_node_that_is_asked_works_the_times_out(tmp_path):
    command = collected(tmp_path, node1="2026-11-02T10:00:00+05:30", node2="2026-11-02T04:30:00+00:00")
    assert command.startswith("""crm_report --from "$(date -d '2026-11-02 04:20:00 UTC' '+%F %T')" --to "$(date """)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "days_later", "year"),
    [("messages", 1, "2026"), ("messages", 40, "<year>"), ("messages-20261103", 40, "2026")],
)
def test_a_year_enters_a_command_only_if_the_file_bears_it_out(tmp_path, name, days_later, year):
    (tmp_path / name).write_text(
        "Nov  2 10:00:00 a pacemaker-fenced[1]:  notice: Operation reboot of b by a for c@a.1: OK\n"
    )
    os.utime(tmp_path / name, (AT + days_later * 86400,) * 2)
    report = analyze([tmp_path], page=False)
    assert report["collect"].startswith(f'crm_report --from "{year}-11-02 09:50:00" --to "{year}-11-02 10:05:00"')
    assert report["nodes"][0]["clock"]["year_proof"].startswith("assumed") == (year == "<year>")


def test_an_assumed_zone_enters_no_command(tmp_path):
    (tmp_path / "date").write_text(
        "Last updated: Mon Nov  2 10:00:00 2026\nCurrent DC: node1 - partition with quorum\n"
    )
    command = collected(tmp_path, node1="Nov  2 10:00:00", node2="Nov  2 12:00:00")
    assert command.startswith('crm_report --from "2026-11-02 09:50:00" --to "2026-11-02 12:05:00"')


def test_the_log_of_a_quiet_node_is_not_asked_for_again(tmp_path):
    logs = {"node1/messages": "2026-11-02T10:00:00Z node1 corosync[1]: [QUORUM] Members[2]: 1 2\n"}
    logs |= {"node2/messages": "2026-11-02T10:00:00Z node2 cron[1]: session opened\n", "node1/corosync.conf": CONF}
    (row,) = list_missing_inputs(loaded(tmp_path, logs), [], [])
    assert (row["what"], row["collect"]) == ("the logs of node3", LogRequest(("node3",), AT - 600, AT + 300))


def test_the_error_of_a_fence_plugin_is_quoted_and_not_asked_for(tmp_path):
    lines = (
        "stonith-ng: [4]: info: stonith_device_register: Added 'power' to the device list (1 active devices)",
        "external/libvirt(power)[7]: [8]: ERROR: Failed to get status for xen+ssh://host",
        "external/libvirt(power)[7]: [9]: error: Identity file /root/key not accessible: No such file or directory.",
        "crmd: [5]: info: LRM operation power_monitor_5000 (call=5, rc=1, cib-update=7, confirmed=false) unknown error",
    )
    (tmp_path / "log").write_text("".join(f"Dec 14 20:07:36 a {line}\n" for line in lines))
    report = analyze([tmp_path / "log"], page=False)
    assert any("Identity file" in one["title"] for one in report["findings"] if one["code"] == "RSC803")
    assert "output of the agent" not in str(report["lacks"])


def test_a_node_without_a_name_is_not_asked_for(tmp_path):
    (tmp_path / "log").write_text(
        "Nov  2 10:00:00 a corosync[1]:   [TOTEM ] A new membership (192.0.2.1:20) was formed. Members left: 3\n"
        "Nov  2 10:00:00 a corosync[1]:   [TOTEM ] Failed to receive the leave message. failed: 3\n"
    )
    report = analyze([tmp_path / "log"])
    assert report["findings"]
    assert "--nodes" not in (report["collect"] or "")


def test_without_a_time_crm_report_is_given_the_beginning_that_it_needs(tmp_path):
    (tmp_path / "status").write_text("Node node2 (2): UNCLEAN (offline)\n")
    assert analyze_briefly([tmp_path])["collect"].startswith(
        """crm_report --from "$(date -d '7 days ago' '+%F %T')" --to"""
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", ["x;reboot", "$(reboot)", "`reboot`"])
def test_a_resource_or_node_of_any_name_runs_nothing_in_a_command(tmp_path, name):
    (tmp_path / "log").write_text(
        f"Nov 22 10:00:01 a pacemaker-controld[2]:  error: Result of stop operation for {name} on a: Timed Out\n"
        f"Nov 22 10:00:01 a pacemaker-controld[2]:  error: Result of start operation for {name} on a: not installed\n"
        f"Nov 22 10:00:02 a pacemaker-controld[2]:  notice: Node {name} state is now lost\n"
        f"Nov 22 10:00:03 a pacemaker-fenced[1]:  notice: Requesting peer fencing (reboot) targeting {name}\n"
    )
    report = analyze([tmp_path / "log"])
    commands = [answer["collect"] or "" for case in report["questions"] for answer in case["answers"]]
    commands += [report["collect"], *re.findall("`([^`]+)`", " ".join(one["advice"] for one in report["findings"]))]
    assert len(commands) > 6
    quoted = r"""'[^']*'|"[^"$`]*\""""
    for command in commands:
        assert name not in re.sub(quoted, "", command)


def test_the_logs_of_proxmox_ve_come_from_its_journal(root):
    report = analyze([root / "sample_logs" / "rules/SYS955" / "bad-proxmox" / "pve3"])
    assert report["collect"].startswith("journalctl --since ")
    assert report["collect_steps"][0]["on"] == "each node"
    assert "crm_report" not in str([report["lacks"], report["questions"]])


def test_no_fencing_device_is_run_by_crm_resource(tmp_path):
    (tmp_path / "log").write_text(
        "Nov 22 10:00:01 a pacemaker-fenced[1]:  notice: Added 'power' to device list (1 active device)\n"
        "Nov 22 10:00:05 a pacemaker-controld[2]:  notice: Result of start operation for power on a: error\n"
    )
    report = analyze([tmp_path / "log"])
    assert "output of the agent" in str(report["lacks"])
    assert "--force-" not in report["collect"] + report["findings"][0]["advice"]


def test_a_configuration_without_logs_is_no_incomplete_bundle(tmp_path):
    (tmp_path / "corosync.conf").write_text(
        "totem {\n  version: 2\n}\nnodelist {\n node {\n ring0_addr: 192.0.2.1\n name: n1\n nodeid: 1\n }\n}\n"
    )
    report = analyze([tmp_path / "corosync.conf"])
    assert report["findings"] == []
    assert "has no logs" in report["postmortem"]["summary"][0]["text"]
    assert "parsed" not in " ".join(facts.describe_coverage(report))
    assert report["postmortem"]["actions"][0].startswith("Add the logs of the nodes")


def test_a_status_without_faults_that_names_no_node_is_a_result(tmp_path):
    (tmp_path / "status.txt").write_text("Quorum information\n------------------\nQuorate:          Yes\n")
    report = analyze([tmp_path / "status.txt"])
    assert (report["verdict"]["summary"], report["postmortem"]["result"]) == (f"{WITHOUT_LOGS}.", WITHOUT_LOGS)
