"""A unit that was late or gone is the cause only if a line ties it to the failure."""

from dataclasses import replace

import pytest

from pcmklog.incidents.causes.suspects.owners.units import is_of_cluster
from pcmklog.report.narrative.claims import word_unit
from pcmklog.report.narrative.prose import spell
from pcmklog.state.host.boots.units import UnitChange
from tests.incidents.diagnosis.scenes import (
    PROOF,
    SHOP,
    boot,
    fail_monitor,
    make_subject,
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
    assert told.said("cause")[-1].startswith('the unit "Token store" was not ready until 10:17:40')
    assert told.steps.index("Look up the name of the unit") < told.steps.index("<unit>")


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


def test_a_unit_without_a_name_is_not_taken_for_the_failed_daemon():
    step = UnitChange(1.0, "n2", "", "Studio network on eth1", "stopping", PROOF)
    assert not is_of_cluster(step, replace(make_subject(), agent_name=""))


def test_a_unit_without_a_name_is_quoted():
    assert spell(word_unit("Render /run/a.pass")) == 'the unit "Render /run/a.pass"'


ROUTES = "Starting Routes...", "Finished Routes."
NO_ROUTE = "widgetd[700]: connect to 172.27.58.5 port 8080 failed: Network is unreachable"


@pytest.mark.parametrize(("deleted", "is_dropped"), [("uplink", True), ("audit", False)])
def test_a_deleted_job_belongs_to_the_description_whose_program_has_its_name(tmp_path, deleted, is_dropped):
    cycle = f"Job {deleted}.service/start deleted to break ordering cycle starting with a.service/start"
    by_hand = *systemd(1200, ROUTES[0]), line(1201, "uplink[9]: added 172.27.58.0/24"), *systemd(1201, ROUTES[1])
    lines = *boot(1000, "Started cron.service."), *systemd(1001, cycle), *operate(1010, "start", "error", NO_ROUTE)
    told = tell(tmp_path, *lines, *by_hand, unfilled=[] if is_dropped else ["unit"])
    assert mentions(told, f"deleted the start job of {deleted}.service") is is_dropped
    if not is_dropped:
        assert told.steps.index("Look up the name") < told.steps.index("systemctl is-enabled <unit>")


def test_a_stop_that_hangs_in_a_shutdown_blames_no_unit(tmp_path):
    lines = *shut_down(2000, "Stopped tokend.service."), *operate(2001, "stop", TIMED_OUT, lasts=20)
    told = tell(tmp_path, *lines)
    assert not mentions(told, "tokend")
    assert "resource-agents-deps.target" not in told.steps


def test_a_stop_of_pacemaker_alone_is_no_shutdown_of_the_host(tmp_path):
    stopping = line(2000, "pacemakerd[90]:  notice: Shutting down Pacemaker")
    told = tell(tmp_path, stopping, *systemd(2000, "Stopping pacemaker.service..."), fail_monitor(2050))
    assert not told.said("candidate")
