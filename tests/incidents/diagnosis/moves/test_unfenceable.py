"""A fencing that found no device is followed to the setting behind it."""

import pytest

from tests.incidents.diagnosis.scenes import (
    SHOP,
    ask_for_fencing,
    end_fencing,
    form_ring,
    operate,
    start_corosync,
    tell,
)
from tests.rules.checks.cibs import ban, primitive

pytestmark = pytest.mark.slow

LOST = (
    *start_corosync(50, "n1"),
    *start_corosync(50, "n2"),
    *form_ring(2949, "n1", "1", " left: 2"),
    *operate(100, "start", "ok"),
    *ask_for_fencing(2950, "n1", "n2"),
    end_fencing(2951, "n1", "n2", "Error occurred (No fence device)"),
)


def make_device(hosts, meta=None):
    return primitive("pdu", "stonith:fence_apc", {"pcmk_host_list": hosts} if hosts else {}, meta)


@pytest.mark.parametrize(
    ("device", "constraints", "cause", "step"),
    [
        (make_device("n1 n2", {"target-role": "Stopped"}), "", "pdu is disabled", "--parameter-value Started"),
        (make_device("n1 n2"), ban("pdu", "n1", "away"), "pdu may not be used by n1 (away)", 'id="away"'),
        (make_device("n1 n3"), "", "n2 is not in the host list or map", "'n1 n3 n2'"),
        (make_device("n1"), "", "n2 is not in the host list or map", "of the device that can fence it"),
        (make_device(""), "", "the fencing of n2 failed", "pcmk_host_map=n2:PLUG"),
        ("", "", "there is no fence device", "Configure a fence device for n2"),
    ],
    ids=["disabled", "banned", "unlisted", "of another node", "unknown to the agent", "none"],
)
def test_the_setting_is_the_cause_and_its_undoing_the_step(tmp_path, device, constraints, cause, step):
    told = tell(tmp_path, *LOST, resources=SHOP + device, constraints=constraints)
    assert cause in " ".join(told.said("cause"))
    assert step in told.steps


def test_the_step_names_the_mirrored_ban_of_the_other_node_too(tmp_path):
    devices = make_device("n2") + primitive("ups", "stonith:fence_apc", {"pcmk_host_list": "n1"})
    bans = ban("pdu", "n1", "away") + ban("ups", "n2", "mirrored")
    steps = tell(tmp_path, *LOST, resources=SHOP + devices, constraints=bans).steps
    assert 'id="away"' in steps
    assert 'id="mirrored"' in steps
