"""Which settings of corosync.conf make a cluster of two need both votes."""

from types import SimpleNamespace

import pytest

from pcmklog.incidents.causes.moves.votes import blame_pair, explain_votes
from pcmklog.state.config.config_files import ConfigFile
from pcmklog.state.config.corosync import CorosyncConfig
from pcmklog.state.nodes.away import Away
from tests.incidents.diagnosis.scenes import write_corosync_conf
from tests.support.logs import loaded


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "is_blamed"),
    [("two_node: 0", True), ("two_node: 1", False), ("auto_tie_breaker: 1", False), ("expected_votes: 3", False)],
)
def test_a_plain_pair_cannot_spare_a_node(tmp_path, setting, is_blamed):
    files = {path: text.replace("two_node: 1", setting) for path, text in write_corosync_conf().items()}
    case = SimpleNamespace(
        store=loaded(tmp_path, files), incident=SimpleNamespace(outages=("shop",), began=1.0), load_cib=lambda _: None
    )
    assert bool(blame_pair(case, [Away("n2", "stopped", 1.0, is_lasting=True)])) is is_blamed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("how", "policy", "is_blamed"), [("lost", "stop", True), ("lost", "ignore", False), ("stopped", "stop", False)]
)
def test_a_lost_node_needs_no_known_outage(tmp_path, how, policy, is_blamed):
    files = {path: text.replace("two_node: 1", "") for path, text in write_corosync_conf().items()}
    case = SimpleNamespace(
        store=loaded(tmp_path, files),
        incident=SimpleNamespace(outages=(), began=1.0),
        load_cib=lambda _: SimpleNamespace(no_quorum_policy=policy),
    )
    assert bool(blame_pair(case, [Away("n2", how, 1.0)])) is is_blamed


@pytest.mark.parametrize(
    ("count", "settings", "gone", "blamed"),
    [
        (2, {"quorum.auto_tie_breaker": "1"}, {"n1"}, "auto_tie_breaker"),
        (2, {"quorum.auto_tie_breaker": "1"}, {"n2"}, None),
        (2, {"quorum.auto_tie_breaker": "1", "quorum.auto_tie_breaker_node": "highest"}, {"n2"}, "auto_tie_breaker"),
        (3, {"quorum.expected_votes": "4"}, {"n1"}, "expected_votes"),
        (3, {"quorum.expected_votes": "4", "quorum.device.model": "net"}, {"n1"}, None),
        (3, {"nodelist.node[0].quorum_votes": "3"}, {"n1"}, "quorum_votes"),
        (3, {}, {"n1", "n2"}, None),
    ],
)
def test_the_setting_that_cost_the_votes(count, settings, gone, blamed):
    values = dict(settings)
    for place in range(count):
        values |= {f"nodelist.node[{place}].name": f"n{place + 1}", f"nodelist.node[{place}].nodeid": str(place + 1)}
    file = ConfigFile(None, 1, {path: SimpleNamespace(value=value, line=1) for path, value in values.items()})
    claim = explain_votes(CorosyncConfig(file), gone)
    assert (claim and claim.get_value("setting")) == blamed
