"""`analyze --since/--until/--around/--within`: the report on a time range, with the numbers of the whole analysis."""

import json

import pytest

from pcmklog.analyze import analyze
from pcmklog.timeline import Wanted
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

FENCED = "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"


@pytest.fixture(scope="module")
def whole(root):
    return sample_report(root / FENCED)


def narrowed(root, **wanted):
    return analyze([root / FENCED], window=Wanted(**wanted))


def test_findings_keep_their_numbers_and_their_causes(root, whole):
    fenced = next(finding for finding in whole["findings"] if finding["code"] == "FEN601")
    some = narrowed(root, around=fenced["id"], within="1s")
    told = {finding["id"]: finding for finding in some["findings"]}
    assert [(f["id"], f["title"]) for f in whole["findings"] if f["id"] in told] == [
        (name, finding["title"]) for name, finding in told.items()
    ]
    assert {cause for finding in told.values() for cause in finding["caused_by"]} <= {*told}
    assert some["incidents"] == whole["incidents"]
    outside = len(whole["findings"]) - len(told)
    assert some["window"]["outside"] == {"incidents": 0, "findings": outside}
    assert whole["window"] is None


@pytest.mark.usefixtures("read_once")
def test_a_quiet_time_range_has_no_faults_and_exit_status_0(root, run):
    range_ = ("--since", "06:59:22", "--until", "06:59:50")
    done = run("analyze", root / FENCED, "--format", "json", "--output", "-", *range_)
    report = json.loads(done.stdout)
    assert (done.returncode, report["findings"], report["incidents"]) == (0, [], [])
    assert report["window"]["outside"]["incidents"] == 1
    text = run("analyze", root / FENCED, "--output", "-", *range_).stdout
    assert "leaves out 1 incident" in " ".join(text.split())


@pytest.mark.parametrize(
    ("wish", "word"),
    [
        (["--around", "09:00"], "they cover 2026-11-22 06:59:22 to 2026-11-22 07:00:26 UTC"),
        (["--since", "07:00", "--until", "06:59:30"], "ends before it begins"),
        (["--within", "1h"], "--around"),
        (["--around", "noon"], "yesterday 14:00"),
    ],
)
@pytest.mark.usefixtures("read_once")
def test_a_time_range_without_logs_is_told_with_theirs(root, run, wish, word):
    done = run("analyze", root / FENCED, "--output", "-", *wish)
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr.count("\n") == 1
    assert word in done.stderr
