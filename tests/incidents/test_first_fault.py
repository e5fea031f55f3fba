"""The first failure is named, what was found is concluded, and nothing innocent is blamed."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents.causes.grading.assessment import order_claims
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.model import Line
from pcmklog.report import render
from tests.incidents import first_faults as made
from tests.incidents.first_faults import (
    agent,
    fail_action,
    fail_and_restart,
    first,
    move,
    read,
    read_screen,
    show_status,
    sudo,
)
from tests.support.consistency import list_contradictions
from tests.support.documents import cut_section
from tests.support.shop import CIB, analyze_shop, start_shop


def tell(folder, *lines, cib=CIB):
    return analyze_shop(folder, *lines, *made.QUIET, more={"n2/cib.xml": cib})


def tell_paste(folder, text):
    (folder / "paste.txt").write_text(text)
    report = analyze([folder / "paste.txt"])
    assert not list_contradictions(report)
    return report


def name_headline(report):
    return next(one["code"] for one in report["findings"] if one["id"] == report["incidents"][0]["headline"])


# ---------------------------------------------------------------------- the first failure


def test_the_lock_that_a_failure_left_is_not_its_cause(tmp_path):
    report = tell(tmp_path, *fail_and_restart(made.REFUSED, made.LOCKED))
    assert name_headline(report) == "RSC803"
    assert first(report)["title"]["text"] == "shop is down because a login was refused on n1."
    assert "db.lock" in read(report, "worse")
    assert [("password" in step, "cleanup" in step) for step in first(report)["now"]] == [
        (True, False),
        (False, False),
        (False, True),
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("said", "more", "worse"),
    [
        ([made.GUARD], [], "DB.lock"),
        ([], [], "db could not be started"),
        (["mysqld[900]: [ERROR] cannot open /var/lib/mysql/ibdata1: No such file or directory"],
         [sudo(106, "n1", "rm /var/lib/mysql/ibdata1")], "rm /var/lib/mysql/ibdata1"),
    ],
)  # fmt: skip
def test_what_came_after_a_silent_failure_stands_under_worse(tmp_path, said, more, worse):
    report = tell(tmp_path, *fail_and_restart("", *said), *more)
    assert (name_headline(report), first(report)["grade"]) == ("RSC803", "failure")
    assert worse in read(report, "worse")


def test_an_older_fault_that_the_failure_only_exposed_is_the_cause(tmp_path):
    typo = sudo(50, "n1", "sed -i s/max_connections/max_conections/ /etc/mysql/my.cnf")
    report = tell(tmp_path, typo, *fail_and_restart("", "mysqld[900]: [ERROR] unknown variable 'max_conections=9'"))
    assert "max_conections" in read(report, "cause")


@pytest.mark.slow
@pytest.mark.parametrize(
    "empty", [made.EMPTY, "ERROR: output was: ''", "ERROR: stderr from command 'dbstate --all' is ''"]
)
def test_a_line_without_content_is_not_quoted(tmp_path, empty):
    report = tell(tmp_path, *move("mysql(db)[901]: ERROR: state check of the site gave 3", f"mysql(db)[901]: {empty}"))
    assert "state check of the site gave 3" in report["incidents"][0]["brief"][-1]
    assert "no line of" not in read_screen(report)


def test_the_complaint_of_a_monitor_is_not_the_reason_of_the_start_after_it(tmp_path):
    report = tell(tmp_path, *fail_and_restart(made.REFUSED))
    assert "Access denied" not in next(one["title"] for one in report["findings"] if one["code"] == "RSC802")


# ---------------------------------------------------------------------- what is found is concluded


@pytest.mark.slow
@pytest.mark.parametrize("text", ["Couldn't unmount /srv/db: target is busy.", "umount: /srv/db: device is busy."])
def test_a_busy_mount_that_may_not_be_forced_has_a_cause(tmp_path, text):
    report = tell(tmp_path, *made.busy_stop(text), cib=made.MOUNTS)
    assert "force_unmount=false" in first(report)["title"]["text"]
    assert not first(report)["not_established"]


@pytest.mark.parametrize(
    ("result", "reason"), [("'not configured' (6)", "The name [db:main] is too long"), ("'invalid parameter' (2)", "")]
)
def test_a_result_that_gives_the_reason_is_quoted_with_its_check(tmp_path, result, reason):
    status = show_status("db\t(ocf::acme:store):\tStopped", failed=[fail_action("db_start_0", result, reason)])
    screen = read_screen(tell_paste(tmp_path, status))
    assert result.split("'")[1] in screen.partition("What happened:")[2].partition("What to do")[0]
    assert "--show-metadata ocf:acme:store" in screen


def show_side(own, others):
    nodes = "".join(f"Node {name}: UNCLEAN (offline)\n" for name in others) + f"Online: [ {' '.join(own)} ]"
    return show_status("db\t(ocf::heartbeat:mysql):\tStopped", nodes=nodes, quorum="WITHOUT quorum", dc=own[0])


@pytest.mark.parametrize("sides", [(["n1", "n2"], ["n3", "n4"]), (["n1", "n3", "n5"], ["n2", "n4", "n6"])])
def test_two_sides_that_miss_each_other_are_one_split(tmp_path, sides):
    report = tell_paste(tmp_path, f"{show_side(*sides)}\n{show_side(*sides[::-1])}")
    assert "the cluster is split" in read(report, "cause").lower()
    assert "MEM407" not in {one["code"] for one in report["findings"]}
    assert len(report["incidents"]) == 1


@pytest.mark.parametrize("engine", ["docker", "podman"])
def test_many_failed_containers_are_one_fault(tmp_path, engine):
    names = [f"{name}-bundle-{engine}-0" for name in ("web", "queue", "cache", "proxy", "auth")]
    failed = [fail_action(f"{name}_stop_0", "'unknown error' (1)", status="Timed Out") for name in names[:3]]
    shown = (f"{name}\t(ocf::heartbeat:{engine}):\tFAILED (blocked)[ n1 n2 ]" for name in names[3:])
    report = tell_paste(tmp_path, show_status(*shown, failed=failed))
    assert len(report["incidents"]) == 2


# ---------------------------------------------------------------------- the subject of the error


@pytest.mark.slow
@pytest.mark.parametrize(
    "error",
    [
        "/etc/mysql/my.cnf: user dbowner does not exist",
        "Can't connect to server on 'vault3.example.com' port 8200: Connection refused",
        "/etc/mysql/my.cnf: unknown variable 'query_cache_sise'",
    ],
)
def test_an_edit_of_another_key_is_not_blamed(tmp_path, error):
    edit = sudo(150, "n2", "sed -i s/log_warnings=1/log_warnings=2/ /etc/mysql/my.cnf")
    report = tell(tmp_path, edit, *move(f"mysqld[900]: [ERROR] {error}"))
    assert "my.cnf" in str(first(report)["no_link"])
    for part in ("title", "trigger", "cause", "suspects", "evidence", "worse", "actions"):
        assert "log_warnings" not in str(first(report)[part])
    summary = render(report, "text")
    assert "log_warnings" not in cut_section(summary, "Cause")
    assert "log_warnings" not in cut_section(summary, "What to do")


@pytest.mark.parametrize("edit", ["vault_timeout=9/vault_timeout=2", "use_keyring=off/use_keyring=on"])
def test_an_edit_that_may_lead_to_the_connection_stays(tmp_path, edit):
    error = "mysqld[900]: [ERROR] Can't connect to server on 'kms3.example.com' port 8200: Connection refused"
    report = tell(tmp_path, sudo(150, "n2", f"sed -i s/{edit}/ /etc/mysql/my.cnf"), *move(error))
    assert "my.cnf was changed" in read(report, "cause") + read(report, "suspects")


@pytest.mark.slow
@pytest.mark.parametrize("job", ["df -h > /var/log/df.txt", "/usr/local/bin/report-usage"])
def test_a_job_without_a_known_effect_is_not_suspected(tmp_path, job):
    report = tell(tmp_path, *made.run_job(job, 90, 390), *made.fail_twice())
    assert (first(report)["grade"], job in read(report, "suspects")) == ("failure", False)


@pytest.mark.parametrize("line", ["multipathd[31]: sdc: add missing path", "multipathd[31]: sdd: failed to get uid"])
def test_a_line_that_both_nodes_had_before_is_no_suspect(tmp_path, line):
    lines = [(at, node, line) for at in (100, 215) for node in ("n1", "n2")]
    assert "multipathd" not in read_screen(tell(tmp_path, *lines, *made.hang(205), cib=made.MOUNTS))


def test_a_suspect_does_not_repeat_the_cause_from_another_file():
    cause = ProgramLogged(role="cause", program="db", quote="ERROR: no site", **cite("inferred", Line(1, 7), 5.0, "n1"))
    again = ProgramLogged(role="clue", program="db(a)", quote="no site", **cite("inferred", Line(2, 9), 5.0, "n1"))
    assert order_claims([again, cause]) == (cause,)


# ---------------------------------------------------------------------- what nobody asked for


@pytest.mark.parametrize(("more", "severity"), [([], "error"), (start_shop(470, "n1"), "warning")])
def test_an_outage_that_nobody_asked_for_is_an_incident(tmp_path, more, severity):
    report = tell(tmp_path, made.EARLIER_WORK, *made.plan_stop(450, "due to node availability"), *more)
    assert [one["severity"] for one in report["incidents"]] == [severity]
    assert "no failure, command or change in the 5 minutes before" in first(report)["failure"][0]["text"]


@pytest.mark.parametrize("commands", [[], [made.EARLIER_WORK, sudo(448, "n2", "pcs resource disable shop")]])
def test_a_stop_is_no_incident_if_it_was_asked_for_or_no_log_would_say_so(tmp_path, commands):
    assert not tell(tmp_path, *commands, *made.plan_stop(450, ""))["incidents"]


@pytest.mark.parametrize("said", ["no answer after 20 attempts, giving up", "Gave up waiting for the replica"])
def test_an_agent_that_gave_up_is_no_all_clear(tmp_path, said):
    assert said in first(tell(tmp_path, agent(200, "n1", f"WARNING: {said}")))["title"]["text"]


# ---------------------------------------------------------------------- sentences and steps


@pytest.mark.parametrize(
    ("more", "warning", "listed"),
    [
        ("Nov  2 10:30:00 n1 dlm_controld[77]: 31 fence request 2 pid 7 startup time 1 fence_all dlm_stonith\n", "",
         "node 2 was due to be fenced"),
        ("", "WARNING: no stonith devices and stonith-enabled is not false\n", "no fencing device is configured"),
    ],
)  # fmt: skip
def test_the_list_of_incidents_says_only_what_happened(tmp_path, more, warning, listed):
    failed = [fail_action("db_monitor_0", "'not configured' (6)")]
    screen = read_screen(tell_paste(tmp_path, show_status(failed=failed, warning=warning) + f"\n{more}"))
    assert listed in screen
    assert "was fenced" not in screen
    assert "could not be fenced" not in screen


def test_no_step_asks_to_read_a_log_that_the_bundle_has(tmp_path):
    assert first(tell(tmp_path, *move(), cib=made.MOUNTS))["actions"] == []


@pytest.mark.slow
@pytest.mark.parametrize("has_log", [False, True])
def test_the_log_of_a_service_is_asked_for_only_if_it_is_missing(tmp_path, has_log):
    log = {"n1/var/log/mysql/mysqld.log": "2026-11-02 10:00:05 0 [Note] mysqld: ready for connections.\n"}
    report = analyze_shop(
        tmp_path, *fail_and_restart(""), *made.QUIET, more={"n2/cib.xml": CIB, **(log if has_log else {})}
    )
    assert any("collect " in step.lower() for step in first(report)["actions"]) != has_log


def test_no_step_asks_to_read_the_error_that_is_quoted(tmp_path):
    line = "pacemaker-controld[7]:  notice: db_start_0@n1 output [ /opt/db/run: line 4: dbctl: command not found\n"
    assert first(tell_paste(tmp_path, line))["actions"][0].startswith("Install dbctl on the node")


# ---------------------------------------------------------------------- a whole paste

BUSY = fail_action("files_stop_0", "'unknown error' (1)", "umount: /srv/db: target is busy")
IN_USE = fail_action("files_start_0", "'unknown error' (1)", "bind() to 0.0.0.0:80 failed: Address already in use")
LSOF = "# lsof\nCOMMAND PID USER FD TYPE DEVICE SIZE/OFF NODE NAME\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("failed", "listing", "culprit"),
    [
        (BUSY, f"{LSOF}less 3035 ops 4r REG 253:0 30 128 /srv/db/log\ntail 7 ops cwd DIR 8:1 1 2 /srv/dbx\n",
         "less (pid 3035)"),
        (BUSY, ("# fuser -vm /srv/db\n   USER PID ACCESS COMMAND\n/srv/db:  root kernel mount /srv/db\n"
         "          ops  3035 ..c.. rsync\n          ops  3040 ..c.. fuser\n"), "rsync (pid 3035)"),
        (BUSY, "# fuser -m /srv/db\n/srv/db:   3035c\n# ps -e\nPID TTY TIME CMD\n3035 ? 00:00:01 tar\n",
         "tar (pid 3035)"),
        (IN_USE, f"{LSOF}httpd 812 root 4u IPv4 21733 0t0 TCP *:http (LISTEN)\n", "httpd (pid 812)"),
    ],
)  # fmt: skip
def test_a_listing_beside_the_error_names_the_culprit_alone(tmp_path, failed, listing, culprit):
    report = tell_paste(tmp_path, show_status(failed=[failed]) + f"\n{listing}")
    assert f"shows {culprit} " in read(report, "cause")
    assert not first(report)["suspects"]


@pytest.mark.parametrize(
    ("text", "quote"),
    [
        (("[41]{-1}[-1/-1] 2026-11-02 10:00:05.412519 e ha_dr_provider   PythonProxyImpl.cpp(01099) : "
         "susTkOver/susTkOver:preTakeover() failed with python error: 'sid'\n"), "python error: 'sid'"),
        ("ERROR: OCF_RESKEY_store is empty, cannot go on\n", "OCF_RESKEY_store is empty"),
    ],
)  # fmt: skip
def test_the_words_of_a_hook_or_an_agent_need_no_header(tmp_path, text, quote):
    assert quote in first(tell_paste(tmp_path, text))["title"]["text"]


# ---------------------------------------------------------------------- the step follows the answer

COROSYNC_STOPPED = """\
Nov  2 10:15:01 n1 corosync[51]:   [SERV  ] Unloading all Corosync service engines.
Nov  2 10:15:01 n1 crmd[62]:    error: Connection to the CPG API failed: Library error (2)
"""


@pytest.mark.parametrize("command", ["", "systemctl stop corosync"])
def test_a_stop_of_corosync_gets_the_lesson_on_the_order_and_no_inquiry(tmp_path, command):
    typed = f"Nov  2 10:15:00 n1 sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/{command}\n" * bool(command)
    incident = first(tell_paste(tmp_path, typed + COROSYNC_STOPPED))
    steps = " ".join([*incident["actions"], *incident["prevention"]])
    assert "who stopped Corosync" not in steps
    assert "stop Pacemaker before Corosync" in steps
    assert command or "Start the cluster" in steps


def test_status_output_does_not_date_the_loss_of_quorum(tmp_path):
    sides = ["n1", "n2"], ["n3", "n4"]
    assert "lost quorum" not in read_screen(tell_paste(tmp_path, f"{show_side(*sides)}\n{show_side(*sides[::-1])}"))
