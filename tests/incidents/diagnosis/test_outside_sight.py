"""A service dies without a monitor seeing it, or runs where the cluster did not start it."""

import re
from types import SimpleNamespace

import pytest

from pcmklog.common import packaged
from pcmklog.parsers.cib.model import Operation
from pcmklog.state.resources.outside.unnoticed_deaths import _list_ends, find_monitor_gap

MONITOR = Operation("m", "monitor", 10_000, "", "", enabled=True)


@pytest.mark.parametrize(
    ("monitors", "kind"),
    [
        ([], "missing"),
        ([MONITOR], None),
        ([MONITOR._replace(enabled=False)], "disabled"),
        ([MONITOR._replace(on_fail="ignore")], "ignored"),
        ([MONITOR._replace(interval_ms=3_600_000)], "slow"),
        ([MONITOR._replace(interval_ms=3_600_000), MONITOR._replace(enabled=False), MONITOR], None),
    ],
)
def test_the_best_monitor_decides_whether_there_is_a_gap(monitors, kind):
    gap = find_monitor_gap(monitors)
    assert (gap and gap.kind) == kind


def step(ts, kind):
    known = {"resource": "web", "unit": "nginx.service", "is_instance": False, "has_names": True}
    return SimpleNamespace(id=ts, ts=ts, node="n1", kind=f"unit.{kind}", **known)


def operation(ts, task, result):
    return SimpleNamespace(id=ts, ts=ts, node="n1", task=task, result=result)


@pytest.mark.parametrize(
    ("steps", "operations", "ends"),
    [
        ([step(100, "failed")], [], [100]),
        ([step(100, "deactivated"), step(101, "stopped")], [], [100]),
        ([step(100, "deactivated")], [operation(20, "stop", None)], []),
        ([step(100, "failed")], [operation(108, "monitor", "not running")], []),
        ([step(100, "failed")], [operation(900, "monitor", "not running")], [100]),
        ([step(100, "failed"), step(102, "started")], [], []),
        ([step(100, "failed"), step(400, "started")], [], [100]),
    ],
)
def test_an_end_counts_unless_the_cluster_asked_for_it_or_it_was_soon_over(steps, operations, ends):
    found = _list_ends([step(9, "started"), *steps], [operation(10, "start", "ok"), *operations])
    assert [one.failed.ts for one in found] == ends


@pytest.mark.parametrize(
    ("kind", "line", "thing"),
    [
        ("mount", "/dev/vg/data /srv/data/ xfs defaults 0 0", "/srv/data"),
        ("address", "address1=192.0.2.50/24,192.0.2.1", "192.0.2.50"),
        ("address", 'IPADDR2="192.0.2.50"', "192.0.2.50"),
    ],
)
def test_a_file_of_the_boot_names_a_thing_only_as_a_whole_word(kind, line, thing):
    words = re.findall(packaged.table("pcmklog.incidents.causes", "starters.toml")[kind]["word"], line)
    assert thing in words
    assert thing[:-1] not in words
