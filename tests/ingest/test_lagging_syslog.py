"""A line that syslog wrote late is the event that another file has, and a true repeat is not."""

import pytest

from tests.support.logs import loaded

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
