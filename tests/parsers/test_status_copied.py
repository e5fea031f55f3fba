"""Entries as terminals, mails and converters leave them, and what commands print that were tried by hand."""

import textwrap

import pytest

from pcmklog.parsers import status
from pcmklog.parsers.status._snapshot import find_time
from tests.support.reports import analyze_briefly


def findings(path):
    return {(finding["code"], finding["node"]): finding for finding in analyze_briefly([path])["findings"]}


def test_an_entry_whose_lines_end_behind_its_time_is_read(tmp_path):
    (tmp_path / "status.txt").write_text(
        "Failed actions:\n    pgsqld_promote_0 (node=birch, call=5, rc=1, status=complete, "
        "last-rc-change=Wed Jan  7 09:00:00 2026\n, queued=300ms, exec=0ms\n): unknown error\n"
    )
    title = findings(tmp_path / "status.txt")["RSC802", "birch"]["title"]
    assert title == "pgsqld could not be promoted on birch at 09:00:00."


@pytest.mark.slow
@pytest.mark.parametrize(
    ("task", "returned", "why"),
    [
        ("start", "returned 5", "no such device"),
        ("force-start", "returned 5 (not installed)", "no such device"),
        ("start", "returned: 'ok' (0)", None),
        ("monitor", "returned: 'not running' (7)", None),
    ],
)
def test_an_operation_that_was_tried_by_hand(task, returned, why, tmp_path):
    (tmp_path / "paste.txt").write_text(
        "[root@birch ~]# pcs resource debug-start data\n"
        f"Operation {task} for data (ocf:heartbeat:Filesystem) {returned}\n"
        " >  stderr: ERROR: no such device\n"
    )
    titles = [finding["title"] for finding in analyze_briefly([tmp_path / "paste.txt"])["findings"]]
    assert titles == ([f"data could not be started on birch: {why}."] if why else [])


@pytest.mark.slow
def test_a_node_that_could_not_be_fenced_by_hand(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "[root@birch ~]# pcs stonith fence elder\nError: unable to fence 'elder'\n"
        "stonith_admin: Couldn't fence elder: No such device\n"
    )
    (finding,) = analyze_briefly([tmp_path / "paste.txt"])["findings"]
    assert (finding["code"], finding["node"]) == ("FEN602", "elder")
    assert "No such device" in finding["title"]


def test_a_line_that_a_mail_wrapped_before_its_last_word_is_whole():
    lines = ["Current DC: birch (version 2.1.9-1.el9) - partition WITHOUT", "quorum", "Online: [ birch ]"]
    assert next((fact.subject, fact.state) for one in status.find_snapshots(lines) for fact in one.facts) == (
        "quorum",
        "no",
    )


@pytest.mark.parametrize("width", [64, 72, 80])
def test_an_entry_that_a_mail_or_a_terminal_wrapped_is_whole(width):
    entry = (
        "  * web_start_0 on birch 'error' (1): call=114, status='complete', exitreason='no such address on any "
        "interface of this node', last-rc-change='Wed Jan  7 09:00:00 2026', queued=0ms, exec=20003ms"
    )
    wrapped = (
        textwrap.wrap(entry, width) if width < 80 else [entry[at : at + width] for at in range(0, len(entry), width)]
    )
    (fact,) = (fact for one in status.find_snapshots(["Failed Resource Actions:", *wrapped]) for fact in one.facts)
    assert (fact.reason, fact.at) == ("no such address on any interface of this node", find_time("2026-01-07 09:00:20"))


@pytest.mark.slow
@pytest.mark.parametrize(
    "entry",
    [
        "* web_start_0 on birch 'error' (1): call=4, status='complete', exitreason='no add\nress', queued=0ms\n",
        "  \\* web_start_0 on birch \\'error\\' (1): call=4, status=\\'complete\\', exitreason=\\'no address\\'\n",
        "* web_start_0 on birch <span>&#39;error&#39;</span> (1): call=4, status='complete', exitreason='no address'\n",
    ],
)
def test_an_entry_that_a_terminal_or_a_converter_changed_is_read(entry, tmp_path):
    (tmp_path / "status.txt").write_text(f"Failed Resource Actions:\n{entry}")
    title = findings(tmp_path / "status.txt")["RSC802", "birch"]["title"]
    assert title == "web could not be started on birch: no address."


def test_what_the_log_says_of_a_node_is_not_said_again_under_its_full_name(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "Error: unable to fence 'elder.example.com'\nMar 24 00:31:30 birch stonith-ng[1141]: error: remote_op_done: "
        "Operation reboot of elder by <no-one> for stonith_admin.2784@birch.f84a7b29: No such device\n"
    )
    assert list(findings(tmp_path / "paste.txt")) == [("FEN602", "elder")]


def test_a_bullet_and_a_state_beside_the_names_are_no_part_of_them():
    lines = [
        "web (ocf::shop:web):  FAILED (blocked)[ birch elder ]",
        "Failed Actions:",
        "*web_stop_0 on birch 'not configured' (6): call=4, status=complete, exitreason='no such user',",
    ]
    (snapshot,) = status.find_snapshots(lines)
    assert {(fact.subject, fact.name, fact.node) for fact in snapshot.facts} == {
        ("resource", "web", "birch"),
        ("resource", "web", "elder"),
        ("operation", "web", "birch"),
    }


def test_a_monitor_tried_by_hand_failed_where_the_agent_says_why(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "[root@birch ~]# pcs resource debug-monitor vip\n"
        "Operation force-check for vip (ocf:heartbeat:IPaddr2) returned 7 (not running: Two routes (of 3) fit)\n"
    )
    (finding,) = analyze_briefly([tmp_path / "paste.txt"])["findings"]
    assert finding["title"] == "The monitor of vip failed on birch: Two routes (of 3) fit."


def test_an_entry_that_a_sentence_quotes_is_read(tmp_path):
    (tmp_path / "mail.txt").write_text("How do I mend this: \"web_start_0 on birch 'not installed' (5): ...\"?\n")
    assert findings(tmp_path / "mail.txt")["RSC802", "birch"]["title"] == (
        "web could not be started on birch: not installed."
    )
