"""Several processes give what one gives, in the same order, also when they are killed."""

import io
import os
import signal
import time

import pytest

from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.workers import SLOT_BYTES, Workers
from pcmklog.ingest.scanner import scan
from pcmklog.ingest.scanner.scan import Scanner, SourceSummary
from tests.support.scanning import scan_log

pytestmark = pytest.mark.slow


def slow_double(number):
    time.sleep(0.002 * (number % 5))
    return 2 * number


def who(_):
    time.sleep(0.01)
    return os.getpid()


def run_all(workers, tasks):
    results = []
    for task in tasks:
        workers.submit(task, results.append)
    workers.wait()
    return results


@pytest.fixture
def workers():
    workerss = []

    def make(work, count=3):
        workerss.append(Workers(work, count))
        return workerss[-1]

    yield make
    for made in workerss:
        made.close()


def test_results_come_in_the_order_of_the_tasks(workers):
    assert run_all(workers(slow_double), range(50)) == [2 * number for number in range(50)]


def test_several_processes_work(workers):
    assert len(set(run_all(workers(who), range(30)))) == 3


def test_few_tasks_are_shared_too_and_a_single_one_is_not_handed_over(workers):
    made = workers(who, 2)
    assert run_all(made, [0]) == [os.getpid()]
    assert len({*run_all(made, range(2))}) == 2


def test_workers_can_be_used_again(workers):
    made = workers(slow_double)
    assert run_all(made, [1, 2]) + run_all(made, [3]) == [2, 4, 6]


@pytest.mark.parametrize("wrong", range(6))
def test_what_goes_wrong_in_any_process_is_raised(workers, wrong):
    with pytest.raises(ZeroDivisionError):
        run_all(workers(lambda number: 1 / (number - wrong)), range(6))


def test_the_work_of_a_killed_process_is_done_by_the_others(workers):
    made = workers(who)
    for process in set(run_all(made, range(30))) - {os.getpid()}:
        os.kill(process, signal.SIGKILL)
    assert set(run_all(made, range(6))) == {os.getpid()}


@pytest.mark.parametrize("size", [0, 100, SLOT_BYTES - 100, SLOT_BYTES, 3 * SLOT_BYTES])
def test_large_tasks_and_large_results_come_whole(workers, size):
    assert run_all(workers(bytes, 2), [size] * 6) == [bytes(size)] * 6
    assert run_all(workers(len, 2), [bytes(size)] * 6) == [size] * 6


def columns(jobs, data):
    scanner, summary = Scanner(Catalog.load(), jobs=jobs), SourceSummary()
    try:
        return [(b.first_line, b.lines, b.z, b.columns) for b in scan_log(scanner, io.BytesIO(data), summary)], summary
    finally:
        scanner.close()


def test_a_log_reads_the_same_in_larger_blocks(monkeypatch):
    line = b"%s 10:15:01 node1 pacemakerd[51]:  notice: Forked child 7 for process cib\n" + b"x " * 45000 + b"\n"
    data = b"".join(line % (b"%s %02d" % (month, day)) for month in (b"Nov", b"Dec", b"Jan") for day in range(1, 29))
    small = [found for *_, found in columns(1, data)[0] if found]
    monkeypatch.setattr(scan, "SINGLE_BLOCKS", 1)
    large = [found for *_, found in columns(1, data)[0] if found]
    assert len(large) < len(small)
    for name in small[0]:
        assert [value for found in large for value in found[name]] == [
            value for found in small for value in found[name]
        ]


def test_a_log_reads_the_same_with_several_processes(monkeypatch):
    monkeypatch.setattr(scan, "MIN_BLOCKS_FOR_WORKERS", 1)
    monkeypatch.setattr(scan, "count_threads", lambda: 1)  # those of the test runner hold no lock that matters here
    months = ("Oct", "Nov", "Dec", "Jan", "Feb", "Nov", "Jan")
    data = b"".join(
        b"%s %02d 10:15:01 node1 pacemakerd[51]:  notice: Forked child %d for process cib\n"
        b"corosync [MAIN  ] Completed service synchronization, ready to provide service.\n"
        b"%s\n" % (month.encode(), day, day, b"x " * 15000)
        for month in months
        for day in range(1, 29)
    )
    (one, first), (two, second) = columns(1, data), columns(2, data)
    assert len(one) > 4
    assert one == two
    assert first == second
