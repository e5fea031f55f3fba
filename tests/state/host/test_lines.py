"""The lines of any program, on their node and on the cluster's clock."""

from datetime import datetime, timedelta
from math import inf

import pytest

from pcmklog.analyze import load
from pcmklog.ingest.shapes.records import split_after_timestamp, split_known_header
from pcmklog.ingest.time.dates import Given
from pcmklog.parsers.timestamps.finder import find_timestamp
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.store import Store
from tests.support.logs import bundle, loaded
from tests.support.surroundings import NODES, NOON


@pytest.mark.parametrize(
    ("line", "offset", "pid", "level"),
    [
        ("2026-12-25 12:00:01.000 UTC [4103] postgres@[unknown] FATAL:  it failed", 0, 4103, "crit"),
        ("2026-12-25 12:00:01.000 CET [4103] LOG:  it failed", None, 4103, "info"),
        ("2026-12-25 12:00:01 0 [ERROR] it failed", None, None, "error"),
        ("2026/12/25 12:00:01 [emerg] 31729#31729: it failed", None, 31729, "emerg"),
        ("[Fri Dec 25 12:00:01.000000 2026] [core:notice] [pid 209:tid 209] it failed", None, 209, "notice"),
        ("31728:M 25 Dec 2026 12:00:01.000 # it failed", None, 31728, ""),
        ("I, [2026-12-25T12:00:01.000000 #37871]  INFO -- : it failed", None, 37871, "info"),
        ("2026-12-25T12:00:01-0330 ERROR it failed", -12600, None, "error"),
        ("Dec 25 12:00:01 it failed", None, None, ""),
        ("[1798200001.000] it failed", 0, None, ""),
        ("612:M 25 Dec 12:00:01.000 # it failed", None, 612, ""),
        ("2026-12-25 12:00:01.000 HKT [4103] FATAL:  it failed", None, 4103, "crit"),
        ("2026-12-25 12:00:01.000 SGT [4103] FATAL:  it failed", None, 4103, "crit"),
        ("< 2026-12-25 12:00:01.000 UTC > FATAL:  it failed", 0, None, "crit"),
        ("< 2026-12-25 12:00:01.000 UTC >FATAL:  it failed", 0, None, "crit"),
        ("25.12.2026 12:00:01 ERROR it failed", None, None, "error"),
        ("12/25/2026 12:00:01 PM ERROR it failed", None, None, "error"),
        ("25-Dez-2026 12:00:01.000 SEVERE it failed", None, None, "error"),
        ("25-DÉC.-2026 12:00:01 it failed", None, None, ""),
        ("261225 12:00:01 [ERROR] it failed", None, None, "error"),
        ("Fri Dec 25 12:00:01 CST 2026 it failed", None, None, ""),
        ("Fri, 25 Dec 2026 12:00:01 GMT+0100 it failed", 3600, None, ""),
    ],
)
def test_a_line_is_split_without_knowing_its_program(line, offset, pid, level):
    stamp = find_timestamp(line, NOON + 20 * 86400)
    assert (stamp.local_time, stamp.utc_offset) == (NOON + 1, offset)
    assert split_after_timestamp(line, stamp, "x")[:4] == ("x", pid, level, "it failed")


def test_a_hana_trace_has_its_level_as_a_letter():
    line = "[3957]{-1}[-1/-1] 2026-12-25 12:00:01.815797 e Basis            TopologyUtil.cpp(01225) : failed"
    assert split_after_timestamp(line, find_timestamp(line, NOON), "")[1:3] == (3957, "error")


def test_a_first_word_that_could_be_a_level_stays_in_the_message():
    line = "2026-12-25 12:00:01 Error reading the file"
    assert split_after_timestamp(line, find_timestamp(line, NOON), "").message == "Error reading the file"


@pytest.mark.parametrize(
    "line",
    [
        "2026-02-30 12:00:01 x",
        "0000-01-01 12:00:01 x",
        "-rw-r--r-- 1 root root 12 2026-12-25 12:00:01 file",
        "",
        "root     tty1          Fri Dec 25 12:05:00 2026 - crash",
    ],
)
def test_impossible_dates_and_listings_have_no_timestamp(line):
    assert find_timestamp(line, NOON) is None


def test_a_services_log_is_on_its_node_in_its_zone_and_on_the_common_clock(tmp_path):
    log = "2026-12-25 13:00:35 0 [ERROR] Aborting\n\tat once\n2026-12-25 12:00:36 UTC [7] LOG:  later\n"
    store = Store()
    load([bundle(tmp_path, NODES | {"n2/var/log/mysql/error.log": log})], store, given=Given(offsets={"n2": 30}))
    lines = [line for line in read_lines(store, "n2", NOON, NOON + 60) if line.program == "mysql"]
    assert [(line.ts - NOON, line.node, line.level, line.message) for line in lines] == [
        (5, "n2", "error", "Aborting"),
        (5, "n2", "error", "at once"),
        (6, "n2", "info", "later"),
    ]
    assert store.evidence(lines[1].proof)[0].text == "\tat once"
    assert [(line.program, line.level, line.message) for line in read_lines(store, "n1", NOON + 1, inf)] == [
        ("haproxy", "alert", "cannot bind socket")
    ]


def test_a_range_of_a_long_log_is_whole_with_records_that_span_pages(tmp_path):
    start = datetime.fromisoformat("2026-12-25 13:00")
    records = (
        f"{start + timedelta(seconds=n)} step {n}\n" + "  more\n" * (300 if n == 900 else 2) for n in range(2000)
    )
    store = loaded(tmp_path, NODES | {"n1/opt/app/app.log": "".join(records)})
    lines = read_lines(store, "n1", NOON + 900, NOON + 1000)
    assert [line.message for line in lines if not line.continues] == [f"step {n}" for n in range(900, 1001)]
    assert len(lines) >= 100 * 3 + 128


def test_pacemakers_line_comes_once_without_function_and_detail(tmp_path):
    files = {
        "n1/messages": "Dec 25 12:00:01 n1 crmd[23]:   error: Result of start operation for db on n1: Timed Out\n",
        "n1/pacemaker.log": "Dec 25 12:00:01 [23] n1       crmd:    error: process_lrm_event:\t"
        "Result of start operation for db on n1: Timed Out | call=5 key=db_start_0\n",
    }
    lines = read_lines(loaded(tmp_path, files), None, -inf, inf)
    assert [line.message for line in lines] == ["Result of start operation for db on n1: Timed Out"]


def test_pasted_lines_have_program_and_message(tmp_path):
    paste = (
        "{quote}Jun 15 14:04:26 n1 crmd[20]: notice: State transition S_IDLE -> S_POLICY_ENGINE\n"
        " Jun 15 14:04:27 n1 crmd[20]: notice: State transition S_TRANSITION_ENGINE -> S_IDLE\n"
        " Jun 15 14:04:28 n1 rpc.idmapd[62]: main: open(/x): No such file or directory{quote}\n"
    )
    last = read_lines(loaded(tmp_path, {"paste.txt": paste}), None, -inf, inf)[-1]
    assert (last.program, last.pid, last.message) == ("rpc.idmapd", 62, "main: open(/x): No such file or directory")


def test_a_busy_detail_log_gives_its_errors_and_the_output_of_agents(tmp_path):
    line = "Dec 25 12:00:01.000 n1 pacemaker-execd [23] (log_op_output) \t{}\n"
    texts = ["error: it failed", "info: db_start_0[7] output [ no space ]", *(f"info: step {n}" for n in range(1200))]
    lines = read_lines(loaded(tmp_path, {"pacemaker.log": "".join(map(line.format, texts))}), "n1", -inf, inf)
    assert [line.message for line in lines] == ["it failed", "db_start_0[7] output [ no space ]"]


def test_of_a_service_log_with_too_many_lines_the_last_ones_are_returned(tmp_path):
    log = "".join(f"2026-12-25 13:{n // 60:02}:{n % 60:02} order {n}\n" for n in range(400))
    store = loaded(tmp_path, NODES | {"n1/var/log/shop/shop.log": log})
    orders = [line.message for line in read_lines(store, None, -inf, NOON + 349.5, limit=150) if line.program == "shop"]
    assert orders == [f"order {n}" for n in range(200, 350)]


def test_a_line_of_the_detail_log_that_strayed_into_syslog_keeps_its_writer():
    line = b"2026-01-26T16:00:20.931074+01:00 n1 n 26 16:00:20.914 n1 pacemaker-execd  [102] (launch) #011error: Unable"
    assert split_known_header(line)[:4] == ("pacemaker-execd", 102, "error", "Unable")


@pytest.mark.parametrize("header", ["n1 corosync[36]:   ", "corosync "])
@pytest.mark.parametrize(
    ("message", "level"),
    [
        ("[pcmk  ] ERROR: pcmk_wait_dispatch: Child process cib terminated with signal 9", "error"),
        ("[pcmk  ] CRIT: spawn_child: Assertion failure line 146: child->pid != -1", "crit"),
        ("[pcmk  ] plugin.c:1540 WARN: route_ais_message: Sending message to local.crmd failed", "warning"),
        ("[pcmk  ] spawn_child info: spawn_child: Forked child 41 for process cib", "info"),
        ("[pcmk  ] Logging: Initialized pcmk_startup", ""),
        ("[TOTEM ] Incrementing problem counter, last error: none", ""),
    ],
)
def test_the_level_after_a_subsystem_of_corosync_counts(header, message, level):
    record = split_known_header(f"Nov 22 07:27:11 {header}{message}".encode())
    assert (record.level, record.message) == (level, message)
