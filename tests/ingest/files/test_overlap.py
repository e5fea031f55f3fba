"""Files are stored in their order, although logs overlap in the workers and short files are read in batches."""

import bz2
import resource
import tempfile
import time
import tracemalloc
from contextlib import closing
from functools import partial

import pytest

from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.ingest.files.workers import FILE_SLOT_BYTES, Workers
from pcmklog.ingest.scanner import scan
from pcmklog.store import Store

LINE = "Nov  2 10:15:01 node1 pacemakerd[51]:  notice: Forked child {} for process cib\n"
SIZES = [*range(200_000, 200_060)]


def test_results_and_actions_keep_their_order():
    seen = []
    with closing(Workers(abs, 2)) as workers:
        for number in range(0, 100, 2):
            workers.call_after(partial(seen.append, number))
            workers.submit(-number - 1, seen.append)
            if number == 20:
                workers.allow_backlog(30)
        workers.wait()
    assert seen == [*range(100)]


def measure_slowly(task):
    time.sleep(0.005)
    return len(task)


def run_backlog(sizes):
    """Submit tasks faster than they are done, and return the peak of memory."""
    seen = []
    with closing(Workers(measure_slowly, 2)) as workers:
        workers.allow_backlog(len(sizes))
        tracemalloc.start()
        try:
            for size in sizes:
                workers.submit(bytes(size), seen.append)
            workers.wait()
            peak = tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()
    assert seen == sizes
    return peak


def test_a_backlog_does_not_stay_in_memory():
    assert run_backlog(SIZES) < sum(SIZES) / 4


def test_a_backlog_ends_when_the_file_takes_no_more():
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (2 * FILE_SLOT_BYTES + 1000, limits[1]))
    try:
        assert run_backlog(SIZES) < sum(SIZES) / 4
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)


def test_a_task_that_is_too_large_for_the_file_keeps_its_place():
    assert run_backlog([*SIZES[:20], FILE_SLOT_BYTES, *SIZES[:20]]) < 4 * FILE_SLOT_BYTES


def test_without_a_temporary_directory_there_is_no_backlog(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "missing"))
    assert run_backlog(SIZES) < sum(SIZES) / 4


def read_tables(folder, jobs):
    with closing(Store()) as store:
        read_bundle(open_bundle([folder]), store, Catalog.load(), jobs=jobs)
        return [store.table(name) for name in ("source", "chunk", "raw_event", "note")]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["logs", "sosreport-node1"])
def test_many_files_read_the_same_with_workers(tmp_path, monkeypatch, name):
    monkeypatch.setattr(scan, "MIN_BLOCKS_FOR_WORKERS", 0)
    monkeypatch.setattr(scan, "LARGE_BUNDLE_BYTES", 0)
    monkeypatch.setattr(scan, "count_threads", lambda: 1)  # those of the test runner hold no lock that matters here
    (folder := tmp_path / name).mkdir()
    for number in range(20):
        text = LINE.format(number) * (1000 if number % 3 else 2) if number % 8 else "mere text\n"
        (folder / f"file{number:02}").write_text(text)
    tables = read_tables(folder, 2)
    assert [(row.id, row.path) for row in tables[0]] == [(number + 1, f"file{number:02}") for number in range(20)]
    assert tables == read_tables(folder, 1)


@pytest.mark.slow
def test_scheduler_inputs_read_the_same_with_workers(tmp_path, monkeypatch):
    monkeypatch.setattr(scan, "LARGE_BUNDLE_BYTES", 0)
    monkeypatch.setattr(scan, "count_threads", lambda: 1)
    (folder := tmp_path / "sosreport-node1").mkdir()
    for number in range(40):
        secret = f'<nvpair id="a" name="passwd" value="s3cret-{number}"/>'
        text = f'<cib epoch="{number}" execution-date="17000000{number:02}">\n{secret}\n</cib>\n'
        (folder / f"pe-input-{number}.bz2").write_bytes(bz2.compress(text.encode()))
        if number % 9 == 0:
            (folder / f"pe-input-{number}.note").write_text(LINE.format(number))
    tables = read_tables(folder, 2)
    assert sum(row.format == "scheduler input" for row in tables[0]) == 40
    assert tables == read_tables(folder, 1)
