"""The routine of a large system log is skipped without losing what the rules read."""

import random
import re

import numpy as np
import pytest

from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.ingest.files.markers import CASELESS, EXACT
from pcmklog.ingest.scanner.lines import LineReader
from pcmklog.ingest.shapes.counter import make_counter
from pcmklog.ingest.shapes.logins import BESIDE_EVENT, MANY_LOGINS, choose_logins, is_login
from tests.support.paths import ROOT
from tests.support.reading import catalog, read_file

LOST = "corosync[40]:   [TOTEM ] A processor failed, forming new configuration."


@pytest.fixture(scope="module")
def reader():
    return LineReader(catalog())


def read_rows(reader, text, *, is_sorted):
    if not is_sorted:
        block, hits, _ = reader.clean(text)
        return reader.read(block, hits, *find_line_bounds(block)).columns
    twins, hits, _ = reader.clean_twins(text)
    kinds = make_counter(is_system_log=True).sort_twins(twins)
    return reader.read(twins.block, hits, twins.starts, twins.ends, kinds=kinds).columns


@pytest.mark.slow
def test_every_message_in_every_format_is_read_as_without_the_kinds_of_the_lines(reader):
    samples = [one for one in catalog().templates if one.sample and "ession" not in one.sample]
    writers = ("backup", "/usr/sbin/corosync", "kernel", "pgsql(db)")
    texts = [
        "".join(f"Nov  2 10:00:01 n1 {(one.emitter or writers)[0]}[7]: {one.sample}\n" for one in samples[::4]),
        "".join(f"Nov  2 10:00:01 n1 {name}[7]: ERROR: {one.sample}\n" for one in samples[::40] for name in writers),
    ]
    logs = [
        log.read_bytes().rstrip(b"\n") + b"\n" for log in sorted(ROOT.glob("sample_logs/formats/*/*")) if log.is_file()
    ]
    assert len(logs) > 40
    for text in (*map(str.encode, texts), *logs):
        assert read_rows(reader, text, is_sorted=True) == read_rows(reader, text, is_sorted=False)


@pytest.mark.parametrize(
    ("program", "message", "expected"),
    [
        ("systemd", "Started session-7.scope - Session 7 of User root.", True),
        ("systemd", "Started Session c1 of user root.", True),
        ("systemd", "session-7.scope: Succeeded.", True),
        ("systemd", "session-7.scope: A process of this unit has been killed by the OOM killer.", False),
        ("systemd", "session-store.service: Deactivated successfully.", False),
        ("shop", "Started Session 7 of user root.", False),
    ],
)
def test_only_the_start_and_the_orderly_end_of_a_session_are_routine(program, message, expected):
    assert is_login(program, message) == expected


def choose(times, events=()):
    block = "".join(f"{time} n1 systemd: x\n" for time in times).encode()
    logins = np.array([line for line in range(len(times)) if line not in events])
    return choose_logins(np.frombuffer(block, np.uint8), find_line_bounds(block)[0], logins, events).tolist()


@pytest.mark.parametrize("day", ["Nov  2 ", "2026-11-02T"])
def test_logins_stay_beside_events_hours_and_steps_back(day):
    times = [f"{day}{clock}" for clock in ("10:00:05", "11:00:05", "11:00:02") for _ in range(100)]
    beside = [*range(50 - BESIDE_EVENT, 50), *range(51, 51 + BESIDE_EVENT)]
    ends = [*range(BESIDE_EVENT), *range(300 - BESIDE_EVENT, 300)]
    assert choose(times, [50]) == sorted([*ends, *beside, 99, 100, 199, 200])


@pytest.mark.parametrize(("time", "count"), [("Nov  2 10:00:05", MANY_LOGINS), ("[   12.500000]", 3 * MANY_LOGINS)])
def test_few_logins_and_those_with_another_timestamp_all_stay(time, count):
    assert choose([time] * count) == [*range(count)]


def test_a_large_log_has_few_events_of_logins_and_counts_them_all(tmp_path):
    logins = [f"systemd[1]: Started session-{number}.scope - Session {number} of User root." for number in range(9000)]
    lines = [*logins[:5000], LOST, *logins[5000:]]
    store = read_file(tmp_path, "".join(f"Nov  2 10:00:01 n1 {line}\n" for line in lines), "messages")
    assert [row.kind for row in store.rows("from raw_event where line between 5000 and 5002")] == [
        "unit.started",
        catalog().find("A processor failed, forming new configuration.")[0].kind,
        "unit.started",
    ]
    assert len(store.rows("from raw_event")) == 4 * BESIDE_EVENT + 1
    assert store.one("select sum(lines) as lines from raw_shape").lines == len(logins)


def test_no_logins_stay_beside_other_routine_but_beside_a_rare_start(tmp_path):
    logins = [f"systemd[1]: Started session-{number}.scope - Session {number} of User root." for number in range(9000)]
    lines = ["systemd[1]: Starting Health check..." if at % 20 == 10 else line for at, line in enumerate(logins)]
    lines[5000] = "systemd[1]: Starting Shop..."
    store = read_file(tmp_path, "".join(f"Nov  2 10:00:01 n1 {line}\n" for line in lines), "messages")
    assert len(store.rows("from raw_event where kind = 'unit.starting'")) == 451
    assert len(store.rows("from raw_event where kind = 'unit.started'")) == 4 * BESIDE_EVENT


@pytest.mark.parametrize("time", ["Nov  2 10:00:01", "2026-11-02T10:00:01.250000+01:00"])
def test_the_orderly_steps_of_a_user_manager_are_logins_and_those_of_the_system_are_not(time):
    expected = {
        "n1 systemd[1]: Reached target Shutdown.": False,
        "n1 systemd[12]: Reached target Shutdown.": True,
        "node-2 systemd[1]: Startup finished in 9ms.": False,
        "node-2 systemd[7]: Startup finished in 9ms.": True,
        "n1 systemd: Stopped Shop.": False,
        "n1 systemd[12]: Failed to start Shop.": False,
        "n1 systemd[12]: Stopping Corosync Cluster Engine...": False,
        "n1 shop[12]: Started Shop.": False,
    }
    block = "".join(f"{time} {line}\n" for line in expected).encode()
    kinds = make_counter(is_system_log=True).sort(block, *find_line_bounds(block))
    assert kinds.find_logins().tolist() == [*expected.values()]


def repeat_run(unit, *others):
    lines = [f"systemd[1]: {verb} {unit}" for _ in range(3 * MANY_LOGINS) for verb in ("Starting", "Finished")]
    return "".join(f"Nov  2 10:00:01 n1 {line}\n" for line in (*lines, *others)).encode()


def test_only_the_first_and_last_runs_of_a_frequent_unit_are_read_in_a_quiet_block(reader):
    lines = read_rows(reader, repeat_run("probe.service - Probe."), is_sorted=True)["line"]
    assert len(lines) < MANY_LOGINS
    assert {0, 1, 6 * MANY_LOGINS - 2, 6 * MANY_LOGINS - 1} <= {*lines}


@pytest.mark.parametrize(
    "text", [repeat_run("probe.service - Probe.", LOST), repeat_run("ping.service - Cluster ping.")]
)
def test_all_runs_are_read_beside_another_event_and_of_a_unit_of_the_cluster(reader, text):
    assert read_rows(reader, text, is_sorted=True) == read_rows(reader, text, is_sorted=False)


def test_a_message_is_found_amid_lines_that_differ_from_it_only_in_their_digits(reader):
    samples = [
        one for one in catalog().templates if {"kernel", "systemd"} & {*one.emitter} and "ession" not in one.sample
    ]
    lines = [f"n1 {LOST}"]
    for one in samples[::3]:
        others = [f"n1 {one.emitter[0]}: {re.sub('[0-9]', '9', one.sample)}"] * (MANY_LOGINS // 2)
        lines += *others, f"n1 {one.emitter[0]}: {one.sample}", *others
    text = "".join(f"Nov  2 10:00:01 {line}\n" for line in lines).encode()
    assert len(samples) > 60
    assert read_rows(reader, text, is_sorted=True) == read_rows(reader, text, is_sorted=False)


def test_twins_give_the_hits_and_the_shapes_of_a_look_at_every_line(reader):
    chance = random.Random(106)
    words = [word.decode().strip("\n") for word in (*EXACT, *CASELESS) if word != b"db2 "]  # that is just a number
    messages = [*words, *(one.sample for one in catalog().templates[::20]), "sda: gone", "sdb: gone"]
    messages = [text for text in messages if not re.search(r"db\d ", text)]  # likewise: sdb2 is no command of Db2
    lines = [
        f"Nov  2 10:00:0{digit} {host} {program}[{digit}]: {text} {chance.getrandbits(8):02x}\n"
        for message in messages
        for digit, host, program in zip("123456", ["node1", "node1", "node2"] * 2, ["app1"] * 5 + ["app2"], strict=True)
        for text in (re.sub("[0-9]", digit, message), message)
    ]
    text = "".join(lines).encode()
    twins, hits, _ = reader.clean_twins(text)
    block, expected, _ = reader.clean(text)
    assert len(twins.samples) < len(lines) / 2
    assert sorted(zip(*hits, strict=True)) == sorted(zip(*expected, strict=True))
    counter = make_counter(is_system_log=True)
    assert counter.count_sorted(counter.sort_twins(twins)) == make_counter(is_system_log=True).count(block)
