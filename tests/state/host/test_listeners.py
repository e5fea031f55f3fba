"""Only a difference in where a service listens that shuts its clients out counts."""

import shutil

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import Line
from pcmklog.report import render
from pcmklog.state.host.network.listeners import compare_listeners
from pcmklog.state.host.peers.peer_files import FileLine
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report


@pytest.mark.parametrize(
    ("here", "there", "kind"),
    [
        ("bind 127.0.0.1 -::1", "bind 0.0.0.0", "loopback"),
        ("listen_addresses = 'localhost' # what to use", "listen_addresses = '*'", "loopback"),
        ("bind-address = 127.0.0.1", "bind-address = 192.0.2.9", "loopback"),
        ("Listen 127.0.0.1:80", "Listen 80", "loopback"),
        ("port = 5433", "port = 5432", "port"),
        ("bind *:8080", "bind *:80", "port"),
        ("bind 127.0.0.1 192.0.2.1", "bind 127.0.0.1 192.0.2.2", None),
        ("bind 127.0.0.1", "bind localhost", None),
        ("bind 0.0.0.0", "bind 127.0.0.1", None),
    ],
)
def test_two_settings_are_compared(here, there, kind):
    found = compare_listeners("/etc/x", [FileLine("n1", here, Line(1, 1))], [FileLine("n2", there, Line(2, 1))])
    assert (found and found.kind) == kind


def test_the_advice_has_nothing_that_is_the_peers_own_or_secret(tmp_path):
    shutil.copytree(SAMPLES / "rules/SYS962/good", tmp_path, dirs_exist_ok=True)
    (tmp_path / "node1/etc/hosts").write_text("192.0.2.1 node1\n192.0.2.2 node2\n")
    (tmp_path / "node1/etc/redis.conf").write_text("bind 127.0.0.1 192.0.2.1\nnode-id 1\nlink marzipan\n# or nougat\n")
    (tmp_path / "node2/etc/redis.conf").write_text("bind 127.0.0.1\nnode-id 2\n")
    report = analyze([tmp_path])
    (advice,) = (finding["advice"] for finding in report["findings"] if finding["code"] == "SYS962")
    assert "line 1 of node1's file (bind), but with node2's own address 192.0.2.2 in place of node1's" in advice
    assert not [value for value in ("192.0.2.1", "node-id") if value in advice]
    assert not [value for value in ("marzipan", "nougat") if value in str(report)]


@pytest.mark.slow
@pytest.mark.parametrize("case", ["packaged_redis_conf", "service_port_closed"])
def test_a_service_that_clients_cannot_reach_has_not_recovered(case):
    report = sample_report(next(SAMPLES.glob(f"lab/*/{case}/*.tar*")))
    summary = " ".join(render(report, "text").split())
    assert report["incidents"][0]["open"]
    assert "The problem is not resolved, because clients" in summary
    assert "No action is needed" not in summary
    assert report["postmortem"]["incidents"][0]["now"]
