"""What was accepted is left out, and what is new stays."""

import json

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import PcmklogError
from tests.support.paths import ROOT
from tests.support.reports import sample_report

BUNDLE = [ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"]
LOAD = '[[accepted]]\ncode = "SYS956"\nreason = "a test"\n'


def codes(report):
    return {(finding["code"], finding["node"]) for finding in report["findings"]}


def report(tmp_path, text, cache=None):
    (tmp_path / "known").write_text(text)
    return analyze(BUNDLE, baseline=tmp_path / "known", cache=cache)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "left"),
    [
        ("", set()),
        ('node = "pcmk-2"', {"pcmk-1", "pcmk-3"}),
        ("until = 2026-11-22", set()),
        ("until = 2026-11-21", {"pcmk-1", "pcmk-2", "pcmk-3"}),
    ],
)
def test_a_finding_is_accepted_by_code_node_and_day(tmp_path, more, left, read_once):
    found = report(tmp_path, LOAD + more, read_once)
    assert {node for code, node in codes(found) if code == "SYS956"} == left
    assert len(found["accepted"]) == 3 - len(left)
    assert all(row["reason"] == "a test" for row in found["accepted"])


@pytest.mark.slow
def test_an_incident_with_anything_new_stays_whole(tmp_path):
    found = report(tmp_path, '[[accepted]]\ncode = "FRK203"\nreason = "known"\n')
    assert "FRK203" in {code for code, _ in codes(found)}
    assert found["accepted"] == []


@pytest.mark.slow
def test_nothing_is_new_beside_the_report_on_the_same_bundle(tmp_path, read_once):
    before = sample_report(*BUNDLE)
    found = report(tmp_path, json.dumps(before), read_once)
    assert (found["findings"], found["incidents"]) == ([], [])
    assert len(found["accepted"]) == 10
    assert found["open_lines"] == before["open_lines"]


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("[[accepted]]\ncode = 'X'", "wants at least a code and a reason"),
        (LOAD + "until = 'soon'", "has a until that is not understood"),
        ("a = ", "is not understood"),
        ("accepted = 1", "neither a list"),
        ('{"a": 1}', "neither a list"),
        ('{"schema": "pcmklog.report/1"}', "no whole JSON report"),
    ],
)
def test_a_wrong_baseline_is_one_sentence(tmp_path, text, said):
    with pytest.raises(PcmklogError, match=said):
        report(tmp_path, text)
