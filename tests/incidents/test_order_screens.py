"""First screens on units that were masked, disabled or started by hand, and on restarts within a second."""

import os
from pathlib import Path

import pytest

from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

pytestmark = pytest.mark.slow


def check_screen(path, said, unsaid):
    report = sample_report(path)
    screen = fold(render_screen(report))
    assert [text for text in said if text not in screen] == []
    assert [text for text in unsaid if text in screen] == []


@pytest.mark.parametrize(
    ("name", "said", "unsaid"),
    [
        (
            "quick-restart",
            ["job2 (s4)", "pacemakerd started +1 s +0 s", "+22 s not reached"],
            ["job2 joined", "✗ joined"],
        ),
        ("one-of-two-booted", ["wait for filiale2"], ["lost Corosync", "Not shown to have", "stonith-enabled"]),
        ("pacemaker-disabled", ["because pacemaker was not enabled", "systemctl enable pacemaker"], []),
        (
            "corosync-by-hand",
            ["started outside systemd", "> Corosync started"],
            ["Not established", "reset-failed", "> pacemakerd"],
        ),
        ("stop-timeout-fenced", ["TimeoutStopSec"], ["Make sure that erp-queue"]),
        ("corosync-masked", ["corosync.service had been masked", "systemctl unmask corosync"], ["no failure"]),
        ("pacemaker-masked", ["because pacemaker was masked on n2", "unmask pacemaker"], ["systemctl enable"]),
        ("cluster-disabled", ["had disabled its units"], ["no failure"]),
        ("only-corosync-started", ["Only Corosync was started", "systemctl start pacemaker"], ["systemctl enable"]),
    ],
)
def test_the_screen_names_the_fault_and_its_steps_fit(name, said, unsaid):
    check_screen(SAMPLES / f"daemons/{name}.tar.xz", said, unsaid)


def test_a_unit_that_uses_a_mount_of_the_cluster_does_not_provide_it():
    sample = SAMPLES / "lab/shutdown/backup_holds_mount/erp-logs.tar.xz"
    check_screen(sample, ["nightly-backup.service kept /srv/erp busy"], ["That unit provides", "too early"])


@pytest.mark.skipif(not os.environ.get("PCMKLOG_CORPUS"), reason="needs the corpus")
@pytest.mark.parametrize(
    ("case", "said", "unsaid"),
    [
        ("modern/s02b*", ["Pacemaker stopped kept running", "Corosync asked to stop ✗ +0 s, while"], ["too late"]),
        ("modern/s07b*", ["pcmk-1 went down uncleanly", "whether another node took over"], ["g-web is down"]),
        ("historic/opt3-wrong-nodename", ["clusternode entry for pcmk-2", "correct-node-name"], ["logs of pcmk-two"]),
    ],
)
def test_screens_of_the_corpus(case, said, unsaid):
    check_screen(next(Path(os.environ["PCMKLOG_CORPUS"]).glob(f"{case}/*.tar.*")), said, unsaid)
