"""Status output shows that a fenced node is back only if it shows it beside the nodes that stayed."""

import pytest

from pcmklog.state.nodes.presence import find_node_states
from tests.support.logs import loaded

PASTE = """2026-03-12T10:00:00+00:00 n1 crmd[8]:  notice: Peer n2 was terminated (reboot) by n1 on behalf of crmd.8: OK

Stack: corosync
Current DC: n2 (version 1.1.19) - partition WITHOUT quorum
Last updated: Thu Mar 12 10:30:00 2026

"""


@pytest.mark.parametrize(
    ("nodes", "state"), [("Online: [ n1 n2 ]\n", "member"), ("Online: [ n2 ]\nOFFLINE: [ n1 ]\n", "separated")]
)
def test_a_fenced_node_in_later_status_output(tmp_path, nodes, state):
    assert find_node_states(loaded(tmp_path, {"paste.txt": PASTE + nodes}))["n2"].state == state
