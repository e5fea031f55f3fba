"""The steps for a cluster with the Corosync plugin fit its `ver:` setting, and leave a healthy Corosync running."""

import re
import shutil

import pytest

from pcmklog.pipeline import examine
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow


def list_steps(sample):
    (path,) = SAMPLES.glob(f"*/{sample}.tar.*")
    return sample_report(path)["postmortem"]["incidents"][0]["actions"]


def test_a_double_start_offers_no_change_of_ver_on_one_node():
    steps = list_steps("pacemakerd-beside-v0")
    assert "chkconfig pacemaker off" in steps[0]
    assert all("all nodes" in step and "migrate-to-ver-1" in step for step in steps if "ver: 1" in step)


@pytest.mark.parametrize("sample", ["pacemakerd-fork-fails", "fork-failed"])
def test_the_list_of_leftover_daemons_omits_corosync(sample):
    (pattern,) = re.findall(r"grep -E '([^']+)'", "\n".join(list_steps(sample)))
    processes = ["corosync", "pacemakerd", "/usr/lib64/heartbeat/cib", "/usr/lib64/heartbeat/lrmd"]
    assert [process for process in processes if not re.search(pattern, process)] == ["corosync"]


def test_a_node_that_changes_to_ver_0_restarts_only_corosync():
    commands = re.findall(r"`service (\w+ \w+)`", "\n".join(list_steps("unknown-ver")))
    assert commands == ["corosync restart"]


@pytest.mark.parametrize(("own_ver", "stack"), [("0", "plugin-v0"), ("1", "plugin-v1"), ("2", "plugin-v1")])
def test_the_restart_follows_a_valid_ver_or_else_the_peer_with_ver_1(tmp_path, own_ver, stack):
    bundle = shutil.copytree(RULE_SAMPLES / "VER308/bad", tmp_path / "bundle")
    file = bundle / "node2/corosync.conf"
    file.write_text(file.read_text().replace("ver: 2", f"ver: {own_ver}"))
    (finding,) = (own for own in examine([bundle], jobs=1, select=["VER308"]).findings if own.code == "VER308")
    (goal,) = (goal for step in finding.steps for goal in step.goals)
    assert goal.get("stack") == stack
