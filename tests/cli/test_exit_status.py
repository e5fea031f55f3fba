"""The exit status, the headline and the steps follow from one verdict, in every command that reports a result."""

import bz2
import gzip
import io
import json
import lzma
import tarfile
import zipfile

import pytest

from pcmklog import analyze
from tests.support.consistency import require_consistent
from tests.support.shop import FAILED, write_shop

pytestmark = pytest.mark.slow

INCOMPLETE = "The analysis is incomplete because not all logs could be read"
FAILED_COMMAND = (
    "[root@n1 ~]# pcs status nodes\nPacemaker Nodes:\n Online: n1 n2\n Standby:\n Offline:\n"
    "[root@n1 ~]# pcs cluster sync\nError: Unable to set corosync config: Unable to connect to n2\n"
)
ORDERS = [
    (20 + number / 10, node, f"shopd[7]: order {number**3} paid")
    for node, count in (("n1", 1000), ("n2", 4000))
    for number in range(count)
]


def pack_tar(files):
    with tarfile.open(fileobj=(packed := io.BytesIO()), mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


def pack_zip(files):
    with zipfile.ZipFile(packed := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return packed.getvalue()


def cut(content):
    return content[: len(content) * 3 // 5]


def read_shop(folder, *lines):
    """Return the files of a bundle, of which the long log of n2 is the last."""
    shop = write_shop(folder, *ORDERS, *lines)
    return {name: (shop / name).read_bytes() for name in ("n2/cib.xml", "n1/messages", "n2/messages")}


def cut_last_file(files, suffix, pack):
    *whole, (name, content) = files.items()
    return pack_tar({**dict(whole), name + suffix: cut(pack(name, content))})


CUT_ARCHIVES = {
    "plain.tar": lambda files: cut(pack_tar(files)),
    "gzip.tar.gz": lambda files: cut(gzip.compress(pack_tar(files))),
    "xz.tar.xz": lambda files: cut(lzma.compress(pack_tar(files))),
    "deflate.zip": lambda files: cut(pack_zip(files)),
    "inner-log.tar": lambda files: cut_last_file(files, ".bz2", lambda _, content: bz2.compress(content)),
    "inner-archive.tar": lambda files: cut_last_file(
        files, ".tar.gz", lambda name, content: gzip.compress(pack_tar({name: content}))
    ),
}


def write_cut_archive(folder, name, *lines):
    (path := folder / name).write_bytes(CUT_ARCHIVES[name](read_shop(folder / "whole", *lines)))
    return path


@pytest.mark.parametrize("name", CUT_ARCHIVES)
def test_a_cut_archive_without_an_error_is_an_incomplete_analysis(run, tmp_path, name):
    done = run("analyze", write_cut_archive(tmp_path, name), "--format", "json", "--output", "-")
    report = require_consistent(json.loads(done.stdout))
    assert (done.returncode, report["verdict"]["status"]) == (2, "incomplete")
    assert report["postmortem"]["result"] == INCOMPLETE
    assert report["postmortem"]["actions"][0].startswith(("Copy the bundle again", "Get a complete copy"))
    assert "could not be read completely" in done.stderr


def test_an_error_in_the_readable_part_is_a_fault(run, tmp_path):
    assert run("analyze", write_cut_archive(tmp_path, "gzip.tar.gz", *FAILED), "--output", "-").returncode == 1


def test_a_second_run_and_a_saved_database_stay_incomplete(run, tmp_path):
    archive, database = write_cut_archive(tmp_path, "gzip.tar.gz"), tmp_path / "case.db"
    for arguments in ([archive], [archive], [archive, "--database", database], [database]):
        done = run("analyze", *arguments, "--output", "-")
        assert (done.returncode, done.stdout.splitlines()[0]) == (2, f"{INCOMPLETE}.")


def test_a_comparison_with_a_cut_archive_is_incomplete(run, tmp_path):
    archive = write_cut_archive(tmp_path, "gzip.tar.gz")
    assert run("compare", archive, tmp_path / "whole").returncode == 2
    assert run("compare", tmp_path / "whole", tmp_path / "whole").returncode == 0


def test_a_check_of_a_cut_archive_is_incomplete(run, tmp_path):
    files = {"n1/corosync.conf": b"totem {\n version: 2\n cluster_name: shop\n}\n", **read_shop(tmp_path / "shop")}
    del files["n2/cib.xml"]
    whole = gzip.compress(pack_tar(files))
    for content, status in ((whole, 0), (cut(whole), 2)):
        (tmp_path / "case.tar.gz").write_bytes(content)
        assert run("check", tmp_path / "case.tar.gz").returncode == status


def test_a_fleet_archive_warns_of_a_cut_bundle_and_keeps_it(run, tmp_path):
    done = run("fleet", "add", write_cut_archive(tmp_path, "gzip.tar.gz"), "--into", tmp_path / "fleet")
    assert done.returncode == 1
    assert "could not be read completely" in done.stdout + done.stderr
    assert "1 bundle added" in done.stdout


@pytest.mark.parametrize(
    "before",
    ["", "Mar  2 10:00:00 n1 corosync[90]:   [KNET  ] link: host: 2 link: 1 is down\n"],
    ids=["alone", "after a warning"],
)
def test_a_failed_command_is_a_fault(run, tmp_path, before):
    (path := tmp_path / "paste.txt").write_text(before + FAILED_COMMAND)
    done = run("analyze", path, "--format", "json", "--output", "-")
    report = require_consistent(json.loads(done.stdout))
    assert (done.returncode, report["postmortem"]["mood"]) == (1, "faulty")
    assert "The command pcs failed on n1" in report["postmortem"]["result"]


def test_a_command_that_succeeded_in_the_end_is_no_fault(tmp_path):
    (path := tmp_path / "paste.txt").write_text(f"{FAILED_COMMAND}[root@n1 ~]# pcs cluster sync\nn2: Succeeded\n")
    assert analyze.analyze([path], page=False)["verdict"]["status"] == "no-fault"


def test_an_input_without_a_result_is_incomplete(run, tmp_path):
    (path := tmp_path / "paste.log").write_text("08:00:01 n1 pacemaker-controld  [5] (muse)  notice: Fine day\n" * 3)
    done = run("analyze", path, "--output", "-")
    assert (done.returncode, done.stdout[:10]) == (2, "No result:")
    assert "No result:" in done.stderr
