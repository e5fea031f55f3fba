"""Many bundles as an archive: each is there once, whatever happens, and what was found can be asked for."""

import signal
import subprocess
import sys
import time

import psutil
import pytest

from pcmklog.cli.fleet.archive import MANY, Archive, fetch_rows
from pcmklog.cli.fleet.sources import list_bundles
from pcmklog.cli.fleet.work import add_bundles
from pcmklog.model import PcmklogError
from tests.support.paths import ROOT
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

SAMPLES = ROOT / "sample_logs" / "bundles"
FENCED = "corosync3-killed-and-fenced.tar.gz"
OTHERS = ("plugin-v0-child-killed.tar.bz2", "plugin-v1-stop-refused.tar.bz2")


@pytest.fixture(scope="module")
def archive(tmp_path_factory, run):
    """Three samples and a file that is none, in an archive."""
    folder = tmp_path_factory.mktemp("fleet")
    for name in (FENCED, *OTHERS):
        (folder / "cases" / name.split(".")[0]).mkdir(parents=True)
        (folder / "cases" / name.split(".")[0] / name).write_bytes((SAMPLES / name).read_bytes())
    (folder / "cases" / "notes.txt").write_text("call back on Monday\n")
    (folder / "cases" / "photos.zip").write_bytes(b"PK\5\6" + bytes(18))
    done = run("fleet", "add", folder / "cases", "--into", folder / "archive", "--customer", "<b>ACME</b>")
    assert done.returncode == 1, done.stderr
    assert "3 bundles added, 0 already there, 1 without a result" in done.stdout
    assert "photos.zip: " in done.stdout
    assert "notes.txt" in done.stdout
    return folder / "archive"


def told(archive, question, **values):
    with Archive(archive).connect() as database:
        return fetch_rows(database, question, values)


def test_a_bundle_is_added_once_wherever_it_is(archive, run, tmp_path):
    copy = tmp_path / "other-name.tar.gz"
    copy.write_bytes((SAMPLES / FENCED).read_bytes())
    done = run("fleet", "add", archive.parent / "cases", copy, "--into", archive)
    assert "0 bundles added, 5 already there, 0 without a result" in done.stdout, done.stderr
    assert told(archive, "select count(*) as n from bundles") == [{"n": 4}]


def test_the_archive_has_what_an_analysis_finds(archive):
    report = sample_report(SAMPLES / FENCED)
    question = "select id, code, node from findings join bundles b using (bundle) where b.name = $name"
    had = told(archive, question, name=FENCED)
    assert {(row["id"], row["code"], row["node"]) for row in had} == {
        (found["id"], found["code"], found["node"]) for found in report["findings"]
    }


def test_the_same_incident_of_another_cluster_is_the_most_alike(archive, run, tmp_path):
    other = tmp_path / "other.tar.gz"
    assert run("redact", SAMPLES / FENCED, "--output", other, "--quiet").returncode == 0
    done = run("fleet", "like", other, "--in", archive)
    assert done.returncode == 0, done.stderr
    assert f"1. 100% alike: {FENCED}" in done.stdout
    assert "2. " in done.stdout


def test_the_page_tells_what_broke_and_keeps_names_as_text(archive, run, tmp_path):
    done = run("fleet", "report", archive, "--output", tmp_path / "page.html")
    assert done.returncode == 0, done.stderr
    page = (tmp_path / "page.html").read_text("utf-8")
    assert "FEN601" in page
    assert "&lt;b&gt;ACME&lt;/b&gt;" in page
    assert "<b>ACME" not in page
    assert "photos.zip" in page


def test_a_run_that_is_killed_loses_nothing_and_one_process_adds_the_same_as_several(archive, run, tmp_path):
    target = tmp_path / "archive"
    command = [sys.executable, "-m", "pcmklog", "fleet", "add", archive.parent / "cases", "--into", target]
    first = subprocess.Popen(command, start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    while not (target / "archive.json").exists() and first.poll() is None:
        time.sleep(0.05)
    first.send_signal(signal.SIGKILL)
    first.wait()
    assert run("fleet", "add", archive.parent / "cases", "--into", target, "--jobs", "1").returncode == 1
    for question in (
        "select * exclude (added, customer) from bundles order by all",
        "from nodes order by all",
        "from incidents order by all",
        "from findings order by all",
        "from startups order by all",
        "from settings order by all",
    ):
        had, has = (told(path, question) for path in (archive, target))
        assert had == has != [], question


def test_a_process_that_is_killed_costs_no_bundle(archive, tmp_path):
    killed = []

    def kill(_done, _total):
        if not killed:
            killed.extend(one for one in psutil.Process().children() if "spawn_main" in " ".join(one.cmdline()))
            killed[0].kill()

    found, _ = list_bundles([str(archive.parent / "cases")])
    done = add_bundles(Archive.made(tmp_path / "archive"), found, progress=kill)
    assert killed
    assert (done.new, len(done.failures)) == (3, 1)


def row(number):
    return {"bundles": [{"bundle": f"{number:064x}", "name": f"b{number}"}], "nodes": [{"bundle": f"{number:064x}"}]}


def test_many_small_parts_become_one(tmp_path):
    made = Archive.made(tmp_path / "archive")
    for number in range(MANY + 3):
        made.add(row(number), "2026-12")
    assert len(made.parts) == 4
    assert told(made.folder, "select count(distinct bundle) as n, count(*) as m from nodes") == [
        {"n": MANY + 3, "m": MANY + 3}
    ]


def test_what_is_not_on_the_list_does_not_count_and_goes(tmp_path):
    made = Archive.made(tmp_path / "archive")
    made.add(row(1), "2026-12")
    left = made.folder / "nodes" / "2026-12" / "0123456789ab.parquet"
    left.write_bytes(b"half")
    assert told(made.folder, "select count(*) as n from nodes") == [{"n": 1}]
    with made.writing():
        assert not left.exists()
        with pytest.raises(PcmklogError, match="Another run adds to"), Archive(made.folder).writing():
            pass


@pytest.mark.parametrize(
    ("content", "said"),
    [
        ("{", "is damaged"),
        ('{"format": 99, "parts": []}', "later release"),
        (None, "is no archive; `pcmklog fleet add` makes one"),
    ],
)
def test_what_is_no_archive_is_one_sentence(content, said, run, tmp_path):
    if content:
        (tmp_path / "archive.json").write_text(content)
    done = run("fleet", "report", tmp_path)
    assert done.returncode == 2
    assert said in done.stderr
    assert done.stderr.count("\n") == 1


def test_without_dask_it_says_what_to_install(tmp_path):
    hidden = "import sys; sys.modules['distributed'] = None; from pcmklog.cli import main; main()"
    command = [sys.executable, "-c", hidden, "fleet", "add", str(SAMPLES / FENCED), "--into", str(tmp_path / "a")]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 2
    assert "'.[fleet]'" in done.stderr
    assert done.stderr.count("\n") == 1


def test_a_scheduler_that_does_not_answer_is_one_sentence(run, tmp_path):
    done = run(
        "fleet", "add", SAMPLES / FENCED, "--into", tmp_path / "a", "--scheduler", "tcp://127.0.0.1:9", "--timeout", 1
    )
    assert done.returncode == 2
    assert "No Dask scheduler answers at tcp://127.0.0.1:9" in done.stderr
