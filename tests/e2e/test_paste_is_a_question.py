"""The output of a tool or an agent is answered: by its most specific error, and with the way back."""

import tarfile

import pytest

from pcmklog.analyze import analyze
from tests.support.documents import read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

AT = "May  4 08:00:0"
FAILED_START = "Failed Resource Actions:\n  * db_start_0 on n1 'error' (1): call=7, status='complete', exitreason='', "
PASTES = {
    "a traceback at the level info": (
        f"{AT}1 n1 pacemaker-fenced[5]: info: fence_rsa_monitor_1[77] error output [ KeyError: '--plug' ]",
        ["fence_rsa crashed", "KeyError"],
    ),
    "a missing library": (
        "# fence_gce -o list\n  File \"/usr/sbin/fence_gce\", line 9\nModuleNotFoundError: No module named 'socks'",
        ["lacks a library", "interpreter"],
    ),
    "an unknown error behind a known warning": (
        (
            "# crm configure commit\nWARNING: db: default timeout 20s for start is smaller than the advised 60\n"
            "ERROR: db: the moon is in the way"
        ),
        ["The output reports: ERROR: db: the moon"],
    ),
    "an exit reason behind a check": (
        (
            "Operation start for db (ocf:heartbeat:mysql) returned: 'error' (1)\n >  stderr: ERROR: not up yet\n"
            " >  stderr: ocf-exit-reason:The tablespace is gone"
        ),
        ['could not be started. What happened: The error was "The tablespace is gone"'],
    ),
    "a failed start with a zone": (
        (
            f"# pcs status\nLast updated: Mon May  4 08:05:00 2026\n"
            f"{FAILED_START}last-rc-change='2026-05-04 08:00:00 +02:00'"
        ),
        ["on n1 at 06:00:00", "Clear the failure"],
    ),
    "a monitor before the start that recovers it": (
        (
            f"{AT}1 n1 docker(web)[9]: ERROR: the engine is gone\n"
            f"{AT}1 n1 pacemaker-execd[5]: notice: web_monitor_9000:9:stderr [ ocf-exit-reason:the engine is gone ]\n"
            f"{AT}3 n1 pacemaker-controld[6]: notice: Result of start operation for web on n1: 0 (ok)"
        ),
        ["monitor failed on n1"],
    ),
    "a restart that waits for another resource": (
        (
            "Waiting for 2 resources to stop:\n * db\n * web\n * db\n"
            "Could not complete shutdown of web, 1 resources remaining"
        ),
        ["was still waiting for db"],
    ),
    "a link beside a timeout": (
        f"{AT}1 n1 kernel: eth3: link up\n{AT}2 n1 lrmd[5]: warning: nic_monitor_9000:77 - timed out after 20000ms",
        ["link on eth3 came back"],
    ),
    "a ban by an old failure": (
        (
            f"{AT}1 n1 pacemaker-schedulerd[5]: warning: Unexpected result (error) was recorded for start of db on "
            f"n2 at May  1 07:00:00 2026\n{AT}1 n1 pacemaker-schedulerd[5]: warning: Forcing db away from n2 "
            "after 1000000 failures (max=3)"
        ),
        ["Incident i1", "db could not be started on n2", "cannot run on n2"],
    ),
    "an error in a stop that the agent calls done": (
        (
            f"{AT}1 n1 lrmd: [5]: info: RA output: (share:stop:stderr) umount: /srv: device is busy\n"
            f"{AT}1 n1 share[7]: INFO: Samba stopped"
        ),
        ["although a command failed"],
    ),
    "lines that say nothing known": (
        "08:00:01 n1 pacemaker-controld  [5] (muse)  notice: Lovely weather\n" * 3,
        ["No result", "notice: Lovely weather"],
    ),
    "HANA without a role": (
        f"Node Attributes:\n  * Node: n1 (1):\n    * hana_p01_roles : 1:N:master1::worker:\n\n{FAILED_START}",
        ["known problem: HANA on this node is neither primary nor secondary"],
    ),
    "a harmless warning of debug-start": (
        (
            "Operation start for ip (ocf:heartbeat:aws-vpc-move-ip) returned: 'ok' (0)\n"
            " >  stderr: RTNETLINK answers: Cannot assign requested address\n"
            " >  stderr: May 04 08:00:01 WARNING: command failed, rc 2"
        ),
        ["Harmless: aws-vpc-move-ip warns"],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", PASTES)
def test_a_paste_is_answered(tmp_path, name):
    text, wanted = PASTES[name]
    (path := tmp_path / "paste.txt").write_text(text + "\n")
    summary = read_summary(analyze([path], jobs=1, page=False))
    assert [one for one in wanted if one not in summary] == [], summary
    assert "start corosync" not in summary


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "cause", "version"),
    [
        ("newer-than-library", "newer than the installed ocf-shellfuncs", "resource-agents 4.7"),
        ("newer-than-pacemaker", "written for another release of Pacemaker", "pacemaker 2.0.5"),
    ],
)
def test_an_agent_of_another_release_is_the_cause_with_the_installed_versions(name, cause, version):
    incident = sample_report(SAMPLES / f"agents/{name}.tar.bz2")["postmortem"]["incidents"][0]
    assert cause in incident["title"]["text"]
    assert version in str([one["text"] for one in incident["cause"]])


@pytest.mark.slow
def test_an_agent_of_another_release_is_recognised_by_a_short_option(tmp_path):
    with tarfile.open(SAMPLES / "agents/newer-than-pacemaker.tar.bz2") as tar:
        files = {member.name: tar.extractfile(member).read() for member in tar if member.isfile()}
    for name, data in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes(data.replace(b"unrecognized option '--promotion'", b"invalid option -- 'p'"))
    summary = read_summary(analyze([tmp_path], jobs=1, page=False))
    assert "written for another release of Pacemaker" in summary
    assert "unrecognized option" not in summary


def test_a_label_that_the_agent_measures_without_iflabel_is_to_be_removed(tmp_path):
    error = "ERROR: Interface label [enp0s31f6np0abc:] exceeds maximum character limit of 15"
    result = "pacemaker-controld[6]: notice: Result of start operation for vip on n1: 6 (not configured)"
    (path := tmp_path / "paste.txt").write_text(f"{AT}1 n1 aws-vpc-move-ip(vip)[9]: {error}\n{AT}2 n1 {result}\n")
    assert "Remove the parameter iflabel of vip" in read_summary(analyze([path], jobs=1, page=False))


def test_a_link_is_no_suspect_for_a_monitor_that_did_not_wait(tmp_path):
    result = "n1 pacemaker-controld[6]: notice: Result of monitor operation for web on n1: 7 (not running)"
    (path := tmp_path / "paste.txt").write_text(f"{AT}1 n1 kernel: eth3: link up\n{AT}2 {result}\n")
    assert "link on eth3" not in read_summary(analyze([path], jobs=1, page=False))
