"""An archive keeps the notes of a case, and `fleet like` compares causes and shows those notes."""

import json
import os
import shutil
from contextlib import closing
from copy import deepcopy

import pytest

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.causes import build_tables_and_report
from pcmklog.cli.fleet.cited_lines import find_similar_lines
from pcmklog.cli.fleet.like import find_similar_incidents, format_similar_incidents
from pcmklog.cli.fleet.rows import add_bundle_id
from pcmklog.cli.fleet.sources import attach_adjacent_notes, attach_named_notes, list_bundles
from pcmklog.cli.fleet.work import add_bundles
from pcmklog.model import PcmklogError
from pcmklog.query.notes.parse import parse_notes
from tests.support.paths import ROOT, unpack_sample
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow

STORED = ROOT / "sample_logs/stored"
NOTES = """Author: Dana Ito
## f1
Cause: The certificate was not copied.\x1b[2J\x1b!
Rejected: The copy job failed.
Evidence: web2/var/log/syslog:140 "cannot load certificate"
Evidence: web2/var/log/syslog:1 "no such words"
Action: Copied it with password=hunter2secret
"""


def query(folder, question):
    with Archive(folder).connect() as database:
        return fetch_rows(database, question)


@pytest.fixture(scope="module")
def certificate():
    """The analysis of a missing certificate, and its rows without and with notes."""
    done = examine_once(ROOT / "sample_logs/bundles/corosync3-missing-certificate.tar.xz")
    with closing(done.store):
        yield (
            done,
            build_tables_and_report(done)[0],
            build_tables_and_report(done._replace(notes=parse_notes(NOTES)))[0],
        )


@pytest.fixture(scope="module")
def archive(certificate, tmp_path_factory):
    made = Archive.made(tmp_path_factory.mktemp("noted"))
    for name, tables in zip(("plain", "noted"), deepcopy(certificate[1:]), strict=True):
        tables["bundles"][0]["name"] = name
        made.add(add_bundle_id(name, tables), "2026-12")
    return made


def test_a_rejected_cause_does_not_count_and_a_cited_line_does(certificate, archive):
    given = add_bundle_id("new", certificate[1])
    plain, rejected = find_similar_incidents(archive, given, "new")
    assert plain.likeness == pytest.approx(1)
    assert "cause: missing file" in set(plain.common) - set(rejected.common)
    _, cited = find_similar_incidents(archive, given, "new", lines=find_similar_lines(archive, certificate[0], "i1"))
    assert cited.likeness == pytest.approx((1 + rejected.likeness) / 2)
    text = format_similar_incidents(given, "i1", [cited], 100)
    for words in ("From the notes of Dana Ito", "| Action: Copied it", "(not verified)", "[emerg]"):
        assert words in text
    assert "\x1b" not in text
    assert "hunter2secret" not in json.dumps(certificate[2])


def test_a_cause_that_the_archived_notes_of_the_given_bundle_reject_does_not_count(certificate, archive):
    (plain,) = find_similar_incidents(archive, add_bundle_id("noted", certificate[1]), "noted")
    assert "cause: missing file" in plain.only_there


def test_a_masked_unit_is_not_like_a_missing_certificate(archive, run):
    bundle = ROOT / "sample_logs/lab/service_start/unit_left_masked/webproxy-report.tar.gz"
    text = run("fleet", "like", bundle, "--in", archive.folder).stdout
    assert int(text.partition("% alike")[0].split()[-1]) < 60
    assert "Only here: cause: masked" in text
    assert "like the cited ones" not in text


def test_only_causes_findings_and_versions_are_listed_as_traits(certificate, archive):
    tables = certificate[1]
    plain, _ = find_similar_incidents(archive, add_bundle_id("new", tables), "new")
    findings = {f"{row['name'].replace('-', ' ')} ({row['code']})" for row in tables["findings"]}
    others = {*plain.common} - findings
    assert findings & {*plain.common}
    assert others == {"cause: missing file", "Pacemaker 3.0", f"stack {tables['bundles'][0]['stack']}"}


def test_a_weak_match_is_listed_only_on_request(archive, run):
    bundle = ROOT / "sample_logs/rules/FEN601/bad"
    asked = run("fleet", "like", bundle, "--in", archive.folder, "--most", "1").stdout
    assert int(asked.partition("% alike")[0].split()[-1]) < 10
    usual = run("fleet", "like", bundle, "--in", archive.folder).stdout
    assert "alike: " not in usual
    assert "--most" in usual


@pytest.mark.parametrize(
    "release", ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"]
)
def test_an_earlier_archive_takes_additions_and_keeps_its_rows(release, certificate, tmp_path):
    unpack_sample(STORED / release / "fleet.tar.gz", tmp_path)
    old = Archive(tmp_path / "fleet")
    changed = query(old.folder, "select bundle from bundles where name = 'FEN601.tar.gz'")[0]["bundle"]

    def read_others():
        with old.connect() as database:
            return [
                database.execute(f"from {table} where bundle not in ('new', ?) order by all", [changed]).fetchall()
                for table in certificate[1]
            ]

    before = read_others()
    old.add(add_bundle_id("new", certificate[2]), "2026-12")
    old.replace(add_bundle_id(changed, certificate[2]))
    assert read_others() == before
    assert len(query(old.folder, "from incidents where len(cited) = 1")) == 2


def test_notes_are_added_to_an_archived_bundle_and_not_lost(run, tmp_path):
    unpack_sample(STORED / "0.3.0/fleet.tar.gz", tmp_path)
    folder, cases = tmp_path / "fleet", shutil.copytree(STORED / "0.1.0/cases", tmp_path / "cases")
    origins = "select bundle, name, path, customer, added from bundles order by all"
    before = query(folder, origins)
    notes = tmp_path / "mine.md"
    notes.write_text('Cause: The cable.\nEvidence: nowhere:1 "no such words"\n')
    done = run("fleet", "add", cases / "FEN601.tar.gz", "--into", folder, "--notes", notes, "-j1", "-q")
    assert done.returncode == 0, done.stderr
    assert f"warning: line 2 of {notes}: nowhere:1 is not verified" in done.stderr
    shutil.copy(cases / "FEN601.tar.gz", cases / "copy.tar.gz")
    (cases / "FEN601.notes.md").write_text("Cause:\n")
    (cases / "RSC802.tar.gz.notes.md").write_text("Cause: The disk.\n")
    done = run("fleet", "add", cases, "--into", folder, "-j1")
    assert "The notes of 1 bundle were stored." in done.stdout, done.stderr
    assert "nothing is filled in" in done.stderr
    causes = "select case_notes ->> '$.conclusions[0].cause' as cause from bundles where cause is not null order by all"
    assert query(folder, causes) == [{"cause": "The cable."}, {"cause": "The disk."}]
    assert query(folder, origins) == before


@pytest.mark.parametrize(("modified", "warnings"), [(1000, 0), (999, 1)])
def test_notes_that_are_not_newer_change_nothing(modified, warnings, tmp_path):
    for name in ("a.zip", "a.notes.md"):
        (tmp_path / name).write_text("Cause: A guess.")
        os.utime(tmp_path / name, (modified, modified))
    (source,), _, _ = attach_adjacent_notes(*list_bundles([str(tmp_path)]))
    made = Archive.made(tmp_path / "fleet")
    row = {"bundle": "a", "path": source.path, "size": source.size, "modified": modified, "notes_modified": 1000}
    made.add({"bundles": [row]}, "2026-12")
    done = add_bundles(made, [source])
    assert (done.known, done.noted, done.failures, len(done.warnings)) == (1, 0, [], warnings)


def test_notes_that_cannot_be_used_are_named(tmp_path):
    for name in ("a.zip", "b.zip", "a.notes.md", "c.notes.md"):
        (tmp_path / name).write_bytes(b"\0")
    found, others, (binary, unused) = attach_adjacent_notes(*list_bundles([str(tmp_path)]))
    assert (len(found), others) == (2, [])
    assert "not plain text" in binary
    assert "c.notes.md is left out" in unused
    with pytest.raises(PcmklogError, match="for one bundle, not 2"):
        attach_named_notes(found, tmp_path / "a.notes.md")
