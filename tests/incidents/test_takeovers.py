"""A database is down while it has no primary, and each takeover says why, what may be lost, and what comes first."""

import re
from functools import partial

import pytest

from pcmklog.report.text.full_text import render
from tests.support.documents import fold
from tests.support.replicas import (
    CRASH,
    DISCONNECTED,
    HEALTHY,
    IN_SYNC,
    NOT_PROMOTED,
    PGSQL,
    QUIET,
    REDIS,
    SITE_MADE,
    add,
    analyze_replicas,
    finish,
    list_steps,
    read_sample,
    run_sudo,
    set_status,
)

pytestmark = pytest.mark.slow


@pytest.fixture
def report_of(tmp_path):
    return partial(analyze_replicas, tmp_path)


def tell(report):
    return fold(render(report, width=1000))


ANSWERS = {
    "synchronous": (add(QUIET, IN_SYNC), PGSQL, "no"),
    "set at the promotion": (add(QUIET, IN_SYNC, set_status("10:10:04", "STREAMING|SYNC", "DISCONNECT")), PGSQL, "no"),
    "disconnected": (add(QUIET, IN_SYNC, DISCONNECTED), PGSQL, "yes"),
    "caught up": (add(QUIET, DISCONNECTED, set_status("10:06:00", "DISCONNECT", "STREAMING|SYNC")), PGSQL, "no"),
    "asynchronous": (add(QUIET, set_status("10:00:09", "", "STREAMING|ASYNC")), PGSQL, "unknown"),
    "the standby knows better": (
        add(QUIET, IN_SYNC, "10:09:00 node2 postgres[5]: FATAL:  terminating walreceiver due to timeout"),
        PGSQL,
        "unknown",
    ),
    "commits do not wait": (
        add(QUIET, IN_SYNC, '10:03:00 node1 postgres[5]: LOG:  parameter "synchronous_commit" changed to "off"'),
        PGSQL,
        "unknown",
    ),
    "the primary stopped waiting": (
        add(QUIET, IN_SYNC, "10:05:00 node1 pgsql(db)[9]: INFO: Setup node2 into async mode."),
        PGSQL,
        "unknown",
    ),
    "the agent refused, and a person overruled it": (
        add(QUIET, IN_SYNC, "10:10:02 node2 pgsql(db)[9]: WARNING: My data is out-of-date. status=DISCONNECT"),
        PGSQL,
        "yes",
    ),
    "a person set the attribute": (
        add(
            QUIET,
            IN_SYNC,
            DISCONNECTED,
            run_sudo("10:06:00", "node2", "/usr/sbin/crm_attribute -N node2 -n db-data-status -v STREAMING|SYNC"),
            "10:06:00 node1 pacemaker-attrd[115]:  notice: Setting db-data-status[node2]: (unset) -> STREAMING|SYNC",
        ),
        PGSQL,
        "yes",
    ),
    "no witness": (QUIET, PGSQL, "unknown"),
    "the link went with the primary": (CRASH, REDIS, "unknown"),
    "the link went before": (read_sample("RSC819/bad")[0], REDIS, "yes"),
    "the secondary had been stopped": (
        add(QUIET, IN_SYNC, finish("10:05:00", "node2", "stop"), finish("10:10:03", "node2", "start")),
        PGSQL,
        "yes",
    ),
    "an agent without a file": (QUIET, SITE_MADE, "unknown"),
}


@pytest.mark.parametrize(("log", "cib", "answer"), ANSWERS.values(), ids=ANSWERS)
def test_no_loss_is_said_only_of_a_copy_that_was_synchronous_to_the_end(report_of, log, cib, answer):
    report = report_of(log, cib)
    (takeover,) = (one for incident in report["incidents"] for one in incident["takeovers"])
    assert (takeover["from_node"], takeover["to_node"], takeover["data_lost"]) == ("node1", "node2", answer)
    assert "No data was lost" not in tell(report)
    assert ("No later log message contradicts" in tell(report)) == (answer == "no")
    assert ("RSC819" in {one["code"] for one in report["findings"]}) == (answer == "yes")


def test_a_copy_in_sync_is_told_with_the_time_and_the_author_of_that_report(report_of):
    assert "node2 was last reported in sync by the agent at 10:00:09" in tell(report_of(add(QUIET, IN_SYNC), PGSQL))


def test_an_error_from_before_the_replication_worked_is_not_its_cause(report_of):
    log = add(
        HEALTHY,
        '10:04:30 node2 postgres[5]: FATAL:  could not open file "/etc/postgresql/root.crt": Permission denied',
        "10:04:40 node2 postgres[5]: LOG:  started streaming WAL from primary at 0/900000 on timeline 1",
        DISCONNECTED,
    )
    assert "Permission denied" not in str(report_of(log, PGSQL)["postmortem"]["incidents"][0]["cause"])


def test_a_stale_promotion_has_the_reason_of_the_broken_replication_and_its_time(report_of):
    screen = tell(report_of(*read_sample("RSC819/bad")))
    assert "outdated data on node2 because the primary refuses the login of the replica" in screen
    assert "written on node1 after about 10:08:00" in screen


def test_the_copy_of_a_former_primary_is_saved_before_it_may_start(report_of):
    steps = list_steps(report_of(add(CRASH, finish("10:10:03", "node1", "start", "error"))))
    saving = next(at for at, step in enumerate(steps) if "redis.sock save" in step)
    assert all("cleanup" not in step and "systemctl start" not in step for step in steps[:saving])


def test_nothing_is_asked_for_a_former_primary_that_runs_again(report_of):
    assert "redis.sock save" not in str(list_steps(report_of(add(CRASH, finish("10:11:00", "node1", "start")))))


def test_without_a_takeover_the_last_primary_and_the_stale_copy_are_named(report_of):
    report = report_of(add(NOT_PROMOTED, IN_SYNC, DISCONNECTED), PGSQL)
    assert "node1 was the primary until" in tell(report)
    assert "explain rebuild-replica" in tell(report)
    assert "node2 has been behind since about 10:05:00" in tell(report)


def test_a_firewall_rule_on_the_port_of_the_replication_is_its_cause(report_of):
    rule = (
        "10:04:30 node1 sudo[7]: anna : PWD=/ ; USER=root ; COMMAND=/sbin/iptables -A INPUT -p tcp --dport {} -j DROP"
    )
    for port, is_blamed in ((5432, True), (8080, False)):
        report = report_of(add(HEALTHY, IN_SYNC, rule.format(port), DISCONNECTED), PGSQL)
        assert ("iptables" in str(report["postmortem"]["incidents"][0]["cause"])) == is_blamed


def test_a_lost_secondary_is_no_outage_but_a_time_without_redundancy(report_of):
    failure = finish("10:10:00", "node2", "monitor", "not running"), finish("10:10:01", "node2", "stop")
    report = report_of(add(HEALTHY, *failure, finish("10:12:00", "node2", "start")))
    assert report["incidents"][0]["services"] == []
    assert "db had no secondary for 2 min" in tell(report)


def test_a_primary_from_before_the_logs_is_down_until_the_promotion(report_of):
    log = "".join(line for line in QUIET.splitlines(keepends=True) if " 10:00:0" not in line and "monitor" not in line)
    (service,) = report_of(log)["services"]
    assert [(one["role"], one["seconds"]) for one in service["outages"] if one["role"] == "promoted"] == [
        ("promoted", 3)
    ]
    assert service["downtime_s"] == 3


def test_a_promotion_by_hand_is_the_cause_of_two_primaries(report_of):
    report = report_of(*read_sample("RSC821/bad"))
    screen = tell(report)
    assert report["incidents"][0]["severity"] == "critical"
    assert re.search("second primary on node2 because .* promoted manually.* at 10:08:00", screen)
    assert "anna ran redis-cli replicaof no one" in screen


def test_a_full_disk_that_no_monitor_sees_is_no_all_clear(report_of):
    assert "No space left on device" in tell(report_of(*read_sample("RSC820/bad")))


def test_a_lowered_score_leads_to_what_the_agent_said(report_of):
    log = add(
        "".join(line for line in QUIET.splitlines(keepends=True) if "monitor" not in line and "stop op" not in line),
        "10:00:04 node1 pacemaker-attrd[115]:  notice: Setting master-db[node2]: (unset) -> 50",
        "10:09:55 node1 ledger(db)[40]: ERROR: cannot write /srv/ledger/journal: No space left on device",
        "10:09:56 node1 pacemaker-attrd[115]:  notice: Setting master-db[node1]: 100 -> 5",
    )
    report = report_of(log, SITE_MADE)
    assert "master-db" in str(report["postmortem"]["incidents"][0])
    assert "No space left on device" in tell(report)


def test_time_in_maintenance_is_not_observed(report_of):
    abort = (
        "{} node1 pacemaker-controld[117]:  notice: Transition 4 aborted by cib-bootstrap-options-maintenance-mode "
        "doing modify maintenance-mode={}: Configuration change"
    )
    report = report_of(add(HEALTHY, abort.format("10:05:00", "true"), abort.format("10:15:00", "false")))
    assert "not observed in maintenance mode, from" in tell(report)
    assert [(one["since"][11:19], one["until"][11:19]) for one in report["not_observed"]] == [("10:05:00", "10:15:00")]


@pytest.mark.parametrize(("command", "trigger"), [("shutdown", "redis-cli shutdown"), ("ping", "ready to exit")])
def test_a_stop_in_maintenance_names_the_command_or_else_the_last_line(report_of, command, trigger):
    setting = (
        '<cluster_property_set id="o"><nvpair id="m" name="maintenance-mode" value="true"/></cluster_property_set>'
    )
    status = (
        '<status><node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm>'
        '<lrm_resources><lrm_resource id="db" class="ocf" provider="heartbeat" type="redis"><lrm_rsc_op id="db_last_0" '
        'operation="promote" call-id="5" rc-code="0" op-status="0" interval="0"/></lrm_resource></lrm_resources></lrm>'
        "</node_state></status></cib>"
    )
    cib = REDIS.replace("<crm_config/>", f"<crm_config>{setting}</crm_config>").replace("</cib>", status)
    log = add(
        HEALTHY,
        f"10:09:00 node1 sudo[9]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/bin/redis-cli {command}",
        "10:09:00 node1 redis[7]: Redis is now ready to exit, bye bye...",
        "10:12:00 node1 CRON[11]: (root) CMD (true)",
    )
    assert trigger in str(report_of(log, cib)["postmortem"]["incidents"][0]["trigger"])


def test_the_error_above_a_long_crash_dump_is_found(tmp_path, report_of):
    routine = [f"7:M 22 Nov 2026 10:01:{n // 10:02}.{n % 10}00 * DB saved on disk" for n in range(140)]
    error = "7:M 22 Nov 2026 10:09:58.000 # Write error while saving DB to the disk: No space left on device"
    dump = [
        *(f"field_{chr(97 + n % 26)}:none" for n in range(500)),
        "7:M 22 Nov 2026 10:09:59.000 # Object refcount: 1",
    ]
    (folder := tmp_path / "node1/var/log/redis").mkdir(parents=True)
    (folder / "redis-server.log").write_text("\n".join([*routine, error, *dump]) + "\n")
    assert "No space left on device" in str(report_of(QUIET)["postmortem"]["incidents"][0]["cause"])


def test_a_mount_that_came_after_the_start_at_boot_is_the_cause(report_of):
    parameters = '<instance_attributes id="p"><nvpair id="d" name="pgdata" value="/srv/db/data"/></instance_attributes>'
    log = add(
        "".join(line for line in HEALTHY.splitlines(keepends=True) if "for db on node2: ok" not in line),
        "09:59:50 node2 systemd[1]: Starting san.service - Attach the volumes...",
        "10:00:20 node2 systemd[1]: Mounting srv-db.mount - /srv/db...",
        "10:00:20 node2 systemd[1]: Mounted srv-db.mount - /srv/db.",
        "10:00:21 node2 systemd[1]: Startup finished in 35.4s.",
        finish("10:00:37", "node2", "start", "Timed Out after 35s"),
    )
    report = report_of(log, PGSQL.replace("<operations>", f"{parameters}<operations>"))
    causes = (one for one in report["postmortem"]["incidents"][0]["cause"] if one["grade"] == "cause")
    assert any("srv-db.mount" in one["text"] for one in causes)


def test_of_two_primaries_that_both_went_down_both_are_backed_up(report_of):
    log = add(
        HEALTHY,
        "10:09:50 node2 postgres[5]: LOG:  selected new timeline ID: 2",
        set_status("10:09:56", "LATEST", "DISCONNECT").replace("on node2", "on node1"),
        finish("10:09:57", "node2", "monitor", "promoted"),
        finish("10:09:58", "node1", "demote"),
        finish("10:09:59", "node2", "demote"),
        finish("10:10:00", "node1", "monitor", "not running"),
        finish("10:10:01", "node1", "stop"),
        finish("10:10:01", "node2", "stop"),
    )
    steps = str(list_steps(report_of(log, PGSQL)))
    assert "node1 was the primary until" in steps
    assert steps.index("node2 was the primary until") < steps.index("pg_dumpall") < steps.index("rebuild-replica")


def test_a_standby_that_never_followed_explains_the_score_with_which_it_began(report_of):
    log = add(
        NOT_PROMOTED,
        "10:00:03 node1 pacemaker-attrd[115]:  notice: Setting master-db[node2]: (unset) -> -1000",
        "10:00:12 node2 postgres[5]: FATAL:  could not receive data from WAL stream: ERROR:  "
        "requested WAL segment 000000020000000000000004 has already been removed",
    )
    incidents = report_of(log, PGSQL)["postmortem"]["incidents"]
    (outage,) = (one for one in incidents if "no promoted instance" in one["title"]["text"])
    assert "no longer has the WAL" in str(outage["cause"])
