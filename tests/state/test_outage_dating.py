"""An outage is dated by the lines of systemd or of the service, and the timeline cites those lines."""

import pytest

from pcmklog.model import Line
from pcmklog.state.resources import service_lines
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import date_by_request, index_services, list_outages
from pcmklog.timeline.build import read_timeline
from tests.support.shop import CIB, LOST, controller, examine_shop, result, start_shop, stop

pytestmark = pytest.mark.slow

UNIT_CIB = CIB.replace('class="ocf" provider="heartbeat" type="IPaddr2"', 'class="systemd" type="nginx"')
STOPPING = "systemd[1]: Stopping nginx.service - A web server..."
STARTED = "systemd[1]: Started nginx.service - Cluster Controlled nginx."
READY = "mysqld[9]: 2026-11-02 10:01:48 0 [Note] /usr/sbin/mysqld: ready for connections."
SHUTDOWN = "mysqld[9]: 2026-11-02 10:01:44 0 [Note] /usr/sbin/mysqld (initiated by: unknown): Normal shutdown"


def start(at, node, rsc, seconds):
    asked = f"Requesting local execution of start operation for {rsc} on {node} | transition_key=1 op_key={rsc}_start_0"
    return [controller(at, node, asked), result(at + seconds, node, "start", rsc)]


def move(at):
    """Return a move in which `vip` is down from `at` for 13 seconds by Pacemaker's operations."""
    stops = [*stop(at, "n1", "vip", 3), *stop(at + 3, "n1", "db", 3)]
    return [*stops, *start(at + 6, "n2", "db", 4), *start(at + 10, "n2", "vip", 3)]


def examine(folder, *lines, digits=3):
    return examine_shop(folder, *lines, digits=digits, more={"n2/cib.xml": UNIT_CIB}).store


def list_spans(store, resource):
    """Return the beginning and the end of each outage, in seconds of the hour."""
    rows = (row for row in list_outages(store) if row.resource == resource)
    return [(round(row.began % 3600, 3), round(row.ended % 3600, 3)) for row in rows]


def read_cited(store, kind):
    """Return the first line that the only entry of a kind cites."""
    (entry,) = (entry for entry in read_timeline(store) if entry.kind == kind)
    proof = entry.proofs[0]
    assert isinstance(proof, Line)
    return store.raw_lines(proof.source, proof.line, proof.line)[0]


@pytest.mark.parametrize(
    ("lines", "span"),
    [
        ([(100.75, "n1", STOPPING), (111.25, "n2", STARTED)], (100.75, 111.25)),
        ([(111.25, "n2", "systemd[1]: Started Cluster Controlled nginx.")], (100, 111.25)),
        ([(100.75, "n2", STOPPING), (111.25, "n1", STARTED)], (100, 113)),
        ([(99.5, "n1", STOPPING), (113.5, "n2", STARTED)], (100, 113)),
        ([(111.25, "n2", STARTED.replace("nginx.service", "nginx-exporter.service"))], (100, 113)),
        ([(111.25, "n2", STARTED.replace("systemd[1]", "systemd[812]"))], (100, 113)),
        ([(111.25, "n2", STARTED), (112.5, "n2", STARTED)], (100, 112.5)),
    ],
    ids=["both", "description", "other node", "outside the operation", "other unit", "user manager", "restarted"],
)
def test_systemd_dates_the_stop_and_the_start_of_a_unit(tmp_path, lines, span):
    assert list_spans(examine(tmp_path, *move(100), *lines), "vip") == [span]


def test_a_stop_is_found_by_the_description_that_follows_the_end_of_the_unit(tmp_path):
    texts = [
        "Stopping Daily cleanup...",
        "Stopping A web server...",
        "nginx.service: Succeeded.",
        "Stopped A web server.",
    ]
    lines = [(100.25 + place / 2, "n1", f"systemd[1]: {text}") for place, text in enumerate(texts)]
    assert list_spans(examine(tmp_path, *move(100), *lines), "vip") == [(100.75, 113)]


@pytest.mark.parametrize(("program", "span"), [("mysqld", (104.5, 108.5)), ("backup", (103, 110))])
def test_a_service_dates_its_own_stop_and_start(tmp_path, program, span):
    lines = [(104.5, "n1", SHUTDOWN), (108.5, "n2", READY)]
    lines = [(at, node, text.replace("mysqld[", f"{program}[")) for at, node, text in lines]
    assert list_spans(examine(tmp_path, *move(100), *lines), "db") == [span]


def test_the_logs_are_searched_only_for_the_latest_outages(tmp_path, monkeypatch):
    monkeypatch.setattr(service_lines, "MAX_SEARCHES", 1)
    restarts = [line for at in (100, 300) for line in (*stop(at, "n1", "db"), *start(at + 2, "n1", "db", 4))]
    store = examine(tmp_path, *restarts, (103.5, "n1", READY), (303.5, "n1", READY))
    assert list_spans(store, "db") == [(100, 106), (300, 303.5)]


def test_a_group_keeps_the_times_of_its_operations_and_cites_the_better_lines(tmp_path):
    store = examine(tmp_path, *move(100), (100.75, "n1", STOPPING), (111.25, "n2", STARTED))
    (group,) = merge_outages(list_outages(store))
    requested = date_by_request(group)
    assert (group.seconds, group.reason, group.basis) == (10.5, "move", "seen")
    assert (requested.began % 3600, requested.ended % 3600) == (100, 113)
    assert index_services(store)["vip"].since == group.ended
    assert read_cited(store, "service-down").endswith(STOPPING)
    assert read_cited(store, "service-up").endswith(STARTED)


def test_a_unit_that_ended_just_before_its_monitor_has_no_range(tmp_path):
    recovery = [result(100.9, "n1", "monitor", "vip", 7), *stop(101, "n1", "vip"), *start(102, "n1", "vip", 3)]
    store = examine(tmp_path, (100.25, "n1", STOPPING), *recovery, (103.25, "n1", STARTED))
    (outage,) = list_outages(store)
    assert (outage.seconds, outage.sign, outage.basis) == (3, "last words", "seen")
    assert read_cited(store, "service-down").endswith(STOPPING)


@pytest.mark.parametrize(("rc", "sign"), [(7, "last words"), (1, "monitor")], ids=["not running", "error"])
def test_a_stop_in_the_second_of_the_monitor_may_be_the_recovery(tmp_path, rc, sign):
    recovery = [result(100, "n1", "monitor", "vip", rc), *stop(100, "n1", "vip"), *start(102, "n1", "vip", 3)]
    (outage,) = list_outages(examine(tmp_path, *recovery, (100, "n1", STOPPING), digits=0))
    assert outage.sign == sign


def test_a_service_that_went_down_with_its_host_cites_the_last_line_of_that_host(tmp_path):
    last = (301.5, "n1", "CRON[9]: (root) CMD (true)")
    assert read_cited(examine(tmp_path, last, *LOST, *start_shop(330, "n2")), "service-down").endswith(last[2])
