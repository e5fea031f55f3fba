"""The cause of a failure is found in lines that no template knows, and the next step follows from it."""

import re

import pytest

from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.report.html import page as html
from pcmklog.report.markdown import ticket
from tests.support.diagnosis import BOUND, line, report_of, said, start
from tests.support.documents import read_summary


@pytest.mark.slow
def test_the_line_of_an_unknown_program_is_the_cause_and_not_the_summary_below_it(tmp_path):
    closing = ("widgetd[700]: startup failed, exiting", "systemd[1]: widgetd.service: Failed with result 'exit-code'.")
    banner = "widgetd[700]: built with --prefix=/usr -Werror=format --enable-error-pages"
    report = report_of(tmp_path, *start(2000, "error", banner, BOUND, *closing))
    assert said(report, "cause") == ["widgetd: listener 3: Address already in use for 0.0.0.0:8443"]
    (statement,) = report["incidents"][0]["diagnosis"]["statements"]
    assert (statement["basis"], statement["evidence"][0]["text"][-len(BOUND) :]) == ("inferred", BOUND)
    assert [step.split("\n")[1] for step in report["postmortem"]["incidents"][0]["actions"]] == [
        "`ss -ltunp 'sport = :8443'`",
        "`crm_resource --cleanup -r shop`",
    ]


def test_what_a_good_run_logs_too_is_not_the_cause(tmp_path):
    usual = "widgetd[700]: cannot open /etc/widgetd/extra.conf: No such file or directory"
    new = "widgetd[700]: ERROR: licence is invalid"
    report = report_of(tmp_path, *start(100, "ok", usual, node="n1"), *start(2000, "error", usual, new))
    assert said(report, "cause") == []
    last_lines = report["postmortem"]["incidents"][0]["narrative"]["comparisons"]["last_lines"]
    assert [row["line"]["text"].endswith(new) for row in last_lines if row["is_new"]] == [True]


def test_what_another_program_logs_all_the_time_is_not_the_cause(tmp_path):
    noise = "backup[9]: cannot open /mnt/tape: Permission denied"
    report = report_of(tmp_path, line(1500, noise), line(1800, noise), *start(2000, "error", noise))
    assert report["incidents"][0]["diagnosis"]["statements"] == []


def test_where_no_line_stands_out_that_is_said_and_the_log_is_not_asked_for(tmp_path):
    report = report_of(tmp_path, *start(2000, "error"))
    assert re.search("What happened: .* The cause (was not found|is not established)", read_summary(report))
    assert report["verdict"]["next"] is None


def test_an_error_of_another_program_in_those_seconds_is_no_cause(tmp_path):
    report = report_of(tmp_path, *start(2000, "error", "mailer[9]: ERROR: bad address in /etc/aliases"))
    assert said(report, "cause") == said(report, "clue") == []


def test_a_command_that_touched_the_path_of_the_cause_is_named(tmp_path):
    sudo = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"
    denied = "widgetd[700]: open /srv/shop/data/a.db: Permission denied"
    commands = line(500, f"{sudo}chown -R root /srv/shop/data", "n1"), line(600, f"{sudo}chown -R root /srv/other")
    report = report_of(tmp_path, *commands, *start(2000, "error", denied))
    assert said(report, "before") == ["ops ran: chown -R root /srv/shop/data"]
    assert "denied access to /srv/shop/data/a.db" in report["verdict"]["next"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("later", "cleanup"),
    [(start(2100, "ok", node="n1"), ["`crm_resource --cleanup -r shop -N n2`"]), (start(2100, "ok"), [])],
    ids=["runs-elsewhere", "runs-there-again"],
)
def test_the_way_back_depends_on_the_last_state(tmp_path, later, cleanup):
    report = report_of(tmp_path, *start(2000, "error", BOUND), *later)
    step = "\n".join(report["postmortem"]["incidents"][0]["actions"])
    assert [part for part in step.split("\n") if "--cleanup" in part] == cleanup


@pytest.mark.slow
def test_the_kernel_log_rules_out_only_where_it_is_there(tmp_path):
    kernel = line(10, "kernel: [    0.000000] Linux version 6.1.0-13-amd64 (builder@example.org) #1 SMP")
    (with_kernel := tmp_path / "a").mkdir()
    (without := tmp_path / "b").mkdir()
    (sentence,) = report_of(with_kernel, kernel, *start(2000, "error"))["incidents"][0]["diagnosis"]["ruled_out"]
    assert sentence.startswith("no OOM kill")
    assert report_of(without, *start(2000, "error"))["incidents"][0]["diagnosis"]["ruled_out"] == []


@pytest.mark.slow
def test_the_line_of_a_cause_stays_text_and_keeps_no_secret(tmp_path):
    hostile = "widgetd[700]: open /srv/$(reboot)/<script>x</script> password=Winter25: Permission denied"
    report = report_of(tmp_path, *start(2000, "error", hostile))
    assert "Winter25" not in str(report)
    assert "reboot" not in report["verdict"]["next"]
    page = html.render(report)
    assert "<script>x" not in page
    assert 'class="row of-cause"' in page
    assert "\n**Cause:** " in ticket.render(report)


@pytest.mark.parametrize(
    ("message", "reason"),
    [
        ("write failed: No space left on device", "no space"),
        ('Errcode: 13 "Permission denied"', "permission"),
        ("Permission denied (publickey,password)", "login refused"),
        ("getaddrinfo: Name or service not known", "name lookup"),
        ('LOG:  invalid IP mask "md5": Name or service not known', "syntax"),
        ('unknown directive "lisen" in /etc/a.conf:3', "syntax"),
        ("accept: Too many open files", "limits"),
        ("connect: Connection timed out", "timeout"),
        ("licence expired", None),
    ],
)
def test_a_reason_has_a_class_whatever_the_program(message, reason):
    found = classify_reason(message)
    assert (found and found.name) == reason


@pytest.mark.slow
def test_the_cause_is_a_row_in_sql_also_of_a_saved_database(tmp_path, run):
    (logs := tmp_path / "logs").mkdir()
    report_of(logs, *start(2000, "error", BOUND))
    run("analyze", logs, "--quiet", "--database", tmp_path / "case.db", "--output", tmp_path / "out")
    for bundle in (logs, tmp_path / "case.db"):
        done = run("sql", bundle, "select role, reason from causes", "--format", "csv")
        assert done.stdout.splitlines() == ["role,reason", "cause,address in use", "fix,"], done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("has_kernel_log", [False, True])
def test_the_kernel_log_is_asked_for_only_where_the_bundle_lacks_it(tmp_path, has_kernel_log):
    kernel = [line(10, "kernel: [    0.000000] Linux version 6.1.0-13-amd64 (builder@example.org) #1 SMP")]
    killed = line(2000, "pacemakerd[100]:  warning: pacemaker-attrd[128] terminated with signal 9 (Killed)")
    step = report_of(tmp_path, *kernel * has_kernel_log, killed)["verdict"]["next"]
    assert ("search the kernel log" in step) != has_kernel_log
    assert "coredumpctl" not in step  # signal 9 leaves none


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "clues"), [(["n2"], 1), (["n1", "n2"], 0)])
def test_what_the_peers_log_too_is_no_clue(tmp_path, nodes, clues):
    noise = [line(1995, "audit[5]: denied /run/a for pacemaker-attrd", node) for node in nodes]
    killed = line(2000, "pacemakerd[100]:  warning: pacemaker-attrd[128] terminated with signal 9 (Killed)")
    assert len(said(report_of(tmp_path, *noise, killed), "clue")) == clues


@pytest.mark.slow
def test_after_a_fencing_the_fix_is_for_the_next_stop(tmp_path):
    lines = [
        each.replace("start operation", "stop operation")
        for each in start(2000, "error", "Filesystem(shop)[70]: ERROR: umount: /srv/shop: target is busy")
    ]
    fenced = "pacemaker-fenced[9]:  notice: Operation 'reboot' targeting n2 by n1 for pacemaker-controld.117@n1: OK"
    (incident,) = report_of(tmp_path, *lines, line(2010, fenced, "n1"))["postmortem"]["incidents"]
    (step,) = incident["fix"]
    assert step.startswith("Before the next stop or move, make sure that no process outside the cluster uses /srv/shop")
    assert "`systemctl start corosync pacemaker`" in incident["now"][0]


def test_a_start_that_fails_on_each_node_is_mended_on_each(tmp_path):
    report = report_of(tmp_path, *start(2000, "error", BOUND), *start(2006, "error", BOUND, node="n1"))
    step, cleanup = report["postmortem"]["incidents"][0]["now"]
    assert step.startswith("Free port 8443 on n2 and n1 if another program still uses it.")
    assert cleanup.endswith("`crm_resource --cleanup -r shop`")


@pytest.mark.slow
def test_a_start_that_fails_after_the_loss_of_a_node_has_its_own_cause(tmp_path):
    lost = (
        line(1990, "corosync[5]:   [TOTEM ] A new membership (2.9) was formed. Members left: 1"),
        line(1990, "corosync[5]:   [TOTEM ] Failed to receive the leave message. failed: 1"),
        line(1990, "pacemaker-controld[117]:  notice: Node n1 state is now lost"),
        line(
            1995,
            "pacemaker-fenced[9]:  notice: Operation 'reboot' targeting n1 by n2 for pacemaker-controld.117@n2: OK",
        ),
    )
    report = report_of(tmp_path, *lost, *start(2000, "error", BOUND))
    (cause,) = said(report, "cause")
    assert cause.startswith("the start of shop failed: widgetd: ")
    assert report["verdict"]["next"].startswith("Free port 8443 on n2")


@pytest.mark.slow
def test_a_command_with_a_name_that_the_cause_quotes_is_named_without_its_password(tmp_path):
    altered = r"sudo:  ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/db -e 'ALTER USER checker IDENTIFIED BY \'Winter27\''"
    report = report_of(tmp_path, line(1900, altered), *start(2000, "error", "widgetd[7]: Access denied for 'checker'"))
    (before,) = said(report, "candidate")
    assert "ALTER USER checker" in before
    assert "Winter27" not in str(report)


def test_what_a_probe_printed_is_not_the_reason_of_a_later_monitor(tmp_path):
    controller = "pacemaker-controld[117]:  notice: "
    probe = line(1960, f"{controller}shop_monitor_0@n2 output [ cat: /srv/shop/VERSION: No such file or directory ]")
    failed = line(2000, f"{controller}Result of monitor operation for shop on n2: error")
    assert "VERSION" not in report_of(tmp_path, probe, *start(1970, "ok"), failed)["incidents"][0]["title"]


FAILED_MONITOR = "pacemaker-controld[117]:  notice: Result of monitor operation for shop on n2: not running"


def test_nothing_before_the_last_good_start_is_the_cause_of_a_failed_monitor(tmp_path):
    old = line(1985, "widgetd[600]: ERROR: cannot open /srv/shop/data/a.db: Permission denied")
    report = report_of(tmp_path, old, *start(1990, "ok"), line(2010, FAILED_MONITOR))
    assert said(report, "cause") == said(report, "clue") == []


@pytest.mark.slow
def test_a_program_that_was_told_to_end_has_nothing_to_correct(tmp_path):
    ended = line(2005, "widgetd[700]: ERROR: worker 701 exited with code 143 (Terminated)")
    report = report_of(tmp_path, *start(100, "ok"), ended, line(2010, FAILED_MONITOR))
    assert report["verdict"]["next"].startswith("Find out who or what stopped widgetd on n2")


@pytest.mark.slow
def test_a_start_that_failed_before_a_fencing_on_request_is_not_its_cause(tmp_path):
    fencing = (
        "pacemaker-schedulerd[116]:  warning: Cluster node n2 will be fenced: termination was requested",
        "pacemaker-fenced[113]:  notice: Operation 'reboot' targeting n2 by n1 for pacemaker-controld.117@n1: OK",
    )
    report = report_of(tmp_path, *start(2000, "error", BOUND), *(line(2020, text, "n1") for text in fencing))
    assert said(report, "cause") == []
    (trigger,) = said(report, "trigger")
    assert "fencing of n2 was requested" in trigger
    assert "attribute terminate" in trigger


@pytest.mark.slow
def test_a_file_in_run_is_not_restored(tmp_path):
    missing = "widgetd[700]: open(/run/keys/a.crt): No such file or directory"
    step = report_of(tmp_path, *start(2000, "error", missing))["verdict"]["next"]
    assert "which program writes" in step
    assert not any(word in step for word in ("Restore", "tmpfiles", "newer version"))


@pytest.mark.slow
def test_a_path_that_programs_make_may_be_the_job_of_the_agent(tmp_path):
    missing = "widgetd[700]: open(/var/lib/widgetd/pipes/a): No such file or directory"
    assert "newer version of the agent" in report_of(tmp_path, *start(2000, "error", missing))["verdict"]["next"]


@pytest.mark.slow
def test_a_stop_that_an_older_systemd_logs_by_description_explains_a_failed_monitor(tmp_path):
    stops = line(2003, "systemd[1]: Stopping Widgetd Shop Server..."), line(2005, "systemd[1]: Stopping Shop Backup...")
    report = report_of(tmp_path, *start(100, "ok"), *stops, line(2010, FAILED_MONITOR))
    assert said(report, "cause") == ["systemd: Stopping Widgetd Shop Server..."]
    assert report["verdict"]["next"].startswith("Find out who or what stopped shop on n2")


def test_a_remark_of_another_program_a_minute_earlier_is_no_clue(tmp_path):
    remark = line(1935, "nscd[7]: disabled monitoring for file /etc/resolv.conf: No such file or directory")
    assert said(report_of(tmp_path, *start(100, "ok"), remark, line(2010, FAILED_MONITOR)), "clue") == []
