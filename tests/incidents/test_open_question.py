"""A report that names a reason leaves only what lies behind it open."""

from dataclasses import replace

import pytest

from pcmklog.incidents.claims.grades import reports_reason
from pcmklog.model import Finding
from pcmklog.report import render
from tests.support.consistency import list_muddled_answers
from tests.support.documents import fold
from tests.support.reports import analyze_briefly

STOP = Finding("n1", "db could not be stopped.", code="RSC801", operation="stop", resources=("db",))


@pytest.mark.parametrize(
    ("finding", "is_reported"),
    [
        (STOP, False),
        (replace(STOP, quote="timed out"), False),
        (replace(STOP, quote="MySQL not running: removing old PID file"), False),
        (replace(STOP, quote="umount: /srv: target is busy"), True),
        (replace(STOP, quote="Unable to deactivate vg/lv"), True),
        (Finding("n1", "n1 was reset because a stop failed.", code="FEN606"), False),
        (Finding("n1", "n1 was reset for a failed stop.", code="FEN606", extra={"says why": ""}), True),
        (Finding("n1", "A failed unit kept Corosync from starting.", code="ORD113"), True),
        (Finding(None, "A ban keeps db down.", code="RSC810", variant="blocked"), True),
        (replace(STOP, quote="giving up because the peer is away"), True),
        (Finding("n1", "The fencing failed.", code="FEN602", quote="Unable to obtain correct plug status"), True),
        (Finding("n1", "The token was lost.", code="MEM401", quote="A processor failed"), False),
    ],
)
def test_a_reason_says_more_than_that_something_failed(finding, is_reported):
    assert reports_reason(finding) == is_reported


@pytest.mark.slow
def test_every_view_leaves_only_the_origin_of_a_reason_open(tmp_path):
    lines = "keys.service: Failed with result 'exit-code'.", "Dependency failed for Corosync Cluster Engine."
    (tmp_path / "paste.txt").write_text("".join(f"Jun  2 12:00:00 oak systemd[1]: {line}\n" for line in lines))
    report = analyze_briefly([tmp_path], jobs=1)
    (incident,) = report["postmortem"]["incidents"]
    assert (incident["grade"], incident["open_question"]) == ("failure", "origin")
    for view in ("text", "md", "postmortem"):
        text = fold(render(report, view))
        assert "because keys.service had failed" in text
        assert "What happened:" in text
        assert "not show why systemd did not start" not in text
    assert list_muddled_answers(report) == []
    incident["open_question"] = "cause"
    assert list_muddled_answers(report)
