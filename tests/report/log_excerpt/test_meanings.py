"""An excerpt shows each line with its meaning, and concludes only what those lines prove."""

import pytest

from pcmklog.ingest.catalog.meanings import describe_line
from pcmklog.model import Line
from pcmklog.report.log_excerpt.meanings import describe_meaning
from pcmklog.report.log_excerpt.numbers import describe_numbers
from pcmklog.report.log_excerpt.reading import ExcerptLine
from pcmklog.rules.known.matching import NoSetup, Record, match_problems
from tests.support.documents import read_summary
from tests.support.reports import analyze_briefly

UNMOUNT_FAILED = "nfsserver(share)[61]: ERROR: Failed to unmount a bind mount"
STATUS_XML = """\
<pacemaker-result api-version="2.30" request="crm_mon --output-as xml">
  <nodes>
    <node name="oak" id="1" online="true" unclean="false" type="member"/>
    <node name="elm" id="2" online="false" unclean="true" type="member"/>
    <node name="ash" id="3" online="true" unclean="false" type="member"/>
  </nodes>
</pacemaker-result>
"""
LOST_LEAVE_MESSAGE = """\
Jun  2 12:00:{} elm corosync[31]:   [MAIN  ] Node was shut down by a signal
Jun  2 12:00:{} elm corosync[31]:   [MAIN  ] Corosync Cluster Engine exiting normally
Jun  2 12:00:52 oak corosync[30]:   [TOTEM ] Failed to receive the leave message. failed: 7
"""
UNICAST = """\
Jun  2 06:10:00 oak corosync[30]:   [TOTEM ] Initializing transport (UDP/IP Unicast).
Jun  2 12:00:00 oak corosync[30]:   [TOTEM ] FAILED TO RECEIVE
"""
CASES = {
    "fence device": (
        (
            "Online: [ oak ]\n\n pdu (stonith:fence_apc): Stopped\n\nFailed Resource Actions:\n"
            "  * pdu_start_0 on oak 'error' (1): call=9, status='complete', last-rc-change='Tue Jun  2 12:00:00 2026'\n"
        ),
        ["cleanup"],
        ["copies of the data"],
    ),
    "risky remedy": (
        "Jun  2 12:00:00 oak IPaddr2(door)[71]: ERROR: More than 1 routes match 192.0.2.8/28.\n",
        ["Caution: If the following change"],
        ["If this change"],
    ),
    "xml": (STATUS_XML, ["It lists oak and ash as online", '<node name="elm"', "UNCLEAN means"], ['name="ash"']),
    "just stopped": (LOST_LEAVE_MESSAGE.format(50, 50), ["whether elm is node 7"], ["without a clean", "<node>"]),
    "stopped earlier": (LOST_LEAVE_MESSAGE.format(10, 10), ["node 7 dropped out"], ["Node node 7", "elm is node 7"]),
    "unicast": (UNICAST, ["fail_recv_const"], ["multicast"]),
    "denied client": (
        "corosync[30]:   [MAIN  ] Denied connection attempt from 412:410\n",
        ["a program of user 412", "getent passwd 412"],
        ["cluster daemon was denied", "path in the log line"],
    ),
    "wrapped crash": (
        "oak:~ # crm status\nERROR: crm_mon exited with code 134 and said: nothing\n",
        ["crm_mon crashed", "coredumpctl"],
        ["Send the command"],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("text", "expected", "unsupported"), CASES.values(), ids=CASES)
def test_the_summary_says_only_what_the_lines_prove(tmp_path, text, expected, unsupported):
    (tmp_path / "excerpt.txt").write_text(text)
    summary = read_summary(analyze_briefly([tmp_path / "excerpt.txt"], jobs=1))
    assert [words for words in expected if words not in summary] == []
    assert [words for words in unsupported if words in summary] == []


@pytest.mark.parametrize(
    ("typed", "meaning"),
    [
        ("oak:~ # killall -KILL corosync", "A request to kill Corosync."),
        ("$ sudo systemctl stop pacemaker.service", "A request to stop only Pacemaker,"),
        ("[root@oak ~]# umount /srv/till", "A request to unmount a file system."),
        ("[root@oak ~]# systemctl status pacemaker", ""),
    ],
)
def test_a_typed_command_has_the_same_meaning_as_a_logged_one(typed, meaning):
    line = ExcerptLine(Line(0, 1), Record(typed, Line(0, 1)), typed, is_logged=False)
    described = describe_meaning(line, (), is_aside=False)
    assert described.startswith(meaning) if meaning else not described


@pytest.mark.parametrize(
    ("message", "words"),
    [
        ("[TOTEM ] A new membership (1.9c) was formed. Members", "No node joined or left"),
        ("Ignoring recorded node status for 'elm' because no longer in configuration", "`nodes` section"),
        ("Result of start operation for till on oak: Not configured", "every node"),
        ("dnf[70]: Upgraded: tilld-2.4-1.el9.x86_64", "maintenance mode"),
    ],
)
def test_a_line_that_no_finding_cites_has_its_own_meaning(message, words):
    assert words in describe_line("", message)


def test_the_exit_status_of_a_signal_begins_a_sentence():
    assert describe_numbers(["tilld exited with code 137"]).startswith("Exit status 137 means")


@pytest.mark.parametrize(
    ("process", "problem"), [("fsidd", "nfsserver-leaves-fsidd-running"), ("sqlite3", "nfsserver-info-directory-busy")]
)
def test_the_output_of_lsof_settles_which_process_holds_the_directory(process, problem):
    texts = UNMOUNT_FAILED, f"{process} 880 root 3u REG 8,17 20480 131 /var/lib/nfs/reexpdb.sqlite3"
    matches = match_problems([Record(text, Line(0, at)) for at, text in enumerate(texts)], NoSetup())
    assert [(match.problem.id, bool(match.confirmation)) for match in matches] == [(problem, True)]
