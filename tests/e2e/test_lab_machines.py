"""What the scorer does not check in the cases of nodes with kernels."""

import pytest

from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.score.runner import render_output

pytestmark = [pytest.mark.slow, pytest.mark.needs("journalctl")]


def load_report(case):
    return sample_report(*SAMPLES.glob(f"lab/{case}_*/*-logs.tar.xz"))


def test_a_file_system_is_not_named_after_its_journal():
    (title,) = (finding["title"] for finding in load_report("k02")["findings"] if finding["code"] == "SYS959")
    assert "file system sda on mail1" in title


def test_the_id_by_which_dlm_asks_for_fencing_is_no_further_node():
    assert "--history 1" not in str(load_report("k05"))


def test_downtime_may_have_begun_with_the_pause_of_the_machine():
    outages = [outage for service in load_report("k06")["services"] for outage in service["outages"]]
    assert min(outage["down_earliest"] for outage in outages).startswith("2026-12-28T10:38:3")


@pytest.mark.parametrize("case", [f"{day}_{step}" for day in ("k07", "k08") for step in range(1, 6)])
def test_a_healthy_reboot_or_switchover_has_no_fault_and_a_short_summary(case):
    lines = render_output(load_report(case)).screen.splitlines()
    assert "No faults found" in lines
    assert len(lines) <= 15
