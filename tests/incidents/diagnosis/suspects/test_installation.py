"""A node that could not run a service is asked why, down to what it lacks."""

import pytest

from pcmklog.incidents.causes.suspects.installation import name_missing
from pcmklog.parsers.cib.model import Resource
from tests.incidents.diagnosis.scenes import BEGIN, SHOP, operate, tell
from tests.rules.checks.cibs import cib, history, online, primitive


@pytest.mark.parametrize(
    ("agent", "said", "missing"),
    [
        ("systemd:widgetd", "", ("unit", "widgetd.service")),
        ("service:widgetd", "systemd unit widgetd.socket not found", ("unit", "widgetd.socket")),
        ("ocf:site:widget", "No such file or directory", ("agent", "/usr/lib/ocf/resource.d/site/widget")),
        ("ocf:site:widget", "Setup problem: couldn't find command: fuser", ("program", "fuser")),
        ("ocf:site:widget", "Config /etc/widget.conf doesn't exist", None),
        ("ocf:site:widget", "", None),
    ],
)
def test_what_is_not_installed(agent, said, missing):
    assert name_missing(Resource("widget", "primitive", agent=agent), said, is_not_installed=True) == missing


def tell_old_failure(folder, rc, *failure):
    """The start failed on n1 long before n2 is put in standby."""
    counts = {"fail-count-shop#start_0": "INFINITY", "last-failure-shop#start_0": BEGIN + 55}
    status = online("n1", history("shop", rc=rc), **counts) + online("n2", standby="on")
    resources, top = primitive("pdu", "stonith:fence_apc") + SHOP, f'execution-date="{BEGIN + 2000}"'
    files = {"n1/pe-input-1": cib(resources, nodes="n1 n2", status=status, top=top)}
    return tell(folder, *failure, *operate(100, "start", "ok"), *operate(2000, "stop", "ok"), resources="", files=files)


@pytest.mark.slow
def test_the_cib_alone_shows_a_missing_unit(tmp_path):
    steps = tell_old_failure(tmp_path, 5).steps
    assert steps.index("widgetd.service on n1") < steps.index("from n2") < steps.index("cleanup")


@pytest.mark.slow
def test_an_old_fail_count_leads_on_to_its_reason(tmp_path):
    failure = operate(50, "start", "error", "widgetd[9]: cannot open /srv/shop/a.db: Permission denied", node="n1")
    told = tell_old_failure(tmp_path, 1, *failure)
    assert told.steps.index("access to /srv/shop/a.db on n1") < told.steps.index("--cleanup -r shop -N n1")
