"""A line that syslog wrote late is the event that another file has, and a true repeat is not."""

import pytest

from pcmklog.rules.logs.log002_log_gap import log_gap
from tests.support.logs import loaded
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

STARTED = "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up"


def write_log(starts, others):
    lines = [(at, f"corosync[40]:   {STARTED}") for at in starts]
    lines += [(at, f"systemd[1]: Started job{at}.service - Job.") for at in others]
    return "".join(f"2026-11-02T10:{at // 60:02}:{at % 60:02}.100000+00:00 n1 {text}\n" for at, text in sorted(lines))


def list_starts(folder, files):
    return [round(event.ts % 3600) for event in loaded(folder, files).events("corosync.started")]


@pytest.mark.parametrize(
    ("journal", "end", "syslog", "expected"),
    [
        ([10], 900, [50], [10]),
        ([10, 20], 900, [50, 51], [10, 20]),
        ([10, 50], 900, [50], [10, 50]),
        ([10], 20, [50], [10, 50]),
        ([10], 900, [800], [10, 800]),
    ],
    ids=["late", "two late", "repeat", "rotated", "far apart"],
)
def test_a_late_line_has_the_earlier_time(tmp_path, journal, end, syslog, expected):
    files = {"n1/journal.log": write_log(journal, [end]), "n1/syslog": write_log(syslog, [900, 901, 902])}
    assert list_starts(tmp_path, files) == expected


@pytest.mark.parametrize(("begin", "expected"), [(0, [10]), (20, [10, 30])])
def test_syslog_lags_behind_the_file_of_a_daemon_only_if_it_had_begun(tmp_path, begin, expected):
    own = f"Nov 02 10:00:10 [40] n1 corosync notice  {STARTED}\n"
    assert list_starts(tmp_path, {"n1/corosync.log": own, "n1/syslog": write_log([30], [begin])}) == expected


@pytest.mark.parametrize("written", [10, 11, 12, 14])
def test_a_late_line_does_not_overtake_one_that_lagged_less(tmp_path, written):
    transport = "[TOTEM ] Initializing transport (Kronosnet)."
    own = "".join(f"Nov 02 10:00:10 [40] n1 corosync notice  {text}\n" for text in (STARTED, transport))
    syslog = write_log([written], [0]) + write_log([16], []).replace(STARTED, transport)
    store = loaded(tmp_path, {"n1/corosync.log": own, "n1/syslog": syslog})
    rows = store.rows("select kind from event where daemon = 'corosync' order by ts, id")
    assert [row.kind == "corosync.started" for row in rows] == [True, False]


READY = "[MAIN  ] Completed service synchronization, ready to provide service."
RSYSLOG = (
    'rsyslogd: [origin software="rsyslogd" swVersion="8.2504.0" x-pid="77" x-info="https://www.rsyslog.com"] start'
)
BOOTED = "systemd[1]: Startup finished in 29.5s."
BACKLOG = [(30.835, f"corosync[40]:   {STARTED}"), (30.821, f"corosync[40]:   {READY}")]


def write_syslog(lines):
    return "".join(f"2026-11-02T10:00:{at:09.6f}+00:00 n1 {text}\n" for at, text in lines)


@pytest.mark.slow
@pytest.mark.parametrize("own_second", [None, 30, 28, 10], ids="own log at {}".format)
@pytest.mark.parametrize("end", [[(30.83, RSYSLOG)], [(30.84, BOOTED), (30.85, RSYSLOG)]], ids=["booting", "booted"])
def test_the_lines_that_waited_for_rsyslog_are_one_start_and_no_crash(tmp_path, own_second, end):
    files = {"n1/syslog": write_syslog([*BACKLOG, *end])}
    if own_second:
        own = (f"Nov 02 10:00:{own_second} [40] n1 corosync notice  {text}\n" for text in (STARTED, READY))
        files["n1/corosync.log"] = "".join(own)
    store = loaded(tmp_path, files)
    rows = store.rows("select kind from event where daemon = 'corosync' order by ts, id")
    assert [row.kind == "corosync.started" for row in rows] == [True, False]
    assert (store.table("boot"), [run.how for run in store.table("life")]) == ((), ["running"])


def test_a_backlog_keeps_its_order_without_the_line_of_rsyslog(tmp_path):
    store = loaded(tmp_path, {"n1/syslog": write_syslog([*BACKLOG, (40, BOOTED)])})
    assert [run.how for run in store.table("life")] == ["running"]


def test_a_crash_before_a_backlog_is_still_one(tmp_path):
    before = [(1, f"corosync[40]:   {STARTED}"), (2, f"corosync[40]:   {READY}")]
    store = loaded(tmp_path, {"n1/syslog": write_syslog([*before, *BACKLOG, (30.85, RSYSLOG)])})
    assert [run.how for run in store.table("life")] == ["lost", "running"]


def test_a_log_with_its_newest_line_first_is_no_backlog(tmp_path):
    lines = [(33, f"corosync[40]:   {READY}"), (32, RSYSLOG), (31, f"corosync[40]:   {STARTED}")]
    store = loaded(tmp_path, {"n1/syslog": write_syslog(lines)})
    assert [row.ts % 60 for row in store.rows("select ts from event order by id")] == [31, 32, 33]


@pytest.mark.slow
def test_a_healthy_boot_with_late_lines_has_no_incident():
    assert sample_report(SAMPLES / "boots/late-syslog.tar.xz")["incidents"] == []


@pytest.mark.parametrize("name", ["journal.log", "systemctl_status_--all"])  # the latter is sorted by unit
def test_a_journal_keeps_its_times(tmp_path, name):
    store = loaded(tmp_path, {f"n1/{name}": write_syslog([(30.5, BOOTED), (30.25, RSYSLOG), (40, BOOTED)])})
    assert [row.ts % 60 for row in store.rows("select ts from event order by id")] == [30.25, 30.5, 40]


def test_what_syslog_lacks_until_its_start_in_a_slow_boot_is_only_a_note(tmp_path):
    def set_loads(*seconds):
        return [(at, f"pacemaker-attrd[50]:  notice: Setting load[n1]: 0 -> {at}") for at in seconds]

    before = [*set_loads(*range(1, 13)), (13, "systemd-logind[9]: System is rebooting.")]
    lost = [*set_loads(14, 15, 16, 17, 18), (25, "kernel: Linux version 6.1.0 (root@build) #1 SMP")]
    after = [(45, RSYSLOG), *set_loads(47)]
    files = {"n1/syslog": [*before, *after], "n1/journal.log": [*before, *lost, *after]}
    store = loaded(tmp_path, {name: write_syslog(lines) for name, lines in files.items()})
    assert [finding.severity for finding in log_gap(store)] == ["info"]


@pytest.mark.parametrize("written", [11.1, 12.1])
def test_the_backlog_of_a_boot_does_not_follow_a_line_that_only_the_journal_has(tmp_path, written):
    journal = "".join(f"2026-11-02T10:00:10+00:00 n1 corosync[40]:   {text}\n" for text in (STARTED, READY))
    journal += "2026-11-02T10:00:30+00:00 n1 systemd[1]: Started job.service - Job.\n"
    syslog = write_syslog([(written, f"corosync[40]:   {STARTED}"), (written + 0.01, RSYSLOG)])
    assert list_starts(tmp_path, {"n1/journal.log": journal, "n1/messages": syslog}) == [10]
