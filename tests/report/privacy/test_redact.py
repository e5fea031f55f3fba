"""A redacted bundle tells the same faults, and nothing of its owner."""

import io
import json
import random
import re
import stat
import tarfile
from itertools import groupby
from string import digits

import pytest

from pcmklog.analyze import answers, make_redactor, whois
from pcmklog.bundle import open_bundle
from pcmklog.pipeline import examine
from pcmklog.privacy import standins
from pcmklog.report.privacy.copy import archive
from pcmklog.report.privacy.redaction import Redaction
from tests.support.paths import ROOT, corpus_folder
from tests.support.reports import with_embedded_lines
from tests.support.selection import pick_distinct

BUNDLES = [
    "bundles/cman-leave-refused.tar.gz",
    "bundles/corosync3-killed-and-fenced.tar.gz",
    "bundles/plugin-v0-with-v1.tar.bz2",
    "rules/CFG713/bad",
    "rules/MEM402/bad",
]
CONF = """totem {
  version: 2
  cluster_name: acme-erp
  key: S3cr+t!x
}
nodelist {
  node {
    name: CLUSTER
    nodeid: 1
    ring0_addr: 10.7.0.1
  }
  node {
    name: erpdb2
    nodeid: 2
    ring0_addr: 10.7.0.2
  }
}
"""
LOG = """Nov 22 07:00:00 erpdb2 corosync[60]:   [MAIN  ] Corosync Cluster Engine 3.0.1 starting up
Nov 22 07:00:00 erpdb2 corosync[60]:   [TOTEM ] Created or loaded sequence id 1c.10.7.0.2 for this ring.
Nov 22 07:00:01 erpdb2 pacemakerd[70]:   notice: Starting Pacemaker 2.0.4
Nov 22 07:00:02 erpdb2 sshd[99]: Accepted password for jsmith from 10.7.0.9 port 22 ssh2
Nov 22 07:00:03 erpdb2 postfix[98]: to=<j.smith@acme.example.de>, relay=mx1.acme.example.de[2a00:1450::5]
Nov 22 07:00:04 erpdb2 kernel: usb 1-1: SerialNumber: 4C530001
Nov 22 07:00:04 erpdb2 kernel: eth0: link up, 52:54:00:ab:cd:ef
Nov 22 07:00:05 erpdb2 corosync[60]:   [CFG   ] Node 2 was shut down by sysadmin
Nov 22 07:00:06 erpdb2.acme.example.de pacemaker-controld[75]:     crit: Lost connection to cluster layer, shutting down
Nov 22 07:00:07 erpdb2 root: drive to /srv/jsmith/erpdb2-backup with S3cr+t!x
"""
ORIGINAL = re.compile(r"erpdb2|acme|j\.?smith|10\.7\.0|52:54:00|2a00:1450|4C530001|S3cr|mx1", re.IGNORECASE)


def cases():
    """The bundles of the samples, and one labelled case of each kind; `field3` and `field4` count as one kind."""
    corpus = corpus_folder()
    labelled = sorted(corpus.glob("*/*/expect.json")) if corpus else []
    kinds = groupby(labelled, key=lambda path: path.parent.parent)
    chosen = [random.Random(23).choice([*found]) for _, found in kinds]
    marked = [
        pytest.param(
            [path.parent / name for name in ([told] if isinstance(told, str) else told)], marks=pytest.mark.corpus
        )
        for path in pick_distinct(chosen[::-1], lambda path: path.parent.parent.name.rstrip(digits))
        for told in [json.loads(path.read_text())["bundle"]]
    ]
    skipped = [pytest.param(None, id="labelled", marks=pytest.mark.corpus)]
    return [[ROOT / "sample_logs" / name] for name in BUNDLES] + (marked or skipped)


def redacted(paths, output):
    """The findings before and after, and the map."""
    known = standins.StandIns()
    before = examine(paths)
    archive.write_redacted_copy(paths, output, Redaction(before.store, known))
    return before.findings, examine([output]).findings, known


def told(findings):
    return sorted((finding.code, finding.at) for finding in findings)


def content(path):
    """Return the names and texts of all files, compressed ones included."""
    return "\n".join(f"{member.path}\n{member.stream.read().decode()}" for member in open_bundle([path]))


@pytest.mark.slow
@pytest.mark.parametrize("paths", cases(), ids=lambda paths: f"{paths[0].parent.name}/{paths[0].name}")
def test_the_copy_gives_the_same_findings_and_no_original_name(paths, tmp_path):
    before, after, known = redacted(paths, tmp_path / "clean.tar.gz")
    assert told(before) == told(after)
    assert before or ROOT not in paths[0].parents
    text = content(tmp_path / "clean.tar.gz").lower()
    new = {new for names in known.known.values() for new in names.values()}
    for kind in ("node", "host", "cluster", "resource", "user", "domain", "address", "mac"):
        for old in known.known[kind].keys() - new:
            assert not re.search(rf"(?<![a-z0-9]){re.escape(old.lower())}(?![a-z0-9])", text), old


@pytest.mark.slow
def test_names_that_a_terminal_broke_over_two_lines_are_replaced(tmp_path):
    log = [
        f"Nov 22 07:00:{second:02} erpdb2 pacemaker-controld[75]:  notice: Result of start operation for {'x' * length}"
        f"-acme on erpdb2: ok"
        for second, length in enumerate(range(1, 31))
    ]
    broken = [line[begin : begin + 100] for line in log for begin in range(0, len(line), 100)]
    (tmp_path / "paste.txt").write_text("\n".join(broken))
    redacted([tmp_path / "paste.txt"], tmp_path / "clean.tar")
    text = content(tmp_path / "clean.tar")
    assert text.count("Result of start operation for resource") == len(log)
    assert not re.search("acm|erpd|erp$|^cme|^pdb2", text, re.MULTILINE)


@pytest.fixture(scope="module")
def bundle(tmp_path_factory):
    """A bundle with names of all kinds, one of them a word of many messages."""
    path = tmp_path_factory.mktemp("owner") / "acme.tar"
    with tarfile.open(path, "w") as tar:
        for name, text in (("erpdb2/corosync.conf", CONF), ("erpdb2/messages", LOG), ("erpdb2/photo.jpg", "\0\1" * 99)):
            member = tarfile.TarInfo(name)
            member.size, member.mtime = len(text), 1353567610
            tar.addfile(member, io.BytesIO(text.encode()))
    return path


@pytest.mark.slow
def test_the_command_writes_a_copy_and_a_map_that_serves_again(bundle, run, tmp_path):
    for name in ("one", "two"):
        done = run("redact", bundle, "-o", tmp_path / f"{name}.tar.gz", "--map", tmp_path / "names.json")
        assert done.returncode == 0, done.stderr
    assert "Left out: 1 file" in done.stdout
    assert "ordinary words of log lines: CLUSTER" in done.stdout
    text = content(tmp_path / "one.tar.gz")
    assert not ORIGINAL.search(text), ORIGINAL.findall(text)
    assert "Corosync Cluster Engine 3.0.1 starting up" in text
    assert "Lost connection to cluster layer, shutting down" in text
    assert content(tmp_path / "two.tar.gz") == text
    assert stat.S_IMODE((tmp_path / "names.json").stat().st_mode) == 0o600
    assert json.loads((tmp_path / "names.json").read_text())["node"]["erpdb2"] in text


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "said"),
    [
        (["-o", "clean.doc"], "end it with .tar.gz"),
        (["-o", "{folder}/clean.tar", "--map", "{folder}/broken"], "is not a map of names"),
        (["-o", "{folder}/nowhere/clean.tar"], "cannot be written"),
    ],
)
def test_what_cannot_be_done_is_one_sentence(bundle, run, tmp_path, options, said):
    (tmp_path / "broken").write_text("[]")
    done = run("redact", bundle, *(option.format(folder=tmp_path) for option in options))
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1)
    assert said in done.stderr
    assert [file.name for file in tmp_path.iterdir()] == ["broken"]


@pytest.mark.slow
def test_reports_can_be_redacted_and_their_files_do_not_name_the_bundle(bundle, run, tmp_path):
    names, formats = tmp_path / "names.json", ("html", "json", "md", "svg", "text")
    options = [part for form in formats for part in ("--format", form)]
    done = run("analyze", bundle, "--redact", "--map", names, "-o", tmp_path / "reports", *options)
    assert done.returncode < 2, done.stderr
    files = sorted((tmp_path / "reports").iterdir())
    assert [file.name for file in files] == [f"bundle1.{end}" for end in ("html", "json", "md", "svg", "txt")]
    for text in (done.stdout, *(with_embedded_lines(file.read_text()) for file in files)):
        assert not ORIGINAL.search(text), ORIGINAL.findall(text)
        assert "node1" in text
    assert "erpdb2" in json.loads(names.read_text())["node"]


@pytest.mark.slow
def test_answers_to_questions_can_be_redacted(bundle):
    known = answers([bundle], redact=standins.StandIns())
    told = {
        view: repr([row for answer in known.ask(f"from {view}") for row in answer.batches]) for view in known.about()
    }
    assert not {view: ORIGINAL.findall(text) for view, text in told.items() if ORIGINAL.search(text)}
    assert all("node1" in told[view] for view in ("nodes", "log", "events", "settings"))
    assert not ORIGINAL.search(repr(whois([bundle], "erpdb2", redact=standins.StandIns())))


@pytest.mark.slow
@pytest.mark.parametrize("command", [["timeline", "--format", "json"], ["timeline", "--raw"], ["lines"]])
def test_other_views_can_be_redacted(bundle, run, command):
    done = run(*command, bundle, "--redact")
    assert done.returncode < 2, done.stderr
    assert not ORIGINAL.search(done.stdout), ORIGINAL.findall(done.stdout)
    assert "node1" in done.stdout


def test_names_of_a_report_are_no_names_of_the_customer(bundle):
    done = examine([bundle])
    clean = make_redactor(done, secrets=False, redact=standins.StandIns({"node": {"title": "node7"}}))
    assert clean({"title": "title erpdb2", "at": 1}) == {"title": "node7 node2", "at": 1}
    assert clean({"path": "x", "values": {"title": "1", "CLUSTER": "2"}})["values"] == {"node7": "1", "CLUSTER": "2"}
