"""A signal that systemd sends for `systemctl kill` shows no expired stop timeout."""

import pytest

from tests.support.few_lines import titles


@pytest.mark.parametrize(
    ("line", "has_hung"),
    [
        ("Sent signal SIGTERM to main process 71 (corosync) on client request.", False),
        ("Killing process 71 (corosync) with signal SIGKILL.", True),
    ],
)
def test_only_systemds_own_kill_shows_a_hung_shutdown(tmp_path, line, has_hung):
    signalled = "corosync[71]:   [MAIN  ] Node was shut down by a signal"
    assert ("ORD108" in titles(tmp_path, signalled, f"systemd[1]: corosync.service: {line}")) == has_hung
