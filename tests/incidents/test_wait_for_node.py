"""The wait for the only usable node is no part of the restart."""

import pytest

from tests.support.shop import LOST, analyze_shop, boot, fence, join, result, start_shop


@pytest.mark.parametrize(("failed", "waiting"), [(330, 50), (382, None)])
def test_a_service_waits_from_its_failed_start_until_the_node_is_back(tmp_path, failed, waiting):
    lines = [*LOST, *fence(323), result(failed, "n2", "start", "db", 1), *boot(370), *join(380, "d")]
    report = analyze_shop(tmp_path, *lines, *start_shop(390, "n1"))
    assert dict(part.values() for part in report["impact"][0]["parts"]).get("waiting for a node") == waiting
