"""Addresses that are part of a longer word, and hosts that cannot be replaced."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.redaction import Redaction
from tests.support.diagnosis import line, start
from tests.support.logs import bundle

MACHINE_ID = "4f3a9c1e7b4d4e219a550c8d7e6f1a2b"
HOSTS = "127.0.0.1 localhost\n::1 ip6-localhost\n10.0.0.2 backup postgres.acme.de q7\n10.0.0.3 zaphod\n"


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    log = "".join(start(100, "ok", node="n1")) + line(200, f"app[1]: machine-id {MACHINE_ID}")
    files = {"n1/var/log/messages": log, "n1/etc/hosts": HOSTS}
    return examine([bundle(tmp_path_factory.mktemp("addresses") / "in", files)], jobs=1).store


@pytest.fixture
def redaction(store):
    return Redaction(store, StandIns())


@pytest.mark.parametrize(
    ("form", "address"),
    [
        ("from ::ffff:{}", "10.9.8.7"),
        ("client ::ffff:{}:40112 left", "10.9.8.7"),
        ("[::FFFF:{}]:80", "10.9.8.7"),
        ("0:0:0:0:0:ffff:{}", "10.9.8.7"),
        ("pool {}-22.", "10.9.8.11"),
        ("range={}-22,", "81.9.8.11"),
        ("peer {}-5405", "10.9.8.11"),
        ("/var/crash/{}-2026-03-01-02:00:00/vmcore", "10.9.8.11"),
        ("vip-{}-1_start_0", "192.168.8.11"),
    ],
)
def test_an_ipv4_address_has_the_same_pseudonym_in_a_longer_word(redaction, form, address):
    shown = redaction.text(form.format(address))
    assert address not in shown
    assert shown == form.format(redaction.text(address))


@pytest.mark.parametrize("address", ["2a01:4f8::5efe:10.9.8.7", "2a01:4f8:1:2:0:5efe:10.9.8.7"])
def test_another_ipv6_address_with_a_dotted_end_is_replaced_as_a_whole(redaction, address):
    assert redaction.lines(f"to {address}\n".encode() * 1000) == b"to 2001:db8:0:1::1\n" * 1000


@pytest.mark.parametrize(
    "text",
    [
        "Installed: tool-10.9.8.11-22.el9.x86_64",
        "Installed: tool-10.9.8.11-22",
        "tool 10.9.8.11-22.el9",
        "tool 1:10.9.8.11-22",
        "tool 4.1.1.1-12",
        "tool 19.3.0.0-1",
        "Setting up tool (10.9.8.11-2) over (10.9.8.1-2ubuntu1)",
        "status installed tool:amd64 10.9.8.11-22",
        "Version     : 10.9.8.11-22",
        "ii  tool 10.9.8.11-22 amd64",
    ],
)
def test_a_package_version_stays(redaction, text):
    assert redaction.text(text) == text


def test_each_host_of_the_hosts_file_is_replaced_or_listed(redaction):
    assert {"backup", "postgres", "q7"} <= {*redaction.kept}
    assert {"localhost", "ip6-localhost", "zaphod"}.isdisjoint(redaction.kept)


def test_a_machine_id_in_a_message_is_replaced(redaction):
    assert MACHINE_ID not in redaction.text(f"machine-id {MACHINE_ID}")
