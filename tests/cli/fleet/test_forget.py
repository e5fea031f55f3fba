"""An archive forgets bundles, so that none of its files has them; a kill while it is rewritten loses nothing else."""

import os
import shutil
import signal
import subprocess
import sys
from itertools import count

import duckdb
import pytest

from pcmklog.cli.fleet.archive import MANY, MAX_MERGED, Archive
from pcmklog.cli.fleet.digest import EMPTY
from pcmklog.cli.fleet.forget import forget_bundles, select_bundles
from pcmklog.model import PcmklogError
from tests.support.paths import ROOT, unpack_sample

pytestmark = pytest.mark.slow

STORED = ROOT / "sample_logs/stored"
TABLES = ("bundles", "nodes", "incidents", "findings", "startups", "settings")
# The process kills itself before its nth change to a file or folder.
KILLED = """
import os, signal, sys
from pathlib import Path
from pcmklog.cli.fleet.archive import Archive
from pcmklog.cli.fleet.forget import forget_bundles
archive, left = Archive(Path(sys.argv[1])), int(sys.argv[2])
def count_down(event, arguments):
    global left
    left -= event in ("os.mkdir", "os.rename", "os.remove")
    if left == 0:
        left = -1
        os.kill(os.getpid(), signal.SIGKILL)
sys.addaudithook(count_down)
"""


def make_rows(*names, **columns):
    tables = {table: [{"bundle": name * 4} for name in names] for table in TABLES}
    for name, row in zip(names, tables["bundles"], strict=True):
        row.update({"name": name, "path": f"/{name}", "customer": name[:-1], "case_notes": f"on {name}"} | columns)
    return tables


def read_rows(folder):
    with Archive(folder).connect() as database:
        return [(table, *row) for table in TABLES for row in database.sql(f"from {table} order by all").fetchall()]


def read_all_files(folder):
    """Return the bytes of all files below a folder, listed or not, and what is compressed in them."""
    files = [path for path in folder.rglob("*") if path.is_file()]
    with duckdb.connect() as database:
        rows = [database.read_parquet(str(path)).fetchall() for path in files if path.suffix == ".parquet"]
    return str([rows, *(path.read_bytes() for path in files)])


@pytest.fixture
def archive(tmp_path):
    made = Archive.made(tmp_path / "fleet")
    made.add(make_rows("acme1", "zeta1"), "2026-11")
    made.add(make_rows("acme2"), "2026-12")
    return made


def test_no_file_has_a_forgotten_customer(archive, run, tmp_path):
    before = read_rows(archive.folder)
    for file in [*archive.folder.glob("*/2026-11/*")]:  # as a merge leaves them
        shutil.copy(file, file.with_stem("0123456789ab"))
    (tmp_path / "fleet.html").touch()
    command = ("fleet", "forget", "--customer", "acme", "--in", archive.folder)
    assert "/acme2" in run(*command, "--dry-run").stdout
    assert read_rows(archive.folder) == before
    done = run(*command)
    assert (done.returncode, "fleet.html" in done.stderr) == (0, True)
    assert "acme" not in read_all_files(archive.folder)
    assert read_rows(archive.folder) == [row for row in before if "acme" not in row[1]]
    assert [part.bundles for part in Archive(archive.folder).parts] == [1]


def test_a_bundle_is_named_by_name_path_or_digest(archive):
    for word in ("acme1", "/acme1", "/x/../acme1/", "acme1acme1ac"):
        assert [row["name"] for row in select_bundles(archive, [word], None)] == ["acme1"]


def test_nothing_is_forgotten_if_a_name_is_unclear(archive):
    archive.add(make_rows("zeta2", name="acme1"), "2026-12")
    before = read_rows(archive.folder)
    for words, customer in (
        ([], None), ([], ""), ([], "%"), ([], "' or true --"), ([""], None), (["acme"], None), (["acme1"], None),
        (["acme2", "typo"], None), (["acme2"], "zeta"), (["acme2"], ""), (["\udcff" * 300], "\udcff"),
    ):  # fmt: skip
        with pytest.raises(PcmklogError):
            forget_bundles(archive, words, customer)
    assert read_rows(archive.folder) == before
    assert [row["path"] for row in forget_bundles(archive, ["acme1"], "zeta")] == ["/zeta2"]


def test_failures_without_a_digest_are_forgotten_one_by_one(archive):
    archive.add({"bundles": make_rows("lost1", "lost2", bundle=EMPTY, failure="unseen")["bundles"]}, "2026-12")
    forget_bundles(archive, ["lost1"], None)
    assert [row["name"] for row in select_bundles(archive, [], "lost")] == ["lost2"]


@pytest.mark.parametrize("stored", sorted(STORED.glob("*/fleet.tar.gz")), ids=lambda path: path.parent.name)
def test_an_earlier_archive_forgets_a_bundle_by_its_content(stored, tmp_path):
    unpack_sample(stored, tmp_path)
    folder, copy = tmp_path / "fleet", shutil.copy(STORED / "0.1.0/cases/FEN601.tar.gz", tmp_path / "renamed")
    before = read_rows(folder)
    (gone,) = forget_bundles(Archive(folder), [str(copy)], None)
    assert read_rows(folder) == [row for row in before if row[1] != gone["bundle"]]
    assert "FEN601.tar.gz" not in read_all_files(folder)


@pytest.mark.parametrize(
    "change",
    ["forget_bundles(archive, [], 'acme')", f"archive.replace({make_rows('acme1', 'acme2', pcmklog='new')})"],
    ids=["forget", "renew"],
)
def test_a_kill_leaves_the_old_rows_or_the_new_ones(archive, change, tmp_path, monkeypatch):
    before, states = read_rows(archive.folder), []
    for step in count(3, 1 if os.environ.get("PCMKLOG_ALL_SAMPLES") else 6):
        work = tmp_path / str(step)
        folder = shutil.copytree(archive.folder, work / "fleet")
        command = [sys.executable, "-c", KILLED + change, folder, str(step)]
        status = subprocess.run(command, env=os.environ | {"TMPDIR": str(work)}, check=False).returncode
        if status == 0:
            break
        assert status == -signal.SIGKILL
        states.append(str(read_rows(folder)))
        monkeypatch.setattr("tempfile.tempdir", str(work))
        if "acme" in states[-1]:
            forget_bundles(Archive(folder), [], "acme")
        else:
            with pytest.raises(PcmklogError, match="has no bundle"):
                forget_bundles(Archive(folder), [], "acme")
        assert "acme" not in read_all_files(work)
    assert [*dict.fromkeys(states)] == [str(before), str(read_rows(folder))]


def test_a_reader_does_not_take_a_rewritten_part_for_a_lost_one(archive):
    forget_bundles(Archive(archive.folder), ["acme1"], None)
    with pytest.raises(PcmklogError, match="was changed by another run"):
        archive.connect()


def test_adding_never_rewrites_large_parts(tmp_path):
    made = Archive.made(tmp_path)
    for number in range(MANY):
        made.add({"bundles": [{"bundle": f"{number}-{one}"} for one in range(MAX_MERGED + 1)]}, "2026-12")
    assert len(made.parts) == MANY


def test_the_name_of_the_folder_is_no_column(archive, tmp_path):
    moved = Archive(archive.folder.rename(tmp_path / "customer=acme"))
    assert [row["name"] for row in select_bundles(moved, [], "acme")] == ["acme1", "acme2"]
