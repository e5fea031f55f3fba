"""Shapes of lines, and their counts in one block."""

import random
import string
from collections import Counter
from itertools import product

import numpy as np
import pytest

from pcmklog.database.rows import make_row_type
from pcmklog.ingest.files.blocks import BLOCK_BYTES
from pcmklog.ingest.shapes.counter import KEPT_OF_FLOOD, MAX_PERIODS, MAX_SPELLINGS, UNSORTED, make_counter
from pcmklog.ingest.shapes.headers import ServiceHeaders, SystemHeaders
from pcmklog.ingest.shapes.rows import BlockCounters
from pcmklog.ingest.shapes.variables import PIECE_BYTES, VARIABLE_WORD, make_shape, mask_block
from pcmklog.model import SHAPE_COLUMNS


def count(lines, *, is_system_log=True):
    rows = make_counter(is_system_log=is_system_log).count("".join(f"{line}\n" for line in lines).encode())
    return [*map(make_row_type(SHAPE_COLUMNS)._make, rows)]


@pytest.mark.parametrize(
    ("first", "second", "is_alike"),
    [
        ("took 5 ms", "took  -12.75 ms", True),
        ("id 3f2a9c1b-77aa-4e01-a9c3-0123456789ab", "id deadbeef-face-4e01-abcd-0123456789ab", True),
        ("from 52:54:00:12:34:56", "from fa:16:3e:ab:cd:ef", True),
        ("wrote cib.Xq3fTz", "wrote cib.qwerTZ", True),
        ("due Mon Nov  2 10:00", "due Tue Dec 15 09:00", True),
        ("link is up", "link is down", False),
        ("stopped web.service", "stopped web.socket", False),
        ("org.example.NetworkManager", "org.example.ModemManager", False),
    ],
)
def test_a_shape_lacks_numbers_and_random_tokens_only(first, second, is_alike):
    assert (make_shape(first) == make_shape(second)) == is_alike


def test_a_block_is_masked_like_its_single_words():
    pieces = [*"abXY7 .\né", "q" * 70, "Q" * 200]
    text = "".join(random.Random(1).choices(pieces, k=PIECE_BYTES // 15)) + "\n"
    assert len(text) > PIECE_BYTES
    assert mask_block(text.encode(), np.zeros(0, int)) == VARIABLE_WORD.sub("\0", text).encode()


@pytest.mark.parametrize(
    "form",
    [
        "Nov  2 10:00:01 {} {}[77]: ready",
        "<30>Nov  2 10:00:01 {} {}: ready",
        "2026-11-02T10:00:01.123456+01:00 {} {}[77]: ready",
        "<30>1 2026-11-02T10:00:01Z {} {} 77 - - ready",
    ],
)
def test_hosts_and_programs_keep_their_digits(form):
    writers = [("n1", "db1"), ("n1", "db2"), ("n2", "db1"), ("n-ab", "db1"), ("n-cd", "db1")]
    assert [(row.host, row.program) for row in count(form.format(*writer) for writer in writers)] == writers


def test_routine_has_a_row_a_day_and_a_rare_line_its_own():
    days = ("Dec 30", "Dec 31", "Jan  1")
    lines = [f"{day} 10:00:{second:02} n1 app[{second}]: job {second} done" for day in days for second in range(50)]
    lines[60] = lines[61] = "Dec 31 10:00:10 n1 app[1]: disk gone"
    lines[62:64] = "  at frame 1", "Dec 31 10:00:13 n1 corosync[5]:   [TOTEM ] Retransmit List: 5"
    assert [row[:3] for row in count(lines)] == [(0, 49, 50), (50, 99, 46), (60, 60, 1), (61, 61, 1), (100, 149, 50)]


def test_a_burst_begins_a_row():
    lines = [f"Nov  2 10:00:01 n1 app: {text}" for text in ["late", *["fine"] * 50, *["late"] * 9]]
    assert [(row.line, row.lines) for row in count(lines)] == [(0, 1), (1, 50), (51, 9)]


def test_a_flood_of_different_lines_is_bounded_and_hides_no_other_program():
    chance = random.Random(1)
    words = ("".join(chance.choices(string.ascii_lowercase, k=9)) for _ in range(2 * MAX_SPELLINGS))
    rows = count([*(f"Nov  2 10:00:01 n1 app: {word}" for word in words), "Nov  2 10:00:02 n1 kernel: disk gone"])
    assert Counter(row.shape == UNSORTED for row in rows) == {False: KEPT_OF_FLOOD, True: 1}
    assert (sum(row.lines for row in rows), rows[-1].program) == (2 * MAX_SPELLINGS + 1, "kernel")


@pytest.mark.parametrize("seed", range(4))
def test_dates_in_any_order_give_few_rows(seed):
    chance = random.Random(seed)
    lines = [f"2026-{chance.randint(1, 12):02}-{chance.randint(1, 28):02} 10:00:01 tick" for _ in range(5**seed * 4)]
    rows = count(lines, is_system_log=False)
    assert len(rows) <= MAX_PERIODS
    assert sum(row.lines for row in rows) == len(lines)


@pytest.mark.parametrize(
    ("headers", "form"),
    [
        (ServiceHeaders, "2026-11-0{} {}{} x"),
        (ServiceHeaders, "192.0.2.7 - - [0{}/Nov/2026:{}{}] x"),
        (ServiceHeaders, "é \x1b[1m2026-11-0{} {}{} x"),
        (SystemHeaders, "2026-11-0{}T{}{} n1 app: x"),
        (SystemHeaders, "Nov  {} {}{} n1 app: at 11:11:11"),
    ],
)
def test_a_remembered_day_changes_no_time(headers, form):
    clocks = ("01:00:01", "12:59:02.5", "10:07:01", "24:00:00", "10:61:00")
    tails = ("", "+01:00", "+02:00", "Z", *(() if headers is SystemHeaders else (" PM", " AM", " CET", " +0100")))
    lines = [form.format(*parts).encode() for parts in product("23", clocks, tails)]
    times = [headers().read_time(line) for line in lines]
    assert any(times)
    assert [*map(headers().read_time, lines)] == times


def test_small_logs_and_those_of_the_daemons_are_not_counted_while_they_are_read():
    counters = BlockCounters()
    assert not counters.choose(1000, ["syslog"])
    assert not counters.choose(BLOCK_BYTES, ["pacemaker2"])
    assert counters.choose(BLOCK_BYTES, ["syslog", "pacemaker2"]).count(b"Nov  2 10:00:01 n1 app: ready\n")
