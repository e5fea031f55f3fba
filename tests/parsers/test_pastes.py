"""Whole texts that people send: mails, screens, answers of tools and pages that hold a log; each reads as the log."""

import html
import io
import json
import re
import textwrap
from itertools import zip_longest

import pytest

from pcmklog.bundle.encodings import convert_to_utf8
from pcmklog.bundle.streams import Stream
from pcmklog.ingest.scanner.scan import SourceSummary
from pcmklog.parsers.chain import extract_records
from tests.support.formats import scanner
from tests.support.logs import bundle, loaded
from tests.support.paths import ROOT
from tests.support.reports import analyze_briefly
from tests.support.scanning import scan_log
from tests.support.shapes import HEADER, LOG, WRITTEN, hosts, rows

BORDER = "\u2502"


def flowed(lines):
    """A mail with `format=flowed`: what goes on ends with a blank."""
    broken = (textwrap.wrap(line, 72, drop_whitespace=False, break_on_hyphens=False) for line in lines)
    return "\n".join(part if part is parts[-1] else part.rstrip() + " " for parts in broken for part in parts)


def aligned(lines):
    """`column -t`: two blanks behind each word, and more where the column is wider."""
    cells = [line.split() for line in lines]
    widths = [max(map(len, column)) for column in zip_longest(*cells, fillvalue="")]
    return "\n".join("  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in cells)


def panes(lines, count=2, border=BORDER):
    """Panes of tmux, with the status line below them."""
    size = len(lines) // count
    columns = [[f"{line:170.170}" for line in lines[at : at + size]] for at in range(0, len(lines), size)]
    beside = [border.join(row).rstrip() for row in zip(*columns, strict=True)]
    return "\n".join([*beside, '[0] 0:bash*                                  "node2" 21:40 12-Nov-26'])


def fields(line):
    time, program, pid, message = HEADER.fullmatch(line).groups()
    return {"time": time, "program": program, "pid": pid, "message": message.strip()}


def source_column(lines):
    form = (
        "November 12th 2026, {time}.000\tmessage:{message} host:node2 program:{program} pid:{pid} "
        "@timestamp:November 12th 2026, {time}.000 _id:AVx{number} _type:syslog _index:logs-2026.11.12"
    )
    return "\n".join(form.format(number=number, **fields(line)) for number, line in enumerate(lines))


def cells_of_json(lines):
    """Grafana's table of a log store, with the labels in one column."""
    rows_ = []
    for line in lines:
        found = fields(line)
        labels = json.dumps({"host": "node2", "unit": found["program"], "pid": found["pid"]}).replace('"', '""')
        said = found["message"].replace('"', '""')
        rows_.append(f'"{labels}",2026-11-12T{found["time"]}.000Z,"{said}"')
    return "\n".join(["labels,Time,Line", *rows_])


def ansible(lines):
    text = "\n".join(lines)
    said = {"changed": True, "cmd": ["journalctl"], "rc": 0, "stdout": text, "stdout_lines": lines}
    return "TASK [logs] ****\nok: [node2] => " + json.dumps(said, indent=4) + "\n"


PASTES = {
    "flowed mail": flowed,
    "column -t": aligned,
    "panes of tmux": panes,
    "four panes": lambda lines: panes(lines, 4),
    "panes of a terminal without lines to draw": lambda lines: panes(lines, border="|"),
    "fields in one column of Kibana": source_column,
    "labels of Grafana in a column": cells_of_json,
    "answer of Ansible": ansible,
    "search of Splunk": lambda lines: "\n".join(
        json.dumps({"result": {"_raw": line, "_time": "2026-11-12 21:35:03.000 UTC", "host": "node2"}})
        for line in lines
    ),
    "list of strings": lambda lines: json.dumps({"log": lines}, indent=1),
    "ends shown by cat -v": lambda lines: "\n".join(line + "^M" for line in lines),
    "one line of a chat": lambda lines: "\n".join(f"```{line}```" for line in lines),
    "no colon": lambda lines: "\n".join(re.sub(r"\[(\d+)\]:", r" \1", line, count=1) for line in lines),
    "no colon, a dash": lambda lines: "\n".join(re.sub(r"\[(\d+)\]:", r" \1 -", line, count=1) for line in lines),
    "a picture read by a phone": lambda lines: "\n".join(
        re.sub(r"\[(\d+)\]:", r" [\1] :", line, count=1) for line in lines
    ),
    "program in brackets": lambda lines: "\n".join(
        re.sub(r"([\w-]+)\[(\d+)\]:", r"[\1[\2]]", line, count=1) for line in lines
    ),
    "hidden processes": lambda lines: re.sub(r"\[\d+\]:(?=  )", "[xxx]:", "\n".join(lines)),
    "Markdown": lambda lines: re.sub(r"([][_*#<>])", r"\\\1", "\n\n".join(lines)),
    "Markdown with spans": lambda lines: "\n\n".join(
        "[" + re.sub(r"([][])", r"\\\1", line).replace(":  ", ":  ][", 1) + "]" for line in lines
    ),
    "hidden names of nodes": lambda lines: "\n".join(lines).replace(" node2 ", " [node name] "),
    "rows of Word": lambda lines: "<html><body>" + "".join(f"<p>{html.escape(line)}</p>" for line in lines),
}


FORMATS = {
    "pacemaker 2": """\
Nov 12 21:34:55.123 node2 pacemaker-controld  [1500] (log_executor_event) \terror: Result of monitor operation for web \
on node2: Timed Out after 20s (Resource agent did not complete within 20s) | CIB update 955, graph action unconfirmed
Nov 12 21:34:57.001 node2 pacemaker-schedulerd[1499] (pcmk__log_transition_summary) \tnotice: Calculated transition \
12, saving inputs in /var/lib/pacemaker/pengine/pe-input-12.bz2
Nov 12 21:34:58.001 node2 pacemaker-controld  [1500] (do_state_transition) \tnotice: State transition \
S_TRANSITION_ENGINE -> S_IDLE | input=I_TE_SUCCESS cause=C_FSA_INTERNAL origin=notify_crmd""",
    "pacemaker 1.1": """\
Nov 12 21:34:55 [1500] node2       crmd:   notice: process_lrm_event:\tOperation web_start_0: unknown error \
(node=node2, call=23, rc=1, cib-update=33, confirmed=true)
Nov 12 21:34:56 [1499] node2    pengine:  warning: unpack_rsc_op_failure:\tProcessing failed op start for web \
on node2: unknown error (1)
Nov 12 21:34:57 [1496] node2 stonith-ng:   notice: log_operation:\tOperation 'reboot' [6684] (call 2 from \
crmd.1500) for host 'node1' with device 'fence1' returned: 0 (OK)""",
    "corosync 1": """\
Nov 12 21:34:55 corosync [TOTEM ] A processor failed, forming new configuration.
Nov 12 21:34:57 corosync [TOTEM ] A processor joined or left the membership and a new membership was formed.
Nov 12 21:34:58 corosync [MAIN  ] Completed service synchronization, ready to provide service.""",
    "heartbeat": """\
heartbeat[2194]: 2026/11/12_21:34:55 WARN: node db2: is dead
heartbeat[2194]: 2026/11/12_21:34:56 info: Resources being acquired from db2.
ResourceManager[2300]: 2026/11/12_21:34:57 ERROR: Return code 1 from /etc/init.d/mysqld""",
}
CARRIERS = {
    "mail": lambda lines: "\n".join(
        f"> {part}" for line in lines for part in textwrap.wrap(line, 70, break_on_hyphens=False)
    ),
    "bars": " | ".join,
    "string": lambda lines: repr("\n".join(lines)),
    "hosts": lambda lines: "\n".join(f"node2: {line}" for line in lines),
}


@pytest.mark.parametrize("form", FORMATS)
@pytest.mark.parametrize("carrier", CARRIERS)
def test_a_log_of_any_format_reads_alike_in_a_mail_and_on_one_line(form, carrier):
    lines = FORMATS[form].split("\n")
    told = [[row[1:4] for row in rows(text)] for text in (FORMATS[form], CARRIERS[carrier](lines))]
    assert told[0] == told[1] != []


ENTRIES = ("{} - {}", "- **{}** {}", "- **{}**: `{}`", "[{}] {}", "| {} | {} |", "Nov 12 {} node2 {}")


@pytest.mark.parametrize("entry", ENTRIES)
def test_a_list_of_times_with_messages_of_corosync_is_a_log(entry):
    said = [(time, text.strip()) for time, _, _, text in (HEADER.fullmatch(line).groups() for line in LOG[:6])]
    assert rows("\n".join(entry.format(*each) for each in said)) == rows("\n".join(LOG[:6]))


@pytest.mark.parametrize("paste", PASTES)
def test_a_paste_reads_as_the_log_in_it(paste):
    assert sorted(rows(PASTES[paste](LOG))) == sorted(rows("\n".join(LOG)))


def test_a_mail_is_joined_with_blanks_though_a_line_of_its_text_ends_with_one():
    said = "One of our nodes lost the others last night, its log says: \nhttps://example.com/tickets/4711\n\n"
    broken = "\n".join(part for line in LOG for part in textwrap.wrap(line, 72, break_on_hyphens=False))
    assert sorted(rows(said + broken)) == sorted(rows("\n".join(LOG)))


@pytest.mark.parametrize(
    ("name", "is_joined"),
    [("mail.txt", True), ("sos_commands/logs/journalctl", True), ("sos_commands/pacemaker/collector", False)],
)
def test_broken_lines_are_not_looked_for_in_the_other_files_of_a_collector(tmp_path, name, is_joined):
    broken = "".join(f"{part}\n" for line in LOG for part in textwrap.wrap(line, 72, break_on_hyphens=False))
    files = {"sos_commands/kernel/uname_-a": "Linux node1\n", "var/log/messages": "\n".join(LOG), name: broken}
    store = loaded(tmp_path, {f"sosreport-node1/{path}": text for path, text in files.items()})
    (source,) = (row for row in store.table("source") if row.path.endswith(name))
    assert ("were joined" in (source.note or "")) == is_joined
    assert any(line.last > line.first for line in store.whole_lines(source.id)) == is_joined


def test_the_span_of_an_excerpt_begins_with_its_earliest_part(tmp_path):
    line = "2026-03-04T{}:00:00+00:00 node1 corosync[7]:   [MAIN  ] Corosync Cluster Engine exiting normally\n"
    report = analyze_briefly([bundle(tmp_path, {"paste.txt": "".join(map(line.format, (16, 12, 13, 14)))})])
    assert [time[11:16] for time in report["bundle"]["span"]] == ["12:00", "16:00"]


def test_an_indented_log_without_times_is_that_log():
    log = (ROOT / "sample_logs" / "formats" / "corosync2" / "timestamp-off").read_text("utf-8")
    assert rows(textwrap.indent(log, "    ")) == rows(log) != []


@pytest.mark.parametrize("separator", ["\u2028", "\u2029", "\v", "\u2028\n", "\f\n"])
def test_other_line_separators_end_lines(separator):
    data = separator.join(LOG).encode()
    small = io.BytesIO(data)
    text = convert_to_utf8(Stream(lambda _size: small.read(7)), 1 << 16).stream.read(1 << 20)
    assert text.decode().splitlines() == LOG


@pytest.mark.parametrize(
    ("above", "host"),
    [
        ('Common labels: {"host":"node2","job":"systemd-journal"}\n', "node2"),
        ("[root@node2 ~]# journalctl --no-hostname -u corosync\n", "node2"),
        ("node2:~ # tail /var/log/cluster/corosync.log\n", "node2"),
        ("[root@node2 ~]# ssh node1 journalctl --no-hostname\n", "localhost"),
        ("[root@a ~]# journalctl -n 5\n[root@b ~]# journalctl -n 5\n", "localhost"),
    ],
)
def test_the_host_is_told_by_what_stands_above_the_lines(above, host):
    text = "\n".join("2026-11-12 {} {}[{}]:{}".format(*HEADER.fullmatch(line).groups()) for line in LOG)
    assert hosts(above + text) == {host}


def chopped(lines, mark, width=104):
    """What a pager or `systemctl status` shows of lines that are wider than the window."""
    return "".join((line if len(line) <= width else line[: width - len(mark)] + mark) + "\n" for line in lines)


@pytest.mark.parametrize("mark", [">", "...", "\u2026"])
def test_lines_that_a_window_cut_tell_the_same(mark):
    said = "[QUORUM] This node is within the non-primary component and will NOT provide any services."
    lines = [*LOG, f"Nov 12 21:35:04 node2 corosync[1388]:   {said}"]
    text = chopped(lines, mark)
    assert rows(text.removesuffix("\n")) == rows(text)
    assert [row[:4] for row in rows(text)] == [row[:4] for row in rows("\n".join(lines))]


def test_lines_that_were_cut_without_a_mark_tell_what_marked_ones_do():
    told = [row[:4] for row in rows(chopped(LOG, "", 80))]
    assert told == [row[:4] for row in rows(chopped(LOG, ">", 81))]
    assert "totem.token_lost" in {kind for *_, kind in told}


@pytest.mark.parametrize("closing", ["", "\n", "\n```\n\n"])
def test_the_last_message_of_a_copy_may_lack_its_end(closing):
    last = "Nov 12 21:35:04 node2 corosync[1388]:   [QUORUM] This node is within the non-primary component and will NOT"
    assert rows("\n".join([*LOG, last]) + closing)[-1][3] == "quorum.lost"


@pytest.mark.parametrize(
    ("shown", "whole"),
    [
        (
            "This node is within the non-primary component and wi",
            "This node is within the non-primary component and will",
        ),
        ("A processor failed, forming new configuration: token t", "A processor failed, forming new configuration"),
        ("Result of monitor operation for vip on a: not runn", "Result of monitor operation for vip on a: not running"),
        ("Result of start operation for vip on a: o", ""),
        ("Node node1 state is n", "Node node1 state is n"),
        ("Cluster node db3 will be fen", "Cluster node db3 will be fenced: "),
        ("corosync.service: Failed with res", "corosync.service: Failed with result '"),
        ("corosync.service: Failed with result 'exi", "corosync.service: Failed with result 'exi"),
        ("Requesting peer fencing (reboot) targeting d", ""),
        ("A new membership (1.1f) was formed. Mem", ""),
    ],
)
def test_a_message_is_completed_only_where_one_begins_so(shown, whole):
    text = scanner().completer.complete_message(shown)
    assert text.startswith(whole)
    assert bool(text) == bool(whole)


def test_a_wrapped_log_without_times_is_joined():
    whole = [
        "clurgmgrd[7981]: <warning> #68: Failed to start service:exports; return value: 1",
        "clurgmgrd[7981]: <warning> #70: Failed to relocate service:exports; restarting locally",
        "clurgmgrd[7981]: <notice> Stopping service service:exports",
    ]
    broken = [part for line in whole for part in textwrap.wrap(line, 76, break_on_hyphens=False)]
    others = "multipathd: dm-18: remove map (uevent)\nmultipathd: dm-19: remove map (uevent)"
    said = "\n".join(["That is what I see:", "", *broken, others, "", "What does it mean?", "Thank you."])
    assert sorted(rows(said)) == sorted(rows("\n".join(whole)))


def test_prose_below_a_wrapped_log_is_no_part_of_it():
    broken = "\n".join(part for line in LOG for part in textwrap.wrap(line, 72, break_on_hyphens=False))
    said = "\n\nDoes anybody know what it means?\nThe switch was replaced on Friday.\n\nThank you\nAnn\n"
    assert sorted(rows(broken + said)) == sorted(rows("\n".join(LOG)))


def test_log_lines_in_a_column_of_a_markdown_table():
    cells = [line.replace("|", "\\|") for line in LOG]
    table = [f"| {n} | `{cell}` | see *there* |" for n, cell in enumerate(cells)]
    other = ["| Who | When |", "|---|---|", "| Ann | Monday |"]
    text = [
        "# What we saw",
        "",
        "| Number | Line | Remark |",
        "| ---: | --- | :---: |",
        *table,
        "",
        "On call:",
        "",
        *other,
    ]
    assert rows("\n".join(text)) == rows("\n".join(LOG))


def test_a_log_beside_a_markdown_table_is_read():
    text = ["| Who | When |", "|---|---|", "| Ann | Monday |", "", *LOG]
    assert rows("\n".join(text)) == rows("\n".join(LOG))


def test_a_log_and_a_status_stand_side_by_side():
    status = ["Cluster name: shop", "Online: [ node2 ]", "OFFLINE: [ node1 ]", "", "Full List of Resources:"]
    beside = "\n".join(f"{left:170.170}{BORDER}{right}" for left, right in zip(LOG[:5], status, strict=True)) + "\n"
    assert extract_records(beside.encode(), io.BytesIO()).text.decode().split("\n")[:-1] == [*LOG[:5], "", *status, ""]


def read(text):
    """Host, program and message of each line, and the host of the whole text."""
    summary = SourceSummary(written_at=WRITTEN)
    found = []
    for block in scan_log(scanner(), io.BytesIO(text.encode()), summary):
        found += zip(*(block.columns.get(name, []) for name in ("host", "daemon", "text")), strict=True)
    return found, [*summary.hosts]


def test_a_name_that_was_hidden_in_part_is_one_host():
    lines = [line.replace(" node2 ", " node  02 ") for line in LOG]
    assert set(read("\n".join(lines) + "\n")[1]) == {"node02"}


def test_the_only_line_of_an_agent_names_its_host():
    line = "Nov 12 21:34:51 hana1 SAPHana(rsc_hana)[12]: INFO: RA ==== begin action monitor_clone ====\n"
    assert read(line) == ([], ["hana1"])
    assert read(line.replace("SAPHana(rsc_hana)", "nginx")) == ([], [])


def test_an_export_with_lines_of_agents_only_is_read():
    said = ["WARNING: RA: HANA_CALL timed out after 60 seconds", "ERROR: ACT: no status"]
    table = ["Time,Computer,ProcessName,SyslogMessage"]
    table += [f'"2026-11-12T21:34:5{n}Z",hana1,"SAPHana(rsc_hana)","{text}"' for n, text in enumerate(said)]
    found = [("hana1", "SAPHana(rsc_hana)", text.rpartition(": ")[2]) for text in said]
    assert read("\n".join(table) + "\n")[0] == found


def test_a_table_of_an_incident_names_the_node_of_messages_without_a_program(tmp_path):
    table = """\
| Time | Node | Event |
|---|---|---|
| 21:34:53 | db2 (the witness) | `Token has not been received in 3712 ms` |
| 21:35:59 | db3 | `watchdog-mux[921]: client (PID 3310) watchdog is about to expire` |
"""
    assert [(host, text[:5]) for host, _, text in read(table)[0]] == [("db2", "Token"), ("db3", "clien")]
    (tmp_path / "incident.md").write_text(table)
    assert {finding["node"] for finding in analyze_briefly([tmp_path / "incident.md"])["findings"]} == {"db2", "db3"}


def test_pieces_of_code_side_by_side_are_one_text():
    line = "heartbeat[12877]: 2026``/11/12_21``:41:09 WARN: node db1: is dead"
    assert read(f"`{line}`\n") == read(line.replace("``", "") + "\n")


@pytest.mark.parametrize(("time", "is_dated"), [("00:20:04.220", True), ("23:20:04.220", False)])
def test_a_relayed_record_that_lost_its_date_has_the_timestamp_of_syslog(tmp_path, time, is_dated):
    stamp = "2021-01-01T00:20:04.227105+01:00"
    line = f"{stamp} n1 n 01 {time} n1 pacemaker-fenced    [163] (main) notice: Starting Pacemaker fencer\n"
    read = analyze_briefly([bundle(tmp_path, {"n1/kern.log": line * 3})])
    assert read["bundle"]["span"][0].startswith("2020-12-31T23:20:04") == is_dated
