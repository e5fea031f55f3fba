"""Events have the order of their files wherever their timestamps leave the order open."""

from itertools import pairwise
from random import Random

import pytest

from tests.support.logs import loaded


def write_line(number, fraction=""):
    return f"Nov  2 10:00:00{fraction} node1 pacemakerd[50]:  notice: Stopping crmd: Sent -15 to process {number}\n"


def write_log(*numbers):
    return "".join(map(write_line, numbers))


def list_numbers(store):
    """Return the numbers of the messages in the order of the events, which ids and times must agree on."""
    events = [*store.events()]
    assert [event.id for event in events] == sorted(event.id for event in events)
    return [int(event.text.split()[-1]) for event in events]


def test_a_short_file_orders_the_events_of_two_longer_ones(tmp_path):
    filler = "Nov  2 10:00:05 node1 cron[7]: nothing to do\n" * 9
    logs = {"a.log": write_log(3, 4) + filler, "b.log": write_log(1, 2) + filler, "c.log": write_log(1, 2, 3, 4)}
    store = loaded(tmp_path, {f"node1/{name}": log for name, log in logs.items()})
    assert list_numbers(store) == [1, 2, 3, 4]


def test_a_whole_second_follows_a_precise_event_through_several_files(tmp_path):
    logs = {"a.log": write_log(2, 3), "b.log": write_log(1, 2), "c.log": write_line(1, ".845") + write_line(4, ".900")}
    store = loaded(tmp_path, {f"node1/{name}": log for name, log in logs.items()})
    assert list_numbers(store) == [1, 2, 3, 4]
    events = store.rows("select ts, logged, digits from event order by id")
    times = [(round(event.ts % 60, 3), round(event.logged % 60, 3), event.digits) for event in events]
    assert times == [(0.845, 0.845, 3), (0.845, 0.0, 0), (0.845, 0.0, 0), (0.9, 0.9, 3)]


def test_a_millisecond_is_an_interval_too(tmp_path):
    logs = {"a.log": write_line(1, ".845") + write_line(2, ".845"), "b.log": write_line(1, ".845300")}
    assert list_numbers(loaded(tmp_path, {f"node1/{name}": log for name, log in logs.items()})) == [1, 2]


def test_precise_timestamps_win_over_the_order_of_another_file(tmp_path):
    logs = {"a.log": write_line(1, ".100") + write_line(2, ".200"), "b.log": write_log(2, 1, 3)}
    store = loaded(tmp_path, {f"node1/{name}": log for name, log in logs.items()})
    assert list_numbers(store) == [1, 2, 3]
    assert [round(event.ts % 60, 3) for event in store.events()] == [0.1, 0.2, 0.2]


def test_the_longer_file_decides_where_two_files_contradict_each_other(tmp_path):
    logs = {"a.log": write_log(3, 4), "b.log": write_log(2, 1, 3), "c.log": write_log(5, 6, 1, 2)}
    numbers = list_numbers(loaded(tmp_path, {f"node1/{name}": log for name, log in logs.items()}))
    assert numbers == [5, 6, 1, 2, 3, 4]


@pytest.mark.parametrize("seed", range(6))
def test_every_file_keeps_its_order(tmp_path, seed):
    dice = Random(seed)
    files = {name: sorted(dice.sample(range(1, 40), 15)) for name in ("a.log", "b.log", "c.log", "d.log")}
    logs = {name: write_log(*numbers) for name, numbers in files.items()}
    if seed % 2:
        logs["d.log"] = "".join(write_line(number, f".{number * 20:03}") for number in files["d.log"])
    found = list_numbers(loaded(tmp_path, {f"node1/{name}": log for name, log in logs.items()}))
    for numbers in files.values():
        assert all(found.index(first) < found.index(second) for first, second in pairwise(numbers))


def test_a_detail_without_a_blank_does_not_hide_the_precise_copy(tmp_path):
    message = "node1 pacemaker-execd[82]:  error: Connection to stonith-ng closed "
    logs = {
        "node1/a.log": f"Nov  2 10:00:01 {message}\n",
        "node1/b.log": f"Nov  2 10:00:01.240 {message}|client=0x55\n",
    }
    assert [round(event.ts % 60, 3) for event in loaded(tmp_path, logs).events()] == [1.24]
