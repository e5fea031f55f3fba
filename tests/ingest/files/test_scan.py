"""Blocks of bytes to columns: the year that turns, long lines and dirt."""

import io
from random import Random

import pytest

from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.blocks import MAX_LINE_BYTES
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.ingest.scanner.matcher import MIN_TUNING_BYTES, Matcher
from pcmklog.ingest.scanner.scan import Scanner, SourceSummary
from tests.support.scanning import scan_log


@pytest.fixture(scope="module")
def scanner():
    return Scanner(Catalog.load())


def scan(scanner, data):
    summary = SourceSummary()
    rows = [
        dict(zip(block.columns, values, strict=True))
        for block in scan_log(scanner, io.BytesIO(data), summary)
        for values in zip(*block.columns.values(), strict=True)
    ]
    return rows, summary


FORK = b"Nov  2 10:15:0%d node1 pacemakerd[51]:  notice: Forked child 5%d for process cib\n"
BANNER = b"node1 corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"


def test_a_line_becomes_a_row(scanner):
    rows, summary = scan(scanner, FORK % (1, 5))
    assert summary.lines == summary.parsed == 1
    row = rows[0]
    assert (row["line"], row["kind"], row["host"], row["daemon"], row["pid"]) == (
        1,
        "child.forked",
        "node1",
        "pacemakerd",
        51,
    )
    assert row["fields"] == '{"pid": "55", "child": "cib"}'
    assert row["level"] == "notice"


@pytest.mark.parametrize(
    ("sound", "damaged"),
    [
        (b"Nov  2 10:15:0%d", b"Nov xx 10:15:03"),
        (b"Nov 02 10:15:0%d.123", b"Nov 02 10:15:03.1x3"),
        (b"2026-11-02T10:15:0%d", b"2026-13-02T10:15:03"),
    ],
)
def test_a_line_whose_stamp_is_damaged_takes_the_one_before(scanner, sound, damaged):
    rest = FORK.partition(b" node1")[2]
    lines = [stamp + b" node1" + rest % 6 for stamp in (sound % 1, damaged, sound % 4)]
    rows, _ = scan(scanner, b"".join(lines))
    assert [row["local"] - rows[0]["local"] for row in rows] == [0, 0, 3]


def test_line_numbers_count_every_line(scanner):
    rows, summary = scan(scanner, b"noise\n\n" + FORK % (1, 5) + b"more\n" + FORK % (2, 6))
    assert [row["line"] for row in rows] == [3, 5]
    assert summary.lines == 5


def test_the_last_line_needs_no_newline(scanner):
    rows, summary = scan(scanner, (FORK % (1, 5)).rstrip())
    assert (len(rows), summary.lines) == (1, 1)


def test_carriage_returns_are_no_part_of_a_message(scanner):
    rows, _ = scan(scanner, (FORK % (1, 5)).replace(b"\n", b"\r\n"))
    assert rows[0]["fields"] == '{"pid": "55", "child": "cib"}'
    assert rows[0]["text"] == "Forked child 55 for process cib"


def test_dirt_between_lines_hides_nothing(scanner):
    rows, _ = scan(scanner, FORK % (1, 5) + b"\xff\xfe\x00\x00 dirt \x1b[31m\n" + FORK % (2, 6))
    assert [row["line"] for row in rows] == [1, 3]


def test_the_year_turns_once(scanner):
    stamps = [b"Dec 30 10:00:00", b"Dec 31 23:59:59", b"Jan  1 00:00:01", b"Feb  1 10:00:00"]
    rows, _ = scan(scanner, b"".join(stamp + b" " + BANNER for stamp in stamps))
    assert [row["year"] for row in rows] == [0, 0, 1, 1]


@pytest.mark.slow
def test_a_block_without_hits_does_not_hide_the_turn_of_the_year(scanner):
    noise = b"".join(b"Jun %02d 10:00:00 node1 cron[1]: nothing %s\n" % (day, b"x" * 100000) for day in range(1, 28))
    rows, _ = scan(
        scanner,
        b"Nov 01 10:00:00 " + BANNER + b"Jan 02 10:00:00 node1 cron[1]: x\n" + noise + b"Aug 02 10:00:00 " + BANNER,
    )
    assert [row["year"] for row in rows] == [0, 1]


def test_a_log_ends_with_its_last_stamp_whatever_stands_below_it(scanner):
    _, summary = scan(scanner, FORK % (1, 5) + b"Nov  2 10:15:09 node1 sshd[7]: x\n" + b"of the line above\n" * 3)
    assert summary.last == scan(scanner, b"Nov  2 10:15:09 node1 sshd[7]: x\n")[1].last


@pytest.mark.slow
def test_a_line_beyond_the_limit_is_cut_and_counted(scanner):
    rows, summary = scan(scanner, FORK % (1, 5) + b"x" * (3 * MAX_LINE_BYTES) + b"\n" + FORK % (2, 6))
    assert summary.cut_lines == 1
    assert [row["line"] for row in rows] == [1, 3]


def test_severe_lines_that_no_template_knows_are_kept(scanner):
    rows, _ = scan(scanner, b"Nov  2 10:15:01 node1 crmd[60]:    error: wibble wobble 77\n")
    assert [(row["kind"], row["level"]) for row in rows] == [("log.unexplained", "error")]


def test_stamps_of_its_own_or_of_the_line_before(scanner):
    stamped = b"Nov 02 10:15:01 corosync [SERV  ] Unloading all Corosync service engines.\n"
    bare = b"corosync [MAIN  ] Completed service synchronization, ready to provide service.\n"
    rows, _ = scan(scanner, stamped + bare)
    assert [row["digits"] for row in rows] == [0, -1]
    assert rows[0]["local"] == rows[1]["local"]


def list_occurrences(literals, text):
    """Return the number and the end of each occurrence, found without an automaton."""
    found = []
    for number, literal in enumerate(literals):
        start = -1
        while (start := text.find(literal, start + 1)) >= 0:
            found.append((number, start + len(literal)))
    return found


def test_the_matcher_finds_all_occurrences():
    random = Random(2010)
    words = [bytes(random.choices(b"abc", k=random.randint(2, 5))) for _ in range(40)]
    block = bytes(random.choices(b"abc\n", k=20000))
    assert sorted(zip(*Matcher(words).find_hits(block), strict=True)) == list_occurrences(words, block) != []


def test_colours_of_a_terminal_and_hard_blanks_of_a_web_page_hide_nothing(scanner):
    rows, _ = scan(scanner, b"\x1b[32mNov 02 10:15:01 " + BANNER.replace(b"[MAIN  ]", b"[MAIN \xc2\xa0]\x1b[0m"))
    assert [row["kind"] for row in rows] == ["corosync.started"]


@pytest.mark.parametrize("program", ["sshd", "nginx", "multipathd", "bash", "vsftpd"])
@pytest.mark.parametrize(
    "text", ["mailbox: not found: No such user", "db2 requested a reset", "Node web1 state is now lost"]
)
def test_words_of_another_program_are_no_message_of_a_daemon(scanner, program, text):
    rows, _ = scan(scanner, f"Nov  2 10:15:01 node1 {program}[51]: {text}\n".encode())
    assert {row["kind"] for row in rows} <= {"log.unexplained"}


def test_commands_log_in_the_words_of_daemons(scanner):
    line = b"Nov  2 10:15:01 node1 crm_verify[51]: warning: Blind faith: not fencing unseen nodes\n"
    assert [row["kind"] for row in scan(scanner, line)[0]] == ["scheduler.unseen_trusted"]


def test_a_block_says_what_later_stages_have_to_look_for():
    """Else they would unpack the whole text again; what was there before tells no new secret."""
    reader = LineReader(Catalog.load())
    lines = {
        b"Nov  2 10:15:01 node1 backup[7]: Login with PassWord=abc\n": Marker.SECRET,
        b"Nov  2 10:15:09 node1 backup[9]: Login with PassWord=abc\n": 0,
        b"Nov  2 10:15:10 node1 backup[9]: Login with PassWord=xyz\n": Marker.SECRET,
        b'Nov  2 10:15:11 node1 cib[3]: trace: <lrm_rsc_op op-secure-params="  passwd  " op-secure-digest="1f"/>\n': 0,
        b"-----BEGIN PRIVATE KEY-----\nabc\n": Marker.SECRET,
        b"-----BEGIN PRIVATE KEY-----\nxyz\n": Marker.SECRET,
        b"Nov  2 10:15:12 node1 cib[3]: info: +  /cib/configuration/nodes/node[@id='1']:  @uname=b\n": Marker.EDIT,
        b"Nov  2 10:15:12 node1 cib[3]: trace: query: /cib/configuration/nodes/node[@id='1']\n": 0,
        b"Nov  2 10:15:13 node1 sudo: anna : TTY=pts/0 ; COMMAND=/usr/sbin/pcs resource disable web\n": Marker.COMMAND
        | Marker.SECRET,
    }
    hits = {line: reader.select_marker_hits(line, reader.matcher.find_hits(line)) for line in lines}
    assert {line: reader.find_markers(line, hits[line]).get(0, 0) for line in lines} == lines


def test_a_message_behind_a_function_whose_tab_was_lost(scanner):
    log = (
        b"May 24 15:46:41 [156] node1       crmd:    debug: do_fsa_action:actions:trace: x\n"
        b"May 24 15:46:41 [156] node1       crmd:    error: process_lrm_event:Operation web_monitor_10000: Timed Out "
        b"(node=node1, call=36, timeout=20000ms)\n"
    )
    assert [row["kind"] for row in scan(scanner, log)[0]] == ["resource.timed_out"]


FAILING = b"Nov 02 10:15:01 node1 multipathd[51]: mpatha: failed to frob the map\n"


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        (FAILING, "log.unexplained"),
        (b"Nov 02 10:15:01 node1 kernel: drbd r0: frobbing failed\n", "log.unexplained"),
        (b"Nov 02 10:15:01 web(db)[51]: INFO: monitor cmd failed (rc=255)\n", "agent.complained"),
        (b"Nov 02 10:15:01 web(db)[51]: INFO: web not running\n", None),
        (b"Nov 02 10:15:01 node1 kernel: usb 1-1: frobbing failed\n", None),
        (b"Nov 02 10:15:01 node1 multipathd[51]: mpatha: 0 errors\n", None),
    ],
)
def test_plain_words_for_a_failure_count_where_programs_write_no_level(scanner, line, kind):
    assert [row["kind"] for row in scan(scanner, line)[0]] == ([kind] if kind else [])


def test_plain_words_count_in_excerpts_only(scanner):
    assert len(scan(scanner, FAILING * 60)[0]) == 60
    assert scan(scanner, FAILING * 61)[0] == []


def test_the_tuned_automaton_finds_all_occurrences(monkeypatch, tmp_path):
    monkeypatch.setattr("pcmklog.ingest.scanner.matcher.CACHE", tmp_path / "automaton")
    literals, random = Catalog.load().index[0], Random(7)
    assert sum(map(len, literals)) >= MIN_TUNING_BYTES
    text = b" ".join(part for one in literals for part in (one[: random.randrange(len(one))], one, one[:-1]))
    assert sorted(zip(*Matcher(literals).find_hits(text), strict=True)) == list_occurrences(literals, text)


def test_a_line_that_comes_again_has_its_own_time_whatever_was_wrong_before(scanner):
    rows, _ = scan(scanner, (FORK % (1, 7)).replace(b"Nov", b"???") + FORK % (2, 7) + FORK % (3, 7))
    assert [(row["line"], row["local"] % 60, row["pid"]) for row in rows[-2:]] == [(2, 2, 51), (3, 3, 51)]
