"""A Corosync is isolated only for the time in which it could have found its peers."""

import pytest

from pcmklog.state.membership.isolation import find_isolation
from pcmklog.state.sequences.daemon_run import read_runs
from tests.support.shop import corosync, examine_shop, join, startup


@pytest.mark.parametrize(("initialised", "is_isolated"), [(101, True), (128, False)])
def test_the_time_that_corosync_takes_to_initialise_is_no_isolation(tmp_path, initialised, is_isolated):
    alone = ("[TOTEM ] A new membership (1.3) was formed. Members joined: 1", "[QUORUM] Members[1]: 1")
    lines = [*startup(0, "n2"), *startup(100, "n1"), *(corosync(initialised, "n1", text) for text in alone)]
    store = examine_shop(tmp_path, *lines, *join(130, 5), start=[]).store
    began = max(run.began for run in read_runs(store) if run.node == "n1")
    assert (find_isolation(store, "n1", began) is not None) == is_isolated
