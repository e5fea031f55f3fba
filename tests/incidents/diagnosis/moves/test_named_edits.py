"""An error that names a file which was edited just before, also on a peer."""

import pytest
from pcmklog.incidents.diagnosis.moves.named_edits import select_named_edit

from pcmklog.state.host.commands.effects import list_effects
from tests.incidents.diagnosis.moves.scenes import make_activity, make_line


@pytest.mark.parametrize(
    ("at", "node", "message", "is_named"),
    [
        (999, "n1", "the primary refused us: no entry in peers.acl", True),
        (999, "n1", "no entry in /srv/shop/peers.acl", True),
        (999, "n1", "no entry in /etc/other/peers.acl", False),
        (999, "n1", "no entry in old-peers.acl", False),
        (999, "n9", "no entry in peers.acl", False),
        (1010, "n1", "no entry in peers.acl", False),
        (100, "n1", "no entry in peers.acl", False),
    ],
)
def test_only_a_recent_edit_of_that_file_on_a_node_of_the_service_counts(at, node, message, is_named):
    effects = list_effects(make_activity(at, "sed -i /^allow/d /srv/shop/peers.acl", node))
    assert bool(select_named_edit(effects, make_line(1000, message), {"n1", "n2"})) == is_named
