"""A log that could not be read: each verdict says so first, and the cache does not keep the analysis.

The errors are real ones, which root gets too.
"""

import errno
import io
import os
import resource
import tarfile
import tempfile
import zipfile
from pathlib import Path

import pytest

from pcmklog import analyze, pipeline
from pcmklog.bundle import Limits, open_bundle
from pcmklog.bundle.unread import summarize_unread_logs
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.model import PcmklogError
from pcmklog.query import checks
from pcmklog.query.cache.folder import list_entries
from pcmklog.query.cache.session import CacheSession
from pcmklog.query.evidence.text import render_evidence
from pcmklog.query.why.text import render_text
from pcmklog.report import render_bytes
from pcmklog.report.data.result import decide_result
from tests.support.documents import fold
from tests.support.shop import FAILED, write_shop

ORDERS = [(400 + n / 10, "n1", f"shopd[7]: order {n} paid") for n in range(MAX_PASTE_LINES)]
SENTENCE = "Faults may be missing: n1/pacemaker.log (File name too long) could not be read completely."


def write_with_unreadable_log(folder, *lines):
    """Return a link to a bundle so deep that the real path of one log exceeds PATH_MAX; over the link it is there."""
    room = os.pathconf(folder, "PC_PATH_MAX") - len(f"{folder.resolve()}/n1/messages") - 2
    deep = folder.joinpath(*["d" * 99] * (room // 100 - 1), "d" * (room % 100 + 99))
    deep.mkdir(parents=True)
    (link := folder / "case").symlink_to(deep)
    write_shop(link, *lines)
    (link / "n1/pacemaker.log").write_text("error: the database failed\n")
    return link


@pytest.fixture(scope="module")
def healthy(tmp_path_factory):
    return write_with_unreadable_log(tmp_path_factory.mktemp("healthy"), *ORDERS)


@pytest.fixture(scope="module")
def report(healthy):
    return analyze.analyze([healthy])


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-32"])
def test_a_log_in_an_unknown_encoding_is_reported_as_unread(tmp_path, encoding):
    write_shop(tmp_path)
    line = "Nov 22 10:00:01 n1 pacemaker-controld[7]: error: The database failed\n"
    (tmp_path / "n1/pacemaker.log").write_bytes(line.encode(encoding))
    notes = [(note.code, note.path, note.text) for note in pipeline.examine([tmp_path]).store.table("note")]
    assert summarize_unread_logs(notes) == "Faults may be missing: n1/pacemaker.log could not be read completely."


def test_an_analysis_with_an_error_of_the_system_is_not_cached(healthy, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    with CacheSession() as cache:
        assert cache.locate([healthy], {})
        pipeline.examine([healthy], cache=cache)
    assert not list_entries(tmp_path / "pcmklog/analyses")


def test_there_is_no_all_clear(report):
    assert report["postmortem"]["result"] == "The analysis is incomplete because not all logs could be read"
    assert report["postmortem"]["mood"] == "warned"
    assert report["verdict"]["summary"].startswith(f"{SENTENCE} {report['postmortem']['result']}.")


@pytest.mark.slow
@pytest.mark.parametrize("lines", [[], FAILED], ids=["healthy", "incident"])
def test_each_view_begins_with_it(lines, tmp_path):
    found = analyze.analyze([write_with_unreadable_log(tmp_path, *lines)])
    for form in ("text", "md", "postmortem"):
        text = render_bytes(found, form).decode()
        paragraphs = [part for part in text.split("\n\n") if not part.startswith("#")]
        assert SENTENCE in fold(" ".join(paragraphs[:2]))
        assert "The cluster recorded no failure" not in text
    assert SENTENCE in render_bytes(found, "html").decode().partition('id="verdict"')[2][:300]


def test_the_other_answers_begin_with_it(healthy):
    paths = [healthy]
    assert checks.render_text(analyze.check(paths), 100).startswith(SENTENCE)
    assert render_text(analyze.why(paths), 100).startswith(SENTENCE)
    assert render_evidence(analyze.evidence(paths, summary=False)).startswith(SENTENCE)


@pytest.mark.slow
def test_a_comparison_begins_with_it(run, healthy):
    assert SENTENCE in " ".join(run("compare", healthy, healthy).stdout.split())[:300]


@pytest.mark.slow
def test_a_fleet_archive_tries_the_bundle_again(run, healthy, tmp_path):
    for _ in range(2):
        done = run("fleet", "add", healthy, "--into", tmp_path / "fleet")
        assert "File name too long" in done.stdout + done.stderr


def test_a_redacted_copy_warns_of_it(run, healthy, tmp_path):
    done = run("redact", healthy, "--output", tmp_path / "copy.tar", "--quiet")
    assert (done.returncode, done.stderr) == (0, f"pcmklog: warning: {SENTENCE}\n")


@pytest.mark.parametrize(
    ("code", "path", "text", "is_told"),
    [
        ("", "n1/messages", "It cannot be read: Stale file handle.", True),  # as 0.5.0 saved it
        ("read-error", "n1/var", "It cannot be read: Permission denied.", True),
        ("file-unread", "n1.zip!messages", "It is encrypted.", True),
        ("LOG003", "n1.tar.gz", "The gzip data are cut off.", True),
        ("read-error", "n1/proc/sys/vm/drop_caches", "It cannot be read: Permission denied.", False),
        ("read-error", "n1/etc/corosync/authkey", "It cannot be read: Permission denied.", False),
        ("", "n1/messages", "There are several files named messages; this one was renamed.", False),
    ],
)
def test_only_what_may_hold_a_log_withholds_the_all_clear(report, code, path, text, is_told):
    changed = report | {"unread": [{"code": code, "path": path, "text": text}]}
    assert (decide_result(changed).mood != "healthy") == is_told


def test_a_failed_listing_is_noted_beyond_the_limit_of_notes(tmp_path):
    (tmp_path / "messages").write_text("text\n")
    for name in "abc":
        os.mkfifo(tmp_path / name)
    descriptor = os.open(tmp_path, os.O_RDONLY)
    for _ in range(17):  # deeper than PATH_MAX
        os.mkdir("d" * 250, dir_fd=descriptor)
        descriptor, above = os.open("d" * 250, os.O_RDONLY, dir_fd=descriptor), descriptor
        os.close(above)
    os.close(descriptor)
    bundle = open_bundle([tmp_path], Limits(notes=1))
    assert [member.path for member in bundle] == ["messages"]
    assert bundle.has_system_error
    assert bundle.notes[-1][::2] == ("read-error", f"It cannot be read: {os.strerror(errno.ENAMETOOLONG)}.")


@pytest.mark.parametrize("is_cut", [False, True])
def test_a_failed_read_in_a_zip_is_not_taken_for_damage(tmp_path, is_cut):
    path = tmp_path / "case.zip"
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("first.log", "text\n")
        archive.writestr("second.log", "text\n" * 100_000)
    if is_cut:
        os.truncate(path, 400_000)
    bundle = open_bundle([path])
    (number,) = (int(link.name) for link in [*Path("/proc/self/fd").iterdir()] if link.resolve() == path)
    with path.open("ab") as unreadable:  # from now on each read of the archive fails
        os.dup2(unreadable.fileno(), number)
    for member in bundle:
        member.stream.read()
    assert bundle.has_system_error
    assert [note.text for note in bundle.notes if note.code == "read-error"] == [
        "Reading stopped: Bad file descriptor."
    ]
    assert not any("damaged" in note.text for note in bundle.notes)


def test_a_part_of_a_split_archive_that_cannot_be_opened_is_noted(tmp_path):
    with tarfile.open(fileobj=(packed := io.BytesIO()), mode="w") as tar:
        (info := tarfile.TarInfo("core")).size = 400_000
        tar.addfile(info, io.BytesIO(b"\x01\0" * 200_000))
    (tmp_path / "case.tar.00").write_bytes(packed.getvalue()[:300_001])
    (tmp_path / "case.tar.01").write_bytes(packed.getvalue()[300_001:])
    bundle = open_bundle([tmp_path])
    (tmp_path / "case.tar.01").unlink()
    for member in bundle:
        member.stream.read()
    assert bundle.notes == [("read-error", "case.tar", "Reading stopped: No such file or directory.")]


@pytest.mark.parametrize(
    ("name", "start"),
    [
        ("inner.zip", b"PK\x03\x04"),
        ("system.journal", b"LPKSHHRH"),
        pytest.param("inner.7z", b"7z\xbc\xaf\x27\x1c", marks=pytest.mark.needs("libarchive")),
    ],
)
def test_a_temporary_folder_without_room_is_named(tmp_path, name, start):
    with tarfile.open(tmp_path / "case.tar", "w") as tar:
        (info := tarfile.TarInfo(name)).size = 17 << 20
        tar.addfile(info, io.BytesIO(start.ljust(info.size, b"\0")))
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (8 << 20, before[1]))
    try:
        with pytest.raises(PcmklogError) as refusal:
            pipeline.examine([tmp_path / "case.tar"])
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)
    why = f"File too large (folder {tempfile.gettempdir()}); set TMPDIR to another folder"
    assert str(refusal.value) == f"{name} cannot be unpacked: {why}."
