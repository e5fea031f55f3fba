"""A site's job that fails again and again is no open question about the cluster."""

import pytest

from pcmklog.incidents.open_lines import is_recurring_harmlessly
from tests.support.shop import analyze_shop


@pytest.mark.parametrize(
    ("times", "faults", "is_routine"),
    [
        ([0, 60, 120], [], True),
        ([0, 60, 120], [70], True),
        ([9000, 9060, 9120], [70], True),
        ([0, 60], [], False),
        ([0, 1, 2, 3, 4], [], False),
        ([65, 125, 185], [70], False),
        ([90, 150, 210], [70], False),
    ],
)
def test_routine_recurs_and_did_not_begin_with_a_fault(times, faults, is_routine):
    assert is_recurring_harmlessly(times, faults) is is_routine


def test_only_units_with_a_tie_to_the_cluster_stay_open(tmp_path):
    tied = {"mariadb.service", "iscsid.service", "chronyd.service", "vip-check.service"}
    failures = [
        (at, "n2", f"systemd[1]: Failed to start {unit} - Some job.")
        for unit in ("census.service", *tied)
        for at in (60, 120, 180)
    ]
    cron = [(at, "n2", "CRON[9]: (root) CMD (true)") for at in range(200, 270)]
    assert {row["text"].split()[3] for row in analyze_shop(tmp_path, *failures, *cron)["open_lines"]} == tied
