"""A difference is the cause if the error or a second source confirms it; what has to differ is not named."""

import re

import pytest

from pcmklog.incidents.causes.suspects.differences import (
    select_changed_address,
    select_file,
)
from pcmklog.state.host.network.bound_addresses import BoundAddress
from pcmklog.state.host.peers.peer_files import FileDifference, FileLine
from tests.incidents.diagnosis.scenes import (
    PROOF,
    form_ring,
    make_subject,
    operate,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.support.diagnosis import line

GOOD_ON_PEER = *operate(100, "start", "ok", node="n1"), *operate(1990, "stop", "ok", node="n1")


def select_address(*runs, joined=(0,)):
    """Each run of Corosync is given by its addresses, and begins 100 s after the one before."""
    bound = [
        BoundAddress(n * 100, "n2", one, None, None, n * 100, PROOF)
        for n, run in enumerate(runs)
        for one in run.split()
    ]
    found = select_changed_address(bound, 1000, joined)
    return found and (found[0].address, found[1] and found[1].address)


def test_an_address_is_compared_with_the_one_that_it_replaced():
    assert select_address("192.0.2.2", "192.0.2.7") == ("192.0.2.7", "192.0.2.2")
    assert select_address("192.0.2.2 198.51.100.2", "192.0.2.7 198.51.100.2") == ("192.0.2.7", "192.0.2.2")
    assert select_address("127.0.1.1", joined=()) == ("127.0.1.1", None)


def test_an_address_that_is_old_added_or_has_worked_is_not_blamed():
    assert select_address("192.0.2.2", "192.0.2.2") is None
    assert select_address("192.0.2.2", "192.0.2.2 198.51.100.2") is None
    assert select_address("192.0.2.2", "192.0.2.7", joined=(0, 100)) is None
    assert select_address("192.0.2.7", joined=()) is None


def restart_alone(address, *, has_joined=True):
    """Corosync on n2 starts again and stays alone; then n1 is put into service and finds no peer."""
    before = [
        *start_corosync(10, "n2"),
        line(1000, "corosync[87]:   [MAIN  ] Corosync Cluster Engine exiting normally"),
    ]
    alone = (
        *start_corosync(1100, "n2", address, "2"),
        line(
            1102,
            "corosync[87]:   [QUORUM] This node is within the non-primary component and will NOT provide any services.",
        ),
    )
    peer = *start_corosync(10, "n1"), *form_ring(1001, "n1", "1", " left: 2")
    return (
        *before * has_joined,
        *peer,
        *alone,
        line(
            1130, "pacemaker-schedulerd[116]:  warning: Fencing and resource management disabled due to lack of quorum"
        ),
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("address", "has_joined", "sentence", "step"),
    [
        (
            "192.0.2.7",
            True,
            "the address 192.0.2.7 at 10:18:20.* 192.0.2.2 when it last joined",
            "resolves to 192.0.2.2 again",
        ),
        (
            "127.0.1.1",
            False,
            "the loopback address 127.0.1.1 at 10:18:20, which no other node can reach",
            "resolves to 192.0.2.2, as it does on n1",
        ),
    ],
)
def test_the_report_traces_an_address_to_the_hosts_file(tmp_path, address, has_joined, sentence, step):
    files = write_corosync_conf("n{}") | {"n2/etc/hosts": f"{address} n2\n", "n1/etc/hosts": "192.0.2.2 n2\n"}
    told = tell(tmp_path, *restart_alone(address, has_joined=has_joined), files=files)
    used, listed = told.said("cause")
    assert re.match(f"Corosync on n2 .*{sentence}", used)
    assert re.search(f'/etc/hosts on n2 contains .*"{address} n2"', listed)
    assert step in told.steps


def test_without_a_second_source_an_address_is_not_suspected(tmp_path):
    told = tell(tmp_path, *restart_alone("192.0.2.7"), files=write_corosync_conf("n{}"))
    assert not any("192.0.2.7" in text for text in told.said("cause", "candidate"))


def test_an_address_that_the_peers_know_is_not_to_be_set_back(tmp_path):
    files = write_corosync_conf("n{}") | {f"{node}/etc/hosts": "192.0.2.7 n2\n" for node in ("n1", "n2")}
    assert "192.0.2.2" not in tell(tmp_path, *restart_alone("192.0.2.7"), files=files).steps


@pytest.mark.parametrize(
    ("path", "text", "error", "is_proven"),
    [
        ("/etc/widgetd.conf", "cache /var/fast", "cannot open /var/fast", True),
        ("/etc/other.conf", "turbo on", "/etc/other.conf: unknown option turbo", True),
        ("/etc/widgetd.conf", "listen 8081", "listen failed", False),
        ("/etc/widgetd.conf", "bind 192.0.2.2", "192.0.2.2: Address already in use", False),
        ("/etc/mailer.conf", "cache /var/fast", "cannot open /var/fast", False),
    ],
)
def test_a_file_is_proven_by_a_value_that_only_this_node_has(path, text, error, is_proven):
    difference = FileDifference(path, (FileLine("n2", text, PROOF),), (), None, {})
    found = select_file([difference], make_subject(), [error], identity={"n2", "192.0.2.2"})
    assert (found is not None) is is_proven


@pytest.mark.parametrize(
    ("here", "error", "found"),
    [
        ("", 'could not resolve host "db1": Name or service not known', "192.0.2.9 db1"),
        ("192.0.2.8 db1", "cannot connect to 192.0.2.8:5432: No route to host", "192.0.2.8 db1"),
        ("192.0.2.9 db1 db", "cannot connect to 192.0.2.9:5432: No route to host", None),
        ("", 'could not resolve host "db2": Name or service not known', None),
        ("", 'the queue of "db1" is full', None),
    ],
)
def test_the_host_of_an_error_is_looked_up_in_both_hosts_files(here, error, found):
    own, peer = (FileLine("n2", here, PROOF),) * bool(here), (FileLine("n1", "192.0.2.9 db1", PROOF),)
    selected = select_file([FileDifference("/etc/hosts", own, peer, None, {})], make_subject(), [error])
    assert (selected and selected[1].text) == found


def test_the_report_quotes_the_line_that_differs(tmp_path):
    files = {"n1/etc/widgetd.conf": "cache /var/slow\n", "n2/etc/widgetd.conf": "cache /var/fast\n"}
    failed = operate(2000, "start", "error", "widgetd[700]: cannot open /var/fast: No such file or directory")
    told = tell(tmp_path, *GOOD_ON_PEER, *failed, files=files)
    lines = r'/etc/widgetd\.conf on n2 contains .*"cache /var/fast".* n1 contains "cache /var/slow"'
    assert any(re.search(lines, text) for text in told.said("cause"))
    assert 'replace that line with "cache /var/slow"' in told.steps
    assert "sha256sum" not in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("password cluster", "password [hidden by pcmklog]"),
        ("key: storage", "key: [hidden by pcmklog]"),
        ("tls_key /srv/a.key", "tls_key /srv/a.key"),
    ],
)
def test_a_secret_that_only_its_place_in_a_line_shows_is_not_quoted(tmp_path, text, shown):
    files = {"n1/etc/widgetd.conf": "workers 2\n", "n2/etc/widgetd.conf": f"workers 2\n{text}\n"}
    value = text.split()[-1]
    failed = operate(2000, "start", "error", f"widgetd[700]: /etc/widgetd.conf: cannot use {value}")
    told = tell(tmp_path, *GOOD_ON_PEER, *failed, files=files)
    (difference,) = (cause for cause in told.said("cause") if "/etc/widgetd.conf on n2" in cause)
    assert re.findall('"(.*?)"', difference) == [shown]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("on_peer", "step"),
    [
        ("cache /var/n1/slow", "with line 1 of n1's file (cache), but with n2's own name in place of n1's."),
        ("cache /var/`hostname -s`", "with line 1 of n1's file (cache)."),
    ],
)
def test_a_line_that_cannot_be_copied_is_named_by_its_place(tmp_path, on_peer, step):
    files = {"n1/etc/widgetd.conf": f"{on_peer}\n", "n2/etc/widgetd.conf": "cache /var/fast\n"}
    failed = operate(2000, "start", "error", "widgetd[700]: cannot open /var/fast: No such file or directory")
    told = tell(tmp_path, *GOOD_ON_PEER, *failed, files=files)
    assert step in told.steps
    assert set(re.findall('"(.*?)"', told.said("cause")[-1])) <= {"cache /var/fast", on_peer}


def test_lines_that_differ_only_in_own_values_are_not_named(tmp_path):
    files = {f"n{n}/etc/widgetd.conf": f"server-id {n}\ndisk /dev/sdb{n}\nlog /var/log_n{n}\n" for n in (1, 2)}
    failed = operate(2000, "start", "error", "widgetd[700]: cannot open /dev/sdb2: No such file or directory")
    assert "widgetd.conf" not in str(tell(tmp_path, *GOOD_ON_PEER, *failed, files=files).statements)


def test_a_missing_line_without_an_error_is_not_suspected(tmp_path):
    files = {"n1/etc/widgetd.conf": "workers 2\ncache /var/slow\n", "n2/etc/widgetd.conf": "workers 2\n"}
    told = tell(tmp_path, *GOOD_ON_PEER, *operate(2000, "start", "error"), files=files)
    assert not told.statements
