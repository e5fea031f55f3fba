"""A primary that runs may still fail its clients, and a replication may end without any error of the database."""

import pytest

from pcmklog.analyze import analyze
from tests.support.databases import (
    DISCONNECTED,
    HEALTHY,
    IN_SYNC,
    PGSQL,
    QUIET,
    REDIS,
    add,
    finish,
    list_steps,
)

LATER = "10:20:00 node1 CRON[11]: (root) CMD (true)"
NOT_SAVED = [f"10:08:{second:02} node1 redis[3]: Background saving error" for second in (0, 6, 12)]
SENDER_TIMEOUT = "10:04:57 node1 postgres[5]: LOG:  terminating walsender process due to replication timeout"
RECEIVER_TIMEOUT = "10:04:57 node2 postgres[5]: FATAL:  terminating walreceiver due to timeout"


@pytest.fixture
def report_of(tmp_path):
    def examine(log, cib=REDIS):
        (tmp_path / "messages").write_text(log)
        (tmp_path / "cib.xml").write_text(cib)
        return analyze([tmp_path], page=False)

    return examine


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
