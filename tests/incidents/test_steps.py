"""Where a startup or shutdown is stuck, the report says on what; where the cause is known, its first step mends it.

Each paragraph of `stuck.txt` has a promise, what is to be said (`+ `) and what is not (`- `), and the lines.
"""

import os
import re
from pathlib import Path

import pytest

from pcmklog.analyze import analyze
from tests.support.paths import ROOT
from tests.support.reports import sample_report

WRITTEN = 1_798_000_000  # late in 2026
PASTES = [part.splitlines() for part in Path(__file__).with_name("stuck.txt").read_text().split("\n\n")]
FIRST_STEPS = {
    "ORD101/bad": "systemctl start corosync pacemaker",
    "ORD103/bad-cmap-retries": "systemctl start corosync pacemaker",
    "ORD103/bad-corosync-soon-after": "`chkconfig corosync on` `chkconfig pacemaker on`",
    "ORD103/bad-waited": "systemctl enable corosync pacemaker",
    "ORD107/bad-cman-died": "Correct /etc/cluster/cluster.conf",
    "ORD107/bad-no-quorum-in-time": "waiting for their votes",
    "ORD107/bad-sbd-trigger": "SBD_SYNC_RESOURCE_STARTUP",
    "ORD108/bad-cannot-shut-down": "whether fs has really stopped on node1",
    "ORD108/bad-stop-sigterm-timed-out": "TimeoutStopSec",
    "ORD109/bad-during-stop": "killed pacemakerd",
    "ORD110/bad-cman-corosync-running": "chkconfig corosync off",
    "ORD110/bad-cman-restarted-too-early": "service cman start",
    "ORD112/bad": "CMAN_QUORUM_TIMEOUT",
    "ORD112/bad-stop-of-cman-first": "must stop Pacemaker first",
    "ORD113/bad-network-manager": "chkconfig NetworkManager off",
    "ORD113/bad-sbd-message": "message node1 clear",
    "FRK202/bad": "yum reinstall pacemaker",
    "FRK202/bad-chdir": "WorkingDirectory",
    "FRK207/bad-adopted-in-part": "has since been restarted",
    "FRK207/bad-foreign-process": "the process that holds the socket",
    "FRK210/bad-watchdog-timeout": "stonith-watchdog-timeout --delete",
    "FRK210/bad-watchdog-too-short": "twice the value of SBD_WATCHDOG_TIMEOUT",
    "VER302/bad": "set `ver: 1`",
    "VER303/bad": "chkconfig pacemaker off",
    "VER308/bad": "Set `ver:`",
    "VER309/bad-build-without-cman": "built for this stack",
    "VER309/bad-plugin-under-cman": "Remove the `service { name: pacemaker }` block",
    "VER313/bad": "the block if it is missing",
}


def list_actions(report):
    return [" ".join(step.split()) for one in report["postmortem"]["incidents"] for step in one["actions"]]


def describe(report):
    said = [f"{one['severity']} {one['code']} {one['title']}" for one in report["findings"]]
    for incident in report["incidents"]:
        said.append(f"headline: {incident['event']}")
        said += (f"{one['role']}: {one['text']}" for one in (incident["diagnosis"] or {}).get("statements", ()))
    return "\n".join([*said, *(f"step {n}: {step}" for n, step in enumerate(list_actions(report), 1))])


@pytest.mark.slow
@pytest.mark.parametrize("paste", PASTES, ids=lambda paste: paste[0])
def test_a_stuck_sequence(tmp_path, paste):
    claims = [line for line in paste if line.startswith(("+ ", "- "))]
    (tmp_path / "log").write_text(re.sub(r"(?m)^(?=\d\d:\d\d:)", "Mar 12 ", "\n".join(paste[1 + len(claims) :])) + "\n")
    os.utime(tmp_path / "log", (WRITTEN, WRITTEN))
    said = describe(analyze([tmp_path / "log"], jobs=1, page=False))
    assert claims
    assert [claim for claim in claims if (claim[2:] in said) != (claim[0] == "+")] == [], said


@pytest.mark.slow
@pytest.mark.parametrize(("sample", "words"), FIRST_STEPS.items())
def test_the_first_step_mends_the_cause_that_a_finding_states(sample, words):
    assert words in list_actions(sample_report(ROOT / "sample_logs/rules" / sample))[0]


@pytest.mark.slow
def test_lockspaces_that_were_left_are_listed_before_the_guide_is_named():
    look, goal, *_ = list_actions(sample_report(ROOT / "sample_logs/rules/ORD107/bad-uncontrolled-lockspace"))
    assert "`dlm_tool ls`" in look
    assert re.match(r"Make sure that .* node1 .* explain restart-with-dlm", goal)


@pytest.mark.slow
def test_a_pacemaker_that_was_left_out_is_started_and_then_enabled():
    start, enable = list_actions(sample_report(ROOT / "sample_logs/rules/ORD104/bad"))
    assert start.endswith("`service pacemaker start`")
    assert enable.endswith("`chkconfig pacemaker on`")


def test_the_state_of_a_unit_proves_the_year_of_the_lines_below_it(tmp_path):
    (tmp_path / "log").write_text(
        "# systemctl status pacemaker\nActive: deactivating (stop-sigterm) since Tue 2019-06-04 08:00:00 UTC; 9s ago\n"
        "Jun 04 08:00:01 n1 pacemakerd[9]:  notice: Shutting down Pacemaker\n"
    )
    assert not analyze([tmp_path / "log"], page=False)["postmortem"]["assumed"]


def test_a_pacemaker_that_a_boot_left_out_is_enabled(tmp_path):
    boot = [
        "14:10:00 {0} kernel: Linux version 6.1.0-18-amd64 (builder@host) #1 SMP",
        "14:10:10 {0} corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up",
        "14:10:10 {0} corosync[40]:   [QUORUM] Using quorum provider corosync_votequorum",
        "14:10:11 {0} corosync[40]:   [QUORUM] Members[2]: 1 2",
        "14:10:11 {0} corosync[40]:   [MAIN  ] Completed service synchronization, ready to provide service.",
    ]
    later = {
        "n1": [
            "14:10:12 n1 pacemakerd[48]:  notice: Starting Pacemaker 2.1.5",
            "14:10:35 n1 pacemaker-controld[55]:  notice: State transition S_TRANSITION_ENGINE -> S_IDLE",
            "14:25:35 n1 pacemaker-controld[55]:  notice: State transition S_IDLE -> S_POLICY_ENGINE",
        ],
        "n2": ["14:25:40 n2 systemd[1]: Started Session 4 of User root."],
    }
    for node, lines in later.items():
        (tmp_path / node).mkdir()
        (tmp_path / node / "messages").write_text("".join(f"Mar 12 {line.format(node)}\n" for line in boot + lines))
    start, enable = list_actions(analyze([tmp_path], page=False))
    assert start.endswith("`systemctl start pacemaker`")
    assert enable.endswith("`systemctl enable pacemaker`")


def test_a_log_that_begins_just_before_a_kill_is_not_asked_for(tmp_path):
    lines = [
        (0, "systemd[1]: Started Session 1 of user root."),
        (11, "systemd[1]: haproxy.service: Main process exited, code=killed, status=9/KILL"),
        (18, "pacemaker-controld[91]:  notice: Result of monitor operation for haproxy on n1: not running"),
        *((59, f"systemd[1]: Started Session {number} of user root.") for number in range(2, 99)),
    ]
    log = "".join(f"2026-11-02T10:00:{second:02}.100000+00:00 n1 {text}\n" for second, text in lines)
    (tmp_path / "syslog").write_text(log)
    (incident,) = analyze([tmp_path], jobs=1, page=False)["postmortem"]["incidents"]
    (search,) = re.findall(r"`journalctl [^`]*`", " ".join(incident["actions"]))
    assert "-t kernel" in search
