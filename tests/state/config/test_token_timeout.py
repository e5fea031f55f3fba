"""Checks and the dating of lost nodes have the same token timeout."""

import pytest

from pcmklog.rules.checks.setup import Setup
from pcmklog.state.config.cluster_windows import find_token_ms
from tests.support.logs import loaded

LOG = "Nov  2 10:00:00 a corosync[7]: [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
NODES = "".join(f"node {{\nring0_addr: {name}\nnodeid: {number}\n}}\n" for number, name in enumerate("abcd", 1))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("totem", "configured", "in_effect"),
    [
        ("token: 5000", 6300, 6300),
        ("token: 5000\ntoken_coefficient: 0", 5000, 5000),
        ("", None, 4300),
        ("token: 0", None, 4300),
        ("token: soon", None, 4300),
    ],
)
def test_the_timeout_grows_with_each_node_beyond_two(tmp_path, totem, configured, in_effect):
    conf = f"totem {{\nversion: 2\n{totem}\n}}\nnodelist {{\n{NODES}}}\n"
    store = loaded(tmp_path, {"a/messages": LOG, "a/corosync.conf": conf})
    assert (find_token_ms(store, "a"), Setup(store).token_ms.value) == (configured, in_effect)
