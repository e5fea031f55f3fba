"""A primary that runs may still fail its clients, and a replication may end without any error of the database."""

from functools import partial

import pytest

from pcmklog.report import render
from pcmklog.rule import rules
from pcmklog.timeline import Wanted
from tests.support.logs import bundle
from tests.support.replicas import (
    DISCONNECTED,
    HEALTHY,
    IN_SYNC,
    PGSQL,
    QUIET,
    REDIS,
    SITE_MADE,
    add,
    analyze_replicas,
    finish,
    list_steps,
)

MARIADB = REDIS.replace('"redis"', '"mariadb"')
DISK_FULL = """mariadbd[5]: [Warning] Disk is full writing './binlog.000004' (Errcode: 28 "No space left on device")."""
LATER = "10:20:00 node1 CRON[11]: (root) CMD (true)"
NOT_SAVED = [f"10:08:{second:02} node1 redis[3]: Background saving error" for second in (0, 6, 12)]
SENDER_TIMEOUT = "10:04:57 node1 postgres[5]: LOG:  terminating walsender process due to replication timeout"
RECEIVER_TIMEOUT = "10:04:57 node2 postgres[5]: FATAL:  terminating walreceiver due to timeout"


@pytest.fixture
def report_of(tmp_path):
    return partial(analyze_replicas, tmp_path)


def list_outages(report):
    rows = (row for incident in report["incidents"] for row in incident["services"])
    return [(row["cause"], row["down"][11:19], row["up"] and row["up"][11:19]) for row in rows]


def list_causes(report, grade="cause"):
    rows = (row for incident in report["incidents"] for row in incident["diagnosis"]["statements"])
    return " ".join(row["text"] for row in rows if row["grade"] == grade)


def test_a_primary_is_down_from_its_first_failed_write_until_it_can_write_again(report_of):
    report = report_of(add(HEALTHY, *NOT_SAVED, "10:08:18 node1 redis[3]: Background saving terminated with success"))
    assert list_outages(report) == [("no writes", "10:08:00", "10:08:18")]
    assert report["incidents"][0]["takeovers"] == []


def test_a_primary_that_cannot_write_when_the_logs_end_has_not_recovered(report_of):
    report = report_of(add(HEALTHY, *(line.replace("10:08", "10:58") for line in NOT_SAVED)))
    assert list_outages(report) == [("no writes", "10:58:00", None)]


def test_a_time_range_may_begin_after_the_last_line_of_the_cluster(report_of):
    report = report_of(add(HEALTHY, *(line.replace("10:08", "10:58") for line in NOT_SAVED)), window=Wanted("10:57"))
    assert list_outages(report) == [("no writes", "10:58:00", None)]


def test_the_overview_does_not_call_a_primary_that_cannot_write_unpromoted(report_of):
    early = (line.replace("10:08", "10:02") for line in NOT_SAVED)
    rows = report_of(add(QUIET, *early))["postmortem"]["overview"]
    assert rows[0]["harm"] == "The primary of db could not store its data on node1"


def test_one_statement_that_found_no_space_is_no_outage(report_of):
    error = '10:08:00 node1 postgres[5]: ERROR:  could not extend file "base/5/16": No space left on device'
    assert list_outages(report_of(add(HEALTHY, error, LATER), PGSQL)) == []


def test_commits_wait_for_a_synchronous_secondary_until_the_agent_gives_it_up(report_of):
    released = "10:05:01 node1 pgsql(db)[9]: INFO: Setup node2 into async mode."
    report = report_of(add(HEALTHY, IN_SYNC, SENDER_TIMEOUT, RECEIVER_TIMEOUT, DISCONNECTED, released), PGSQL)
    assert list_outages(report) == [("no writes", "10:04:57", "10:05:01")]
    assert report["incidents"][0]["recovered"] is None  # the secondary is still behind


@pytest.mark.parametrize(
    ("lines", "grade"), [((SENDER_TIMEOUT, RECEIVER_TIMEOUT), "cause"), ((SENDER_TIMEOUT,), "suspect")]
)
def test_the_network_is_blamed_for_a_timeout_only_if_both_servers_waited(report_of, lines, grade):
    report = report_of(add(HEALTHY, IN_SYNC, *lines, DISCONNECTED), PGSQL)
    assert "replication timeout" in list_causes(report, grade)
    assert "5432" in str(list_steps(report))


def test_a_primary_whose_monitor_hung_may_have_served_until_its_agent_stopped_it(report_of):
    log = add(
        HEALTHY,
        finish("10:10:00", "node1", "monitor", "Timed Out after 30s"),
        finish("10:10:01", "node1", "demote"),
        "10:10:05 node1 SAPHana(db)[9]: INFO: ACT: Stopping SAP Instance HA1-HDB10: OK",
        finish("10:10:10", "node1", "stop"),
        finish("10:10:30", "node2", "promote"),
    )
    report = report_of(log, REDIS.replace('provider="heartbeat" type="redis"', 'provider="suse" type="SAPHana"'))
    assert [one["min_s"] for one in report["incidents"][0]["services"]] == [25]


def test_the_lock_of_a_former_primary_has_one_step(report_of):
    refusal = (
        "ERROR: My data may be inconsistent. You have to remove /var/lib/pgsql/tmp/PGSQL.lock file to force start."
    )
    log = add(QUIET, IN_SYNC, f"10:10:13 node1 pgsql(db)[9]: {refusal}", finish("10:10:13", "node1", "start", "error"))
    assert sum("PGSQL.lock" in step for step in list_steps(report_of(log, PGSQL))) == 1


def test_a_single_error_before_a_series_only_bounds_the_begin_of_the_outage(report_of):
    error = '10:08:{:02} node1 postgres[5]: ERROR:  could not extend file "base/5/16": No space left on device'
    (row,) = report_of(add(HEALTHY, *map(error.format, (0, *range(9, 20)))), PGSQL)["incidents"][0]["services"]
    assert (row["down_earliest"][11:19], row["down_latest"][11:19]) == ("10:08:00", "10:08:09")


def test_a_primary_that_waits_for_space_is_down(report_of):
    report = report_of(add(HEALTHY, f"10:19:20 node1 {DISK_FULL}"), MARIADB)
    assert list_outages(report) == [("no writes", "10:19:20", None)]


def test_a_monitor_that_hung_on_a_full_disk_is_not_blamed_on_the_stop_after_it(report_of):
    failure = finish("10:10:00", "node2", "monitor", "Timed Out after 30s")
    stop = "10:10:00 node2 mariadbd[5]: [Note] /usr/sbin/mariadbd (initiated by: unknown): Normal shutdown"
    causes = list_causes(report_of(add(HEALTHY, f"10:09:25 node2 {DISK_FULL}", failure, stop), MARIADB))
    assert "No space left" in causes
    assert "Normal shutdown" not in causes


def test_one_line_can_show_both_a_lag_and_a_timeout(report_of):
    log = add(
        HEALTHY,
        "10:08:00 node1 mariadbd[5]: [Warning] Timeout waiting for reply of binlog (file: binlog.000003, pos: 117728)",
        "10:08:10 node2 mariadbd[5]: [ERROR] Slave I/O: error reconnecting to master 'repl@node1:3306' - message: "
        """Can't connect to server on 'node1' (110 "Connection timed out")""",
    )
    assert "replication timeout" in list_causes(report_of(log, MARIADB))


@pytest.mark.parametrize(("result", "answer"), [("not running", "yes"), ("Timed Out after 30s", "unknown")])
def test_a_secondary_that_missed_the_end_of_its_primary_was_cut_off_before(report_of, result, answer):
    log = QUIET.replace("for db on node1: not running", f"for db on node1: {result}")
    report = report_of(add(log, "10:10:00 node2 redis[3]: MASTER timeout: no data nor PING received..."))
    assert [one["data_lost"] for incident in report["incidents"] for one in incident["takeovers"]] == [answer]


@pytest.mark.parametrize("later", [(), ("10:09:38 node2 redis[3]: DB saved on disk",)])
def test_a_stop_that_timed_out_names_the_work_that_it_had_not_finished(report_of, later):
    saving = "10:09:36 node2 redis[3]: Saving the final RDB snapshot before exiting."
    asked = (
        "10:09:35 node2 pacemaker-controld[117]:  notice: Requesting local execution of stop operation for db on node2"
    )
    report = report_of(add(HEALTHY, asked, saving, *later, finish("10:10:00", "node2", "stop", "Timed Out after 25s")))
    assert ("final RDB snapshot" in list_causes(report)) == (not later)


@pytest.mark.slow
@pytest.mark.parametrize("role", ["monitor", "shop"])
def test_the_server_says_why_it_refused_the_login_of_the_agent(report_of, role):
    pairs = '<nvpair id="u" name="monitor_user" value="monitor"/><nvpair id="w" name="monitor_password" value="x"/>'
    cib = PGSQL.replace("<operations>", f'<instance_attributes id="p">{pairs}</instance_attributes><operations>')
    log = add(
        QUIET,
        f'10:09:59 node1 postgres[5]: DETAIL:  User "{role}" has an expired password.',
        '10:09:59 node1 pgsql(db)[9]: ERROR: psql: error: FATAL: password authentication failed for user "monitor"',
    )
    assert ("has expired" in list_causes(report_of(log, cib))) == (role == "monitor")


@pytest.mark.parametrize(("status", "has_waited"), [("SYNC", True), ("ASYNC", False)])
def test_a_primary_may_wait_for_its_secondary_until_it_goes_down(report_of, status, has_waited):
    log = add(QUIET, IN_SYNC.replace("SYNC", status), RECEIVER_TIMEOUT.replace("10:04:57", "10:09:40"))
    assert (("no writes", "10:09:40", "10:09:55") in list_outages(report_of(log, PGSQL))) == has_waited


def test_the_server_of_redis_is_known_by_the_name_of_its_process(report_of):
    log = add(QUIET, "10:09:57 node1 sudo[7]: anna : PWD=/ ; USER=root ; COMMAND=/usr/bin/pkill -x redis-server")
    assert "pkill" in list_causes(report_of(log))


def test_an_old_error_that_the_scheduler_repeats_shows_nothing_of_a_copy(report_of):
    repeated = (
        "10:08:00 node2 pacemaker-schedulerd[116]:  warning: Unexpected result (error: MariaDB slave io has failed "
        "(2013)) was recorded for monitor of db:1 on node2 at Nov 22 09:00:00 2026"
    )
    assert {"RSC818", "RSC819"}.isdisjoint(one["code"] for one in report_of(add(QUIET, repeated), MARIADB)["findings"])


def test_a_primary_that_cannot_write_is_not_said_to_have_lost_its_role(report_of):
    assert "promoted instance" not in str(report_of(add(HEALTHY, *NOT_SAVED)))


@pytest.mark.parametrize(
    ("later", "expected"),
    [((40,), [("10:08:00", "10:08:20")]), ((40, 42, 44), [("10:08:00", "10:08:20"), ("10:08:40", "10:08:44")])],
)
def test_later_errors_do_not_erase_a_series_of_failed_writes(report_of, later, expected):
    error = '10:08:{:02} node1 postgres[5]: ERROR:  could not extend file "base/5/16": No space left on device'
    report = report_of(add(HEALTHY, *map(error.format, (*range(0, 21, 2), *later)), LATER), PGSQL)
    assert [(down, up) for _, down, up in list_outages(report)] == expected


def test_a_copy_that_a_users_sign_shows_in_sync_is_not_called_asynchronous(tmp_path):
    service = (
        'agents = ["ocf:site:ledger"]\n[replication]\n[[replication.sign]]\nshows = "sync"\nlines = ["in sync now"]\n'
    )
    site = bundle(tmp_path / "site", {"ledger.toml": service})
    (logs := tmp_path / "logs").mkdir()
    try:
        report = analyze_replicas(logs, add(QUIET, "10:02:00 node2 ledger[5]: in sync now"), SITE_MADE, rules=[site])
    finally:
        rules()
    assert "last reported in sync" in render(report, "postmortem")
