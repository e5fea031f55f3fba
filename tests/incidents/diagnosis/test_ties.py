"""A line counts only if something ties it to the failure, and the service's own lines are shown whatever they say."""

from dataclasses import replace

import pytest

from pcmklog.incidents.failures import ranking
from pcmklog.incidents.failures.line_ties import Tie, TieFinder
from pcmklog.incidents.failures.subjects import Subject, describe_subject
from pcmklog.model import Finding, Line
from pcmklog.state.host.logs.lines import LogLine
from tests.support.diagnosis import BOUND, CIB, line, report_of, said, start
from tests.support.logs import loaded
from tests.support.reports import analyze_briefly

AT = 1_793_615_605.0  # when the start of second 2000 fails
FAILED = Finding("n2", "", code="RSC802", at=AT, resources=("shop",), operation="start")
DENIED = "open: Permission denied"


def list_files(*lines, agent="widgetd", logs=None, **parameters):
    """A bundle in which `shop` has this agent and these parameters, and n2 these logs."""
    filler = [line(second, f"cron[{second}]: job ran") for second in range(0, 3000, 30)]
    pairs = "".join(f'<nvpair id="{name}" name="{name}" value="{value}"/>' for name, value in parameters.items())
    return {
        "n2/messages": "".join(sorted((*filler, *lines), key=lambda text: text[:19])),
        "n2/cib.xml": CIB.replace("widgetd", agent).replace("<nvpair", f"{pairs}<nvpair"),
        **{f"n2/{path}": text for path, text in (logs or {}).items()},
    }


def report_on(tmp_path, *lines, **bundle):
    for path, text in list_files(*lines, **bundle).items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    return analyze_briefly([tmp_path], jobs=1)


def logged(program, message=DENIED, file="n2/messages", pid=7):
    return LogLine(AT - 1, "n2", file, Line(1, 1), program, pid, "", message)


def subject_of(agent="", resource="shop", **fields):
    finding = Finding("n2", "", code="RSC802", at=AT, resources=(resource,), operation="start")
    return Subject(finding, AT - 6, AT - 6, AT + 3, agent_name=agent, **fields)


@pytest.mark.parametrize(
    ("subject", "said_by", "tie"),
    [
        (subject_of("pgsql"), logged("postgres"), Tie.WRITER),
        (subject_of("apache"), logged("httpd"), Tie.WRITER),
        (subject_of("mysql"), logged("mariadbd"), Tie.WRITER),
        (subject_of("nfsserver"), logged("rpc.statd"), Tie.WRITER),
        (subject_of("anything", binaries={"tilld"}), logged("tilld"), Tie.WRITER),
        (subject_of("anything", "till-1"), logged("tilld"), Tie.WRITER),
        (subject_of("anything", names={"/srv/a/out.log"}), logged("a", file="n2/srv/a/out.log"), Tie.WRITER),
        (subject_of("Filesystem"), logged("Filesystem(shop)"), Tie.WRITER),
        (subject_of("Filesystem"), logged("Filesystem(other)"), None),
        (subject_of("Filesystem", values={"sdb1"}), logged("kernel", "XFS (sdb1): bad superblock"), Tie.NAME),
        (subject_of("Filesystem", values={"sdb1"}), logged("kernel", "XFS (sdb12): bad superblock"), None),
        (subject_of("mysql"), logged("kernel", "Killed process 9 (mariadbd)"), Tie.NAME),
        (subject_of("mysql"), logged("sshd", "Failed password for shop"), None),
        (subject_of("mysql"), logged("backup", "cannot dump mysql"), None),
        (subject_of("IPaddr2", "relay-ip"), logged("relayd"), None),
        (subject_of("widgetd", "mail-store"), logged("mailer"), None),
        (subject_of("syslog-ng"), logged("backup", file="n2/var/log/syslog"), None),
    ],
)
def test_what_ties_a_line_to_an_operation(subject, said_by, tie):
    assert TieFinder(subject).find(said_by) is tie


@pytest.mark.parametrize("hint", [logged("mysql(shop)"), logged("systemd", "Starting Cluster Controlled mariadb...")])
def test_without_a_configuration_the_log_names_the_agent(hint):
    assert TieFinder(subject_of()).find(logged("mysqld")) is None
    assert TieFinder(subject_of(), [hint]).find(logged("mysqld")) is Tie.WRITER


@pytest.mark.parametrize(("is_lost", "tie"), [(True, Tie.MACHINE), (False, None)])
def test_the_kernel_is_tied_only_to_the_loss_of_its_node(is_lost, tie):
    ties = TieFinder(Subject(Finding("n2", "", code="MEM407", at=AT), AT - 120, AT - 30, AT), is_lost=is_lost)
    assert (ties.find(logged("kernel")), ties.find(logged("backup"))) == (tie, None)


@pytest.mark.slow
@pytest.mark.parametrize(
    "decoy",
    [
        "sshd[9]: pam_unix(sshd:auth): authentication failure; rhost=10.0.0.9 user=shop",
        "runuser[9]: warning: cannot change directory to /nonexistent: No such file or directory",
        "kernel: blk_update_request: Input/output error on /dev/sr0",
    ],
)
def test_an_error_that_is_tied_to_nothing_is_no_cause_and_no_clue(tmp_path, decoy):
    report = report_of(tmp_path, *start(2000, "error", decoy))
    assert said(report, "cause") == said(report, "clue") == []


@pytest.mark.slow
@pytest.mark.parametrize(("earlier", "role"), [((), "clue"), (start(100, "ok", "python3[5]: ready"), "cause")])
def test_the_process_of_a_unit_may_have_another_name(tmp_path, earlier, role):
    exited = "systemd[1]: widgetd.service: Main process exited, code=exited, status=1/FAILURE"
    report = report_on(tmp_path, *earlier, *start(2000, "error", f"python3[8]: {DENIED}", exited))
    assert said(report, role) == [f"python3: {DENIED}"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("agent", "path"),
    [
        ("pgsql", "var/lib/pgsql/data/log/postgresql-Fri.log"),
        ("apache", "var/log/httpd/error_log"),
        ("mysql", "var/log/mariadb/mariadb.log"),
        ("SAPHana", "usr/sap/AB1/HDB00/n2/trace/nameserver_n2.30001.000.trc"),
        ("widgetd", "srv/shop/data/log/error.log"),
    ],
)
def test_the_log_of_a_service_is_tied_to_its_agent(tmp_path, agent, path):
    logs = {path: "2026-11-02 10:33:22.417 UTC [9] PANIC:  no valid checkpoint record\n"}
    (row,) = list_last_lines(report_on(tmp_path, *start(2000, "error"), agent=agent, logs=logs))
    assert row["line"]["text"].endswith(" no valid checkpoint record")


def list_last_lines(report):
    return report["postmortem"]["incidents"][0]["narrative"]["comparisons"]["last_lines"]


def test_what_a_service_logs_only_in_its_failed_start_is_a_clue_in_any_language(tmp_path):
    usual, new = "widgetd[7]: käynnistetään versio 4", "widgetd[7]: lisenssi on vanhentunut"
    report = report_on(tmp_path, *start(100, "ok", usual), *start(2000, "error", usual, new, usual))
    assert said(report, "cause") == []
    assert [row["line"]["text"].endswith(new) for row in list_last_lines(report) if row["is_new"]] == [True]


@pytest.fixture
def small_limits(monkeypatch):
    monkeypatch.setattr("pcmklog.state.host.logs.lines.MAX_LINES", 150)
    monkeypatch.setattr("pcmklog.state.host.logs.sieve.MAX_SHAPES", 20)


def flood(count=700):
    return [f"served /{''.join(chr(97 + int(digit)) for digit in str(number))}" for number in range(count)]


@pytest.mark.slow
@pytest.mark.usefixtures("small_limits")
@pytest.mark.parametrize("program", ["widgetd[700]", "other[9]"])
@pytest.mark.parametrize("before", [0, 700])
def test_the_cause_is_found_in_a_system_log_of_any_size(tmp_path, program, before):
    noise = [f"{program}: {text}" for text in flood()]
    report = report_on(tmp_path, *start(2000, "error", *noise[:before], BOUND.replace(": l", ": [emerg] l"), *noise))
    assert said(report, "cause") == [BOUND.replace("[700]", "")]


@pytest.mark.slow
@pytest.mark.usefixtures("small_limits")
@pytest.mark.parametrize("before", [0, 700])
def test_the_cause_is_found_in_a_service_log_of_any_size(tmp_path, before):
    texts = [*flood(before), f"[emerg] {DENIED}", *flood()]
    logs = {"var/log/widgetd/error.log": "".join(f"2026/11/02 10:33:22 {text}\n" for text in texts)}
    assert said(report_on(tmp_path, *start(2000, "error"), logs=logs), "cause") == [f"widgetd: {DENIED}"]


def test_the_own_lines_of_an_operation_are_the_first_and_last_that_are_tied(tmp_path, monkeypatch):
    monkeypatch.setattr(ranking, "MAX_OWN_LINES", 4)
    relayed = "pacemaker-controld[117]:  notice: shop_start_0@n2 output [ giving up ]"
    steps = (f"widgetd[7]: step {number}" for number in range(9))
    lines = line(1900, "widgetd[6]: old"), *start(2000, "error", "kernel: eth7: link down", *steps, "x[1]: y", relayed)
    store = loaded(tmp_path, list_files(*lines, nic="eth7"))
    own = ranking.list_own_lines(store, describe_subject(store, FAILED))
    assert [one.message for one in own] == ["eth7: link down", "step 0", "step 8", "giving up"]


def test_a_finding_that_begins_before_its_operation_is_not_about_the_good_run_before(tmp_path):
    store = loaded(tmp_path, list_files(*start(1900, "ok"), *start(2000, "error")))
    subject = describe_subject(store, replace(FAILED, at=AT - 20))
    assert (subject.began, subject.until) == (AT - 6, AT + 3)


def test_a_line_of_a_good_start_is_usual_although_its_timestamp_is_rounded_down(tmp_path):
    usual = "widgetd[7]: käynnistetään"
    good = [text.replace("10:01:40+", "10:01:40.600+") for text in start(100, "ok")]
    assert said(report_on(tmp_path, line(100, usual), *good, *start(2000, "error", usual)), "clue") == []
