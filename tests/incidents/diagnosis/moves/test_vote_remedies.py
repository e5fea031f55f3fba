"""two_node is advised only where each node can fence the other and carry on."""

import pytest

from pcmklog.incidents.catalogue import get_step
from pcmklog.incidents.causes.moves.vote_remedies import advise_pair, advise_removal, advise_setting
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.render import render_advice
from pcmklog.state.config.corosync import read_corosync_configs
from pcmklog.state.membership.retired import RetiredNode
from tests.rules.checks.bundles import corosync
from tests.rules.checks.cibs import cib, primitive
from tests.support.logs import loaded

WATCHDOG = {"have-watchdog": "true", "stonith-watchdog-timeout": "10"}


def fence(agent, hosts="a b"):
    return primitive("fence", f"stonith:{agent}", {"pcmk_host_list": hosts}, {"provides": "unfencing"})


def render(*remedies):
    return " ".join(render_advice(f"1. {remedy.step}", Environment(), remedy.values.get) for remedy in remedies)


def render_removal(store):
    return render(*advise_removal(store, [RetiredNode("c", read_corosync_configs(store)[0], ("a", "b"), None, None)]))


@pytest.mark.parametrize(
    ("device", "properties", "reason"),
    [
        (fence("fence_ipmilan"), {}, ""),
        (fence("fence_sbd"), {"have-watchdog": "true"}, ""),
        ("", WATCHDOG, "sbd has no disk"),
        (fence("fence_ipmilan"), {"stonith-enabled": "false"}, "fencing is disabled"),
        (fence("fence_ipmilan", "a"), {}, "Make fencing work first"),
    ],
    ids=["power", "sbd with a disk", "sbd without one", "disabled", "one target"],
)
def test_two_node_needs_fencing(tmp_path, device, properties, reason):
    store = loaded(tmp_path, {"cib.xml": cib(device, "", properties), "corosync.conf": corosync("a b c")})
    for advice in (render_removal(store), render(advise_pair(store, ("a", "b"), "allow-one-of-two"))):
        assert ("two_node: 1" in advice) is not bool(reason)
        assert reason in advice


def test_a_removal_minds_scsi_keys_and_the_votes_of_the_device(tmp_path):
    conf = corosync("a b c", quorum="device {\nmodel: net\nvotes: 2\n}")
    advice = render_removal(loaded(tmp_path, {"cib.xml": cib(fence("fence_scsi")), "corosync.conf": conf}))
    assert "votes of the quorum device to 1" in advice
    assert "explain restart-all-nodes" in advice
    assert "corosync-reloaded" not in advice
    assert "two_node" not in advice


def test_expected_votes_go_with_the_weights(tmp_path):
    store = loaded(tmp_path, {"corosync.conf": corosync("a b c", quorum="expected_votes: 6")})
    remedy = advise_setting(store, read_corosync_configs(store)[0], "quorum_votes")
    assert remedy.values["name"] == "quorum_votes and expected_votes"


def test_a_tie_breaker_is_replaced_only_with_a_restart_of_all_nodes():
    advice = render_advice("1. " + get_step("replace-tie-breaker"), Environment())
    assert "explain restart-all-nodes" in advice
    assert "systemctl" not in advice
