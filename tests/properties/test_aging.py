"""A case that is made three weeks old still tells the same story."""

import json
from functools import cache

import pytest

from pcmklog.analyze import analyze
from tests.support.aging import Routine, make_old
from tests.support.aging.files import read_bundles
from tests.support.aging.stamps import AGE_S, shift_text
from tests.support.dating import at
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.selection import list_optional
from tools.score.cases import list_bundles, load_truth, parse_time

LAB = SAMPLES / "lab"
CRASH_OF_ROUTINE = ("SYS952", "info")


@pytest.fixture(scope="module")
def make_old_once(tmp_path_factory):
    return cache(lambda name: make_old(LAB / name, tmp_path_factory.mktemp("old"), 1))


def list_contents(bundle):
    return {
        path.relative_to(bundle): (path.read_bytes(), path.stat().st_mtime)
        for path in bundle.rglob("*")
        if path.is_file()
    }


def list_codes(report):
    return {(finding["code"], finding["severity"]) for finding in report["findings"]} - {CRASH_OF_ROUTINE}


@pytest.mark.parametrize(
    ("was", "shifted"),
    [
        ("Jan 10 12:59:59 n1 cron[7]: x", "Dec 20 12:59:59 n1 cron[7]: x"),
        ("2027-01-10T06:59:59.250-05:00 n1", "2026-12-20T06:59:59.250-05:00 n1"),
        ("2027/01/10 12:59:59| x", "2026/12/20 12:59:59| x"),
        ('written="Sun Jan 10 12:59:59 2027"', 'written="Sun Dec 20 12:59:59 2026"'),
        ("[10/Jan/2027:11:59:59 +0000]", "[20/Dec/2026:11:59:59 +0000]"),
        ("audit(1799582399.120:7)", "audit(1797767999.120:7)"),
        ("Jan 10 13:00:00 n1 after the cut", "Jan 10 13:00:00 n1 after the cut"),
        ("built 2024-03-01 10:00:00", "built 2024-03-01 10:00:00"),
    ],
)
def test_stamps_before_the_cut_move_back(was, shifted):
    assert shift_text(was, int(at(2027, 1, 10, 12)), 3600, is_padded=False) == shifted


@pytest.mark.slow
def test_the_seed_decides_the_bytes(tmp_path):
    first, again, other = (
        list_contents(make_old(LAB / "quorum/two_node_missing", tmp_path / name, seed))
        for name, seed in (("first", 1), ("again", 1), ("other", 2))
    )
    assert first == again
    assert first != other


@pytest.mark.slow
def test_the_cause_is_old_and_the_trigger_is_not(make_old_once):
    bundle = make_old_once("storage/volume_left_read_only")
    routine = Routine(bundle)
    commands = [
        (name, number, row)
        for name, file in read_bundles([bundle]).items()
        for number, row in enumerate((file.text or "").split("\n"), 1)
        if "auth.log" in name and "COMMAND=" in row
    ]
    own = [row for name, number, row in commands if not routine.has_line(name, number)]
    assert own == [row for _, _, row in commands if not routine.has_text(row)]
    assert len(commands) > 100 * len(own)
    assert next(row for row in own if "standby" in row).startswith("2026-12-26")
    assert next(row for row in own if "remount" in row).startswith("2026-12-05")


@pytest.mark.slow
def test_a_supportconfig_is_filled_log_by_log(tmp_path):
    case = tmp_path / "case"
    (case / "scc_n1").mkdir(parents=True)
    (case / "scc_n1/messages.txt").write_text(
        "#==[ Log File ]====#\n# /var/log/warn\n2026-12-26T10:00:00+00:00 n1 corosync[9]: early\n"
        "#==[ Log File ]====#\n# /var/log/messages\n2026-12-26T10:00:00+00:00 n1 corosync[9]: early\n"
        "2026-12-26T10:05:00+00:00 n1 corosync[9]: late\n"
    )
    outages = [{"from": at(2026, 12, 26, 10, 5)}]
    (case / "expect.json").write_text(json.dumps({"bundle": "scc_n1", "outages": outages}))
    _, warn, messages = (make_old(case, tmp_path / "old", 1) / "scc_n1/messages.txt").read_text().split("#==[")
    assert warn.splitlines()[2:] == ["2026-12-05T10:00:00+00:00 n1 corosync[9]: early"]
    assert messages.count("\n2026-12-15T") > 100


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "storage/volume_left_read_only",
        *list_optional("service_start/unit_left_masked"),
        "quorum/one_node_after_blackout",
    ],
)
def test_an_old_case_spans_three_weeks_and_has_the_same_findings(name, make_old_once):
    report = analyze([make_old_once(name)], jobs=1, page=False)
    first, last = map(parse_time, report["bundle"]["span"])
    assert AGE_S < last - first < AGE_S + 3600
    assert list_codes(report) == list_codes(sample_report(*list_bundles(LAB / name, load_truth(LAB / name))))


@pytest.mark.slow
def test_a_paused_machine_gets_no_routine(make_old_once):
    postmortem = analyze([make_old_once("nodes/database_machine_paused")], jobs=1, page=False)["postmortem"]
    assert "ran on" not in str(postmortem["incidents"])
