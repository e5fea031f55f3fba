"""A command or a change is blamed for its target, never for its time alone."""

import pytest
from pcmklog.incidents.diagnosis.suspects.values import merge_value_changes, select_parameters

from pcmklog.incidents.diagnosis.moves.commands import ends_program
from pcmklog.state.config.changes import Change, ValueChange
from pcmklog.state.host.commands.kinds import is_command_of_kind
from tests.incidents.diagnosis.moves.scenes import (
    PROOF,
    WORKED,
    make_activity,
    make_subject,
    operate,
    ran,
    set_pool,
    tell,
)
from tests.rules.checks.cibs import primitive

CHANGE = Change(0.0, "", "n1", "", "", "", by_hand=True, differences=(), proof=PROOF)


def select_value(*edits, error="unknown pool gamma"):
    """Each edit is resource, name, old and new, made ten seconds after the one before."""
    changes = [
        CHANGE._replace(ts=10.0 * n, values=(ValueChange(*edit, "", is_added=not edit[2]),))
        for n, edit in enumerate(edits, 1)
    ]
    found = next(iter(select_parameters(merge_value_changes(changes, 0, 100), "shop", [error])), None)
    return found and (found.value.name, found.value.old, found.is_named)


def test_the_value_that_the_error_names_comes_before_the_newest():
    assert select_value(("shop", "pool", "alpha", "gamma"), ("shop", "workers", "2", "4")) == ("pool", "alpha", True)
    assert select_value(("shop", "pool", "alpha", "beta"), ("shop", "workers", "2", "4")) == ("workers", "2", False)


def test_the_old_value_is_the_one_that_has_worked():
    assert select_value(("shop", "pool", "alpha", "beta"), ("shop", "pool", "beta", "gamma")) == ("pool", "alpha", True)


def test_a_change_that_was_undone_or_is_of_another_resource_is_not_blamed():
    assert select_value(("shop", "pool", "gamma", "beta"), ("shop", "pool", "beta", "gamma")) is None
    assert select_value(("shop", "pool", None, "beta"), ("shop", "pool", "beta", None)) is None
    assert select_value(("wiki", "pool", "alpha", "gamma")) is None


def test_a_common_word_in_the_error_proves_nothing():
    assert select_value(("shop", "check", "true", "false"), error="ready=false") == ("check", "true", False)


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
    sentence = (
        "the parameter pool of shop was changed from /srv/alpha to gamma at 10:33:15, and the error names the new value"
    )
    assert sentence in told.said("cause")
    assert told.said("trigger") == ["ops ran: pcs resource update shop pool=gamma"]
    assert f"`{command}`" in told.steps


@pytest.mark.slow
def test_the_report_removes_a_new_parameter(tmp_path):
    told = tell(tmp_path, *operate(100, "start", "ok"), *set_pool(1995, "gamma", is_new=True), *FAILED)
    assert "the parameter pool of shop was set to gamma at 10:33:15, and the error names the new value" in told.said(
        "cause"
    )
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
    assert told.said("candidate")[0].endswith("with no good start between that and the failure")
    assert "See whether the last change of shop is wrong" in told.steps


@pytest.mark.parametrize(
    ("activity", "ends"),
    [
        (make_activity(95, "pkill -9 widgetd"), True),
        (make_activity(95, "systemctl --no-block restart widgetd.service"), True),
        (make_activity(20, "widgetd-common", kind="package"), True),
        (make_activity(95, "pkill widgetd", "n1"), False),
        (make_activity(20, "pkill widgetd"), False),
        (make_activity(95, "pkill -HUP widgetd"), False),
        (make_activity(95, "systemctl restart shop-exporter"), False),
        (make_activity(95, "systemctl status widgetd stop-the-world"), False),
        (make_activity(20, "widgetd-doc", kind="package"), False),
    ],
    ids=lambda value: getattr(value, "subject", None),
)
def test_what_ends_a_program(activity, ends):
    assert ends_program(activity, make_subject()) == ends


@pytest.mark.parametrize(
    ("kind", "does", "does_not"),
    [
        ("reboots", "shutdown -r now", "shutdown -c"),
        ("reboots", "systemctl start --no-block reboot.target", "systemctl status reboot.target"),
        ("stops_cluster", "pcs --debug cluster stop --all", "grep 'cluster stop' notes"),
        ("stops_cluster", "service corosync stop", "systemctl stop corosync-qdevice"),
        ("starts_corosync", "systemctl start corosync.service", "systemctl start corosync-notifyd"),
        ("starts_or_stops_unit", "systemctl enable --now widgetd", "systemctl enable widgetd"),
        ("ends_process", "kill -s KILL 1", "kill -s 0 700"),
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
