"""The plans for some lab cases give the safe steps, and no step that would do harm."""

import pytest

from tests.support.advised_changes import COMMAND_LINE, ask_commands, list_labelled
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow


def write_plan(case):
    (bundle,) = list_labelled(SAMPLES / "lab" / case)
    incident = ask_commands(bundle).by_command["analyze"]["postmortem"]["incidents"][0]
    return "\n".join(step["text"] for step in incident["plan"])


def test_a_node_with_the_wrong_key_gets_the_key_and_a_restart():
    plan = write_plan("startup/authkey_differs_after_reboot")
    assert COMMAND_LINE.findall(plan)[:2] == [
        "scp -p /etc/corosync/authkey edge3:/etc/corosync/authkey",
        "systemctl restart corosync pacemaker",
    ]
    assert "fenc" not in plan


def test_the_cleanup_of_a_failed_mount_does_not_wait_for_a_restart_of_dlm():
    plan = write_plan("storage/gfs2_too_few_journals")
    repair, cleanup, *_ = COMMAND_LINE.findall(plan)
    assert (repair, cleanup.split()[:4]) == ("gfs2_jadd -j 1 /srv/oak", ["crm_resource", "--cleanup", "-r", "oak-fs"])
    assert "restart-with-dlm" not in plan


def test_the_missing_node_is_started_before_its_resources_are_managed_again():
    plan = write_plan("placement/left_unmanaged")
    assert plan.index("Start the cluster on kestrel") < plan.index("is-managed=true")
    assert "systemctl start corosync pacemaker" in COMMAND_LINE.findall(plan)


def test_clearing_the_move_of_a_service_that_is_still_down_has_a_caution():
    steps = write_plan("service_start/certificate_without_key")
    assert steps.index("Caution: portal may move") < steps.index("once all services are working")
