"""A fleet archive and its workers when something fails: nothing is lost for good, and one sentence says what failed."""

import ipaddress
import shutil
import subprocess
import sys

import psutil
import pytest
from distributed import LocalCluster

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.sources import list_bundles
from pcmklog.cli.fleet.work import AddOptions, add_bundles
from pcmklog.model import PcmklogError
from tests.support.paths import ROOT, unpack_sample

STORED = ROOT / "sample_logs/stored/0.1.0"
FAILURES = "select name from bundles where failure is not null order by all"
pytestmark = pytest.mark.slow


@pytest.fixture
def released(tmp_path):
    """The archive that the first release wrote."""
    unpack_sample(STORED / "fleet.tar.gz", tmp_path)
    return tmp_path / "fleet"


def local_cluster(workers):
    return LocalCluster(
        n_workers=workers, threads_per_worker=1, processes=False, protocol="tcp", host="127.0.0.1",
        dashboard_address="127.0.0.1:0",
    )  # fmt: skip


@pytest.fixture(scope="module")
def scheduler():
    with local_cluster(1) as cluster:
        yield cluster.scheduler_address


def ask(folder, question):
    with Archive(folder).connect() as database:
        return [tuple(row.values()) for row in fetch_rows(database, question)]


def test_an_archive_of_the_first_release_opens_whole(released, run, tmp_path):
    assert ask(released, FAILURES) == [("MEM407.tar.gz",), ("notes.tar.gz",)]
    joined = "select distinct b.name, customer, code from findings f join bundles b using (bundle) order by all"
    assert {("FEN601.tar.gz", "ACME", "FEN601"), ("RSC802.tar.gz", "ACME", "RSC802")} <= {*ask(released, joined)}
    for table in ("nodes", "incidents", "startups"):
        assert ask(released, f"from {table}")
    assert run("fleet", "report", released).returncode == 0
    assert "RSC802" in (tmp_path / "fleet.html").read_text("utf-8")


def test_what_a_worker_of_the_first_release_could_not_see_is_added_now(released, scheduler):
    had = {table: ask(released, f"from {table}") for table in ("nodes", "incidents", "findings", "startups")}
    done = add_bundles(Archive(released), list_bundles([str(STORED / "cases")])[0], AddOptions(scheduler=scheduler))
    assert (done.new, done.known, done.failures) == (1, 3, [])
    assert ask(released, FAILURES) == [("notes.tar.gz",)]
    assert ask(released, "select count(*), count(distinct name) from bundles") == [(4, 4)]
    assert [row for table, old in had.items() for row in old if row not in ask(released, f"from {table}")] == []


@pytest.mark.parametrize("fault", ["no file", "empty folder", "part of the folder", "no rules"])
def test_what_a_worker_cannot_read_is_tried_again(scheduler, tmp_path, fault):
    case, rules = shutil.copytree(ROOT / "sample_logs/rules/FEN601/bad", tmp_path / "case"), tmp_path / "rules"
    rules.mkdir()
    archive, found = Archive.made(tmp_path / "fleet"), list_bundles([str(case)])[0]
    options = AddOptions(scheduler=scheduler, rules=(rules,))
    hidden = {"part of the folder": case / "node1", "no rules": rules}.get(fault, case)
    hidden.rename(tmp_path / "away")
    if fault == "empty folder":  # as a mount point without its storage
        case.mkdir()
    for _ in range(2):
        done = add_bundles(archive, found, options)
        assert (done.new, done.known, len(done.failures)) == (0, 0, 1)
    (tmp_path / "away").rename(hidden)
    done = add_bundles(archive, found, options)
    assert (done.new, done.known, done.failures) == (1, 0, [])
    assert ask(archive.folder, "select name, failure from bundles") == [("case", None)]


def test_a_scheduler_without_workers_is_one_sentence(run, tmp_path):
    with local_cluster(0) as cluster:
        address = cluster.scheduler_address
        done = run("fleet", "add", STORED / "cases", "--into", tmp_path / "a", "--scheduler", address, "--timeout", 1)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert f"{address} has had no workers for 1 s" in done.stderr


def test_a_lost_scheduler_is_one_sentence_and_costs_no_result(tmp_path, caplog):
    archive, found = Archive.made(tmp_path / "fleet"), list_bundles([str(STORED / "cases")])[0]
    with local_cluster(1) as cluster, pytest.raises(PcmklogError, match=r"connection to the Dask scheduler .* lost"):
        add_bundles(
            archive, found, AddOptions(scheduler=cluster.scheduler_address, timeout=1), lambda *_: cluster.close()
        )
    assert ("FEN601.tar.gz",) in ask(archive.folder, "select name from bundles")
    assert [record.message for record in caplog.records if record.name == "distributed.client"] == []


def test_our_own_cluster_listens_on_loopback_only(tmp_path):
    def listening():
        processes = [psutil.Process(), *psutil.Process().children(recursive=True)]
        return {one.laddr for process in processes for one in process.net_connections() if one.status == "LISTEN"}

    before, during = listening(), set()
    found = list_bundles([str(STORED / "cases/notes.tar.gz")] * 2)[0]  # a single bundle needs no cluster
    add_bundles(Archive.made(tmp_path / "fleet"), found, AddOptions(jobs=1), lambda *_: during.update(listening()))
    assert {ipaddress.ip_address(address.ip).is_loopback for address in during - before} == {True}


@pytest.mark.parametrize(
    ("damage", "words"),
    [
        (lambda _: b"", ["sql", "fleet", "from nodes"]),
        (lambda old: old[:4] + bytes(400) + old[404:], ["sql", "fleet", "from findings"]),
        (lambda old: old[:4] + bytes(400) + old[404:], ["fleet", "report", "fleet"]),
    ],
)
def test_a_damaged_part_is_named(released, run, damage, words):
    (file,) = released.glob("findings/*/*.parquet")
    file.write_bytes(damage(file.read_bytes()))
    done = run(*words, cwd=released.parent)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert f"{file.relative_to(released)} is damaged" in done.stderr


def test_similar_incidents_are_found_without_the_extra(released):
    script = "import sys; sys.modules.update(distributed=None, fsspec=None); from pcmklog.cli import main; main()"
    words = ["fleet", "like", ROOT / "sample_logs/rules/FEN601/bad", "--in", released]
    done = subprocess.run([sys.executable, "-c", script, *words], capture_output=True, text=True, check=False)
    assert "alike: FEN601.tar.gz" in done.stdout, done.stderr
