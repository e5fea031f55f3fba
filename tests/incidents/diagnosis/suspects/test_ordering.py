"""A unit that was late or gone is the cause only if a line ties it to the failure."""

import pytest

from tests.incidents.diagnosis.scenes import (
    SHOP,
    boot,
    fail_monitor,
    operate,
    shut_down,
    systemd,
    tell,
)
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

REFUSED = "widgetd[700]: cannot connect to 127.0.0.1:7000: Connection refused"
NO_FILE = "widgetd[700]: cannot open /srv/my-shop/orders.db: No such file or directory"
TIMED_OUT = "Timed Out after 20s"


# ---------------------------------------------------------------------- whole logs


def mentions(told, name):
    return any(name in text for text in told.said("cause", "candidate"))


@pytest.mark.slow
def test_a_late_mount_that_the_error_names_is_ordered_but_not_pulled_in(tmp_path):
    told = tell(tmp_path, *operate(1010, "start", "error", NO_FILE), *boot(1000, "Mounted /srv/my-shop."))
    assert told.said("cause")[-1].startswith(r"srv-my\x2dshop.mount was not ready until 10:17:40")
    assert r"After='srv-my\x2dshop.mount'" in told.steps
    assert "Wants=" not in told.steps


@pytest.mark.slow
def test_the_only_late_service_is_not_suspected_until_it_logs_the_port(tmp_path):
    lines = *operate(1010, "start", "error", REFUSED), *boot(1000, "Started Token store.")
    assert not mentions(tell(tmp_path / "silent", *lines), "Token store")
    told = tell(tmp_path / "told", *lines, line(1059, "tokend[9]: accepting on 127.0.0.1:7000"), unfilled=["unit"])
    assert told.said("cause")[-1].startswith("Token store was not ready until 10:17:40")
    assert "Look up the name of the unit" in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("error", "late", "resources"),
    [
        ("widgetd[700]: /etc/shop.conf:3: syntax error", boot(1000, "Started tokend.service."), SHOP),
        (NO_FILE, boot(1000, "Started tokend.service."), SHOP),
        (REFUSED, [*boot(900), *systemd(1060, "Started tokend.service.")], SHOP),
        (REFUSED, boot(1000, "Started tokend.service."), SHOP + primitive("tokens", "systemd:tokend")),
    ],
    ids=["another reason", "another file", "started by hand", "a resource"],
)
def test_a_late_unit_is_not_blamed(tmp_path, error, late, resources):
    assert not mentions(tell(tmp_path, *operate(1010, "start", "error", error), *late, resources=resources), "tokend")


def test_a_stop_that_hangs_in_a_shutdown_blames_no_unit(tmp_path):
    lines = *shut_down(2000, "Stopped tokend.service."), *operate(2001, "stop", TIMED_OUT, lasts=20)
    told = tell(tmp_path, *lines)
    assert not mentions(told, "tokend")
    assert "resource-agents-deps.target" not in told.steps


def test_a_stop_of_pacemaker_alone_is_no_shutdown_of_the_host(tmp_path):
    stopping = line(2000, "pacemakerd[90]:  notice: Shutting down Pacemaker")
    told = tell(tmp_path, stopping, *systemd(2000, "Stopping pacemaker.service..."), fail_monitor(2050))
    assert not told.said("candidate")
