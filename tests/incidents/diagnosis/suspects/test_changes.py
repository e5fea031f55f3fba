"""What was changed between the last good start and the first failure is taken back; a harmless change is not."""

import pytest

from pcmklog.state.host.commands.substitutions import parse_substitution
from tests.incidents.diagnosis.scenes import SHOP, WORKED, fail_monitor, operate, ran, set_pool, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

STARTED = operate(100, "start", "ok")
EDIT = "sed -i 's/mode strict/mode loose/' /etc/widgetd/main.conf"
REFUSAL = "widgetd[700]: fatal: handshake rejected"
FAILED = operate(2000, "start", "error", REFUSAL)


@pytest.mark.parametrize(
    ("command", "inverse"),
    [
        ("sed -i s/Require local/Require ip 10.0.0.2/ /etc/a/b.conf", r"s|Require ip 10\.0\.0\.2|Require local|"),
        ("sed -i.bak -e 's#/srv/a#/srv/b#g' /etc/a/b.conf", "s|/srv/b|/srv/a|g"),
        (r"sed -i 's/\/srv\/a/\/srv\/b/' b.conf", "s|/srv/b|/srv/a|"),
        ("sed -i 's/port .*/port 81/' /etc/a/b.conf", ""),
        ("sed -i 's/port 80/& ssl/' /etc/a/b.conf", ""),
        ("sed -i -e 's/a/b/' -e 's/c/d/' /etc/a/b.conf", ""),
        ("sed -i 's/password one/password two/' /etc/a/b.conf", ""),
        ("sed -i 's/a/$(reboot)/' /etc/a/b.conf", ""),
    ],
)
def test_only_a_plain_substitution_has_an_inverse(command, inverse):
    assert parse_substitution(command).write_inverse() == inverse


def test_the_only_edit_is_taken_back_on_all_nodes_that_have_it(tmp_path):
    files = {f"{node}/etc/widgetd/main.conf": "mode loose\n" for node in ("n1", "n2")}
    failed = operate(2000, "start", "error", 'widgetd[700]: fatal: invalid value "loose" in /etc/widgetd/main.conf')
    told = tell(tmp_path, *STARTED, ran(500, EDIT, "n1"), ran(501, EDIT), *failed, files=files)
    assert any('"mode strict" became "mode loose"' in text for text in told.said("cause"))
    assert "/etc/widgetd/main.conf on n1 and n2" in told.steps
    assert told.steps.index("s|mode loose|mode strict|' /etc/widgetd/main.conf`") < told.steps.index("--cleanup")


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        (ran(50, EDIT), *FAILED),
        (ran(500, EDIT.replace("widgetd", "rsyslog")), *FAILED),
        (ran(500, EDIT, "n1"), *FAILED),
        (ran(500, EDIT), *FAILED, *operate(2100, "start", "ok")),
        (ran(500, EDIT), *operate(2000, "start", "error", "widgetd[700]: fatal: No space left on device")),
        (ran(500, EDIT), line(1999, REFUSAL), fail_monitor(2000, "not running")),
    ],
    ids=["before a good start", "other program", "other node", "works again", "other reason", "never loaded"],
)
def test_a_harmless_edit_is_not_blamed(tmp_path, lines):
    told = tell(tmp_path, *STARTED, *lines)
    assert not any("was changed" in text for text in told.said("cause"))
    assert 'back to "mode strict"' not in told.steps


def test_several_changes_are_candidates(tmp_path):
    told = tell(tmp_path, *WORKED, ran(500, EDIT), *set_pool(1995, "gamma"), *FAILED)
    assert len(told.said("candidate")) == 2
    assert not any("was changed" in text for text in told.said("cause"))


def test_the_only_changed_parameter_is_only_suspected_if_the_error_does_not_name_it(tmp_path):
    told = tell(tmp_path, *WORKED, *set_pool(1995, "gamma"), *FAILED)
    assert "from /srv/alpha to gamma" in told.said("candidate")[0]
    assert "--parameter-value" not in told.steps


def test_a_start_that_each_monitor_refutes_is_not_a_good_one(tmp_path):
    flaps = (
        one
        for second in (2000, 2020, 2040)
        for one in (*operate(second, "start", "ok"), line(second + 14, REFUSAL), fail_monitor(second + 15, "error"))
    )
    told = tell(tmp_path, *WORKED, *set_pool(1995, "gamma"), *flaps)
    assert "from /srv/alpha to gamma" in told.said("candidate")[0]
    assert "--parameter-value" not in told.steps


def test_an_upgrade_of_its_package_is_only_suspected(tmp_path):
    history = "".join(f"2026-11-02 10:10:00 upgrade {name}:amd64 1.0-1 2.0-1\n" for name in ("widgetd", "vim"))
    told = tell(tmp_path, *STARTED, *FAILED, files={"n2/var/log/dpkg.log": history})
    (candidate,) = told.said("candidate")
    assert candidate.startswith("the package widgetd was changed on n2")
    assert not told.said("cause")
    assert not told.steps


def test_the_edit_before_a_failed_start_of_corosync_is_taken_back(tmp_path):
    failed = (
        "corosync[88]:   [MAIN  ] parse error in config: Invalid transport type",
        "corosync[88]:   [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.",
        "systemd[1]: Failed to start corosync.service - Corosync Cluster Engine.",
    )
    started = line(101, "corosync[87]:   [MAIN  ] Completed service synchronization, ready to provide service.")
    edit = ran(500, "sed -i 's/transport: knet/transport: kent/' /etc/corosync/corosync.conf")
    told = tell(tmp_path, started, edit, *(line(2000, text) for text in failed))
    assert 'corosync.conf on n2, change "transport: kent" back to "transport: knet"' in told.steps


def test_a_new_password_of_the_refused_account_is_the_cause(tmp_path):
    failed = operate(2000, "start", "error", 'widgetd[700]: fatal: password authentication failed for user "orders"')
    told = tell(tmp_path, *STARTED, ran(400, "passwd backup"), ran(500, "passwd orders", "n1"), *failed)
    assert "new password of the account orders" in told.steps


@pytest.mark.parametrize("earlier", [STARTED, ()], ids=["it has worked", "it was never tried"])
def test_a_shortened_timeout_is_set_back(tmp_path, earlier):
    operations = "/cib/configuration/resources/primitive[@id='shop']/operations"

    def change(second, edit):
        said = f"Diff: --- 0.{second - 1}.0 2", f"Diff: +++ 0.{second}.0 (null)", edit
        done = f"Completed cib_modify operation for section resources: OK (rc=0, origin=n1/a/2, version=0.{second}.0)"
        return [line(second, f"pacemaker-based[112]:  info: {text}", "n1") for text in (*said, done)]

    added = change(50, f'++ {operations}:  <op id="shop-start" name="start" interval="0" timeout="2min"/>')
    shortened = change(500, f"+  {operations}/op[@id='shop-start']:  @timeout=5s")
    told = tell(tmp_path, *added, *earlier, *shortened, *operate(2000, "start", "Timed Out after 5s"))
    assert "Set the start timeout of shop back to 120 seconds" in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "log"),
    [(SHOP, None), (primitive("shop", "systemd:nginx"), "/var/log/nginx/error.log")],
    ids=["unknown", "known"],
)
def test_without_a_change_the_only_step_collects_a_known_log(tmp_path, resources, log):
    program = "nginx" if "nginx" in resources else "widgetd"
    failed = operate(2000, "start", "error", f'{program}[700]: fatal: zone "eu-west" is rejected')
    told = tell(tmp_path, *operate(100, "start", "ok", node="n1"), *failed, resources=resources)
    assert "eu-west" not in told.steps
    assert log in told.steps if log else not told.steps
