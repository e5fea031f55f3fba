"""The line of a service that tells why its start failed is found, however it is dated; else the report says why not."""

from datetime import UTC, datetime
from itertools import groupby
from operator import attrgetter

import pytest

from pcmklog.analyze import analyze, lines
from pcmklog.ingest.time.dates import Given
from pcmklog.timeline import Wanted
from tests.support.diagnosis import CIB, line, said, start
from tests.support.logs import bundle

PATH = "n2/var/log/widgetd/error.log"
DENIED = 'could not open file "wal/0001": Permission denied'


def report_with(tmp_path, files, *, has_zone=True):
    """The report on a start of `shop` that runs from 10:33:20 to 10:33:25 UTC on 2 November 2026, and fails."""
    filler = [line(second, f"cron[{second}]: job ran") for second in range(0, 3000, 30)]
    syslog = "".join(sorted([*filler, *start(2000, "error")]))
    if not has_zone:
        syslog = syslog.replace("2026-11-02T", "Nov  2 ").replace("+00:00", "")
    return analyze(
        [bundle(tmp_path, {"n2/var/log/messages": syslog, "n2/cib.xml": CIB} | files)], given=Given(year=2026)
    )


def list_not_covered(report):
    return [entry["text"] for entry in report["postmortem"]["not_covered"]]


def get_note(report, path=PATH):
    return next(source["note"] for source in report["sources"] if source["path"] == path)


@pytest.mark.slow
@pytest.mark.parametrize(
    "log",
    [
        f"2026-11-02 11:33:22.417 CET [9] PANIC:  {DENIED}\n",
        f"11/02/2026 10:33:22 ERROR {DENIED}\n",
        f"02/11/2026 10:33:22 ERROR {DENIED}\n",
        f"2026-11-02-05.33.22.123456-300 I27204F655  LEVEL: Error\nMESSAGE : {DENIED}\n",
        f"\x1b[2m2026-11-02T10:33:22.417Z\x1b[0;39m \x1b[31mERROR\x1b[0;39m {DENIED}\n",
        f'{{"level":"error","caller":"{"x" * 200}","msg":"wal: Permission denied","time":"2026-11-02T10:33:22Z"}}\n',
        f"Starting widgetd 2.1: reading its settings\n2026/11/02 10:33:22 {DENIED}\n",
        f"2026-11-02 10:33:22 UTC FATAL:  {DENIED}\n",
        f"2026-11-02 10:33:22 main startup: {DENIED}\n",
    ],
    ids=["zone", "month-first", "day-first", "db2", "colours", "json", "starting", "like-syslog", "two-words"],
)
def test_the_cause_is_found(tmp_path, log):
    report = report_with(tmp_path, {PATH: log})
    (cause,) = said(report, "cause")
    assert cause.startswith("widgetd: ")
    assert cause.endswith("Permission denied")
    assert list_not_covered(report) == []
    assert [node["name"] for node in report["nodes"]] == ["n2"]


@pytest.mark.slow
@pytest.mark.parametrize(("hour", "assumed"), [("18", "UTC+08:00"), ("04", "UTC-06:00")])
def test_of_the_zones_of_one_name_that_is_assumed_which_fits_the_operations(tmp_path, hour, assumed):
    report = report_with(tmp_path, {PATH: f"2026-11-02 {hour}:33:22.417 CST [9] PANIC:  {DENIED}\n"})
    assert said(report, "cause") == [f"widgetd: {DENIED}"]
    (text,) = list_not_covered(report)
    assert all(part in text for part in (PATH, "CST", assumed))
    assert assumed in get_note(report)


@pytest.mark.slow
@pytest.mark.parametrize("hour", ["10", "11"])
def test_a_node_without_a_known_zone_is_in_the_one_that_the_log_names_or_in_utc(tmp_path, hour):
    log = f"2026-11-02 {hour}:33:22.417 CET [9] PANIC:  {DENIED}\n"
    assert said(report_with(tmp_path, {PATH: log}, has_zone=False), "cause") == [f"widgetd: {DENIED}"]


def test_a_line_of_another_hour_is_no_cause_although_its_clock_shows_the_same(tmp_path):
    assert said(report_with(tmp_path, {PATH: f"2026-11-02 10:33:22.417 CET [9] PANIC:  {DENIED}\n"}), "cause") == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("log", "has_zone", "reason"),
    [
        (f"reading its settings\n{DENIED}\n", True, "no timestamps"),
        (f"2026-11-02 13:33:22 ERROR {DENIED}\n", True, "3 h later"),
        (f"2026-11-02T05:03:22Z ERROR {DENIED}\n", False, "--tz n2="),
        (f"2026-11-02 10:41:07 ERROR {DENIED}\n", True, "begins after"),
    ],
    ids=["no-times", "another-zone", "node-without-zone", "rotated"],
)
def test_a_log_of_the_failed_service_that_cannot_be_used_is_named(tmp_path, log, has_zone, reason):
    report = report_with(tmp_path, {PATH: log, "n2/var/log/other/error.log": log * 2}, has_zone=has_zone)
    (text,) = list_not_covered(report)
    assert PATH in text
    assert reason in text
    assert said(report, "cause") == []


@pytest.mark.slow
def test_a_busy_log_that_ended_hours_before_is_not_said_to_be_in_another_zone(tmp_path):
    log = "".join(f"2026-11-02 07:{n // 60:02}:{n % 60:02} ERROR order {n} failed\n" for n in range(0, 3600, 2))
    assert list_not_covered(report_with(tmp_path, {PATH: log})) == []


@pytest.mark.slow
@pytest.mark.parametrize("records", [0, 300])
def test_oracles_alert_log_is_read_whatever_its_length(tmp_path, records):
    path = "n2/u01/app/oracle/diag/rdbms/orcl/ORCL/trace/alert_ORCL.log"
    log = "2026-11-02T09:00:00.000000+00:00\nThread 1 advanced to log sequence 7\n" * records + (
        "2026-11-02T10:33:21.000000+00:00\nStarting ORACLE instance (normal) (OS id: 4711)\n"
        "2026-11-02T10:33:22.000000+00:00\nORA-27041: unable to open file\nLinux-x86_64 Error: 13: Permission denied\n"
    )
    report = report_with(tmp_path, {path: log, "n2/cib.xml": CIB.replace("widgetd", "oracle")})
    assert said(report, "cause")[0] == "oracle: Linux-x86_64 Error: 13: Permission denied"
    assert (report["unread"], get_note(report, path)) == ([], "read near incidents")


def test_a_log_that_only_resembles_the_kernels_is_the_services(tmp_path):
    log = "[Mon Nov 02 10:33:22 2026] [crit] (98)Address already in use: make_sock: could not bind\n"
    report = report_with(tmp_path, {"n2/var/log/httpd/error_log": log, "n2/cib.xml": CIB.replace("widgetd", "apache")})
    assert said(report, "cause")[0].startswith("httpd: ")


def test_system_logs_and_consoles_under_any_name_stay_what_they_are(tmp_path):
    files = {
        "n2/var/log/secure": "Nov  2 10:33:00 n2 sudo:  ops : COMMAND=/bin/ls\n" * 2,
        "n2/var/log/haproxy.log": "Nov  2 10:33:00 n2 haproxy[7]: started\n" * 2,
        "n2/ring.log": "[Mon Nov  2 10:33:01 2026] eth0: link down\n" * 2,
        "n2/screen.log": "Starting cluster:\n   Checking Network Manager... [  OK  ]\n",
    }
    roles = {source["path"]: source["role"] for source in report_with(tmp_path, files)["sources"]}
    assert [roles[path] for path in files] == ["log"] * len(files)


@pytest.mark.slow
def test_the_order_of_day_and_month_follows_from_the_other_lines(tmp_path):
    files = {
        "n2/var/log/a/a.log": "01/11/2026 09:00:00 one\n01/13/2026 09:00:00 two\n",
        "n2/var/log/b/b.log": "11/03/2026 09:00:00 one\n02/04/2026 09:00:00 two\n",
        "n2/var/log/c/c.log": "11/04/26 09:00:00 one\n11/05/26 09:00:00 two\n",
    }
    report = report_with(tmp_path, files)
    days = {
        path: [f"{datetime.fromtimestamp(one.ts, UTC):%b %d}" for one in found]
        for path, found in groupby(sorted(lines([tmp_path], Wanted()), key=attrgetter("file")), attrgetter("file"))
    }
    assert [days[path] for path in files] == [["Jan 11", "Jan 13"], ["Mar 11", "Apr 02"], ["Nov 04", "Nov 05"]]
    assert "month/day" in get_note(report, "n2/var/log/c/c.log")
