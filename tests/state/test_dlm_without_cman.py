"""DLM came with CMAN, and is no sign of it."""

from types import SimpleNamespace

import pytest

from pcmklog.state.sequences.stack_detection import ConfiguredStack, StackMarkers
from tests.support.shop import analyze_shop


@pytest.mark.parametrize(
    ("daemon", "release", "stack"),
    [("dlm_tool", None, None), ("fenced", "3.1.7", "corosync"), ("fenced", "1.4.7", "cman")],
)
def test_only_corosync_1_runs_cman(daemon, release, stack):
    markers = StackMarkers(corosync=release)
    markers.add_event(SimpleNamespace(kind="log.unexplained", fields={}, daemon=daemon, subsystem=""))
    assert markers.detect_stack(ConfiguredStack(None, None)) == stack


def test_the_journal_has_the_ordinary_lines_of_dlm_as_errors(tmp_path):
    entries = (
        "kernel - PRIORITY - error: dlm: connected to node 1",
        "dlm_controld 934 PRIORITY - error: 124 fence result 1 pid 1118 result 0 exit status",
    )
    journal = "".join(f"<27>1 2026-11-02T10:01:00.000000Z n2 {entry}\n" for entry in entries)
    report = analyze_shop(tmp_path, more={"n2/system.journal": journal})
    assert not [row for row in report["open_lines"] if row["daemon"] == "kernel" or row["text"].startswith("124")]
