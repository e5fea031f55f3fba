"""DLM came with CMAN, and is no sign of it."""

from types import SimpleNamespace

import pytest

from pcmklog.state.sequences.stack_detection import ConfiguredStack, StackMarkers


@pytest.mark.parametrize(
    ("daemon", "release", "stack"),
    [("dlm_tool", None, None), ("fenced", "3.1.7", "corosync"), ("fenced", "1.4.7", "cman")],
)
def test_only_corosync_1_runs_cman(daemon, release, stack):
    markers = StackMarkers(corosync=release)
    markers.add_event(SimpleNamespace(kind="log.unexplained", fields={}, daemon=daemon, subsystem=""))
    assert markers.detect_stack(ConfiguredStack(None, None)) == stack
