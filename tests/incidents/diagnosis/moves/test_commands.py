"""A command or a change is blamed for its target, never for its time alone."""

from types import SimpleNamespace

import pytest

from pcmklog.incidents.causes.moves import commands
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.resources.tables import Run
from tests.incidents.diagnosis.scenes import (
    WORKED,
    fail_monitor,
    operate,
    ran,
    set_pool,
    tell,
)
from tests.rules.checks.cibs import primitive

FAILED = operate(2000, "start", "error", "widgetd[700]: fatal: unknown pool gamma")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("agent", "command"),
    [
        ("ocf:acme:widgetd", "pcs resource update shop pool=/srv/alpha"),
        ("stonith:widgetd", "pcs stonith update shop pool=/srv/alpha"),
    ],
)
def test_the_report_sets_the_parameter_back(tmp_path, agent, command):
    lines = *WORKED, ran(1994, "pcs resource update shop pool=gamma", "n1"), *set_pool(1995, "gamma"), *FAILED
    told = tell(
        tmp_path, *lines, resources=primitive("shop", agent), files={"n1/sysinfo.txt": "pcs-0.11.5-1.el9.x86_64\n"}
    )
    sentence = "the parameter pool of shop was changed from /srv/alpha to gamma at 10:33:15"
    assert sentence in told.said("cause")
    assert told.said("trigger") == ["ops ran: pcs resource update shop pool=gamma"]
    assert f"`{command}`" in told.steps


@pytest.mark.slow
def test_the_report_removes_a_new_parameter(tmp_path):
    told = tell(tmp_path, *operate(100, "start", "ok"), *set_pool(1995, "gamma", is_new=True), *FAILED)
    assert "the parameter pool of shop was set to gamma at 10:33:15" in told.said("cause")
    assert "--delete-parameter pool`" in told.steps


@pytest.mark.slow
def test_a_later_correction_is_not_overwritten(tmp_path):
    told = tell(tmp_path, *WORKED, *set_pool(1995, "gamma"), *FAILED, *set_pool(2100, "delta"))
    assert "/srv/alpha" not in told.steps


@pytest.mark.slow
def test_a_hostile_old_value_stays_out_of_the_command(tmp_path):
    lines = *set_pool(50, "a;reboot", is_new=True), *operate(100, "start", "ok"), *set_pool(1995, "gamma"), *FAILED
    assert "--parameter-value <value>`" in tell(tmp_path, *lines, unfilled=["value"]).steps


@pytest.mark.slow
def test_without_an_error_a_change_is_a_candidate(tmp_path):
    told = tell(tmp_path, *WORKED, *set_pool(1995, "gamma"), *operate(2000, "start", "error"))
    assert told.said("cause") == []
    assert told.said("candidate")[0].startswith("the parameter pool of shop was changed")
    assert not told.steps


@pytest.mark.parametrize(
    ("kind", "does", "does_not"),
    [
        ("reboots", "shutdown -r now", "shutdown -c"),
        ("reboots", "systemctl start --no-block reboot.target", "systemctl status reboot.target"),
        ("stops_cluster", "pcs --debug cluster stop --all", "grep 'cluster stop' notes"),
        ("stops_cluster", "service corosync stop", "systemctl stop corosync-qdevice"),
        ("starts_corosync", "systemctl start corosync.service", "systemctl start corosync-notifyd"),
        ("starts_or_stops_unit", "systemctl enable --now widgetd", "systemctl enable widgetd"),
    ],
)
def test_the_kind_of_a_command(kind, does, does_not):
    assert is_command_of_kind(does, kind)
    assert not is_command_of_kind(does_not, kind)


@pytest.mark.slow
def test_a_command_that_only_reads_has_not_touched_the_cause(tmp_path):
    commands = (
        ran(1500, "chmod 0 /srv/shop/orders.db"),
        ran(1900, "ls -l /srv/shop/orders.db"),
        ran(1901, "systemctl status widgetd"),
    )
    failed = operate(2000, "start", "error", "widgetd[700]: /srv/shop/orders.db: Permission denied")
    told = tell(tmp_path, *commands, *failed)
    assert "ops ran: chmod 0 /srv/shop/orders.db" in told.said("cause")
    assert told.said("before") == []


DENIED = operate(2000, "start", "error", "widgetd[700]: /srv/shop/orders.db: Permission denied")


def test_a_copy_that_was_made_of_a_file_has_not_touched_it(tmp_path):
    commands = ran(1400, "cp -p /srv/shop/orders.db /var/backups/x"), ran(1500, "chmod 0 /srv/shop/orders.db")
    assert tell(tmp_path, *commands, *DENIED).said("before") == []


@pytest.mark.parametrize(
    ("since", "first_seen", "until", "expected"),
    [
        (101.0, 101.0, 103.0, True),
        (50.0, 50.0, 103.0, False),
        (None, 101.0, 103.0, True),  # its start is not logged, but it was first found running after the change
        (None, 50.0, 103.0, False),
        (None, 101.0, 101.0, False),  # only its stop shows that it had been running
    ],
)
def test_a_start_since_a_change_counts_without_its_time_too(monkeypatch, since, first_seen, until, expected):
    run = Run("shop", "started", "n1", since, until, "stopped", None, None, first_seen)
    monkeypatch.setattr(commands, "list_runs", lambda _store: [run])
    incident = SimpleNamespace(outages=[SimpleNamespace(resource="shop", began=103.0)])
    assert commands.has_started_since(SimpleNamespace(store=None, incident=incident), 100.0) is expected


def test_a_start_whose_first_monitor_fails_does_not_clear_a_change(tmp_path):
    attempt = *operate(1996, "start", "ok", lasts=1), fail_monitor(1998, "not running")
    told = tell(tmp_path, *WORKED, *set_pool(1995, "gamma"), *attempt)
    assert any("the parameter pool of shop was changed" in text for text in told.said("cause", "candidate"))
