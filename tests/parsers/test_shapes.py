"""A log line stays one, whatever a terminal, a ticket, a chat, a mail or a log store puts around it."""

import csv
import html
import io
import json
import quopri
import random
import re
import textwrap
from datetime import UTC, datetime

import pytest

from pcmklog.ingest.scanner.scan import SourceSummary
from tests.support.formats import scanner
from tests.support.scanning import scan_log
from tests.support.shapes import HEADER, LOG, WRITTEN, rows

FORMS = {
    "as logged": "Nov 12 {0}",
    "day first": "12 Nov {0}",
    "year behind": "Nov 12 2026 {0}",
    "year first": "2026 Nov 12 {0}",
    "iso": "2026-11-12 {0}",
    "zone": "2026-11-12T{0}+01:00",
    "numbers": "13/11/2026 {0}",
    "dots": "12.11.2026 {0}",
    "weekday": "Thu Nov 12 {0} 2026",
    "no date": "{0}",
    "kibana": "Nov 12, 2026 @ {0}.000",
}
AROUND = {
    "nothing": lambda line, _: line,
    "quote": lambda line, _: "> " + line,
    "quotes": lambda line, _: ">> > " + line,
    "blanks": lambda line, _: "    " + line,
    "tab": lambda line, _: "\t" + line,
    "bullet": lambda line, _: "* " + line,
    "dash": lambda line, _: "- " + line,
    "quotation": lambda line, _: f'"{line}"',
    "list": lambda line, _: f'  "{line}",',
    "backticks": lambda line, _: f"`{line}`",
    "table": lambda line, _: f"| {line} |",
    "number": lambda line, n: f"{n:6d}\t{line}",
    "point": lambda line, n: f"{n}. {line}",
    "circle": lambda line, n: f"{chr(0x245F + n)}\t{line}",
    "grep": lambda line, n: f"/var/log/messages:{n}:{line}",
    "container": lambda line, _: f"node2-corosync-1  | {line}",
    "pod": lambda line, _: f"[pod/corosync-0/corosync] {line}",
    "time": lambda line, n: f"2026-11-12T20:40:{n:02d}.123456789Z {line}",
    "epoch": lambda line, n: f"17945160{n:02d} {line}",
    "chat": lambda line, _: f"[9:40 PM] ann: {line}",
    "break": lambda line, _: line + "<br>",
    "continued": lambda line, _: line + " \\",
    "bold": lambda line, n: f"**{line}**" if n % 3 else line,
    "remark": lambda line, n: line + "    <---- here!" * (n % 3 == 1),
    "escaped": lambda line, _: line.replace("[", "\\[").replace("]", "\\]"),
    "terminal": lambda line, _: f"\x1b]0;root@node2\x07\x1b[?2004l\r{line}\x1b(B\x1b[m",
}


def _broken(text):
    return "\n".join(textwrap.wrap(text, 76, break_on_hyphens=False))


TEXTS = {
    "plain": "\n".join,
    "windows": "\r\n".join,
    "blank lines": "\n\n".join,
    "fence": lambda lines: "Look:\n```\n" + "\n".join(lines) + "\n```\nThanks",
    "prompt": lambda lines: "root@node2:~# journalctl -u corosync\n" + "\n".join(lines) + "\nroot@node2:~# exit",
    "page": lambda lines: "<html><body><pre>\n" + html.escape("\n".join(lines)) + "\n</pre></body></html>",
    "word": lambda lines: (
        "<html><body>\n" + "\n\n".join(_broken(f"<p class=a>{html.escape(line)}</p>") for line in lines)
    ),
    "cells a line": lambda lines: (
        "<html><table>\n"
        + "\n".join(f"<tr>\n<td>{n}</td>\n<td>{html.escape(line)}</td>\n</tr>" for n, line in enumerate(lines))
    ),
    "one line": lambda lines: "<html><body><p>" + "<br>".join(map(html.escape, lines)) + "</p></body></html>",
    "printable": lambda lines: quopri.encodestring("\n".join(lines).encode()).decode(),
    "mail": lambda lines: "From: a@example.com\nTo: b@example.com\nSubject: log\n\nHello,\n\n" + "\n".join(lines),
}


def combinations(count: int) -> list[tuple[str, str, str, str]]:
    chance = random.Random(7)
    hosts = ("node2", "node2", "[node2] ", "node2.example.com", "")
    return [tuple(chance.choice([*one]) for one in (FORMS, hosts, AROUND, TEXTS)) for _ in range(count)]


COLUMNS = ("TimeGenerated", "Computer", "ProcessName", "ProcessID", "SyslogMessage")
EXPORTS = {
    "csv": lambda cells: _table([["time", "host", "program", "pid", "message"], *cells], ","),
    "semicolons": lambda cells: _table([["Zeit", "Rechner", "Programm", "PID", "Text"], *cells], ";"),
    "tabs, no names": lambda cells: _table(cells, "\t"),
    "newest first": lambda cells: _table([["time", "host", "program", "pid", "message"], *cells[::-1]], ","),
    "objects": lambda cells: "\n".join(json.dumps(_object(row)) for row in cells),
    "document": lambda cells: json.dumps({"hits": {"hits": [{"_source": _object(row)} for row in cells]}}, indent=1),
    "one line": lambda cells: json.dumps({"hits": [{"_source": _object(row)} for row in cells]}),
    "rows": lambda cells: json.dumps({"columns": [{"name": n} for n in COLUMNS], "rows": cells}, indent=1),
    "pairs": lambda cells: "\n".join(
        f'ts={time} host={host} app={program} pid={pid} msg="{text}"' for time, host, program, pid, text in cells
    ),
    "names and values": lambda cells: json.dumps({"events": [_named(row) for row in cells]}, indent=1),
    "a column a line": lambda cells: "\n".join(
        f"*** {n}. row ***\n" + "\n".join(map(": ".join, zip(COLUMNS, row, strict=True))) for n, row in enumerate(cells)
    ),
    "bars": lambda cells: " | ".join(COLUMNS) + "\n" + "\n".join(" | ".join(row) for row in cells) + "\n(8 rows)",
    "days of a spreadsheet": lambda cells: _table([[_serial(row[0]), *row[1:]] for row in cells], ";"),
}


def _table(cells, delimiter):
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows(cells)
    return text.getvalue()


def _object(row):
    time, host, program, pid, text = row
    return {"@timestamp": time, "host": {"name": host}, "process": {"name": program, "pid": int(pid)}, "message": text}


def _named(row):
    time, host, program, pid, text = row
    fields = {"hostname": host, "appname": program, "procid": pid}
    return {"text": text, "timestamp": time, "fields": [{"name": n, "content": said} for n, said in fields.items()]}


def _serial(time):
    days = (datetime.fromisoformat(time) - datetime(1899, 12, 30, tzinfo=UTC)).total_seconds() / 86400
    return f"{days:.9f}".replace(".", ",")


@pytest.mark.parametrize("export", EXPORTS)
def test_columns_are_found_by_what_is_in_them(export):
    cells = []
    for line in LOG:
        time, program, pid, message = HEADER.fullmatch(line).groups()
        cells.append([f"2026-11-12T{time}.000Z", "node2", program, pid, message.strip()])
    assert sorted(rows(EXPORTS[export](cells))) == sorted(rows("\n".join(LOG)))


def test_a_date_that_can_mean_two_days_is_said():
    text = "\n".join(line.replace("Nov 12", "11/12/2026") for line in LOG)
    summary = SourceSummary(written_at=WRITTEN)
    assert list(scan_log(scanner(), io.BytesIO(text.encode()), summary))
    assert "11/12, can mean two days" in summary.remarks[0]


@pytest.mark.slow
@pytest.mark.parametrize(("form", "host", "around", "text"), combinations(150))
def test_a_log_reads_alike_whatever_stands_around_its_lines(form, host, around, text):
    lines = []
    for number, line in enumerate(LOG, 1):
        time, program, pid, message = HEADER.fullmatch(line).groups()
        header = " ".join(part for part in (FORMS[form].format(time), host, f"{program}[{pid}]:") if part)
        lines.append(AROUND[around](header + message, number))
    assert rows(TEXTS[text](lines)) == rows("\n".join(LOG))


DATES = {
    "2026年11月12日 {0}": "Nov 12",
    "2026年11月12日{0}": "Nov 12",
    "11月12日 {0}": "Nov 12",
    "2026년 11월 12일 {0}": "Nov 12",
    "12 ноября 2026 \u0433. {0}": "Nov 12",
    "12 novembre 2026 à {0}": "Nov 12",
    "12 de noviembre de 2026 {0}": "Nov 12",
    "12. November 2026 um {0} Uhr": "Nov 12",
    "11-12 {0}": "Nov 12",
    "26/11/12 {0}": "Nov 12",
    "13/11 {0}": "Nov 13",
    "12.11. {0}": "Nov 12",
    "Νοέ 12 {0}": "Nov 12",
}
CLOCKS = {
    "2026/11/12 下午{hour}:{minute}:{second}": "21",
    "2026年11月12日 21時{minute}分{second}秒": "21",
    "2026-11-12 {hour}:{minute}:{second} p. m.": "21",
    "11/12/2026 {hour}:{minute}:{second} PM": "21",
    "2026111221{minute}{second}": "21",
    "20261112T21{minute}{second}Z": "21",
    "12.11.2026 21.{minute}.{second}": "21",
}


def days(text):
    """The days of all events, without their years."""
    summary = SourceSummary(written_at=WRITTEN)
    blocks = list(scan_log(scanner(), io.BytesIO(text.encode()), summary))
    found = [local for block in blocks for local in block.columns["local"]]
    return {datetime.fromtimestamp(local, UTC).strftime("%b %d") for local in found}


@pytest.mark.parametrize("form", DATES)
def test_dates_are_read_as_people_write_them(form):
    text = "\n".join(
        HEADER.sub(lambda found: f"{form.format(found[1])} node2 {found[2]}[{found[3]}]:{found[4]}", line)
        for line in LOG
    )
    assert (rows(text), days(text)) == (rows("\n".join(LOG)), {DATES[form]})


@pytest.mark.parametrize("form", CLOCKS)
def test_clocks_are_read_as_people_write_them(form):
    lines = []
    for line in LOG:
        time, program, pid, message = HEADER.fullmatch(line).groups()
        _, minute, second = time.split(":")
        lines.append(f"{form.format(hour=9, minute=minute, second=second)} node2 {program}[{pid}]:{message}")
    assert (rows("\n".join(lines)), days("\n".join(lines))) == (rows("\n".join(LOG)), {"Nov 12"})


HEADERS = {
    "a unit": "Thu 2026-11-12 {0} CET node2 {1}.service[{2}]:{3}",
    "a relay": "Nov 12 {0} loghost node2 {1}[{2}]:{3}",
    "facility and level": "2026-11-12T{0}+01:00 node2 daemon notice {1}[{2}]:{3}",
    "in brackets": "2026-11-12T{0}+01:00 node2 [daemon.notice] {1}[{2}]:{3}",
    "in angle brackets": "Nov 12 {0} node2 <daemon.notice> {1}[{2}]:{3}",
    "wide characters": "Nov 12 {0} node2 {1}\uff3b{2}\uff3d\uff1a{3}",
    "lost colours": "^[[32mNov 12 {0} node2 ^[[1m{1}[{2}]^[[0m:{3}",
    "ends shown": "Nov 12 {0} node2 {1}[{2}]:{3}$",
}


@pytest.mark.parametrize("form", HEADERS)
def test_headers_of_other_programs_are_read(form):
    text = "\n".join(HEADERS[form].format(*HEADER.fullmatch(line).groups()) for line in LOG)
    assert rows(text) == rows("\n".join(LOG))


def test_a_host_in_latin_1_keeps_its_letters_and_a_program_may_log_under_its_path():
    text = "\n".join(LOG).replace("node2", "k\u00f6ln").replace("corosync[", "/usr/sbin/corosync[").encode("latin-1")
    summary = SourceSummary(written_at=WRITTEN)
    daemons = {name for block in scan_log(scanner(), io.BytesIO(text), summary) for name in block.columns["daemon"]}
    assert (set(summary.hosts), daemons) == ({"k\u00f6ln"}, {"corosync", "pacemaker-controld"})


def test_a_subsystem_of_corosync_behind_the_time_is_no_host():
    text = (
        "Jan 07 03:14:33 [KNET] host: host: 2 has no active links\nJan 07 03:14:45 [KNET] rx: host: 2 link: 1 is up\n"
    )
    assert [row[1:4:2] for row in rows(text)] == [("corosync", "knet.no_active_links"), ("corosync", "knet.link_up")]


def test_a_line_without_a_host_leaves_those_with_their_own_header_as_they_are():
    bare = "Nov 12 21:34:51 corosync[1388]:   [KNET  ] host: host: 2 has no active links"
    own = (
        "Nov 12 21:34:55 node2 pacemaker-controld  [1500] (peer_update_callback) \tnotice: Node node1 state is now lost"
    )
    assert [row[1] for row in rows(f"{bare}\n{own}\n{bare}\n")] == ["corosync", "pacemaker-controld", "corosync"]


def test_a_name_before_the_time_and_a_level_behind_it_are_no_host():
    line = "{0} crit    [QUORUM] Quorum provider: corosync_votequorum failed to initialize.\n"
    for form in ("corosync[1388]: Nov 12 21:34:51", "corosync[1388]: 2026-11-12T21:34:51", "qnet-1  | Nov 12 21:34:51"):
        text = line.format(form) * 2
        summary = SourceSummary(written_at=WRITTEN)
        assert list(scan_log(scanner(), io.BytesIO(text.encode()), summary))
        told = [(21 * 3600 + 34 * 60 + 51, "corosync", "QUORUM", "quorum.provider_failed")] * 2
        assert ([row[:4] for row in rows(text)], set(summary.hosts) - {"localhost"}) == (told, set())


def test_the_ring_buffer_of_a_german_kernel_is_read():
    line = "[Thu Nov 12 21:34:51 2026] drbd r0: Split-Brain detected, dropping connection!\n"
    assert rows(line.replace("Thu", "Do")) == rows(line) != []


def test_a_zone_is_no_host():
    text = "\n".join("Thu 2026-11-12 {} CET {}[{}]:{}".format(*HEADER.fullmatch(line).groups()) for line in LOG)
    summary = SourceSummary(written_at=WRITTEN)
    assert list(scan_log(scanner(), io.BytesIO(text.encode()), summary))
    assert set(summary.hosts) <= {"localhost"}


def test_seconds_since_boot_are_read_without_a_host():
    text = "[  123.456789] corosync[1388]:   [QUORUM] Members[1]: 2\n[  123.456790] systemd[1]: Started Corosync.\n"
    assert next(row[1] for row in rows(text)) == "corosync"


def test_what_stands_behind_a_success_makes_no_failure_of_it():
    line = "Nov 12 21:35:03 node2 pacemaker-fenced[5]:  notice: Operation 'reboot' targeting node1 by node2 for a: OK"
    assert [row[3] for row in rows(line + " (complete) and so on")] == ["fencing.succeeded"]


def test_a_clock_without_seconds_is_read_but_a_chat_is_none():
    text = "2026-11-12 21:34 node2 corosync[1388]: [QUORUM] Members[1]: 2\n12.11.2026, 21:42 - Bob: Quorum lost\n"
    assert [row[:2] for row in rows(text)] == [(21 * 3600 + 34 * 60, "corosync")]


def test_journal_json_is_read_between_other_lines():
    record = {"__REALTIME_TIMESTAMP": "1794515691000000", "_HOSTNAME": "node2", "SYSLOG_IDENTIFIER": "corosync"}
    lines = [json.dumps({**record, "MESSAGE": HEADER.fullmatch(line)[4].strip()}) for line in LOG[:3]]
    for text in ("```json\n{}\n```", "The journal of node2:\n\n{}\n\nRegards\nAnn", "# journalctl -o json\n{}"):
        assert [row[3] for row in rows(text.format("\n".join(lines)))] == [row[3] for row in rows("\n".join(LOG))[:3]]


def test_the_order_of_a_date_in_a_table_is_told_by_an_american_clock():
    row = '"11/12/2026, 9:34:51.000 PM",node2,corosync,[QUORUM] Members[1]: 2\n'
    assert days("TimeGenerated,Computer,ProcessName,SyslogMessage\n" + row * 2) == {"Nov 12"}


def test_records_of_a_log_store_with_labels_are_read():
    text = '2026-11-12T21:34:51+01:00 {host="node2", unit="corosync.service"} [QUORUM] Members[1]: 2\n' * 2
    assert [(row[1], row[3]) for row in rows(text)] == [("corosync", "quorum.members")] * 2


def test_a_column_copied_one_letter_late_reads_alike():
    whole = "".join(f"{line}\n" for line in [*LOG[:4], "-- Reboot --", *LOG[4:]])
    assert rows("".join(f"{line[1:]}\n" for line in whole.splitlines())) == rows(whole)


def test_numbers_of_lines_are_no_counts_of_messages():
    bare = [re.sub(r"^Nov 12 \S+ node2 ", "", line) for line in LOG]
    numbered = "".join(f"{number} {line}\n" for number, line in enumerate(bare, 9))
    assert not [text for *_, text in rows(numbered) if "repeated" in text]
