"""A short paste comes back explained, and each part of it is judged with the rest."""

import pytest

from pcmklog.model import PcmklogError
from pcmklog.report import render
from pcmklog.report.blocks.quotations import format_message
from pcmklog.report.markdown.ticket import LONGEST
from tests.support.documents import fold, read_summary
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow
STATUS = """[root@oak ~]# crm_mon -1r
Last updated: Mon Jun  2 12:03:00 2014
Stack: classic openais (with plugin)
Current DC: oak - partition with quorum
2 Nodes configured

Online: [ oak elm ]

 shop (ocf::heartbeat:apache): {}

"""
FAILED = "    {} on {} '{}' ({}): call=9, status=complete, last-rc-change='Mon Jun  2 12:0{}:00 2014'\n"
RESULT = "pacemaker-controld[7]: notice: Result of {} operation for db on oak: {}"
REDIS = """71:M 02 Jun 2026 12:00:00.100 * Server initialized
71:M 02 Jun 2026 12:00:00.200 # Wrong signature trying to load DB from file
71:M 02 Jun 2026 12:00:00.300 # Fatal error loading the DB, check server logs. Exiting.
"""


def log(*lines):
    return "".join(f"2026-06-02T12:{at // 60:02}:{at % 60:02}+00:00 oak {text}\n" for at, text in lines)


@pytest.fixture
def paste(tmp_path):
    def analyze_text(text, **options):
        (tmp_path / "paste.txt").write_text(text)
        return analyze_briefly([tmp_path], jobs=1, **options)

    return analyze_text


def test_nothing_is_left_out_and_noise_is_not_the_gravest(paste):
    delayed = "pacemaker-controld[7]: warning: Delaying join-4 finalization while transition in progress"
    report = paste(
        log(
            (0, "sudo[5]: ann : PWD=/ ; USER=root ; COMMAND=/usr/sbin/pcs stonith update pdu password=Tr0ub4dor"),
            (0, "sudo[5]: pam_unix(sudo:session): session closed for user root"),
            (1, "systemd[1]: Failed to start census.service - Count the disks."),
            (2, delayed),
            (3, delayed),
            (123, "seatd[8]: seat 7 goes to elm"),
        )
    )
    explained = report["postmortem"]["paste"]
    rows = [(one["evidence"]["line"], one["count"], one["pause_s"], one["is_gravest"]) for one in explained["quoted"]]
    assert rows == [(1, 1, 0, False), (2, 1, 0, False), (3, 1, 0, False), (4, 2, 0, True), (6, 1, 120, False)]
    assert [bool(one["meaning"]) for one in explained["quoted"]] == [True, False, False, True, False]
    assert "join" in explained["cannot_show"][0]
    assert "Tr0ub4dor" not in str(report)


def test_the_lines_of_applications_can_be_left_out(paste):
    text = log((0, "shopd[8]: order of Erika"), (50, RESULT.format("start", "ok")))
    assert "Erika" not in str(paste(text, application_lines=False))


def test_no_unknown_line_is_cut_from_the_screen(paste):
    lines = [(at, f"seatd[8]: seat {at} moves") for at in range(45)]
    screen = render(paste(log(*lines, (50, RESULT.format("start", "error")))), "text")
    assert [at for at in range(45) if f"seat {at} moves" not in screen] == []


def test_a_known_line_without_a_header_is_quoted_beside_status_output(paste):
    denial = 'type=AVC msg=audit(1401710000.100:7): avc: denied { read } for pid=5 comm="httpd" tclass=file\n'
    row = paste(STATUS.format("Stopped") + denial)["postmortem"]["paste"]["quoted"][-1]
    assert "SELinux" in row["meaning"]


def test_a_fence_device_that_is_banned_from_this_node_is_no_error(paste):
    line = "pacemaker-fenced[4]: info: Ignoring fencing device pdu because local node has preference -INFINITY for it"
    assert [one["code"] for one in paste(log((0, line)))["findings"] if one["severity"] != "info"] == []


def test_later_output_refutes_a_lost_ping_and_the_state_of_a_replica(paste):
    ping = "[root@oak ~]# ping 10.1.1.9\n2 packets transmitted, 0 received, 100% packet loss, time 999ms\n"
    drbd = "[root@oak ~]# cat /proc/drbd\nversion: 8.4.11 (api:1/proto:86-101)\n"
    drbd += " 1: cs:{} ro:Primary/{} ds:UpToDate/{} C r-----\n"
    states = drbd.format("StandAlone", "Unknown", "DUnknown") + drbd.format("Connected", "Secondary", "UpToDate")
    report = paste(ping + states + STATUS.format("Started oak"))
    assert report["incidents"] == []
    assert "classic openais (with plugin)" in render(report, "text")


def test_a_resource_that_all_nodes_reject_is_one_incident(paste):
    failed = (
        FAILED.format("gate_monitor_0", node, "invalid parameter", 2, at) for at, node in enumerate(["oak", "elm"])
    )
    report = paste(STATUS.format("Stopped") + "Failed actions:\n" + "".join(failed))
    (incident,) = report["incidents"]
    assert [one["code"] for one in report["findings"] if one["id"] == incident["root"]] == ["RSC803"]
    assert "<agent>" not in render(report, "text")
    assert "gate was rejected on every node" in read_summary(report)


def test_a_failed_start_of_what_runs_again_is_cleaned_up(paste):
    report = paste(
        STATUS.format("Started oak") + "Failed actions:\n" + FAILED.format("shop_start_0", "oak", "unknown error", 1, 0)
    )
    assert "runs again" in report["findings"][0]["title"]
    assert "cleanup" in str(report["postmortem"]["incidents"][0]["actions"])


@pytest.mark.parametrize(("uid", "later", "severity"), [(1200, 0, "info"), (115, 1, "info"), (115, 0, "error")])
def test_a_client_that_corosync_denies_is_a_fault_only_if_it_may_be_a_daemon(paste, uid, later, severity):
    lines = (0, f"corosync[3]: [MAIN  ] Denied connection attempt from {uid}:{uid}"), (9, RESULT.format("start", "ok"))
    findings = paste(log(*lines[: 1 + later]))["findings"]
    assert [one["severity"] for one in findings if one["code"] == "CFG706"] == [severity]


def test_the_wrong_password_of_a_client_is_no_cause(paste, tmp_path):
    resource = '<primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/>'
    (tmp_path / "cib.xml").write_text(
        f'<cib epoch="1"><configuration><resources>{resource}</resources></configuration></cib>'
    )
    refused = 'postgres[9]: FATAL:  password authentication failed for user "ann"'
    report = paste(
        log((0, RESULT.format("start", "ok")), (96, refused), (100, RESULT.format("monitor", "not running")))
    )
    assert report["postmortem"]["incidents"][0]["grade"] != "cause"


def test_the_reason_of_a_volume_is_not_the_last_line_of_its_agent(paste):
    said = (
        "[lvm] Unable to deactivate shop/db",
        "[lvm] Failed to stop shop/db",
        'stop on lvm "db" returned 1 (generic error)',
    )
    assert (
        "Unable to deactivate" in paste(log(*((0, f"rgmanager[4]: {text}") for text in said)))["findings"][0]["title"]
    )


def test_nobody_searches_for_the_time_service_that_logged_its_step(paste):
    lines = (
        (0, "chronyd[4]: System clock was stepped by 900.5 seconds"),
        (1, "pve-ha-lrm[6]: loop take too long (903 seconds)"),
    )
    assert "hardware clock" in paste(log(*lines))["findings"][0]["advice"]


def test_status_output_is_told_and_not_contradicted(paste):
    status = "\nNode List:\n  * Online: [ oak ]\n  * OFFLINE: [ elm ]\nFull List of Resources:\n"
    report = paste(log((0, RESULT.format("start", "error"))) + status + "  * db\t(systemd:shopd):\t Stopped\n")
    assert report["postmortem"]["paste"]["status"] == ["Nodes: oak online; elm offline", "Stopped: db"]
    assert "took over" not in render(report, "text")
    assert report["present"]["services"] == []


def test_the_reason_is_marked_and_other_programs_stand_apart(paste):
    scheduler = "pacemaker-schedulerd[6]: warning:"
    lines = (
        "census[3]: upload failed: Permission denied",
        "(shopd)[9]: shopd.service: Failed at step USER spawning /bin/shopd: No such process",
        "systemd[1]: Failed to start shopd.service - Cluster Controlled shopd.",
        RESULT.format("start", "error"),
        f"{scheduler} Unexpected result (error) was recorded for start of db on oak at Jun  2 12:00:03 2026",
        f"{scheduler} Unexpected result (error) was recorded for start of db on elm at Jun  2 12:00:03 2026",
        f"{scheduler} Calculated transition 2 (with warnings), saving inputs in /var/lib/pacemaker/pe-warn-1.bz2",
    )
    rows = {one["evidence"]["line"]: one for one in paste(log(*enumerate(lines)))["postmortem"]["paste"]["quoted"]}
    assert [*rows] == [1, 2, 3, 4, 5, 6, 7]
    assert [at for at in rows if rows[at]["is_apart"]] == [1]
    assert rows[2]["is_gravest"]
    assert "User=" in rows[2]["meaning"]


def test_a_paste_that_is_cut_after_a_stop_shows_only_that_stop(paste):
    report = paste(log((0, RESULT.format("start", "ok")), (90, RESULT.format("stop", "ok"))))
    assert report["postmortem"]["paste"]["shows"] == [f"Pacemaker {did} db on oak" for did in ("started", "stopped")]
    assert [text for text in ("later start", "not seen", "No logged") if text in render(report, "text")] == []


def test_fencing_that_only_lacks_quorum_is_not_missing(paste):
    said = "Fencing and resource management disabled due to lack of quorum", "Node elm is unclean but cannot be fenced"
    report = paste(log(*((0, f"pacemaker-schedulerd[6]: warning: {text}") for text in said)))
    assert "FEN603" not in [one["code"] for one in report["findings"]]


def test_status_output_does_not_continue_the_last_log_line(paste):
    lines = log((0, RESULT.format("monitor", "not running")), (0, "systemd[1]: Reloading..."))
    status = "\nNode List:\n  * Online: [ oak ]\nMigration Summary:\n  * Node: oak:\n"
    status += "    * db: migration-threshold=3 fail-count=1 last-failure='Tue Jun  2 12:00:00 2026'\n"
    report = paste(lines + status)
    assert [row["at"] for row in report["postmortem"]["paste"]["quoted"][2:]] == [None] * 5
    assert render(report, "text").count("systemd") == 1


def test_lines_without_an_event_keep_their_zone_and_are_explained(paste):
    command = "sudo[5]: ann : PWD=/ ; USER=root ; COMMAND=/usr/bin/umount -l /srv"
    report = paste(log((0, command), (40, "sshd[8]: Server listening on :: port 22.")).replace("+00:00", "+02:00"))
    assert report["postmortem"]["paste"]["quoted"][1]["at"].startswith("2026-06-02T10:00:40")
    assert "The nodes use UTC+02:00." in read_summary(report)
    assert all(one["meaning"] for one in report["postmortem"]["paste"]["quoted"])
    assert "No result" not in report["postmortem"]["result"]


def test_lost_attributes_are_quoted_and_errors_that_stand_apart_are_not_counted(paste):
    removed = "pacemaker-attrd[5]: notice: Removing all elm attributes for node loss"
    report = paste(log((0, "nrpe[4]: Error: Could not complete SSL handshake"), (1, removed)))
    assert report["postmortem"]["paste"]["left_out"] == 0
    assert "not recognised" not in report["postmortem"]["result"]


@pytest.mark.parametrize("rest", ["", STATUS.format("Stopped")], ids=["alone", "with status"])
def test_the_own_log_of_a_service_is_explained(paste, rest):
    postmortem = paste(REDIS + rest)["postmortem"]
    explained = postmortem["paste"]
    assert [row["evidence"]["line"] for row in explained["quoted"] if row["is_gravest"]] == [2]
    assert "dump file" in explained["quoted"][1]["meaning"]
    assert (explained["service"], explained["has_known_error"]) == ("redis", True)
    assert explained["ask_for"]
    assert "no known fault" not in postmortem["result"].lower()


@pytest.mark.parametrize(
    ("service", "line"),
    [
        ("apache", "[Tue Jun 02 12:00:00.123456 2026] [ssl:emerg] [pid 7] AH02565: Certificate and key do not match"),
        ("mysql", "2026-06-02T12:00:00.123456Z 0 [ERROR] [MY-012574] [InnoDB] Unable to lock ./ibdata1 error: 11"),
        ("nginx", "2026/06/02 12:00:00 [emerg] 7#7: bind() to 0.0.0.0:80 failed (98: Address already in use)"),
        ("postgresql", "2026-06-02 12:00:00.141 UTC [7] PANIC:  could not locate a valid checkpoint record"),
    ],
)
def test_an_error_in_the_own_log_of_a_service_is_a_finding(paste, service, line):
    report = paste(line + "\n")
    assert report["postmortem"]["paste"]["service"] == service
    assert [row["severity"] for row in report["findings"]] == ["error"]


def test_the_finding_of_an_explained_line_does_not_call_it_unknown(paste):
    assert [row["explanation"] for row in paste(REDIS)["findings"] if "No known problem" in row["explanation"]] == []


def test_the_own_log_of_a_service_can_be_left_out(paste):
    assert "Server initialized" not in str(paste(REDIS, application_lines=False))


@pytest.mark.parametrize(
    "text", ["Redis may say: Wrong signature trying to load DB from file", "2026/06/02 12:00:00 the order failed"]
)
def test_prose_and_the_log_of_an_unknown_program_are_refused(paste, text):
    with pytest.raises(PcmklogError, match="no cluster log"):
        paste(text + "\n")


@pytest.mark.parametrize(
    ("states", "rows"),
    [
        ("up down up", [(1, 1), (2, 1), (3, 1)]),
        ("down down up down up", [(1, 3), (3, 2)]),
        ("down up down up down", [(1, 2), (2, 2), (5, 1)]),
    ],
)
def test_counting_repeats_keeps_the_order_true(paste, states, rows):
    lines = (f"corosync[3]: [KNET  ] link: host: 2 link: 1 is {state}" for state in states.split())
    quoted = paste(log(*enumerate(lines)))["postmortem"]["paste"]["quoted"]
    assert [(row["evidence"]["line"], row["count"]) for row in quoted] == rows


@pytest.mark.parametrize(("delay_s", "is_fault"), [(1, False), (300, True)])
def test_a_link_that_falls_with_the_shutdown_of_a_peer_is_no_fault(paste, delay_s, is_fault):
    left = "pacemaker-controld[7]: notice: do_shutdown of peer elm is complete"
    report = paste(log((0, left), (delay_s, "corosync[3]: [KNET  ] link: host: 2 link: 0 is down")))
    assert any(row["code"] == "MEM404" and row["severity"] != "info" for row in report["findings"]) == is_fault


@pytest.mark.parametrize(
    ("text", "is_clean"),
    [
        ("warning: No match for shutdown action on elm", False),
        ("warning: No reason to expect node elm to be down", False),
        ("notice: do_shutdown of peer elm is complete", True),
    ],
)
def test_only_a_shutdown_that_the_dc_expected_excuses_a_loss(paste, text, is_clean):
    report = paste(log((0, "crmd[7]: notice: Node elm state is now lost"), (0, f"crmd[7]: {text}")))
    losses = [row["severity"] for row in report["findings"] if row["code"] == "MEM407"]
    assert set(losses) <= {"info"} if is_clean else losses == ["warning"]


@pytest.mark.parametrize("view", ["md", "postmortem"])
def test_markdown_has_the_explained_paste_and_its_lines_stay_text(paste, view):
    report = paste(log((0, "seatd[8]: <b>seat</b> `7` @ann"), (1, RESULT.format("monitor", "not running"))))
    text, explained = render(report, view), report["postmortem"]["paste"]
    assert "+00:00 oak seatd[8]: <b>seat</b> `7` @ann``" in text
    parts = explained["quoted"][1]["meaning"], *explained["ask_for"], *explained["cannot_show"]
    assert [part for part in parts if fold(part).lower() not in fold(text).lower()] == []


def test_a_paste_of_long_lines_fits_into_a_ticket_with_its_gravest_line(paste):
    lines = [(at, f"kernel: seat {at} {'moves ' * 150}") for at in range(58)]
    text = render(paste(log(*lines, (59, RESULT.format("start", "error")))), "md")
    assert len(text) <= LONGEST
    assert "key line" in text


def list_steps(report):
    return report["postmortem"]["incidents"][0]["actions"]


def test_a_known_error_of_a_service_is_a_finding_although_the_operation_succeeded(paste):
    killed = "mysql(db)[9]: INFO: MySQL failed to stop after 55s using SIGTERM. Trying SIGKILL..."
    report = paste(log((0, killed), (1, RESULT.format("stop", "ok"))))
    assert [(row["code"], row["severity"]) for row in report["findings"] if row["quote"]] == [("SYS966", "error")]
    assert "stop timeout" in list_steps(report)[0]


@pytest.mark.parametrize(
    ("domain", "mode", "is_first"), [("cluster_t", 0, True), ("cluster_t", 1, False), ("chronyd_t", 0, False)]
)
def test_a_denial_to_the_cluster_is_checked_before_anything_is_installed(paste, domain, mode, is_first):
    failed = "Failed actions:\n" + FAILED.format("shop_start_0", "oak", "not installed", 5, 0)
    denial = 'type=AVC msg=audit(1401710400.100:7): avc:  denied  { execute } for pid=5 comm="sh" '
    denial += f"scontext=system_u:system_r:{domain}:s0 tclass=file permissive={mode}\n"
    report = paste(f"{STATUS.format('Stopped')}{failed}\n{denial}")
    assert ("`getenforce`" in list_steps(report)[0]) == is_first
    title = report["incidents"][0]["event"]
    assert ("SELinux" in title, "not installed" not in title) == (is_first, is_first)


def test_a_program_that_was_denied_is_not_said_to_be_missing(paste):
    denial = 'kernel: avc:  denied  { execute } for  pid=7 comm="pgsql" scontext=system_u:system_r:cluster_t:s0 '
    denial += "tclass=file permissive=0"
    missed = "pgsql(db)[7]: ERROR: Setup problem: couldn't find command: /opt/bin/pg_ctl"
    report = paste(log((0, denial), (0, missed), (0, RESULT.format("start", "not installed"))))
    assert "`getenforce`" in list_steps(report)[0]
    assert "is not installed" not in str(report["postmortem"]["incidents"][0]["cause"])
    assert "SELinux" in report["incidents"][0]["event"]


def test_the_words_of_an_agent_are_not_asked_for_if_they_are_pasted(paste):
    lines = "[fs] Could not match /dev/sdq with a real device", 'start on fs "mail" returned 1 (generic error)'
    (finding,) = paste(log(*((0, f"rgmanager[4]: {line}") for line in lines)))["findings"]
    assert "agents logged" in finding["advice"]
    assert "agents logged" not in finding["advice_left"]


@pytest.mark.parametrize("stamp", ["6 月 2 日 12:00:00", "juin 02 12:00:00"])
def test_a_line_with_a_localised_date_is_quoted_like_any_other(stamp):
    assert format_message(f"{stamp} oak ntpd[7]: time reset") == "ntpd: time reset"
    assert format_message(f"{stamp} Fatal error: no disk").endswith("Fatal error: no disk")


def test_a_cib_tells_since_when_a_resource_runs_again(paste):
    entry = '<lrm_rsc_op id="dns_last_{}" operation_key="dns_start_0" operation="start" call-id="{}" rc-code="{}" '
    entry += 'op-status="0" interval="0" transition-key="1:1:0:u" last-rc-change="{}" exec-time="3000"/>\n'
    report = paste(
        '<cib epoch="1" num_updates="1" admin_epoch="0" have-quorum="1" validate-with="pacemaker-3.9">\n'
        '<configuration><crm_config/><nodes><node id="1" uname="oak"/></nodes>\n'
        '<resources><primitive id="dns" class="systemd" type="named"/></resources><constraints/></configuration>\n'
        '<status><node_state id="1" uname="oak" in_ccm="true" crmd="online" join="member" expected="member">\n'
        '<lrm id="1"><lrm_resources><lrm_resource id="dns" class="systemd" type="named">\n'
        f"{entry.format('failure_0', 4, 1, 1780401600)}{entry.format('0', 9, 0, 1780401900)}"
        "</lrm_resource></lrm_resources></lrm></node_state></status></cib>\n"
    )
    assert "since 12:05:03" in next(row["title"] for row in report["findings"] if row["code"] == "RSC802")
    assert "repair" not in str(list_steps(report))


def test_an_empty_node_list_leads_to_the_nodelist(paste):
    line = "corosync-qnetd[7]: ffsplit: Received empty config node list for client ::ffff:10.0.0.4:4000"
    assert "nodelist" in list_steps(paste(log((0, line))))[0]
