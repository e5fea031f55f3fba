"""Findings as the report has them: keys that stay, and the time by the node's own clock."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents.findings.caveats import Caveat, compute_confidence
from pcmklog.model import Finding, Given
from tests.support.paths import ROOT
from tests.support.reports import sample_report

SAMPLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"


@pytest.fixture(scope="module")
def whole():
    return sample_report(SAMPLE)


def test_keys_are_unique(whole):
    keys = [finding["key"] for finding in whole["findings"]]
    assert len(set(keys)) == len(keys)


@pytest.mark.slow
def test_keys_stay_when_other_rules_are_applied(whole):
    few = analyze([SAMPLE], select=("FRK", "FEN"))
    keys = {(row["code"], row["title"]): row["key"] for row in whole["findings"]}
    assert [row["id"] for row in few["findings"]] != [row["id"] for row in whole["findings"]]
    assert [row["key"] for row in few["findings"]] == [keys[row["code"], row["title"]] for row in few["findings"]]


@pytest.mark.slow
def test_local_time_is_what_the_node_wrote():
    report = analyze([SAMPLE], given=Given(zones={"pcmk-3": "Asia/Tokyo"}, offsets={"pcmk-3": 90.0}))
    found = [row for row in report["findings"] if row["node"] == "pcmk-3" and row["code"] == "FRK203"]
    stamp = found[0]["evidence"][0]["text"].split()[2]
    assert stamp in found[0]["local"]
    assert found[0]["local"].endswith("+09:00")
    assert stamp not in found[0]["at"]


def test_what_several_nodes_report_is_surer_than_what_rests_on_little():
    finding = Finding("node1", "It went down.")
    lines = [{"node": "node2"}, {"node": "node3"}]
    missing = [Caveat("The bundle has no logs of node1.", 0.08), Caveat("It rests on a single log line.", 0.03)]
    assert compute_confidence(finding, lines, []) > finding.confidence > compute_confidence(finding, lines[:1], missing)
