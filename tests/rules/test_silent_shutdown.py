"""A shutdown after whose first line only other programs log."""

import pytest

from tests.support.shop import corosync, examine_shop

STOPPING = 100, "n1", "pacemakerd[50]:  notice: Shutting down Pacemaker"
LATER = 190, "n1", "backup[9]: done"
EXIT = corosync(100, "n1", "[MAIN  ] Corosync Cluster Engine exiting normally")


@pytest.mark.slow
@pytest.mark.parametrize(("lines", "lengths"), [([], ["90 s."]), ([EXIT], [])])
def test_it_hung_for_as_long_as_the_log_goes_on_unless_corosync_ended(tmp_path, lines, lengths):
    findings = examine_shop(tmp_path, STOPPING, *lines, LATER).findings
    assert [found.title.partition(" after ")[2] for found in findings if found.code == "ORD108"] == lengths
