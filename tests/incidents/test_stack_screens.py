"""The first screen of a fault of the stack leads with the first failure, and its steps leave the node working."""

import re

import pytest

from tests.support.consistency import list_contradictions
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

pytestmark = pytest.mark.slow


def report_of(name):
    (path,) = SAMPLES.glob(f"*/{name}.tar.*")
    return sample_report(path)


def screen_of(name):
    return " ".join(render_screen(report_of(name)).split())


def told_of(name):
    return report_of(name)["postmortem"]["incidents"][0]


@pytest.mark.parametrize(
    ("name", "opening"),
    [
        ("corosync3-killed-and-fenced", r"corosync\[\d+\] on pcmk-3 terminated .* was fenced"),
        ("corosync3-exec-failed", "pacemaker-attrd could not be executed on pcmk-3"),
        ("killed-and-no-forks", ".* was killed .* could not create a process"),
        ("daemon-frozen", "pacemaker-based on beaver did not respond"),
        ("old-release-refused", r"fs-old \(feature set 3.16.1\) was refused .* at 20:30:04\. "),
        ("plugin-v0-with-v1", "node2 could not join"),
        ("unit-without-corosync", "Pacemaker on spool2, .* found no running Corosync and gave up after 15 s"),
        ("corosync-emptied", "corosync could not be executed on enc3"),
        ("stop-refused-quorum-ignored", "Corosync on web1 refused to stop"),
    ],
)
def test_the_headline_opens_with_the_first_failure(name, opening):
    assert re.match(opening, told_of(name)["title"]["text"])


@pytest.mark.parametrize(
    ("name", "fact"),
    [
        ("plugin-v0-child-killed", "attrd, pengine, lrmd, stonith-ng, cib and crmd on node2"),
        ("fail-fast", "PCMK_fail_fast is set"),
        ("agent-fork-fails", "pacemakerd on kvm-2 could not create a process and aborted"),
        ("stop-refused-then-forced", "a second copy may run there"),
        ("stop-refused-then-forced", "Proof corosync: [CFG ] Node 2 was shut down by sysadmin"),
        ("partition-then-shutdown", "The clock of pcmk-3 was 5.8 s ahead"),
    ],
)
def test_a_main_fact_is_on_the_screen(name, fact):
    assert fact in screen_of(name)


@pytest.mark.parametrize(
    ("name", "steps"),
    [
        ("fork-failed", "raise the limit .* End the daemons .* service corosync start .* change to `ver: 1`"),
        ("pacemakerd-fork-fails", "raise the limit .* End the daemons .* service pacemaker start"),
        ("cib-writer-fork-fails", "raise the limit .* systemctl restart pacemaker"),
        ("respawn-limit", "who or which script killed .* systemctl restart pacemaker"),
        ("agent-fork-fails", "raise the limit .* Make sure that vip is down .* --cleanup"),
        ("stop-refused-then-forced", "start corosync pacemaker .* Pacemaker has to be stopped before Corosync"),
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
    assert re.search("is blocked and may be down.* may still run on", screen_of(name))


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
