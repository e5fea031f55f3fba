"""A line has one time in every file, and only nodes of one cluster set each other's clocks."""

import pytest

from pcmklog.analyze import load
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.ingest.time.raw_lines import read_raw_lines
from pcmklog.model import Given
from pcmklog.rule import rules
from pcmklog.store import Store
from tests.support.logs import bundle, loaded

STARTED = "corosync[7]: [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"
BOOTED = "kernel: Linux version 5.14.0 (mockbuild@x) (gcc) #1 SMP"


def ring(number):
    return f"corosync[7]: [TOTEM ] A new membership (1.{number}) was formed. Members joined: 2"


def log(node, lines, day=2):
    return [f"Nov  {day} 10:{at // 60:02}:{at % 60:02} {node} {text}\n" for at, text in lines]


def times(store):
    """Return the seconds after ten o'clock that each marked line has, in any file."""
    found = {}
    for line in read_raw_lines(store, 0, 2e9):
        if " mark " in line.text:
            found.setdefault(line.text.split()[-1], set()).add(round(line.ts % 3600))
    return found


PEER = log("a", [(10, ring(5)), (20, ring(9)), (300, ring("d")), (320, ring(11))])


@pytest.fixture(scope="module")
def rebooted(tmp_path_factory):
    """Node b boots at 270 s with a clock that is 17 s behind."""
    before = [(10, ring(5)), (20, ring(9)), (100, "sshd[1]: mark before")]
    after = [(253, BOOTED), (260, "sshd[1]: mark booting"), (282, STARTED), (283, ring("d")), (303, ring(11))]
    own = log("b", [*before, *after, (310, "sshd[1]: mark after")])
    others = log("b", [(100, "cron[1]: mark before"), (260, "cron[1]: mark booting"), (310, "cron[1]: mark after")])
    merged = sorted([*PEER, *own])
    files = {"a/messages": PEER, "b/messages": own, "b/syslog": [*others, *own[-2:-1]], "ha-log.txt": merged}
    return loaded(tmp_path_factory.mktemp("boot"), {name: "".join(lines) for name, lines in files.items()})


def test_a_line_has_one_time_in_all_files_across_a_boot(rebooted):
    assert times(rebooted) == {"before": {100}, "booting": {277}, "after": {327}}


def test_the_log_of_a_service_has_the_same_times_across_a_boot(rebooted):
    clock = get_clock(rebooted, "b")
    lines = log("b", [(100, "before"), (260, "booting"), (310, "after")])
    assert [round(clock.read_time(line) % 3600) for line in lines] == [100, 277, 327]


def test_a_clock_that_is_wrong_after_a_boot_changed_at_the_boot(rebooted):
    (jump,) = [one for rule in rules() if rule.code == "CLK902" for one in rule.findings(rebooted)]
    assert jump.title == "The clock of b was set back by 17 s when it booted at 10:04:30."


def test_the_place_in_the_file_decides_where_a_clock_showed_a_time_twice(tmp_path):
    before = [(10, ring(5)), (20, ring(9)), (140, "sshd[1]: mark first"), (150, STARTED), (160, "sshd[1]: mark last")]
    after = [(110, "sshd[1]: mark next"), (120, STARTED), (140, "sshd[1]: mark second"), (240, ring("d"))]
    own = log("b", [*before, *after, (260, ring(11))])
    files = {"a/messages": PEER, "b/messages": own, "b/syslog": [*own[:1], *(line for line in own if "mark" in line)]}
    store = loaded(tmp_path, {name: "".join(lines) for name, lines in files.items()})
    assert times(store) == {"first": {140}, "last": {160}, "next": {170}, "second": {200}}


def joined(node):
    return f"pacemaker-controld[9]: notice: Node {node} state is now member"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("named_by_a", "named_by_b", "day", "offset"),
    [("a2", "b2", 2, 0), ("c", "c", 2, 600), (None, None, 2, 600), (None, None, 5, 0), ("b", None, 5, 3 * 86400 + 600)],
)
def test_an_equal_ring_id_aligns_only_nodes_of_one_cluster(tmp_path, named_by_a, named_by_b, day, offset):
    first = log("a", [(10, ring(9)), *([(11, joined(named_by_a))] if named_by_a else [])])
    second = log("b", [(610, ring(9)), *([(611, joined(named_by_b))] if named_by_b else [])], day)
    store = loaded(tmp_path, {"a/messages": "".join(first), "b/messages": "".join(second)})
    assert [row.offset_s + row.zone_s for row in store.table("clock") if row.node == "b"] == [offset]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("stamps", "minutes"),
    [
        (
            ["2026-03-29T01:58:00.5+01:00", "2026-03-29T01:59:00+0100", "2026-03-29T03:01:00.1234567+02:00"],
            [58, 59, 61],
        ),
        (["Mar 29 01:58:00", "Mar 29 01:59:00", "Mar 29 03:01:00"], [58, 59, 61]),
        (["Oct 25 02:58:00", "Oct 25 02:59:00", "Oct 25 02:01:00"], [58, 59, 61]),
    ],
)
def test_lines_that_are_no_events_follow_a_change_of_daylight_saving(tmp_path, stamps, minutes):
    texts = [STARTED, "cron[1]: before", "cron[1]: after"]
    lines = "".join(f"{stamp} a {text}\n" for stamp, text in zip(stamps, texts, strict=True))
    store = Store()
    load([bundle(tmp_path, {"a/messages": lines})], store, given=Given(2026, {"": "Europe/Berlin"}))
    found = list(read_raw_lines(store, 0, 2e9))
    assert [line.ts % 86400 // 60 for line in found] == minutes
    assert [line.line for line in read_raw_lines(store, found[2].ts - 1, found[2].ts + 1)] == [3]


def test_a_log_keeps_its_time_range_if_its_clock_was_set_back_to_before_its_first_line(tmp_path):
    peer = log("a", [(at + 1000, ring(number)) for at, number in [(10, 5), (20, 9), (300, "d"), (320, 11)]])
    before = [(1010, ring(5)), (1020, ring(9))]
    after = [(670, BOOTED), (699, STARTED), (700, ring("d")), (720, ring(11))]
    store = loaded(tmp_path, {"a/messages": "".join(peer), "b/messages": "".join(log("b", [*before, *after]))})
    assert {(round(row.first_ts % 3600), round(row.last_ts % 3600)) for row in store.sources} == {(1010, 1320)}
