"""A unit that was late or gone is the cause on two pieces of evidence, a candidate on one, and else not named."""

from math import inf

import pytest

from pcmklog.incidents.diagnosis.suspects.ordering.needs import (
    Attempt,
    drop_needless,
    list_missing,
    select_by_order,
    select_mount,
)
from pcmklog.state.host.boots.unit_jobs import UnitJob, name_mount, select_jobs
from pcmklog.state.host.boots.units import UnitChange
from tests.incidents.diagnosis.scenes import (
    PROOF,
    SHOP,
    boot,
    fail_monitor,
    operate,
    shut_down,
    start_corosync,
    systemd,
    tell,
)
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

REFUSED = "widgetd[700]: cannot connect to 127.0.0.1:7000: Connection refused"
NO_FILE = "widgetd[700]: cannot open /srv/my-shop/orders.db: No such file or directory"
TIMED_OUT = "Timed Out after 20s"


def make_job(name, done, began=0.0):
    unit = name if "." in name else f"{name}.service"
    return UnitJob(unit, UnitChange(done, "n2", unit, "", "started", PROOF), began, done)


def make_attempt(kind, ended=20.0, **done):
    """An operation that begins at second 10, and when each service was ready or gone."""
    return Attempt(kind, 10.0, ended, {f"{name}.service": make_job(name, at) for name, at in done.items()})


def decide(failed, *good, lack="unknown"):
    need = select_by_order(drop_needless(list_missing(failed), failed, good), failed, good, lack)
    return [one.key.removesuffix(".service") for one in need.jobs], need.is_proven


# ---------------------------------------------------------------------- plain values


def test_one_good_order_makes_a_candidate_and_a_second_piece_the_cause():
    failed, good = make_attempt("boot", link=40, mailer=50, early=5), make_attempt("boot", link=5, mailer=50)
    assert decide(failed, good) == (["link"], False)
    assert decide(failed, good, good) == (["link"], True)
    assert decide(failed, good, lack="network") == (["link"], True)


def test_nothing_is_proven_without_a_good_order_in_a_close_race_or_if_more_differs():
    good = make_attempt("boot", link=5, mailer=5)
    assert decide(make_attempt("boot", link=40), lack="network") == (["link"], False)
    assert decide(make_attempt("boot", link=20.5), good, good) == (["link"], False)
    assert decide(make_attempt("boot", link=40, mailer=40), good, good) == (["link", "mailer"], False)


def test_a_unit_that_one_good_sequence_did_without_is_not_needed():
    there, gone = make_attempt("shutdown", 12, proxy=30), make_attempt("shutdown", 12, proxy=9)
    assert decide(make_attempt("shutdown", proxy=9), there, there) == (["proxy"], True)
    assert decide(make_attempt("shutdown", proxy=9), there, there, gone) == ([], False)


def test_a_stop_that_is_only_slow_does_not_blame_what_went_down_meanwhile():
    good = make_attempt("shutdown", 12, proxy=15)
    assert decide(make_attempt("shutdown", 40, proxy=15), good, good) == ([], False)


def test_of_many_units_only_those_with_a_good_order_are_candidates():
    failed = make_attempt("shutdown", a=9, b=9, c=9, d=9)
    assert decide(failed) == ([], False)
    assert decide(failed, make_attempt("shutdown", 12, c=inf)) == (["c"], False)


def test_a_path_belongs_to_the_innermost_mount():
    mounts = [make_job(name_mount(path), 1) for path in ("/", "/srv", "/srv/my-shop", "/srv/my")]
    assert select_mount(mounts, ["/srv/my-shop/a"]).step.unit == r"srv-my\x2dshop.mount"
    assert select_mount(mounts, ["/srv2/a", "/etc/a"]) is None


def test_an_old_systemd_names_a_mount_by_its_path_and_a_service_in_the_line_before():
    steps = [("", "Tokens", "stopping"), ("", "/srv/a", "stopped"), ("t.service", "", "deactivated")]
    steps += [("", "Tokens", "stopped"), ("t.timer", "", "stopped")]
    jobs = select_jobs([UnitChange(1.0, "n2", *step, PROOF) for step in steps], "shutdown")
    assert [(one.step.unit, one.mount_point) for one in jobs] == [("t.service", ""), ("srv-a.mount", "/srv/a")]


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
def test_the_only_late_service_is_a_candidate_until_it_logs_the_port(tmp_path):
    lines = *operate(1010, "start", "error", REFUSED), *boot(1000, "Started Token store.")
    (sentence,) = tell(tmp_path / "silent", *lines, unfilled=["unit"]).said("candidate")
    assert sentence.startswith("Token store was not ready until 10:17:40")
    assert sentence.endswith("for shop")
    told = tell(tmp_path / "told", *lines, line(1059, "tokend[9]: accepting on 127.0.0.1:7000"), unfilled=["unit"])
    assert sentence in told.said("cause")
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


@pytest.mark.slow
def test_a_start_that_also_hangs_after_the_boot_has_no_late_unit(tmp_path):
    lines = *operate(1010, "start", TIMED_OUT, lasts=20), *boot(1000, "Started tokend.service.")
    assert mentions(tell(tmp_path / "once", *lines), "tokend")
    assert not mentions(tell(tmp_path / "again", *lines, *operate(1500, "start", TIMED_OUT, lasts=20)), "tokend")


def test_a_stop_that_hangs_after_many_units_went_down_is_told_as_such(tmp_path):
    gone = (f"Stopped {name}.service." for name in ("one", "two", "three", "four"))
    told = tell(tmp_path, *shut_down(2000, *gone), *operate(2001, "stop", TIMED_OUT, lasts=20))
    assert any("while the host was shutting down" in text for text in told.said("candidate"))
    assert "resource-agents-deps.target" in told.steps


def test_a_stop_of_pacemaker_alone_is_no_shutdown_of_the_host(tmp_path):
    stopping = line(2000, "pacemakerd[90]:  notice: Shutting down Pacemaker")
    told = tell(tmp_path, stopping, *systemd(2000, "Stopping pacemaker.service..."), fail_monitor(2050))
    assert not told.said("candidate")


@pytest.mark.slow
def test_corosync_that_refuses_a_setting_has_no_late_unit(tmp_path):
    def fail(reason):
        said = "Corosync Cluster Engine 3.1.7 starting up", reason
        lines = [line(1005, f"corosync[88]:   [MAIN  ] {text}") for text in said]
        return *start_corosync(10, "n1"), *lines, *boot(1000, "Finished link.service.")

    assert mentions(tell(tmp_path / "name", *fail("failed to parse node address 'n2-ring'")), "link.service")
    assert not mentions(tell(tmp_path / "key", *fail("No ring0_addr specified for node")), "link.service")
