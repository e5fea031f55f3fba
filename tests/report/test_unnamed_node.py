"""Sentences say "this node" if the logs name no host, while the data keep the name `localhost`."""

import pytest

from pcmklog.report import render
from pcmklog.report.data.unnamed_node import reword_unnamed_node
from tests.support.reports import analyze_briefly

REFUSED = (
    "error   [TOTEM ] new config has different address for link 1 (addr changed from 10.1.0.{} to 10.1.0.9). "
    "Internal value was NOT changed."
)
RELOADS = f"""\
Mar 03 14:00:10 info    [KNET  ] link: host: 2 link: 1 is down
Mar 03 14:00:10 warning [KNET  ] host: host: 2 has no active links
Mar 03 14:00:40 {REFUSED.format(1)}
Mar 03 14:09:00 {REFUSED.format(2)}
Mar 03 14:09:00 error   [TOTEM ] To reconfigure an interface it must be deleted and recreated. \
A working interface needs to be available to corosync at all times
"""
FAILED_START = """\
Mar 03 14:00:10 crit    [QUORUM] Quorum provider: corosync_votequorum failed to initialize.
Mar 03 14:00:10 error   [MAIN  ] Corosync Cluster Engine exiting with status 20 at service.c:356
"""


def analyze_text(directory, text):
    (directory / "copied.txt").write_text(text)
    return analyze_briefly([directory / "copied.txt"], jobs=1)


@pytest.mark.slow
@pytest.mark.parametrize("text", [RELOADS, FAILED_START], ids=["reloads", "failed start"])
def test_views_do_not_name_a_host_that_the_input_does_not_name(tmp_path, text):
    report = analyze_text(tmp_path, text)
    assert [view for view in ("text", "postmortem") if "localhost" in render(report, view)] == []
    assert [node["name"] for node in report["nodes"]] == ["localhost"]
    assert "localhost" in {finding["node"] for finding in report["findings"]}


@pytest.mark.slow
def test_a_refused_reload_is_dated_by_its_first_error(tmp_path):
    findings = analyze_text(tmp_path, RELOADS)["findings"]
    assert min(finding["at"] for finding in findings if finding["code"] == "CFG701")[11:19] == "14:00:40"


def test_quotations_and_values_from_the_input_are_unchanged():
    line = {"file": "messages", "line": 3, "text": "app[9]: no server is listening on localhost", "node": "localhost"}
    sentences = ["It failed on localhost.", "app said: no server is listening on localhost.", "host is now localhost."]
    report = {"nodes": [{"name": "localhost"}], "incidents": [{"sentences": sentences, "evidence": [line]}]}
    expected = {"sentences": ["It failed on this node.", *sentences[1:]], "evidence": [line]}
    assert reword_unnamed_node(report)["incidents"] == [expected]


def test_a_report_with_named_nodes_is_unchanged():
    report = {"nodes": [{"name": "db1"}], "verdict": {"summary": "The agent connects to the server on localhost."}}
    assert reword_unnamed_node(report) == report
