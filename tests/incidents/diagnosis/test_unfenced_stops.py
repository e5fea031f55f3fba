"""Without fencing, a failed stop blocks its resource."""

import pytest

from pcmklog.analyze import analyze

PASTE = """# pcs property
Cluster Properties:
 stonith-enabled: {}

# pcs status
Last updated: Mon Nov  2 10:09:00 2026
Current DC: n1 (version 2.1.5) - partition with quorum
Online: [ n1 n2 ]
 db (ocf::heartbeat:mysql): {}

Failed Resource Actions:
* db_stop_0 on n1 'error' (1): call=7, status=complete, last-rc-change='Mon Nov  2 10:05:00 2026', queued=0ms, exec=9ms
"""


@pytest.mark.parametrize(
    ("enabled", "state", "is_cause"),
    [("false", "FAILED n1 (blocked)", True), ("true", "FAILED n1 (blocked)", False), ("false", "Started n2", False)],
)
def test_disabled_fencing_is_why_a_resource_stays_blocked(tmp_path, enabled, state, is_cause):
    (tmp_path / "status.txt").write_text(PASTE.format(enabled, state))
    told = str(analyze([tmp_path])["incidents"])
    assert ("blocked on n1" in told and "stonith-enabled" in told) is is_cause
