"""The first screen of a fault of the stack leads with the first failure, and its steps leave the node working."""

import os
import re
from datetime import datetime

import pytest

from pcmklog.incidents.steps.action import drop_searches, render_step
from pcmklog.report import render
from pcmklog.state.nodes.presence import find_node_states
from tests.support.consistency import list_contradictions
from tests.support.documents import fold, read_narrative
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, examine_once, sample_report
from tests.support.stories import CHILDREN_117
from tools.golden import render_screen

pytestmark = pytest.mark.slow


def report_of(name):
    (path,) = SAMPLES.glob(f"*/{name}.tar.*")
    return sample_report(path)


def screen_of(name):
    return fold(render_screen(report_of(name)))


def told_of(name):
    return report_of(name)["postmortem"]["incidents"][0]


@pytest.mark.parametrize(
    ("name", "opening"),
    [
        ("corosync3-killed-and-fenced", "pcmk-3 was fenced after Corosync exited unexpectedly"),
        ("corosync3-exec-failed", "pcmk-3 cannot run services because pacemaker-attrd .* process limit"),
        ("killed-and-no-forks", "p1 and vip were down after pacemaker-execd was killed on pcmk-2"),
        ("daemon-frozen", "p1 was down .* after pacemaker-based stopped responding on beaver"),
        ("old-release-refused", "pacemaker-controld exited .* because the Pacemaker feature set of fs-old"),
        ("plugin-v0-with-v1", "node2 could not join"),
        ("unit-without-corosync", "pacemakerd .* on spool2 because Pacemaker was started while Corosync"),
        (
            "corosync-emptied",
            "enc3 cannot run services because systemd could not execute /usr/sbin/corosync",
        ),
        ("stop-refused-quorum-ignored", "Pacemaker blocked an attempt to stop Corosync on web1"),
    ],
)
def test_the_title_has_the_first_failure(name, opening):
    assert re.match(opening, told_of(name)["title"]["text"])


@pytest.mark.parametrize(
    ("name", "fact"),
    [
        ("fail-fast", "PCMK_fail_fast is set"),
        ("agent-fork-fails", "pacemakerd could not create a process and aborted on kvm-2"),
        ("stop-refused-then-forced", "a second copy may run there"),
        ("stop-refused-then-forced", "corosync: [CFG ] Node 2 was shut down by sysadmin"),
        ("partition-then-shutdown", "The clock of pcmk-3 was 5.8 s ahead"),
    ],
)
def test_a_main_fact_is_on_the_screen(name, fact):
    assert fact in screen_of(name)


@pytest.mark.parametrize("daemon", CHILDREN_117)
def test_each_kill_of_a_series_is_in_the_timeline(daemon):
    text = fold(render(report_of("plugin-v0-child-killed"), "text"))
    assert re.search(rf"node2 Daemon {daemon} \(PID \d+\) was killed", text)


def test_the_last_lines_of_a_killed_daemon_are_not_those_of_its_successor():
    assert "07:27:11 attrd:" not in screen_of("plugin-v0-child-killed")


@pytest.mark.parametrize(
    ("name", "steps"),
    [
        ("fork-failed", "raise that limit .* Make sure that the daemons .* service corosync start .* ver: 1"),
        ("pacemakerd-fork-fails", "raise that limit .* Make sure that the daemons .* service pacemaker start"),
        ("cib-writer-fork-fails", "raise that limit .* cibadmin --query .* pkill -PIPE"),
        ("respawn-limit", "which user or script killed .* explain hung-shutdown.* restart Pacemaker on zebra"),
        ("agent-fork-fails", "raise that limit .* Make sure that vip .* stopped .* --cleanup"),
        ("stop-refused-then-forced", "start corosync pacemaker .* must stop Pacemaker before Corosync"),
    ],
)
def test_the_steps_repair_and_then_start(name, steps):
    assert re.search(steps, screen_of(name))


@pytest.mark.parametrize(
    ("name", "wrong"),
    [
        ("daemon-frozen", "kill -CONT"),  # it has been replaced
        ("corosync3-killed-and-fenced", "dmesg"),  # the node has rebooted
        ("stop-refused-quorum-ignored", "service pacemaker stop"),  # it has been stopped
        ("daemon-closed-to-others", "0755"),  # Pacemaker has started since
        ("respawn-limit", "had recovered"),
        ("stop-refused-then-forced", "stopped its cluster software"),  # pacemakerd still retries
        ("remote-cut-off", "went down uncleanly"),
        ("agent-fork-fails", "and pacemaker-controld"),  # it only reports the results
        ("plugin-v0-with-v1", "Trigger"),
        ("frozen-device-removed", "a device is configured"),
        ("corosync-emptied", "<resource>"),
    ],
)
def test_nothing_is_said_that_the_logs_refute(name, wrong):
    assert wrong not in screen_of(name)


@pytest.mark.parametrize("name", ["stop-fails-unfenced", "agent-fork-fails"])
def test_a_service_that_could_not_be_stopped_may_still_run(name):
    assert re.search("is blocked and may be down.* possibly still running on", screen_of(name))


def test_an_orderly_stop_is_no_harm_of_another_fault():
    assert [row["severity"] for row in report_of("stop-refused-quorum-ignored")["incidents"]] == ["warning"] * 2
    assert report_of("old-release-refused")["incidents"][0]["services"] == []
    assert len(report_of("partition-then-shutdown")["incidents"]) == 1


@pytest.mark.parametrize("path", sorted((SAMPLES / "daemons").iterdir()), ids=lambda path: path.name)
def test_no_report_contradicts_itself(path):
    assert list_contradictions(sample_report(path)) == []


def test_the_invariants_notice_their_breach():
    report = report_of("respawn-limit")
    told, later = report["postmortem"]["incidents"][0], "2026-12-17T20:11:00Z"
    report["incidents"][0]["recovered"] = later
    told["trigger"] = [told["title"] | {"at": later}]
    told["actions"] = ["On zebra:\n`journalctl --since '2026-12-17 20:09:00'`"]
    found = " ".join(list_contradictions(report))
    assert re.search("after its failure .* has recovered, but pacemaker-attrd .* searches a log", found)


@pytest.mark.parametrize(
    ("name", "said", "unsaid"),
    [
        ("ordering-cycle", "not started at boot on arc2.* enabled archive-prep.* systemd-analyze", "No serious"),
        (
            "alone-until-address",
            "because site-network.service was not ready at boot.*After=site-network",
            "No serious|authkey",
        ),
        ("packaged-file-after-upgrade", "corosync.conf differs on nas2", "nas2 has rejoined|[Bb]oth nodes are online"),
        (
            "newer-feature-set",
            "because the local cib.xml has crm_feature_set 3.21.0.* stop pacemaker .*cib.old",
            "Node update|web2 has rejoined|[Bb]oth nodes are online",
        ),
        ("file-size-limit", "SIGXFSZ.* LimitFSIZE.* systemctl start corosync", "was stopped"),
        ("nothing-started", "were not started at boot on web2.* masked", "Planned work is unfinished"),
        (
            "awaited-node-fails",
            "pacemaker-schedulerd could not be executed .* reinstall",
            "Cause: [^.]*wait_for_all",
        ),
        (
            "needed-unit-times-out",
            "because corosync.service needs san-ready.service .* timed out",
            "cause was not found|No line names",
        ),
        ("file-without-node-ids", "because .*corosync.conf lacks .nodeid.* systemctl start corosync", "Do not reload"),
        ("invalid-local-cib", "because the local cib.xml .* requires=.*cib.old", "live-check|stopped its cluster"),
        ("daemon-reaped", "Kill only pacemakerd on etl-s.* --kill-who=main", "systemctl restart"),
        ("corosync-hung", "pop1 went down uncleanly or hung", "uncleanly at"),
        ("remounted-noexec", "because /opt/lb was remounted with noexec .* remount,exec /opt/lb", "namei"),
        ("older-program-restored", "was overwritten .* ops ran rsync .* reinstall.* its package", "whether the change"),
        ("agent-package-upgraded", "site-agents was changed .* site-agents:all 1.4 2.0 .* spool_dir", "Reinstall"),
        (
            "fenced-by-unseen-peer",
            "What happened:.* pcmk-1 had no quorum .*Impact:",
            "Cause: pcmk-1",
        ),
    ],
)
def test_the_screen_says_what_the_logs_show_and_no_more(name, said, unsaid):
    assert re.search(said, screen_of(name))
    assert not re.search(unsaid, screen_of(name))
    assert list_contradictions(report_of(name)) == []


def test_a_node_with_a_quorum_of_its_own_runs_apart():
    (path,) = SAMPLES.glob("daemons/packaged-file-after-upgrade.*")
    assert find_node_states(examine_once(path).store)["nas2"].state == "separated"


@pytest.mark.parametrize("view", ["text", "postmortem", "md"])
def test_a_standby_after_a_failed_startup_is_no_trigger(view):
    report = sample_report(*SAMPLES.glob("lab/startup/log_folder_removed/*.tar.*"))
    text = fold(render(report, view))
    assert text.index("did not complete its startup") < text.index("standby")
    assert "standby" not in read_narrative(report, "cause") + text.partition("Resource group")[0]
    assert "Trigger" not in text
    assert all(entry["is_exposure"] for entry in report["postmortem"]["incidents"][0]["trigger"])


def test_no_step_searches_a_log_that_the_bundle_has():
    examined = examine_once(SAMPLES / "daemons/corosync-hung.tar.xz")
    store, (fencing,) = examined.store, (finding for finding in examined.findings if finding.code == "FEN601")
    assert drop_searches(store, fencing, fencing.steps[0]).text == ""
    step = render_step(
        store, fencing, "[reads] Look:\n@read-agent-output\n@read-log\n@read-kernel-log", {"node": "pop2"}
    )
    assert step.commands == ("read-kernel-log",)  # a container has none
    assert render_step(store, fencing, "[reads] Look:\n@read-log", {"node": "pop2"}) is None
    assert render_step(store, fencing, "[reads] Look:\n@read-log", {"node": "pop9"}).commands == ("read-log",)


@pytest.mark.parametrize(("age_s", "is_named"), [(0, True), (86400, False)])
def test_a_core_dump_of_that_time_in_the_bundle_is_not_asked_for(tmp_path, age_s, is_named):
    crash, core = "2026-11-22T09:08:13+00:00", tmp_path / "n1/cores/core"
    core.parent.mkdir(parents=True)
    core.write_bytes(b"\x7fELF".ljust(16, b"\0") + b"\x04".ljust(500, b"\0"))
    os.utime(core, (datetime.fromisoformat(crash).timestamp() - age_s,) * 2)
    line = "n1 pacemakerd[90]:  error: pacemaker-schedulerd[104] terminated with signal 6 (Aborted)"
    (tmp_path / "n1/syslog").write_text(f"{crash} {line}\n", "utf-8")
    (finding,) = (finding for finding in analyze_briefly([tmp_path])["findings"] if finding["code"] == "FRK203")
    assert ("n1/cores/core" in finding["advice"]) == is_named
