"""The outages and steps after a startup that failed."""

import pytest

from tests.support.failed_daemons import fail_corosync, read_screen, summarise
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow


def test_a_late_remote_node_keeps_its_services_down_and_needs_no_start():
    screen = summarise(SAMPLES / "boots/late-remote-node.tar.xz")
    assert "portal went down" in screen
    assert "start pacemaker_remote" not in screen


def test_no_quorum_device_is_mentioned_for_a_corosync_that_has_none(tmp_path):
    lines = fail_corosync(8).replace("3.1.7 starting up", "('2.3.5'): started and ready to provide service.")
    assert "qdevice" not in read_screen(tmp_path, lines)
