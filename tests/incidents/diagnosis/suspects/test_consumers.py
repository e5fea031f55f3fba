"""A limit that was reached is told once, with the unit that may use it up; so is a busy mount."""

import pytest

from tests.incidents.diagnosis.scenes import VOLUME, operate, tell
from tests.support.diagnosis import line
from tests.support.documents import read_summary
from tests.support.paths import ROOT
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow


def test_two_failures_at_one_limit_get_its_steps_once():
    report = sample_report(ROOT / "sample_logs/lab/service_failure/connections_used_up/billing-logs.tar.xz")
    screen = read_summary(report)
    assert len(report["incidents"]) == 2
    assert "too many clients" in screen
    assert screen.count("Raise max_connections") == screen.count("systemctl stop invoice-workers.service") == 1
    assert "invoice-workers.service was started" in screen


def test_a_unit_that_runs_and_names_a_busy_mount_is_a_clue(tmp_path):
    told = tell(
        tmp_path,
        line(100, "systemd[1]: Starting index.service - Index /srv/shop/goods..."),
        line(101, "systemd[1]: Started audit.service - Audit of /srv/shopping."),
        line(102, "systemd[1]: Started remote.service - Copy of /srv/shop.", "n1"),
        line(103, "systemd[1]: Starting count.service - Count /srv/shop..."),
        line(104, "systemd[1]: Finished count.service - Count /srv/shop."),
        *operate(
            2000, "stop", "error", "Filesystem(volume)[9]: ERROR: umount: /srv/shop: target is busy.", resource="volume"
        ),
        resources=VOLUME,
    )
    (clue,) = told.said("clue")
    assert clue.startswith("index.service ")
    assert clue.endswith(" /srv/shop")
    assert "If index.service is keeping /srv/shop busy" in told.steps
