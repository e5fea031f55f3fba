"""The last step of each unit is the same whether all steps are held in memory or the database picks it."""

from pcmklog.state.host.boots import units
from tests.support.host_changes import write_syslog
from tests.support.logs import loaded
from tests.support.surroundings import NODES

SAID = (
    "Starting Spool...", "Started Spool.", "Started mail.service - Mail.", "Stopped target Timers.",
    "Stopped Spool.", "Stopped mail.service.", "Started mail.service - Mail.", "Started Spool.",
)  # fmt: skip


def test_the_last_steps_up_to_a_time(tmp_path, monkeypatch):
    files = NODES | {"n1/var/log/messages": write_syslog(*(f"systemd[1]: {text}" for text in SAID))}
    few = loaded(tmp_path / "few", files)
    until = units.read_unit_changes(few, "n1", 0, 2e9)[-1].ts - 1
    monkeypatch.setattr(units, "MAX_CHANGES_IN_MEMORY", 2)
    expected, found = (units.read_last_unit_changes(one, until) for one in (few, loaded(tmp_path / "many", files)))
    assert [*found.items()] == [*expected.items()]
    assert [found["n1", name].action for name in ("Spool", "mail.service")] == ["stopped", "started"]
