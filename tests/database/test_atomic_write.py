"""What is written is there whole or not at all, whatever happens; what a killed run left, the next one removes."""

import json
import os
import random
import resource
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from pcmklog.bundle import Bundle
from pcmklog.cli.fleet.archive import Archive
from pcmklog.database import atomic_write, saved
from pcmklog.database.store import Store
from pcmklog.model import PcmklogError
from pcmklog.report import write_reports
from pcmklog.report.output.writer import OutputWriter
from tests.support.paths import ROOT
from tests.support.selection import thin_out

pytestmark = pytest.mark.slow

OLD, NEW = b"old" * 1000, b"new" * 4_000_000
SAMPLE = ROOT / "sample_logs" / "rules/ORD101" / "bad"
WRITER = """
import sys
from pathlib import Path
from pcmklog.database import atomic_write
print("ready", flush=True)
while True:
    atomic_write.write_file(Path(sys.argv[1]), b"new" * 4_000_000)
"""
PUBLISHER = """
import sys
from pathlib import Path
from pcmklog.bundle import Bundle
from pcmklog.database import saved
from pcmklog.database.store import Store
store = Store()
store.execute("create table filler as select range as number, random() as value from range(100000)")
print("ready", flush=True)
for turn in range(1000):
    saved.save_database(store, Bundle("x"), Path(sys.argv[1]) / f"kept{turn}")
"""


def killed(script, place, seconds):
    """Runs a script that writes, and kills it so many seconds after it began to."""
    with subprocess.Popen([sys.executable, "-c", script, str(place)], stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        time.sleep(seconds)
        process.send_signal(signal.SIGKILL)


def test_a_report_is_whole_after_a_kill_at_any_moment(tmp_path):
    path, moments = tmp_path / "report.html", random.Random(19)
    path.write_bytes(OLD)
    for _ in thin_out(range(20), 3):
        killed(WRITER, path, moments.uniform(0, 0.05))
        assert path.read_bytes() in (OLD, NEW)
    atomic_write.write_file(path, OLD)
    assert [file.name for file in tmp_path.iterdir()] == ["report.html"]
    assert path.read_bytes() == OLD


def test_databases_are_whole_after_a_kill_at_any_moment(tmp_path):
    moments = random.Random(20)
    for _ in thin_out(range(20), 3):
        killed(PUBLISHER, tmp_path, moments.uniform(0, 0.2))
        for file in tmp_path.glob("kept*"):
            assert saved.is_saved_database(file)
            assert file.stat().st_size > 500_000
            file.unlink()
    atomic_write.write_file(tmp_path / "next", OLD)
    assert [file.name for file in tmp_path.iterdir()] == ["next"]


@contextmanager
def room(size):
    """No file can become larger than this, as on a disk that is full then."""
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    handler = signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)
        signal.signal(signal.SIGXFSZ, handler)


def test_a_full_disk_leaves_the_older_report(tmp_path):
    (tmp_path / "old.json").write_bytes(OLD)
    sizes = random.Random(21)
    for _ in range(20):
        with (
            room(sizes.randrange(90_000)),
            pytest.raises(PcmklogError, match=f"cannot be written: .*folder {tmp_path}"),
        ):
            write_reports({"text": "x" * 90_000}, ["json"], tmp_path / "old", OutputWriter())
        assert (tmp_path / "old.json").read_bytes() == OLD
        assert [file.name for file in tmp_path.iterdir()] == ["old.json"]


def test_a_full_disk_leaves_no_part_of_a_database(tmp_path):
    store, sizes = Store(), random.Random(22)
    store.execute("create table filler as select range as number, random() as value from range(100000)")
    for _ in thin_out(range(20), 4):
        with room(sizes.randrange(500_000)), pytest.raises(PcmklogError, match=f"kept cannot be written: .*{tmp_path}"):
            saved.save_database(store, Bundle("x"), tmp_path / "kept")
        assert not [*tmp_path.iterdir()]
    saved.save_database(store, Bundle("x"), tmp_path / "kept")
    assert saved.is_saved_database(tmp_path / "kept")


def test_a_full_disk_leaves_the_archive_of_a_fleet_as_it_was(tmp_path):
    archive = Archive.made(tmp_path / "archive")
    with room(60), pytest.raises(PcmklogError, match=rf"cannot be written: File too large \(folder {tmp_path}/archive"):
        archive.add({"bundles": []}, "2026-12")
    assert Archive(tmp_path / "archive").parts == ()


def test_only_what_dead_processes_of_ours_left_is_removed(tmp_path):
    dead = subprocess.Popen(["true"])
    dead.wait()
    machine = atomic_write.make_temporary_prefix().split("-")[1]
    stay = [f".pcmklog-{machine}-{os.getpid()}-abc", ".pcmklog-other.host-1-abc", "pcmklog-notes", ".pcmklog-x"]
    for name in stay:
        (tmp_path / name).touch()
    (tmp_path / f"pcmklog-{machine}-{dead.pid}-abc").mkdir()
    (tmp_path / f".pcmklog-{machine}-{dead.pid}-abc").touch()
    atomic_write.remove_leftovers(tmp_path)
    assert sorted(file.name for file in tmp_path.iterdir()) == sorted(stay)


def test_several_processes_can_tidy_one_folder(tmp_path):
    dead = subprocess.Popen(["true"])
    dead.wait()
    for number in range(2000):
        (tmp_path / f".{atomic_write.make_temporary_prefix().replace(str(os.getpid()), str(dead.pid))}{number}").touch()
    with ThreadPoolExecutor(4) as several:
        assert list(several.map(atomic_write.remove_leftovers, [tmp_path] * 4)) == [None] * 4
    assert not list(tmp_path.iterdir())


def test_a_link_stays_and_its_file_is_replaced(tmp_path):
    (tmp_path / "real").write_bytes(OLD)
    (tmp_path / "real").chmod(0o640)
    (tmp_path / "link").symlink_to("real")
    atomic_write.write_file(tmp_path / "link", b"new")
    assert (tmp_path / "link").is_symlink()
    assert (tmp_path / "real").read_bytes() == b"new"
    assert (tmp_path / "real").stat().st_mode & 0o777 == 0o640


def shell(command, **variables):
    """A command line of the shell, with `$PCMKLOG` and `$SAMPLE` in it."""
    names = {"PCMKLOG": f"{sys.executable} -m pcmklog", "SAMPLE": str(SAMPLE)}
    return subprocess.run(
        ["bash", "-c", command],
        env=os.environ | names | variables,
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )


@pytest.mark.parametrize(
    ("command", "status", "said"),
    [
        ("$PCMKLOG lines $SAMPLE >&-", 2, "Standard output is closed"),
        ("$PCMKLOG analyze $SAMPLE -o - > /dev/full", 2, "No space left"),
        ("set -o pipefail; $PCMKLOG lines $SAMPLE | head -c 10", 0, ""),
        ("$PCMKLOG lines /nowhere 2>&-", 2, ""),
        ("ulimit -v 300000; $PCMKLOG analyze $SAMPLE -o -", 2, "Not enough memory"),
    ],
)
@pytest.mark.needs("bash")
def test_closed_streams_and_limits_are_one_sentence(command, status, said):
    done = shell(command)
    assert done.returncode == status, done.stderr
    assert said in done.stderr
    assert done.stderr.count("\n") <= 1


def test_without_a_temporary_folder_a_sentence_says_so(tmp_path):
    script = "import tempfile, runpy; "
    script += "tempfile._candidate_tempdir_list = lambda: ['/nowhere']; "
    script += "runpy.run_module('pcmklog', run_name='__main__')"
    done = subprocess.run(
        [sys.executable, "-c", script, "lines", str(SAMPLE)], capture_output=True, text=True, check=False, cwd=tmp_path
    )
    assert done.returncode == 2
    assert "TMPDIR" in done.stderr
    assert done.stderr.count("\n") == 1


def test_lines_show_escape_sequences_and_send_none(run, tmp_path):
    log = "Nov 22 10:00:01 node1 pacemakerd[48]: notice: Starting Pacemaker 2.0.4\n"
    log += "Nov 22 10:00:02 node1 pacemakerd[48]: error: \x1b]0;title\x07\x1b[2J\x9b31mred\n"
    (tmp_path / "a\x1b[1mb.log").write_text(log)
    shown = run("lines", tmp_path).stdout
    assert "\x1b" not in shown
    assert "\x07" not in shown
    assert r"\x1b]0;title\x07\x1b[2J" in shown
    told = run("timeline", tmp_path, "--raw", "--format", "json").stdout
    assert "\x9b" not in told
    assert any("\x9b31mred" in entry["text"] for entry in json.loads(told)["entries"])
    said = run("lines", tmp_path, "--node", "\x1b[2J").stderr
    assert r"\x1b[2J" in said
    assert "\x1b" not in said
