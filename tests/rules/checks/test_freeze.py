"""The policy for a cluster file system is not set while it would freeze the cluster at once."""

import pytest

from pcmklog.analyze import check
from tests.rules.checks.cibs import cib, online, primitive
from tests.support.logs import bundle

MOUNT = primitive("fs", "ocf:heartbeat:Filesystem", {"directory": "/srv", "device": "/dev/sdb", "fstype": "gfs2"})


@pytest.mark.slow
@pytest.mark.parametrize("has_quorum", [True, False])
def test_freeze_is_set_only_with_quorum(tmp_path, has_quorum):
    xml = cib(f'<clone id="all">{MOUNT}</clone>', "", {"no-quorum-policy": "ignore"}, "a b c", online("a"))
    xml = xml.replace('have-quorum="1"', f'have-quorum="{has_quorum:d}"')
    results = check([bundle(tmp_path, {"cib.xml": xml})])["clusters"][0]["checks"]
    (trap,) = next(result for result in results if result["name"] == "cluster-fs-quorum")["traps"]
    assert ("--update freeze" in trap["advice"]) == has_quorum
