"""The steps of systemd's units in each of its forms, and the shutdowns of a host."""

from math import inf

import pytest

from pcmklog.state.host.boots import units
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.boots.units import read_unit_changes
from tests.support.logs import loaded
from tests.support.surroundings import NODES, NOON

CASES = {
    "Starting queue.service - Queue - the fast one...": ("queue.service", "Queue - the fast one", "starting", False),
    "Started Queue - the fast one.": ("queue.service", "Queue - the fast one", "started", False),
    "Stopping queue.service...": ("queue.service", "", "stopping", False),
    "Stopped Cluster Controlled queue.": ("queue.service", "Cluster Controlled queue", "stopped", False),
    "Reloading Queue.": ("", "Queue", "reloading", False),
    "queue.service: Failed with result 'exit-code'.": ("queue.service", "", "failed", False),
    "Stopped getty@tty1.service - Getty on tty1.": ("getty@tty1.service", "Getty on tty1", "stopped", True),
    "Finished Rotate log files.": ("", "Rotate log files", "finished", True),
    "Started Session 7 of user anna.": ("", "Session 7 of user anna", "started", True),
    "Stopped target Timers.": None,
    "Reloading...": None,
    "Reloading finished in 794 ms.": None,
    "Reloading requested from client PID 163 ('systemctl')...": None,
}
LATER = """\
2026-12-25T13:02:00+01:00 n1 systemd[1]: db.service: Failed with result 'exit-code'.
2026-12-25T13:02:00+01:00 n1 systemd[1]: Failed to start db.service - Database.
2026-12-25T13:02:10+01:00 n1 systemd[900]: Stopped agent.service - Agent of a user.
2026-12-25T13:02:10+01:00 n1 systemd[900]: Reached target Shutdown.
2026-12-25T13:03:00+01:00 n1 systemd[1]: Stopped target multi-user.target - Multi-User System.
2026-12-25T13:03:20+01:00 n1 systemd[1]: Reached target shutdown.target - System Shutdown.
2026-12-25T13:04:00+01:00 n1 systemd-journald[60]: Journal started
"""


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    lines = "".join(f"2026-12-25T13:01:{2 * at:02}+01:00 n1 systemd[1]: {text}\n" for at, text in enumerate(CASES))
    syslog = NODES["n1/var/log/syslog"] + lines + LATER
    return loaded(tmp_path_factory.mktemp("bundle"), NODES | {"n1/var/log/syslog": syslog, "n1/journal.log": lines})


@pytest.mark.parametrize(("place", "text"), [*enumerate(CASES)])
def test_a_line_of_syslog_and_the_journal_is_one_step(store, place, text):
    changes = read_unit_changes(store, "n1", NOON + 60 + 2 * place, NOON + 61 + 2 * place)
    found = [(one.unit, one.description, one.action, one.is_base_system) for one in changes]
    assert found == ([CASES[text]] if CASES[text] else [])
    assert all(store.evidence(one.proof)[0].text.endswith(text) for one in changes)


def test_a_failed_start_is_one_failure_and_the_units_of_users_are_left_out(store):
    assert [(one.name, one.action) for one in read_unit_changes(store, None, NOON + 120, inf)] == [
        ("db.service", "failed")
    ]
    assert read_unit_changes(store, "n2", -inf, inf) == []


def test_many_steps_are_read_from_the_database_with_the_same_result(store, monkeypatch):
    def read():
        ranges = ((None, -inf, inf), ("n1", NOON + 62, NOON + 66), ("n2", -inf, inf))
        return [read_unit_changes(store, *one, with_mounts=mounts) for one in ranges for mounts in (False, True)]

    from_memory = read()
    monkeypatch.setattr(units, "MAX_CHANGES_IN_MEMORY", 0)
    monkeypatch.setattr(store, "cached_results", {})
    assert read() == from_memory


def test_a_shutdown_lasts_from_its_first_sign_to_the_next_boot(store):
    times = (135, 179, 190, 230, 245)
    assert [at for at in times if find_host_shutdown(store, "n1", NOON + at)] == [179, 190, 230]
    assert not find_host_shutdown(store, "n2", NOON + 190)
