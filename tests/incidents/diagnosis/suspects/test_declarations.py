"""A parameter or a timeout that departs from the agent's meta-data is the cause only with a further tie."""

import re

import pytest

from tests.incidents.diagnosis.scenes import fail_monitor, operate, set_pool, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

pytestmark = pytest.mark.slow
IP = {"ip": "192.0.2.50"}
MONITORS = (
    '<op id="of-primary" name="monitor" interval="20s" role="Promoted" timeout="{}"/>'
    '<op id="of-secondary" name="monitor" interval="21s" role="Unpromoted" timeout="700"/>'
)


def make_shop(agent, parameters, **more):
    return primitive("shop", f"ocf:heartbeat:{agent}", parameters, **more)


def make_hana(timeout):
    inner = primitive("shop", "ocf:suse:SAPHana", {"SID": "HA1", "InstanceNumber": "10"}, ops=MONITORS.format(timeout))
    return f'<master id="both">{inner}</master>'


def add_parameter(second, name, value):
    return [one.replace("pool", name) for one in set_pool(second, value, is_new=True)]


def test_a_missing_parameter_is_the_cause_of_not_configured(tmp_path):
    told = tell(
        tmp_path, *operate(2000, "start", "not configured"), resources=make_shop("IPaddr2", {}), unfilled=["value"]
    )
    assert "lacks the parameter ip" in told.said("cause")[0]
    assert "--set-parameter ip" in told.steps


def test_an_ill_typed_parameter_is_the_cause_if_the_error_names_it(tmp_path):
    lines = operate(2000, "start", "error", "IPaddr2(shop)[70]: ERROR: Invalid OCF_RESKEY_arp_interval [200ms]")
    resources = make_shop("IPaddr2", IP | {"arp_interval": "200ms", "flush_routes": "ture"})
    told = tell(tmp_path, *lines, resources=resources, unfilled=["value"])
    assert any(re.search("arp_interval=200ms.* a number", text) for text in told.said("cause"))
    assert "flush_routes" not in str(told)


def test_a_misspelt_name_is_the_cause_if_the_error_names_the_default(tmp_path):
    lines = operate(2000, "start", "error", "mysql(shop)[70]: ERROR: Datadir /var/lib/mysql doesn't exist")
    told = tell(tmp_path, *lines, resources=make_shop("mysql", {"data_dir": "/srv/db"}))
    assert any(re.search("data_dir.* expects datadir", text) for text in told.said("cause"))
    assert "--set-parameter datadir --parameter-value /srv/db" in told.steps
    assert "--delete-parameter data_dir" in told.steps


def test_a_misspelt_name_stays_beside_the_change_that_brought_it(tmp_path):
    lines = *operate(100, "start", "ok"), *add_parameter(1990, "data_dir", "/srv/db"), *operate(2000, "start", "error")
    told = tell(tmp_path, *lines, resources=make_shop("mysql", {"data_dir": "/srv/db"}))
    assert any("expects datadir" in text for text in told.said("cause"))
    assert told.said("trigger", "before")


def test_the_value_of_a_misspelt_secret_is_not_shown(tmp_path):
    resources = make_shop("mysql", {"test_paswd": "sunshine"})
    told = tell(tmp_path, *operate(2000, "start", "not configured"), resources=resources, unfilled=["value"])
    assert "expects test_passwd" in told.said("cause")[0]
    assert "sunshine" not in str(told)


def test_without_a_tie_a_misfit_is_a_suspect(tmp_path):
    told = tell(tmp_path, *operate(2000, "start", "error"), resources=make_shop("mysql", {"data_dir": "/srv/db"}))
    assert "expects datadir" in told.said("candidate")[0]
    assert not told.said("cause")


def test_a_refusal_of_another_parameter_does_not_prove_a_misfit(tmp_path):
    lines = operate(2000, "start", "not configured", "IPaddr2(shop)[70]: ERROR: Invalid interface name [eth9]")
    told = tell(
        tmp_path,
        *lines,
        resources=make_shop("IPaddr2", IP | {"nic": "eth9", "flush_routes": "ture"}),
        unfilled=["value"],
    )
    assert "flush_routes" not in str(told.said("cause"))


@pytest.mark.parametrize(
    "lines",
    [(*operate(100, "start", "ok"), *operate(2000, "start", "not configured")), (fail_monitor(2000, "not running"),)],
    ids=["started before", "was monitored"],
)
def test_a_misfit_with_which_it_has_worked_is_not_mentioned(tmp_path, lines):
    assert "data_dir" not in str(tell(tmp_path, *lines, resources=make_shop("mysql", {"data_dir": "/srv/db"})))


def test_a_tenth_of_the_advised_timeout_is_the_cause(tmp_path):
    lines = *operate(100, "start", "ok"), *operate(110, "promote", "ok"), fail_monitor(2000, "Timed Out after 30s")
    told = tell(tmp_path, *lines, resources=make_hana(30))
    assert re.search("monitor .*shop.* 30 seconds.* recommends 700 seconds", told.said("cause")[0])
    assert """'<op id="of-primary" timeout="700s"/>'""" in told.steps


def test_a_timeout_that_is_less_far_below_is_a_suspect_with_a_condition(tmp_path):
    lines = *operate(100, "start", "ok"), *operate(110, "promote", "ok"), fail_monitor(2000, "Timed Out after 2m")
    told = tell(tmp_path, *lines, resources=make_hana(120))
    assert re.search(" 120 seconds.* recommends 700 seconds", told.said("candidate")[0])
    assert not told.said("cause")
    assert "If it was only slow" in told.steps


def test_the_short_timeout_of_the_other_role_does_not_count(tmp_path):
    lines = *operate(100, "start", "ok"), fail_monitor(2000, "Timed Out")
    assert "recommend" not in str(tell(tmp_path, *lines, resources=make_hana(30)))


def test_a_timeout_is_not_blamed_if_the_failure_has_said_why(tmp_path):
    full = line(2002, "mysql(shop)[70]: ERROR: cannot write /srv/db/ibdata1: No space left on device")
    resources = make_shop("mysql", {}, ops='<op id="shop-start" name="start" interval="0" timeout="10s"/>')
    told = tell(tmp_path, *operate(2000, "start", "Timed Out after 10s", lasts=10), full, resources=resources)
    assert "recommend" not in str(told)


def test_a_renamed_parameter_keeps_a_value_with_commas(tmp_path):
    resources = make_shop("Filesystem", {"device": "/a", "directory": "/b", "fstype": "none", "optons": "bind,ro"})
    told = tell(tmp_path, *operate(2000, "start", "not configured"), resources=resources)
    assert "--set-parameter options --parameter-value bind,ro" in told.steps
