"""What is read around the cluster reaches reports, `lines`, saved databases and redacted copies, without secrets."""

import json
import tarfile

import pytest

from pcmklog.analyze import analyze, lines
from pcmklog.pipeline import examine
from pcmklog.privacy import standins
from pcmklog.report.privacy.copy import archive
from pcmklog.report.privacy.redaction import Redaction
from pcmklog.timeline import Wanted
from tests.support.diagnosis import line, report_of, said, start
from tests.support.logs import bundle
from tests.support.surroundings import NODES

SECRETS = ("opensesame", "Tr0ub4dor3", "hunter2x")
SERVICE_LOG = """\
2026-11-02 10:33:21.000 UTC [70] LOG:  starting
2026-11-02 10:33:22.000 UTC [70] ERROR:  permission denied: ALTER ROLE shop WITH LOGIN PASSWORD 'opensesame'
2026-11-02 10:33:23.000 UTC [70] FATAL:  postgresql://shop:Tr0ub4dor3@db/shop: Permission denied
"""
SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/widgetd --password=hunter2x reload"
FILES = {
    "n2/var/log/widgetd/error.log": SERVICE_LOG,
    "n2/var/log/installer/setup.log": "2019-01-01 10:00:00 answered\n",
    "n2/proc/net/bonding/bond0": "Slave Interface: eth1\nMII Status: up\nLink Failure Count: 0\n",
    "n2/notes.txt": "Link Failure Count: 3\nand something private\n",
}


@pytest.fixture(scope="module")
def case(tmp_path_factory):
    folder = tmp_path_factory.mktemp("bundle")
    report_of(folder, line(1900, SUDO), *start(2000, "error"))
    return bundle(folder, FILES), analyze([folder])


def statements(report):
    return [(one["role"], one["at"]) for one in report["incidents"][0]["diagnosis"]["statements"]]


def test_the_report_quotes_them_without_their_secrets(case):
    _, report = case
    quoted = " ".join(said(report, "cause") + said(report, "before"))
    assert all(part in quoted for part in ("ALTER ROLE", "postgresql://shop:"))
    assert "--password=" in json.dumps(report)
    assert [secret for secret in SECRETS if secret in json.dumps(report)] == []


def test_the_list_of_files_says_that_they_are_read(case):
    notes = {source["path"]: source["note"] for source in case[1]["sources"]}
    assert notes["n2/var/log/widgetd/error.log"] == notes["n2/proc/net/bonding/bond0"] == "read near incidents"


@pytest.mark.slow
def test_lines_has_them_in_order_and_filters_them_by_program_and_level(case):
    found = [*lines([case[0]], Wanted(since="10:33:19", until="10:33:26"))]
    assert [(one.file, one.line) for one in found[1:-1]] == [("n2/var/log/widgetd/error.log", n) for n in (1, 2, 3)]
    assert [secret for secret in SECRETS if any(secret in one.text for one in found)] == []
    assert [one.line for one in lines([case[0]], Wanted(daemons=["widgetd"], min_severity="error"))] == [2, 3]


@pytest.mark.slow
def test_a_redacted_copy_has_the_same_diagnosis_and_only_what_it_needs(case, tmp_path):
    folder, report = case
    copy = tmp_path / "copy.tar"
    result = archive.write_redacted_copy([folder], copy, Redaction(examine([folder]).store, standins.StandIns()))
    assert sorted(name.rpartition("/")[2] for _, name in result.left_out) == ["notes.txt", "setup.log"]
    assert [name.rpartition("/")[2] for name in result.foreign] == ["error.log"]
    with tarfile.open(copy) as tar:
        text = b"".join(tar.extractfile(member).read() for member in tar).decode()
    assert [secret for secret in SECRETS if secret in text] == []
    assert statements(analyze([copy])) == statements(report)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "message", "is_reported"),
    [("shop.log", "order sent", False), ("shop.log", "~pacemaker~joined", True), ("corosync-old.log", "joined", True)],
)
def test_only_a_log_that_may_be_the_clusters_is_reported_as_not_recognised(tmp_path, name, message, is_reported):
    files = NODES | {f"n1/{name}": f"2026/12/25 13:00:01 {message}\n" * 30}
    assert bool(analyze([bundle(tmp_path, files)], select=["LOG004"])["findings"]) == is_reported
