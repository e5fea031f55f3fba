"""pcmklog skips its own outputs in an input directory, but reads them if there is nothing else."""

import io
import tarfile

import pytest

from pcmklog.analyze import analyze
from pcmklog.bundle import open_bundle
from pcmklog.bundle.own_outputs import COPY_LISTING, is_own_output
from pcmklog.cli.outputs import is_analysed, is_input
from pcmklog.report import render_bytes
from tests.support.logs import bundle
from tests.support.paths import SAMPLES

GOLDEN = SAMPLES.parent / "tests" / "golden"
LOG = "Nov 02 10:15:{1:02} {0} corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
ORIGINAL = {"case/ash/messages": LOG.format("ash", 1), "case/birch/messages": LOG.format("birch", 2)}
COPY = {
    "bundle1/node1/messages": LOG.format("node1", 1),
    "bundle1/node2/messages": LOG.format("node2", 2),
    COPY_LISTING: "These files were left out.\n\n  not recognised        bundle1/node1/motd\n",
}
SUMMARY_OF_0_10 = """No faults found.
Cluster `shop`, Pacemaker 3.0.0, Corosync 3.1.9. Logs from 2027-01-04,
23:26:46 to 23:30:59 UTC.
"""


def list_members(path):
    opened = open_bundle([path])
    return {member.path for member in opened}, [note.path for note in opened.notes if note.code]


def pack(files, owner=""):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as tar:
        for name, text in files.items():
            info = tarfile.TarInfo(name)
            info.size, info.uname, info.mtime = len(text), owner, 0.5  # a fraction needs an extended header
            tar.addfile(info, io.BytesIO(text.encode()))
    return packed.getvalue()


def test_every_golden_report_is_recognised():
    assert [path.name for path in GOLDEN.iterdir() if not is_own_output("file", path.read_bytes())] == []


def test_a_second_analysis_is_not_changed_by_the_reports_of_the_first(tmp_path):
    bundle(tmp_path, {"cluster.log": (SAMPLES / "excerpts" / "address-after-update.log").read_bytes()})
    first = analyze([tmp_path])
    formats = ("html", "json", "md", "text", "postmortem", "customer", "outages", "svg", "png")
    bundle(tmp_path, {f"saved/{number}": render_bytes(first, name) for number, name in enumerate(formats)})
    assert analyze([tmp_path]) == first


@pytest.mark.parametrize(
    "text",
    [
        LOG.format("ash", 1) * 20 + SUMMARY_OF_0_10,
        "Hello,\nLogs from 2027-01-04 are below. Times are in UTC.\n" + LOG.format("ash", 1),
        "# Outage\n\nThe cluster failed.\n\n## Timeline\n\n" + LOG.format("ash", 1),
        '{"MESSAGE": "pcmklog.report/1"}\n',
    ],
)
def test_a_text_of_somebody_else_is_not_taken_for_our_output(text):
    assert not is_own_output("file", text.encode())


def test_a_report_is_read_if_it_is_named_or_if_there_is_nothing_else(tmp_path):
    bundle(tmp_path, ORIGINAL | {"saved/summary": SUMMARY_OF_0_10})
    assert list_members(tmp_path) == ({*ORIGINAL}, [])
    assert list_members(tmp_path / "saved") == list_members(tmp_path / "saved" / "summary") == ({"summary"}, [])


def test_an_earlier_report_in_the_input_directory_may_be_replaced(tmp_path):
    bundle(tmp_path, ORIGINAL | {"summary": SUMMARY_OF_0_10})
    assert not is_analysed(tmp_path / "summary", [tmp_path])
    assert is_input(tmp_path / "summary", [tmp_path])  # so `--output` of another command does not overwrite it
    assert is_analysed(tmp_path / "summary", [tmp_path / "summary"])
    assert is_analysed(tmp_path / "case/ash/messages", [tmp_path])


@pytest.mark.parametrize(
    ("copy", "noted"),
    [
        ({"clean.tar.gz": pack(COPY)}, "clean.tar.gz"),
        ({f"clean/{path}": text for path, text in COPY.items()}, "clean"),
        (COPY, "bundle1"),
    ],
)
def test_a_redacted_copy_is_skipped_next_to_its_original(tmp_path, copy, noted):
    assert list_members(bundle(tmp_path, ORIGINAL | copy)) == ({*ORIGINAL}, [noted])


def test_a_redacted_copy_is_skipped_next_to_its_packed_original(tmp_path):
    files = {"clean.tar.gz": pack(COPY), "case.tar.gz": pack(ORIGINAL, owner="root")}
    assert list_members(bundle(tmp_path, files)) == ({f"case.tar.gz!{path}" for path in ORIGINAL}, ["clean.tar.gz"])


def test_a_redacted_copy_is_read_if_it_has_logs_that_the_other_files_lack(tmp_path):
    members, notes = list_members(bundle(tmp_path, {"clean.tar.gz": pack(COPY), "mail.txt": LOG.format("ash", 1)}))
    assert (members, notes) == ({"mail.txt", *(f"clean.tar.gz!{path}" for path in COPY)}, [])
