"""The steps for a cluster with the Corosync plugin fit its `ver:` setting, and leave a healthy Corosync running."""

import re

import pytest

from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow


def list_steps(sample):
    (path,) = SAMPLES.glob(f"*/{sample}.tar.*")
    return sample_report(path)["postmortem"]["incidents"][0]["actions"]


def test_a_double_start_offers_no_change_of_ver_on_one_node():
    steps = list_steps("pacemakerd-beside-v0")
    assert "chkconfig pacemaker off" in steps[0]
    assert all("all nodes" in step and "restart-all-nodes" in step for step in steps if "ver: 1" in step)


@pytest.mark.parametrize("sample", ["pacemakerd-fork-fails", "fork-failed"])
def test_the_list_of_leftover_daemons_omits_corosync(sample):
    (pattern,) = re.findall(r"grep -E '([^']+)'", "\n".join(list_steps(sample)))
    processes = ["corosync", "pacemakerd", "/usr/lib64/heartbeat/cib", "/usr/lib64/heartbeat/lrmd"]
    assert [process for process in processes if not re.search(pattern, process)] == ["corosync"]
