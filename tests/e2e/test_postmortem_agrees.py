"""The parts of a customer's post-mortem agree with each other, with the summary, and with the notes."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render_bytes
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow


def write_postmortem(sample):
    return render_bytes(sample_report(SAMPLES / sample), "postmortem").decode()


def test_services_that_planned_work_left_down_are_the_impact():
    text = write_postmortem("procedures/next-node-too-early.tar.xz")
    assert "cache and portal had been stopped cleanly, starting at 14:04:54, and stayed down" in text
    assert "no outage" not in text
    assert "lost redundancy" not in text
    assert "prd7b was taken out with prd7a still stopped" in text
    assert text.count("--name standby --update off") == text.count("systemctl start corosync pacemaker") == 1


def test_a_service_that_could_not_be_stopped_is_nowhere_said_to_be_down():
    text = write_postmortem("daemons/agent-fork-fails.tar.gz")
    assert "vip is blocked, and may still run on kvm-2." in text
    assert "vip may have gone down" in text
    assert "vip is not running" not in text


def test_notes_replace_the_impact(tmp_path):
    (notes := tmp_path / "notes.md").write_text("Impact: No orders could be placed for a minute.\n")
    report = analyze([SAMPLES / "rules/FEN601/bad"], notes=notes)
    assert report["case_notes"]["warnings"] == []
    assert report["postmortem"]["incidents"][0]["automatic"]["impact"]
    assert "## Impact\n\nNo orders could be placed for a minute.\n\n##" in render_bytes(report, "postmortem").decode()
    assert all(b"No orders could be placed" in render_bytes(report, form) for form in ("text", "md", "html"))
