"""Baselines, settings and notes of a release still apply; test_releases.py has the files that pcmklog writes."""

import gzip
import json
import os
from pathlib import Path

import pytest

from pcmklog.analyze import analyze
from tests.support.paths import ROOT, unpack_sample

pytestmark = pytest.mark.slow

STORED = ROOT / "sample_logs/stored"
BUNDLE = ROOT / "sample_logs/rules/FEN601/bad"


@pytest.mark.parametrize(
    "name", ["0.1.0/baseline.toml", *(f"0.{minor}.0/baseline.json.gz" for minor in (1, 4, 5, 6, 7, 8))]
)
def test_a_baseline_still_accepts_its_finding(tmp_path, name):
    content, path = (STORED / name).read_bytes(), tmp_path / Path(name).name.removesuffix(".gz")
    path.write_bytes(gzip.decompress(content) if name.endswith(".gz") else content)
    report = analyze([BUNDLE], baseline=path)
    assert "FEN601" in [finding["code"] for finding in report["accepted"]]
    assert "FEN601" not in [finding["code"] for finding in report["findings"]]


@pytest.mark.parametrize("release", ["0.1.0", "0.4.0", "0.5.0"])
def test_settings_still_apply(run, release):
    settings = os.environ | {"PCMKLOG_CONFIG": str(STORED / release / "config.toml")}
    assert json.loads(run("analyze", BUNDLE, env=settings).stdout)["display_timezone"] == "Asia/Tokyo"
    assert run("sql", BUNDLE, "select code from findings limit 1", env=settings).stdout == "code\nFEN601\n"


def test_a_service_file_still_opens_whole(run):
    done = run("explain", "shopd", "--rules", STORED / "0.6.0/services")
    assert (done.returncode, done.stderr) == (0, "")
    assert all(text in done.stdout for text in ("/var/lib/shopd", "has no index", "till count", "is sold out"))


def test_a_service_file_still_recognises_a_paste_of_its_log(run):
    paste = "20270103-091500 till#7 opening\n20270103-091502 till#7 drawer 4 is jammed\n"
    done = run("analyze", "-", "--rules", STORED / "0.8.0/services", "--format", "json", "--output", "-", input=paste)
    report = json.loads(done.stdout)
    assert (done.stderr, report["postmortem"]["paste"]["service"]) == ("", "tilld")
    assert [(one["code"], one["evidence"][0]["line"]) for one in report["findings"]] == [("SYS966", 2)]


def check_notes(notes):
    """Assert that the `case_notes` of a report have every entry of `0.4.0/notes.md`."""
    general, own = notes["conclusions"]
    assert (notes["author"], notes["warnings"]) == ("Dana Ito", [])
    assert (general["incident"], general["summary"]) == (None, "One node was fenced during work on the network.")
    expected = {
        "incident": "i1",
        "summary": "node3 was fenced after it lost its only link.",
        "cause": "The switch port of node3 was shut down.",
        "rejected": "The lost membership is only the symptom.",
        "now": ["Enable the port, then start the cluster on node3.\n`pcs cluster start node3`"],
        "fix": ["Add a second link."],
        "prevention": ["Label the ports of the cluster.", "Announce work on the switch."],
        "actions": ["The port was enabled again."],
        "timeline": [{"at": "2026-11-22T07:05:00.000Z", "text": "the customer called"}],
        "remarks": ["The logs of node3 were not sent."],
    }
    assert {key: own[key] for key in expected} == expected
    assert [(one["line"]["line"], one["verified"], one["remark"]) for one in own["evidence"]] == [
        (6, True, "the scheduler's decision"),
        (8, True, ""),
    ]


def test_notes_still_open_whole(run):
    options = ("--notes", STORED / "0.4.0/notes.md", "--year", 2026, "--format", "json", "--output", "-")
    check_notes(json.loads(run("analyze", BUNDLE, *options).stdout)["case_notes"])


@pytest.mark.parametrize("release", ["0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"])
def test_a_fleet_archive_still_has_its_notes(run, tmp_path, release):
    unpack_sample(STORED / release / "fleet.tar.gz", tmp_path)
    question = "select case_notes from bundles where case_notes is not null"
    (row,) = json.loads(run("sql", tmp_path / "fleet", question, "--format", "json").stdout)
    check_notes(json.loads(row["case_notes"]))
    assert "The switch port of node3 was shut down." in run("fleet", "like", BUNDLE, "--in", tmp_path / "fleet").stdout


def test_notes_still_edit_the_timeline(run):
    bundle = STORED.parent / "bundles/corosync3-missing-certificate.tar.xz"
    done = run("analyze", bundle, "--notes", STORED / "0.9.0/notes.md", "--format", "postmortem", "--output", "-")
    timeline = done.stdout.partition("## Timeline")[2].partition("## Evidence")[0]
    assert done.stderr == ""
    assert "04211337" in done.stdout
    assert "for a kernel update" in timeline
    assert ("web2/syslog:146" in timeline, "web2/syslog:140" in timeline) == (True, False)
