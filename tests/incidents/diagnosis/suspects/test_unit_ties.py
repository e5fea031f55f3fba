"""A site's own unit is the cause only if something that it names ties it to the failure."""

from types import SimpleNamespace

import pytest

from pcmklog.incidents.causes.suspects.ordering.lacks import UsedThing
from pcmklog.incidents.causes.suspects.ordering.ties import names_thing, tie_units
from pcmklog.report import render
from pcmklog.state.host.boots.units import UnitChange
from tests.incidents.diagnosis.scenes import (
    PROOF,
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
from tests.support.paths import ROOT
from tests.support.reports import sample_report

NO_FILE = "widgetd[700]: cannot open /srv/my-shop/orders.db: No such file or directory"
NO_ADDRESS = "widgetd[700]: bind to 198.51.100.7:80 failed: Cannot assign requested address"
STARTING = systemd(1002, "Starting prep.service - Site preparation...", "Starting other.service - Other work...")
BOTH_LATE = boot(1000, "Finished other.service - Other work.", "Finished prep.service - Site preparation.")


@pytest.mark.parametrize(
    ("text", "kind", "value", "is_named"),
    [
        ("mounted /srv/shop", "path", "/srv/shop/a.db", True),
        ("mounted /srv/shopping", "path", "/srv/shop/a.db", False),
        ("cleaning /var/lib", "path", "/var/lib/shop/a.db", False),
        ("socket /var/run/t/api.sock ready", "path", "/run/t/api.sock", True),
        ("route to 192.0.2.0/24 added", "address", "192.0.2.7", True),
        ("default route 0.0.0.0/0", "address", "192.0.2.7", False),
        ("reached 192.0.2.70", "address", "192.0.2.7", False),
        ("accepting on 127.0.0.1:7000", "port", "7000", True),
        ("loaded 7000 keys on port 70001", "port", "7000", False),
        ("serving the zone corp.example", "host", "db.corp.example", True),
        ("contacting ntp.corp.example", "host", "db.corp.example", False),
        ("Studio network on eth1", "device", "eth1", True),
        ("Studio network on eth10", "device", "eth1", False),
    ],
)
def test_a_text_names_a_thing_or_what_contains_it(text, kind, value, is_named):
    assert names_thing(text, UsedThing(kind, value)) is is_named


@pytest.mark.parametrize(
    ("name", "things", "is_tied"),
    [
        ("redis-server", [("address", "127.0.0.1"), ("port", "6379")], True),
        ("redis-server", [("address", "192.0.2.9"), ("port", "6379")], False),
        ("redis-exporter", [("port", "6379")], False),
        ("tokend", [("path", "/run/tokend/api.sock")], False),
    ],
    ids=["its standard port", "another host", "a similar name", "a shared word"],
)
def test_the_name_of_a_unit_ties_it_only_to_its_standard_port(name, things, is_tied):
    step = UnitChange(1.0, "n2", f"{name}.service", "", "started", PROOF)
    missed = [UsedThing(kind, value, is_in_error=True) for kind, value in things]
    assert bool(tie_units([SimpleNamespace(step=step, texts=())], missed, [])) is is_tied


def name_units(told, *roles):
    return {unit for unit in ("prep.service", "other.service") for text in told.said(*roles) if unit in text}


def test_of_two_late_units_the_one_that_logs_the_path_is_the_cause(tmp_path):
    ready = line(1059, "prep[9]: attached /srv/my-shop")
    told = tell(tmp_path, *STARTING, *operate(1010, "start", "error", NO_FILE), ready, *BOTH_LATE)
    assert name_units(told, "cause", "candidate") == {"prep.service"} == name_units(told, "cause")


def test_a_unit_that_only_complains_about_the_path_is_not_its_provider(tmp_path):
    complaint = line(1059, "prep[9]: cannot open /srv/my-shop/orders.db: No such file or directory")
    told = tell(tmp_path, *STARTING, *operate(1010, "start", "error", NO_FILE), complaint, *BOTH_LATE)
    assert not name_units(told, "cause")


def test_a_late_network_unit_that_names_no_address_is_not_suspected(tmp_path):
    late = boot(1000, "Finished prep.service - Backup network.")
    told = tell(tmp_path, *operate(1010, "start", "error", NO_ADDRESS), *late)
    assert not name_units(told, "cause", "candidate")


def test_a_start_that_still_fails_with_the_unit_ready_was_no_race(tmp_path):
    failures = *operate(1010, "start", "error", NO_FILE), *operate(1100, "start", "error", NO_FILE)
    told = tell(tmp_path, *STARTING, *failures, line(1059, "prep[9]: attached /srv/my-shop"), *BOTH_LATE)
    assert not name_units(told, "cause")


def test_a_unit_that_a_running_service_did_without_is_not_missing(tmp_path):
    earlier = *boot(100, "Finished prep.service - Mount /srv/my-shop."), *systemd(900, "Stopped prep.service.")
    later = *boot(1000, "Finished other.service - Other work."), *operate(1100, "start", "ok")
    told = tell(tmp_path, *earlier, *later, line(2000, NO_FILE), fail_monitor(2001, "error"))
    assert not name_units(told, "cause", "candidate")


def test_a_stop_that_fails_in_a_shutdown_names_the_unit_that_took_its_path_away(tmp_path):
    stops = "Stopping other.service - Other work...", "Stopping prep.service - Mount /srv/my-shop..."
    told = tell(tmp_path, *shut_down(2000, *stops), *operate(2001, "stop", "error", NO_FILE))
    assert name_units(told, "cause", "candidate") == {"prep.service"} == name_units(told, "cause")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "cause", "fix"),
    [
        ("late-socket", "`firstrun.service` was not ready at boot", "After=firstrun.service"),
        ("route-dropped", "an ordering cycle kept `wan-uplink.service` from starting", "closes the cycle"),
        ("secret-not-enabled", "`tandem-agent.service` was not started at boot", "enable tandem-agent.service"),
        (
            "secret-not-ready",
            "`dispatch-credentials.service` was reported as started",
            "test -e /run/dispatch/pdu.pass",
        ),
        (
            "corosync-dropped",
            "ordering cycle between `corosync.service`, `discovery-agent.service`",
            "closes the cycle",
        ),
        ("required-unit-stopped", "together with `site-setup.service`", "with a `Wants=` line"),
    ],
)
def test_the_title_of_a_recorded_fault_names_its_unit(name, cause, fix):
    postmortem = render(sample_report(ROOT / f"sample_logs/ordering/{name}.tar.xz"), "postmortem")
    assert cause in postmortem.splitlines()[0]
    assert fix in postmortem.partition("## What to do")[2]


@pytest.mark.slow
def test_a_fault_is_not_over_before_pacemaker_has_started():
    postmortem = render(sample_report(ROOT / "sample_logs/ordering/late-socket.tar.xz"), "postmortem")
    assert "The fault was over by 17:37:03." in postmortem


def test_a_unit_that_provides_another_path_of_the_same_application_is_not_the_cause(tmp_path):
    error = "widgetd[700]: cannot open /run/payroll-keys/agent: No such file or directory"
    ready = line(1059, "prep[9]: mounted /srv/payroll-archive")
    told = tell(tmp_path, *STARTING, *operate(1010, "start", "error", error), ready, *BOTH_LATE)
    assert not name_units(told, "cause")


def test_a_tool_that_logs_a_configured_address_is_not_its_provider(tmp_path):
    front = primitive("shop", "ocf:heartbeat:IPaddr2", {"ip": "198.51.100.7"})
    report = line(1059, "prep[9]: sent the report on 198.51.100.7")
    told = tell(tmp_path, *STARTING, *operate(1010, "start", "error"), report, *BOTH_LATE, resources=front)
    assert not name_units(told, "cause")


def test_a_program_of_another_name_belongs_to_the_unit_whose_job_ends_in_the_next_line(tmp_path):
    other, ready = (
        systemd(1060, "Finished other.service - Other work."),
        line(1060, "volctl[9]: /srv/my-shop is online"),
    )
    ends = *other, ready, *boot(1000, "Finished prep.service - Site preparation.")
    told = tell(tmp_path, *STARTING, *operate(1010, "start", "error", NO_FILE), *ends)
    assert name_units(told, "cause") == {"prep.service"}


def test_an_address_that_a_late_unit_provides_is_no_wrong_line_although_the_peer_has_another(tmp_path):
    files = {"n1/etc/widgetd.conf": "bind 198.51.100.6\n", "n2/etc/widgetd.conf": "bind 198.51.100.7\n"}
    on_peer = [*start_corosync(50, "n1", "198.51.100.6"), *operate(100, "start", "ok", node="n1")]
    on_peer += operate(990, "stop", "ok", node="n1")
    ready = line(1059, "prep[9]: added 198.51.100.7 to eth1")
    failed = operate(1010, "start", "error", NO_ADDRESS)
    told = tell(tmp_path, *on_peer, *STARTING, *failed, ready, *BOTH_LATE, files=files)
    assert name_units(told, "cause")
    assert not any("widgetd.conf" in text for text in told.said("cause"))
