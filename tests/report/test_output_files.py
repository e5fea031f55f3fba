"""The writer of output files: what it replaces, what it keeps, and who can read the result."""

import fcntl
import os
import stat
import struct
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest

from pcmklog.model import PcmklogError
from pcmklog.report.output import writer
from pcmklog.report.output.readers import ACL_ATTRIBUTE
from pcmklog.report.output.writer import OutputWriter

FIRST, SECOND = "a" * 64, "b" * 64
OTHER_GROUP = 54321
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a file to any group")


@pytest.fixture(autouse=True)
def usual_umask():
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.fixture(params=["attributes", "hidden files"])
def stamps(request, monkeypatch):
    """Run a test as on Linux, and as on a system where Python has no extended attributes."""
    if request.param == "hidden files":
        for name in ("setxattr", "getxattr", "listxattr"):
            monkeypatch.delattr(os, name, raising=False)


def write(path, content, origin=FIRST, inputs=()):
    OutputWriter(inputs, origin=origin).write_file(path, content.encode())


def read_all(folder):
    files = (path for path in folder.rglob("[!.]*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_text() for path in files}


def get_mode(path):
    return stat.S_IMODE(path.stat().st_mode)


def make_file(path, mode):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("log")
    path.chmod(mode)
    return path


@pytest.mark.usefixtures("stamps")
def test_only_an_unchanged_file_of_the_same_input_is_replaced(tmp_path, caplog):
    (out := tmp_path / "out").write_text("foreign")
    write(out, "one")
    write(out, "two")
    out.write_text("TWO")
    write(out, "three")
    write(out, "four", SECOND)
    assert read_all(tmp_path) == {
        "out": "four",
        "out.kept-1/out": "foreign",
        "out.kept-2/out": "TWO",
        "out.kept-3/out": "three",
    }
    assert [message.removeprefix(f"{out} ").partition(",")[0] for message in caplog.messages] == [
        "may contain work that pcmklog cannot write again",
        "was changed after pcmklog wrote it",
        "was written for other logs",
    ]


@pytest.mark.parametrize("old", ["", "new"])
def test_an_empty_or_identical_file_is_not_kept(tmp_path, old):
    (tmp_path / "out").write_text(old)
    write(tmp_path / "out", "new")
    assert read_all(tmp_path) == {"out": "new"}


@pytest.mark.usefixtures("stamps")
def test_a_link_stays_and_the_file_behind_it_is_kept(tmp_path):
    make_file(tmp_path / "far/real", 0o644)
    (tmp_path / "link").symlink_to("far/real")
    write(tmp_path / "link", "one")
    write(tmp_path / "link", "two")
    assert (tmp_path / "link").is_symlink()
    assert read_all(tmp_path / "far") == {"real": "two", "link.kept-1/real": "log"}


def test_a_loop_of_links_is_an_error(tmp_path):
    (tmp_path / "link").symlink_to("link")
    with pytest.raises(PcmklogError, match="link cannot be written: Too many levels"):
        write(tmp_path / "link", "new")


def test_a_fifo_is_written_directly(tmp_path):
    os.mkfifo(fifo := tmp_path / "fifo")
    with os.fdopen(os.open(fifo, os.O_RDONLY | os.O_NONBLOCK)) as reader:
        write(fifo, "new")
        assert reader.read() == "new"
    assert [path.is_fifo() for path in tmp_path.iterdir()] == [True]


def test_a_batch_that_fails_half_way_changes_nothing(tmp_path):
    def write_both():
        with OutputWriter(origin=FIRST).open_batch(tmp_path / "out") as batch:
            for name in ("out.md", "out.json"):
                with batch.open_file(tmp_path / name) as stream:
                    stream.write(b"new")

    (tmp_path / "out.md").write_text("mine")
    (tmp_path / "out.json").mkdir()
    with pytest.raises(PcmklogError, match=r"out\.json cannot be written: it is a folder"):
        write_both()
    assert sorted(path.name for path in tmp_path.iterdir()) == ["out.json", "out.md"]
    assert (tmp_path / "out.md").read_text() == "mine"


def test_simultaneous_runs_lose_no_file(tmp_path):
    origins = [f"{number:064x}" for number in range(8)]
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda origin: write(tmp_path / "out", origin, origin), origins))
    assert sorted(read_all(tmp_path).values()) == origins


def test_the_earlier_file_is_examined_only_after_the_other_run_has_finished(tmp_path, monkeypatch):
    """The other run has moved a file aside, and publishes a private one while this run waits for the lock."""
    other_run = os.open(tmp_path, os.O_RDONLY)
    fcntl.flock(other_run, fcntl.LOCK_EX)

    def finish_other_run(_seconds):
        make_file(tmp_path / "out", 0o600)
        os.close(other_run)

    monkeypatch.setattr(writer, "time", SimpleNamespace(sleep=finish_other_run))
    write(tmp_path / "out", "new")
    assert read_all(tmp_path) == {"out": "new", "out.kept-1/out": "log"}
    assert get_mode(tmp_path / "out") == 0o600


@pytest.mark.parametrize(
    ("inputs", "umask", "old", "expected"),
    [
        ([0o644], 0o022, None, 0o644),
        ([0o444], 0o002, None, 0o664),
        ([0o644], 0o077, None, 0o600),
        ([0o640], 0o022, None, 0o640),
        ([0o604], 0o022, None, 0o600),
        ([0o400], 0o022, None, 0o600),
        ([0o644, 0o640], 0o022, None, 0o640),
        ([0o644, 0o600], 0o000, None, 0o600),
        ([0o600], 0o022, 0o644, 0o600),
        ([0o644], 0o022, 0o600, 0o600),
        ([0o644], 0o022, 0o640, 0o640),
    ],
)
def test_the_mode_is_limited_by_the_inputs_the_umask_and_the_earlier_file(tmp_path, inputs, umask, old, expected):
    paths = [make_file(tmp_path / f"in{number}", mode) for number, mode in enumerate(inputs)]
    if old:
        make_file(tmp_path / "out", old)
    os.umask(umask)
    write(tmp_path / "out", "new", inputs=paths)
    assert get_mode(tmp_path / "out") == expected


@pytest.mark.parametrize(
    ("named", "output", "expected"),
    [
        ("closed/open/log", "out", 0o600),
        ("closed/open/log", "closed/out", 0o644),
        ("link", "out", 0o600),
        ("closed", "out", 0o600),
        (".", "out", 0o600),
        ("closed/open", "closed/open/out", 0o644),
        ("a.tar.gz.001", "out", 0o600),
    ],
)
def test_closed_directories_and_all_parts_of_an_input_count(tmp_path, named, output, expected):
    (tmp_path / "link").symlink_to(make_file(tmp_path / "closed/open/log", 0o644))
    make_file(tmp_path / "a.tar.gz.001", 0o644)
    make_file(tmp_path / "a.tar.gz.002", 0o600)
    (tmp_path / "closed").chmod(0o700)
    write(tmp_path / output, "new", inputs=[tmp_path / named])
    assert get_mode(tmp_path / output) == expected


@needs_root
def test_another_group_than_that_of_the_input_cannot_read(tmp_path):
    os.chown(log := make_file(tmp_path / "log", 0o640), -1, OTHER_GROUP)
    write(tmp_path / "out", "new", inputs=[log])
    assert get_mode(tmp_path / "out") == 0o600
    (shared := tmp_path / "shared").mkdir()
    os.chown(shared, -1, OTHER_GROUP)
    shared.chmod(0o2770)
    write(shared / "out", "new", inputs=[log])
    assert (get_mode(shared / "out"), (shared / "out").stat().st_gid) == (0o640, OTHER_GROUP)


@needs_root
def test_a_replaced_file_keeps_its_group(tmp_path):
    os.chown(out := make_file(tmp_path / "out", 0o640), -1, OTHER_GROUP)
    write(out, "new")
    assert (get_mode(out), out.stat().st_gid) == (0o640, OTHER_GROUP)


def test_an_access_control_list_for_one_user_does_not_open_the_report_to_the_group(tmp_path):
    log = make_file(tmp_path / "log", 0o600)
    entries = [(1, 6, -1), (2, 4, 4321), (4, 0, -1), (16, 4, -1), (32, 0, -1)]  # owner, user, group, mask, others
    try:
        os.setxattr(log, ACL_ATTRIBUTE, struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *one) for one in entries))
    except OSError, AttributeError:
        pytest.skip("this file system has no access control lists")
    write(tmp_path / "out", "new", inputs=[log])
    assert (get_mode(log), get_mode(tmp_path / "out")) == (0o640, 0o600)


def test_the_report_on_this_machine_is_private(tmp_path):
    write(tmp_path / "out", "new", inputs=[Path("/")])
    assert get_mode(tmp_path / "out") == 0o600
