"""The user of an error is looked up on both nodes, and among the parameters of the resource."""

import re

import pytest

from pcmklog.incidents.causes.suspects.owners.parameters import select_login
from tests.incidents.diagnosis.scenes import SHOP, VOLUME, operate, read_cib, tell
from tests.rules.checks.cibs import primitive

GOOD_ON_PEER = operate(100, "start", "ok", node="n1")
ROOT = "root:x:0:0:root:/root:/bin/sh\n"


def fail(folder, error, entry):
    files = {"n1/etc/passwd": f"{ROOT}widgetd:x:601:9::/:/bin/sh\n", "n2/etc/passwd": ROOT + entry}
    failed = operate(2000, "start", "error", f"widgetd[700]: {error}")
    return tell(folder, *GOOD_ON_PEER, *failed, resources=f'<group id="g">{VOLUME}{SHOP}</group>', files=files)


@pytest.mark.slow
@pytest.mark.parametrize(("path", "role"), [("/srv/shop/a.db", "cause"), ("/var/log/a.log", "candidate")])
def test_another_uid_is_the_cause_only_on_shared_storage(tmp_path, path, role):
    told = fail(tmp_path, f"cannot open {path}: Permission denied", "widgetd:x:602:9::/:/bin/sh\n")
    assert "widgetd has the UID 602 on n2, but 601 on n1" in told.said(role)[-1]
    assert ("`usermod --uid 601 widgetd`" in told.steps) == (role == "cause")


@pytest.mark.slow
def test_a_user_that_only_the_peer_has(tmp_path):
    told = fail(tmp_path, "fatal error: unknown user widgetd", "mail:x:8:8::/:/bin/sh\n")
    assert re.search("widgetd is missing from /etc/passwd on n2.* n1.* 601", told.said("cause")[-1])


def test_the_password_of_a_refused_user_is_the_parameter_that_begins_alike():
    values = {"user": "db", "replication_user": "copy", "replication_passwd": "a", "test_user": "probe"}
    parameters = read_cib(primitive("shop", params=values | {"test_passwd": "b"})).resources["shop"].parameters
    assert select_login(parameters, ["Access denied for user 'probe'@'localhost'"]) == ("test_user", "test_passwd")
    assert select_login(parameters, ["Access denied for user 'db'@'localhost'"]) is None


@pytest.mark.slow
def test_a_resource_that_never_ran_may_have_a_wrong_parameter(tmp_path):
    shop = primitive("shop", "systemd:widgetd", {"config": "/etc/shpo.conf"})
    failed = operate(2000, "start", "error", "widgetd[700]: cannot open /etc/shpo.conf: No such file or directory")
    assert "--set-parameter config" in tell(tmp_path, *failed, resources=shop, unfilled=["value"]).steps
