"""Status output without logs: a standing fault is no all-clear, and its stack, release and times are used."""

import re

import pytest

from pcmklog.parsers.status import find_snapshots
from pcmklog.report import render_bytes, use_report_zone
from pcmklog.report.facts import format_cluster_stack
from pcmklog.report.parts.environment import describe_software
from pcmklog.report.text import full_text
from tests.rules.checks.cibs import cib, primitive
from tests.support.documents import fold
from tests.support.reports import analyze_briefly

CLUSTAT = (
    "Cluster Status for depot @ Mon Jun  8 14:00:00 2015\nMember Status: {quorum}\n\n"
    " ash      1 Online, Local, rgmanager\n elm      2 Online, rgmanager\n\n service:mail    ash    {state}\n"
)
HA_MANAGER = (
    "quorum {quorum}\nmaster ash (active, Mon Jun  8 14:00:00 2026)\nlrm ash ({node}, Mon Jun  8 14:00:00 2026)\n"
    "service vm:310 (ash, {state})\n"
)
CRM_MON = (
    "Stack: {stack}\nCurrent DC: ash (version {release}) - partition {quorum} quorum\n"
    "Last updated: Mon Jun  8 14:00:00 2026\n\nOnline: [ ash elm ]\n\n"
    " mail\t(ocf::heartbeat:postfix):\tStarted ash{held}\n"
)
TIMED_OUT = "mail_{key} on elm 'error' (1): call=7, status='Timed Out', last-rc-change='{at}', queued=0ms, exec=90002ms"


def write_crm_mon(stack="corosync", release="2.1.6-9.el9", quorum="with", held=""):
    return CRM_MON.format(stack=stack, release=release, quorum=quorum, held=held)


@pytest.fixture
def report_on(tmp_path):
    def analyze_text(text, name="status.txt"):
        (tmp_path / name).write_text(text)
        return analyze_briefly([tmp_path / name], jobs=1)

    return analyze_text


def render(report):
    with use_report_zone(report):
        return " ".join(full_text.render(report).split())


FAULTY = {
    "rgmanager without quorum": (CLUSTAT.format(quorum="Inquorate", state="started"), "QRM501"),
    "a frozen service": (CLUSTAT.format(quorum="Quorate", state="started    [Z]"), "MEM414"),
    "a frozen service in XML": (
        (
            '<clustat version="4.1.1">\n<quorum quorate="1" groupmember="1"/>\n<group name="service:mail" state="112" '
            'state_str="started" flags="1" flags_str="frozen" owner="ash" last_owner="none"/>\n'
        ),
        "MEM414",
    ),
    "Proxmox without quorum": (
        HA_MANAGER.format(quorum="No quorum on node 'ash'!", node="active", state="started"),
        "QRM501",
    ),
    "an ignored guest": (HA_MANAGER.format(quorum="OK", node="active", state="ignored"), "MEM414"),
    "CMAN without quorum": ("Version: 6.2.0\nMembership state: Cluster-Member\nQuorum: 2 Activity blocked\n", "QRM501"),
    "Corosync without quorum": ("Quorum information\n------------------\nNodes: 1\nQuorate:          No\n", "QRM501"),
    "Heartbeat without quorum": (write_crm_mon("heartbeat", "1.0.12", "WITHOUT"), "QRM501"),
    "a service in maintenance": (write_crm_mon(held=" (maintenance)"), "MEM414"),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", FAULTY)
def test_a_standing_fault_of_any_stack_is_no_all_clear(report_on, case):
    text, code = FAULTY[case]
    report = report_on(text)
    assert code in {one["code"] for one in report["findings"]}
    assert report["postmortem"]["mood"] != "healthy"


@pytest.mark.parametrize(
    "text",
    [CLUSTAT.format(quorum="Quorate", state="started"), HA_MANAGER.format(quorum="OK", node="active", state="started")],
)
def test_a_sound_status_stays_healthy(report_on, text):
    assert report_on(text)["postmortem"]["mood"] == "healthy"


@pytest.mark.parametrize(
    ("stack", "release", "named", "full_name"),
    [
        ("corosync", "2.1.6-9.el9", "Pacemaker 2.1.6.", "Corosync quorum + pacemakerd"),
        ("cman", "1.1.18-3.el6", "Pacemaker 1.1.18 on CMAN", "CMAN + pacemakerd"),
        ("classic openais (with plugin)", "1.1.11", "Pacemaker 1.1.11 (classic openais", "(with plugin)"),
    ],
)
def test_the_stack_and_release_are_those_of_the_status(report_on, stack, release, named, full_name):
    report = report_on(write_crm_mon(stack, release))
    assert named in f"{describe_software(report)}."
    assert f"Pacemaker {release.partition('-')[0]}" in render(report)
    assert full_name in format_cluster_stack(report)


@pytest.mark.parametrize(
    ("entry", "later_s"),
    [
        (TIMED_OUT.format(key="start_0", at="Thu Jan  1 01:00:00 1970"), 90),
        (TIMED_OUT.format(key="monitor_30000", at="Thu Jan  1 01:00:00 1970"), 0),
        ("mail stop on elm could not be executed (Timed Out) at Thu Jan  1 01:00:00 1970 after 2m3.004s", 123),
    ],
)
def test_an_operation_is_dated_by_its_result(entry, later_s):
    (snapshot,) = find_snapshots(["Failed Resource Actions:", f"  * {entry}"])
    assert [fact.at.local for fact in snapshot.facts] == [3600 + later_s]


def test_times_in_utc_say_so_and_commands_have_the_time_of_the_nodes(report_on):
    entry = TIMED_OUT.format(key="start_0", at="2026-06-08 13:30:00 -05:00")
    told = render(report := report_on(f"{write_crm_mon()}\nFailed Resource Actions:\n  * {entry}\n"))
    assert re.search(b"(?s)Times are in UTC.*18:31:30", render_bytes(report, "postmortem"))
    assert "given in UTC" in told
    assert re.search("mail.* timed out.* 18:31:30|mail timed out .*18:31:30", fold(told))
    assert "local time (UTC-05:00)" in told
    assert "--since '2026-06-08 13:26:" in told
    assert '--from "2026-06-08 13:21:30"' in told


def test_an_empty_status_shows_no_lost_node(report_on):
    report = report_on(cib(primitive("mail"), top='dc-uuid="a"'), "cib.xml")
    assert [one["title"] for one in report["findings"] if one["severity"] != "info"] == []
