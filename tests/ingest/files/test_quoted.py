"""Messages without the header of their line: quoted in a sentence, alone on a line, or on one line with others."""

import io
import json

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import PcmklogError
from pcmklog.parsers import status
from pcmklog.parsers.chain import extract_records
from tests.support.formats import scanner
from tests.support.reports import analyze_briefly
from tests.support.shapes import hosts, rows

STATUS = """\
Cluster name: shop
Stack: corosync
Current DC: db1 (version 1.1.23-1.el7) - partition WITHOUT quorum
2 nodes configured
Online: [ db1 ]
OFFLINE: [ db2 ]
Full list of resources:
 vip (ocf::heartbeat:IPaddr2): Started db1
 web (systemd:httpd): Stopped
Failed Resource Actions:
  * web start on db1 returned 'error' (no such file) at Thu Nov 12 21:39:02 2026 after 1.203s
"""


def said(text):
    """The messages in a text, with the program that is taken to have logged each."""
    quotes = scanner().quotes
    found = quotes.split_messages(text.encode())
    records = quotes.convert_block(found + b"\n").decode().split("\n") if found else []
    return [(line.split()[3], line.partition(" - - - ")[2]) for line in records if line]


@pytest.mark.parametrize(
    ("text", "program", "message"),
    [
        ('Since then the log says "We were allegedly just fenced by a for b!" and it stops.', "crmd", "We were "),
        ("After that `[TOTEM ] FAILED TO RECEIVE` comes every minute.", "corosync", "[TOTEM ] FAILED"),
        ("Im Log steht \u201e[quorum] crit: quorum_initialize failed: 2\u201c.", "pmxcfs", "[quorum] crit: "),
        (
            "This is all:\n\nCluster node db1 will be fenced: peer is no longer part of the cluster\n",
            "pengine",
            "Cluster ",
        ),
        ("It says We are lost.\n    corosync.service: Failed with result 'exit-code'.", "systemd", "corosync.service"),
        ("That is split brain:\nSplit-Brain detected but unresolved, dropping connection!", "kernel", "drbd: Split-"),
        (
            "stonith_admin fails with: Operation reboot of b by a for stonith_admin.2000@a: No such device",
            "stonith-ng",
            "Operation reboot",
        ),
        ("`We were allegedly just fenced by a for b`, and nothing else.", "crmd", "We were "),
        ('We see lots of "corosync[]: [TOTEM ] Retransmit List:" since then.', "corosync", "[TOTEM ] Retransmit"),
        ('It ends in "Corosync main process was not scheduled for 4987.3 ms" on disk.', "corosync", "Corosync main"),
        ("s6-rc: warning: unable to start service corosync: command exited 20", "s6-rc", "s6-rc: warning: "),
        ("corosync-1 exited with code 20", "docker", "corosync-1"),
        (
            "  Warning  BackOff  2m3s (x45 over 12m)   kubelet  Back-off restarting failed container sbd in pod a",
            "kubelet",
            "Warning  BackOff",
        ),
        ("<ann> crmd: error: Node db1 state is now lost", "crmd", "error: Node"),
        ("Seit gestern steht Corosync main process was not scheduled for 9 ms im Log.", "corosync", "Corosync main"),
        ("\u65e5\u5fd7\uff1aWe were allegedly just fenced by a for b\uff0c\u8bf7\u95ee", "crmd", "We were "),
        ("Node 2 went away (Cluster node db2 will be fenced: peer is gone) and came back.", "pengine", "Cluster "),
        ("lt-corosync: main.c:149: setup: Assertion `a != b' failed.", "lt-corosync", "main.c:149: "),
    ],
)
def test_a_message_in_a_sentence_is_read(text, program, message):
    ((logged, words),) = said(text)
    assert (logged, words.startswith(message)) == (program, True)


@pytest.mark.parametrize(
    "text",
    [
        "We lost quorum yesterday, and the node was fenced.\nIs that a known problem?",
        'He asked "what does fencing mean here?" and I had no answer.',
        "It was logged as\nsshd.service: Failed with result 'exit-code'.",
        "Failed with result 'exit-code'.",
        "260304 10:00:01 [ERROR] Can't start server: Bind on TCP/IP port: Address already in use",
        "The manual says 'not running' where a resource is stopped.",
        "A node whose state is unknown will be fenced, and a resource that failed is recovered elsewhere.",
        'if (lost) {\n    crm_err("Quorum lost");\n    return FALSE;\n}\n',
        "struct token {\n    int seq;\n    int *left; /* after The token was lost in the OPERATIONAL state. */\n};\n",
        "- fencer: log `Operation reboot of %s by %s for %s: No such device` only once",
    ],
)
def test_prose_about_a_cluster_is_no_log(text):
    assert said(text) == []


@pytest.mark.parametrize(
    ("text", "stamp", "host"),
    [
        ("2026-11-12 21:42:10 node1: Quorum lost", "2026-11-12T21:42:10", "node1"),
        ("[12.11.2026 21:42] alpha Quorum lost", "2026-11-12T21:42:00", "alpha"),
        ("- 12 Nov 21:42:10 - Quorum lost", "Nov 12 21:42:10", "localhost"),
        ("node1: Quorum lost", "1 -", "node1"),
        ("2026-11-12 21:42:10 notice Quorum lost", "2026-11-12T21:42:10", "localhost"),
        ("node1 pacemaker-controld 2306 Node db2 state is now lost", "1 -", "node1"),
    ],
)
def test_a_message_without_its_program_keeps_time_and_host(text, stamp, host):
    assert scanner().quotes.convert_block(f"{text}\n".encode()).decode().startswith(f"{stamp} {host} ")


def test_a_text_shorter_than_a_timestamp_is_read():
    assert rows("Quorum lost\n") == rows("Quorum lost" + " " * 20 + "\n")


@pytest.mark.slow
@pytest.mark.parametrize("text", ["node1: 1234 Retransmit List", "   1234 [TOTEM ] Retransmit List: 5 6"])
def test_a_message_that_somebody_counted_is_no_single_one(text, tmp_path):
    counted = tmp_path / "counted.txt"
    counted.write_text(text + "\n")
    (finding,) = analyze_briefly([counted])["findings"]
    assert (finding["code"], finding["severity"], "(1234 times)" in finding["title"]) == ("MEM406", "warning", True)


@pytest.mark.slow
def test_a_quoted_message_counts_only_where_nothing_else_is_there_to_be_read(tmp_path):
    letter = tmp_path / "letter.txt"
    letter.write_text('It says "We were allegedly just fenced by a for b!" and stops.\n')
    assert [finding["code"] for finding in analyze_briefly([letter])["findings"]] == ["FEN604"]
    (tmp_path / "other.txt").write_text("The invoice is attached.\n")
    with pytest.raises(PcmklogError, match="no cluster log"):  # a note that somebody packed is no report of a fault
        analyze([tmp_path])


def test_a_sentence_with_one_message_stays_a_line():
    text = b"On Monday\nit said `[TOTEM ] FAILED TO RECEIVE` and stopped.\n"
    assert scanner().quotes.split_messages(text) == text


def test_several_records_on_one_line_are_read():
    lines = [
        "Nov 12 21:34:55 node2 corosync[1388]: [TOTEM ] A processor failed, forming new configuration.",
        "Nov 12 21:35:01 node2 corosync[1388]: [TOTEM ] Failed to receive the leave message. failed: 1",
    ]
    assert rows(" ".join(lines)) == rows("\n".join(lines))


ON_ONE_LINE = {
    "blanks": lambda lines: " ".join(line.strip() for line in lines),
    "bullets": lambda lines: " ".join("* " + line.strip(" *") for line in lines),
    "json": lambda lines: json.dumps({"rc": 0, "out": "\n".join(lines)}),
    "python": lambda lines: repr("\n".join(lines)),
    "breaks": "<br>".join,
}


@pytest.mark.parametrize("form", ON_ONE_LINE)
def test_a_status_on_one_line_tells_what_its_lines_do(form):
    flat = ON_ONE_LINE[form](STATUS.splitlines())
    text = extract_records(f"$ pcs status {flat}\n".encode(), io.BytesIO()).text.decode()
    text = status.unwrap_output(text.encode()).decode()
    (whole,), (found,) = (list(status.find_snapshots(each.splitlines())) for each in (STATUS, text))
    assert [fact[1:] for fact in found.facts] == [fact[1:] for fact in whole.facts] != []


@pytest.mark.parametrize("mark", ["\u2026 ", "... ", "\u2192 ", "\u274c ", "\u26a0\ufe0f ", "[21:40:03] <ann> "])
def test_marks_before_a_message_without_a_time_are_taken_off(mark):
    lines = ["[TOTEM ] A processor failed, forming new configuration.", "corosync: [QUORUM] Members[1]: 1"]
    assert [row[3] for row in rows("\n".join(mark + line for line in lines))] == ["totem.token_lost", "quorum.members"]


@pytest.mark.parametrize("marks", ["[ICODE] [/ICODE]", "` `", '" "', "\u201e \u201c", "\u00ab \u00bb"])
def test_a_sentence_goes_on_behind_a_record_that_it_quotes(marks):
    begin, end = marks.split()
    line = "Nov 12 21:35:01 node2 corosync[1388]:   [TOTEM ] Failed to receive the leave message. failed: 1"
    assert rows(f"Es kommt immer {begin}{line}{end} und dann ist Ende.\n") == rows(line)


CELLS = ("[KNET  ] link: host: 1 link: 0 is down", "[TOTEM ] A processor failed, forming new configuration.")


@pytest.mark.parametrize(
    "table",
    [
        "| Zeit | Knoten | Meldung |\n|---|---|---|\n| 10:15:01 | node2 | {}<br>{} |\n",
        "| Time | Node | What |\n|---|---|---|\n| 10:15:01 | node2 | `{}`; `{}` |\n",
        'time,node,message\n2026-11-12 10:15:01,node2,"{}\n{}"\n',
    ],
)
def test_each_message_in_a_cell_has_the_time_and_the_node_of_its_row(table):
    text = table.format(*CELLS)
    assert [(row[0], row[3]) for row in rows(text)] == [(36901.0, "knet.link_down"), (36901.0, "totem.token_lost")]
    assert hosts(text) == {"node2"}


@pytest.mark.parametrize(
    ("mark", "program", "said"),
    [
        ("", "/usr/sbin/corosync -f", ("systemd", "unit.main_exited")),
        ("`", "/usr/libexec/pacemaker/pacemaker-controld", ("pacemakerd", "child.signalled")),
        ("", "/usr/bin/vim notes.txt", None),
    ],
)
def test_a_backtrace_tells_of_the_crash_of_a_daemon(mark, program, said):
    text = f"""\
{mark}Core was generated by `{program}'.
Program terminated with signal SIGSEGV, Segmentation fault.
#0  0x00007f3a1c2b1e5c in memcpy () from /lib64/libc.so.6
"""
    assert [(row[1], row[3]) for row in rows(text)] == [said] * bool(said)


@pytest.mark.parametrize(("source", "kinds"), [("totemsrp.c:3016", ["unit.main_exited"]), ("main.c:12", [])])
def test_a_failed_assertion_in_frames_alone_is_a_crash_of_corosync(source, kinds):
    text = f"""\
#1  0x00007f21c94b37c0 in abort () from /lib/x86_64-linux-gnu/libc.so.6
#2  0x00007f21c94a96f1 in __assert_fail () from /lib/x86_64-linux-gnu/libc.so.6
#3  0x00007f21c9e9ba31 in token_update (instance=0x7f21c6257010) at {source}
#4  commit_enter (instance=0x7f21c6257010) at {source}
"""
    assert [row[3] for row in rows(text)] == kinds


def test_a_log_with_an_open_quotation_mark_is_no_table():
    lines = [
        'Nov 12 21:34:55 node2 web[12]: said,"hello',
        "Nov 12 21:34:56 node2 corosync[13]:   [TOTEM ] A processor failed, forming new configuration.",
        "Nov 12 21:34:57 node2 corosync[13]:   [QUORUM] Members[1]: 1",
        'Nov 12 21:34:58 node2 web[12]: said,"hello',
    ]
    assert extract_records("\n".join(lines).encode(), io.BytesIO()) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("state", "told"), [("Failed: 0 units", False), ("Failed: Unable to connect/login to fencing device", True)]
)
def test_the_count_of_failed_units_is_no_complaint_of_a_fence_agent(state, told, tmp_path):
    text = f"● db1\n    State: running\n  {state}\n    Since: Sun 2026-11-22 07:00:00 UTC; 1h ago\n"
    log = "Nov 22 07:00:01 db1 corosync[1388]:   [QUORUM] Members[1]: 1\n"
    paste = tmp_path / "status.txt"
    paste.write_text(text + log, encoding="utf-8")
    assert ("FEN608" in {finding["code"] for finding in analyze_briefly([paste])["findings"]}) is told


def test_what_mount_says_below_the_record_of_an_agent_is_told(tmp_path):
    text = """\
Filesystem(fs)[2306]:       2026/11/22_07:00:01 INFO: Running start for /dev/drbd0 on /srv
mount: wrong fs type, bad option, bad superblock on /dev/drbd0,
       missing codepage or helper program, or other error
"""
    paste = tmp_path / "ha-log"
    paste.write_text(text, encoding="utf-8")
    (finding,) = analyze_briefly([paste])["findings"]
    assert (finding["code"], "07:00:01" in finding["title"]) == ("RSC802", True)


@pytest.mark.parametrize(
    ("above", "frame", "kinds"),
    [
        ("It stops now and then.", "#2  0x7f21 in __assert_fail () from libc.so.6", ["unit.main_exited"]),
        ("There is a segfault.", "#2  list_del (_remove=0x0) at list.h:76", ["unit.main_exited"]),
        ("It hangs.", "#2  0x7f21 in epoll_wait () from libc.so.6", []),
    ],
)
def test_a_stack_without_its_signal_is_a_crash_where_the_text_says_so(above, frame, kinds):
    log = "Nov 12 21:34:53 node2 corosync[1388]:   [QUORUM] Members[1]: 2"
    found = rows(f"{above}\n{frame}\n#3  0x7f21 in memb_update (instance=0x7f) at totemsrp.c:3016\n{log}\n")
    assert [row[3] for row in found] == [*kinds, "quorum.members"]
